/**
 * Checks that guards do not mutate the state, and that no rule keeps state of its own. A guard may run
 * several times in one step, or not at all.
 */

import { atomsOf } from '../../lib/chart/guard.ts';
import type { Chart } from '../chart.ts';
import type { Refusals } from '../refusal.ts';
import {
  calledFunction,
  type FunctionDeclaration,
  Node,
  type SourceFile,
  type SpecSource,
  type VariableDeclaration,
} from '../spec-source.ts';

/** The methods that mutate an array, a set or a map. */
const mutatingMethods = new Set(
  'push pop shift unshift splice sort reverse fill copyWithin add delete clear set'.split(' '),
);

/** The methods that return elements of a collection, and not copies. */
const partMethods = new Set('at get find findLast values'.split(' '));

const comparisons = new Set(['==', '===', '!=', '!==', '<=', '>=']);

export function checkGuards(source: SpecSource, chart: Chart, refusals: Refusals): void {
  const writes = new Writes();
  for (const name of new Set(chart.branches.flatMap(({ guard }) => atomsOf(guard)))) {
    const rule = chart.rules.get(name);
    const write = rule && writes.in(rule.declaration, 0);
    if (write === undefined) continue;
    const problem = `The guard '${name}' changes the state, but a guard may only read it.`;
    refusals.add(source.location(write), problem, 'Do this in an action.', { topic: `guard ${name}` });
  }
}

/** Refuses a module-level `let`, and a change inside a module-level constant. */
export function checkModuleState(source: SpecSource, refusals: Refusals): void {
  const constants = new Set(source.files.flatMap(variablesOf));
  const writes = source.files.flatMap((file) => {
    const imported = file
      .getImportDeclarations()
      .flatMap((one) => one.getNamedImports())
      .filter((one) => constants.has(one.getName()));
    const names = [
      ...variablesOf(file),
      ...imported.map((one) => one.getAliasNode()?.getText() ?? one.getName()),
    ];
    return [...file.getVariableStatements(), ...file.getFunctions()].flatMap((node) => {
      if (Node.isVariableStatement(node) && node.getDeclarationKind() !== 'const') return node;
      const used = names.filter((name) => node.getText().includes(name) && !declares(node, name));
      return used.length === 0 ? [] : (new Writes().find(node, new Set(used)) ?? []);
    });
  });
  const problem = 'This keeps state in a module, which all servers of a process share and a restart loses.';
  for (const write of writes) refusals.add(source.location(write), problem, 'Use a field of the state.');
}

const variablesOf = (file: SourceFile) =>
  file.getVariableDeclarations().flatMap((one) => [...namesIn(one.getNameNode())]);

/** Whether a parameter or a local variable in the node hides this name of the module. */
function declares(node: Node, name: string): boolean {
  const hides = (one: Node) =>
    (Node.isVariableDeclaration(one) || Node.isParameterDeclaration(one)) &&
    namesIn(one.getNameNode()).has(name);
  return node.getFirstDescendant(hides) !== undefined;
}

/** Finds the first node that mutates a parameter, directly or in a called function. */
class Writes {
  readonly #known = new Map<FunctionDeclaration, (Node | undefined)[]>();

  in(declaration: FunctionDeclaration, position: number): Node | undefined {
    const known = this.#known.get(declaration) ?? [];
    this.#known.set(declaration, known);
    if (position in known) return known[position];
    // Stops the recursion for mutually recursive functions.
    known[position] = undefined;
    const parameter = declaration.getParameters()[position];
    if (parameter !== undefined) {
      const body = declaration.getBody();
      known[position] = body && this.find(body, namesIn(parameter.getNameNode()));
    }
    return known[position];
  }

  /** `names` are variables that hold the value, or a part of it. */
  find(body: Node, names: Set<string>): Node | undefined {
    const isPart = (node: Node | undefined) => node !== undefined && names.has(rootOf(node));
    return body.forEachDescendant((node) => {
      if (Node.isVariableDeclaration(node) && isPart(sourceOf(node)))
        for (const name of namesIn(node.getNameNode())) names.add(name);
      const changed = changedBy(node);
      if (changed !== undefined && isPart(changed)) return node;
      if (!Node.isCallExpression(node)) return undefined;
      const called = calledFunction(node);
      const isChanged = (argument: Node, position: number) =>
        called !== undefined && isPart(argument) && this.in(called, position) !== undefined;
      // Report the call rather than the mutation: actions may legitimately use the called function.
      return node.getArguments().some(isChanged) ? node : undefined;
    });
  }
}

/** What a variable gets its value from: its initializer, or the collection of its `for…of`. */
function sourceOf(variable: VariableDeclaration): Node | undefined {
  const statement = variable.getParent().getParent();
  return Node.isForOfStatement(statement) ? statement.getExpression() : variable.getInitializer();
}

/** The object that a node mutates. */
function changedBy(node: Node): Node | undefined {
  if (Node.isBinaryExpression(node)) {
    const operator = node.getOperatorToken().getText();
    return operator.endsWith('=') && !comparisons.has(operator) ? objectOf(node.getLeft()) : undefined;
  }
  if (Node.isPostfixUnaryExpression(node)) return objectOf(node.getOperand());
  if (Node.isPrefixUnaryExpression(node) && /^(\+\+|--)/.test(node.getText()))
    return objectOf(node.getOperand());
  if (Node.isDeleteExpression(node)) return objectOf(node.getExpression());
  if (!Node.isCallExpression(node)) return undefined;
  const method = node.getExpression();
  if (method.getText() === 'Object.assign') return node.getArguments()[0];
  return Node.isPropertyAccessExpression(method) && mutatingMethods.has(method.getName())
    ? method.getExpression()
    : undefined;
}

/** The object whose member is accessed: `state.log` for `state.log[0]`. Undefined for a plain variable. */
function objectOf(node: Node): Node | undefined {
  return Node.isPropertyAccessExpression(node) || Node.isElementAccessExpression(node)
    ? node.getExpression()
    : undefined;
}

/** The variable with which an expression begins: 'state' for `state.log[0].term`. Empty if there is none. */
function rootOf(node: Node): string {
  if (Node.isIdentifier(node)) return node.getText();
  if (Node.isAsExpression(node) || Node.isParenthesizedExpression(node)) return rootOf(node.getExpression());
  const method = Node.isCallExpression(node) ? node.getExpression() : undefined;
  if (Node.isPropertyAccessExpression(method) && partMethods.has(method.getName())) return rootOf(method);
  const owner = objectOf(node);
  return owner === undefined ? '' : rootOf(owner);
}

/** The variables that a parameter or a declaration creates. */
export function namesIn(name: Node): Set<string> {
  if (Node.isIdentifier(name)) return new Set([name.getText()]);
  if (!Node.isObjectBindingPattern(name) && !Node.isArrayBindingPattern(name)) return new Set();
  const elements = name.getElements().filter(Node.isBindingElement);
  return new Set(elements.flatMap((element) => [...namesIn(element.getNameNode())]));
}

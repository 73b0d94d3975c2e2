/**
 * The compiled file has copies of what the chart needs, and leaves the rest of the chart's file behind. That
 * is exact only for what nothing that is left behind can reach, and for constants that all code only
 * reads. This refuses everything else.
 */

import { type ChartSyntax, keyOf } from '../../generate/chart-syntax.ts';
import { calleeOf, isDestructuring, unwrapped } from '../../generate/machine-calls.ts';
import { type ClassDeclaration, callsIn, Node, type SourceFile } from '../../generate/spec-source.ts';
import { codeOf, isFunction } from './chart-functions.ts';
import { evaluates, runsCode } from './constants.ts';
import { isAssigned, scopeOf } from './copy-code.ts';
import type { OuterNames } from './outer-names.ts';
import type { ProjectChart } from './project-chart.ts';
import {
  chainOf,
  declarationOf,
  isOfXState,
  originOf,
  type Reached,
  reachedFrom,
  statementsOf,
} from './reached-code.ts';
import { builtInOf, unreadable } from './read-code.ts';
import { depthOf, isCalled, isReadonly, otherUses } from './value-reads.ts';

const ownModule = 'a module of its own that does not use XState';

/** Call it after the chart was written. */
export function checkCopies(model: ProjectChart, outer: OuterNames): void {
  const { syntax } = model;
  const read = syntax.variablesRead.filter((each) => !outer.imported.has(each));
  const held = new Set([...outer.copied, ...read, ...checkStructure(model, outer)]);
  const compiled = reachedFrom(outer.used);
  const files = new Set([...outer.unloaded, ...[...held].map((each) => each.getSourceFile())]);
  const running = [...files].flatMap(runningCodeOf).filter((code) => !outer.copied.has(code));
  for (const code of running) {
    const shared = sharedBy(code, held, outer.canImport(code.getSourceFile()) ? undefined : compiled);
    if (shared === undefined) continue;
    outer.refuse(code, {
      problem: `This code runs when its file is loaded, and the compiled chart would lack its effect on '${shared}'.`,
      fix: `Move it to ${ownModule}, with the variables that it changes, and import that. If the chart does not need it, move it to the program that imports the chart.`,
    });
  }
  const logic = [...files].flatMap(callsIn).filter(isLogic);
  const exported = [...files].flatMap((file) => [...file.getExportedDeclarations().values()].flat());
  const leftBehind = reachedFrom([...exported, ...logic], withoutCharts).code;
  for (const copy of [...outer.copied].filter((each) => leftBehind.has(each))) {
    const [use] = isConstant(copy) ? usesOf(copy, copy) : [copy];
    if (use === undefined) continue;
    const reason =
      use === copy
        ? 'has an identity or a state that other code shares'
        : 'may be changed or compared by identity here';
    outer.refuse(use, {
      problem: `'${nameOf(copy)}' ${reason}, and the compiled chart would get a copy.`,
      fix: `Export it from ${ownModule}, and import it from there.`,
    });
  }
}

/** The compiler copies the code of these, but takes all other parts of a chart from the loaded machine. */
const valueKeys = /^(?:context|description|input|meta|output|params|schemas|types)$/;
const ruleKeys = /^(?:actions|entry|exit|guard|src)$/;

/** The key of a property of a chart. Those below `states`, `on` and `after` are the user's names instead. */
function chartKeyOf(node: Node): string {
  const isProperty =
    Node.isPropertyAssignment(node) ||
    Node.isShorthandPropertyAssignment(node) ||
    Node.isMethodDeclaration(node);
  if (!isProperty) return '';
  const owner = node.getParent()?.getParent();
  const isName = Node.isPropertyAssignment(owner) && /^(?:after|on|states)$/.test(keyOf(owner));
  return isName ? '' : keyOf(node);
}

/** True if a value may differ when the program runs. The module of an object may change it when it loads. */
export function mayVary(value: Node): boolean {
  const { code, outside } = reachedFrom([value]);
  return outside.length > 0 || [...code].some((each) => isVariable(each) || usesOf(each, each).length > 0);
}

/** Refuses states, names and targets that are not constant. Returns the code that they come from. */
function checkStructure({ syntax, chart }: ProjectChart, { refuse }: OuterNames): ReadonlySet<Node> {
  const decides = (rule: Node) =>
    Node.isSpreadElement(rule) ||
    Node.isConditionalExpression(rule) ||
    Node.isBinaryExpression(rule) ||
    depthOf(rule) === 0;
  const fields = new Set<Node>();
  const partsOf = (node: Node) => {
    if (valueKeys.test(chartKeyOf(node))) return [];
    if (ruleKeys.test(chartKeyOf(node)))
      return syntax
        .elementsOf(codeOf(node))
        .map((rule) => syntax.resolve(rule))
        .filter(decides);
    if (Node.isSpreadAssignment(node) && mayOverride(syntax, node)) refuse(node, unreadable('This spread'));
    if (Node.isCallExpression(node) && calleeOf(node) === 'createStateConfig') return node.getArguments();
    if (!Node.isPropertyAccessExpression(node)) return undefined;
    if (fields.has(node)) return [];
    const value = sourceOf(node, fields);
    if (value !== undefined) fields.add(node);
    return value && [value];
  };
  // A delay whose code is found is evaluated when the program runs. One in a computed object is not.
  const isUnread = (timer: string) =>
    syntax.isUnreadableInSetup(['delays', timer]) || !syntax.findInSetup(['delays', timer]);
  const delays = [...chart.delays.keys()].some(isUnread)
    ? (syntax.findInSetup(['delays'])?.value ?? syntax.options)
    : [];
  const reached = reachedFrom([syntax.find([])?.value ?? [], delays].flat(), partsOf);
  const changing =
    reached.outside.find((name) => !name.getText().endsWith('Error')) ?? [...reached.code].find(isVariable);
  if (changing !== undefined)
    refuse(changing, {
      problem: `The states, names or delays of the chart depend on '${nameOf(changing)}', which the compiler would read only once.`,
      fix: 'Use a literal. Decide in a guard instead, and list each such delay by name: setup({ delays: { timeout: config.timeout } }).',
    });
  return new Set([...reached.code, ...fields]);
}

/**
 * The code of `timeout` for `config.timeout`, whose other fields do not matter. Adds `config` to `seen`. Only
 * initializers are followed: a type does not tell which object a name holds.
 */
function sourceOf(written: Node, seen: Set<Node>): Node | undefined {
  const node = unwrapped(written);
  const isField = Node.isPropertyAccessExpression(node);
  const declared = isField || scopeOf(node) === undefined ? declarationOf(node) : undefined;
  if (Node.isVariableDeclaration(declared) && !isVariable(declared) && !isDestructuring(declared)) {
    seen.add(declared);
    return sourceOf(initializerOf(declared), seen);
  }
  if (!isField) return node;
  const owner = sourceOf(node.getExpression(), seen);
  const field = (Node.isObjectLiteralExpression(owner) ? owner.getProperties() : []).findLast(
    (each) =>
      Node.isSpreadAssignment(each) || each.getName().startsWith('[') || keyOf(each) === node.getName(),
  );
  return field && !/^[.[]|\bthis\b/.test(field.getText()) ? sourceOf(codeOf(field), seen) : undefined;
}

/** True for a computed spread with code of a chart, which could replace the code that stands before it. */
function mayOverride(syntax: ChartSyntax, spread: Node & { getExpression(): Node }): boolean {
  if (Node.isObjectLiteralExpression(syntax.resolve(spread.getExpression()))) return false;
  const earlier = spread
    .getPreviousSiblings()
    .map(chartKeyOf)
    .filter((key) => valueKeys.test(key) || ruleKeys.test(key));
  return [...reachedFrom([spread]).code].some((code) =>
    code.getDescendants().some((each) => earlier.includes(chartKeyOf(each))),
  );
}

/** The definition of a chart is compiled, so it is not left behind. */
function withoutCharts(node: Node): readonly Node[] | undefined {
  const defines =
    /^(?:createMachine|createStateConfig|provide|setup)$/.test(calleeOf(node)) || builtInOf(node);
  return defines && isOfXState(node) ? [] : undefined;
}

const isLogic = (node: Node) =>
  /^from(?:Promise|Callback|Transition|(?:Event)?Observable)$/.test(calleeOf(node));

/** The statements and initializers that run when the file is loaded. */
function runningCodeOf(file: SourceFile): readonly Node[] {
  const initializers = file
    .getVariableDeclarations()
    .filter((each) => runsCode(each) || evaluates(each, isAssigned))
    .filter((each) => !definesChart(each) && !isLogic(initializerOf(each)));
  return [...statementsOf(file), ...initializers, ...file.getClasses().filter(runsAtLoad)];
}

const runsAtLoad = (node: ClassDeclaration) =>
  node.getStaticBlocks().length > 0 || node.getStaticProperties().some(runsCode);

/** No other code can change what these do. */
const isInert = (name: Node) =>
  /^(?:console|Date|Intl|Math|Promise|Symbol|(?:set|clear)(?:Timeout|Interval)|\w*Error)$/.test(
    name.getText(),
  );

/**
 * The name of something through which code that is left behind may affect the chart. `compiled` is undefined
 * for the code of a module that the compiled chart imports.
 */
function sharedBy(code: Node, held: ReadonlySet<Node>, compiled: Reached | undefined): string | undefined {
  const own = reachedFrom([code], withoutCharts);
  const mayChange = (name: Node) => {
    const declared = declarationOf(name);
    if (declared === undefined) return compiled !== undefined && !keepsGlobal(name);
    if (declared === code || !(held.has(declared) || compiled?.code.has(declared))) return false;
    if (Node.isClassDeclaration(declared))
      return declared.getStaticProperties().length > 0 || isAssigned(chainOf(name));
    const mayUseState = hidesState(declared) && depthOf(chainOf(name)) > 0;
    return isVariable(declared) || mayUseState || usesOf(declared, name).length > 0;
  };
  // The code of packages is not read. A call that is there for its effect may affect any of them.
  const isUsed =
    Node.isVariableDeclaration(code) && (code.isExported() || code.findReferencesAsNodes().length > 0);
  const origins = own.outside
    .filter((name) => !isInert(name) && !isStable(name) && !(isUsed && isSchema(name)))
    .map(originOf);
  const isAffected = (name: Node) =>
    !isInert(name) && (isUsed ? origins.includes(originOf(name)) : origins.length > 0);
  return (own.names.find(mayChange) ?? compiled?.outside.find(isAffected))?.getText();
}

/** JavaScript's own objects and the environment affect all code, so they may only be called or read. */
function keepsGlobal(name: Node): boolean {
  if (!/^(?:global(?:This)?|(?:node:)?process|[A-Z]\w+)$/.test(originOf(name))) return true;
  const chain = chainOf(name);
  if (isCalled(chain) || chain.getType().getCallSignatures().length > 0) return !isAssigned(chain);
  return otherUses(name, [0, name.getText() === 'process' ? 2 : Infinity]).length === 0;
}

/** These give the same result to both copies of a declaration. */
const isStable = (name: Node) =>
  /^(?:(?:process|import\.meta)\.env|Intl\.|new (?:Date|URL)\([^)])/.test(name.getParent()?.getText() ?? '');

/** These packages build immutable values. */
const isSchema = (name: Node) => /^(?:valibot|yup|zod)(?:\/|$)/.test(originOf(name));

/** True if both copies of a declaration start equal, and only its uses could change one. */
function isConstant(declaration: Node): boolean {
  if (hidesState(declaration)) return false;
  if (!Node.isVariableDeclaration(declaration)) return true;
  // An empty collection is exported to be filled, perhaps by code that the compiler does not see.
  if (/^(?:\[\]|{}|new (?:Map|Set)(?:<.*>)?\(\))$/s.test(initializerOf(declaration).getText()))
    return !declaration.isExported() || isReadonly(declaration);
  if (!runsCode(declaration)) return true;
  const { code, outside } = reachedFrom([declaration]);
  return ![...code].some(isVariable) && outside.every((name) => isStable(name) || isSchema(name));
}

/** True if a call can change it: through `this`, or through the variables of the function that made it. */
function hidesState(node: Node): boolean {
  if (!Node.isVariableDeclaration(node) || definesChart(node)) return Node.isClassDeclaration(node);
  if (node.getFirstDescendant(Node.isThisExpression) !== undefined) return true;
  if (!runsCode(node) || depthOf(node) < Infinity) return false;
  const callsLiteral = evaluates(node, (part) => isCalled(part) && isFunction(unwrapped(part)));
  return callsLiteral || [...reachedFrom([node]).code].some(isCallable);
}

/** The uses other than reads that `start` leads to. A pattern has a state only with the flag g or y. */
function usesOf(declaration: Node, start: Node): readonly Node[] {
  const value = initializerOf(declaration);
  const isImmutable =
    /^\/.*\/[^gy/]*$/.test(value.getText()) || isSchema(value.getDescendantAtPos(value.getStart()) ?? value);
  const isData = isFunction(value)
    ? declaration.getType().getProperties().length > 0
    : value !== declaration && !definesChart(declaration);
  return isData && !isImmutable ? otherUses(start) : [];
}

const initializerOf = (node: Node) =>
  Node.isVariableDeclaration(node) ? unwrapped(node.getInitializer() ?? node) : node;

const nameOf = (node: Node) =>
  Node.hasName(node) && !Node.isMetaProperty(node) ? node.getName() : node.getText();

const isVariable = (node: Node) =>
  Node.isVariableDeclaration(node) &&
  node.getVariableStatement()?.getDeclarationKind() !== 'const' &&
  !definesChart(node);

const definesChart = (node: Node) =>
  Node.isVariableDeclaration(node) && withoutCharts(initializerOf(node)) !== undefined;

const isCallable = (node: Node) => Node.isClassDeclaration(node) || isFunction(initializerOf(node));

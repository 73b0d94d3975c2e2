/**
 * The compiled file has copies of what the chart needs, and leaves the rest of the chart's file behind. That
 * is exact only for literals, types and functions of those, and for what nothing that is left behind can
 * reach. This refuses everything else.
 */

import { type ChartSyntax, keyOf } from '../../generate/chart-syntax.ts';
import { calleeOf, definitionOf, unwrapped } from '../../generate/machine-calls.ts';
import { callsIn, Node, type SourceFile, ts } from '../../generate/spec-source.ts';
import { codeOf, isFunction } from './chart-functions.ts';
import { runsCode } from './constants.ts';
import { scopeOf } from './copy-code.ts';
import type { OuterNames } from './outer-names.ts';
import type { ProjectChart } from './project-chart.ts';
import { declarationOf, originOf, type Reached, reachedFrom, statementsOf } from './reached-code.ts';
import { builtInOf, unreadable } from './read-code.ts';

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
  const leftBehind = [...exported, ...logic].map((root) => reachedFrom([root], withoutCharts).code);
  const isShared = (copy: Node) =>
    leftBehind.some(
      (code) => code.has(copy) && (hasIdentity(copy, files) || (isObject(copy) && changesObjects(code))),
    );
  for (const copy of [...outer.copied].filter(isShared))
    outer.refuse(copy, {
      problem: `'${nameOf(copy)}' has an identity or a state that other code shares, and the compiled chart would get a copy.`,
      fix: `Export it from ${ownModule}, and import it from there.`,
    });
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

/** What may differ between the process that compiles a value and the one that runs it, if anything. */
export function changingIn({ code, outside }: Reached): Node | undefined {
  return outside.find((name) => !name.getText().endsWith('Error')) ?? [...code].find(isVariable);
}

/** Refuses states, names and targets that are not constant. Returns the code that they come from. */
function checkStructure({ syntax, chart }: ProjectChart, { refuse }: OuterNames): ReadonlySet<Node> {
  const decides = (rule: Node) =>
    Node.isSpreadElement(rule) ||
    Node.isConditionalExpression(rule) ||
    Node.isBinaryExpression(rule) ||
    isPrimitive(rule);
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
    return fieldNamedBy(node, fields);
  };
  // A delay whose code is found is evaluated when the program runs. One in a computed object is not.
  const isUnread = (timer: string) =>
    syntax.isUnreadableInSetup(['delays', timer]) || !syntax.findInSetup(['delays', timer]);
  const delays = [...chart.delays.keys()].some(isUnread)
    ? (syntax.findInSetup(['delays'])?.value ?? syntax.options)
    : [];
  const reached = reachedFrom([syntax.find([])?.value ?? [], delays].flat(), partsOf);
  const changing = changingIn(reached);
  if (changing !== undefined)
    refuse(changing, {
      problem: `The states, names or delays of the chart depend on '${nameOf(changing)}', which the compiler would read only once.`,
      fix: 'Use a literal. Decide in a guard instead, and give a delay a name: setup({ delays: { timeout: … } }).',
    });
  return new Set([...reached.code, ...fields]);
}

/** The code of `timeout` for `config.timeout`, whose other fields do not matter. Adds `config` to `seen`. */
function fieldNamedBy(node: Node, seen: Set<Node>): readonly Node[] | undefined {
  const field = Node.isPropertyAccessExpression(node) ? node.getSymbol()?.getValueDeclaration() : undefined;
  const owner = Node.isPropertyAssignment(field) ? field.getFirstAncestor(Node.isVariableDeclaration) : field;
  if (field === undefined || !Node.isVariableDeclaration(owner) || isVariable(owner)) return undefined;
  if (owner !== field && !Node.isObjectLiteralExpression(initializerOf(owner))) return undefined;
  const isNew = !seen.has(field);
  seen.add(field).add(owner);
  return isNew ? field.forEachChildAsArray().slice(1) : [];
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
  if (/^(?:createMachine|createStateConfig|provide)$/.test(calleeOf(node))) return [];
  if (!Node.isCallExpression(node) || !(calleeOf(node) === 'setup' || builtInOf(node))) return undefined;
  // `Object.assign` and `bus.emit` only have the names of XState's functions.
  const called = node.getExpression();
  return Node.isIdentifier(called) || originOf(rootOf(called) ?? called) === 'xstate' ? [] : undefined;
}

const isLogic = (node: Node) =>
  /^from(?:Promise|Callback|Transition|(?:Event)?Observable)$/.test(calleeOf(node));

/** The statements and initializers that run when the file is loaded. */
function runningCodeOf(file: SourceFile): readonly Node[] {
  const initializers = file
    .getVariableDeclarations()
    .filter((each) => runsCode(each) && !definesChart(each) && !isLogic(initializerOf(each)));
  return [...statementsOf(file), ...initializers];
}

/** No other code can change what these do. */
const isInert = (name: Node) =>
  /^(?:console|Date|Math|Promise|Symbol|(?:set|clear)(?:Timeout|Interval)|\w*Error)$/.test(name.getText());

/**
 * The name of something through which code that is left behind may affect the chart. `compiled` is undefined
 * for the code of a module that the compiled chart imports.
 */
function sharedBy(code: Node, held: ReadonlySet<Node>, compiled: Reached | undefined): string | undefined {
  const own = reachedFrom([code], withoutCharts);
  const others = [...own.code].filter((each) => each !== code);
  const changed = [...own.code].flatMap(changesIn);
  // Reading the environment affects nothing.
  const origins = own.outside
    .filter(
      (name) => !isInert(name) && (name.getParent()?.getText() !== 'process.env' || changed.includes(name)),
    )
    .map(originOf);
  // A declaration that is used, and changes nothing that the compiler can see, is taken for a computation.
  const isUsed =
    Node.isVariableDeclaration(code) && (code.isExported() || code.findReferencesAsNodes().length > 0);
  const onlyReads = isUsed && changed.length === 0 && !changesObjects(own.code) && origins.length === 0;
  const object = others.find((each) => held.has(each) && !onlyReads && (isVariable(each) || isObject(each)));
  if (object !== undefined || compiled === undefined) return object && nameOf(object);
  const patched = changed.find(
    (name) => declarationOf(name) === undefined && originOf(name) === name.getText(),
  );
  const outer = compiled.outside.find(
    (name) => !isInert(name) && (isUsed ? origins.includes(originOf(name)) : origins.length > 0),
  );
  const state = others.find(
    (each) => compiled.code.has(each) && (isVariable(each) || (!onlyReads && isObject(each))),
  );
  const found =
    outer ?? state ?? (/^(?:globalThis|[A-Z]\w+)$/.test(patched?.getText() ?? '') ? patched : undefined);
  return found && nameOf(found);
}

/** False if two copies of a declaration cannot be told apart. */
function hasIdentity(declaration: Node, files: ReadonlySet<SourceFile>): boolean {
  if (!Node.isVariableDeclaration(declaration)) return Node.isClassDeclaration(declaration);
  if ([...files].flatMap(changesIn).some((name) => declarationOf(name) === declaration)) return true;
  if (!runsCode(declaration)) return false;
  const { code, outside } = reachedFrom([declaration]);
  // The environment is the same for both copies.
  return (
    outside.some((name) => name.getText() !== 'process') ||
    (!isPrimitive(declaration) &&
      [...code].some(
        (each) => Node.isClassDeclaration(each) || (isCallable(each) && hasMethods(declaration)),
      ))
  );
}

const initializerOf = (node: Node) =>
  Node.isVariableDeclaration(node) ? unwrapped(node.getInitializer() ?? node) : node;

const nameOf = (node: Node) => (Node.hasName(node) ? node.getName() : node.getText());

const isVariable = (node: Node) =>
  Node.isVariableDeclaration(node) &&
  node.getVariableStatement()?.getDeclarationKind() !== 'const' &&
  !definesChart(node);

const definesChart = (node: Node) =>
  Node.isVariableDeclaration(node) && withoutCharts(initializerOf(node)) !== undefined;

const isCallable = (node: Node) => Node.isClassDeclaration(node) || isFunction(initializerOf(node));

const isPrimitive = (node: Node) => {
  const type = node.getType();
  return (type.isUnion() ? type.getUnionTypes() : [type]).every((each) => !(each.isObject() || each.isAny()));
};

/** A function that returns one of these may keep a state in its variables. */
function hasMethods(node: Node): boolean {
  const type = node.getType();
  const members = type.isArray() ? [] : type.getProperties().map((each) => each.getTypeAtLocation(node));
  return [type, ...members].some((each) => each.isAny() || each.getCallSignatures().length > 0);
}

const isObject = (node: Node) =>
  Node.isClassDeclaration(node) ||
  (Node.isVariableDeclaration(node) && !isCallable(node) && !definesChart(node) && !isPrimitive(node));

/** True if the code changes an object that it may have got from elsewhere, as through a parameter. */
function changesObjects(code: ReadonlySet<Node>): boolean {
  const isOwn = (root: Node) => {
    const value = Node.isIdentifier(root) && scopeOf(root) !== undefined ? definitionOf(root) : root;
    return (
      Node.isArrayLiteralExpression(value) ||
      Node.isObjectLiteralExpression(value) ||
      Node.isNewExpression(value)
    );
  };
  const targets = [...code].flatMap((each) => each.getDescendants()).flatMap((node) => targetOf(node) ?? []);
  // An assignment to a plain name changes no object.
  const changes = targets.filter(
    (target) => !Node.isIdentifier(target) || Node.isCallExpression(target.getParent()),
  );
  return changes.some((target) => !isOwn(rootOf(target) ?? target));
}

/** The top-level names whose values this code changes in place. */
function changesIn(code: Node): readonly Node[] {
  return code
    .getDescendants()
    .flatMap((node) => rootOf(targetOf(node)) ?? [])
    .filter((root) => Node.isIdentifier(root) && scopeOf(root) === undefined);
}

/** The methods that change an array, a Map or a Set. */
const mutators = /^(add|clear|copyWithin|delete|fill|pop|push|reverse|set|shift|sort|splice|unshift)$/;

/** What an assignment or a call of a built-in function changes. */
function targetOf(node: Node): Node | undefined {
  if (Node.isDeleteExpression(node)) return node.getExpression();
  if (Node.isPrefixUnaryExpression(node) || Node.isPostfixUnaryExpression(node))
    return /^(?:\+\+|--)|(?:\+\+|--)$/.test(node.getText()) ? node.getOperand() : undefined;
  if (Node.isCallExpression(node)) {
    if (node.getExpression().getText() === 'Object.assign') return node.getArguments()[0];
    return mutators.test(calleeOf(node)) && node.getExpression().getText().includes('.')
      ? node.getExpression()
      : undefined;
  }
  if (!Node.isBinaryExpression(node)) return undefined;
  const operator = node.getOperatorToken().getKind();
  const assigns = operator >= ts.SyntaxKind.FirstAssignment && operator <= ts.SyntaxKind.LastAssignment;
  return assigns ? node.getLeft() : undefined;
}

/** `guards` for `guards.isOpen`. */
function rootOf(written: Node | undefined): Node | undefined {
  const node = written && unwrapped(written);
  const isMember = Node.isPropertyAccessExpression(node) || Node.isElementAccessExpression(node);
  return isMember ? rootOf(node.getExpression()) : node;
}

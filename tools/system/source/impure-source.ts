/**
 * Finds the impure code that the sandbox cannot see, because it does not run in a step: custom actions that
 * change what the steps read, and modules that read the clock when they are loaded.
 */

import { ts } from 'ts-morph';
import { returnNewValues } from '../plain-data.ts';
import { passAsEventField } from '../sandbox.ts';
import { SystemMistake } from '../system-mistake.ts';
import { DataFlow } from './data-flow.ts';
import { quote } from './program.ts';
import {
  calleeOf,
  descendantsOf,
  functionAround,
  isAssignment,
  isFunction,
  isIncrement,
  isInProject,
  receiverOf,
  type Syntax,
  unwrapped,
} from './syntax.ts';
import type { SystemCode } from './system-code.ts';
import { Flow, isConstant, isNondeterministic, type Location } from './terms.ts';

/** Throws a `SystemMistake` at the first such code on which a branch or a property may depend. */
export function rejectImpureSource(syntax: Syntax, code: SystemCode, flow: DataFlow): void {
  const relevant = new Set(
    flow
      .before([...flow.observed, ...flow.decisions.flatMap(({ terms }) => terms)])
      .map(({ location }) => location),
  );
  rejectChangedContext(syntax, code, new Set([...relevant, ...flow.accesses.map(({ name }) => name)]));
  rejectSharedState(syntax, code);
  for (const node of [...code.step, ...code.property].filter((each) => relevant.has(each))) {
    if (isNondeterministic(node)) rejectCompared(flow, node);
    else if (flow.terms.readsForeignState(node))
      throw new SystemMistake(`${quote(node)} reads state outside the context.`, passAsEventField);
  }
}

const mutators =
  /^(push|pop|shift|unshift|splice|sort|reverse|fill|copyWithin|add|set(?!Item)\w*|delete|clear)$/;

/** The expression that the node changes: `list` in `list.push(1)`, and `user.age` in `user.age += 1`. */
function changedBy(node: ts.Node): ts.Node | undefined {
  if (isAssignment(node)) return node.left;
  if (isIncrement(node)) return node.operand;
  if (ts.isDeleteExpression(node)) return node.expression;
  if (!ts.isCallExpression(node)) return undefined;
  if (/^(Object\.(assign|defineProperty)|Reflect\.set)$/.test(node.expression.getText()))
    return node.arguments[0];
  return mutators.test(calleeOf(node)) ? receiverOf(node) : undefined;
}

/** The object that an expression is a part of: `a.b` for `a.b[0]` and for `a.b.find(…)`. */
function ownerOf(written: ts.Node): ts.Node | undefined {
  const node = unwrapped(written);
  if (ts.isPropertyAccessExpression(node) || ts.isElementAccessExpression(node)) return node.expression;
  return ts.isCallExpression(node) && /^(find|findLast|at|get)$/.test(calleeOf(node))
    ? receiverOf(node)
    : undefined;
}

function rejectChangedContext(syntax: Syntax, code: SystemCode, relevant: ReadonlySet<Location>): void {
  const calls = [...code.effect].filter(ts.isCallExpression);
  /** The names on the way from a context to the expression. Undefined if it is no part of a context. */
  function pathOf(written: ts.Node | undefined, depth: number): readonly string[] | undefined {
    if (written === undefined || depth > 20) return undefined;
    const node = ts.isVariableDeclaration(written) || ts.isParameter(written) ? written : unwrapped(written);
    const name = fieldNameOf(node);
    // The `input` of a promise is usually a part of the context.
    if ((name === 'context' || name === 'input') && isArgumentOfAction(syntax, node)) return [];
    const paths = originsOf(syntax, node, calls).map((origin) => pathOf(origin, depth + 1));
    const path = paths.find((each) => each !== undefined);
    return path && (name === undefined ? path : [...path, name]);
  }
  for (const node of code.effect) {
    const changed = changedBy(node);
    // Assigning to a local variable changes no object.
    if (changed === undefined || (ts.isIdentifier(changed) && !ts.isCallExpression(node))) continue;
    const path = pathOf(changed, 0);
    if (path === undefined) continue;
    // `Object.assign(form, …)` may change any field of the form, and its own name says nothing about those.
    const isWhole = path.length === 0 || /^(Object|Reflect)\./.test(node.getText());
    if (!isWhole && !relevant.has(path.at(-1) as string)) continue;
    throw new SystemMistake(
      `${quote(node)} changes the context in place, in an action that the model checker does not run.`,
      returnNewValues,
    );
  }
}

function fieldNameOf(node: ts.Node): string | undefined {
  if (ts.isPropertyAccessExpression(node)) return node.name.text;
  const isField = ts.isBindingElement(node) && ts.isObjectBindingPattern(node.parent);
  return isField ? (node.propertyName ?? node.name).getText() : undefined;
}

/** True for the `context` of `({ context }) => …` and of `(args) => args.context`. */
function isArgumentOfAction(syntax: Syntax, node: ts.Node): boolean {
  const owner = ts.isBindingElement(node) ? node.parent.parent : syntax.resolve(ownerOf(node) ?? node);
  return ts.isParameter(owner) || ts.isParameter(syntax.resolve(owner)) || calleeOf(owner) === 'getSnapshot';
}

/** The expressions and declarations from which the node may have its object. */
function originsOf(syntax: Syntax, node: ts.Node, calls: readonly ts.CallExpression[]) {
  if (ts.isIdentifier(node)) return [syntax.declarationOf(node)];
  if (ts.isBindingElement(node)) return [node.parent.parent];
  if (ts.isVariableDeclaration(node))
    return [ts.isForOfStatement(node.parent.parent) ? node.parent.parent.expression : node.initializer];
  if (ts.isBinaryExpression(node)) return [node.left, node.right];
  if (!ts.isParameter(node)) return [ownerOf(node)];
  const { parent: owner } = node;
  if (ts.isCallExpression(owner.parent)) return [receiverOf(owner.parent)];
  const own = calls.filter((call) => syntax.resolve(call.expression) === owner);
  return own.map((call) => call.arguments[owner.parameters.indexOf(node)]);
}

/** Rejects a variable that a step reads, and that a function other than its own changes. */
function rejectSharedState(syntax: Syntax, code: SystemCode): void {
  const reads = new Map<ts.Node, ts.Node>();
  for (const node of [...code.step, ...code.property]) {
    const declaration = ts.isIdentifier(node) ? syntax.codeOf(node) : undefined;
    if (declaration === undefined || scopeOf(declaration) === scopeOf(node) || isUnused(node)) continue;
    if (ts.isVariableDeclaration(declaration) || ts.isClassLike(declaration)) reads.set(declaration, node);
  }
  const files = new Set([...code.step, ...code.effect].map((node) => node.getSourceFile()));
  for (const node of [...files].filter(isInProject).flatMap((file) => descendantsOf(file))) {
    const changed = changedBy(node) ?? (code.effect.has(node) ? commandedBy(node) : undefined);
    const variable = changed && variableOf(syntax, changed);
    const read = variable && reads.get(variable);
    if (variable === undefined || read === undefined || scopeOf(node) === scopeOf(variable)) continue;
    throw new SystemMistake(
      `${quote(read)} is state outside the context: ${quote(node)} may change it.`,
      'Keep it in the context, and change it with assign(), or pass it in a field of an event.',
    );
  }
}

/** The `store` of a statement such as `store.increment();`, which is there only for its effect. */
const commandedBy = (node: ts.Node) =>
  ts.isCallExpression(node) && isCommand(node) ? receiverOf(node) : undefined;

const isCommand = ({ parent }: ts.Node) => ts.isExpressionStatement(parent) || ts.isArrowFunction(parent);

/** True for the `logger` of `logger.info(…);`. */
function isUnused(name: ts.Node): boolean {
  const { parent } = name;
  const use = ts.isPropertyAccessExpression(parent) ? parent.parent : parent;
  return (
    ts.isExpressionStatement(use.parent) && use.getStart() === name.getStart() && ts.isCallExpression(use)
  );
}

function variableOf(syntax: Syntax, written: ts.Node): ts.Node | undefined {
  const node = unwrapped(written);
  const name = ts.isPropertyAccessExpression(node) ? node.name : node;
  const declared = ts.isIdentifier(name) ? syntax.codeOf(name) : undefined;
  if (declared !== undefined && !isFunction(declared)) return declared;
  const owner = ownerOf(node);
  return owner && variableOf(syntax, owner);
}

/** The function that runs the node. A callback of `forEach` and the like is part of its caller. */
function scopeOf(node: ts.Node): ts.Node | undefined {
  const around = functionAround(node);
  const isInline =
    around && /^(forEach|map|flatMap|filter|reduce|some|every|find)$/.test(calleeOf(around.parent));
  return isInline ? scopeOf(around) : around;
}

/** The sandbox sees neither `===` on an opaque value, nor a value that was read when its module was loaded. */
function rejectCompared(flow: DataFlow, source: ts.Node): void {
  const reached = flow.after([{ location: source, flow: 0 }]);
  const decision = flow.decisions.find(({ kind, terms, others }) => {
    const ways = DataFlow.meet(reached, terms).filter((way) => (way.flow & (Flow.Inside | Flow.Size)) === 0);
    const isPresence = others.every(({ location }) => isConstant(location) && location.constant == null);
    return ways.some(
      (way) => (way.flow & Flow.Computed) !== 0 || (kind !== 'truthiness' && way.flow === 0 && !isPresence),
    );
  });
  if (decision === undefined) return;
  throw new SystemMistake(
    `${quote(decision.node)} depends on ${quote(source)}, which differs from run to run.`,
    passAsEventField,
  );
}

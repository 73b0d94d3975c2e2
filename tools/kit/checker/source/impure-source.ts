/**
 * Finds the impure code that the sandbox cannot see, because it does not run in a step: custom actions that
 * change what the steps read, and modules that read the clock when they are loaded.
 */

import { ts } from 'ts-morph';
import { returnNewValues } from '../plain-data.ts';
import { passAsEventField, useChildActor } from '../sandbox.ts';
import { SystemMistake } from '../system-mistake.ts';
import { DataFlow } from './data-flow.ts';
import { callsActor } from './event-use.ts';
import {
  calleeOf,
  descendantsOf,
  functionAround,
  isAssignment,
  isFunction,
  isIncrement,
  isInProject,
  isMember,
  receiverOf,
  type Syntax,
  unwrapped,
} from './follow-names.ts';
import { Origins } from './origins.ts';
import { quote } from './parsed-project.ts';
import type { SystemCode } from './system-code.ts';
import { Flow, isConstant, isNondeterministic } from './terms.ts';

/** Throws a `SystemMistake` at the first such code on which a branch or a property may depend. */
export function rejectImpureSource(syntax: Syntax, code: SystemCode, flow: DataFlow): void {
  const relevant = new Set(
    flow
      .before([...flow.observed, ...flow.decisions.flatMap(({ terms }) => terms)])
      .map(({ location }) => location),
  );
  const read = new Set([...relevant, ...flow.accesses.map(({ name }) => name)]);
  // `params` and `input` may hold a part of the context under another name.
  const isRead = (name: string) =>
    flow
      .before([{ location: name, flow: 0 }])
      .some((term) => term.flow === 0 && typeof term.location === 'string' && read.has(term.location));
  rejectChangedContext(syntax, code, isRead);
  rejectSharedState(syntax, code);
  rejectSharedGlobal(code);
  rejectSharedPackage(syntax, code);
  rejectSendingCallback(code);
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
  if (isInPattern(node)) return node;
  if (isIncrement(node)) return node.operand;
  if (ts.isDeleteExpression(node)) return node.expression;
  if (!ts.isCallExpression(node)) return undefined;
  const borrowed = /(\w+)\.(call|apply)$/.exec(node.expression.getText())?.[1] ?? '';
  if (
    mutators.test(borrowed) ||
    /^(Object\.(assign|defineProperty)|Reflect\.set)$/.test(node.expression.getText())
  )
    return node.arguments[0];
  return mutators.test(calleeOf(node)) ? receiverOf(node) : undefined;
}

/** True for the `b` of `[a, b] = pair` and of `({ b } = object)`. */
function isInPattern(node: ts.Node): boolean {
  const isPart = (part: ts.Node) =>
    ts.isArrayLiteralExpression(part) || ts.isObjectLiteralExpression(part) || isMember(part);
  const outer = ts.findAncestor(node.parent, (above) => !isPart(above));
  return !!outer && isPart(node.parent) && isAssignment(outer) && node.end <= outer.left.end;
}

/** Unlike `set` and `remove`, which clients of databases have too, these are rarely anything but mutators. */
const mergers = /^(merge|assign|extend|defaults)(In|Deep)?(With)?$/;
const lodashMutators = /^((set|update)(With)?|unset|pull\w*|remove|fill|reverse)$/;

/** The `target` of `merge(target, …);` and of other functions of packages that are known to change it. */
function changedByPackage(syntax: Syntax, node: ts.Node): ts.Node | undefined {
  if (!ts.isCallExpression(node)) return undefined;
  const [name, origin] = [calleeOf(node), syntax.packageOf(node)];
  if (origin === undefined) return undefined;
  const isLodash = /^(lodash|underscore|es-toolkit)(?!\/fp)/.test(origin);
  const isMutator = mergers.test(name) ? isLodash || isCommand(node) : isLodash && lodashMutators.test(name);
  return isMutator ? node.arguments[0] : undefined;
}

/** The object that an expression is a part of: `a.b` for `a.b[0]` and for `a.b.find(…)`. */
function ownerOf(written: ts.Node): ts.Node | undefined {
  const node = unwrapped(written);
  if (ts.isPropertyAccessExpression(node) || ts.isElementAccessExpression(node)) return node.expression;
  return ts.isCallExpression(node) && /^(find|findLast|at|get)$/.test(calleeOf(node))
    ? receiverOf(node)
    : undefined;
}

/** An assignment changes the object around its target. Assigning to a local variable changes none. */
function objectChangedBy(syntax: Syntax, node: ts.Node): readonly [ts.Node | undefined, number] {
  const changed = changedByPackage(syntax, node) ?? changedBy(node);
  if (ts.isCallExpression(node)) return [changed, 0];
  return [changed && ownerOf(changed), 0];
}

function rejectChangedContext(syntax: Syntax, code: SystemCode, isRead: (name: string) => boolean): void {
  const origins = new Origins(syntax, code);
  // Elsewhere in a step, the frozen data makes the change throw.
  const isSilent = (node: ts.Node) =>
    ts.findAncestor(node, ts.isTryStatement) || !ts.isExternalModule(node.getSourceFile());
  for (const node of [...code.effect, ...[...code.step].filter(isSilent)]) {
    const found = origins.trace(objectChangedBy(syntax, node), (root) => origins.isContext(root));
    if (found === undefined) continue;
    const target = ts.isCallExpression(node) ? undefined : changedBy(node);
    const path =
      target && ts.isPropertyAccessExpression(target) ? [...found.path, target.name.text] : found.path;
    const merged = changedByPackage(syntax, node);
    // `Object.assign(form, …)` may change any field of the form, and its own name says nothing about those.
    const isWhole = path.length === 1 || merged !== undefined || /^(Object|Reflect)\./.test(node.getText());
    if (!isWhole && !isRead(path.at(-1) as string)) continue;
    const object = path[0] === 'event' ? 'an event, which a context may share,' : 'the context';
    const place = code.effect.has(node) ? ', in an action or a promise that is not run' : '';
    throw new SystemMistake(`${quote(node)} changes ${object} in place${place}.`, returnNewValues);
  }
}

/** Rejects a variable that a step reads, and that a function other than its own changes. */
function rejectSharedState(syntax: Syntax, code: SystemCode): void {
  const reads = sharedVariablesIn(syntax, code);
  const origins = new Origins(syntax, code);
  const isObject = (node: ts.Node) => !(syntax.checker.getTypeAtLocation(node).flags & primitive);
  const files = new Set([...code.step, ...code.effect].map((node) => node.getSourceFile()));
  for (const node of [...files].filter(isInProject).flatMap((file) => descendantsOf(file))) {
    const isShared = (variable: ts.Node) => reads.has(variable) && scopeOf(node) !== scopeOf(variable);
    const changed = changedBy(node) ?? (code.effect.has(node) ? commandedBy(node) : undefined);
    const variable = [
      changed && variableOf(syntax, changed),
      changed && ts.isIdentifier(changed) && !ts.isCallExpression(node)
        ? syntax.declarationOf(changed)
        : undefined,
      origins.trace(objectChangedBy(syntax, node), (root) => isShared(root) && isObject(root))?.root,
    ].find((one) => one !== undefined && isShared(one));
    if (variable !== undefined) throw changedOutside(reads.get(variable) as ts.Node, node);
    const pattern =
      code.step.has(node) || code.property.has(node) ? statefulPatternOf(syntax, node) : undefined;
    if (pattern !== undefined && isShared(pattern.parent))
      throw new SystemMistake(
        `${quote(node)} depends on earlier calls, because ${quote(pattern)} remembers its position.`,
        'Remove the flag g or y.',
      );
  }
}

const { StringLike, NumberLike, BigIntLike, BooleanLike } = ts.TypeFlags;
const primitive = StringLike | NumberLike | BigIntLike | BooleanLike;

/** The variables that outlive the steps that read them, each with such a read. */
function sharedVariablesIn(syntax: Syntax, code: SystemCode): ReadonlyMap<ts.Node, ts.Node> {
  const charts = [...code.step].filter((node) => calleeOf(node) === 'createMachine');
  const factories = new Set<ts.Node | undefined>(charts.map(functionAround));
  // What the top level calls may return functions that keep its parameters.
  for (const call of [...code.step, ...code.property].filter(ts.isCallExpression))
    if (functionAround(call) === undefined) factories.add(syntax.functionOf(call.expression));
  const isStored = (name: ts.Node) =>
    ts.findAncestor(name, (above) => isMember(above) && /^(context|input)$/.test(syntax.nameOf(above) ?? ''));
  const reads = new Map<ts.Node, ts.Node>();
  for (const name of [...code.step, ...code.property].filter(ts.isIdentifier)) {
    const declared = syntax.declarationOf(name);
    if (declared === undefined || !isInProject(declared) || isUnused(name)) continue;
    // The code of a function that makes an action counts as part of a step, but that action does not run.
    if (ts.findAncestor(name, (above) => code.actions.has(above))) continue;
    const variable = ts.isBindingElement(declared) ? ts.walkUpBindingElementsAndPatterns(declared) : declared;
    // Functions, classes and default exports can hold state in their properties.
    const isVariable = ts.isParameter(variable) ? factories.has(variable.parent) : syntax.codeOf(name);
    if (isVariable && (scopeOf(variable) !== scopeOf(name) || (isStored(name) && !functionAround(name))))
      reads.set(variable, name);
  }
  return reads;
}

/** The `/a/g` of `pattern.test(text)`. */
function statefulPatternOf(syntax: Syntax, node: ts.Node): ts.Node | undefined {
  const receiver = ts.isCallExpression(node) && /^(test|exec)$/.test(calleeOf(node)) && receiverOf(node);
  const pattern = receiver ? syntax.resolve(receiver) : node;
  return receiver && ts.isRegularExpressionLiteral(pattern) && /[gy]\w*$/.test(pattern.text)
    ? pattern
    : undefined;
}

/** Rejects a global that an action sets, and that a step reads. */
function rejectSharedGlobal(code: SystemCode): void {
  const nameOf = (node: ts.Node | undefined) =>
    node &&
    ts.isPropertyAccessExpression(node) &&
    /^(globalThis|global|process\.env)$/.test(unwrapped(node.expression).getText())
      ? node.name.text
      : undefined;
  const reads = new Map([...code.step, ...code.property].map((node) => [nameOf(node), node]));
  for (const node of code.effect) {
    const name = nameOf(changedBy(node));
    if (name !== undefined && reads.has(name)) throw changedOutside(reads.get(name) as ts.Node, node);
  }
}

/** Rejects a package that an action commands, as in `setFlag('a');`, and a step asks: `flag('a')`. */
function rejectSharedPackage(syntax: Syntax, code: SystemCode): void {
  const isKeyed = (call: ts.CallExpression) =>
    call.arguments.every((key) => syntax.stringOf(key) !== undefined);
  const reads = packageCallsIn(syntax, code).filter(isKeyed);
  for (const node of reads.length > 0 ? code.effect : []) {
    const name = ts.isCallExpression(node) && isCommand(node) ? syntax.packageOf(node) : undefined;
    const read = reads.find((call) => syntax.packageOf(call) === name);
    if (read !== undefined) throw changedOutside(read, node);
  }
}

/** Rejects `bus.listen(() => self.send(…))` in a step. The sandbox traps only the listeners that it knows. */
function rejectSendingCallback(code: SystemCode): void {
  for (const node of [...code.step].filter((each) => callsActor(each, 'send'))) {
    const callback = scopeOf(node);
    const call =
      callback &&
      ts.findAncestor(callback, (above) =>
        isFunction(above) && above !== callback ? 'quit' : ts.isCallOrNewExpression(above),
      );
    if (call === undefined || functionAround(call) === undefined || runsInStep.test(calleeOf(call))) continue;
    if (ts.findAncestor(node, (above) => code.actions.has(above))) continue;
    throw new SystemMistake(
      `${quote(node)} is in a callback of ${calleeOf(call)}(), and may run after the step.`,
      useChildActor,
    );
  }
}

/** The functions of XState whose callbacks the model checker runs itself. */
const runsInStep =
  /^(setup|createMachine|provide|assign|enqueueActions|fromTransition|send\w+|raise|emit|spawn\w*|log)$/;

/** The calls into packages whose results the guards, assignments and conditions use. */
export const packageCallsIn = (syntax: Syntax, code: SystemCode): readonly ts.CallExpression[] =>
  [...code.step, ...code.property]
    .filter(ts.isCallExpression)
    .filter((call) => functionAround(call) !== undefined && !ts.isExpressionStatement(call.parent))
    .filter((call) => syntax.packageOf(call) !== undefined);

const changedOutside = (read: ts.Node, change: ts.Node) =>
  new SystemMistake(
    `${quote(read)} is state outside the context: ${quote(change)} may change it.`,
    'Keep it in the context, and change it with assign(), or pass it in a field of an event.',
  );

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
  const owner = ownerOf(node);
  if (owner === undefined || (declared !== undefined && !isFunction(declared))) return declared;
  return variableOf(syntax, owner);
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
  // The stand-in for a number or a string is an object.
  const use =
    decision ??
    flow.accesses.find(
      ({ name, terms, node }) =>
        name === 'typeof' &&
        ts.isTypeOfExpression(node) &&
        DataFlow.meet(reached, terms).some((way) => way.flow === 0),
    );
  if (use === undefined) return;
  throw new SystemMistake(
    `${quote(use.node)} depends on ${quote(source)}, which differs from run to run.`,
    passAsEventField,
  );
}

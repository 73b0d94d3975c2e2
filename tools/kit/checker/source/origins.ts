/** Traces an object back through variables, calls and classes, to a context or a variable that shares it. */

import { ts } from 'ts-morph';
import {
  calleeOf,
  functionAround,
  isAssignment,
  isInProject,
  isMember,
  receiverOf,
  type Syntax,
  unwrapped,
} from './follow-names.ts';
import type { SystemCode } from './system-code.ts';

/** The object in question lies `depth` fields or items inside the value of the node. */
type Origin = readonly [node: ts.Node | undefined, depth: number];

interface Trace {
  readonly root: ts.Node;
  readonly path: readonly string[];
}

const maxDepth = 6;

const givesItem = /^(find|findLast|at|get)$/;
const givesReceiver = /^(sort|reverse|getSnapshot)$/;
const givesDeepCopy = /^(structuredClone|cloneDeep|parse|stringify|keys|fetch)$/;

export class Origins {
  readonly #syntax: Syntax;
  readonly #code: SystemCode;
  readonly #calls: readonly (ts.CallExpression | ts.NewExpression)[];
  readonly #assignments: readonly ts.BinaryExpression[];
  /** True if any `params` are computed from the context or the event. */
  readonly #isInParams: boolean;

  constructor(syntax: Syntax, code: SystemCode) {
    const isContext = (node: ts.Node) => ts.isIdentifier(node) && /^(context|event)$/.test(node.text);
    this.#syntax = syntax;
    this.#code = code;
    const nodes = [...code.effect, ...code.step, ...code.property];
    this.#calls = nodes.filter((node) => ts.isCallExpression(node) || ts.isNewExpression(node));
    this.#assignments = nodes.filter(isAssignment);
    this.#isInParams = [...code.step].some(
      (node) =>
        isMember(node) && syntax.nameOf(node) === 'params' && [...syntax.reachableFrom(node)].some(isContext),
    );
  }

  /** Finds a root from which the object may come, with the names on the way, such as ['context', 'user']. */
  trace(start: Origin, isRoot: (node: ts.Node) => boolean): Trace | undefined {
    const seen = new Map<ts.Node, Set<number>>();
    const follow = ([written, depth]: Origin): Trace | undefined => {
      if (written === undefined || seen.get(written)?.has(depth)) return undefined;
      seen.set(written, (seen.get(written) ?? new Set()).add(depth));
      const node = unwrapped(written);
      const name = fieldNameOf(node);
      if (isRoot(node)) return { root: node, path: [name ?? 'params'] };
      const found = this.#originsOf(node, Math.min(depth, maxDepth)).map(follow).find(Boolean);
      return found && name !== undefined ? { ...found, path: [...found.path, name] } : found;
    };
    return follow(start);
  }

  /** True for the `context` of `({ context }) => …` and of `(args) => args.context`, and for `params`. */
  isContext(node: ts.Node): boolean {
    const syntax = this.#syntax;
    if (ts.isParameter(node))
      return this.#isInParams && this.#code.actions.has(node.parent) && node.parent.parameters[1] === node;
    // The `input` of a promise is usually a part of the context, and `assign` may store a part of an event.
    if (!/^(context|input|event)$/.test(fieldNameOf(node) ?? '')) return false;
    const owner = syntax.resolve(ts.isPropertyAccessExpression(node) ? node.expression : node.parent.parent);
    return ts.isParameter(owner) || calleeOf(owner) === 'getSnapshot';
  }

  #originsOf(node: ts.Node, depth: number): readonly Origin[] {
    if (ts.isIdentifier(node)) return [[this.#syntax.declarationOf(node), depth]];
    if (node.kind === ts.SyntaxKind.ThisKeyword) return this.#receiversFor(node, depth);
    if (ts.isElementAccessExpression(node)) return [[node.expression, depth + 1]];
    if (ts.isPropertyAccessExpression(node)) return this.#originsOfField(node, depth);
    if (ts.isBindingElement(node)) return [[node.parent.parent, depth + 1]];
    if (ts.isVariableDeclaration(node)) {
      const loop = node.parent.parent;
      if (ts.isForOfStatement(loop)) return [[loop.expression, depth + 1]];
      return [node.initializer, ...this.#assignedTo(node)].map((value) => [value, depth]);
    }
    if (ts.isBinaryExpression(node)) return [node.left, node.right].map((side) => [side, depth]);
    if (ts.isConditionalExpression(node)) return [node.whenTrue, node.whenFalse].map((side) => [side, depth]);
    if (ts.isParameter(node)) return this.#argumentsFor(node, depth);
    if (ts.isCallExpression(node) || ts.isNewExpression(node)) return this.#originsOfResult(node, depth);
    return depth > 0 ? sharedBy(node, depth) : [];
  }

  /** A field of a class has what any instance was given for it. */
  #originsOfField({ expression, name }: ts.PropertyAccessExpression, depth: number): readonly Origin[] {
    const field = this.#syntax.declarationOf(name);
    // The `list` of a local `{ ...defaults, list: [] }` is no part of `defaults`.
    const object = this.#syntax.resolve(expression);
    const isLocal =
      ts.isObjectLiteralExpression(object) &&
      functionAround(object) !== undefined &&
      functionAround(object) === functionAround(expression);
    const last = isLocal
      ? object.properties.findLast((one) => ts.isSpreadAssignment(one) || one === field)
      : undefined;
    if (last !== undefined && ts.isPropertyAssignment(last))
      return [last.initializer, ...this.#assignedTo(last)].map((value) => [value, depth]);
    const isOfClass = field !== undefined && isInProject(field) && !isMember(field);
    const values = isOfClass ? [field, ...this.#assignedTo(field)] : [];
    return [[expression, depth + 1], ...values.map((value): Origin => [value, depth])];
  }

  #assignedTo(declaration: ts.Node): readonly ts.Node[] {
    const isTarget = (left: ts.Node) =>
      this.#syntax.declarationOf(ts.isPropertyAccessExpression(left) ? left.name : left) === declaration;
    return this.#assignments.filter(({ left }) => isTarget(left)).map(({ right }) => right);
  }

  #receiversFor(self: ts.Node, depth: number): readonly Origin[] {
    const method = ts.findAncestor(self, ts.isClassElement);
    return this.#calls
      .filter((call) => this.#syntax.resolve(call.expression) === method)
      .map((call) => [receiverOf(call), depth]);
  }

  #argumentsFor(parameter: ts.ParameterDeclaration, depth: number): readonly Origin[] {
    const { parent: owner } = parameter;
    const index = owner.parameters.indexOf(parameter);
    // A constructor is called by the name of its class, and an arrow function by that of its field.
    const named = ts.isConstructorDeclaration(owner) || ts.isPropertyDeclaration(owner.parent);
    const isOwner = (node: ts.Node) => this.#syntax.resolve(node) === (named ? owner.parent : owner);
    return this.#calls.flatMap((call): readonly Origin[] => {
      if (isOwner(call.expression)) return passedTo(parameter, call.arguments ?? [], depth);
      if (!call.arguments?.some(isOwner)) return [];
      // A callback gets the items of a collection.
      const isAccumulator = calleeOf(call) === 'reduce' && index === 0;
      return [isAccumulator ? [call.arguments[1], depth] : [receiverOf(call), depth + 1]];
    });
  }

  #originsOfResult(call: ts.CallExpression | ts.NewExpression, depth: number): readonly Origin[] {
    const [name, receiver, given] = [calleeOf(call), receiverOf(call), [...(call.arguments ?? [])]];
    const own = this.#syntax.resultsOf(call.expression);
    if (own.length > 0) return own.map((result) => [result, depth]);
    if (givesItem.test(name)) return [[receiver, depth + 1]];
    if (givesReceiver.test(name)) return [[receiver, depth]];
    if (depth <= 0 || givesDeepCopy.test(name)) return [];
    if (name === 'map') return this.#syntax.resultsOf(given[0] ?? call).map((result) => [result, depth - 1]);
    // A method of a collection, `Object.values` and the like make a new collection of the same objects.
    const isOfCollection =
      receiver === undefined ? /^(Set|Map)$/.test(name) : /^(Object|Array)$/.test(receiver.getText());
    return (isOfCollection ? given : [receiver]).map((source) => [source, depth]);
  }
}

/** A spread hides the positions of arguments. A rest parameter is a new list of its arguments. */
function passedTo(parameter: ts.ParameterDeclaration, given: readonly ts.Node[], depth: number) {
  const index = parameter.parent.parameters.indexOf(parameter);
  const inner = parameter.dotDotDotToken ? depth - 1 : depth;
  const isVague = parameter.dotDotDotToken || given.some(ts.isSpreadElement);
  return given
    .filter((_, position) => inner >= 0 && (isVague || position === index))
    .map((one): Origin => (ts.isSpreadElement(one) ? [one.expression, inner + 1] : [one, inner]));
}

/** A literal is a new object, but what it contains is not. */
function sharedBy(node: ts.Node, depth: number): readonly Origin[] {
  const parts: readonly ts.Node[] = ts.isArrayLiteralExpression(node)
    ? node.elements
    : ts.isObjectLiteralExpression(node)
      ? node.properties
      : [];
  return parts.map((part) => {
    if (ts.isSpreadElement(part) || ts.isSpreadAssignment(part)) return [part.expression, depth];
    if (ts.isShorthandPropertyAssignment(part)) return [part.name, depth - 1];
    return [ts.isPropertyAssignment(part) ? part.initializer : part, depth - 1];
  });
}

function fieldNameOf(node: ts.Node): string | undefined {
  if (ts.isPropertyAccessExpression(node)) return node.name.text;
  const isField = ts.isBindingElement(node) && ts.isObjectBindingPattern(node.parent);
  return isField ? (node.propertyName ?? node.name).getText() : undefined;
}

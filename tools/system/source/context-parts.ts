/** Decides whether an object in a custom action or a promise may be a part of a context or an event. */

import { ts } from 'ts-morph';
import {
  calleeOf,
  descendantsOf,
  functionAround,
  isFunction,
  isInProject,
  isMember,
  receiverOf,
  type Syntax,
  unwrapped,
} from './syntax.ts';
import type { SystemCode } from './system-code.ts';

/** The object in question lies `depth` fields or items inside the value of the node. */
type Origin = readonly [node: ts.Node | undefined, depth: number];

const maxDepth = 6;

const givesItem = /^(find|findLast|at|get)$/;
const givesReceiver = /^(sort|reverse|getSnapshot)$/;
const givesDeepCopy = /^(structuredClone|cloneDeep|parse|stringify|keys|fetch)$/;

export class ContextParts {
  readonly #syntax: Syntax;
  readonly #code: SystemCode;
  readonly #calls: readonly ts.CallExpression[];
  /** True if any `params` are computed from the context or the event. */
  readonly #isInParams: boolean;

  constructor(syntax: Syntax, code: SystemCode) {
    const isContext = (node: ts.Node) => ts.isIdentifier(node) && /^(context|event)$/.test(node.text);
    this.#syntax = syntax;
    this.#code = code;
    this.#calls = [...code.effect].filter(ts.isCallExpression);
    this.#isInParams = [...code.step].some(
      (node) =>
        isMember(node) && syntax.nameOf(node) === 'params' && [...syntax.reachableFrom(node)].some(isContext),
    );
  }

  /** The names on the way to the expression, such as ['context', 'user']. Undefined for any other object. */
  pathOf(start: ts.Node, startDepth: number): readonly string[] | undefined {
    const seen = new Map<ts.Node, Set<number>>();
    const follow = ([written, depth]: Origin): readonly string[] | undefined => {
      if (written === undefined || seen.get(written)?.has(depth)) return undefined;
      seen.set(written, (seen.get(written) ?? new Set()).add(depth));
      const node = unwrapped(written);
      const name = fieldNameOf(node);
      if (this.#isRoot(node)) return [name ?? 'params'];
      const paths = this.#originsOf(node, Math.min(depth, maxDepth)).map(follow);
      const path = paths.find((each) => each !== undefined);
      return path && (name === undefined ? path : [...path, name]);
    };
    return follow([start, startDepth]);
  }

  /** True for the `context` of `({ context }) => …` and of `(args) => args.context`, and for `params`. */
  #isRoot(node: ts.Node): boolean {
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
    if (ts.isPropertyAccessExpression(node) || ts.isElementAccessExpression(node))
      return [[node.expression, depth + 1]];
    if (ts.isBindingElement(node)) return [[node.parent.parent, depth + 1]];
    if (ts.isVariableDeclaration(node)) {
      const loop = node.parent.parent;
      return [ts.isForOfStatement(loop) ? [loop.expression, depth + 1] : [node.initializer, depth]];
    }
    if (ts.isBinaryExpression(node)) return [node.left, node.right].map((side) => [side, depth]);
    if (ts.isConditionalExpression(node)) return [node.whenTrue, node.whenFalse].map((side) => [side, depth]);
    if (ts.isParameter(node)) return this.#argumentsFor(node, depth);
    if (ts.isCallExpression(node) || ts.isNewExpression(node)) return this.#originsOfResult(node, depth);
    return depth > 0 ? sharedBy(node, depth) : [];
  }

  #argumentsFor(parameter: ts.ParameterDeclaration, depth: number): readonly Origin[] {
    const { parent: owner } = parameter;
    const isOwner = (node: ts.Node) => this.#syntax.resolve(node) === owner;
    return this.#calls.flatMap((call): readonly Origin[] => {
      if (isOwner(call.expression)) return [[call.arguments[owner.parameters.indexOf(parameter)], depth]];
      // A callback gets the items of a collection.
      return call.arguments.some(isOwner) ? [[receiverOf(call), depth + 1]] : [];
    });
  }

  #originsOfResult(call: ts.CallExpression | ts.NewExpression, depth: number): readonly Origin[] {
    const [name, receiver, given] = [calleeOf(call), receiverOf(call), [...(call.arguments ?? [])]];
    const own = this.#resultsOf(call.expression);
    if (own.length > 0) return own.map((result) => [result, depth]);
    if (givesItem.test(name)) return [[receiver, depth + 1]];
    if (givesReceiver.test(name)) return [[receiver, depth]];
    if (depth <= 0 || givesDeepCopy.test(name)) return [];
    if (name === 'map') return this.#resultsOf(given[0] ?? call).map((result) => [result, depth - 1]);
    // A method of a collection, `Object.values` and the like make a new collection of the same objects.
    const isOfCollection =
      receiver === undefined ? /^(Set|Map)$/.test(name) : /^(Object|Array)$/.test(receiver.getText());
    return (isOfCollection ? given : [receiver]).map((source) => [source, depth]);
  }

  /** The expressions that a function of the project returns. */
  #resultsOf(written: ts.Node): readonly (ts.Node | undefined)[] {
    const code = this.#syntax.resolve(written);
    if (!isFunction(code) || !isInProject(code) || code.body === undefined) return [];
    if (!ts.isBlock(code.body)) return [code.body];
    const returns = descendantsOf(code.body).filter(ts.isReturnStatement);
    return returns.filter((node) => functionAround(node) === code).map(({ expression }) => expression);
  }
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

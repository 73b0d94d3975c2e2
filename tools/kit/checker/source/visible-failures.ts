/** Finds where code that is not run throws on purpose or stops an actor, itself or in a helper. */

import { ts } from 'ts-morph';
import { callsActor } from './event-use.ts';
import { calleeOf, childrenOf, isFunction, isInProject, type Syntax } from './follow-names.ts';

interface Throw {
  /** A `throw` statement, an assertion, or a call of `stop`. */
  readonly node: ts.Node;
  /** The running function has one of these words in its text: 'throw', or the name of what it calls. */
  readonly names: readonly string[];
}

const callsAtOnce = /^(forEach|map|flatMap|filter|reduce|find|some|every)$/;
const settlesPromise = /^(Promise|then|catch|setTimeout)$/;

/**
 * `written` also has the functions that no step reaches, and those that `provide()` has replaced, so only what
 * occurs in the `skipped` ones counts.
 */
export function failuresIn(
  syntax: Syntax,
  written: readonly ts.Node[],
  skipped: readonly unknown[],
  isAwaited = false,
): readonly ts.Node[] {
  function throwsIn(node: ts.Node, callers: readonly ts.Node[]): readonly Throw[] {
    if (ts.isThrowStatement(node)) return [{ node, names: ['throw'] }];
    if (callsActor(node, 'stop')) return [{ node, names: ['stop'] }];
    if (isAwaited && /^rej(ect)?$/.test(calleeOf(node)))
      return [{ node, names: [calleeOf(node), 'Promise'] }];
    const caller = isFunction(node) ? calleeOf(node.parent) : null;
    if (caller !== null && !(callsAtOnce.test(caller) || (isAwaited && settlesPromise.test(caller))))
      return [];
    const isCaught = (part: ts.Node) => ts.isTryStatement(node) && node.catchClause && part === node.tryBlock;
    const inner = childrenOf(node).flatMap((part) => (isCaught(part) ? [] : throwsIn(part, callers)));
    return ts.isCallExpression(node) || ts.isNewExpression(node)
      ? [...inner, ...throwsOfCall(node, callers)]
      : inner;
  }
  function throwsOfCall(
    call: ts.CallExpression | ts.NewExpression,
    callers: readonly ts.Node[],
  ): readonly Throw[] {
    const named = syntax.resolve(call.expression);
    const called = (ts.isClassLike(named) && named.members.find(ts.isConstructorDeclaration)) || named;
    // A bundler may replace the name of an import with that of its declaration.
    const declared = ts.getNameOfDeclaration(named as ts.Declaration)?.getText() ?? 'default';
    if (isFunction(called) && isInProject(called))
      return throwsOf(called, callers).map(({ node }) => ({ node, names: [calleeOf(call), declared] }));
    const isAssertion = [call.expression.getText(), syntax.packageOf(call) ?? ''].some((name) =>
      /^(node:|tiny-)?(assert|invariant)([./]\w+)?$/.test(name),
    );
    const isParser = /^JSON\.parse\((?!JSON\.stringify)/.test(call.getText());
    return isAssertion || isParser ? [{ node: call, names: [calleeOf(call), 'default'] }] : [];
  }
  /** An asynchronous function rejects instead, which the actor notices only if it awaits the result. */
  function throwsOf(code: ts.Node, callers: readonly ts.Node[]): readonly Throw[] {
    if (!isFunction(code) || code.body === undefined || callers.includes(code)) return [];
    const isAsync = !isAwaited && ts.getCombinedModifierFlags(code) & ts.ModifierFlags.Async;
    // One throw of a helper is enough, and keeps the walk from listing every path to it.
    const found = known.get(code) ?? (isAsync ? [] : throwsIn(code.body, [...callers, code]).slice(0, 1));
    known.set(code, found);
    return found;
  }
  const known = new Map<ts.Node, readonly Throw[]>();
  const words = new Set([...new Set(skipped)].flatMap((code) => String(code).split(/[^\w$]+/)));
  const found = written.flatMap((code) => throwsOf(syntax.resolve(code), []));
  return [
    ...new Set(found.filter(({ names }) => names.some((name) => words.has(name))).map(({ node }) => node)),
  ];
}

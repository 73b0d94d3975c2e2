/**
 * Predicts where a custom action, which is not run, would throw. It follows the action's text up to each
 * branch, and only reads fields of the arguments.
 */

import { ts } from 'ts-morph';
import type { EventObject } from 'xstate';
import { matches } from './machine-nodes.ts';
import { originOf } from './sandbox.ts';
import { childrenOf, descendantsOf, type FunctionNode, isAssignment, isFunction } from './source/syntax.ts';

export interface SkippedAction {
  readonly code: unknown;
  readonly failures: readonly Failure[];
}

interface Failure {
  /** Such as "`context.user.name` on 'Logout'". */
  readonly text: string;
  /** Set if this field of the context is `undefined`, perhaps only because the system gives no input. */
  readonly field: string | undefined;
}

interface Arguments {
  readonly context: unknown;
  readonly event: EventObject;
}

/** A value that was read from `owner` under this name. */
interface Known {
  readonly value: unknown;
  readonly owner?: unknown;
  readonly name?: string;
}

export function skippedAction(code: unknown, given: Arguments, params: unknown): SkippedAction {
  const failures: Failure[] = [];
  const variables = new Map<string, Known | undefined>();
  function fail(node: ts.Node, field?: string): undefined {
    // A bundler writes `(0, xstate.assertEvent)(…)`.
    const source = node.getText().replace(/^\(0, ?[\w$.]*?(\w+)\)/, '$1');
    failures.push({ text: `\`${source}\` on '${given.event.type}'`, field });
  }
  function read(known: Known | undefined, name: string, node: ts.Node): Known | undefined {
    if (known === undefined) return undefined;
    const { value, owner } = known;
    if (value === null || (value === undefined && Array.isArray(owner))) return fail(node);
    if (value === undefined && owner === given.context) return fail(node, known.name);
    const isData = typeof value === 'object' && originOf(value) === undefined;
    return isData ? { value: Reflect.get(value, name), owner: value, name } : undefined;
  }
  function bind(name: ts.BindingName, known: Known | undefined): void {
    if (ts.isIdentifier(name)) variables.set(name.text, known);
    if (!ts.isObjectBindingPattern(name)) return;
    for (const { name: target, propertyName = target, initializer, dotDotDotToken } of name.elements) {
      const field = read(known, propertyName.getText(), name);
      bind(target, initializer || dotDotDotToken ? undefined : field);
    }
  }
  function evaluate(node: ts.Node): Known | undefined {
    if (ts.isIdentifier(node)) return variables.get(node.text);
    if (ts.isOptionalChain(node)) return void evaluate(node.expression);
    if (ts.isPropertyAccessExpression(node)) return read(evaluate(node.expression), node.name.text, node);
    if (ts.isElementAccessExpression(node) && ts.isLiteralExpression(node.argumentExpression))
      return read(evaluate(node.expression), node.argumentExpression.text, node);
    if (ts.isVariableDeclaration(node)) {
      const known = node.initializer && evaluate(node.initializer);
      return void bind(node.name, known);
    }
    if (
      isAssertion(node) &&
      evaluate(node.arguments[0] ?? node.expression)?.value === given.event &&
      !admits(node, given.event.type)
    )
      return fail(node);
    for (const part of partsAlwaysRunIn(node)) evaluate(part);
    return undefined;
  }
  const action = parse(String(code));
  const values = [{ context: given.context, event: given.event }, params];
  for (const [index, { name }] of action?.parameters.entries() ?? []) bind(name, { value: values[index] });
  if (action?.body !== undefined) evaluate(action.body);
  return { code, failures };
}

const isAssertion = (node: ts.Node): node is ts.CallExpression =>
  ts.isCallExpression(node) && /assertEvent\)?$/.test(node.expression.getText());

/** False if the call of `assertEvent` lists its types, and this is none of them. */
function admits({ arguments: [, listed] }: ts.CallExpression, type: string): boolean {
  const types = listed && ts.isArrayLiteralExpression(listed) ? listed.elements : [listed];
  return types.some((key) => key === undefined || !ts.isStringLiteralLike(key) || matches(key.text, type));
}

const parsed = new Map<string, FunctionNode | undefined>();

/** Undefined for an asynchronous action. It rejects instead, which does not stop the actor. */
function parse(text: string): FunctionNode | undefined {
  if (parsed.has(text) || text.startsWith('async')) return parsed.get(text);
  // A method is no expression.
  const source = /^(?!function\b)[\w$]+\(/.test(text) ? `({${text}})` : `(${text})`;
  const file = ts.createSourceFile('', source, ts.ScriptTarget.Latest, true);
  return parsed.set(text, descendantsOf(file).find(isFunction)).get(text);
}

function partsAlwaysRunIn(node: ts.Node): readonly ts.Node[] {
  if (ts.isIfStatement(node) || ts.isSwitchStatement(node) || ts.isForOfStatement(node))
    return [node.expression];
  if (ts.isConditionalExpression(node)) return [node.condition];
  if (ts.isBinaryExpression(node) && /^(&&|\|\||\?\?)/.test(node.operatorToken.getText())) return [node.left];
  if (isFunction(node) || ts.isTryStatement(node) || ts.isIterationStatement(node, false)) return [];
  const parts = childrenOf(node);
  // What follows an early return, or an assignment to a variable, may see other values.
  const isLast = (part: ts.Node) =>
    descendantsOf(part).some(
      (one) => ts.isReturnStatement(one) || (isAssignment(one) && ts.isIdentifier(one.left)),
    );
  return parts.slice(0, parts.findIndex(isLast) + 1 || undefined);
}

/**
 * The closed list of the uses of a value that `DataFlow` follows. A value that is used in any other way
 * escapes: the analysis cannot tell what depends on it, so a few invented values do not stand for all.
 */

import { ts } from 'ts-morph';
import {
  calleeOf,
  childrenOf,
  isAssignment,
  isFunction,
  isIncrement,
  isMember,
  isWrapper,
  receiverOf,
  type Syntax,
} from './follow-names.ts';

const Kind = ts.SyntaxKind;

const words = (text: string): ReadonlySet<string> => new Set(text.split(/\s+/));

/** Syntax that copies, stores, tests or computes with its operands. */
const harmlessSyntax: ReadonlySet<ts.SyntaxKind> = new Set([
  Kind.ArrayLiteralExpression,
  Kind.BindingElement,
  Kind.CaseClause,
  Kind.ConditionalExpression,
  Kind.DeleteExpression,
  Kind.DoStatement,
  Kind.ExpressionStatement,
  Kind.ForInStatement,
  Kind.ForOfStatement,
  Kind.ForStatement,
  Kind.IfStatement,
  Kind.Parameter,
  Kind.PostfixUnaryExpression,
  Kind.PrefixUnaryExpression,
  Kind.PropertyAccessExpression,
  Kind.PropertyAssignment,
  Kind.ReturnStatement,
  Kind.ShorthandPropertyAssignment,
  Kind.SpreadAssignment,
  Kind.SpreadElement,
  Kind.SwitchStatement,
  Kind.TemplateExpression,
  Kind.TemplateSpan,
  Kind.ThrowStatement,
  Kind.TypeOfExpression,
  Kind.VariableDeclaration,
  Kind.VoidExpression,
  Kind.WhileStatement,
]);

/** XState's functions, with the position of the argument that they only store or pass on. */
export const passedOnBy: ReadonlyMap<string, number | null> = new Map([
  ...[
    ...words(`assign emit raise sendParent enqueueActions log assertEvent setup extend createMachine provide
      createAction createStateConfig`),
  ].map((name) => [name, 0] as const),
  ['sendTo', 1],
  ['spawn', null],
  ['spawnChild', null],
  ['stateIn', null],
]);

/** Methods that change their receiver, which can only be a local copy. */
export const storing = words('push unshift splice add set delete sort');

/** Methods that call a function for each item. */
const iterating = words(`map flatMap filter find findLast findIndex findLastIndex some every reduce forEach
  sort toSorted`);

/** Functions that throw for no value of the right type, and have no effect but their result. */
const total = words(`and or not check fromTransition system
  Boolean String Number parseInt parseFloat isNaN isFinite isInteger isArray Set Map Date Error TypeError
  keys values entries fromEntries hasOwn freeze structuredClone stringify
  includes has indexOf lastIndexOf concat slice flat join reverse toReversed pop shift
  trim trimStart trimEnd toLowerCase toUpperCase startsWith endsWith substring charAt split replace
  replaceAll test localeCompare getTime`);

/** Methods that are total only for some arguments, or look something up by them. */
const totalInReceiver = words('at get toFixed toString padStart padEnd matches hasTag getSnapshot');

/** The operands of the node that escape. */
export function escapingFrom(syntax: Syntax, node: ts.Node): readonly ts.Node[] {
  if (ts.isCallExpression(node) || ts.isNewExpression(node)) return escapingFromCall(syntax, node);
  if (ts.isElementAccessExpression(node)) return isWritten(syntax, node) ? [] : [node.argumentExpression];
  if (ts.isComputedPropertyName(node)) return isMember(node.parent) ? [] : [node.expression];
  if (ts.isBinaryExpression(node))
    return isAssignment(node) && ts.isObjectLiteralExpression(node.left) ? [node.right] : [];
  if (isMember(node) && syntax.nameOf(node) === 'type') return isInData(node) ? [] : [node];
  if (harmlessSyntax.has(node.kind) || isWrapper(node) || isFunction(node)) return [];
  return childrenOf(node).filter(ts.isExpression);
}

function escapingFromCall(syntax: Syntax, call: ts.CallExpression | ts.NewExpression): readonly ts.Node[] {
  const [name, receiver, given] = [calleeOf(call), receiverOf(call), [...(call.arguments ?? [])]];
  if (syntax.functionOf(call.expression) !== undefined) return given.filter(ts.isSpreadElement);
  const all = [receiver ?? call.expression, ...given];
  if (syntax.packageOf(call) !== undefined) return all;
  if (/^((Math|console)\.\w+|Object\.assign)$/.test(call.expression.getText())) return [];
  if (passedOnBy.has(name) || name === 'enqueue')
    return given
      .filter((_, index) => index !== passedOnBy.get(name))
      .flatMap((one) => optionsIn(syntax, one));
  if (iterating.has(name)) {
    const [callback] = given;
    return callback === undefined || syntax.functionOf(callback) || total.has(callback.getText()) ? [] : all;
  }
  if (storing.has(name)) return isAlias(syntax, receiver) ? given : [];
  if (total.has(name) || (name === 'from' && given.length === 1)) return [];
  return totalInReceiver.has(name) ? given : all;
}

/** XState interprets all options, such as `id` and `delay`, except those that it passes on. */
function optionsIn(syntax: Syntax, argument: ts.Node): readonly ts.Node[] {
  if (!ts.isObjectLiteralExpression(argument)) return [argument];
  return argument.properties.filter(
    (option) => !(isMember(option) && /^(input|params)$/.test(syntax.nameOf(option) ?? '')),
  );
}

function isWritten(syntax: Syntax, node: ts.ElementAccessExpression): boolean {
  const { parent } = node;
  const isTarget = ts.isDeleteExpression(parent) || (isAssignment(parent) && parent.left === node);
  return isTarget && !isAlias(syntax, node.expression);
}

/** A change through a second name of an object is not followed back to the first. */
function isAlias(syntax: Syntax, name: ts.Node | undefined): boolean {
  const declaration = name && ts.isIdentifier(name) ? syntax.declarationOf(name) : undefined;
  if (declaration === undefined) return false;
  if (ts.isParameter(declaration)) return calleeOf(declaration.parent.parent) !== 'reduce';
  const value = ts.isVariableDeclaration(declaration) ? declaration.initializer : undefined;
  return value !== undefined && ts.isIdentifier(value);
}

/** Elsewhere, `type` may name an event or an action. */
const isInData = (member: ts.Node) => ts.findAncestor(member, (above) => calleeOf(above) === 'assign');

/** The collection for each of whose items the node may have an effect, so that their number matters. */
export function iteratedBy(syntax: Syntax, node: ts.Node): ts.Node | undefined {
  if (ts.isForOfStatement(node) || ts.isForInStatement(node)) return node.expression;
  if (!ts.isCallExpression(node) || !iterating.has(calleeOf(node))) return undefined;
  const callback = node.arguments[0] && syntax.functionOf(node.arguments[0]);
  const hasEffect = (part: ts.Node) =>
    isAssignment(part) ||
    isIncrement(part) ||
    storing.has(calleeOf(part)) ||
    (ts.isIdentifier(part) && /^(spawn|enqueue)$/.test(part.text));
  const isPure =
    calleeOf(node) !== 'forEach' && !(callback && [...syntax.reachableFrom(callback)].some(hasEffect));
  return isPure ? undefined : receiverOf(node);
}

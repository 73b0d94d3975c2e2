/** Follows an object through the project's code. Only the uses that are listed here count as reads. */

import { calleeOf, definitionOf, unwrapped } from '../../generate/machine-calls.ts';
import {
  type BinaryExpression,
  type CallExpression,
  Node,
  type Type,
  ts,
} from '../../generate/spec-source.ts';
import { isFunction } from './chart-functions.ts';
import { isAssigned, isReference, scopeOf } from './copy-code.ts';
import { isMember, isOfXState } from './reached-code.ts';

/** A value has `own` levels of new objects or functions, which may change, around `shared` levels. */
type Levels = readonly [own: number, shared: number];

const inner = ([own, shared]: Levels): Levels => (own > 0 ? [own - 1, shared] : [0, shared - 1]);
const outer = ([own, shared]: Levels): Levels => [own + 1, shared];

const oneOf = (...lines: string[]) => new RegExp(`^(?:${lines.join(' ').replaceAll(' ', '|')})$`);

/** Methods that leave their receiver as it is. The first kind returns a new collection of its items. */
const copyingMethods = oneOf('concat entries filter keys slice to[A-Z]\\w+ values with');
const readingMethods = oneOf(
  'at compare every find\\w* flat\\w* forEach format\\w* get\\w* has\\w* includes indexOf join map reduce some',
);
/** Functions that leave their arguments as they are. The first kind returns a collection of their items. */
const copyingFunctions = oneOf('Array.from Set Object.(entries|values) .*\\.concat');
const readingFunctions = oneOf(
  'Array.isArray Boolean Date Number String URL\\w* Object.(hasOwn|keys) fetch structuredClone',
  '(console|enqueue|Intl|JSON|Math)\\.\\w+ enqueue sendBack spawn',
  '.*\\.(every|filter|find|hasOwnProperty.call|match(All)?|replace(All)?|send|some|toLocale\\w+)',
);
/** Kinds of syntax that only test or name a value, that evaluate to it, and that put it into an object. */
const testing = oneOf(
  '(Expression|ForIn|If)Statement (PrefixUnary|TypeOf|Void|Jsx)Expression TemplateSpan TypeQuery QualifiedName',
  '(Import|Export)\\w+ ComputedPropertyName ElementAccessExpression JsxSpreadAttribute',
);
const passing = oneOf(
  '(As|Await|Conditional|NonNull|Parenthesized|PropertyAccess|Satisfies)Expression \\w*PropertyAssignment',
);
const wrapping = oneOf('(Array|Object)LiteralExpression ArrowFunction');

/** How deeply the objects of a type are nested: 0 for a primitive, and infinite for all but plain data. */
export function depthOf(at: Node, type = at.getType(), path: readonly Type[] = []): number {
  if (type.isAny() || type.isUnknown() || path.includes(type) || path.length > 9) return Infinity;
  // Stops at the first infinite one, because types that refer to each other have very many paths.
  const deepest = (types: readonly (Type | undefined)[]) =>
    types.reduce(
      (most, each) => (each && most < Infinity ? Math.max(most, depthOf(at, each, [...path, type])) : most),
      0,
    );
  if (type.isUnionOrIntersection()) return deepest([...type.getUnionTypes(), ...type.getIntersectionTypes()]);
  if (!type.isObject()) return type.getFlags() & unknownTypes ? Infinity : 0;
  const name = type.getSymbol()?.getName().replace('Readonly', '');
  // The items of a Map are pairs.
  if (name === 'Map') return 2 + deepest(type.getTypeArguments());
  if (name === 'Array' || name === 'Set' || type.isTuple()) return 1 + deepest(type.getTypeArguments());
  if (type.getCallSignatures().length > 0) return Infinity;
  const fields = type.getProperties().map((each) => each.getTypeAtLocation(at));
  return 1 + deepest([...fields, type.getStringIndexType(), type.getNumberIndexType()]);
}

const unknownTypes = ts.TypeFlags.NonPrimitive | ts.TypeFlags.InstantiableNonPrimitive;

export const isReadonly = (node: Node) => /^(?:{ )?readonly/i.test(node.getType().getText());

/**
 * The uses of a declaration, or of the value of an expression, that may change it or rely on its identity.
 * The levels are counted, because the types that come from XState are unknown.
 */
export function otherUses(node: Node, levels: Levels = [0, depthOf(node)], path: Node[] = []): Node[] {
  // A recursive function passes the value to code that is being followed already.
  if (levels[1] <= 0 || path.includes(node) || depthOf(node) === 0) return [];
  const next = flowsFrom(node, levels);
  return next?.flatMap(([to, held]) => otherUses(to, held, [...path, node])) ?? [node];
}

/** Where a value or its parts go next. Undefined if the use is not a read. */
type Flows = readonly (readonly [Node, Levels])[] | undefined;

function flowsFrom(node: Node, levels: Levels): Flows {
  const parent = node.getParentOrThrow();
  if (Node.isBindingNamed(node) || Node.isFunctionDeclaration(node)) return flowsOfName(node, levels);
  if (isMember(parent) && parent.getExpression() === node) return flowsOfMember(parent, levels);
  if (isCalled(node)) return [[parent, inner(levels)]];
  if (Node.isCallExpression(parent) || Node.isNewExpression(parent))
    return flowsOfArgument(node, parent.getExpression(), parent.getArguments().indexOf(node), levels);
  if (Node.isBinaryExpression(parent)) return flowsOfOperand(parent, levels);
  if (Node.isReturnStatement(parent)) return [[parent.getFirstAncestor(isFunction) ?? parent, outer(levels)]];
  if (Node.isForOfStatement(parent))
    return [[parent.getInitializer().getFirstDescendant(Node.isBindingNamed) ?? parent, inner(levels)]];
  if (Node.isSpreadElement(parent) || Node.isSpreadAssignment(parent)) return [[parent, inner(levels)]];
  if (passing.test(parent.getKindName()) || Node.isBindingNamed(parent)) return [[parent, levels]];
  if (wrapping.test(parent.getKindName())) return [[parent, outer(levels)]];
  return onlyTests(parent, node) ? [] : undefined;
}

/** The uses of a default export are found only if it is a name. */
const onlyTests = (parent: Node, node: Node) =>
  Node.isExportAssignment(parent) ? Node.isIdentifier(node) : testing.test(parent.getKindName());

export const isCalled = (node: Node) =>
  /^(?:Call|New)Expression$/.test(node.getParentOrThrow().getKindName()) &&
  node.getParent()?.forEachChildAsArray()[0] === node;

function flowsOfName(declared: Node & { getNameNode(): Node | undefined }, held: Levels): Flows {
  const name = declared.getNameNode();
  const levels = declared.getText().startsWith('...') ? outer(held) : held;
  if (!Node.isIdentifier(name)) return name?.forEachChildAsArray().map((each) => [each, inner(levels)]);
  const local = scopeOf(name)?.getDescendantsOfKind(ts.SyntaxKind.Identifier).filter(isReference);
  const uses = local?.filter((each) => each.getText() === name.getText()) ?? name.findReferencesAsNodes();
  return uses.map((use) => [use, levels]);
}

function flowsOfOperand(operation: BinaryExpression, levels: Levels): Flows {
  const operator = operation.getOperatorToken().getText();
  if (/^(?:&&|\|\||\?\?|,)$/.test(operator)) return [[operation, levels]];
  const hasPrimitive = [operation.getLeft(), operation.getRight()].some((side) => depthOf(side) === 0);
  return hasPrimitive || /^(?:[-+*/%<>]=?|in|instanceof)$/.test(operator) ? [] : undefined;
}

function flowsOfMember(member: Node, levels: Levels): Flows {
  if (isAssigned(member)) return levels[0] > 0 ? [] : undefined;
  return isCalled(member) ? flowsOfMethod(member, levels) : [[member, inner(levels)]];
}

function flowsOfMethod(method: Node, levels: Levels): Flows {
  const call = method.getParentOrThrow() as CallExpression;
  const name = calleeOf(call);
  const item = inner(levels);
  if (Node.isObjectLiteralExpression(definitionOf(method)?.getParent())) return [[call, inner(item)]];
  const copies = copyingMethods.test(name) || (levels[0] > 0 && /^(?:reverse|sort)$/.test(name));
  if (!copies && !readingMethods.test(name) && levels[0] === 0) return undefined;
  const callbacks = call.getArguments().map(functionOf);
  // The first parameter of a reducer is its initial value, if it has one.
  const start = name === 'reduce' ? callbacks.length - 1 : 0;
  const parameters = callbacks[0]?.getParameters().slice(start) ?? [];
  const flows = parameters.map((each, index) => [each, index < 2 ? item : levels] as const);
  // What a callback returns is followed from its parameters.
  if (callbacks[0] && (start > 0 || /map$/i.test(name))) return flows;
  // These would compare objects by identity, or pass them to code that is not read.
  if (!callbacks[0] && item[1] > 0 && /^(?:forEach|includes|indexOf|map)$/.test(name)) return undefined;
  return [...flows, [call, copies ? collectionOf(item, name) : item]];
}

const collectionOf = (item: Levels, name: string) => outer(name.endsWith('entries') ? outer(item) : item);

function flowsOfArgument(argument: Node, called: Node, index: number, levels: Levels): Flows {
  const code = functionOf(called);
  const parameter = code?.getParameters()[index];
  return parameter && code?.getBody()
    ? [[parameter, levels]]
    : flowsThroughOutside(argument, called, index, levels);
}

/** For a function whose code is not in the project. */
function flowsThroughOutside(argument: Node, called: Node, index: number, levels: Levels): Flows {
  const call = called.getParentOrThrow();
  const name = called.getText().replace(/\s/g, '');
  if (isOfXState(call) || readingFunctions.test(name)) return [];
  // How many levels these take away depends on the value or its use, so all but the first count as shared.
  if (/^Map$|\.flatMap$/.test(name)) return [[call, [1, levels[0] + levels[1] - 1]]];
  if (name.endsWith('.concat') && !argument.getType().getNumberIndexType()) return [[call, outer(levels)]];
  if (name === 'Object.fromEntries') return [[call, outer(inner(inner(levels)))]];
  if (copyingFunctions.test(name)) return [[call, collectionOf(inner(levels), name)]];
  if (/\.(?:freeze|map|resolve)$/.test(name)) return [[call, levels]];
  if (name.endsWith('.reduce') && levels[0] > 0) return [[call, inner(levels)]];
  const list = /^\w+\.push$/.test(name) && definitionOf(called.getFirstChildOrThrow());
  if (list && Node.isArrayLiteralExpression(list)) return [[list, outer(levels)]];
  if (name === 'Object.assign' && index > 0 && inner(levels)[1] === 0) return [];
  // The code of a package is not read. Unlike `Object.assign`, it is trusted to respect a read-only type.
  return isReadonly(argument) && !/^(?:Object|Reflect)\./.test(name) ? [] : undefined;
}

const functionOf = (node: Node) => [unwrapped(node), definitionOf(node) ?? node].find(isFunction);

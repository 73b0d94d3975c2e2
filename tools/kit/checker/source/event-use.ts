/** Reads from the code who sends each type of event, and which fields an event without a type has. */

import { ts } from 'ts-morph';
import {
  calleeOf,
  childrenOf,
  descendantsOf,
  isFunction,
  isMember,
  receiverOf,
  type Syntax,
  unwrapped,
} from './follow-names.ts';
import type { SystemCode } from './system-code.ts';
import { isComparison } from './terms.ts';
import { isUnreadable, membersOf } from './type-members.ts';

export interface Senders {
  /** The types that custom actions and callbacks send, and where. The model checker does not run those. */
  readonly byEffects: ReadonlyMap<string, ts.Node>;
  /** The types that are written in a call of `emit`. */
  readonly emitted: ReadonlySet<string>;
  /** The strings that the charts use as values. An event whose type is none of them cannot be sent. */
  readonly strings: ReadonlySet<string | undefined>;
  /** The strings that the charts compare with. */
  readonly tested: ReadonlySet<string | undefined>;
}

export function sendersIn(syntax: Syntax, code: SystemCode): Senders {
  const effects = [...code.effect];
  const maySend = (node: ts.Node) =>
    ts.isIdentifier(node) && /^(send|sendBack|emit|fromEventObservable)$/.test(node.text);
  // `send` may be passed around, so any event that is written in such code may reach it.
  const sending = effects.some(maySend) ? effects : [];
  return {
    byEffects: new Map(
      sending.flatMap((node) => [typeAt(syntax, node)].flat().map((type) => [type, node.parent])),
    ),
    emitted: typesGivenTo(syntax, code, 'emit'),
    strings: new Set([...code.step].filter(isStringValue).map(({ text }) => text)),
    tested: new Set(
      [...code.step]
        .filter(({ parent }) => isComparison(parent) || ts.isCaseClause(parent))
        .map((node) => syntax.stringOf(node)),
    ),
  };
}

/** False for a string that is only a key, a type, or compared with. */
export function isStringValue(node: ts.Node): node is ts.StringLiteralLike {
  const { parent } = node;
  if (!ts.isStringLiteralLike(node) || (isMember(parent) && parent.name === node)) return false;
  return !(
    ts.isLiteralTypeNode(parent) ||
    isComparison(parent) ||
    ts.isCaseClause(parent) ||
    calleeOf(parent) === 'assertEvent'
  );
}

/** True for `self.stop()` and `context.childRef.stop()`. Sockets and players have such methods, too. */
export function callsActor(node: ts.Node, method: string): boolean {
  const receiver = ts.isCallExpression(node) && calleeOf(node) === method ? receiverOf(node) : undefined;
  if (receiver === undefined) return false;
  if (/\b(self|system|children)\b|(ref|actor|parent|child)!?$/i.test(receiver.getText())) return true;
  // XState's types are not loaded, so the name is looked up among the declarations of the file.
  const name = /[\w$]*$/.exec(unwrapped(receiver).getText())?.[0];
  return descendantsOf(node.getSourceFile()).some((other) => {
    const { name: own, type, initializer } = other as Partial<ts.ParameterDeclaration>;
    const isActor = () => /Actor|\bspawn\(|\bself\b/.test(`${type?.getText()} ${initializer?.getText()}`);
    return own?.getText() === name && isActor();
  });
}

const typeAt = (syntax: Syntax, node: ts.Node) =>
  isMember(node) && syntax.nameOf(node) === 'type' ? (syntax.stringOf(node) ?? []) : [];

/** The event types that are written in a call. */
export const typesIn = (syntax: Syntax, call: ts.Node) =>
  descendantsOf(call).flatMap((node) => typeAt(syntax, node));

/** The event types that the charts pass to an action such as `sendTo`. */
export const typesGivenTo = (syntax: Syntax, code: SystemCode, callee: string): ReadonlySet<string> =>
  new Set(
    [...code.step].filter((node) => calleeOf(node) === callee).flatMap((call) => typesIn(syntax, call)),
  );

/** One type of event. Its TypeScript type is null if the chart does not declare it. */
export interface EventType {
  readonly name: string;
  readonly type: ts.Type | null;
  /** Set if `name` is only one instance of a declared name such as `key.${string}`. */
  readonly pattern?: string;
}

export function eventTypesIn(checker: ts.TypeChecker, union: ts.Type): readonly EventType[] {
  const declared = membersOf(union).flatMap((type) => {
    const field = type.getProperty('type');
    const names = field === undefined ? [] : membersOf(checker.getTypeOfSymbol(field));
    return names.map((name) => ({ name, type }));
  });
  // `{ type: string }` alone says nothing about the events.
  if (declared.every(({ name }) => name.flags & (ts.TypeFlags.String | ts.TypeFlags.Any))) return [];
  // With XState's type of all events, a chart opts out of types, so its events are those that it handles.
  if (declared.some(({ type }) => /^(Any)?EventObject$/.test(type.aliasSymbol?.name ?? ''))) return [];
  return declared.map(({ name, type }) => {
    if (name.isStringLiteral()) return { name: name.value, type };
    const { texts = ['other'] } = name as Partial<ts.TemplateLiteralType>;
    return { name: texts.join('1'), type, pattern: checker.typeToString(name) };
  });
}

/** True if the union may have events, or fields of events, that `eventTypesIn` does not find. */
export function hidesEvents(checker: ts.TypeChecker, union: ts.Type): boolean {
  return membersOf(union).some((type) => {
    const field = type.getProperty('type');
    const name = field && checker.getTypeOfSymbol(field);
    // `AnyEventObject` declares nothing, like a chart without types.
    if (name && name.flags & ts.TypeFlags.String) return false;
    return (
      (name && name.flags & ts.TypeFlags.Any) || isUnreadable(checker, type) || type.getStringIndexType()
    );
  });
}

/** The events that a call of `fromTransition` declares, or else those that its function tests for. */
export function eventTypesOfReducer(syntax: Syntax, call: ts.CallExpression): readonly EventType[] {
  const { checker } = syntax;
  const reducer = syntax.resolve(call.arguments[0] ?? call);
  const typed = call.typeArguments?.[1] ?? (isFunction(reducer) ? reducer.parameters[1] : undefined);
  const declared = typed === undefined ? [] : eventTypesIn(checker, checker.getTypeAtLocation(typed));
  if (declared.length > 0) return declared;
  const tested = [...syntax.reachableFrom(reducer)].flatMap((node) => {
    if (!isComparison(node) && !ts.isCaseClause(node)) return [];
    const sides = isComparison(node)
      ? [node.left, node.right]
      : [node.parent.parent.expression, node.expression];
    const isOfType = sides.some((side) => /\btype$/.test(side.getText()));
    return isOfType ? sides.flatMap((side) => syntax.stringOf(side) ?? []) : [];
  });
  return [...new Set(tested)].map((name) => ({ name, type: null }));
}

/** XState's own fields. */
const builtIn = ['type', 'output', 'error', 'snapshot', 'input', 'actorId'];

/** For each type, the fields that its transitions read. A field that fits no type is given to all. */
export function fieldsOfUntyped(
  syntax: Syntax,
  code: SystemCode,
  types: readonly string[],
): ReadonlyMap<string, readonly string[]> {
  const members = [...code.step].filter(isMember);
  const named = (name: string) => members.filter((member) => syntax.nameOf(member) === name);
  /** The names of actions, guards and target states lead on, but not the transitions of those states. */
  const next = (node: ts.Node): readonly ts.Node[] => {
    if (ts.isStringLiteralLike(node)) return named(node.text.split(/[.#]/).at(-1) ?? '');
    if (ts.isIdentifier(node)) return [syntax.codeOf(node) ?? node];
    const isOtherEvent = isMember(node) && /^(on|after|onDone|onError)$/.test(syntax.nameOf(node) ?? '');
    return isOtherEvent ? [] : childrenOf(node);
  };
  const readFor = (type: string) => {
    const seen = new Set<ts.Node>(named(type));
    for (const node of seen) for (const each of next(node)) seen.add(each);
    return fieldsIn(seen);
  };
  const read = types.map((type) => [type, readFor(type)] as const);
  const rest = fieldsIn(code.step).filter((field) => read.every(([, fields]) => !fields.includes(field)));
  return new Map(read.map(([type, fields]) => [type, [...fields, ...rest]]));

  function fieldsIn(nodes: ReadonlySet<ts.Node>): readonly string[] {
    const fields = [...nodes]
      .filter((node) => code.step.has(node))
      .flatMap((node) => fieldOfEvent(syntax, node) ?? []);
    return [...new Set(fields)].filter((field) => !builtIn.includes(field));
  }
}

/** The `text` of `event.text`, of `const { text } = event`, and of `({ event: { text } }) => …`. */
function fieldOfEvent(syntax: Syntax, node: ts.Node): string | undefined {
  const isEvent = (owner: ts.Node) => {
    const found = syntax.resolve(owner);
    const name = ts.isBindingElement(found) ? (found.propertyName ?? found.name) : owner;
    return /(^|\.)event$/.test((ts.isParameter(found) ? found.name : name).getText());
  };
  if (ts.isPropertyAccessExpression(node)) return isEvent(node.expression) ? node.name.text : undefined;
  const isField = ts.isBindingElement(node) && !node.dotDotDotToken && isEvent(node.parent.parent);
  return isField ? (node.propertyName ?? node.name).getText() : undefined;
}

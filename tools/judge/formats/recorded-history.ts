/** Converts the events of a Jepsen or Porcupine history to operations of a model. */

import type { Outcome } from '../model.ts';
import { type AppendStoreInput, type AppendStoreOutput, appendStore } from '../models/append-store.ts';
import {
  type CasRegisterInput,
  casRegister,
  type RegisterOutput,
  register,
  type Value,
} from '../models/register.ts';
import { type Operation, UNKNOWN } from '../operation.ts';
import { type Edn, ednText, shortText } from './edn.ts';
import { type History, type HistoryTexts, historyOf } from './history-file.ts';
import { MalformedHistory } from './malformed-history.ts';
import { pairEvents, type RecordedEvent, type RecordedOperation } from './recorded-event.ts';
import { keyReaderFor, pairOf, type ReadKeyed } from './recorded-keys.ts';
import { registerHistory } from './register-history.ts';

const registerActions: ReadonlySet<string> = new Set([':read', ':write', ':cas']);
const storeActions: ReadonlySet<string> = new Set([':get', ':put', ':append']);

/** `initial` is the value of registers before the first write. Undefined: the default, `nil`. */
export function readRecordedHistory(events: readonly RecordedEvent[], initial: Value | undefined): History {
  const recorded = pairEvents(events);
  const invocations = recorded.map(({ invocation }) => invocation);
  const kind = kindOf(invocations);
  const keyed = keyReaderFor(invocations);
  const texts = recordedTexts(events);
  const failed = recorded.filter(({ completion }) => completion?.type === ':fail').length;
  const isEmptyMissing = kind !== 'register' && !tellsEmptyFromMissing(recorded, keyed);
  if (kind !== 'appended strings') {
    const isStore = kind === 'store';
    const operations = operationsOf(events, recorded, (each) => registerOutcome(each, keyed, isEmptyMissing));
    const model = isStore ? register : casRegister;
    return { ...registerHistory({ model, operations, texts, initial, nothing: 'nil' }), failed };
  }
  if (initial !== undefined) {
    throw new MalformedHistory(
      0,
      'only registers have an initial value, and :append is for strings',
      'Leave out --initial',
    );
  }
  const operations = operationsOf(events, recorded, (each) => stringOutcome(each, keyed, isEmptyMissing));
  return { ...historyOf(appendStore, operations, texts), failed };
}

/** A store without `:append` is checked as one register per key, so its values need not be strings. */
function kindOf(invocations: readonly RecordedEvent[]): 'register' | 'store' | 'appended strings' {
  const stored = invocations.find(({ action }) => storeActions.has(action));
  for (const { action, line } of invocations) {
    if (!registerActions.has(action) && !storeActions.has(action)) {
      const fact = `${action} is an unknown operation; expected :read, :write, :cas, :get, :put or :append`;
      throw new MalformedHistory(line, fact, 'Record the operations of a register or a store');
    }
    if (stored === undefined || storeActions.has(action)) continue;
    const fact = `${action} is for a register, but ${stored.action} in line ${stored.line} is for a store`;
    throw new MalformedHistory(line, fact, 'Put the operations of each model into a separate file');
  }
  if (stored === undefined) return 'register';
  return invocations.some(({ action }) => action === ':append') ? 'appended strings' : 'store';
}

/**
 * A get of a missing key returns "" in Porcupine's histories, and nil in others. The difference matters only
 * if "" is also written: a get of nil after that has lost the write.
 */
function tellsEmptyFromMissing(recorded: readonly RecordedOperation[], keyed: ReadKeyed): boolean {
  const writesEmpty = ({ invocation }: RecordedOperation) =>
    invocation.action !== ':get' && keyed(invocation).value === '""';
  const readsNil = ({ invocation, completion }: RecordedOperation) =>
    invocation.action === ':get' &&
    completion?.type === ':ok' &&
    valueRead(invocation, completion, keyed) === 'nil';
  return recorded.some(writesEmpty) && recorded.some(readsNil);
}

/** Uses the position of an event as its time. Leaves out failed operations, because they had no effect. */
function operationsOf<Input, Output>(
  events: readonly RecordedEvent[],
  recorded: readonly RecordedOperation[],
  outcomeOf: (operation: RecordedOperation) => Outcome<Input, Output>,
): readonly Operation<Input, Output>[] {
  const times = new Map(events.map((event, at) => [event, at]));
  const operations: Operation<Input, Output>[] = [];
  for (const operation of recorded) {
    const { invocation, completion } = operation;
    if (completion?.type === ':fail') continue;
    const call = times.get(invocation) as number;
    const end = completion?.type === ':ok' ? (times.get(completion) as number) : null;
    operations.push({ client: invocation.process, ...outcomeOf(operation), call, return: end });
  }
  return operations;
}

const plainValue = (value: Edn): Value => (value === 'nil' ? null : ednText(value));

function registerOutcome(
  { invocation, completion }: RecordedOperation,
  keyed: ReadKeyed,
  isEmptyMissing: boolean,
): Outcome<CasRegisterInput, RegisterOutput> {
  const { key, value } = keyed(invocation);
  const keyField = key === undefined ? {} : { key };
  const isKnown = completion?.type === ':ok';
  const storedValue = (text: Edn) => (isEmptyMissing && text === '""' ? null : plainValue(text));
  if (invocation.action === ':read' || invocation.action === ':get') {
    const output = isKnown ? { value: storedValue(valueRead(invocation, completion, keyed)) } : UNKNOWN;
    return { input: { op: 'read', ...keyField }, output };
  }
  if (isKnown) checkSameValue(invocation, completion);
  if (invocation.action !== ':cas') {
    return { input: { op: 'write', ...keyField, value: storedValue(value) }, output: isKnown ? {} : UNKNOWN };
  }
  const change = pairOf(value);
  if (change === undefined) {
    const fact = `the value of :cas is ${shortText(value)}`;
    throw new MalformedHistory(invocation.line, fact, 'Record the expected and the new value: [1 2]');
  }
  const [from, to] = change.map(plainValue) as [Value, Value];
  return { input: { op: 'cas', ...keyField, from, to }, output: isKnown ? { succeeded: true } : UNKNOWN };
}

/** The value in the completion of a read, which may repeat the key or leave it out. */
function valueRead(invocation: RecordedEvent, completion: RecordedEvent, keyed: ReadKeyed): Edn {
  const { key } = keyed(invocation);
  const isTuple = key !== undefined && invocation.key === undefined;
  if (isTuple && pairOf(completion.value) === undefined) return completion.value;
  const seen = keyed(completion);
  if (seen.key === undefined || seen.key === key) return seen.value;
  const fact = `${completion.action} of the key ${seen.key} completes an operation on the key ${key}`;
  throw new MalformedHistory(completion.line, fact, `Record the key of line ${invocation.line} in both`);
}

/** The completion of a write must repeat its value. Otherwise it is ambiguous which value was written. */
function checkSameValue(invocation: RecordedEvent, completion: RecordedEvent): void {
  for (const field of ['key', 'value'] as const) {
    const [invoked, done] = [invocation[field] ?? 'nil', completion[field] ?? 'nil'];
    if (done === 'nil' || done === invoked || ednText(done) === ednText(invoked)) continue;
    const fact = `:${field} is ${shortText(done)}, but line ${invocation.line} invoked it with ${shortText(invoked)}`;
    throw new MalformedHistory(completion.line, fact, `Repeat the :${field}, or leave it out`);
  }
}

function stringOutcome(
  { invocation, completion }: RecordedOperation,
  keyed: ReadKeyed,
  isEmptyMissing: boolean,
): Outcome<AppendStoreInput, AppendStoreOutput> {
  const { key = '', value } = keyed(invocation);
  const isKnown = completion?.type === ':ok';
  if (invocation.action === ':get') {
    if (!isKnown) return { input: { op: 'get', key }, output: UNKNOWN };
    const read = valueRead(invocation, completion, keyed);
    const seen = read === 'nil' && !isEmptyMissing ? null : stringValue(read, completion);
    return { input: { op: 'get', key }, output: { value: seen } };
  }
  if (isKnown) checkSameValue(invocation, completion);
  const op = invocation.action === ':put' ? 'put' : 'append';
  return { input: { op, key, value: stringValue(value, invocation) }, output: isKnown ? {} : UNKNOWN };
}

function stringValue(value: Edn, { action, line }: RecordedEvent): string {
  if (value === 'nil') return '';
  if (typeof value === 'string' && value.startsWith('"')) return JSON.parse(value);
  const fact = `the value of ${action} is ${shortText(value)}, and only strings can be appended to`;
  throw new MalformedHistory(line, fact, 'Record a string');
}

interface Fields {
  readonly op: string;
  readonly key?: string;
  readonly value?: string | null;
  readonly from?: string | null;
  readonly to?: string | null;
}

/**
 * Formats keys and operations for a report, in EDN and with their line numbers. The call and return times of
 * an operation are indexes into `events`.
 */
function recordedTexts(events: readonly RecordedEvent[]): HistoryTexts {
  const lineOf = (time: number | null) => (time === null ? undefined : events[time]?.line);
  return {
    key: (key) => key,
    operation({ client, input, output, call, return: end }: Operation): string {
      const { op, key, value, from, to } = input as Fields;
      const argument =
        op === 'cas' ? `[${from ?? 'nil'} ${to ?? 'nil'}]` : value === undefined ? '' : (value ?? 'nil');
      const words = [`:${op}`, ...(key === undefined ? [] : [key]), argument].filter((word) => word !== '');
      const last = output === UNKNOWN ? 'open' : lineOf(end);
      return `lines ${lineOf(call)} to ${last}, process ${client}: ${words.join(' ')} → ${resultOf(op, output)}`;
    },
  };
}

function resultOf(op: string, output: unknown): string {
  if (output === UNKNOWN) return 'unknown';
  return op === 'read' || op === 'get' ? String((output as Fields).value ?? 'nil') : 'ok';
}

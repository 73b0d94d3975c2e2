/**
 * Finds the register of an operation. A Jepsen history has a single register, or a `:key` in each event, or
 * `[key value]` instead of the value (jepsen.independent). The third form looks like a single register whose
 * values are vectors, so the whole history is needed to distinguish them.
 */
import { type Edn, ednText, shortText } from './edn.ts';
import { MalformedHistory } from './malformed-history.ts';
import type { RecordedEvent } from './recorded-event.ts';

export interface KeyedValue {
  /** The key in canonical form. Absent if the history has a single register. */
  readonly key?: string;
  readonly value: Edn;
}

/** Returns the key and the value of an event. Throws MalformedHistory. */
export type ReadKeyed = (event: RecordedEvent) => KeyedValue;

/** `events` are all invocations of the history. */
export function keyReaderFor(events: readonly RecordedEvent[]): ReadKeyed {
  const named = events.find(({ key }) => key !== undefined);
  if (named !== undefined) return keyField(named, events);
  return hasTuples(events) ? keyTuple : ({ value }) => ({ value });
}

function keyField(named: RecordedEvent, events: readonly RecordedEvent[]): ReadKeyed {
  const unnamed = events.find(({ key }) => key === undefined);
  if (unnamed !== undefined) {
    const fact = `${unnamed.action} has no :key, but line ${named.line} has`;
    throw new MalformedHistory(unnamed.line, fact, 'Record the :key of every operation, or of none');
  }
  return ({ key, value }) => (key === undefined ? { value } : { key: ednText(key), value });
}

function keyTuple({ action, value, line }: RecordedEvent): KeyedValue {
  const pair = pairOf(value);
  if (pair !== undefined) return { key: ednText(pair[0]), value: pair[1] };
  const fact = `the value of ${action} is ${shortText(value)}, without a key`;
  throw new MalformedHistory(line, fact, 'Record [key value], as the other operations do');
}

/** The two items of a list, or of a tagged tuple or map entry. */
export function pairOf(value: Edn): readonly [Edn, Edn] | undefined {
  if (typeof value === 'string') return undefined;
  if (value.kind === 'tagged') return isTuple(value) ? pairOf(value.items[0] as Edn) : undefined;
  const [first, second] = value.items;
  if (value.kind !== 'list' || value.items.length !== 2) return undefined;
  return [first as Edn, second as Edn];
}

const isTuple = (value: Edn) =>
  typeof value !== 'string' &&
  value.kind === 'tagged' &&
  /^jepsen\.independent\b|\bMapEntry$/.test(value.tag) &&
  pairOf(value.items[0] as Edn) !== undefined;

/**
 * What one invocation reveals about how keys are recorded. `either`: its value may be a tuple or a vector.
 */
type Evidence = 'tuple' | 'plain' | 'no key' | 'either';

function evidenceOf({ action, value }: RecordedEvent): Evidence {
  if (isTuple(value)) return 'tuple';
  const pair = pairOf(value);
  if (action === ':read' || action === ':get') {
    if (pair === undefined) return value === 'nil' ? 'no key' : 'plain';
    return pair[1] === 'nil' ? 'tuple' : 'either';
  }
  if (pair === undefined) return 'plain';
  return action === ':cas' && pairOf(pair[1]) === undefined ? 'plain' : 'either';
}

function hasTuples(events: readonly RecordedEvent[]): boolean {
  const first = new Map<Evidence, RecordedEvent>();
  for (const event of events) {
    const evidence = evidenceOf(event);
    if (!first.has(evidence)) first.set(evidence, event);
  }
  const [tuple, plain, withoutKey, either] = (['tuple', 'plain', 'no key', 'either'] as const).map(
    (evidence) => first.get(evidence),
  );
  const keyed = tuple ?? (plain === undefined ? either : undefined);
  const unkeyed = plain ?? withoutKey;
  if (keyed === undefined || unkeyed === undefined) return keyed !== undefined;
  const fact =
    `the value of ${unkeyed.action} is ${shortText(unkeyed.value)}, without a key, but in line ${keyed.line} it ` +
    `is ${shortText(keyed.value)}, which may be a key and a value`;
  const fix = 'Record [key value] in all operations, also [key nil] for a read, or put the key under :key';
  throw new MalformedHistory(unkeyed.line, fact, fix);
}

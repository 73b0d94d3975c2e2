/** Reads the events of a history in EDN: a sequence of maps, or one list or vector of maps. */
import { type Edn, type EdnCollection, EdnError, EdnReader, ednText, shortText } from './edn.ts';
import { MalformedHistory } from './malformed-history.ts';
import { isEventType, type RecordedEvent } from './recorded-event.ts';

interface IndexedEvent extends RecordedEvent {
  readonly index: Edn | undefined;
}

/** Skips the events of the nemesis, because it is not a client. Throws MalformedHistory. */
export function readEdnEvents(text: string): readonly RecordedEvent[] {
  const lines = new LineCounter(text);
  try {
    const events: IndexedEvent[] = [];
    for (const [value, at] of valuesOf(text)) {
      const event = eventOf(value, lines.lineOf(at));
      if (event !== undefined) events.push(event);
    }
    return inOrder(events);
  } catch (cause) {
    if (!(cause instanceof EdnError)) throw cause;
    const fix = 'Correct it, or remove it if the file was cut off';
    throw new MalformedHistory(
      new LineCounter(text).lineOf(cause.at),
      `it is not EDN: ${cause.message}`,
      fix,
    );
  }
}

/** Yields each event with its offset. Events are parsed one at a time, because a list may have millions. */
function* valuesOf(text: string): Generator<readonly [Edn, number]> {
  const reader = new EdnReader(text);
  const isList = reader.enterList();
  while (!(isList && reader.leaveList())) {
    const at = reader.peek();
    const value = reader.next();
    if (value === undefined) return;
    yield [value, at];
  }
  if (reader.peek() < text.length) throw new EdnError(reader.peek(), 'something follows the list of events');
}

/** Maps offsets to line numbers. Offsets must be passed in ascending order. */
class LineCounter {
  readonly #text: string;
  #line = 1;
  #nextBreak: number;

  constructor(text: string) {
    this.#text = text;
    this.#nextBreak = text.indexOf('\n');
  }

  lineOf(at: number): number {
    while (this.#nextBreak >= 0 && this.#nextBreak < at) {
      this.#line += 1;
      this.#nextBreak = this.#text.indexOf('\n', this.#nextBreak + 1);
    }
    return this.#line;
  }
}

/** An event is a map, or a record such as `#jepsen.history.Op{…}`, which is a map with a tag. */
function eventOf(value: Edn, line: number): IndexedEvent | undefined {
  const map = typeof value !== 'string' && value.kind === 'tagged' ? value.items[0] : value;
  if (typeof map !== 'object' || map.kind !== 'map') {
    const fact = `${shortText(value)} is not an event`;
    throw new MalformedHistory(line, fact, 'Record each event as a map, {:process 0, :type :invoke, …}');
  }
  const fields = fieldsOf(map, line);
  const { process, type, f } = fields;
  if (process === ':nemesis') return undefined;
  if (process === undefined || type === undefined || f === undefined) {
    const missing = [':process', ':type', ':f'].filter((name) => fields[name.slice(1) as 'f'] === undefined);
    const fix = 'Record :process, :type and :f in each event';
    throw new MalformedHistory(line, `the event lacks ${missing.join(' and ')}`, fix);
  }
  if (!isEventType(type)) {
    throw new MalformedHistory(line, `:type is ${shortText(type)}`, 'Make it :invoke, :ok, :fail or :info');
  }
  if (typeof f !== 'string' || !f.startsWith(':')) {
    throw new MalformedHistory(line, `:f is ${shortText(f)}`, 'Make it a keyword, like :read or :write');
  }
  const { key, value: seen = 'nil', index } = fields;
  return { line, process: ednText(process), type, action: f, key, value: seen, index };
}

interface Fields {
  process?: Edn;
  type?: Edn;
  f?: Edn;
  key?: Edn;
  value?: Edn;
  index?: Edn;
}

const names: Readonly<Record<string, keyof Fields>> = {
  ':process': 'process',
  ':type': 'type',
  ':f': 'f',
  ':key': 'key',
  ':value': 'value',
  ':index': 'index',
};

/**
 * Ignores all other fields, such as `:time`, `:error` and `:node`, because the verdict does not depend on
 * them.
 */
function fieldsOf({ items }: EdnCollection, line: number): Fields {
  const fields: Fields = {};
  for (let at = 0; at < items.length; at += 2) {
    const key = items[at] as Edn;
    const name = typeof key === 'string' && key.length < 9 ? names[key] : undefined;
    if (name === undefined) continue;
    if (fields[name] !== undefined) {
      throw new MalformedHistory(line, `the event has :${name} twice`, 'Remove one of them');
    }
    fields[name] = items[at + 1] as Edn;
  }
  return fields;
}

/**
 * Sorts the events by `:index`, Jepsen's sequence number, because the file may have another order. Events
 * without an index, or with -1, are accepted only if the other events are already in order.
 */
function inOrder(events: readonly IndexedEvent[]): readonly RecordedEvent[] {
  let previous = -1;
  const isSorted = events.every(({ index }) => {
    if (index === undefined || index === 'nil' || index === '-1') return true;
    const isLater = Number(index) > previous;
    previous = Number(index);
    return isLater;
  });
  return isSorted ? events : sortedByIndex(events);
}

function sortedByIndex(events: readonly IndexedEvent[]): readonly RecordedEvent[] {
  const fix = 'Number all events in the order of time, or none';
  for (const { index, line } of events) {
    if (typeof index === 'string' && /^\d+$/.test(index)) continue;
    const fact = index === undefined ? 'the event has no :index' : `:index is ${shortText(index)}`;
    throw new MalformedHistory(line, `${fact}, and the indexes of the other events are not in order`, fix);
  }
  const sorted = [...events].sort((one, other) => Number(one.index) - Number(other.index));
  sorted.forEach((event, at) => {
    const before = sorted[at - 1];
    if (before?.index !== event.index) return;
    const fact = `line ${before?.line} has the same :index ${event.index}`;
    throw new MalformedHistory(event.line, fact, fix);
  });
  return sorted;
}

/**
 * Converts events, effects and states to JSON. A validator replays each step on the chart, converts the
 * result in the same way, and compares it with the trace.
 */

import type { LogEntry, ServerState } from '../../../generated/vocabulary.ts';
import { isBytes, isMap, isSet } from '../../base/value-kinds.ts';

/** One effect of a step: the name of the method of StepEffects, and its arguments. */
export interface TracedEffect {
  readonly type: string;
  readonly given: readonly unknown[];
}

/** As in the trace: ['send', 'n2', {…}]. */
export type SerializedEffect = readonly [type: string, ...given: readonly unknown[]];

/** A server's log. Its first entry is the one after `logStart`. */
export type OwnLog = Pick<ServerState, 'logStart' | 'log'>;

/** A reference to entries of the server's own log, all of one term. */
export interface LogRun {
  readonly log: readonly [first: number, last: number];
  readonly term: number;
}

export type ToBase64 = (bytes: Uint8Array) => string;

/**
 * Serializes one step: first its event, then its effects. Byte arrays in the event are numbered from 0, and
 * effects refer to them by that number. Empty arrays are not numbered. Arrays are compared by content,
 * because a codec may copy them.
 */
export class StepSerializer {
  readonly #base64: ToBase64;
  readonly #numbers = new Map<string, number>();
  /** A cache by identity. Most effects carry the same array as the event, which saves encoding it again. */
  readonly #references = new Map<Uint8Array, unknown>();

  constructor(base64: ToBase64) {
    this.#base64 = base64;
  }

  event(event: object): unknown {
    return plain(event, (bytes) => this.#bytesOf(bytes, true));
  }

  /** `log` is the log after the step. */
  orders(effects: readonly TracedEffect[], log: OwnLog): readonly SerializedEffect[] {
    return effects.map(({ type, given }): SerializedEffect => {
      // Saved entries are written in full: they define the log, and later effects may refer to them.
      const known = type === 'saveEntries' ? null : log;
      return [type, ...given.map((value) => plain(value, (bytes) => this.#bytesOf(bytes, false), known))];
    });
  }

  #bytesOf(bytes: Uint8Array, isInEvent: boolean): unknown {
    const known = this.#references.get(bytes);
    if (known !== undefined) return known;
    const base64 = this.#base64(bytes);
    const number = this.#numbers.get(base64) ?? (isInEvent && base64 !== '' ? this.#numbers.size : undefined);
    if (number === undefined) return { base64 };
    const reference = { given: number };
    this.#references.set(bytes, reference);
    if (this.#numbers.has(base64)) return reference;
    this.#numbers.set(base64, number);
    return { base64 };
  }
}

/**
 * Converts to plain JSON: maps become objects, sets become arrays, numbers that JSON lacks become strings,
 * and `bytesOf` converts bytes.
 */
export function plain(
  value: unknown,
  bytesOf: (bytes: Uint8Array) => unknown,
  log: OwnLog | null = null,
): unknown {
  if (typeof value === 'number' && !Number.isFinite(value)) return String(value);
  if (typeof value !== 'object' || value === null) return value;
  if (isBytes(value)) return bytesOf(value);
  if (Array.isArray(value)) return plainItems(value, bytesOf, log);
  // Nearly all objects are literals, and `isSet` and `isMap` are slow.
  const isLiteral = Object.getPrototypeOf(value) === Object.prototype;
  if (!isLiteral && isSet(value)) return plainItems([...value], bytesOf, log);
  const object: Record<string, unknown> = {};
  if (!isLiteral && isMap(value))
    for (const [name, each] of value) object[String(name)] = plain(each, bytesOf, log);
  else
    for (const name of Object.keys(value)) {
      const each = (value as Readonly<Record<string, unknown>>)[name];
      if (each !== undefined) object[name] = plain(each, bytesOf, log);
    }
  return object;
}

function plainItems(
  items: readonly unknown[],
  bytesOf: (bytes: Uint8Array) => unknown,
  log: OwnLog | null,
): readonly unknown[] {
  const texts: unknown[] = [];
  for (let position = 0; position < items.length; ) {
    const run = runAt(items, position, log);
    texts.push(run ?? plain(items[position], bytesOf, log));
    position += run === null ? 1 : run.log[1] - run.log[0] + 1;
  }
  return texts;
}

/** The longest run of items from `position` that are log entries of one term, compared by identity. */
function runAt(items: readonly unknown[], position: number, own: OwnLog | null): LogRun | null {
  const first = items[position] as Partial<LogEntry> | null;
  if (own === null || typeof first !== 'object' || first?.index === undefined) return null;
  const { logStart, log } = own;
  const inLog = log[first.index - logStart.index - 1];
  if (inLog === undefined || inLog !== first) return null;
  let last = first.index;
  for (let next = position + 1; next < items.length; next += 1) {
    const entry = log[last - logStart.index];
    if (entry === undefined || items[next] !== entry || entry.term !== first.term) break;
    last = entry.index;
  }
  return { log: [first.index, last], term: inLog.term };
}

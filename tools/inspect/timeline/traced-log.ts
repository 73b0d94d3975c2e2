/**
 * The log of a server over time, as an immutable list linked from the last entry backwards. Appending changes
 * no other entry, so the logs of all moments share their entries. Only the most recent entries are kept.
 */

import type { Configuration, LogPosition } from '../../../generated/vocabulary.ts';
import type { StepLine } from '../../../runtime/raft/trace/trace-lines.ts';
import type { TraceLine } from '../protocol/inspection.ts';

export interface TracedEntry {
  readonly index: number;
  readonly term: number;
  readonly kind: string;
  /** The command, or the beginning of a long one; null if the trace only refers to another line. */
  readonly base64: string | null;
  /** Null unless the entry changes the membership. */
  readonly configuration: Configuration | null;
  /** The entry before this one. Null if there is none, or if it was dropped to save memory. */
  previous: TracedEntry | null;
}

type SavedEntry = Omit<TracedEntry, 'previous'>;

/** Entries that overwrite the log from their index on, or a snapshot that replaces the whole log. */
export type LogChange = { readonly entries: readonly SavedEntry[] } | { readonly start: LogPosition };

/** The minimum number of entries that are kept. */
const KEPT_ENTRIES = 500;

interface EntryInTrace {
  readonly index: number;
  readonly term: number;
  readonly kind: string;
  readonly configuration?: Configuration | null;
  readonly command: { readonly base64?: string; readonly given?: number };
}

export class TracedLog {
  /** All retained entries, with contiguous indexes. */
  #entries: TracedEntry[] = [];

  /** The last entry; null: the log is empty. */
  get last(): TracedEntry | null {
    return this.#entries.at(-1) ?? null;
  }

  /** Applies a trace line that is not a step. */
  take(line: TraceLine): void {
    if (line.kind === 'life') this.#keepUpTo(0);
    if (line.kind === 'gap') this.#keepUpTo(line.keptTo);
    if (line.kind === 'log')
      this.#append((line.entries as readonly EntryInTrace[]).map((entry) => savedEntry(entry, none)));
  }

  /** Applies the changes of a step. */
  change(changes: readonly LogChange[]): void {
    for (const change of changes) {
      if ('start' in change) this.#restart(change.start);
      else {
        this.#keepUpTo((change.entries[0] as SavedEntry).index - 1);
        this.#append(change.entries);
      }
    }
  }

  #append(entries: readonly SavedEntry[]): void {
    for (const entry of entries) this.#entries.push({ ...entry, previous: this.last });
    if (this.#entries.length < 2 * KEPT_ENTRIES) return;
    this.#entries = this.#entries.slice(-KEPT_ENTRIES);
    (this.#entries[0] as TracedEntry).previous = null;
  }

  /**
   * Handles a snapshot that replaces the whole log. The entries that the snapshot covers are kept for
   * display, unless the log conflicts with its last term.
   */
  #restart({ index, term }: LogPosition): void {
    this.#keepUpTo(index);
    if (this.last?.term !== term) this.#entries = [];
  }

  /** Truncates the log after `index`. Clears it if it does not contain that index. */
  #keepUpTo(index: number): void {
    const [first, last] = [this.#entries[0], this.last];
    if (first === undefined || last === null || last.index === index) return;
    const isKnown = first.index <= index && index < last.index;
    this.#entries = isKnown ? this.#entries.slice(0, index + 1 - first.index) : [];
  }
}

const none: readonly never[] = [];

export function logChangesIn({ event, orders }: StepLine): readonly LogChange[] {
  let changes: LogChange[] | null = null;
  for (const effect of orders) {
    if (effect[0] === 'saveLogStart' && effect[2] === false) {
      changes ??= [];
      changes.push({ start: effect[1] as LogPosition });
    }
    const saved = effect[0] === 'saveEntries' ? (effect[1] as readonly EntryInTrace[]) : none;
    if (saved.length === 0) continue;
    const byteStrings = bytesIn(event);
    changes ??= [];
    changes.push({ entries: saved.map((entry) => savedEntry(entry, byteStrings)) });
  }
  return changes ?? none;
}

function savedEntry(
  { index, term, kind, configuration = null, command }: EntryInTrace,
  byteStrings: readonly string[],
): SavedEntry {
  const base64 = beginOf(command.base64 ?? byteStrings[command.given ?? -1] ?? null);
  return { index, term, kind, base64, configuration };
}

/** A multiple of 4, so that the base64 decodes to whole bytes. */
const KEPT_CHARACTERS = 400;

/**
 * Truncates a long command. The characters are copied, because a substring would keep the whole string in
 * memory.
 */
export function beginOf(base64: string | null): string | null {
  if (base64 === null || base64.length <= 2 * KEPT_CHARACTERS) return base64;
  return [...base64.slice(0, KEPT_CHARACTERS)].join('');
}

/** The byte strings in an event. The step's effects refer to them by position. */
export function bytesIn(value: unknown): readonly string[] {
  if (typeof value !== 'object' || value === null) return [];
  const { base64 } = value as { readonly base64?: unknown };
  if (typeof base64 === 'string') return base64 === '' ? [] : [base64];
  return Object.values(value).flatMap(bytesIn);
}

/** The entry at this index in the log that ends with `last`; null: the log does not have it. */
export function entryAt(last: TracedEntry | null, index: number): TracedEntry | null {
  let entry = last;
  while (entry !== null && entry.index > index) entry = entry.previous;
  return entry?.index === index ? entry : null;
}

/** The last `count` entries, oldest first. */
export function lastEntries(last: TracedEntry | null, count: number): readonly TracedEntry[] {
  const entries: TracedEntry[] = [];
  for (let one = last; one !== null && entries.length < count; one = one.previous) entries.push(one);
  return entries.reverse();
}

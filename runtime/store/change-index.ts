/**
 * Finds the changes of a key range in the history without visiting the others. So watchers cost the number of
 * changes plus the number of their events, and not watchers times changes.
 */

import type { ByteString } from './byte-string.ts';
import type { WorkMeter } from './work-meter.ts';

/**
 * The history is divided into spans of each of these sizes, which begin at a multiple of their size. A span
 * is sorted in one step, so the largest must take only a few milliseconds.
 */
const SMALLEST_SPAN = 128;
const SPAN_SIZES = [64 * SMALLEST_SPAN, 8 * SMALLEST_SPAN, SMALLEST_SPAN];
/** The costs, in WorkMeter units, of scanning a change, of sorting it, and of searching a sorted span. */
const SCAN_UNITS = 1 / 16;
const SORT_UNITS = 1 / 2;
const SEARCH_UNITS = 1;

/** The changes that a reader wants: those of the keys in `[start, end)`. */
export interface ChangeFilter {
  readonly start: ByteString;
  /** Undefined if the range has no end. */
  readonly end: ByteString | undefined;
  readonly withoutPuts: boolean;
  readonly withoutDeletions: boolean;
}

/** The result of a search from a position up to `end`, which is exclusive. */
export interface Matches {
  /** In descending order, so that the next one can be popped. */
  readonly positions: number[];
  readonly end: number;
}

/** A position counts the changes of a history, including those that it has dropped. */
interface IndexedHistory {
  /** The position of the first change, and that after the last one. */
  readonly start: number;
  readonly end: number;
  at(
    position: number,
  ): Change & { readonly hasChange: boolean; readonly isDeletion: boolean; advance(): void };
}

/** The puts or the deletions of a span, in the order of their keys. */
interface SortedChanges {
  readonly keys: readonly ByteString[];
  readonly positions: readonly number[];
}

interface SortedSpan {
  readonly puts: SortedChanges;
  readonly deletions: SortedChanges;
}

/** The sorted spans of one size, by the position of their first change. */
interface Level {
  readonly size: number;
  readonly spans: Map<number, SortedSpan>;
}

/**
 * Keeps spans of the history sorted by key. Writes do not maintain it. Instead, a span is sorted when readers
 * have wasted as much work for lack of sorted spans. So no read takes much more than twice as long as a scan.
 */
export class ChangeIndex {
  readonly #history: IndexedHistory;
  readonly #levels: readonly Level[] = SPAN_SIZES.map((size) => ({ size, spans: new Map() }));
  /** The work that was wasted since the last sort. */
  #wastedUnits = 0;

  constructor(history: IndexedHistory) {
    this.#history = history;
  }

  /** Searches from `position`, which the history must have, to the end of one span. */
  search(filter: ChangeFilter, position: number, meter: WorkMeter): Matches {
    const { start: first, end: last } = this.#history;
    let lacksSpan = false;
    for (const level of this.#levels) {
      const start = position - (position % level.size);
      const end = start + level.size;
      if (start < first || end > last) continue;
      // Only the largest missing span is worth a sort, because it makes the smaller ones unnecessary.
      const span: SortedSpan | undefined =
        level.spans.get(start) ?? (lacksSpan ? undefined : this.#sortIfDue(level, start, meter));
      lacksSpan ||= span === undefined;
      const positions = span && matchesIn(span, filter, position, meter);
      if (positions === undefined) continue;
      if (lacksSpan) this.#wastedUnits += SEARCH_UNITS;
      return { positions, end };
    }
    const matches = this.#scan(filter, position, meter);
    if (lacksSpan) this.#wastedUnits += (matches.end - position - matches.positions.length) * SCAN_UNITS;
    return matches;
  }

  /** Forgets the spans with a change in `[start, end)`, which the history has dropped. They hold its key. */
  forget(start: number, end: number): void {
    for (const { size, spans } of this.#levels)
      for (let first = start - (start % size); first < end; first += size) spans.delete(first);
  }

  #scan(filter: ChangeFilter, position: number, meter: WorkMeter): Matches {
    const end = Math.min(this.#history.end, position - (position % SMALLEST_SPAN) + SMALLEST_SPAN);
    const positions: number[] = [];
    const changes = this.#history.at(position);
    for (let at = position; at < end && changes.hasChange; at += 1, changes.advance()) {
      const { key, isDeletion } = changes;
      if (key < filter.start || (filter.end !== undefined && key >= filter.end)) continue;
      if (!(isDeletion ? filter.withoutDeletions : filter.withoutPuts)) positions.push(at);
    }
    meter.countItems((end - position) * SCAN_UNITS);
    return { positions: positions.reverse(), end };
  }

  #sortIfDue({ size, spans }: Level, start: number, meter: WorkMeter): SortedSpan | undefined {
    if (this.#wastedUnits < size * SORT_UNITS) return undefined;
    this.#wastedUnits = 0;
    meter.countItems(size * SORT_UNITS);
    const [puts, deletions]: [Change[], Change[]] = [[], []];
    const changes = this.#history.at(start);
    for (let position = start; position < start + size && changes.hasChange; position += 1, changes.advance())
      (changes.isDeletion ? deletions : puts).push({ key: changes.key, position });
    const span = { puts: sorted(puts), deletions: sorted(deletions) };
    spans.set(start, span);
    return span;
  }
}

interface Change {
  readonly key: ByteString;
  readonly position: number;
}

function sorted(changes: Change[]): SortedChanges {
  changes.sort((one, other) => (one.key < other.key ? -1 : 1));
  return { keys: changes.map(({ key }) => key), positions: changes.map(({ position }) => position) };
}

/** The matches from a position on. Undefined if there are so many that the smaller spans are quicker. */
function matchesIn(
  span: SortedSpan,
  filter: ChangeFilter,
  from: number,
  meter: WorkMeter,
): number[] | undefined {
  meter.countItems(SEARCH_UNITS);
  const matches: number[] = [];
  if (!filter.withoutPuts && !collect(span.puts, filter, from, matches)) return undefined;
  if (!filter.withoutDeletions && !collect(span.deletions, filter, from, matches)) return undefined;
  return matches.sort((one, other) => other - one);
}

function collect(
  { keys, positions }: SortedChanges,
  filter: ChangeFilter,
  from: number,
  matches: number[],
): boolean {
  let first = 0;
  for (let high = keys.length; first < high; ) {
    const middle = (first + high) >>> 1;
    if ((keys[middle] as ByteString) < filter.start) first = middle + 1;
    else high = middle;
  }
  const isInRange = (at: number) =>
    at < keys.length && (filter.end === undefined || (keys[at] as ByteString) < filter.end);
  if (isInRange(first + SMALLEST_SPAN)) return false;
  for (let at = first; isInRange(at); at++) {
    const position = positions[at] as number;
    if (position >= from) matches.push(position);
  }
  return true;
}

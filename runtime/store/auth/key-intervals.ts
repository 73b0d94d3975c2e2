/** A set of keys as sorted, disjoint intervals. Overlapping and adjacent ranges are merged, as in etcd. */
import { type ByteString, EMPTY_KEY, keyAfter } from '../byte-string.ts';
import type { KeyRange } from '../requests.ts';

/** The keys in [start, end). Unbounded if `end` is undefined. */
export interface Interval {
  readonly start: ByteString;
  readonly end: ByteString | undefined;
}

const ALL_KEYS_FROM = '\0';

export class KeyIntervals {
  readonly #intervals: readonly Interval[];

  constructor(ranges: readonly KeyRange[]) {
    const sorted = ranges.map(intervalOf).sort((one, other) => (one.start < other.start ? -1 : 1));
    const merged: Interval[] = [];
    for (const next of sorted) {
      const last = merged.at(-1);
      if (last === undefined || (last.end !== undefined && next.start > last.end)) merged.push(next);
      else merged[merged.length - 1] = { start: last.start, end: laterEnd(last.end, next.end) };
    }
    this.#intervals = merged;
  }

  has(key: ByteString): boolean {
    return this.#containing(key) !== undefined;
  }

  /** Whether one interval contains the whole range. */
  contains(range: KeyRange): boolean {
    const { start, end } = intervalOf(range);
    const found = this.#containing(start);
    if (found === undefined) return false;
    return found.end === undefined || (end !== undefined && end <= found.end);
  }

  /** The complement of this set, in order. */
  gaps(): Interval[] {
    const gaps: Interval[] = [];
    let from: ByteString | undefined = EMPTY_KEY;
    for (const { start, end } of this.#intervals) {
      if (from !== undefined && from < start) gaps.push({ start: from, end: start });
      from = end;
    }
    if (from !== undefined) gaps.push({ start: from, end: undefined });
    return gaps;
  }

  /** The interval that contains `key`, if any. */
  #containing(key: ByteString): Interval | undefined {
    let [low, high] = [0, this.#intervals.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.#intervals[middle] as Interval).start <= key) low = middle + 1;
      else high = middle;
    }
    const found = this.#intervals[low - 1];
    return found !== undefined && (found.end === undefined || key < found.end) ? found : undefined;
  }
}

/** An empty or inverted range is treated as the single key `key`. */
function intervalOf({ key, rangeEnd }: KeyRange): Interval {
  if (rangeEnd === ALL_KEYS_FROM) return { start: key, end: undefined };
  return { start: key, end: rangeEnd > key ? rangeEnd : keyAfter(key) };
}

function laterEnd(one: ByteString | undefined, other: ByteString | undefined): ByteString | undefined {
  if (one === undefined || other === undefined) return undefined;
  return one > other ? one : other;
}

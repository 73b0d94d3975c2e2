import type { ByteString } from './byte-string.ts';
import type { Steps, WorkMeter } from './work-meter.ts';

/** An ordering of list items, which are identified by their positions. */
export interface Comparator {
  readonly compare: (left: number, right: number) => number;
  /** The maximum number of bytes that the comparison reads. */
  readonly bytesToCompare: (left: number, right: number) => number;
}

/** Orders items by their keys. */
export function byKey(keyAt: (position: number) => ByteString): Comparator {
  return {
    compare: (left, right) => (keyAt(left) <= keyAt(right) ? -1 : 1),
    bytesToCompare: (left, right) => Math.min(keyAt(left).length, keyAt(right).length),
  };
}

/** Moving a position is much cheaper than looking up a key. */
const UNITS_PER_MOVE = 1 / 16;

/**
 * Returns the positions 0 to `count - 1` in the given order. A stable merge sort that can pause anywhere, and
 * allocates no objects per item.
 */
export function* sortInSlices(count: number, comparator: Comparator, meter: WorkMeter): Steps<Uint32Array> {
  let from = new Uint32Array(count);
  let to = new Uint32Array(count);
  for (let at = 0; at < count; at++) {
    if (meter.isSpent) yield;
    meter.countItems(UNITS_PER_MOVE);
    from[at] = at;
  }
  for (let width = 1; width < count; width *= 2) {
    for (let start = 0; start < count; start += 2 * width) {
      yield* mergeRuns({ from, to, start, width }, comparator, meter);
    }
    [from, to] = [to, from];
  }
  return from;
}

/** Two adjacent sorted runs of the same width; at the end of `from` they may be shorter. */
interface Runs {
  readonly from: Uint32Array;
  readonly to: Uint32Array;
  readonly start: number;
  readonly width: number;
}

function* mergeRuns({ from, to, start, width }: Runs, comparator: Comparator, meter: WorkMeter): Steps {
  const middle = Math.min(start + width, from.length);
  const end = Math.min(middle + width, from.length);
  let [left, right] = [start, middle];
  for (let at = start; at < end; at++) {
    if (meter.isSpent) yield;
    meter.countItems(UNITS_PER_MOVE);
    const takesLeft =
      right === end ||
      (left < middle && isInOrder(from[left] as number, from[right] as number, comparator, meter));
    to[at] = from[takesLeft ? left++ : right++] as number;
  }
}

function isInOrder(left: number, right: number, comparator: Comparator, meter: WorkMeter): boolean {
  meter.countBytes(comparator.bytesToCompare(left, right));
  return comparator.compare(left, right) <= 0;
}

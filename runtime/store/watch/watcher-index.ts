/** Finds the watchers that wait for a change, in a time that does not depend on the other watchers. */

import type { ByteString } from '../byte-string.ts';
import type { ChangeCursor } from '../change-history.ts';
import { endOf } from '../range-arrangement.ts';
import type { KeyRange } from '../requests.ts';
import type { WatchedRange } from './change-reader.ts';
import { IntervalTree } from './interval-tree.ts';

/** The watchers with the same range and the same filters. */
export interface WatcherGroup<Watcher> {
  readonly range: KeyRange;
  readonly index: RangeIndex<Watcher>;
  /** The watchers that have caught up and wait for the next change. */
  readonly waiting: Set<Watcher>;
  /** The number of open watchers, waiting or not. */
  open: number;
}

export class WatcherIndex<Watcher> {
  /** The open watchers, waiting or not. */
  readonly watchers = new Set<Watcher>();
  /** Each combination of filters has its own index, so that a change wakes no watcher that would drop it. */
  readonly #forAll = new RangeIndex<Watcher>();
  readonly #forPuts = new RangeIndex<Watcher>();
  readonly #forDeletions = new RangeIndex<Watcher>();
  readonly #forNothing = new RangeIndex<Watcher>();

  /** The number of open watchers. */
  get size(): number {
    return this.watchers.size;
  }

  /** Registers a new watcher and returns its group. The watcher is not waiting yet. */
  open(range: WatchedRange, watcher: Watcher): WatcherGroup<Watcher> {
    this.watchers.add(watcher);
    if (range.withoutPuts)
      return (range.withoutDeletions ? this.#forNothing : this.#forDeletions).open(range);
    return (range.withoutDeletions ? this.#forPuts : this.#forAll).open(range);
  }

  close(group: WatcherGroup<Watcher>, watcher: Watcher): void {
    this.watchers.delete(watcher);
    group.index.close(group, watcher);
  }

  /** Calls `wake` for all watchers that wait for this change. They then no longer wait. */
  take({ key, isDeletion }: ChangeCursor, wake: (watcher: Watcher) => void): void {
    this.#forAll.take(key, wake);
    (isDeletion ? this.#forDeletions : this.#forPuts).take(key, wake);
  }

  takeAll(wake: (watcher: Watcher) => void): void {
    for (const index of [this.#forAll, this.#forPuts, this.#forDeletions, this.#forNothing])
      index.takeAll(wake);
  }
}

class RangeIndex<Watcher> {
  readonly #byKey = new Map<ByteString, WatcherGroup<Watcher>>();
  /** The groups for multi-key ranges, keyed by both ends. */
  readonly #byRange = new Map<string, WatcherGroup<Watcher>>();
  /** Only those of them in which a watcher waits. The others would be visited for each change in vain. */
  readonly #waitingRanges = new IntervalTree<WatcherGroup<Watcher>>();

  open(range: KeyRange): WatcherGroup<Watcher> {
    const groups: Map<string, WatcherGroup<Watcher>> = isKey(range) ? this.#byKey : this.#byRange;
    const name = nameOf(range);
    const group = groups.get(name) ?? { range, index: this, waiting: new Set(), open: 0 };
    groups.set(name, group);
    group.open += 1;
    return group;
  }

  wait(group: WatcherGroup<Watcher>, watcher: Watcher): void {
    const { range, waiting } = group;
    if (waiting.size === 0 && !isKey(range)) this.#waitingRanges.add(range.key, endOf(range.rangeEnd), group);
    waiting.add(watcher);
  }

  close(group: WatcherGroup<Watcher>, watcher: Watcher): void {
    const { range, waiting } = group;
    if (waiting.delete(watcher) && waiting.size === 0) this.#stopWaiting(range);
    group.open -= 1;
    const groups: Map<string, WatcherGroup<Watcher>> = isKey(range) ? this.#byKey : this.#byRange;
    if (group.open === 0) groups.delete(nameOf(range));
  }

  take(key: ByteString, wake: (watcher: Watcher) => void): void {
    const group = this.#byKey.get(key);
    if (group !== undefined) this.#takeFrom(group, wake);
    for (const each of this.#waitingRanges.containing(key)) this.#takeFrom(each, wake);
  }

  takeAll(wake: (watcher: Watcher) => void): void {
    for (const group of this.#byKey.values()) this.#takeFrom(group, wake);
    for (const group of this.#byRange.values()) this.#takeFrom(group, wake);
  }

  #takeFrom({ range, waiting }: WatcherGroup<Watcher>, wake: (watcher: Watcher) => void): void {
    if (waiting.size === 0) return;
    for (const watcher of waiting) wake(watcher);
    waiting.clear();
    this.#stopWaiting(range);
  }

  #stopWaiting(range: KeyRange): void {
    if (!isKey(range)) this.#waitingRanges.remove(range.key, endOf(range.rangeEnd));
  }
}

const isKey = ({ rangeEnd }: KeyRange) => rangeEnd === '';
const nameOf = (range: KeyRange) =>
  isKey(range) ? range.key : `${range.key.length}:${range.key}${range.rangeEnd}`;

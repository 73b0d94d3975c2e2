/** Finds the watchers that are waiting for a key to change. */
import type { ByteString } from '../byte-string.ts';
import { endOf } from '../range-arrangement.ts';
import type { KeyRange } from '../requests.ts';
import { IntervalTree } from './interval-tree.ts';

/** The watchers of one range. */
export interface WatcherGroup<Watcher> {
  /** The watchers that have caught up and wait for the next change. */
  readonly waiting: Set<Watcher>;
  /** The number of open watchers, waiting or not. */
  open: number;
}

/**
 * A group stays in the index until its last watcher is closed, so that a watcher can wait again without
 * another insertion into the tree.
 */
export class WatcherIndex<Watcher> {
  readonly #byKey = new Map<ByteString, WatcherGroup<Watcher>>();
  /** The groups for multi-key ranges, keyed by both ends. */
  readonly #byRange = new Map<string, WatcherGroup<Watcher>>();
  readonly #ranges = new IntervalTree<WatcherGroup<Watcher>>();
  #size = 0;

  /** The number of open watchers. */
  get size(): number {
    return this.#size;
  }

  /** Registers a new watcher and returns its group. The watcher is not waiting yet. */
  open(range: KeyRange): WatcherGroup<Watcher> {
    const isKey = range.rangeEnd === '';
    const known = isKey ? this.#byKey.get(range.key) : this.#byRange.get(nameOf(range));
    const group = known ?? { waiting: new Set(), open: 0 };
    group.open += 1;
    this.#size += 1;
    if (known !== undefined) return group;
    if (isKey) {
      this.#byKey.set(range.key, group);
    } else {
      this.#byRange.set(nameOf(range), group);
      this.#ranges.add(range.key, endOf(range.rangeEnd), group);
    }
    return group;
  }

  /** Unregisters a watcher. `group` must be the group of `range`. */
  close(range: KeyRange, group: WatcherGroup<Watcher>, watcher: Watcher): void {
    group.waiting.delete(watcher);
    group.open -= 1;
    this.#size -= 1;
    if (group.open > 0) return;
    if (range.rangeEnd === '') {
      this.#byKey.delete(range.key);
    } else {
      this.#byRange.delete(nameOf(range));
      this.#ranges.remove(range.key, group);
    }
  }

  /** Calls `wake` for all watchers that wait for this key, and removes them from the waiting sets. */
  take(key: ByteString, wake: (watcher: Watcher) => void): void {
    const group = this.#byKey.get(key);
    if (group !== undefined) takeFrom(group, wake);
    this.#ranges.visit(key, (each) => takeFrom(each, wake));
  }

  takeAll(wake: (watcher: Watcher) => void): void {
    for (const group of this.#byKey.values()) takeFrom(group, wake);
    for (const group of this.#byRange.values()) takeFrom(group, wake);
  }
}

function takeFrom<Watcher>({ waiting }: WatcherGroup<Watcher>, wake: (watcher: Watcher) => void): void {
  if (waiting.size === 0) return;
  for (const watcher of waiting) wake(watcher);
  waiting.clear();
}

const nameOf = ({ key, rangeEnd }: KeyRange) => `${key.length}:${key}${rangeEnd}`;

/** An ordered set of keys, compared bytewise. */
import { defined } from '../base/assert.ts';
import { type ByteString, EMPTY_KEY } from './byte-string.ts';

/**
 * A block with more keys is split. Larger blocks make insertions slower, smaller ones make counting slower.
 */
const BLOCK_KEYS = 512;

/** The position before the key `block[offset]`. */
interface Position {
  readonly block: number;
  readonly offset: number;
}

/**
 * A sorted list of sorted blocks: a two-level B-tree. An insertion takes two binary searches and a move
 * within one block, so its cost barely depends on the number of keys. A scan walks over plain arrays.
 *
 * The keys are always sorted. Sorting on demand would make puts slightly cheaper, but the first range after a
 * million puts would block the server, and its heartbeats, for a second.
 */
export class OrderedKeys {
  /** Never empty. A block may be empty only if it is the only one. */
  readonly #blocks: ByteString[][] = [[]];
  /** The first key of each block, in one array for CPU cache locality. The first item is always ''. */
  readonly #firsts: ByteString[] = [EMPTY_KEY];

  /** Adds a new key. */
  insert(key: ByteString): void {
    const { block: at, offset } = this.#lowerBound(key);
    const block = this.#blockAt(at);
    if (offset === block.length) block.push(key);
    else block.splice(offset, 0, key);
    if (block.length > BLOCK_KEYS) this.#split(at, offset);
  }

  /** Adds a key that comes after all others. */
  append(key: ByteString): void {
    const block = defined(this.#blocks.at(-1));
    if (block.length < BLOCK_KEYS) {
      block.push(key);
    } else {
      this.#blocks.push([key]);
      this.#firsts.push(key);
    }
  }

  /** The last key; empty if there is none. */
  get last(): ByteString {
    return this.#blocks.at(-1)?.at(-1) ?? EMPTY_KEY;
  }

  /** The number of keys in `[start, end)`. An undefined `end` is unbounded. */
  count(start: ByteString, end: ByteString | undefined): number {
    if (end !== undefined && end <= start) return 0;
    const from = this.#lowerBound(start);
    const to = this.#upTo(end);
    let count = to.offset - from.offset;
    for (let at = from.block; at < to.block; at++) count += this.#blockAt(at).length;
    return count;
  }

  /** The first `limit` keys in `[start, end)`. An undefined `end` is unbounded. */
  slice(start: ByteString, end: ByteString | undefined, limit = Number.POSITIVE_INFINITY): ByteString[] {
    const { block: first, offset } = this.#lowerBound(start);
    const to = this.#upTo(end);
    const keys: ByteString[] = [];
    for (let at = first; at <= to.block && keys.length < limit; at++) {
      const block = this.#blockAt(at);
      const until = at === to.block ? to.offset : block.length;
      for (let i = at === first ? offset : 0; i < until && keys.length < limit; i++)
        keys.push(block[i] as ByteString);
    }
    return keys;
  }

  /** Raises `start` so that `[start, end)` keeps only its last `count` keys. `count` is at least 1. */
  startOfLast(start: ByteString, end: ByteString | undefined, count: number): ByteString {
    let { block, offset } = this.#upTo(end);
    for (offset -= count; offset < 0 && (this.#firsts[block] as ByteString) > start; )
      offset += this.#blockAt(--block).length;
    const key = offset < 0 ? start : defined(this.#blockAt(block)[offset]);
    return key > start ? key : start;
  }

  /** Like `slice`, but with `reverse` it returns the last keys, in descending order. */
  scan(start: ByteString, end: ByteString | undefined, limit: number, reverse: boolean): ByteString[] {
    if (!reverse) return this.slice(start, end, limit);
    return this.slice(this.startOfLast(start, end, limit), end).reverse();
  }

  /**
   * Removes the keys in `[start, end)`. An undefined `end` is unbounded. The cost depends on the number of
   * blocks, not of keys.
   */
  remove(start: ByteString, end: ByteString | undefined): void {
    const from = this.#lowerBound(start);
    const to = this.#upTo(end);
    if (to.block < from.block || (to.block === from.block && to.offset <= from.offset)) return;
    if (from.block === to.block) {
      this.#blockAt(from.block).splice(from.offset, to.offset - from.offset);
    } else {
      this.#blockAt(from.block).length = from.offset;
      this.#blockAt(to.block).splice(0, to.offset);
    }
    this.#dropEmpty(from.block, to.block);
  }

  /** Drops the blocks between `first` and `last`, and those two as well if a removal has emptied them. */
  #dropEmpty(first: number, last: number): void {
    const inner = Math.max(0, last - first - 1);
    this.#blocks.splice(first + 1, inner);
    this.#firsts.splice(first + 1, inner);
    for (let at = first + Math.min(1, last - first); at >= first; at--) {
      const block = this.#blockAt(at);
      if (block.length === 0 && this.#blocks.length > 1) {
        this.#blocks.splice(at, 1);
        this.#firsts.splice(at, 1);
      } else {
        this.#firsts[at] = block[0] ?? EMPTY_KEY;
      }
    }
    this.#firsts[0] = EMPTY_KEY;
  }

  /**
   * Splits a block in half. But if the new key is the block's last, only that key moves to the new block, so
   * that keys that are inserted in order fill their blocks.
   */
  #split(at: number, insertedAt: number): void {
    const block = this.#blockAt(at);
    const upper = block.splice(insertedAt === block.length - 1 ? insertedAt : block.length >>> 1);
    this.#blocks.splice(at + 1, 0, upper);
    this.#firsts.splice(at + 1, 0, defined(upper[0]));
  }

  #upTo(end: ByteString | undefined): Position {
    if (end !== undefined) return this.#lowerBound(end);
    const last = this.#blocks.length - 1;
    return { block: last, offset: this.#blockAt(last).length };
  }

  /** The position before the first key >= `key`, which may be the end of a block. */
  #lowerBound(key: ByteString): Position {
    const firsts = this.#firsts;
    let block = 0;
    for (let high = firsts.length - 1; block < high; ) {
      const middle = (block + high + 1) >>> 1;
      if ((firsts[middle] as ByteString) <= key) block = middle;
      else high = middle - 1;
    }
    const keys = this.#blockAt(block);
    let offset = 0;
    for (let high = keys.length; offset < high; ) {
      const middle = (offset + high) >>> 1;
      if ((keys[middle] as ByteString) < key) offset = middle + 1;
      else high = middle;
    }
    return { block, offset };
  }

  #blockAt(at: number): ByteString[] {
    return defined(this.#blocks[at]);
  }
}

/** Merges two sorted lists without common keys, and returns the first `limit` keys. */
export function mergeKeys(
  live: readonly ByteString[],
  deleted: readonly ByteString[],
  limit = Number.POSITIVE_INFINITY,
): readonly ByteString[] {
  if (deleted.length === 0) return live;
  const keys: ByteString[] = [];
  let next = 0;
  for (const key of live) {
    while (next < deleted.length && (deleted[next] as ByteString) < key) {
      keys.push(deleted[next++] as ByteString);
    }
    keys.push(key);
  }
  while (next < deleted.length) keys.push(deleted[next++] as ByteString);
  return keys.length > limit ? keys.slice(0, limit) : keys;
}

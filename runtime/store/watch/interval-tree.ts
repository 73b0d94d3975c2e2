/** Finds the intervals that contain a key. */
import type { ByteString } from '../byte-string.ts';

/** Sorts after every key, since the code units of keys are at most 255. */
const AFTER_ALL_KEYS = '\uffff' as ByteString;

interface Interval {
  readonly start: ByteString;
  readonly end: ByteString;
}

interface Node<Item> extends Interval {
  readonly item: Item;
  /** At least as high as that of both children, so that the tree stays balanced. */
  readonly priority: number;
  left: Tree<Item>;
  right: Tree<Item>;
  /** The largest end in this subtree. */
  lastEnd: ByteString;
}

type Tree<Item> = Node<Item> | undefined;

/**
 * A treap of distinct intervals, ordered by start and then by end. Insertion, removal and lookup take time
 * proportional to its height, which is twenty to thirty for ten thousand intervals.
 */
export class IntervalTree<Item> {
  #root: Tree<Item>;
  #random = 1;

  /** Adds the interval [start, end). An undefined `end` is unbounded. */
  add(start: ByteString, end: ByteString | undefined, item: Item): void {
    const last = end ?? AFTER_ALL_KEYS;
    const priority = this.#nextPriority();
    const node = { start, end: last, lastEnd: last, item, priority, left: undefined, right: undefined };
    const [before, after] = split(this.#root, node);
    this.#root = merge(merge(before, node), after);
  }

  remove(start: ByteString, end: ByteString | undefined): void {
    this.#root = without(this.#root, { start, end: end ?? AFTER_ALL_KEYS });
  }

  /** The items of the intervals that contain the key. */
  containing(key: ByteString): readonly Item[] {
    const items: Item[] = [];
    collect(this.#root, key, items);
    return items;
  }

  /** A xorshift generator with a fixed seed, so that runs are reproducible. */
  #nextPriority(): number {
    let bits = this.#random;
    bits ^= bits << 13;
    bits ^= bits >>> 17;
    bits ^= bits << 5;
    this.#random = bits;
    return bits;
  }
}

function collect<Item>(tree: Tree<Item>, key: ByteString, items: Item[]): void {
  if (tree === undefined || tree.lastEnd <= key) return;
  collect(tree.left, key, items);
  if (tree.start > key) return;
  if (tree.end > key) items.push(tree.item);
  collect(tree.right, key, items);
}

const isBefore = (one: Interval, other: Interval): boolean =>
  one.start === other.start ? one.end < other.end : one.start < other.start;

/** Splits a tree into the intervals before `interval` and the rest. */
function split<Item>(tree: Tree<Item>, interval: Interval): [Tree<Item>, Tree<Item>] {
  if (tree === undefined) return [undefined, undefined];
  if (isBefore(tree, interval)) {
    const [before, after] = split(tree.right, interval);
    tree.right = before;
    return [updated(tree), after];
  }
  const [before, after] = split(tree.left, interval);
  tree.left = after;
  return [before, updated(tree)];
}

/** Joins two trees. All intervals in the first must come before those in the second. */
function merge<Item>(first: Tree<Item>, second: Tree<Item>): Tree<Item> {
  if (first === undefined) return second;
  if (second === undefined) return first;
  if (first.priority >= second.priority) {
    first.right = merge(first.right, second);
    return updated(first);
  }
  second.left = merge(first, second.left);
  return updated(second);
}

function without<Item>(tree: Tree<Item>, interval: Interval): Tree<Item> {
  if (tree === undefined) return undefined;
  if (isBefore(interval, tree)) tree.left = without(tree.left, interval);
  else if (isBefore(tree, interval)) tree.right = without(tree.right, interval);
  else return merge(tree.left, tree.right);
  return updated(tree);
}

function updated<Item>(tree: Node<Item>): Node<Item> {
  let last = tree.end;
  if (tree.left !== undefined && tree.left.lastEnd > last) last = tree.left.lastEnd;
  if (tree.right !== undefined && tree.right.lastEnd > last) last = tree.right.lastEnd;
  tree.lastEnd = last;
  return tree;
}

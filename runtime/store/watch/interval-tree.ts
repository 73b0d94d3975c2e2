/** Finds the intervals that contain a key. */
import type { ByteString } from '../byte-string.ts';

/** Sorts after every key, since the code units of keys are at most 255. */
const AFTER_ALL_KEYS = '\uffff' as ByteString;

interface Node<Item> {
  readonly start: ByteString;
  readonly end: ByteString;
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
 * A treap of intervals, ordered by start. Insertion, removal and lookup take time proportional to its height,
 * which is twenty to thirty for ten thousand intervals.
 */
export class IntervalTree<Item> {
  #root: Tree<Item>;
  #random = 1;

  /** Adds the interval [start, end). An undefined `end` is unbounded. */
  add(start: ByteString, end: ByteString | undefined, item: Item): void {
    const last = end ?? AFTER_ALL_KEYS;
    const priority = this.#nextPriority();
    const node = { start, end: last, lastEnd: last, item, priority, left: undefined, right: undefined };
    const [before, after] = split(this.#root, start);
    this.#root = merge(merge(before, node), after);
  }

  /** Removes an item, which was added with this start. */
  remove(start: ByteString, item: Item): void {
    this.#root = without(this.#root, start, item);
  }

  /** Calls `visit` for each interval that contains the key. */
  visit(key: ByteString, visit: (item: Item) => void): void {
    visitTree(this.#root, key, visit);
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

function visitTree<Item>(tree: Tree<Item>, key: ByteString, visit: (item: Item) => void): void {
  if (tree === undefined || tree.lastEnd <= key) return;
  visitTree(tree.left, key, visit);
  if (tree.start > key) return;
  if (tree.end > key) visit(tree.item);
  visitTree(tree.right, key, visit);
}

/** Splits a tree into the intervals that start before `start` and the rest. */
function split<Item>(tree: Tree<Item>, start: ByteString): [Tree<Item>, Tree<Item>] {
  if (tree === undefined) return [undefined, undefined];
  if (tree.start < start) {
    const [before, after] = split(tree.right, start);
    tree.right = before;
    return [updated(tree), after];
  }
  const [before, after] = split(tree.left, start);
  tree.left = after;
  return [before, updated(tree)];
}

/** Joins two trees. No interval in the first may start after one in the second. */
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

/** Intervals with the same start may be in both subtrees. */
function without<Item>(tree: Tree<Item>, start: ByteString, item: Item): Tree<Item> {
  if (tree === undefined) return undefined;
  if (tree.item === item) return merge(tree.left, tree.right);
  if (tree.start >= start) tree.left = without(tree.left, start, item);
  if (tree.start <= start) tree.right = without(tree.right, start, item);
  return updated(tree);
}

function updated<Item>(tree: Node<Item>): Node<Item> {
  let last = tree.end;
  if (tree.left !== undefined && tree.left.lastEnd > last) last = tree.left.lastEnd;
  if (tree.right !== undefined && tree.right.lastEnd > last) last = tree.right.lastEnd;
  tree.lastEnd = last;
  return tree;
}

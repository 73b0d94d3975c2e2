/** Reads the buckets of a bbolt file, one page at a time. It trusts no number in the file. */
import { DamagedFileError, type FileReader } from '../file-reader.ts';
import {
  BRANCH,
  BUCKET_BYTES,
  ELEMENT_BYTES,
  IS_BUCKET,
  isBoltFile,
  LEAF,
  META,
  META_PAGES,
  metaChecksum,
  PAGE,
  PAGE_KIND,
  VERSION,
} from './bolt-format.ts';

const MIN_PAGE_BYTES = 512;
const MAX_PAGE_BYTES = 1024 ** 2;
/** The limit for a page with its overflow pages. A leaf holds a few values at most if they are large. */
const MAX_NODE_BYTES = 1024 ** 3;
/** Every branch has two children or more, so no real tree is this deep. */
const MAX_DEPTH = 64;

export interface BoltEntry {
  readonly key: Buffer;
  readonly value: Buffer;
  /** The position of the value in the file. */
  readonly position: number;
  readonly isBucket: boolean;
}

/** A page with its overflow pages, or the leaf of an inline bucket. */
interface TreeNode {
  readonly bytes: Buffer;
  readonly position: number;
  /** Names the node in messages. */
  readonly name: string;
}

/** All methods throw DamagedFileError. */
export class BoltReader {
  readonly #file: FileReader;
  readonly #pageBytes: number;
  /** One flag per page. A page belongs to one node, so a second visit means a cycle or a shared subtree. */
  readonly #isVisited: Uint8Array;
  readonly #buckets = new Map<string, BoltEntry>();

  constructor(file: FileReader) {
    this.#file = file;
    const first = this.#readMeta(0, 0);
    this.#pageBytes = first.readUInt32LE(META.pageBytesAt);
    if (this.#pageBytes < MIN_PAGE_BYTES || this.#pageBytes > MAX_PAGE_BYTES)
      throw new DamagedFileError(`its page size is ${this.#pageBytes} bytes`);
    // bbolt ignores a meta page with a wrong checksum. Here that could silently drop the last transaction.
    const second = this.#readMeta(1, this.#pageBytes);
    const meta = numberAt(second, META.transactionAt) > numberAt(first, META.transactionAt) ? second : first;
    const pageCount = numberAt(meta, META.pageCountAt);
    if (pageCount * this.#pageBytes > file.end) {
      const pages = `${pageCount} pages of ${this.#pageBytes} bytes`;
      throw new DamagedFileError(`it should have ${pages}, but ends after ${file.end} bytes`);
    }
    this.#isVisited = new Uint8Array(pageCount);
    for (const entry of this.#sortedEntries(this.#readNode(numberAt(meta, META.rootAt)), 'the root bucket'))
      this.#buckets.set(entry.key.toString('latin1'), entry);
  }

  has(bucket: string): boolean {
    return this.#buckets.has(bucket);
  }

  /** The entries of a bucket in key order; none if it does not exist. Each bucket can be read once. */
  *entries(bucket: string): Generator<BoltEntry> {
    const entry = this.#buckets.get(bucket);
    if (entry === undefined) return;
    const { value, position, isBucket } = entry;
    const name = `the bucket "${bucket}"`;
    if (!isBucket || value.length < BUCKET_BYTES) throw new DamagedFileError(`${name} has no valid header`);
    const rootId = numberAt(value, 0);
    const inline = { bytes: value.subarray(BUCKET_BYTES), position: position + BUCKET_BYTES, name };
    yield* this.#sortedEntries(rootId === 0 ? inline : this.#readNode(rootId), name);
  }

  #readMeta(id: number, position: number): Buffer {
    const page = this.#file.read(position, META.bytes);
    if (page.length < META.bytes || !isBoltFile(page))
      throw new DamagedFileError(`meta page ${id} is missing`);
    if (page.readBigUInt64LE(META.checksumAt) !== metaChecksum(page))
      throw new DamagedFileError(`meta page ${id} has a wrong checksum`);
    const version = page.readUInt32LE(META.versionAt);
    if (version !== VERSION) throw new DamagedFileError(`meta page ${id} has the unknown version ${version}`);
    return page;
  }

  #readNode(id: number): TreeNode {
    const name = `page ${id}`;
    const pageCount = this.#isVisited.length;
    if (id < META_PAGES || id >= pageCount)
      throw new DamagedFileError(`it refers to ${name}, but its data is in pages 2 to ${pageCount - 1}`);
    const position = id * this.#pageBytes;
    const first = this.#file.read(position, this.#pageBytes);
    if (numberAt(first, 0) !== id) throw new DamagedFileError(`${name} has the id ${numberAt(first, 0)}`);
    const count = 1 + first.readUInt32LE(PAGE.overflowAt);
    if (id + count > pageCount || count * this.#pageBytes > MAX_NODE_BYTES)
      throw new DamagedFileError(`${name} claims to span ${count} pages`);
    if (this.#isVisited.subarray(id, id + count).includes(1))
      throw new DamagedFileError(`${name} is used twice`);
    this.#isVisited.fill(1, id, id + count);
    return {
      bytes: count === 1 ? first : this.#file.read(position, count * this.#pageBytes),
      position,
      name,
    };
  }

  *#sortedEntries(root: TreeNode, bucket: string): Generator<BoltEntry> {
    let last: Buffer | undefined;
    for (const entry of this.#entriesBelow(root, 0)) {
      if (last !== undefined && last.compare(entry.key) >= 0)
        throw new DamagedFileError(`the keys of ${bucket} are out of order at byte ${entry.position}`);
      last = entry.key;
      yield entry;
    }
  }

  *#entriesBelow(node: TreeNode, depth: number): Generator<BoltEntry> {
    const { bytes, name } = node;
    if (bytes.length < PAGE.headerBytes) throw new DamagedFileError(`${name} has no page header`);
    const kind = bytes.readUInt16LE(PAGE.kindAt);
    const elementsEnd = PAGE.headerBytes + ELEMENT_BYTES * bytes.readUInt16LE(PAGE.countAt);
    if (elementsEnd > bytes.length) throw new DamagedFileError(`${name} has more elements than fit into it`);
    if (kind === PAGE_KIND.leaf) return yield* leafEntries(node, elementsEnd);
    if (kind !== PAGE_KIND.branch) throw new DamagedFileError(`${name} is neither a branch nor a leaf`);
    if (depth === MAX_DEPTH) throw new DamagedFileError(`${name} is below ${MAX_DEPTH} other branches`);
    for (let at = PAGE.headerBytes; at < elementsEnd; at += ELEMENT_BYTES)
      yield* this.#entriesBelow(this.#readNode(numberAt(bytes, at + BRANCH.childAt)), depth + 1);
  }
}

function* leafEntries({ bytes, position, name }: TreeNode, elementsEnd: number): Generator<BoltEntry> {
  for (let at = PAGE.headerBytes, end = elementsEnd; at < elementsEnd; at += ELEMENT_BYTES) {
    const keyAt = at + bytes.readUInt32LE(at + LEAF.offsetAt);
    const valueAt = keyAt + bytes.readUInt32LE(at + LEAF.keyBytesAt);
    // bbolt leaves no gaps. This also keeps a small file from yielding the same large value many times.
    if (keyAt !== end) throw new DamagedFileError(`an element of ${name} does not follow the previous one`);
    end = valueAt + bytes.readUInt32LE(at + LEAF.valueBytesAt);
    if (end > bytes.length) throw new DamagedFileError(`an element of ${name} ends outside of it`);
    yield {
      key: bytes.subarray(keyAt, valueAt),
      value: bytes.subarray(valueAt, end),
      position: position + valueAt,
      isBucket: (bytes.readUInt32LE(at + LEAF.flagsAt) & IS_BUCKET) !== 0,
    };
  }
}

const numberAt = (bytes: Buffer, at: number) => Number(bytes.readBigUInt64LE(at));

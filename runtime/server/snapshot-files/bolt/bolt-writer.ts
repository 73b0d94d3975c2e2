/** Writes a new bbolt file from sorted entries. Each tree is built bottom-up, one page at a time. */
import { defined } from '../../../base/assert.ts';
import {
  BRANCH,
  BUCKET_BYTES,
  ELEMENT_BYTES,
  IS_BUCKET,
  LEAF,
  MAGIC,
  META,
  META_PAGES,
  metaChecksum,
  PAGE,
  PAGE_KIND,
  VERSION,
} from './bolt-format.ts';

const PAGE_BYTES = 4096;
const NO_VALUE = new Uint8Array(0);

export type Entry = readonly [key: Uint8Array, value: Uint8Array];
/** The entries of each bucket, by its name. They must be in key order. */
export type Buckets = Readonly<Record<string, Iterable<Entry>>>;
export type WriteAt = (position: number, bytes: Buffer) => void;

interface Element {
  readonly key: Uint8Array;
  /** Empty in a branch. */
  readonly value: Uint8Array;
  /** The page that a branch element points to. */
  readonly child?: number;
  readonly isBucket?: boolean;
}

/** Returns the size of the file. */
export function writeBoltFile(buckets: Buckets, write: WriteAt): number {
  const pages = new PageWriter(write);
  const freelist = pages.append(newPage(PAGE_KIND.freelist, PAGE.headerBytes));
  const roots = Object.keys(buckets)
    .sort()
    .map((name): Element => {
      const value = Buffer.alloc(BUCKET_BYTES);
      value.writeBigUInt64LE(BigInt(pages.appendTree(elementsOf(buckets[name] ?? []))));
      return { key: Buffer.from(name), value, isBucket: true };
    });
  const root = pages.appendTree(roots);
  for (let id = 0; id < META_PAGES; id++) write(id * PAGE_BYTES, metaPage(id, root, freelist, pages.count));
  return pages.count * PAGE_BYTES;
}

function* elementsOf(entries: Iterable<Entry>): Generator<Element> {
  for (const [key, value] of entries) yield { key, value };
}

class PageWriter {
  readonly #write: WriteAt;
  count = META_PAGES;

  constructor(write: WriteAt) {
    this.#write = write;
  }

  /** Returns the id of the page. */
  append(page: Buffer): number {
    const id = this.count;
    page.writeBigUInt64LE(BigInt(id));
    this.#write(id * PAGE_BYTES, page);
    this.count += page.length / PAGE_BYTES;
    return id;
  }

  /** Returns the id of the root page. */
  appendTree(elements: Iterable<Element>, kind: number = PAGE_KIND.leaf): number {
    const parents: Element[] = [];
    for (const group of groupsOf(elements)) {
      const child = this.append(nodePage(kind, group));
      parents.push({ key: group[0]?.key ?? NO_VALUE, value: NO_VALUE, child });
    }
    return parents.length === 1 ? defined(parents[0]?.child) : this.appendTree(parents, PAGE_KIND.branch);
  }
}

const sizeOf = ({ key, value }: Element) => ELEMENT_BYTES + key.length + value.length;

/**
 * Splits elements into nodes of about one page. Only a root has fewer than two: bbolt panics when it
 * rebalances the only child of a branch, which would crash etcd at its next compaction.
 */
function* groupsOf(elements: Iterable<Element>): Generator<readonly Element[]> {
  let full: Element[] = [];
  let group: Element[] = [];
  let bytes = PAGE.headerBytes;
  for (const element of elements) {
    if (group.length >= 2 && bytes + sizeOf(element) > PAGE_BYTES) {
      if (full.length > 0) yield full;
      [full, group, bytes] = [group, [], PAGE.headerBytes];
    }
    group.push(element);
    bytes += sizeOf(element);
  }
  yield* full.length === 0 || group.length < 2 ? [[...full, ...group]] : [full, group];
}

function nodePage(kind: number, elements: readonly Element[]): Buffer {
  const page = newPage(
    kind,
    elements.reduce<number>((bytes, element) => bytes + sizeOf(element), PAGE.headerBytes),
  );
  page.writeUInt16LE(elements.length, PAGE.countAt);
  let keyAt = PAGE.headerBytes + ELEMENT_BYTES * elements.length;
  for (const [index, { key, value, child, isBucket }] of elements.entries()) {
    const at = PAGE.headerBytes + ELEMENT_BYTES * index;
    const fields = child === undefined ? LEAF : BRANCH;
    page.writeUInt32LE(keyAt - at, at + fields.offsetAt);
    page.writeUInt32LE(key.length, at + fields.keyBytesAt);
    if (child === undefined) page.writeUInt32LE(value.length, at + LEAF.valueBytesAt);
    else page.writeBigUInt64LE(BigInt(child), at + BRANCH.childAt);
    if (isBucket === true) page.writeUInt32LE(IS_BUCKET, at + LEAF.flagsAt);
    page.set(key, keyAt);
    page.set(value, keyAt + key.length);
    keyAt += key.length + value.length;
  }
  return page;
}

/** A page with enough overflow pages for `bytes`. */
function newPage(kind: number, bytes: number): Buffer {
  const count = Math.ceil(bytes / PAGE_BYTES);
  const page = Buffer.alloc(count * PAGE_BYTES);
  page.writeUInt16LE(kind, PAGE.kindAt);
  page.writeUInt32LE(count - 1, PAGE.overflowAt);
  return page;
}

function metaPage(id: number, root: number, freelist: number, pageCount: number): Buffer {
  const page = newPage(PAGE_KIND.meta, META.bytes);
  page.writeBigUInt64LE(BigInt(id));
  page.writeUInt32LE(MAGIC, META.magicAt);
  page.writeUInt32LE(VERSION, META.versionAt);
  page.writeUInt32LE(PAGE_BYTES, META.pageBytesAt);
  page.writeBigUInt64LE(BigInt(root), META.rootAt);
  page.writeBigUInt64LE(BigInt(freelist), META.freelistAt);
  page.writeBigUInt64LE(BigInt(pageCount), META.pageCountAt);
  // Transaction n writes meta page n mod 2.
  page.writeBigUInt64LE(BigInt(META_PAGES + id), META.transactionAt);
  page.writeBigUInt64LE(metaChecksum(page), META.checksumAt);
  return page;
}

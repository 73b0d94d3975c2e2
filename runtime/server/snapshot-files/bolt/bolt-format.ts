/**
 * The file format of bbolt, etcd's storage engine: pages that form one B+tree per bucket. Two meta pages
 * point to the root bucket, whose values point to the other buckets. Integers are little-endian.
 */

/** A page begins with its id (8 bytes), its kind (2), its element count (2) and its overflow pages (4). */
export const PAGE = { kindAt: 8, countAt: 10, overflowAt: 12, headerBytes: 16 } as const;
export const PAGE_KIND = { branch: 1, leaf: 2, meta: 4, freelist: 16 } as const;

/**
 * The elements follow the page header, and their keys and values follow the elements. `offset` is the distance
 * from an element to its key; in a leaf, the value follows the key.
 */
export const ELEMENT_BYTES = 16;
export const BRANCH = { offsetAt: 0, keyBytesAt: 4, childAt: 8 } as const;
export const LEAF = { flagsAt: 0, offsetAt: 4, keyBytesAt: 8, valueBytesAt: 12 } as const;

/** The flag of a leaf element whose value is a bucket. */
export const IS_BUCKET = 1;
/** A bucket is its root page id and a sequence number. If the id is 0, its only leaf follows inline. */
export const BUCKET_BYTES = 16;

/** The fields of a meta page, from the start of the page. */
export const META = {
  magicAt: 16,
  versionAt: 20,
  pageBytesAt: 24,
  rootAt: 32,
  freelistAt: 48,
  pageCountAt: 56,
  transactionAt: 64,
  checksumAt: 72,
  bytes: 80,
} as const;
export const META_PAGES = 2;
export const MAGIC = 0xed0cdaed;
export const VERSION = 2;

const FNV_OFFSET = 0xcbf29ce484222325n;
const FNV_PRIME = 0x100000001b3n;

/** The 64-bit FNV-1a hash of a meta page's fields. No other page has a checksum. */
export function metaChecksum(page: Uint8Array): bigint {
  const fields = page.subarray(META.magicAt, META.checksumAt);
  return fields.reduce((hash, byte) => BigInt.asUintN(64, (hash ^ BigInt(byte)) * FNV_PRIME), FNV_OFFSET);
}

export function isBoltFile(start: Buffer): boolean {
  return start.length >= META.versionAt && start.readUInt32LE(META.magicAt) === MAGIC;
}

/** A hash table keyed by byte strings. */
import type { ByteString } from './byte-string.ts';

/** The number of maps. It must be a power of two. */
const SHARDS = 64;
/** The last bytes of a key select its shard. Keys with a common prefix usually differ there. */
const HASHED_UNITS = 16;

/**
 * A sharded `Map`. A single `Map` rehashes whenever it doubles, which blocks the server for 0.1 s at a
 * million keys, and it throws at 16.7 million keys. With 64 shards, a rehash takes 1/64 of that time, and the
 * limit is 64 times higher.
 */
export class KeyTable<Value> {
  /** Shards are created lazily, because every start and every restore creates an empty store. */
  readonly #shards = new Array<Map<ByteString, Value> | undefined>(SHARDS).fill(undefined);

  get(key: ByteString): Value | undefined {
    return this.#shards[shardOf(key)]?.get(key);
  }

  set(key: ByteString, value: Value): void {
    const shard = shardOf(key);
    const known = this.#shards[shard];
    if (known === undefined) this.#shards[shard] = new Map([[key, value]]);
    else known.set(key, value);
  }

  delete(key: ByteString): void {
    this.#shards[shardOf(key)]?.delete(key);
  }
}

function shardOf(key: ByteString): number {
  let hash = key.length;
  for (let i = Math.max(0, key.length - HASHED_UNITS); i < key.length; i++) {
    hash = Math.imul(hash, 31) + key.charCodeAt(i);
  }
  return (hash ^ (hash >>> 6)) & (SHARDS - 1);
}

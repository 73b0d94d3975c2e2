/** Caches in maps. `undefined` counts as a missing value. */

/** A Map or a WeakMap. */
interface Cache<Key, Value> {
  get(key: Key): Value | undefined;
  set(key: Key, value: Value): unknown;
}

/** The value under the key. If there is none, it is created and stored. */
export function getOrInsert<Key, Value>(
  cache: Cache<Key, Value>,
  key: Key,
  create: (key: Key) => NoInfer<Value>,
): Value {
  const known = cache.get(key);
  if (known !== undefined) return known;
  const created = create(key);
  cache.set(key, created);
  return created;
}

/** Computes the result once per object, and keeps it only as long as the object lives. */
export function memoized<Key extends object, Value>(compute: (key: Key) => Value): (key: Key) => Value {
  const cache = new WeakMap<Key, Value>();
  return (key) => getOrInsert(cache, key, compute);
}

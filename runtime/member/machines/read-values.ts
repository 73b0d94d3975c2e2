/**
 * Notices if a command changes in place a value that it has read. Freezing the value would not do: outside
 * strict mode, as in a plain CommonJS file, an assignment to a frozen object is ignored without an error.
 */

interface ReadObject {
  readonly mapName: string;
  readonly object: object;
  /** Null for an array. */
  readonly keys: readonly string[] | null;
  readonly values: readonly unknown[];
}

/**
 * A query that pages through a large map must not keep all of it, so its earlier values are frozen instead.
 * A command keeps every value, because a change that was ignored there would be a lost write.
 */
const KEPT_OBJECTS = { read: 5000, write: Number.POSITIVE_INFINITY };

const keysOf = (object: object) => (Array.isArray(object) ? null : Object.keys(object));

const areSame = (one: readonly unknown[] | null, other: readonly unknown[] | null) =>
  one === null || (one.length === other?.length && one.every((each, index) => each === other[index]));

function collect(mapName: string, value: unknown, found: ReadObject[]): ReadObject[] {
  if (typeof value !== 'object' || value === null) return found;
  const values = Object.values(value);
  found.push({ mapName, object: value, keys: keysOf(value), values });
  for (const child of values) collect(mapName, child, found);
  return found;
}

function throwIfChanged(objects: readonly ReadObject[]): void {
  for (const { mapName, object, keys, values } of objects)
    if (!areSame(values, Object.values(object)) || !areSame(keys, keysOf(object)))
      throw new TypeError(`It has changed a read only value of ${mapName} in place. Set a changed copy.`);
}

export class ReadValues {
  /** The objects of each value that was read, oldest first. A value is kept or frozen as a whole. */
  readonly #values: (readonly ReadObject[])[] = [];
  readonly #keptCount: number;
  #objectCount = 0;

  constructor(access: keyof typeof KEPT_OBJECTS) {
    this.#keptCount = KEPT_OBJECTS[access];
  }

  /** Remembers the fields of each object and array in a decoded value. Throws like `throwIfChanged`. */
  add(mapName: string, value: unknown): void {
    if (typeof value !== 'object' || value === null) return;
    const objects = collect(mapName, value, []);
    this.#values.push(objects);
    this.#objectCount += objects.length;
    while (this.#objectCount - (this.#values[0]?.length ?? 0) > this.#keptCount) {
      const oldest = this.#values[0] ?? [];
      throwIfChanged(oldest);
      for (const { object } of oldest) Object.freeze(object);
      this.#values.shift();
      this.#objectCount -= oldest.length;
    }
  }

  /** Throws TypeError. */
  throwIfChanged(): void {
    for (const objects of this.#values) throwIfChanged(objects);
  }
}

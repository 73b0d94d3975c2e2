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

/** A call that pages through a large map must not keep all of it. Earlier objects are frozen instead. */
const KEPT_OBJECTS = 5000;

const keysOf = (object: object) => (Array.isArray(object) ? null : Object.keys(object));

const areSame = (one: readonly unknown[] | null, other: readonly unknown[] | null) =>
  one === null || (one.length === other?.length && one.every((each, index) => each === other[index]));

export class ReadValues {
  readonly #objects: ReadObject[] = [];

  /** Remembers the fields of each object and array in a decoded value. Throws like `throwIfChanged`. */
  add(mapName: string, value: unknown): void {
    if (this.#objects.length >= 2 * KEPT_OBJECTS) {
      this.throwIfChanged();
      for (const { object } of this.#objects.splice(0, this.#objects.length - KEPT_OBJECTS))
        Object.freeze(object);
    }
    if (typeof value !== 'object' || value === null) return;
    const values = Object.values(value);
    this.#objects.push({ mapName, object: value, keys: keysOf(value), values });
    for (const child of values) this.add(mapName, child);
  }

  /** Throws TypeError. */
  throwIfChanged(): void {
    for (const { mapName, object, keys, values } of this.#objects)
      if (!areSame(values, Object.values(object)) || !areSame(keys, keysOf(object)))
        throw new TypeError(`It has changed a read only value of ${mapName} in place. Set a changed copy.`);
  }
}

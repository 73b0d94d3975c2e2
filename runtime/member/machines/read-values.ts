/**
 * Notices if a command changes in place a value that it has read or set. Freezing the value would not do:
 * outside strict mode, as in a plain CommonJS file, an assignment to a frozen object is ignored without an
 * error.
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

const isChanged = ({ object, keys, values }: ReadObject) =>
  !areSame(values, Object.values(object)) || !areSame(keys, keysOf(object));

function throwIfChanged(objects: readonly ReadObject[]): void {
  const changed = objects.find(isChanged);
  if (changed !== undefined)
    throw new TypeError(
      `It has changed a read only value of ${changed.mapName} in place. Set a changed copy.`,
    );
}

/** JSON would keep only the elements of an instance of a subclass, or of the result of `match`. */
const isMoreThanElements = ({ object, values }: ReadObject) =>
  Array.isArray(object) && (values.length > object.length || object.constructor.name !== 'Array');

export class ReadValues {
  /** The objects of each value that was read, oldest first. A value is kept or frozen as a whole. */
  readonly #values: (readonly ReadObject[])[] = [];
  /** By key, the objects of the value that was set last. It was encoded then, so a change would be lost. */
  readonly #setValues = new Map<string, readonly ReadObject[]>();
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

  /** Call it for each write. `value` is plain data, or undefined for a deletion. Throws TypeError. */
  set(mapName: string, key: string, value: unknown): void {
    const objects = collect(mapName, value, []);
    if (objects.some(isMoreThanElements))
      throw new TypeError(`The value for ${mapName} has an array with a class or fields. Use [...array].`);
    if (objects.length > 0) this.#setValues.set(key, objects);
    else this.#setValues.delete(key);
  }

  /** Throws TypeError. */
  throwIfChangedAfterSet(key: string): void {
    const changed = this.#setValues.get(key)?.find(isChanged);
    if (changed !== undefined)
      throw new TypeError(
        `It has changed a value of ${changed.mapName} in place after setting it. Set it after the last change.`,
      );
  }

  /** Throws TypeError. */
  throwIfChanged(): void {
    for (const objects of this.#values) throwIfChanged(objects);
    for (const key of this.#setValues.keys()) this.throwIfChangedAfterSet(key);
  }
}

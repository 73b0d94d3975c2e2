/** Records the values that a rule reads, with a proxy around the state that the rule gets. */

import { getOrInsert } from '../../lib/cache.ts';

/** `path` is written as in the rule: 'state.followers.get(n2).matchIndex'. */
export interface Read {
  readonly path: string;
  readonly value: string;
}

/** More values would not help a reader to understand one decision. */
const MAX_READS = 12;
/** A list of names up to this length is shown as one value. */
const MAX_LISTED_NAMES = 12;

export class RecordedReads {
  readonly #reads = new Map<string, unknown>();
  /**
   * The proxy of each object. Rules compare objects by identity, so an object must always get the same proxy.
   */
  readonly #recorded = new WeakMap<object, unknown>();

  /** Returns an object that behaves like `value` and records every read under `path`. */
  record<Value>(path: string, value: Value): Value {
    return (isBranching(value) ? this.#proxyOf(path, value) : value) as Value;
  }

  /** Each value once, in the order of the first reads. */
  list(): readonly Read[] {
    const reads = [...this.#reads].map(([path, value]) => ({ path, value: shortText(value) }));
    if (reads.length <= MAX_READS) return reads;
    const more = { path: '…', value: `${reads.length - MAX_READS} more` };
    return [...reads.slice(0, MAX_READS), more];
  }

  #proxyOf(path: string, value: object): unknown {
    const get = (target: object, name: string | symbol) =>
      target instanceof Map ? this.#readMap(path, target, name) : this.#readField(path, target, name);
    return getOrInsert(this.#recorded, value, () => new Proxy(value, { get }));
  }

  #readField(path: string, target: object, name: string | symbol): unknown {
    const value = Reflect.get(target, name) as unknown;
    if (typeof name === 'symbol' || typeof value === 'function') return value;
    const position = Array.isArray(target) && name !== 'length' ? subscriptOf(target, name) : `.${name}`;
    return this.#noted(path, `${path}${position}`, value);
  }

  #readMap(path: string, map: ReadonlyMap<unknown, unknown>, name: string | symbol): unknown {
    const at = (key: unknown) => `${path}.get(${shortText(key)})`;
    const items = () => [...map].map(([key, item]) => [key, this.#noted(path, at(key), item)] as const);
    switch (name) {
      case 'size':
        return this.#noted(path, `${path}.size`, map.size);
      case 'get':
        return (key: unknown) => this.#noted(path, at(key), map.get(key));
      case 'has':
        return (key: unknown) => this.#noted(path, `${path}.has(${shortText(key)})`, map.has(key));
      case 'keys':
        return () => {
          this.#noted(path, path, map);
          return map.keys();
        };
      case 'values':
        return () =>
          items()
            .map(([, item]) => item)
            [Symbol.iterator]();
      case 'forEach':
        return (visit: (item: unknown, key: unknown) => void) => {
          for (const [key, item] of items()) visit(item, key);
        };
      default:
        return () => items()[Symbol.iterator]();
    }
  }

  /** A read of a field supersedes the read of the object that contains it. */
  #noted(parent: string, path: string, value: unknown): unknown {
    if (parent !== path) this.#reads.delete(parent);
    const isKnown = [...this.#reads.keys()].some((known) => known === path || isInside(known, path));
    if (!isKnown) this.#reads.set(path, value);
    return this.record(path, value);
  }
}

const isInside = (path: string, outer: string) =>
  path.startsWith(outer) && /^[.[]/.test(path.slice(outer.length));

/** True if the fields of a value are recorded, and not the value as a whole. */
function isBranching(value: unknown): value is object {
  if (typeof value !== 'object' || value === null) return false;
  if (value instanceof Uint8Array || value instanceof Set) return false;
  if (!Array.isArray(value)) return true;
  return value.length > MAX_LISTED_NAMES || value.some((item) => typeof item === 'object' && item !== null);
}

/** A log entry is named by its log index, because a compacted log does not begin at index 1. */
function subscriptOf(list: readonly unknown[], name: string): string {
  const item = list[Number(name)] as { readonly index?: number; readonly term?: number } | undefined;
  const isEntry = typeof item === 'object' && typeof item?.index === 'number' && 'term' in item;
  return isEntry ? `[index ${item.index}]` : `[${name}]`;
}

const MAX_CHARACTERS = 60;
const MAX_NAMES = 12;

/** Formats a value that a guard has read, in a few characters. */
function shortText(value: unknown): string {
  if (value === undefined) return 'nothing';
  if (typeof value === 'string') return value === '' ? "''" : cut(value);
  if (typeof value !== 'object' || value === null) return String(value);
  if (value instanceof Uint8Array) return `${value.length} bytes`;
  if (value instanceof Map) return namesText([...value.keys()]);
  if (value instanceof Set) return namesText([...value]);
  if (Array.isArray(value)) return listText(value);
  const fields = Object.entries(value).map(([name, field]) => `${name}: ${shortText(field)}`);
  return cut(`{ ${fields.join(', ')} }`);
}

const cut = (text: string) =>
  text.length <= MAX_CHARACTERS ? text : `${text.slice(0, MAX_CHARACTERS - 1)}…`;

function namesText(names: readonly unknown[]): string {
  return names.length > MAX_NAMES ? `${names.length} of them` : `{${names.map(shortText).join(', ')}}`;
}

function listText(items: readonly unknown[]): string {
  const isLong = items.length > MAX_NAMES || items.some((item) => typeof item === 'object' && item !== null);
  if (!isLong) return `[${items.map(shortText).join(', ')}]`;
  return items.length === 1 ? '1 item' : `${items.length} items`;
}

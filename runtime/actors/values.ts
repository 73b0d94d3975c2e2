/** Encodes states, events and tasks as versioned JSON, with the common values that JSON lacks. */

import { types } from 'node:util';
import { ChartChangedError, NotDurableError } from './actor-errors.ts';
import { idIn } from './addresses.ts';

const FORMAT = 1;
const MAX_DEPTH = 100;
/** Escaping can double these sizes. A state with one message, or one task, must fit a result of 1 MiB. */
const MAX_BYTES = { state: 128 * 1024, event: 128 * 1024, task: 384 * 1024 };

/** Stands for an actor that is not in memory: another durable actor, or a child that was stopped. */
export class Reference {
  /** Empty for a child that was stopped. */
  readonly address: string;
  /** The ids that lead from the durable actor to one of its descendants. */
  readonly path: readonly string[];
  readonly id: string;

  constructor(address: string, path: readonly string[] = []) {
    this.address = address;
    this.path = path;
    this.id = path.at(-1) ?? idIn(address);
  }

  send(): never {
    throw new NotDurableError(
      `Cannot call send() on "${this.id}": the event would not be stored. Use the action sendTo or raise in a chart, and send() of openActors elsewhere.`,
    );
  }

  getSnapshot(): never {
    throw new NotDurableError(
      `Cannot call getSnapshot() on "${this.id}": it is not in this process. Pass its data in an event or in params.`,
    );
  }
}

/** Returns the reference for a running XState actor, and undefined for any other object. */
export type Locate = (value: object) => Reference | undefined;

/** Throws NotDurableError. `kind` selects the limit. */
export function encode(kind: keyof typeof MAX_BYTES, value: object, locate?: Locate): string {
  const text = JSON.stringify([FORMAT, pack(value, [], locate)]);
  const bytes = Buffer.byteLength(text);
  if (bytes <= MAX_BYTES[kind]) return text;
  throw new NotDurableError(
    `Cannot store the ${kind}: it has ${bytes} bytes, and the limit is ${MAX_BYTES[kind]}. Keep large data elsewhere, and only its key in the actor.`,
  );
}

/** Throws ChartChangedError. */
export function decode<Value>(text: string): Value {
  const [format, value] = JSON.parse(text);
  if (format === FORMAT) return (text.includes('"$":') ? unpack(value) : value) as Value;
  throw new ChartChangedError(
    `Cannot read an actor's data: it has format ${format}, and this process knows ${FORMAT}. Upgrade raftchart here.`,
  );
}

/** The prototype of a plain object has no prototype, in any realm. */
export const isPlain = (value: object): boolean =>
  Array.isArray(value) || Object.getPrototypeOf(Object.getPrototypeOf(value) ?? Object.prototype) === null;

const isScalar = (value: unknown) =>
  value === null || typeof value === 'string' || typeof value === 'boolean' || Number.isFinite(value);

/** The second test finds a DOMException, such as the error of a `fetch` that has timed out. */
const isError = (value: object): value is Error =>
  types.isNativeError(value) || ('stack' in value && 'message' in value && !isPlain(value));

/** The keys that lead to a value, for error messages. */
type Path = (string | number)[];

/** Below these keys, a property that is undefined differs from a missing one. Our own fields save room. */
const USER_DATA: Path = ['context', 'event', 'input', 'output', 'error', 'params'];

/** Returns JSON, in which the property `$` marks other values. */
function pack(value: unknown, path: Path, locate: Locate | undefined): unknown {
  if (isScalar(value)) return value;
  if (value === undefined || typeof value === 'number') return { $: 'literal', text: String(value) };
  if (typeof value !== 'object' || value === null) return refuse(path, `a ${typeof value}`);
  if (!isPlain(value)) return packInstance(value, path, locate);
  if (path.length > MAX_DEPTH) return refuse(path, `circular, or nested more than ${MAX_DEPTH} levels deep`);
  const isArray = Array.isArray(value);
  // Data from outside must not be able to pose as a reference, or to set a prototype.
  if (!isArray && (Object.hasOwn(value, '$') || Object.hasOwn(value, '__proto__'))) {
    const entries = Object.entries(value).map(([key, child]) => [key, pack(child, [...path, key], locate)]);
    return { $: 'object', entries };
  }
  const packed = (isArray ? [] : {}) as Record<string, unknown>;
  for (const key of isArray ? value.keys() : Object.keys(value)) {
    const child = (value as typeof packed)[key];
    if (child === undefined && !path.some((above) => USER_DATA.includes(above))) continue;
    path.push(key);
    packed[key] = pack(child, path, locate);
    path.pop();
  }
  return packed;
}

function packInstance(value: object, path: Path, locate: Locate | undefined): unknown {
  const reference = value instanceof Reference ? value : locate?.(value);
  if (reference !== undefined) return { $: 'actor', address: reference.address, path: reference.path };
  if (types.isDate(value)) return { $: 'date', unixMs: pack(value.getTime(), path, locate) };
  if (!isError(value)) return refuse(path, `an instance of ${value.constructor?.name}`);
  const entries = Object.entries(value).filter(([key, child]) => key !== 'stack' && isScalar(child));
  return { $: 'error', name: String(value.name), message: String(value.message), entries };
}

function refuse(path: Path, found: string): never {
  throw new NotDurableError(
    `Cannot store ${path.join('.').slice(0, 200)}: it is ${found}. Use JSON values, dates, errors and references to actors, and keep functions and clients in setup({ actions, actors }).`,
  );
}

type Packed =
  | { $: 'actor'; address: string; path: string[] }
  | { $: 'literal'; text: 'undefined' | 'NaN' | 'Infinity' | '-Infinity' }
  | { $: 'date'; unixMs: number }
  | { $: 'error'; name: string; message: string; entries: [string, unknown][] }
  | { $: 'object'; entries: [string, unknown][] };

/** Works in place. A reviver for `JSON.parse` would take several times as long. */
function unpack(value: Packed | null): unknown {
  if (typeof value !== 'object' || value === null) return value;
  for (const key of Object.keys(value)) Reflect.set(value, key, unpack(Reflect.get(value, key)));
  switch (value.$) {
    case 'actor':
      return new Reference(value.address, value.path);
    case 'literal':
      return value.text === 'undefined' ? undefined : Number(value.text);
    case 'date':
      return new Date(value.unixMs);
    case 'error':
      return Object.assign(new Error(value.message), { name: value.name }, Object.fromEntries(value.entries));
    case 'object':
      return Object.fromEntries(value.entries);
    default:
      return value;
  }
}

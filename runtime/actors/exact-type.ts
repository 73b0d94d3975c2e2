/**
 * The one list of the objects that are stored exactly. Beside them there are only references to actors,
 * snapshots, and errors, which `stored-errors.ts` stores in part.
 */

import { inspect, types } from 'node:util';
import { isPlain } from '../base/json-values.ts';
import { isRecord, prototypesOf } from './stored-classes.ts';

/** A subclass would lose its methods. Prototypes are counted, not compared, as each realm has its own. */
const isDirect = (value: object) => prototypesOf(value).length === 1;

/** The first that fits counts. A `record` is an instance of a class without methods. */
const TYPES = [
  ['array', (value) => Array.isArray(value) && isDirect(value)],
  ['object', (value) => !Array.isArray(value) && isPlain(value)],
  // The fake timers of test runners replace `Date` with a subclass.
  [
    'date',
    (value) => types.isDate(value) && (isDirect(value) || Object.getPrototypeOf(value) === Date.prototype),
  ],
  ['set', (value) => types.isSet(value) && isDirect(value)],
  ['map', (value) => types.isMap(value) && isDirect(value)],
  ['record', isRecord],
] as const satisfies readonly (readonly [string, (value: object) => boolean])[];

type StoredType = (typeof TYPES)[number][0];

/** `found` describes an object whose copy would behave differently. Its children are not checked. */
export function exactTypeOf(value: object): StoredType | { readonly found: string } {
  const type = TYPES.find(([, fits]) => fits(value))?.[0];
  if (type === undefined) return { found: `an instance of ${value.constructor?.name}` };
  const key = lostKeyOf(value, type);
  if (key === undefined) return type;
  const kind = type === 'object' || type === 'record' ? 'a getter, hidden or a symbol' : 'no element';
  return { found: `an object whose property ${String(key).slice(0, 100)} would be lost, as it is ${kind}` };
}

function lostKeyOf(value: object, type: StoredType): PropertyKey | undefined {
  const keys = Reflect.ownKeys(value);
  // The indexes come first, and then the other keys in the order of their creation.
  if (type === 'array') return keys[keys.lastIndexOf('length') + 1];
  if (type !== 'object' && type !== 'record') return keys.find((key) => key !== 'constructor');
  return keys.find((key) => {
    if (typeof key === 'symbol') return key !== inspect.custom;
    const descriptor = Object.getOwnPropertyDescriptor(value, key);
    // The copy of a plain object throws if a hidden property is read.
    return descriptor?.enumerable ? !('value' in descriptor) : type === 'record';
  });
}

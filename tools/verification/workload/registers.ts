/** Edge-case keys, grouped into registers. */

import { MAX_NAME_BYTES } from '../../../runtime/calls/store-keys.ts';
import type { SeededRandom } from '../../lib/seeded-random.ts';
import type { Label } from './store.ts';

/**
 * Keys that are only written together, with the same value. If such writes are atomic, the keys behave as one
 * register, whichever of them is read.
 */
export interface Register {
  readonly name: string;
  readonly keys: readonly string[];
  /** The keys, in groups that are always in one shard. */
  readonly inseparable: readonly (readonly string[])[];
  /** The value that a client last wrote or read. It may be stale. The next comparison expects it. */
  latest: Label;
}

export interface KeyShape {
  /** All keys start with it. */
  readonly prefix: string;
  /** Keys that are the same before this delimiter stay in one shard. */
  readonly delimiter: string;
  /** The number of families. Default: all. */
  readonly families?: number;
  /** What follows the delimiter in the keys of a register with several keys. */
  readonly endings: readonly string[];
  /** If true, a split may separate `user1` from `user1:cart`, which then cannot change together. */
  readonly splitsByRange: boolean;
}

/**
 * Key prefixes, called families. Many are themselves prefixes of later families, whose next character sorts
 * close to a delimiter. UTF-8 and UTF-16 order the last two differently.
 */
const FAMILIES = ['', 'user', 'user1', 'user10', 'user1;', 'é', 'é\0', 'é!', 'éé', '\uffff', '😀'];

/**
 * Each family has two registers: one with a single key, and one with several. In the latter, one key is often
 * the bare family name, without the delimiter.
 */
export function drawRegisters(random: SeededRandom, shape: KeyShape): readonly Register[] {
  const { families = FAMILIES.length } = shape;
  const first = random.between(0, FAMILIES.length - families);
  return FAMILIES.slice(first, first + families).flatMap((family) => {
    const bare = shape.prefix + family;
    const prefix = bare + shape.delimiter;
    const keys = shape.endings.map((ending) => prefix + ending);
    const single = registerOf(random.pick([prefix, `${prefix}one`, longestKey(prefix)]));
    if (bare === '' || random.chance(0.3)) return [registerOf(...keys), single];
    const others = keys.slice(1);
    const several = registerOf(bare, ...others);
    return [shape.splitsByRange ? { ...several, inseparable: [[bare], others] } : several, single];
  });
}

export function registerOf(...keys: readonly string[]): Register {
  return { name: keys[0] as string, keys, inseparable: [keys], latest: null };
}

export const longestKey = (prefix: string): string =>
  prefix + 'z'.repeat(MAX_NAME_BYTES - Buffer.byteLength(prefix));

export const numbered = (prefix: string, count: number): readonly string[] =>
  Array.from({ length: count }, (_, at) => `${prefix}${at}`);

export const drawKey = (random: SeededRandom, registers: readonly Register[]): string =>
  random.pick(random.pick(registers).keys);

/** Returns a range between two of the keys. */
export function drawRange(random: SeededRandom, registers: readonly Register[]) {
  const [from = '', to = ''] = [drawKey(random, registers), drawKey(random, registers)].sort(compareKeys);
  return { from, to };
}

/** Compares keys by their UTF-8 bytes, which is the order of a scan. */
export const compareKeys = (one: string, other: string): number =>
  Buffer.compare(Buffer.from(one), Buffer.from(other));

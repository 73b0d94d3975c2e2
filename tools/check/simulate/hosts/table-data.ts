/** Edge-case keys, and values of all sizes, for the clients of the table. */

import { defaultRequestLimits } from '../../../../runtime/raft/requests/request-limits.ts';
import { MAX_NAME_BYTES } from '../../../../runtime/shared/store-keys.ts';
import type { TableChange } from '../../../../runtime/tables/table-data.ts';
import type { SeededRandom } from '../../../lib/seeded-random.ts';
import type { TablePlan } from './hosts-plan.ts';

/** The documented limits of a call. */
export const MAX_CALL_BYTES = defaultRequestLimits.maxRequestBytes;
export const MAX_CHANGES = 127;
/** An upper bound for the encoding overhead, counted once per call and once per change. */
const ENVELOPE_BYTES = 256;

/**
 * Key prefixes, called families. Many are themselves prefixes of later families, whose next character sorts
 * close to a delimiter. UTF-8 and UTF-16 order the last two differently.
 */
const families = ['', 'user', 'user1', 'user10', 'user1;', 'é', 'é\0', 'é!', 'éé', '\uffff', '😀'];

export const invalidKeys = ['', '\ud800', 'é'.repeat(MAX_NAME_BYTES / 2 + 1)];

/**
 * A set of keys that the linearizability check treats as one register. They always have the same value,
 * because each call changes all of them.
 */
export interface Register {
  readonly name: string;
  readonly keys: readonly string[];
  /** The keys, in groups that are always in one shard. */
  readonly inseparable: readonly (readonly string[])[];
  /** The value that a client last wrote or read. The next `compareAndSet` expects it. */
  latest: string | undefined;
}

export function registerOf(...keys: readonly string[]): Register {
  return { name: keys[0] as string, keys, inseparable: [keys], latest: undefined };
}

/**
 * Each family has two registers: one with a single key, and one with several. In the latter, one key is often
 * the bare family name, without the delimiter.
 */
export function drawRegisters(random: SeededRandom, plan: TablePlan): readonly Register[] {
  const first = random.between(0, families.length - plan.families);
  return families.slice(first, first + plan.families).flatMap((family) => {
    const prefix = `${family}${plan.options.keepTogether}`;
    const longest = prefix + 'z'.repeat(MAX_NAME_BYTES - Buffer.byteLength(prefix));
    const numbered = Array.from({ length: plan.width }, (_, at) => `${prefix}cart${at}`);
    const single = registerOf(random.pick([prefix, `${prefix}one`, longest]));
    if (family === '' || random.chance(0.3)) return [registerOf(...numbered), single];
    const others = numbered.slice(1);
    const several = registerOf(family, ...others);
    return [
      plan.options.splitBy === 'range' ? { ...several, inseparable: [[family], others] } : several,
      single,
    ];
  });
}

/** The order in which `entries` returns keys. */
export function compareKeys(one: string, other: string): number {
  return Buffer.compare(Buffer.from(one), Buffer.from(other));
}

/** Generates distinct values. Each starts with a number that represents it in the history. */
export class Values {
  readonly #lengths = new Map<number, number>();

  /** Returns a value of at least `length` characters. */
  make(number: number, length: number): string {
    const value = `${number} `.padEnd(length, 'x');
    this.#lengths.set(number, value.length);
    return value;
  }

  /** NaN if no client generated this value. */
  numberOf(value: string | undefined): number | null {
    if (value === undefined) return null;
    const number = Number.parseInt(value, 10);
    return value === `${number} `.padEnd(this.#lengths.get(number) ?? 0, 'x') ? number : Number.NaN;
  }
}

/**
 * Whether a call is within the documented limits. `near` means that this depends on its encoding or on the
 * shard boundaries, so it may either succeed or be rejected.
 */
export type Fit = 'within' | 'near' | 'beyond';

export function fitOf({ inseparable }: Register, changes: readonly TableChange<string>[]): Fit {
  if (changes.length > MAX_CHANGES || changes.some(({ key }) => invalidKeys.includes(key))) return 'beyond';
  let [minBytes, maxBytes] = [0, ENVELOPE_BYTES];
  for (const { key, value = '', expected = '' } of changes) {
    minBytes += Buffer.byteLength(key) + value.length + expected.length;
    maxBytes += 2 * Buffer.byteLength(key) + value.length + expected.length + ENVELOPE_BYTES;
  }
  if (minBytes > MAX_CALL_BYTES) return 'beyond';
  return maxBytes > MAX_CALL_BYTES || inseparable.length > 1 ? 'near' : 'within';
}

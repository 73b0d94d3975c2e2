/** The keys of one round of the clients. */

import type { SeededRandom } from '../../../lib/seeded-random.ts';
import type { Guarantees } from './store.ts';

/**
 * Keys that are only written together, with the same value. If such writes are atomic, the keys behave as one
 * register, whichever of them is read. Its name in the history is the first key.
 */
export type Register = readonly [string, ...string[]];

/** Keys with the same prefix before this delimiter stay in one shard. */
export const DELIMITER = ':';

/**
 * Names that are prefixes of each other, continued by characters that sort before and after the delimiter.
 * The last two sort differently in UTF-8 than in JavaScript's UTF-16.
 */
const NAMES = ['user', 'user1', 'user1!', 'user10', 'user1;', 'üser', '\uffee', '😀'];
const ENDINGS = ['', ':', ':\0', ':cart', ':cart:ü'];
const BURST_KEYS = 48;
const LONG_KEY_BYTES = 1024;

export function registersOf(round: number, limits: Guarantees, random: SeededRandom) {
  const prefix = `${round}/`;
  const edgeCases = NAMES.flatMap((name): Register[] => {
    const keys = ENDINGS.map((ending) => prefix + name + ending);
    const [alone] = keys.splice(random.below(keys.length), 1);
    return [[alone as string], keys as unknown as Register];
  });
  const longest: Register = [`${prefix}long`.padEnd(limits.keyBytes?.accepted ?? LONG_KEY_BYTES, '-')];
  const widest = numberedKeys(`${prefix}wide`, limits.keysPerChange.accepted);
  return {
    usual: [...edgeCases, longest, widest],
    /**
     * The keys for bursts of large values. They are in one shard, and lie outside the range of the `usual`
     * keys, so that a scan between two usual keys stays small.
     */
    burst: numberedKeys(`${prefix}burst`, BURST_KEYS).map((key): Register => [key]),
  };
}

/**
 * True if the keys are always in one shard. A split may separate `user1` from `user1:cart`, and a table then
 * refuses to change them together.
 */
export const staysTogether = (keys: Register): boolean =>
  keys.length === 1 || keys.every((key) => key.includes(DELIMITER));

export function numberedKeys(name: string, count: number): Register {
  return Array.from({ length: count }, (_, at) => `${name}${DELIMITER}${at}`) as unknown as Register;
}

/** Compares keys by their UTF-8 bytes. */
export const compareKeys = (one: string, other: string): number =>
  Buffer.compare(Buffer.from(one), Buffer.from(other));

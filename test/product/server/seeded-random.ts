/** Random choices that can be reproduced from a printed seed. */

import { SeededRandom } from '../../../tools/lib/seeded-random.ts';

/** Returns an integer from 0 to `count - 1` at each call. */
export type Choose = (count: number) => number;

export function seededRandom(seed: number): Choose {
  const random = new SeededRandom(seed);
  return (count) => random.below(count);
}

export function oneOf<Item>(items: readonly Item[], choose: Choose): Item {
  const item = items[choose(items.length)];
  if (item === undefined) throw new Error('There is nothing to choose from.');
  return item;
}

/**
 * PROCESS_SEED reproduces a run as far as real processes allow: which servers are killed, and after how many
 * puts.
 */
export function printedSeed(what: string, tier: 'system' | 'long' = 'system'): number {
  const seed = Number(process.env.PROCESS_SEED ?? Math.floor(Math.random() * 2 ** 31));
  console.info(
    `${what}: PROCESS_SEED=${seed} npm run test:${tier} -- test/product/server test/tools/verification/torture`,
  );
  return seed;
}

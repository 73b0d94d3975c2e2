import { describe, it } from 'vitest';
import { HUNG_MS } from '../../../product/server/eventually.ts';
import { oneOf, printedSeed, seededRandom } from '../../../product/server/seeded-random.ts';
import { expectSafeRounds } from './fault-rounds.ts';

describe('three servers', () => {
  // Each round has its own deadline to detect a hang. On a busy machine, together they exceed a test's
  // timeout.
  it('lose or duplicate no acknowledged write in 30 kills under load', {
    timeout: 8 * HUNG_MS,
  }, async () => {
    const seed = printedSeed('30 kills', 'long');
    const choose = seededRandom(seed);
    const choices = ['leader', 'leader', 'follower', 'follower', 'all'] as const;

    await expectSafeRounds(
      'kill',
      Array.from({ length: 30 }, () => oneOf(choices, choose)),
      seed,
    );
  });
});

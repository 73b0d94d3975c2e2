import { describe, expect, it } from 'vitest';
import { repository } from '../../../../tools/build/repository.ts';
import { HUNG_MS } from '../../../product/server/eventually.ts';
import { oneOf, printedSeed, seededRandom } from '../../../product/server/seeded-random.ts';
import { TestProcess } from '../../../setup/test-process.ts';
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

it('npm run torture -- --minutes 4 finds no violation', { timeout: 12 * HUNG_MS }, async () => {
  const seed = printedSeed('minutes 4', 'long');
  const words = ['dist/tools/verification/torture/main.js', '--minutes', '4', '--seed', `${seed}`];
  const run = new TestProcess([process.execPath, ...words], { cwd: repository, killSignal: 'SIGINT' });

  const { code } = await run.ended;

  expect(code, run.output).toBe(0);
});

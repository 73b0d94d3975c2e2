/**
 * Seeds on which the unedited product fails, each with its cause. A change of the runtime may give a seed
 * another run. So if one passes, find a new seed for its cause, unless that has been repaired.
 */

import { expect, it } from 'vitest';
import { runFlags } from './run-flags.ts';

const ADVICE =
  'If the cause is repaired, expect this seed to pass. Otherwise find another seed that shows it';

it.each([
  ['--slow --seed 5015', 'a lock expires while its member receives a snapshot', 'lock', /lost its lock/],
  [
    '--slow --seed 9090',
    'votes wait behind a snapshot, so a second election follows',
    'transfer',
    /No successor/,
  ],
  [
    '--slow --seed 2003',
    'writes time out at a member that needs over 20 s for a snapshot',
    'import',
    /did not catch up with the leader before the deadline/,
  ],
])('npm run simulate -- --runs 1 %s still fails: %s', async (flags, _cause, id, seen) => {
  const { failure } = await runFlags(flags);

  expect(failure, ADVICE).toMatchObject({ id, seen: expect.stringMatching(seen) });
});

it.each([
  ['--deploys --seed 2023', 'a founder is removed before the cluster has its id'],
  ['--tables --ticks 12000 --seed 10', 'a joining host learns the id before a founder does'],
])('npm run simulate -- --runs 1 %s reports no other history: %s', async (flags) => {
  expect((await runFlags(flags)).failure).toBeNull();
});

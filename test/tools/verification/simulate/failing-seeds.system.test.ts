/**
 * Seeds on which the unedited product fails, each with its cause. A change of the runtime may give a seed
 * another run. So if one passes, find a new seed for its cause, unless that has been repaired.
 */

import { expect, it } from 'vitest';
import { editHostSimulator } from '../../../../tools/verification/bugs/edited-simulator.ts';
import type { KnownBug } from '../../../../tools/verification/bugs/known-bug.ts';
import { drawHostsPlan } from '../../../../tools/verification/simulate/hosts/hosts-plan.ts';
import { runFlags } from './run-flags.ts';

const ADVICE =
  'If the cause is repaired, expect this seed to pass. Otherwise find another seed that shows it';
const OTHER_HISTORY = /refuse each other.* has a history without an id/;

it.each([
  [
    '--slow --seed 2003',
    'writes time out at a member that needs over 20 s for a snapshot',
    'import',
    /did not catch up with the leader before the deadline/,
  ],
  [
    '--deploys --seed 2023',
    'a founder that is removed before the cluster has its id is reported as of another history',
    'problem',
    OTHER_HISTORY,
  ],
  [
    '--tables --ticks 12000 --seed 10',
    'a joining host learns the id before a founder does, and reports that one as of another history',
    'problem',
    OTHER_HISTORY,
  ],
])('npm run simulate -- --runs 1 %s still fails: %s', async (flags, _cause, id, seen) => {
  const { failure } = await runFlags(flags);

  expect(failure, ADVICE).toMatchObject({ id, seen: expect.stringMatching(seen) });
});

const path = 'tools/verification/simulate/slow/slow-run.ts';
const endOfImport = 'writers.missing() ?? recovery.missingWork());';

/** It edits only the simulator. */
const failureAfterImport: KnownBug = {
  id: 'failure-after-import',
  name: 'the leader fails after an import',
  why: 'A run of --slow has only one of the two.',
  changes: [
    { path, from: "if (this.#plan.ending !== 'import') return await this.#replaceLeader();", to: '' },
    {
      path,
      from: endOfImport,
      to: `${endOfImport} if (world.failure === null) await this.#replaceLeader();`,
    },
  ],
};

it.each([
  [58, 'the transfer from a hung disk is late, probably because of large snapshots', 'transfer'],
  [72, 'the takeover after a kill is late, probably because of large snapshots', 'takeover'],
  [80, 'a group that has quiesced while its heartbeats were delayed elects when it wakes', 'deposed'],
])(
  "with an import before the leader's failure, seed %i of --slow still fails: %s",
  async (seed, _cause, id) => {
    const { simulateHosts } = await editHostSimulator(failureAfterImport);

    const { failure } = await simulateHosts(drawHostsPlan(seed, 30_000, { slow: true }));

    expect(failure, ADVICE).toMatchObject({ id });
  },
);

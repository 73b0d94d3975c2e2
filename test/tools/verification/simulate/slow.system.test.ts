/** The simulator's checks of slow links, and of hints that a peer is gone. */

import { expect, it } from 'vitest';
import { editHostSimulator, editSimulator } from '../../../../tools/verification/bugs/edited-simulator.ts';
import type { KnownBug } from '../../../../tools/verification/bugs/known-bug.ts';
import { drawHostsPlan } from '../../../../tools/verification/simulate/hosts/hosts-plan.ts';
import { drawPlan } from '../../../../tools/verification/simulate/plan.ts';
import { simulate } from '../../../../tools/verification/simulate/simulation.ts';
import { firstFailure } from './first-failure.ts';
import { runFlags } from './run-flags.ts';

const noBug: KnownBug = { id: 'none', name: 'no bug', why: '', changes: [] };

it('a wrong hint that the leader is gone must not end its lease (thesis §6.4.1)', async () => {
  const ticks = 2500;
  // Seed 5 is the first one that finds this bug.
  const seeds = Array.from({ length: 300 }, (_, at) => at + 5).filter((seed) => {
    const { transport, leaseReads } = drawPlan(seed, ticks);
    return transport.hints && leaseReads !== null;
  });
  const from = 'return leaseLimits !== null &&';
  const changes = [{ path: 'spec/rules/takeover.ts', from, to: 'return false &&' }];
  const { simulate: run } = await editSimulator({ ...noBug, id: 'hint-ends-a-lease', changes });

  const { outcome } = await firstFailure(seeds, { ticks, run });

  expect(outcome?.failure?.id).toBe('lease');
  expect((await simulate(drawPlan(outcome?.seed as number, ticks))).failure).toBeNull();
});

it('a read at a follower misses its deadline if the read index waits behind data', async () => {
  const changes = [{ path: 'spec/rules/express.ts', from: '<= MAX_EXPRESS_PAYLOAD_BYTES', to: '=== 0' }];
  const { simulateHosts } = await editHostSimulator({ ...noBug, id: 'responses-wait-behind-data', changes });

  const { failure } = await simulateHosts(drawHostsPlan(4, 30_000, { slow: true }));

  expect(failure?.id).toBe('read');
});

it.each([
  ['whose disk hangs', 58],
  ['that is killed', 72],
  ['whose disk becomes slow', 80],
])('a leader %s after an import is replaced in time (seed %i)', async (_, seed) => {
  const { failure } = await runFlags(`--slow --seed ${seed}`);

  expect(failure).toBeNull();
});

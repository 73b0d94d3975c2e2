/** Backups under load in the simulator, and the clusters that are restored from them. */

import { describe, expect, it } from 'vitest';
import { bugsOfMode } from '../../../../tools/verification/bugs/all-bugs.ts';
import { editHostSimulator } from '../../../../tools/verification/bugs/edited-simulator.ts';
import type { KnownBug } from '../../../../tools/verification/bugs/known-bug.ts';
import { readCommandLine, replayLine } from '../../../../tools/verification/simulate/command-line.ts';
import { drawHostsPlan } from '../../../../tools/verification/simulate/hosts/hosts-plan.ts';
import { runThatFinds, uneditedHostSimulator } from './recorded-seeds.ts';

const TICKS = 3000;
const SEEDS = 50;
const noBug: KnownBug = { id: 'none', name: 'no bug', why: '', changes: [] };

async function nodesWith(bug: KnownBug, seed: number) {
  const line = replayLine(seed, TICKS, { deploys: true, restore: true }, null);
  const { ticks, limits } = readCommandLine(line.split(' ').slice(4));
  return await (await editHostSimulator(bug)).simulateHosts(drawHostsPlan(seed, ticks, limits));
}

describe('restored nodes pass a seed in which the simulator finds the bug', () => {
  it.each([...bugsOfMode('restore')])('%s', async (_, bug) => {
    const { seed } = await runThatFinds(bug, SEEDS, (one) => nodesWith(bug, one));

    expect((await nodesWith(noBug, seed)).failure, `seed ${seed}`).toBeNull();
  });
});

it('restored hosts pass a seed in which the simulator finds a table that the backup has skipped', async () => {
  const plan = drawHostsPlan(1, TICKS, { hosts: 'tables', restore: true, servers: 3, clients: 2 });
  const skipsTables = {
    ...noBug,
    changes: [
      { path: 'runtime/node/backup/back-up.ts', from: 'access } of namedTables)', to: 'access } of [])' },
    ],
  };

  const broken = await (await editHostSimulator(skipsTables)).simulateHosts(plan);
  const shipped = await (await uneditedHostSimulator()).simulateHosts(plan);

  expect(broken.failure?.id).toBe('restored table');
  expect(shipped.failure).toBeNull();
});

/** A cluster grows from one server to seven and shrinks back, while clients write to all of them (§6). */

import { beforeEach, expect, it } from 'vitest';
import { CheckedLoad } from './checked-load.ts';
import { ProcessCluster } from './process-cluster.ts';

const names = ['a', 'b', 'c', 'd', 'e', 'f', 'g'];
const putsPerStep = 20;

let cluster: ProcessCluster;
beforeEach(async () => {
  cluster = await ProcessCluster.prepare(names);
});

async function growToSeven(load: CheckedLoad): Promise<void> {
  for (const [position, name] of names.entries()) {
    if (position === 0) continue;
    const at = names[position - 1] as string;
    await cluster.grow(name, at, names.slice(0, position + 1));
    await load.awaitPuts(putsPerStep);
  }
}

/** Removes the leader repeatedly. Returns the remaining server. */
async function shrinkToOne(load: CheckedLoad): Promise<string> {
  let left = names;
  while (left.length > 1) {
    const leader = await cluster.leaderByStatus();
    const [other = ''] = left.filter((name) => name !== leader);
    await cluster.remove(await cluster.idOf(leader, other), other);
    expect(await cluster.server(leader).ended).toMatchObject({ code: 3, signal: null });
    expect(cluster.server(leader).output).toContain('has been removed from the cluster and stops');
    left = left.filter((name) => name !== leader);
    await load.awaitPuts(putsPerStep);
  }
  return left[0] as string;
}

it('a cluster grows from one server to seven and shrinks back, and loses nothing acknowledged', async () => {
  await cluster.launch('a', 'new', ['a']).listening();
  const load = new CheckedLoad(cluster, names, { maxThinkMs: 200 });

  await growToSeven(load);
  expect(await cluster.members('g')).toHaveLength(7);
  const last = await shrinkToOne(load);
  await load.stop();

  expect(await cluster.members(last)).toHaveLength(1);
  await load.expectIntactAt([last]);
});

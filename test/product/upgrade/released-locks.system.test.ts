/** Shared locks wait for no cluster version, so they must work beside a member that does not know them. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import fc from 'fast-check';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import type * as Library from '../../../runtime/entry-points/raftchart.ts';
import { buildReleasedProgram } from '../../../tools/verification/torture/released-program.ts';
import { anyScript, checkScript } from '../../runtime/member/locks/lock-scripts.ts';
import { NodeCluster } from '../../runtime/raft/node-cluster.ts';
import { releasedSource } from './released-source.ts';

const directory = mkdtempSync(join(tmpdir(), 'raftchart-released-'));
let released: typeof Library;

beforeAll(async () => {
  released = await import(await buildReleasedProgram(releasedSource, directory, 'runtime/index.ts'));
});
afterAll(() => rmSync(directory, { recursive: true, force: true }));

/** n3 runs commit 81d82b8. */
async function mixedCluster(leader: string): Promise<NodeCluster> {
  const cluster = new NodeCluster(3);
  onTestFinished(() => cluster.stop());
  for (const id of ['n1', 'n2']) await cluster.startNode(id);
  const node = new released.RaftNode({
    id: 'n3',
    voters: ['n1', 'n2', 'n3'],
    storage: new released.MemoryStorage(),
    transport: cluster.network.join('n3'),
    clock: cluster.clock,
    random: () => 0.5,
    stateMachine: { apply: (command) => command, query: (query) => query },
  });
  cluster.nodes.set('n3', node);
  await node.start();
  await cluster.elect(leader);
  return cluster;
}

it.each([
  ['a follower', 'n1'],
  ['the leader', 'n3'],
])('locks are granted in the same way if %s runs commit 81d82b8', async (_, leader) => {
  const property = fc.asyncProperty(anyScript, async (script) => {
    await checkScript(await mixedCluster(leader), script, ['n3']);
  });

  await fc.assert(property, { numRuns: 25 });
});

it('a leader that runs commit 81d82b8 keeps a shared request while it is renewed, and then expires it', async () => {
  const cluster = await mixedCluster('n3');
  const pass = async (milliseconds: number) => {
    for (let passed = 0; passed < milliseconds; passed += 10) await cluster.advance(10);
  };
  const started: string[] = [];
  const jobOf = (id: string) => () => new Promise(() => started.push(id));
  void cluster.node('n1').locks.request('a', { mode: 'shared', ttlMs: 2000 }, jobOf('n1'));
  await pass(200);
  void cluster.node('n3').locks.request('a', jobOf('n3'));

  await pass(5000);
  const whileRenewed = [...started];
  await cluster.node('n1').stop();
  await pass(2500);

  expect([whileRenewed, started]).toEqual([['n1'], ['n1', 'n3']]);
});

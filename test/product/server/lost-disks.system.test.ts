/** Servers that come back with an empty directory, or with an older copy of theirs. */

import { cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { LostDataError } from '../../../runtime/entry-points/node.ts';
import type { RaftNode } from '../../../runtime/member/raft-node.ts';
import { eventually, pollPause } from './eventually.ts';
import { OpenedNodes, proposeOnce, readText, withoutTimeouts } from './opened-nodes.ts';
import { ProcessCluster } from './process-cluster.ts';

const isLeader = (node: RaftNode) => node.status().role.startsWith('leader');

interface Trio {
  readonly cluster: OpenedNodes;
  readonly leader: RaftNode;
  readonly followers: readonly [RaftNode, RaftNode];
}

/**
 * Three servers with one acknowledged command, which all of them have applied. The leader stays in its term:
 * only the first follower has an election timeout, and the others deny its pre-votes.
 */
async function openTrio(): Promise<Trio> {
  const cluster = await OpenedNodes.prepare(['n1', 'n2', 'n3']);
  const nodes = await Promise.all([
    cluster.open('n1'),
    cluster.open('n2', withoutTimeouts),
    cluster.open('n3', withoutTimeouts),
  ]);
  const [one, leader, other] = nodes;
  // A transfer fails while n1 is not the leader, or if it takes longer than an election timeout.
  for (; !isLeader(leader); await pollPause()) await one.transferLeadership(leader.id).catch(() => undefined);
  await proposeOnce(leader, 'first');
  await eventually('all have the command', () =>
    nodes.every((node) => node.status().lastApplied >= leader.status().commitIndex),
  );
  await eventually('all are connected', () =>
    nodes.every((node) => nodes.every((other) => node === other || node.isReachable(other.id))),
  );
  return { cluster, leader, followers: [one, other] };
}

/** Opens the server, and returns the reason why it stops itself. */
async function lossOf(cluster: OpenedNodes, id: string): Promise<LostDataError> {
  const causes: unknown[] = [];
  const node = await cluster.open(id, { onFailure: ({ cause }) => void causes.push(cause) });
  const cause = await eventually('the server stops', () => causes[0]);
  await node.stop();
  expect(cause).toBeInstanceOf(LostDataError);
  return cause as LostDataError;
}

describe('a server that has lost its disk', () => {
  it('is rejected by a server that missed what it had acknowledged, so no command is lost', async () => {
    const { cluster, leader, followers } = await openTrio();
    const [recreated, behind] = followers;
    await behind.stop();
    await proposeOnce(leader, 'second');
    await Promise.all([recreated.stop(), leader.stop()]);
    rmSync(cluster.directoryOf(recreated.id), { recursive: true });
    // All have stopped, so these two need not wait out their long election timeouts.
    for (const { id } of [leader, behind]) rmSync(join(cluster.directoryOf(id), 'promises.json'));

    const reopened = await cluster.open(behind.id);
    const { loss, message } = await lossOf(cluster, recreated.id);

    expect(loss).toBe('everything');
    expect(message).toMatch(`according to ${behind.id}, ${recreated.id} had another data directory`);
    expect(message).toMatch('add this server under a new id');
    await cluster.open(leader.id);
    expect(await readText(reopened)).toBe('first second');
  });

  it('is rejected again after a restart, and joins under a new id', async () => {
    const { cluster, leader, followers } = await openTrio();
    const [lost] = followers;
    await lost.stop();
    rmSync(cluster.directoryOf(lost.id), { recursive: true });
    await lossOf(cluster, lost.id);

    expect((await lossOf(cluster, lost.id)).loss).toBe('everything');

    const address = cluster.peers[lost.id] as string;
    await leader.reconfigure([
      { kind: 'remove', id: lost.id },
      { kind: 'addFutureVoter', id: 'n4', address },
    ]);
    const peers = { ...cluster.peers, n4: address };
    const joined = await cluster.open('n4', { peers, joinExisting: true });
    expect(await readText(joined)).toBe('first');
  });
});

describe('a server with an older copy of its directory', () => {
  it('is rejected because its latest start is not recorded in it', async () => {
    const { cluster, leader, followers } = await openTrio();
    const [restored, other] = followers;
    const directory = cluster.directoryOf(restored.id);
    await restored.stop();
    cpSync(directory, `${directory}.copy`, { recursive: true });
    const restarted = await cluster.open(restored.id);
    await eventually('the others have seen the start', () =>
      [leader, other].every(({ id }) => restarted.isReachable(id)),
    );
    await restarted.stop();
    rmSync(directory, { recursive: true });
    cpSync(`${directory}.copy`, directory, { recursive: true });

    expect(await lossOf(cluster, restored.id)).toMatchObject({
      loss: 'start',
      message: expect.stringContaining('an older copy of its data directory, from before its latest start'),
    });
  });

  it('is rejected by the leader because it lacks entries that it has acknowledged', async () => {
    const { cluster, leader, followers } = await openTrio();
    const [restored] = followers;
    const directory = cluster.directoryOf(restored.id);
    // The copy records the latest start, as if it had been made while the server was running.
    await restored.stop();
    cpSync(directory, `${directory}.copy`, { recursive: true });
    const restarted = await cluster.open(restored.id);
    await proposeOnce(leader, 'second');
    await eventually('the leader knows that the restored server has it', () => {
      const { followers: progress, commitIndex } = leader.status();
      return (
        progress[restored.id]?.matchIndex === commitIndex && restarted.status().lastApplied === commitIndex
      );
    });
    await restarted.stop();
    const starts = readFileSync(join(directory, 'disks.json'));
    rmSync(directory, { recursive: true });
    cpSync(`${directory}.copy`, directory, { recursive: true });
    writeFileSync(join(directory, 'disks.json'), starts);

    expect((await lossOf(cluster, restored.id)).loss).toBe('entries');
  });
});

describe('`raftchart serve` with an older copy of its directory', () => {
  it('exits with code 1, and names the commands to recover', async () => {
    const cluster = await ProcessCluster.prepare();
    await cluster.start();
    await cluster.leader();
    const directory = cluster.dataDirOf('n2');
    await cluster.kill('n2');
    cpSync(directory, `${directory}.copy`, { recursive: true });
    await cluster.start(['n2']);
    await cluster.leader();
    await cluster.kill('n2');
    rmSync(directory, { recursive: true });
    cpSync(`${directory}.copy`, directory, { recursive: true });

    const restored = cluster.launch('n2');

    expect(await restored.ended).toMatchObject({ code: 1 });
    expect(restored.output).toMatch(/Cannot run n2 with .*: according to n[13], n2 has an older copy/);
    expect(restored.output).toContain('etcdctl member add');
  });
});

describe('a server that has lost nothing', () => {
  it('is admitted after a restart, also if its directory has moved', async () => {
    const cluster = await OpenedNodes.prepare(['n1', 'n2', 'n3']);
    const [node] = await Promise.all([cluster.open('n3'), cluster.open('n1'), cluster.open('n2')]);
    await proposeOnce(node, 'first');

    await node.stop();
    const moved = `${cluster.directoryOf('n3')}-moved`;
    cpSync(cluster.directoryOf('n3'), moved, { recursive: true });
    expect(await readText(await cluster.open('n3', { dataDir: moved }))).toBe('first');
  });
});

/** An application forces a new cluster from the only surviving server (`forceNewCluster`). */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { NodeId } from '../../../generated/vocabulary.ts';
import type { RaftNode } from '../../../runtime/member/raft-node.ts';
import { HAS_BEGUN } from '../../../runtime/node/transport/greetings.ts';
import { encodePeerQuery } from '../../../runtime/server/api/peers/peer-queries.ts';
import { eventually } from './eventually.ts';
import { OpenedNodes, proposeOnce, readText, reconfigureUntil } from './opened-nodes.ts';

/** Three servers that have applied one command, and were stopped. */
async function stoppedTrio(): Promise<OpenedNodes> {
  const cluster = await OpenedNodes.prepare(['n1', 'n2', 'n3', 'n4', 'n5']);
  const nodes = await Promise.all(['n1', 'n2', 'n3'].map((id) => openOne(cluster, id)));
  await proposeOnce(nodes[0] as RaftNode, 'first');
  for (const node of nodes) await readText(node);
  await Promise.all(nodes.map((node) => node.stop()));
  return cluster;
}

/** The peers are those of the first cluster, and the server itself. */
function openOne(cluster: OpenedNodes, id: string, options: Parameters<OpenedNodes['open']>[1] = {}) {
  const listed = Object.entries(cluster.peers).filter(([peer]) => peer === id || peer <= 'n3');
  return cluster.open(id, { peers: Object.fromEntries(listed), ...options });
}

/** Adds n4 and n5 as voters to the running servers. */
async function join4And5(cluster: OpenedNodes, running: readonly RaftNode[]): Promise<readonly RaftNode[]> {
  const joined: RaftNode[] = [];
  for (const id of ['n4', 'n5']) {
    const change = { kind: 'addFutureVoter', id, address: cluster.peers[id] as string } as const;
    await reconfigureUntil(running, change, ({ addresses }) => addresses.some((each) => each.id === id));
    joined.push(await openOne(cluster, id, { joinExisting: true }));
    await eventually(`${id} votes`, () =>
      running.some((node) => node.status().committedConfiguration.voters.includes(id as NodeId)),
    );
  }
  return joined;
}

const membersOf = (node: RaftNode): readonly string[] =>
  node.status().configuration.addresses.map(({ id }) => id);

describe('a forced new cluster', () => {
  it('has all commands, grows again, and needs no option at later starts', async () => {
    const cluster = await stoppedTrio();

    const forced = await openOne(cluster, 'n1', { forceNewCluster: true });
    expect(await readText(forced)).toBe('first');
    expect(membersOf(forced)).toEqual(['n1']);
    await proposeOnce(forced, 'second');
    await forced.stop();

    const again = await openOne(cluster, 'n1');
    const [fourth, fifth] = await join4And5(cluster, [again]);
    await again.stop();
    await proposeOnce(fourth as RaftNode, 'third');
    expect(await readText(fifth as RaftNode)).toBe('first second third');
  });

  it('rejects the abandoned servers, even if they elect a leader', async () => {
    const cluster = await stoppedTrio();
    const forced = await openOne(cluster, 'n1', { forceNewCluster: true });
    await proposeOnce(forced, 'second');
    await forced.stop();
    const problems: string[] = [];
    const onProblem = ({ kind }: { readonly kind: string }) => void problems.push(kind);

    const former = await Promise.all(['n2', 'n3'].map((id) => openOne(cluster, id, { onProblem })));
    await proposeOnce(former[0] as RaftNode, 'other');
    const again = await openOne(cluster, 'n1');
    await eventually('the former members are refused', () => problems.includes('otherFounders'));

    expect(await readText(again)).toBe('first second');
    expect(membersOf(again)).toEqual(['n1']);
  });

  it('also rejects former members that had joined later', async () => {
    const cluster = await stoppedTrio();
    const nodes = await Promise.all(['n1', 'n2', 'n3'].map((id) => openOne(cluster, id)));
    await proposeOnce(nodes[0] as RaftNode, 'second');
    const joined = await join4And5(cluster, nodes);
    await eventually('n1 knows them', () => membersOf(nodes[0] as RaftNode).length === 5);
    await Promise.all([...nodes, ...joined].map((node) => node.stop()));

    const forced = await openOne(cluster, 'n1', { forceNewCluster: true });
    await proposeOnce(forced, 'third');
    const problems: string[] = [];
    await openOne(cluster, 'n5', { onProblem: ({ kind }) => void problems.push(kind) });
    await eventually('n5 is refused', () => problems.includes('otherFounders'));

    expect(await readText(forced)).toBe('first second third');
  });
});

it('a server that has joined later can become the new cluster, too', async () => {
  const cluster = await stoppedTrio();
  const nodes = await Promise.all(['n1', 'n2', 'n3'].map((id) => openOne(cluster, id)));
  const [, fifth] = await join4And5(cluster, nodes);
  expect(await readText(fifth as RaftNode)).toBe('first');
  await Promise.all([...cluster.opened].map((node) => node.stop()));

  const forced = await openOne(cluster, 'n5', { forceNewCluster: true });

  expect(await readText(forced)).toBe('first');
  expect(membersOf(forced)).toEqual(['n5']);
});

describe('the option forceNewCluster', () => {
  it('is rejected while a majority runs, or without data', async () => {
    const cluster = await stoppedTrio();
    const running = await openOne(cluster, 'n2');

    await expect(openOne(cluster, 'n1', { forceNewCluster: true })).rejects.toThrow(/: n2 can be reached/);
    await expect(openOne(cluster, 'n4', { forceNewCluster: true })).rejects.toThrow(
      /contains no cluster data/,
    );

    const first = await openOne(cluster, 'n1');
    expect(await readText(first)).toBe('first');
    expect(membersOf(running)).toEqual(['n1', 'n2', 'n3']);
  });

  it('takes effect only once if it stays set on later starts, so that new members are kept', async () => {
    const cluster = await stoppedTrio();
    const forced = await openOne(cluster, 'n1', { forceNewCluster: true });
    const joined = await join4And5(cluster, [forced]);
    await Promise.all([forced, ...joined].map((node) => node.stop()));

    const left = await openOne(cluster, 'n1', { forceNewCluster: true });
    expect(membersOf(left)).toEqual(['n1', 'n4', 'n5']);
    await left.stop();

    await (await openOne(cluster, 'n1')).stop();
    const forcedAgain = await openOne(cluster, 'n1', { forceNewCluster: true });
    expect(membersOf(forcedAgain)).toEqual(['n1']);
    expect(await readText(forcedAgain)).toBe('first');
  });

  it.each(['before', 'after'])(
    'is completed by the next start if it was interrupted %s the log was changed',
    async (when) => {
      const cluster = await stoppedTrio();
      const path = join(cluster.directoryOf('n1'), 'forced-cluster.json');
      const record = { name: 'forced-1', formerMembers: ['n2', 'n3'], phase: 'begun' };
      if (when === 'after') await (await openOne(cluster, 'n1', { forceNewCluster: true })).stop();
      writeFileSync(path, JSON.stringify(record));

      const completed = await openOne(cluster, 'n1');

      expect(await readText(completed)).toBe('first');
      expect(membersOf(completed)).toEqual(['n1']);
      expect(JSON.parse(readFileSync(path, 'utf8'))).toEqual({
        ...record,
        phase: 'settled',
      });
    },
  );
});

it('servers with data are also found by the query that a joining server sends', () => {
  expect(Buffer.from(encodePeerQuery({ ask: 'hasBegun' })).toString()).toBe(HAS_BEGUN);
});

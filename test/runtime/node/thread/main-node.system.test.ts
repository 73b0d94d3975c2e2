/** A node that runs in another thread of the same process. */

import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { openMap } from '../../../../runtime/calls/maps/shared-map.ts';
import { clusterIdOf } from '../../../../runtime/node/cluster/cluster-id.ts';
import { openNode } from '../../../../runtime/node/open/open-node.ts';
import { systemEnvironment } from '../../../../runtime/node/system/system-environment.ts';
import type { OpenedNode } from '../../../../runtime/node/thread/opened-node.ts';
import { addressOf } from '../../../../runtime/node/transport/endpoint.ts';
import { sendPeerQuery } from '../../../../runtime/node/transport/peer-query.ts';
import { StorageLockedError } from '../../../../runtime/raft/storage/storage-errors.ts';
import { eventually, pollPause } from '../../../product/server/eventually.ts';
import { bytesOf, proposeText, readText, ThreadNodes } from './thread-nodes.ts';

describe('a node in a thread', () => {
  it('accepts commands and queries on every server, and reports the leader and connections', async () => {
    const cluster = await ThreadNodes.prepare('n1', 'n2', 'n3');
    const leaders: (string | null)[] = [];
    const connections: string[] = [];
    const nodes = await Promise.all([
      cluster.open('n1', {
        onLeader: (leaderId) => leaders.push(leaderId),
        onReachable: (peer, reachable) => connections.push(`${peer} ${reachable}`),
      }),
      cluster.open('n2'),
      cluster.open('n3'),
    ]);

    for (const [position, node] of nodes.entries())
      expect(await proposeText(node, `c${position}`)).toBe(String(position + 1));
    const [first, second] = nodes;
    await eventually('n1 is connected', () => first.isReachable('n2') && first.isReachable('n3'));

    for (const node of nodes) expect(await readText(node)).toBe('c0 c1 c2');
    const { leaderId } = await second.status();
    expect(leaders.at(-1)).toBe(leaderId);
    expect(connections.toSorted()).toEqual(['n2 true', 'n3 true']);
    expect((await first.leaders().next()).value).toMatchObject({ leaderId });
  });

  it('is ready once it has a leader and has applied its log, and not after it has stopped', async () => {
    const cluster = await ThreadNodes.prepare('n1', 'n2');
    const node = await cluster.open('n1');
    expect(await node.isReady()).toBe(false);

    await cluster.open('n2');
    await expect.poll(() => node.isReady()).toBe(true);

    await node.stop();
    expect(await node.isReady()).toBe(false);
  });

  it('responds to many requests in one turn, each with its own buffer', async () => {
    const node = await (await ThreadNodes.prepare('n1')).open('n1');
    const proposals = Array.from({ length: 300 }, (_, position) => node.propose(bytesOf(`c${position}`)));

    const answers = await Promise.all(proposals);

    expect(answers.map((answer) => new TextDecoder().decode(answer))).toEqual(
      answers.map((_, position) => String(position + 1)),
    );
    expect(answers.map(({ buffer, byteLength }) => buffer.byteLength - byteLength)).toEqual(
      answers.map(() => 0),
    );
  });

  it('copies a query when it is submitted, so that the caller can reuse the buffer', async () => {
    const cluster = await ThreadNodes.prepare('n1');
    const echo = 'export default { apply: (command) => command, query: (query) => query };';
    const node = await cluster.open('n1', { stateMachine: new URL(`data:text/javascript,${echo}`) });
    const query = bytesOf('first');

    const answer = node.read(query);
    query.fill(0);

    expect(await answer).toEqual(bytesOf('first'));
  });

  it('continues from its log and its snapshot, and releases its directory when it is stopped', async () => {
    const cluster = await ThreadNodes.prepare('n1');
    const first = await cluster.open('n1');
    await proposeText(first, 'in-snapshot');
    await first.trigger({ type: 'CompactionRequested' });
    while ((await first.status()).snapshotIndex === 0) await pollPause();
    await proposeText(first, 'in-log');
    await expect(cluster.open('n1')).rejects.toThrow(StorageLockedError);
    await first.stop();

    const second = await cluster.open('n1');

    expect(await readText(second)).toBe('in-snapshot in-log');
  });

  it('has the methods of a node in this thread', async () => {
    const cluster = await ThreadNodes.prepare('n1', 'n2');
    const { directory, peers } = cluster;
    const dataDir = join(directory, 'n1');
    const local = await openNode({ id: 'n1', dataDir, peers, clusterToken: 'thread nodes' });
    onTestFinished(() => local.stop());
    const nodes: readonly OpenedNode[] = [
      local,
      await cluster.open('n2', { stateMachine: undefined as never }),
    ];

    const ids = nodes.map(async (node) => {
      await openMap(node, 'ids').set((await node.status()).id, true);
      return await node.locks.request('ids', async () => [...(await openMap(node, 'ids').entries()).keys()]);
    });

    expect((await Promise.all(ids)).flat()).toEqual(expect.arrayContaining(['n1', 'n2']));
  });

  it('serves queries that arrive on the peer port', async () => {
    const cluster = await ThreadNodes.prepare('n1');
    await cluster.open('n1', { onPeerQuery: async (query) => query.toReversed() });

    const answer = await sendPeerQuery(bytesOf('abc'), {
      environment: systemEnvironment,
      address: addressOf('n1', cluster.peers.n1 as string),
      clusterId: clusterIdOf('thread nodes'),
      timeoutMs: 60_000,
    });

    expect(answer).toEqual(bytesOf('cba'));
  });
});

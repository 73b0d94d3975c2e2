/** Options of the first release: programs that use their old names keep working. */

import { expect, it } from 'vitest';
import { systemClock } from '../../../runtime/node/system/system-clock.ts';
import { systemEnvironment } from '../../../runtime/node/system/system-environment.ts';
import { sendPeerQuery } from '../../../runtime/node/transport/peer-query.ts';
import { TcpTransport } from '../../../runtime/node/transport/tcp-transport.ts';
import type { NodeId } from '../../../spec/vocabulary.ts';
import { eventually, HUNG_MS } from './eventually.ts';
import { OpenedNodes } from './opened-nodes.ts';

const echo = async (query: Uint8Array) => query;
const events = { onMessage: () => undefined, onReachable: () => undefined };

function queryAt(address: string, clusterId: string): Promise<Uint8Array> {
  const [host = '', port] = address.split(':');
  return sendPeerQuery(Uint8Array.of(7), {
    environment: systemEnvironment,
    address: { host, port: Number(port) },
    clusterId,
    timeoutMs: HUNG_MS,
  });
}

it('openNode accepts `joins` as an alias of `joinExisting`', async () => {
  const cluster = await OpenedNodes.prepare(['n1']);

  const node = await cluster.open('n1', { joins: true });

  expect(node.status().configuration.voters).toEqual([]);
});

it('openNode accepts `onQuestion` as an alias of `onPeerQuery`', async () => {
  const cluster = await OpenedNodes.prepare(['n1']);
  await cluster.open('n1', { onQuestion: echo });

  expect(await queryAt(cluster.peers.n1 as string, 'opened nodes')).toEqual(Uint8Array.of(7));
});

it('openNode accepts `overTransport` as an alias of `wrapTransport`, which takes precedence', async () => {
  const cluster = await OpenedNodes.prepare(['n1', 'n2']);
  const wrappers: string[] = [];
  const wrapper = (name: string) => (transport: TcpTransport) => {
    wrappers.push(name);
    return transport;
  };
  await cluster.open('n1', { overTransport: wrapper('old') as never });
  await cluster.open('n2', {
    overTransport: wrapper('old') as never,
    wrapTransport: wrapper('new') as never,
  });

  expect(wrappers).toEqual(['old', 'new']);
});

it('TcpTransport accepts `onQuestion` for `onPeerQuery`, and `founders` for `initialVotersId`', async () => {
  const [n1, n2] = ['n1', 'n2'] as NodeId[] as [NodeId, NodeId];
  const problems: string[] = [];
  const shared = { clusterId: 'test', clock: systemClock, random: Math.random, onQuestion: echo };
  const listen = { host: '127.0.0.1', port: 0 };
  const first = new TcpTransport({ ...shared, nodeId: n1, listen, peers: new Map(), founders: 'one list' });
  await first.start(events);
  const second = new TcpTransport({
    ...shared,
    nodeId: n2,
    listen,
    peers: new Map([[n1, first.address]]),
    founders: 'another list',
    onProblem: ({ kind }) => problems.push(kind),
  });
  await second.start(events);

  const { host, port } = first.address;
  expect(await queryAt(`${host}:${port}`, 'test')).toEqual(Uint8Array.of(7));
  await eventually('the lists are compared', () => problems.length > 0);

  expect(problems).toEqual(['otherFounders']);
  await Promise.all([first.stop(), second.stop()]);
});

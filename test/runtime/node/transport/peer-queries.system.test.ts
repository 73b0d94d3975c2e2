/** Queries on the peer port, which non-members may also send. */

import { describe, expect, it } from 'vitest';
import { systemEnvironment } from '../../../../runtime/node/system/system-environment.ts';
import {
  encodeQueryFrame,
  QueryConnection,
  type QueryKind,
  sendPeerQuery,
} from '../../../../runtime/node/transport/peer-query.ts';
import { openPeerQueryPort } from '../../../../runtime/node/transport/peer-query-port.ts';
import type { PeerAddress } from '../../../../runtime/node/transport/tcp-transport-options.ts';
import { TransportFailedError } from '../../../../runtime/raft/transport/transport.ts';
import { freePortRun } from '../../../../runtime/server/command-line/start/cluster-ports.ts';
import { HUNG_MS } from '../../../product/server/eventually.ts';
import { n1 } from './messages.ts';
import { customServer, LOOPBACK, type ServerOptions, sendBytes, serve } from './tcp-cluster.ts';

const portWith = async (options: Partial<ServerOptions> = {}) =>
  (await serve({ id: n1, ...options })).transport.address;

const bytes = (text: string) => new TextEncoder().encode(text);
const ask = (address: PeerAddress, clusterId = 'test', kind: QueryKind = 'program') =>
  sendPeerQuery(bytes('who?'), {
    environment: systemEnvironment,
    address,
    clusterId,
    timeoutMs: HUNG_MS,
    kind,
  });
const echo = async (query: Uint8Array) => bytes(`${new TextDecoder().decode(query)} you!`);

describe('a peer query', () => {
  it('gets its response, however long that takes', async () => {
    let asks = () => {};
    let answer: (text: string) => void = () => undefined;
    const later = new Promise<string>((resolve) => {
      answer = resolve;
    });
    const isAsked = new Promise<void>((resolve) => {
      asks = resolve;
    });
    const onPeerQuery = async () => {
      asks();
      return bytes(await later);
    };
    const server = await serve({ id: n1, onPeerQuery });
    const asked = ask(server.transport.address);
    await isAsked;
    expect(server.clock.running.size).toBe(0);

    answer('x'.repeat(200_000));

    expect(await asked).toEqual(bytes('x'.repeat(200_000)));
  });

  it('can follow another on the same connection', async () => {
    const address = await portWith({ onPeerQuery: echo });
    const options = { environment: systemEnvironment, address, clusterId: 'test', timeoutMs: HUNG_MS };
    const connection = new QueryConnection(options);
    await connection.send(bytes('who?'), options);

    expect(await connection.send(bytes('and?'), options)).toEqual(bytes('and? you!'));
  });

  it('leaves a connection that the server closes when it is idle, without reporting a problem', async () => {
    const server = await serve({ id: n1, onPeerQuery: echo, limits: { handshakeMs: 100 } });

    const response = await sendBytes(server.transport.address, encodeQueryFrame('test', bytes('who?')));

    expect(response.toString()).toContain('who? you!');
    expect(server.problems).toEqual([]);
  });

  it('is rejected, naming the limit, if it is too large for the server', async () => {
    const options = {
      environment: systemEnvironment,
      address: await portWith({ onPeerQuery: echo }),
      clusterId: 'test',
      timeoutMs: HUNG_MS,
    };

    await expect(sendPeerQuery(new Uint8Array(2 ** 14), options)).rejects.toThrow('the limit is 16384');
  });

  it.each([
    ['belongs to another cluster', { onPeerQuery: echo }, 'other'],
    ['does not handle queries', {}, 'test'],
    ['failed to handle the query', { onPeerQuery: () => Promise.reject(new Error('…')) }, 'test'],
    ['failed to handle the query', { onPeerQuery: async () => new Uint8Array(2 ** 20) }, 'test'],
  ])('is rejected by a server that %s', async (reason, options, clusterId) => {
    const asked = ask(await portWith(options), clusterId);

    await expect(asked).rejects.toThrow(TransportFailedError);
    await expect(asked).rejects.toThrow(reason);
  });

  it('fails if no process listens there, or a process that is not raftchart', async () => {
    const address = await customServer((socket) => socket.end('HTTP/1.1 400 Bad Request\r\n'));

    await expect(ask({ host: LOOPBACK, port: 1 })).rejects.toThrow('ECONNREFUSED');
    await expect(ask(address)).rejects.toThrow('not a raftchart server');
  });

  it('is rejected if it is corrupt or of another version, and the server keeps serving', async () => {
    const address = await portWith({ onPeerQuery: echo, limits: { handshakeMs: 20 } });
    const query = encodeQueryFrame('test', bytes('who?'));
    for (const place of query.keys()) {
      if (place < 4) continue;
      const damaged = query.slice();
      damaged[place] = 1 ^ (query[place] as number);
      await sendBytes(address, damaged);
    }

    expect(await ask(address)).toEqual(bytes('who? you!'));
  });

  it('is served by a server that has not joined yet and serves nothing else', async () => {
    const address = { host: LOOPBACK, port: await freePortRun(1) };
    const close = await openPeerQueryPort({
      network: systemEnvironment.network,
      listen: address,
      clusterId: 'test',
      onTransportQuery: echo,
    });

    expect(await sendBytes(address, bytes('\x02\0\0\0hi'))).toHaveLength(0);
    expect(await ask(address, 'test', 'transport')).toEqual(bytes('who? you!'));

    await close();
    await expect(ask(address)).rejects.toThrow('ECONNREFUSED');
  });
});

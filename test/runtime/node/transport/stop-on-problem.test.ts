/** A program may stop its server from `onProblem`, in the middle of an attempt to connect. */

import { expect, it, onTestFinished } from 'vitest';
import { systemClientEnvironment } from '../../../../runtime/node/system/system-client-environment.ts';
import { TcpTransport } from '../../../../runtime/node/transport/tcp-transport.ts';
import type { TcpTransportOptions } from '../../../../runtime/node/transport/tcp-transport-options.ts';
import { Listener, n1, n2 } from './messages.ts';
import { hostAndPort, LOOPBACK, serve } from './tcp-cluster.ts';
import { TestClock } from './test-clock.ts';

/** Dials n2 at `address`, and stops at the first problem. Resolves with its kind, after the stop. */
async function stopOnProblem(address: string, options: Partial<TcpTransportOptions>): Promise<string> {
  let onStopped: (kind: string) => void;
  const stopped = new Promise<string>((resolve) => {
    onStopped = resolve;
  });
  const transport: TcpTransport = new TcpTransport({
    clusterId: 'test',
    nodeId: n1,
    listen: { host: LOOPBACK, port: 0 },
    peers: new Map(),
    clock: new TestClock(),
    random: () => 0.5,
    onProblem: ({ kind }) => void transport.stop().then(() => onStopped(kind)),
    ...options,
  });
  onTestFinished(() => transport.stop());
  await transport.start(new Listener());
  transport.setPeers([{ id: n2, address }]);
  return stopped;
}

it('a transport that is stopped because a peer has no address leaves no timer', async () => {
  const clock = new TestClock();

  const kind = await stopOnProblem('', { clock });

  expect(kind).toBe('unreachablePeer');
  expect(clock.running.size).toBe(0);
});

it('a transport that is stopped because a peer has another secret does not dial it in plaintext', async () => {
  const peer = await serve({ id: n2, tls: { secret: 'b'.repeat(64) }, trustNetwork: true });
  const system = systemClientEnvironment.network;
  let plaintextCount = 0;
  const connect: typeof system.connect = (target) => {
    plaintextCount += 1;
    return system.connect(target);
  };

  const kind = await stopOnProblem(hostAndPort(peer.transport.address), {
    tls: { secret: 'a'.repeat(64) },
    trustNetwork: true,
    network: { ...system, connect },
  });

  expect(kind).toBe('wrongSecret');
  expect(plaintextCount).toBe(0);
});

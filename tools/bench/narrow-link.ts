/** A TCP proxy that limits the rate towards a server. */

import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { setTimeout as pause } from 'node:timers/promises';

/** Timers are late by a few milliseconds. The link makes up for that much, but not for an idle time. */
const MAX_CREDIT_MS = 50;

function endpointOf(address: string) {
  const { hostname, port } = new URL(`tcp://${address}`);
  return { host: hostname, port: Number(port) };
}

/** Each connection has the whole rate, which is right if only one carries much. */
export async function openNarrowLink(from: string, to: string, megabitsPerSecond: number): Promise<void> {
  const bytesPerMs = 125 * megabitsPerSecond;
  const carry = async (source: Socket, target: Socket) => {
    let freeMs = 0;
    for await (const chunk of source) {
      freeMs = Math.max(freeMs, performance.now() - MAX_CREDIT_MS) + chunk.length / bytesPerMs;
      const earlyMs = freeMs - performance.now();
      if (earlyMs > 0) await pause(earlyMs);
      if (!target.write(chunk)) await once(target, 'drain');
    }
  };
  const server = createServer({ noDelay: true }, (source) => {
    const target = connect({ ...endpointOf(to), noDelay: true });
    const close = () => {
      source.destroy();
      target.destroy();
    };
    target.on('error', close).on('close', close).pipe(source);
    carry(source, target).then(close, close);
  });
  await once(server.listen(endpointOf(from)).unref(), 'listening');
}

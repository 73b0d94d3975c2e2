/**
 * Relays in front of the peer ports, which delay or pace bytes without root. A relay terminates TCP, so it
 * models neither slow start nor loss, and it accepts a connection at once, even for a server that is dead.
 */

import { once } from 'node:events';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { pipeline } from 'node:stream';
import { systemClock } from '../../runtime/node/system/system-clock.ts';
import type { Clock } from '../../runtime/raft/clock/clock.ts';
import { LinkProxy } from '../verification/torture/link-proxy.ts';

/** Forwards connections from `port` to `serverPort`. `pids` returns the processes of the cluster. */
export type StartRelay = (port: number, serverPort: number, pids: () => number[]) => Promise<Relay>;
export type Relay = { close(): unknown };

const PACKET_BYTES = 1500;
/** Timers fire late. A link makes up for this much of the delay, or it would stay below its rate. */
const BURST_MS = 10;

/** There is no rate limit, except that a connection has at most 1 MiB in flight in each direction. */
export function distantLinks(roundTripMs: number): StartRelay {
  return async (port, serverPort) => {
    const proxy = new LinkProxy(serverPort);
    proxy.delay(roundTripMs / 2);
    await proxy.listen(port);
    return proxy;
  };
}

/** Each pair of members has one link per direction, whichever of them dials, and however often. */
export function narrowLinks(bitsPerSecond: number): StartRelay {
  const links: Record<string, ReturnType<typeof pacedLink>> = {};
  const link = (from?: number, to?: number) => (links[`${from}>${to}`] ??= pacedLink(bitsPerSecond));
  return async (port, serverPort, pids) => {
    const relay = createServer({ noDelay: true }, (dialer) => {
      // Data flows from the dialer in raftchart, and to the dialer in etcd. With one link per port, etcd's
      // leader would therefore have half the bandwidth of raftchart's.
      const [from, to] = [ownerOf(pids(), dialer.remotePort ?? 0, port), ownerOf(pids(), serverPort, 0)];
      const server = connect({ port: serverPort, host: '127.0.0.1', noDelay: true });
      // An error destroys both sockets, which is all that the members need to learn of it.
      pipeline(dialer, link(from, to), server, () => undefined);
      pipeline(server, link(to, from), dialer, () => undefined);
    });
    await once(relay.listen(port, '127.0.0.1'), 'listening');
    return relay;
  };
}

/**
 * One direction of a link, as a stage for the pipelines of all its connections. Each connection queues one
 * packet at a time, so they take turns, and the rest of its bytes wait in the socket buffers of the sender.
 */
export function pacedLink(bitsPerSecond: number, clock: Clock = systemClock) {
  let freeAtMs = Number.NEGATIVE_INFINITY;
  return async function* (chunks: AsyncIterable<Buffer>) {
    for await (const chunk of chunks)
      for (let start = 0; start < chunk.length; start += PACKET_BYTES) {
        const packet = chunk.subarray(start, start + PACKET_BYTES);
        freeAtMs = Math.max(freeAtMs, clock.nowMs() - BURST_MS) + (8000 * packet.length) / bitsPerSecond;
        const waitMs = freeAtMs - clock.nowMs();
        if (waitMs > 0) await new Promise<void>((resolve) => clock.startTimer(waitMs, resolve));
        yield packet;
      }
  };
}

/**
 * The process that has the loopback socket with these ports. A listening socket has the remote port 0.
 * Undefined if the socket is closed, and on systems other than Linux, where all connections share one link.
 */
export function ownerOf(pids: readonly number[], localPort: number, remotePort: number): number | undefined {
  const [local, remote] = [localPort, remotePort].map((port) => port.toString(16).padStart(4, '0'));
  const line = new RegExp(`:${local} \\w+:${remote}(?: +\\S+){6} +([1-9]\\d*)`, 'i');
  try {
    const inode = Number(line.exec(readFileSync('/proc/net/tcp', 'utf8'))?.[1]);
    const isSocket = (path: string) => statSync(path, { throwIfNoEntry: false })?.ino === inode;
    return pids.find((pid) => readdirSync(`/proc/${pid}/fd`).some((fd) => isSocket(`/proc/${pid}/fd/${fd}`)));
  } catch {
    // There is no /proc, or a server has just exited.
    return undefined;
  }
}

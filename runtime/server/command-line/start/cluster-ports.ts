/** Finds free ports for servers on this machine. */

import { randomInt } from 'node:crypto';
import { createSocket, type Socket } from 'node:dgram';
import { once } from 'node:events';
import { createServer, type Server } from 'node:net';
import { codeOf, isError } from '../../../base/value-kinds.ts';
import { CommandLineError } from '../command-errors.ts';
import { listenReason } from '../serve/start-failure.ts';
import type { StartSettings } from './start-settings.ts';

/**
 * The range from which free ports are picked. Lower ports are often in use. Higher ones, including those that
 * port 0 yields, are ephemeral: an outgoing connection could take a killed server's port before the server
 * restarts.
 */
const PORT_RANGE = { min: 10_240, max: 32_000 };
const MAX_GUESSES = 50;
/** Suggestions that are easy to remember, if the requested ports are in use. */
const SUGGESTED_BASES = [23_790, 12_379, 32_379] as const;

/**
 * Returns the first of the consecutive ports for a cluster, two per server, after checking that all are free.
 * Throws CommandLineError if a port from --base-port on is not free.
 */
export async function firstPort({
  basePort,
  nodes,
}: Pick<StartSettings, 'basePort' | 'nodes'>): Promise<number> {
  const count = 2 * nodes;
  if (basePort === 0) return freePortRun(count);
  const taken = await firstTaken(basePort, count);
  if (taken === null) return basePort;
  throw portInUseError(taken, await freePortRun(count, SUGGESTED_BASES));
}

/** Past the ports of nine servers and the inspector. With the default base port, the first is 2400. */
const LIBRARY_OFFSET = 21;

/**
 * Returns the first of the consecutive ports for `raftchart/client`, one per server. If one of the usual ports
 * is in use, others are taken, because most users of the cluster do not need them.
 */
export function firstLibraryPort({
  basePort,
  nodes,
}: Pick<StartSettings, 'basePort' | 'nodes'>): Promise<number> {
  const usual = basePort + LIBRARY_OFFSET;
  return freePortRun(nodes, basePort !== 0 && usual + nodes <= 65_536 ? [usual] : []);
}

interface TakenPort {
  readonly port: number;
  readonly cause: Error;
}

/** Returns the first of `count` consecutive free ports, one of the `preferred` if possible. */
export async function freePortRun(count: number, preferred: readonly number[] = []): Promise<number> {
  for (const first of preferred) if ((await firstTaken(first, count)) === null) return first;
  for (let guess = 1; ; guess += 1) {
    const first = randomInt(PORT_RANGE.min, PORT_RANGE.max - count);
    const taken = (await reserve(first, count)) ?? (await firstTaken(first, count));
    if (taken === null) return first;
    if (guess === MAX_GUESSES) throw taken.cause;
  }
}

/**
 * Binds the UDP ports with these numbers until this process exits. A TCP port looks free until its server
 * listens, and again while that server restarts, so without this mark another process could choose it too.
 */
async function reserve(first: number, count: number): Promise<TakenPort | null> {
  const bound: Socket[] = [];
  for (let port = first; port < first + count; port += 1) {
    const socket = createSocket('udp4').unref();
    bound.push(socket);
    const cause = await new Promise<Error | undefined>((resolve) => {
      socket.once('error', resolve).bind(port, '127.0.0.1', () => resolve(undefined));
    });
    if (cause === undefined) continue;
    for (const each of bound) each.close();
    return { port, cause };
  }
  return null;
}

async function firstTaken(first: number, count: number): Promise<TakenPort | null> {
  const held: Server[] = [];
  try {
    for (let port = first; port < first + count; port += 1) {
      const server = await hold(port).catch((cause: Error) => cause);
      if (isError(server)) return { port, cause: server };
      held.push(server);
    }
    return null;
  } finally {
    await Promise.all(held.map((server) => new Promise((resolve) => server.close(resolve))));
  }
}

async function hold(port: number): Promise<Server> {
  const server = createServer();
  await once(server.listen({ host: '127.0.0.1', port }), 'listening');
  return server;
}

function portInUseError({ port, cause }: TakenPort, freeBasePort: number): Error {
  if (codeOf(cause) === '') return cause;
  const next =
    codeOf(cause) === 'EADDRINUSE' ? 'Stop that process, or choose other ports' : 'Choose other ports';
  return new CommandLineError(
    `Cannot listen on port ${port}: ${listenReason(cause)}. ${next}, for example with --base-port ` +
      `${freeBasePort}.`,
    { cause },
  );
}

/** The client limit reserves file descriptors for the log, and a new client evicts an idle one. */
import { EventEmitter } from 'node:events';
import type { Socket } from 'node:net';
import { beforeEach, expect, it, vi } from 'vitest';
import { OpenFiles } from '../../../../runtime/node/system/open-files.ts';
import {
  ClientLimit,
  IdleConnections,
} from '../../../../runtime/server/api/http/connections/client-limit.ts';

const SOME_TIME_MS = 1000;

let now = 0;
let files = 0;
let warnings: string[];
let idle: IdleConnections;
beforeEach(() => {
  now = 1e6;
  files = 30;
  warnings = [];
  idle = new IdleConnections();
  vi.spyOn(performance, 'now').mockImplementation(() => now);
  return () => vi.restoreAllMocks();
});

class FakeSocket extends EventEmitter {
  constructor() {
    super();
    files += 1;
  }
  destroy(): void {
    files -= 1;
    this.emit('close');
  }
}

function limitOf(files_: { limit?: number; maxConnections?: number }): ClientLimit {
  const counter = { limit: () => files_.limit, count: () => files };
  const { maxConnections = 10_000 } = files_;
  const onFull = (warning: string) => warnings.push(warning);
  return new ClientLimit({ maxConnections, idle, onFull, files: new OpenFiles(counter) });
}

/** Returns the clients that were admitted, which stay idle from then on. */
function connectedOf(limit: ClientLimit, count: number): Socket[] {
  const stay: Socket[] = [];
  for (let at = 0; at < count; at++) {
    const socket = new FakeSocket() as unknown as Socket;
    if (!limit.admits(socket)) socket.destroy();
    else stay.push(socket);
  }
  return stay;
}

it.each([
  [1024, 1024 - 100 - 30],
  [256, 256 - 64 - 30],
  [64, 64 - 16 - 30],
])('with a limit of %i open files, %i clients can connect', (limit, clients) => {
  expect(connectedOf(limitOf({ limit }), 1100)).toHaveLength(clients);
  expect(files).toBe(30 + clients);
});

it('other open files leave less room for clients', () => {
  const limit = limitOf({ limit: 1024 });
  connectedOf(limit, 800);
  files += 50;
  now += SOME_TIME_MS;

  expect(connectedOf(limit, 100)).toHaveLength(1024 - 100 - 30 - 800 - 50);
});

it('without an open-file limit, only maxConnections applies', () => {
  expect(connectedOf(limitOf({ maxConnections: 700 }), 1100)).toHaveLength(700);
  expect(warnings[0]).toMatch(/^700 clients are connected.* The server accepts 700\./);
});

it('a new client evicts the longest-idle connection, but not one that was just used', () => {
  const limit = limitOf({ maxConnections: 3 });
  const [first, second, third] = connectedOf(limit, 3) as [Socket, Socket, Socket];
  const closed: string[] = [];
  for (const [name, socket] of Object.entries({ first, second, third })) {
    socket.once('close', () => closed.push(name));
    idle.add(socket);
  }
  expect(connectedOf(limit, 1)).toHaveLength(0);

  now += SOME_TIME_MS;
  idle.add(first);

  expect(connectedOf(limit, 3)).toHaveLength(2);
  expect(closed).toEqual(['second', 'third']);
});

it('the operator gets one warning per hour, which says what to do', () => {
  const limit = limitOf({ limit: 256 });
  connectedOf(limit, 500);
  now += SOME_TIME_MS;
  connectedOf(limit, 500);

  expect(warnings).toEqual([
    expect.stringMatching(/may open 256 files, and 64 are reserved for the log.*ulimit -n/),
  ]);
  now += 3_600_000;
  connectedOf(limit, 1);
  expect(warnings).toHaveLength(2);
});

it('the system reports the number of open files and their limit', () => {
  const ofThisProcess = new OpenFiles();

  expect(ofThisProcess.opened()).toBe(true);
  expect(ofThisProcess.limit).toBeGreaterThan(ofThisProcess.reserved);
});

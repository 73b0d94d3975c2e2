/**
 * More idle clients connect than the server's open-file limit allows. Some file descriptors are reserved for
 * the log, snapshots and peers.
 */

import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { freePortRun } from '../../runtime/server/command-line/start/cluster-ports.ts';
import { newDirectory } from '../new-directory.ts';
import { eventually } from './eventually.ts';
import { putForSure } from './gateway-client.ts';
import { PROGRAM } from './server-process.ts';

const OPEN_FILES = 160;
const IDLE_CLIENTS = 300;
const NAMES = ['n1', 'n2', 'n3'];

interface LimitedServer {
  readonly process: ChildProcess;
  readonly dataDir: string;
  readonly port: number;
  readonly log: () => string;
}

/** The shell replaces the Node process, lowers the limit, and execs the server. */
function launch(name: string, directory: string, firstPort: number): LimitedServer {
  const port = firstPort + NAMES.indexOf(name);
  const dataDir = join(directory, name);
  const cluster = NAMES.map((each, at) => `${each}=http://127.0.0.1:${firstPort + NAMES.length + at}`);
  const flags = [
    `--name=${name}`,
    `--data-dir=${dataDir}`,
    `--listen-client-urls=http://127.0.0.1:${port}`,
    `--initial-cluster=${cluster.join(',')}`,
    '--snapshot-count=20',
    '--snapshot-catchup-entries=5',
  ];
  const server = fork(PROGRAM, ['serve', ...flags], {
    execPath: '/bin/sh',
    execArgv: ['-c', `ulimit -n ${OPEN_FILES}; exec '${process.execPath}' "$0" "$@"`],
    stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
  });
  let log = '';
  server.stderr?.setEncoding('utf8').on('data', (text: string) => {
    log += text;
  });
  return { process: server, dataDir, port, log: () => log };
}

async function listening({ process, log }: LimitedServer): Promise<void> {
  const ended = once(process, 'exit').then(() => Promise.reject(new Error(log())));
  const heard = new Promise<void>((resolve) => {
    process.on('message', ({ kind }: { kind: string }) => kind === 'listening' && resolve());
  });
  await Promise.race([heard, ended]);
}

/** Resolves when the client is connected or was disconnected. */
async function idleClient(port: number): Promise<void> {
  const socket = connect(port, '127.0.0.1');
  onTestFinished(() => void socket.destroy());
  socket.on('error', () => {});
  socket.resume();
  await new Promise((resolve) => socket.once('connect', resolve).once('close', resolve));
}

it.skipIf(process.platform === 'win32')(
  'puts, new segments and snapshots succeed although idle clients hold all other descriptors',
  async () => {
    const directory = newDirectory();
    const firstPort = await freePortRun(2 * NAMES.length);
    const servers = NAMES.map((name) => launch(name, directory, firstPort));
    onTestFinished(async () => {
      for (const server of servers) server.process.kill('SIGKILL');
    });
    await Promise.all(servers.map(listening));
    for (const { port } of servers) {
      for (let client = 0; client < IDLE_CLIENTS; client++) await idleClient(port);
    }

    const value = 'x'.repeat(1_000_000);
    for (let put = 0; put < 45; put++) {
      const { port } = servers[put % servers.length] as LimitedServer;
      await putForSure(`http://127.0.0.1:${port}`, `key${put % 3}`, value);
    }

    for (const { dataDir, log, process: server } of servers) {
      await eventually('a warning', () => log().includes('ulimit -n'));
      expect(log().split('which is the limit. New clients').length).toBeGreaterThan(1);
      await eventually('a snapshot', () => readdirSync(dataDir).some((name) => name.endsWith('.snapshot')));
      expect(server.exitCode).toBeNull();
    }
  },
);

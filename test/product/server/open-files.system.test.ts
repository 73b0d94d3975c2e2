/**
 * More idle clients connect than the server's open-file limit allows. Some file descriptors are reserved for
 * the log, snapshots and peers.
 */

import { readdirSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { freePortRun } from '../../../runtime/server/command-line/start/cluster-ports.ts';
import { newDirectory } from '../../setup/new-directory.ts';
import { TestProcess } from '../../setup/test-process.ts';
import { eventually } from './eventually.ts';
import { putForSure } from './gateway-client.ts';
import { PROGRAM } from './server-process.ts';

const OPEN_FILES = 160;
const IDLE_CLIENTS = 300;
const NAMES = ['n1', 'n2', 'n3'];

interface LimitedServer {
  readonly server: TestProcess;
  readonly dataDir: string;
  readonly port: number;
}

/** The shell lowers the limit, and execs the server. */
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
  const limited = ['/bin/sh', '-c', `ulimit -n ${OPEN_FILES}; exec "$0" "$@"`];
  const command = [...limited, process.execPath, PROGRAM, 'serve', ...flags];
  return { server: new TestProcess(command, { stdio: ['ignore', 'ignore', 'pipe', 'ipc'] }), dataDir, port };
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
    // The first report says that the server listens.
    for (const { server } of servers) await server.until(() => server.reports[0]);
    for (const { port } of servers) {
      for (let client = 0; client < IDLE_CLIENTS; client++) await idleClient(port);
    }

    const value = 'x'.repeat(1_000_000);
    for (let put = 0; put < 45; put++) {
      const { port } = servers[put % servers.length] as LimitedServer;
      await putForSure(`http://127.0.0.1:${port}`, `key${put % 3}`, value);
    }

    for (const { dataDir, server } of servers) {
      await server.prints('ulimit -n');
      expect(server.stderr.split('which is the limit. New clients').length).toBeGreaterThan(1);
      await eventually('a snapshot', () => readdirSync(dataDir).some((name) => name.endsWith('.snapshot')));
      expect(server.isRunning).toBe(true);
    }
  },
);

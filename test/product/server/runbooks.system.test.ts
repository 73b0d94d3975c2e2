/** The commands of the manual work with the settings of the systemd unit and the image. */

import { cpSync, existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { freePortRun } from '../../../runtime/server/command-line/start/cluster-ports.ts';
import {
  image,
  inManual,
  type Launch,
  unit,
  type Variables,
} from '../../runtime/server/deploy/shipped-files.ts';
import { newDirectory } from '../../setup/new-directory.ts';
import { requireProgram } from '../../setup/programs.ts';
import { TestProcess } from '../../setup/test-process.ts';
import { whenAvailable } from './eventually.ts';
import { PROGRAM } from './server-process.ts';

/** As in commit 3375d153. */
const releasedUnit: Launch = { command: 'raftchart serve --data-dir /var/lib/raftchart/data', variables: {} };
const releasedImage: Launch = {
  command: 'raftchart serve',
  variables: { RAFTCHART_DATA_DIR: '/data/raftchart' },
};
const plain: Launch = { command: 'raftchart serve', variables: {} };

/** The machine 10.0.0.`number` of the manual. Its paths lead into a directory, and its ports to free ones. */
class Machine {
  readonly root = newDirectory();
  readonly name: string;
  readonly #number: number;
  readonly #firstPort: number;

  constructor(firstPort: number, number = 1) {
    this.name = `n${number}`;
    this.#number = number;
    this.#firstPort = firstPort;
    const script = `#!/bin/sh\nexec ${process.execPath} ${PROGRAM} "$@"\n`;
    writeFileSync(join(this.root, 'raftchart'), script, { mode: 0o755 });
  }

  localize(text: string): string {
    return text
      .replaceAll('--name n1', `--name ${this.name}`)
      .replaceAll('0.0.0.0', `10.0.0.${this.#number}`)
      .replace(
        /10\.0\.0\.(\d):(\d+)/g,
        (_, host, port) => `127.0.0.1:${this.#firstPort + 2 * (host - 1) + (port - 2379)}`,
      )
      .replace(/(?<=^| )\/(var|data|mnt)\b/g, (path) => this.root + path);
  }

  run(command: string, variables: Variables = {}): TestProcess {
    const localized = Object.entries(variables).map(([name, value]) => [name, this.localize(value)]);
    const env = { PATH: `${this.root}:${process.env.PATH}`, ...Object.fromEntries(localized) };
    return new TestProcess(['sh', '-c', `exec ${this.localize(command)}`], { cwd: this.root, env });
  }

  /** Resolves when the server listens, or has refused to start. */
  async start({ command, variables }: Launch, settings: Variables = {}): Promise<TestProcess> {
    const server = this.run(command, {
      ...variables,
      ETCD_NAME: this.name,
      ETCD_LISTEN_CLIENT_URLS: 'http://0.0.0.0:2379',
      ETCD_LISTEN_PEER_URLS: 'http://0.0.0.0:2380',
      ...settings,
    });
    await server.until(() => server.hasEnded || server.output.includes('"event":"listening"'));
    return server;
  }

  /** Runs a server until it has stored the key. */
  async fill(launch: Launch, settings: Variables = {}): Promise<void> {
    const server = await this.start(launch, settings);
    await this.call('put');
    await server.end('SIGTERM');
  }

  call(method: 'put' | 'range'): Promise<{ count?: string }> {
    return whenAvailable(async () => {
      const request = { method: 'POST', headers: { connection: 'close' }, body: '{"key":"a2V5"}' };
      const response = await fetch(this.localize(`http://0.0.0.0:2379/v3/kv/${method}`), request);
      if (!response.ok) throw new Error(await response.text());
      return JSON.parse(await response.text());
    });
  }

  async hasKey(): Promise<boolean> {
    return (await this.call('range')).count === '1';
  }
}

const newMachine = async () => new Machine(await freePortRun(2));

/** Restores the file on three machines, and starts them. */
async function restoreCluster(source: Machine, restore: string, launch: Launch) {
  const firstPort = await freePortRun(6);
  const file = /\w+\.db/.exec(restore)?.[0] ?? '';
  const settings = {
    RAFTCHART_INITIAL_CLUSTER: /n1=\S+/.exec(restore)?.[0] ?? '',
    RAFTCHART_LISTEN_PEER_URLS: 'https://0.0.0.0:2380',
    RAFTCHART_PEER_SECRET_FILE: 'peer-secret',
  };
  const start = async (number: number) => {
    const machine = new Machine(firstPort, number);
    cpSync(join(source.root, file), join(machine.root, file));
    writeFileSync(join(machine.root, 'peer-secret'), 'the secret of the peers');
    await machine.run(restore).succeeded();
    return { machine, server: await machine.start(launch, settings) };
  };
  const members = await Promise.all([start(1), start(2), start(3)]);
  return { first: members[0].machine, servers: members.map(({ server }) => server), settings };
}

const imageDirectory = inManual('server/backup.md', 'Backup and restore', /(?<=Docker image.*`)\/[^`]+/);

describe.each([
  { name: 'the unit', launch: unit, released: releasedUnit, directory: '$&' },
  { name: 'the image', launch: image, released: releasedImage, directory: imageDirectory },
])('$name', ({ launch, released, directory }) => {
  const commandUnder = (heading: string, page = 'server/backup.md') =>
    inManual(page, heading, /raftchart snapshot .*/).replace(/(?<=--data-dir )\S+/, directory);

  test('keeps a key through a backup, a restore and the loss of a majority', async () => {
    const source = await newMachine();
    await source.fill(launch);

    await source.run(commandUnder('Save a backup')).succeeded();
    const { first, servers, settings } = await restoreCluster(
      source,
      commandUnder('Restore a backup'),
      launch,
    );
    expect(await first.hasKey()).toBe(true);

    await Promise.all(servers.map((server) => server.end()));
    await first.run(commandUnder('Servers', 'operations/recovery.md')).succeeded();
    await first.start({ ...launch, command: `${launch.command} --force-new-cluster` }, settings);
    expect(await first.hasKey()).toBe(true);
  });

  test('serves the data of its released version', async () => {
    const machine = await newMachine();
    await machine.fill(released);

    await machine.start(launch);

    expect(await machine.hasKey()).toBe(true);
  });

  test('founds no cluster in a directory that its released version ignored', async () => {
    const machine = await newMachine();
    await machine.fill(released, { ETCD_DATA_DIR: '/mnt/own' });

    const { output } = await machine.start(launch, { ETCD_DATA_DIR: '/mnt/own' });

    expect(output).toMatch(
      /Cannot found a cluster in \S+own \(ETCD_DATA_DIR\): \S+ \(RAFTCHART_DEFAULT_DATA/,
    );
    expect(existsSync(machine.localize('/mnt/own'))).toBe(false);
  });

  test("serves the operator's directory, and warns about data in its own", async () => {
    const machine = await newMachine();
    await (await machine.start(launch)).end('SIGTERM');
    await machine.fill(plain, { ETCD_DATA_DIR: '/mnt/own' });

    const { output } = await machine.start(launch, { ETCD_DATA_DIR: '/mnt/own' });

    expect(await machine.hasKey()).toBe(true);
    expect(output).toContain('"event":"otherData"');
  });
});

test('the unit serves the keys of etcd after the migration', async (context) => {
  requireProgram(context, 'etcd');
  requireProgram(context, 'etcdctl');
  const source = await newMachine();
  const url = 'http://10.0.0.1:2379';
  const etcd = source.run(
    `etcd --listen-client-urls ${url} --advertise-client-urls ${url} --listen-peer-urls http://10.0.0.1:2380`,
  );
  await etcd.serves(() => source.call('put').then(() => true));
  const command = (pattern: RegExp) => inManual('server/migration.md', 'From etcd', pattern);

  await source.run(command(/etcdctl snapshot save .*/), { ETCDCTL_ENDPOINTS: url }).succeeded();
  const { first } = await restoreCluster(source, command(/raftchart snapshot restore .*/), unit);

  expect(await first.hasKey()).toBe(true);
});

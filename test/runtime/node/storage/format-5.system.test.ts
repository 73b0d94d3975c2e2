/** Data directories of a release with users, state machine versions, hosts and tables open without loss. */

import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { beforeEach, expect, it, onTestFinished } from 'vitest';
import { openHost } from '../../../../runtime/node/open/hosts/open-host.ts';
import { openNode } from '../../../../runtime/node/open/open-node.ts';
import { ApiServer } from '../../../../runtime/server/api/api-server.ts';
import { raftBackend } from '../../../../runtime/server/raft-backend.ts';
import { STORE_VERSION } from '../../../../runtime/store/command-version.ts';
import { KeyValueMachine } from '../../../../runtime/store/key-value-machine.ts';
import type { TableOptions } from '../../../../runtime/tables/create-table.ts';
import { openTable } from '../../../../runtime/tables/table.ts';
import { newDirectory } from '../../../setup/new-directory.ts';
import { base64 } from '../../server/api/served.ts';
import { peersNamed } from './released-peers.ts';

/** What the release returned before it was stopped. */
type Expected = {
  readonly servers: { readonly token: string; readonly users: { root: string; app: string } };
  readonly keys: readonly { readonly key: string }[];
  readonly library: { readonly id: string; readonly machineVersion: number };
  readonly commands: string;
  readonly tables: Readonly<Record<string, TableOptions>>;
  readonly 'order of byRange': readonly string[];
  readonly [group: `group ${string}`]: string;
  readonly [table: `table ${string}`]: readonly (readonly [string, unknown])[];
};

let directory: string;
let expected: Expected;

beforeEach(() => {
  directory = newDirectory();
  execFileSync('tar', ['-xzf', fileURLToPath(new URL('format-5.tgz', import.meta.url)), '-C', directory]);
  expected = JSON.parse(readFileSync(join(directory, 'expected.json'), 'utf8'));
});

/** Responds to each query with all commands, separated by commas. */
function commandList() {
  const commands: string[] = [];
  return {
    apply: (command: Uint8Array) => {
      commands.push(Buffer.from(command).toString());
      return command;
    },
    query: () => Buffer.from(commands.join()),
  };
}

const textOf = (bytes: Uint8Array) => Buffer.from(bytes).toString();

async function startServer(id: string, peers: Record<string, string>) {
  const stateMachine = new KeyValueMachine();
  const { token: clusterToken } = expected.servers;
  const dataDir = join(directory, id);
  const node = await openNode({
    id,
    dataDir,
    clusterToken,
    peers,
    stateMachine,
    machineVersion: STORE_VERSION,
  });
  onTestFinished(() => node.stop());
  const backend = raftBackend(node, stateMachine, clusterToken);
  const server = await ApiServer.start({ node: backend, host: '127.0.0.1', port: 0, onFailure: () => {} });
  onTestFinished(() => server.close(0));
  const call = async (path: string, body: object, authorization?: string) => {
    const headers = authorization === undefined ? {} : { authorization };
    const request = { method: 'POST', body: JSON.stringify(body), headers };
    const response = await fetch(`http://${server.address}/v3/${path}`, request);
    return (await response.json()) as { token?: string; kvs?: unknown; error?: string };
  };
  return { node, call };
}

it('three servers have every key, and their users keep passwords and permissions', async () => {
  const peers = await peersNamed(['n1', 'n2', 'n3']);
  const everything = { key: base64('\0'), range_end: base64('\0') };
  const ofApp = { key: base64('app/'), range_end: base64('app0') };

  const servers = await Promise.all(Object.keys(peers).map((id) => startServer(id, peers)));

  for (const { node, call } of servers) {
    await node.read(new Uint8Array(1));
    const tokenOf = async (name: 'root' | 'app') =>
      (await call('auth/authenticate', { name, password: expected.servers.users[name] })).token;
    const [root, app] = [await tokenOf('root'), await tokenOf('app')];
    expect((await call('kv/range', everything, root)).kvs).toEqual(expected.keys);
    expect((await call('kv/range', ofApp, app)).kvs).toEqual(expected.keys.slice(0, -1));
    expect((await call('kv/range', everything, app)).error).toMatch(/permission denied/);
    expect((await call('kv/range', ofApp)).error).toMatch(/user name is empty/);
  }
});

it('an application’s node has its commands', async () => {
  const { id, machineVersion } = expected.library;

  const node = await openNode({
    id,
    machineVersion,
    dataDir: join(directory, 'library'),
    clusterToken: expected.servers.token,
    peers: await peersNamed([id]),
    stateMachine: commandList(),
  });
  onTestFinished(() => node.stop());

  expect(textOf(await node.read(new Uint8Array(1)))).toBe(expected.commands);
});

it('three hosts have the commands of their groups, and the keys of their tables', async () => {
  const peers = await peersNamed(['h1', 'h2', 'h3']);
  const { token: clusterToken } = expected.servers;

  const hosts = await Promise.all(
    Object.keys(peers).map((id) => openHost({ id, dataDir: join(directory, id), clusterToken, peers })),
  );
  for (const host of hosts) onTestFinished(() => host.close());

  for (const name of ['orders', 'stock']) {
    const nodes = await Promise.all(
      hosts.map((host) => host.openGroup(name, { stateMachine: commandList() })),
    );
    for (const node of nodes)
      expect(textOf(await node.read(new Uint8Array(1)))).toBe(expected[`group ${name}`]);
  }
  for (const [name, options] of Object.entries(expected.tables)) {
    const pairs = expected[`table ${name}`] ?? [];
    for (const table of await Promise.all(hosts.map((host) => openTable(host, name, options)))) {
      const found = await Promise.all(pairs.map(async ([key]) => [key, (await table.get(key)) ?? null]));
      expect(found).toEqual(pairs);
      if (options.splitBy !== 'range') continue;
      const keys: string[] = [];
      for await (const { key } of table.entries()) keys.push(key);
      expect(keys).toEqual(expected['order of byRange']);
    }
  }
});

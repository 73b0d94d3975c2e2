/** `raftchart start` runs three servers that popular etcd clients can use. */

import { randomUUID } from 'node:crypto';
import { beforeEach, expect, onTestFinished, test } from 'vitest';
import { freePortRun } from '../../../runtime/server/command-line/start/cluster-ports.ts';
import { newDirectory } from '../../setup/new-directory.ts';
import { requireProgram } from '../../setup/programs.ts';
import { etcdctl as runEtcdctl } from './etcd-process.ts';
import { whenAvailable } from './eventually.ts';
import { type Connect, etcd3, etcdctl, gateway } from './key-value-clients.ts';
import { LaunchedCluster } from './launched-cluster.ts';

let directory: string;
let basePort: number;

beforeEach(async () => {
  basePort = await freePortRun(6);
  directory = newDirectory();
});

async function start(): Promise<LaunchedCluster> {
  const cluster = new LaunchedCluster(directory, basePort);
  onTestFinished(() => cluster.destroy());
  await cluster.ready();
  return cluster;
}

const portOf = (endpoint: string) => Number(new URL(endpoint).port);

/** Puts a separate key through each client at each endpoint, and returns the keys in order. */
async function putEverywhere(connects: readonly Connect[], endpoints: readonly string[]): Promise<string[]> {
  const keys: string[] = [];
  for (const connect of connects) {
    for (const endpoint of endpoints) {
      const client = connect(endpoint);
      const key = `greeting/${client.name}/${portOf(endpoint) - basePort}`;
      await whenAvailable(() => client.put(key, `${key} grüßt`));
      client.close();
      keys.push(key);
    }
  }
  return keys.sort();
}

async function expectEverywhere(connects: readonly Connect[], endpoints: readonly string[], keys: string[]) {
  for (const connect of connects) {
    for (const endpoint of endpoints) {
      const client = connect(endpoint);
      expect(await whenAvailable(() => client.keys('greeting/'))).toEqual(keys);
      for (const key of keys) expect(await whenAvailable(() => client.get(key))).toBe(`${key} grüßt`);
      expect(await whenAvailable(() => client.get('greeting/missing'))).toBeNull();
      client.close();
    }
  }
}

/** Checks output that only etcdctl has. Each call uses its own keys, so it is safe to retry. */
async function expectEtcdctlOptions(endpoint: string): Promise<void> {
  const prefix = `${randomUUID()}/`;
  for (const [key, value] of [
    [`${prefix}a`, '3'],
    [`${prefix}b`, '1'],
    [`${prefix}c`, '2'],
  ] as const)
    expect(await runEtcdctl(endpoint, 'put', key, value)).toBe('OK\n');

  const limited = ['get', prefix, '--prefix', '--limit=2', '--print-value-only'];
  expect(await runEtcdctl(endpoint, ...limited)).toBe('3\n1\n');
  const sorted = ['get', prefix, '--prefix', '--sort-by=VALUE', '--order=DESCEND', '--keys-only'];
  expect(await runEtcdctl(endpoint, ...sorted)).toBe(`${prefix}a\n\n${prefix}c\n\n${prefix}b\n\n`);
  const { count, kvs } = JSON.parse(await runEtcdctl(endpoint, 'get', prefix, '--prefix', '-w', 'json'));
  expect(count).toBe(3);
  expect(kvs[0]).toMatchObject({ key: btoa(`${prefix}a`), value: btoa('3'), version: 1 });
  expect(await runEtcdctl(endpoint, 'del', prefix, '--prefix')).toBe('3\n');
  expect(await runEtcdctl(endpoint, 'get', prefix, '--prefix')).toBe('');
}

test('every server returns what every client wrote through any server', async (context) => {
  requireProgram(context, 'etcdctl');
  const connects = [gateway, etcd3, etcdctl];

  const { endpoints } = await start();
  const keys = await putEverywhere(connects, endpoints);

  expect(keys).toHaveLength(3 * connects.length);
  await expectEverywhere(connects, endpoints, keys);
  for (const endpoint of endpoints) await whenAvailable(() => expectEtcdctlOptions(endpoint));
});

test('a cluster that was stopped by SIGTERM or SIGINT has all of its data after the next start', async () => {
  const connects = [gateway, etcd3];
  let cluster = await start();
  const keys = await putEverywhere(connects, cluster.endpoints);
  expect(cluster.endpoints.map(portOf)).toEqual([basePort, basePort + 2, basePort + 4]);

  for (const signal of ['SIGTERM', 'SIGINT'] as const) {
    expect(await cluster.end(signal)).toEqual({ code: 0, signal: null });
    expect(cluster.has('stopped')).toBe(true);
    cluster = await start();
    await expectEverywhere(connects, cluster.endpoints, keys);
  }
});

/** The next cluster version meets the previous release. version-delay.system.test.ts has the times. */

import { mkdirSync, readFileSync, rmdirSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import * as next from '../../../runtime/entry-points/node.ts';
import type { RaftHost } from '../../../runtime/groups/raft-host.ts';
import type { RaftNode } from '../../../runtime/member/raft-node.ts';
import {
  FIRST_CLUSTER_VERSION as FIRST,
  LATEST_CLUSTER_VERSION as NEXT,
} from '../../../runtime/node/cluster/cluster-version.ts';
import { whenPossible } from '../../runtime/groups/opened-hosts.ts';
import { post } from '../../runtime/server/api/served.ts';
import { newDirectory } from '../../setup/new-directory.ts';
import { type Library, type MemberOptions, NAMES, ThreeMembers } from './edited-library.ts';
import { loadRelease } from './released-source.ts';

const FOR_A_LONG_TIME = { machineVersionDelayMs: 2 ** 30 };

let earlier: Library;
beforeAll(async () => {
  earlier = (await loadRelease()).library;
});

const versionsOf = (cluster: ThreeMembers) => NAMES.map((id) => cluster.versionOf(id));
const everywhere = (version: number) => NAMES.map(() => version);

/** Restarts the members one by one, and writes through each. Returns the keys. */
async function roll(cluster: ThreeMembers, library: Library, options: () => MemberOptions = () => ({})) {
  const keys: string[] = [];
  for (const id of NAMES) {
    await cluster.start(id, library, options());
    const key = crypto.randomUUID();
    await whenPossible(() => cluster.mapOn(id).set(key, 1));
    keys.push(key);
  }
  return keys;
}

describe.each(['openNode', 'openHost'] as const)('with %s', (kind) => {
  async function founded(library: Library, options: MemberOptions = {}, ids = NAMES) {
    const cluster = await ThreeMembers.prepare(kind);
    const [first] = await Promise.all(ids.map((id) => cluster.start(id, library, options)));
    await Promise.all(ids.map((id) => whenPossible(() => cluster.mapOn(id).set('first', 1))));
    return { cluster, first: first as NonNullable<typeof first> };
  }

  async function twoFounders(): Promise<ThreeMembers> {
    const cluster = await ThreeMembers.prepare(kind);
    await Promise.all(['n1', 'n2'].map((id) => cluster.start(id, next, FOR_A_LONG_TIME)));
    return cluster;
  }

  it('a new cluster gets the next version without the delay, once all founders have started', async () => {
    const cluster = await twoFounders();
    expect(['n1', 'n2'].map((id) => cluster.versionOf(id))).toEqual([FIRST, FIRST]);

    await cluster.start('n3', next, FOR_A_LONG_TIME);

    await expect.poll(() => versionsOf(cluster)).toEqual(everywhere(NEXT));
  });

  it('a founder whose first start could not write version.json still has no delay', async () => {
    const cluster = await twoFounders();
    const obstacle = join(cluster.directoryOf('n3'), 'version.json');
    mkdirSync(obstacle, { recursive: true });
    await expect(cluster.start('n3', next, FOR_A_LONG_TIME)).rejects.toThrow(obstacle);
    rmdirSync(obstacle);

    await cluster.start('n3', next, FOR_A_LONG_TIME);

    await expect.poll(() => versionsOf(cluster)).toEqual(everywhere(NEXT));
  });

  it('a late founder of the next release does not lock out the members of the previous one', async () => {
    const { cluster } = await founded(earlier, {}, ['n1', 'n2']);

    await cluster.start('n3', next);

    expect(await whenPossible(() => cluster.mapOn('n3').get('first'))).toBe(1);
    expect(versionsOf(cluster)).toEqual(everywhere(FIRST));
  });

  it('a cluster of the previous release goes on without a founder that has never run', async () => {
    const { cluster } = await founded(earlier, {}, ['n1', 'n2']);

    await Promise.all(['n1', 'n2'].map((id) => cluster.start(id, next)));

    await whenPossible(() => cluster.mapOn('n1').set('second', 2));
    await cluster.start('n3', next);
    expect(await whenPossible(() => cluster.mapOn('n3').get('second'))).toBe(2);
  });

  it('a restored member does not start at the next version', async () => {
    const { first } = await founded(earlier);
    const file = join(newDirectory(), 'backup');
    await whenPossible(() => earlier.backUp(first, file));
    const restored = await ThreeMembers.prepare(kind);
    for (const id of ['n1', 'n2']) await next.restoreBackup(file, restored.directoryOf(id));

    await Promise.all(['n1', 'n2'].map((id) => restored.start(id, next)));

    expect(await whenPossible(() => restored.mapOn('n2').get('first'))).toBe(1);
    expect(['n1', 'n2'].map((id) => restored.versionOf(id))).toEqual([FIRST, FIRST]);
  });

  it('an upgraded cluster can go back until its version has risen', async () => {
    const { cluster } = await founded(earlier);

    const keys = [...(await roll(cluster, next, () => FOR_A_LONG_TIME)), ...(await roll(cluster, earlier))];
    expect(versionsOf(cluster)).toEqual(everywhere(FIRST));
    keys.push(...(await roll(cluster, next)));

    await expect.poll(() => versionsOf(cluster)).toEqual(everywhere(NEXT));
    const stored = await whenPossible(() => cluster.mapOn('n1').entries());
    expect(keys.filter((key) => !stored.has(key))).toEqual([]);
    await expect(cluster.start('n1', earlier)).rejects.toMatchObject({ name: 'OutdatedStorageError' });
  });

  it('the delay continues after a restart, and starts anew after a rollback', async () => {
    const cluster = await ThreeMembers.prepare(kind);
    const delayStartAfter = async (...libraries: Library[]): Promise<number> => {
      for (const library of libraries) await cluster.start('n1', library);
      return JSON.parse(readFileSync(join(cluster.directoryOf('n1'), 'version.json'), 'utf8')).clusterSinceMs;
    };

    const firstMs = await delayStartAfter(earlier, next);

    expect(firstMs).toBeGreaterThan(0);
    expect(await delayStartAfter(next)).toBe(firstMs);
    expect(await delayStartAfter(earlier, next)).toBeGreaterThan(firstMs);
  });
});

it('hosts of the previous release go on without a founder, and keep the timeouts of their groups', async () => {
  const cluster = await ThreeMembers.prepare('openHost');
  const timers = { electionTimeoutMs: 600 };
  const run = async (library: Library, group: string) => {
    const hosts = await Promise.all(['n1', 'n2'].map((id) => cluster.start(id, library)));
    const [node] = await Promise.all(hosts.map((host) => (host as RaftHost).openGroup(group, { timers })));
    await whenPossible(() => library.openMap(node as RaftNode, 'stock').set('pears', 1));
  };
  for (const group of ['a', 'b']) await run(earlier, group);

  for (const group of ['a', 'b']) await run(next, group);

  await Promise.all(['n1', 'n2'].map((id) => whenPossible(() => cluster.mapOn(id).set('first', 1))));
  expect(await whenPossible(() => cluster.mapOn('n1').get('first'))).toBe(1);
});

it('a change of the election timeout is refused until the version has risen', async () => {
  const cluster = await ThreeMembers.prepare('openNode');
  const [former, changed] = [600, 500].map((electionTimeoutMs) => ({ timers: { electionTimeoutMs } }));
  await Promise.all(NAMES.map((id) => cluster.start(id, earlier, former)));
  await whenPossible(() => cluster.mapOn('n1').set('first', 1));
  await cluster.start('n1', next, former);

  await expect(cluster.start('n1', next, changed)).rejects.toThrow(
    /500 ms.*after.*600 ms.*cluster version 7/,
  );

  await roll(cluster, next, () => ({ ...former }));
  await expect.poll(() => versionsOf(cluster)).toEqual(everywhere(NEXT));
  await cluster.start('n1', next, changed);
});

it('an operator raises the version of a cluster that is on hold', async () => {
  const cluster = await ThreeMembers.prepare('openNode');
  const withStore = (library: Library) => ({ stateMachine: new library.KeyValueMachine() });
  /** Restarts n1 with the next release, and sends it the order. */
  const order = async (order: 'hold' | 'raise') => {
    const options = withStore(next);
    const member = (await cluster.start('n1', next, options)) as RaftNode;
    const node = next.raftBackend(member, options.stateMachine, 'shop');
    const server = await next.ApiServer.start({ node, host: '127.0.0.1', port: 0 });
    onTestFinished(() => server.close(0));
    await expect.poll(() => ['n2', 'n3'].every((id) => member.isReachable(id as never))).toBe(true);
    await post(`http://${server.address}/upgrade`, { order });
  };
  await Promise.all(NAMES.map((id) => cluster.start(id, earlier, withStore(earlier))));
  await order('hold');

  await roll(cluster, next, () => withStore(next));
  expect(versionsOf(cluster)).toEqual(everywhere(FIRST));
  await order('raise');

  await expect.poll(() => versionsOf(cluster)).toEqual(everywhere(NEXT));
});

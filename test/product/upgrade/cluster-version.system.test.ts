/** The next cluster version meets the previous release. version-delay.system.test.ts has the times. */

import { mkdirSync, readFileSync, rmdirSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import type { RaftNode } from '../../../runtime/member/raft-node.ts';
import { FIRST_CLUSTER_VERSION as FIRST } from '../../../runtime/node/cluster/cluster-version.ts';
import { whenPossible } from '../../runtime/groups/opened-hosts.ts';
import { post } from '../../runtime/server/api/served.ts';
import { newDirectory } from '../../setup/new-directory.ts';
import {
  type Library,
  libraryWithNextVersion,
  type MemberOptions,
  NAMES,
  NEXT,
  ThreeMembers,
} from './edited-library.ts';
import { loadRelease } from './released-source.ts';

const FOR_A_LONG_TIME = { machineVersionDelayMs: 2 ** 30 };

let earlier: Library;
let next: Library;
beforeAll(async () => {
  earlier = (await loadRelease()).library;
  const edited = await libraryWithNextVersion();
  next = edited.library;
  return edited.remove;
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
  /** The release has risen to its latest version. */
  async function foundedByRelease() {
    const cluster = await ThreeMembers.prepare(kind);
    const [first] = await Promise.all(NAMES.map((id) => cluster.start(id, earlier)));
    await Promise.all(NAMES.map((id) => whenPossible(() => cluster.mapOn(id).set('first', 1))));
    await expect.poll(() => versionsOf(cluster)).toEqual(everywhere(FIRST));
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

  it('a founder of the next release does not lock out those of the previous one', async () => {
    const cluster = await ThreeMembers.prepare(kind);

    await Promise.all(NAMES.map((id) => cluster.start(id, id === 'n3' ? next : earlier)));

    await Promise.all(NAMES.map((id) => whenPossible(() => cluster.mapOn(id).set(id, 1))));
    await expect.poll(() => versionsOf(cluster)).toEqual(everywhere(FIRST));
  });

  it('a restored member does not start at the next version', async () => {
    const { first } = await foundedByRelease();
    const file = join(newDirectory(), 'backup');
    await whenPossible(() => earlier.backUp(first, file));
    const restored = await ThreeMembers.prepare(kind);
    for (const id of ['n1', 'n2']) await next.restoreBackup(file, restored.directoryOf(id));

    await Promise.all(['n1', 'n2'].map((id) => restored.start(id, next)));

    expect(await whenPossible(() => restored.mapOn('n2').get('first'))).toBe(1);
    expect(['n1', 'n2'].map((id) => restored.versionOf(id))).toEqual([FIRST, FIRST]);
  });

  it('an upgraded cluster can go back until its version has risen', async () => {
    const { cluster } = await foundedByRelease();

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
  await expect.poll(() => versionsOf(cluster)).toEqual(everywhere(FIRST));
  await order('hold');

  await roll(cluster, next, () => withStore(next));
  expect(versionsOf(cluster)).toEqual(everywhere(FIRST));
  await order('raise');

  await expect.poll(() => versionsOf(cluster)).toEqual(everywhere(NEXT));
});

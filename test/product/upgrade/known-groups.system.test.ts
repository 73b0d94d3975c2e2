/** The names of groups get from the records of the last release into the directory. */

import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import * as next from '../../../runtime/entry-points/node.ts';
import type { RaftHost } from '../../../runtime/groups/raft-host.ts';
import { checkBackup } from '../../../runtime/node/backup/backup-contents.ts';
import { systemEnvironment } from '../../../runtime/node/system/system-environment.ts';
import { whenPossible } from '../../runtime/groups/opened-hosts.ts';
import { unpack } from '../../runtime/node/storage/released-data.ts';
import { LibraryCluster, newFile } from '../backup/library-cluster.ts';
import { type Library, type MemberOptions, NAMES, ThreeMembers } from './edited-library.ts';
import { loadRelease } from './released-source.ts';

it('a nightly backup goes on through a rolling upgrade, in which all hosts know the groups', async () => {
  const { library: earlier } = await loadRelease();
  const cluster = await ThreeMembers.prepare('openHost');
  const running = new Map<string, { host: RaftHost; library: Library }>();
  const start = async (id: string, library: Library) => {
    const host = (await cluster.start(id, library)) as RaftHost;
    running.set(id, { host, library });
    const names = id === 'n3' ? ['orders', 'audit'] : ['orders'];
    for (const name of names) {
      const group = await host.openGroup(name, name === 'audit' ? { members: ['n3'] } : {});
      await whenPossible(() => library.openMap(group, 'notes').set(id, 1));
    }
    await whenPossible(() => cluster.mapOn(id).set(id, 1));
  };
  const file = newFile();
  const backUpOn = (id: string, path: string, allowMissing = false) => {
    const { host, library } = running.get(id) as { host: RaftHost; library: Library };
    return whenPossible(() => library.backUp(host, path, { allowMissing }));
  };
  await Promise.all(NAMES.map((id) => start(id, earlier)));
  await backUpOn('n3', file);

  for (const id of NAMES) {
    await start(id, next);
    expect(await backUpOn('n3', file)).toMatchObject({ missing: [], warnings: [], kept: null });
    expect(await backUpOn('n1', newFile(), true)).toMatchObject({ missing: ['the group "audit"'] });
  }

  await expect
    .poll(() => NAMES.map((id) => running.get(id)?.host.knownGroups.sync.isComplete))
    .not.toContain(false);
  await running.get('n3')?.host.close();
  await expect(running.get('n2')?.host.openGroup('audit')).rejects.toThrow('it exists on n3');
});

/** Hosts that each have a list of `peers`, such as 'abc', and can be started with either build. */
async function hostsListing(lists: Readonly<Record<string, string>>) {
  const cluster = await LibraryCluster.prepare(...Object.keys(lists));
  const running = new Map<string, { host: RaftHost; library: Library }>();
  const problems: string[] = [];
  const stop = async (id: string) => void (await running.get(id)?.host.close());
  onTestFinished(async () => void (await Promise.all(Object.keys(lists).map(stop))));
  const start = async (id: string, library: Library, options: MemberOptions = {}) => {
    await stop(id);
    const peers = Object.fromEntries([...(lists[id] ?? '')].map((each) => [each, cluster.addressOf(each)]));
    const onProblem = ({ kind }: { kind: string }) => void problems.push(`${id}: ${kind}`);
    const where = { id, peers, dataDir: cluster.dataDirOf(id), clusterToken: 'shop', onProblem };
    running.set(id, { host: await library.openHost({ ...where, ...options }), library });
  };
  const open = async (id: string, name: string, members = [id]) => {
    const { host, library } = running.get(id) as { host: RaftHost; library: Library };
    const group = await host.openGroup(name, { members, requestLimits: { requestTimeoutMs: 1000 } });
    return library.openMap<string>(group, 'notes');
  };
  const create = async (id: string, name: string) => {
    const notes = await open(id, name);
    await whenPossible(() => notes.set('owner', id));
  };
  const ownerOf = (id: string, name: string) =>
    open(id, name).then((notes) => whenPossible(() => notes.get('owner')));
  const isReady = (id: string) => running.get(id)?.host.isReady();
  return { start, stop, isReady, open, create, ownerOf, problems };
}

it('hosts with unequal peers found one directory, and keep two groups that have one name', async () => {
  const { library: earlier } = await loadRelease();
  const hosts = await hostsListing({ a: 'abc', b: 'abc', c: 'abc', d: 'ad', e: 'de' });
  const startAll = (ids: string) => Promise.all([...ids].map((id) => hosts.start(id, earlier)));
  await startAll('abc');
  await hosts.create('a', 'first');
  await startAll('de');
  await hosts.create('e', 'second');
  await Promise.all([hosts.stop('b'), hosts.stop('c')]);
  await hosts.create('e', 'orders');
  await hosts.stop('a');
  await startAll('bc');
  await hosts.create('b', 'orders');
  await startAll('a');

  for (const id of 'ecadb') await hosts.start(id, next);

  await hosts.create('e', 'third');
  expect(await Promise.all([hosts.ownerOf('b', 'orders'), hosts.ownerOf('e', 'orders')])).toEqual(['b', 'e']);
  await expect(hosts.open('c', 'second')).rejects.toThrow('it exists on e');
  await expect
    .poll(() => hosts.problems)
    .toEqual(expect.arrayContaining(['b: duplicateGroup', 'e: duplicateGroup']));
});

it('the last old host can create a group, and a delay holds new ones back until a rollback', async () => {
  const { library: earlier } = await loadRelease();
  const hosts = await hostsListing({ a: 'abc', b: 'abc', c: 'abc' });
  const delayed = { machineVersionDelayMs: 3_600_000 };
  await Promise.all([...'abc'].map((id) => hosts.start(id, earlier)));
  await hosts.create('b', 'first');
  for (const id of 'ab') await hosts.start(id, next, delayed);
  await hosts.open('b', 'first');

  await hosts.create('c', 'second');
  await hosts.start('c', next, delayed);
  const waiting = await hosts.open('b', 'third');

  await whenPossible(async () => expect(hosts.isReady('b')).toBe(true));
  await expect(waiting.get('owner')).rejects.toThrow(/cluster version 8.*machineVersionDelayMs/);
  for (const id of 'cba') await hosts.start(id, earlier);
  await hosts.create('b', 'third');
  await expect(hosts.open('b', 'second')).rejects.toThrow('it exists on c');
  expect(await hosts.ownerOf('b', 'first')).toBe('b');
});

it('a backup of hosts that 0.5.0 has written says that it is not from one moment', async () => {
  const { directory } = unpack(11, ['hosts.backup']);

  const { warnings } = await checkBackup(systemEnvironment, [join(directory, 'hosts.backup')]);

  expect(warnings).toEqual([expect.stringContaining('one moment')]);
});

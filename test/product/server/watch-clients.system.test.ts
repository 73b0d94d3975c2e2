/** Popular etcd clients watch for changes, and fail over to another server when theirs is killed. */

import { Etcd3, type Watcher } from 'etcd3';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { requireProgram } from '../../setup/programs.ts';
import { startEtcdctl } from './etcd-process.ts';
import { eventually, pollPause, whenAvailable } from './eventually.ts';
import { keysBelow, putForSure } from './gateway-client.ts';
import { ProcessCluster } from './process-cluster.ts';

const PUTS = 300;

/**
 * Tests that expect exact events use the follower of this cluster, each with its own keys. An election would
 * make clients retry puts, and etcdctl ends a watch whose server has no leader.
 */
const stable = await ProcessCluster.prepare(['leader', 'follower'], afterAll);
beforeAll(() => stable.startWithoutElections(['leader', 'follower']));

/** The events of a watcher, in order, as strings. */
function recorded(watcher: Watcher): string[] {
  const seen: string[] = [];
  watcher.on('put', ({ key, value, mod_revision }) => seen.push(`${key}=${value} @${mod_revision}`));
  watcher.on('delete', ({ key, mod_revision }) => seen.push(`-${key} @${mod_revision}`));
  return seen;
}

test('etcd3 watchers resume without a gap or a duplicate when their server is killed', async () => {
  const cluster = await ProcessCluster.prepare();
  await cluster.start();
  const client = new Etcd3({ hosts: cluster.endpoints });
  onTestFinished(() => client.close());
  const killed = await cluster.leader();
  const [endpoint = ''] = cluster.othersThan(killed).map((name) => cluster.endpointOf(name));
  await putForSure(endpoint, 'before', '0');
  const all = recorded(await client.watch().prefix('key/').create());
  const one = recorded(await client.watch().key('key/7').create());

  for (let at = 0; at < PUTS; at++) {
    if (at === PUTS / 3) await cluster.kill(killed);
    if (at === (2 * PUTS) / 3) await cluster.start([killed]);
    await putForSure(endpoint, `key/${at}`, `${at}`);
  }
  await whenAvailable(() => client.delete().key('key/7').exec());

  await eventually('both watchers have seen the deletion', () =>
    [all, one].every((seen) => seen.some((event) => event.startsWith('-key/7 '))),
  );
  const stored = await keysBelow(endpoint, 'key/');
  const expected = stored.map(({ key, value, modRevision }) => `${key}=${value} @${modRevision}`);
  expect(all.filter((event) => expected.includes(event)).toSorted()).toEqual(expected.toSorted());
  expect(new Set(all).size).toBe(all.length);
  expect(all.map(revisionOf)).toEqual(all.map(revisionOf).toSorted((left, right) => left - right));
  expect(one).toEqual(all.filter((event) => /key\/7[ =]/.test(event)));
});

const revisionOf = (event: string) => Number(event.split('@')[1]);

test('an etcd3 watcher can start at an earlier revision', async () => {
  const endpoint = stable.endpointOf('follower');
  const client = new Etcd3({ hosts: endpoint });
  onTestFinished(() => client.close());
  await client.put('a').value('1');
  const { header } = await client.put('a').value('2');
  await client.delete().key('a');

  const seen = recorded(await client.watch().key('a').startRevision(header.revision).create());

  await eventually('the watcher has two events', () => seen.length === 2);
  expect(seen).toEqual([`a=2 @${header.revision}`, `-a @${Number(header.revision) + 1}`]);
});

test('etcdctl watches keys and prefixes, and copies a store to another one', async (context) => {
  requireProgram(context, 'etcdctl');
  const endpoint = stable.endpointOf('follower');
  const other = await ProcessCluster.prepare(['mirror']);
  await other.start();
  const mirror = other.endpointOf('mirror');
  for (const [key, value] of [
    ['a/1', 'one'],
    ['a/2', 'two'],
    ['a/1', 'three'],
  ] as const)
    await putForSure(endpoint, key, value);

  const history = startEtcdctl(endpoint, 'watch', 'a/', '--prefix', '--rev=1', '--prev-kv');
  const entered = startEtcdctl(endpoint, 'watch', '-i');
  entered.child.stdin?.write('watch a/2 --rev=1\nwatch a/1 --rev=1\n');
  startEtcdctl(endpoint, 'make-mirror', mirror.replace('http://', ''));

  const copies = async () => (await keysBelow(mirror, 'a/')).map(({ key, value }) => [key, value]);
  const first = [
    ['a/1', 'three'],
    ['a/2', 'two'],
  ];
  while ((await copies()).length < first.length) await pollPause();
  expect(await copies()).toEqual(first);
  await putForSure(endpoint, 'a/2', 'four');
  for (const watch of [history, entered]) await watch.prints('four');
  while ((await copies())[1]?.[1] !== 'four') await pollPause();

  expect(history.output).toBe(
    'PUT\na/1\none\nPUT\na/2\ntwo\nPUT\na/1\none\na/1\nthree\nPUT\na/2\ntwo\na/2\nfour\n',
  );
  expect(
    entered.output
      .split('\n')
      .filter((line) => line !== '')
      .toSorted(),
  ).toEqual('PUT\na/1\none\nPUT\na/1\nthree\nPUT\na/2\ntwo\nPUT\na/2\nfour'.split('\n').toSorted());
});

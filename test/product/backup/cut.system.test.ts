/** If a backup has a write, it has every write that was acknowledged before that one began. */

import { expect, it, vi } from 'vitest';
import { defined } from '../../../runtime/base/assert.ts';
import { openMap } from '../../../runtime/calls/maps/shared-map.ts';
import type { RaftHost } from '../../../runtime/groups/raft-host.ts';
import { MAX_PAUSE_MS } from '../../../runtime/groups/write-pause.ts';
import { backUp, streamBackup } from '../../../runtime/node/backup/back-up.ts';
import { saveBackup } from '../../../runtime/node/backup/backup-contents.ts';
import { restoreTable } from '../../../runtime/node/backup/restore-table.ts';
import { GROUPS_AT_A_TIME } from '../../../runtime/node/backup/visit-groups.ts';
import { environmentOf } from '../../../runtime/node/data-directory/member-parts.ts';
import type { StateMachine } from '../../../runtime/raft/state-machine.ts';
import { openTable } from '../../../runtime/tables/table.ts';
import { ShardScan } from '../../../runtime/tables/table-scan.ts';
import { whenPossible } from '../../runtime/groups/opened-hosts.ts';
import { skipIdleTime } from '../../runtime/node/system/quick-environment.ts';
import { LibraryCluster, newCounter, newFile } from './library-cluster.ts';

skipIdleTime();

/** A table by hash has several shards. */
async function countersOn(host: RaftHost) {
  const table = await whenPossible(() => openTable<number>(host, 'counters', { splitBy: 'hash' }));
  const maps = [openMap<number>(host, 'counters'), openMap<number>(await host.openGroup('own'), 'counters')];
  return [table, maps[0], table, maps[1], table].map((place, at) => ({
    set: (value: number) => place?.set(`key ${at}`, value),
    get: () => whenPossible(async () => (await place?.get(`key ${at}`)) ?? 0),
  }));
}

it.each([
  ['all hosts run', 3],
  ['a host is down', 2],
])('a chain of writes across shards, maps and groups is never torn while %s', async (_, running) => {
  const hosts = await (await LibraryCluster.prepare('a', 'b', 'c')).hosts();
  const [, counters = []] = await Promise.all(hosts.map(countersOn));
  for (const host of hosts.slice(running)) await host.close({ handOver: true });
  const file = newFile();
  let [rounds, isDone] = [0, false];
  const writing = (async () => {
    for (; !isDone; rounds += 1)
      for (const counter of counters) await whenPossible(async () => await counter.set(rounds + 1));
  })();
  await expect.poll(() => rounds).toBeGreaterThan(1);

  const { warnings } = await backUp(hosts[0], file);
  isDone = true;
  await writing;

  const [restored] = await (await LibraryCluster.restored(file, 'a')).hosts();
  const values = await Promise.all((await countersOn(restored)).map(({ get }) => get()));
  expect(warnings).toEqual([]);
  expect(values).toEqual(values.toSorted((one, other) => other - one));
  expect(Math.max(...values) - Math.min(...values)).toBeLessThanOrEqual(1);
});

it('a pause ends by itself, and no second one can prolong it', async () => {
  const [host] = await (await LibraryCluster.prepare('a')).hosts();
  const map = openMap(host, 'settings');
  await whenPossible(() => map.set('colour', 'red'));
  const timers = vi.spyOn(host.clock, 'startTimer');

  expect(host.writePause.handle({ id: 'first', step: 'begin', names: null })).toBe(true);
  expect(timers).toHaveBeenLastCalledWith(MAX_PAUSE_MS, expect.any(Function));
  expect(host.writePause.handle({ id: 'second', step: 'begin', names: null })).toBe(false);
  await map.set('colour', 'green');

  expect(host.writePause.handle({ id: 'first', step: 'end', names: null })).toBe(false);
});

it('the pauses of different groups do not get in the way of each other', async () => {
  const [{ writePause }] = await (await LibraryCluster.prepare('a')).hosts();
  const begin = (id: string, names: string[] | null) => writePause.handle({ id, step: 'begin', names });

  const begun = [begin('1', ['x']), begin('2', ['y']), begin('3', ['y', 'z']), begin('4', null)];
  writePause.handle({ id: '1', step: 'end', names: ['x'] });

  expect(begun).toEqual([true, true, false, false]);
  expect(['x', 'y', 'z'].map((name) => writePause.holds(name))).toEqual([false, true, false]);
});

it('a stalled backup releases a shard that keeps changing, and still has its old rows', async () => {
  const [host] = await (await LibraryCluster.prepare('a')).hosts();
  const table = await whenPossible(() => openTable<string>(host, 'pages', { splitBy: 'range' }));
  const keys = Array.from({ length: 20 }, (_, at) => `page ${at}`);
  const fill = (letter: string) => Promise.all(keys.map((key) => table.set(key, letter.repeat(100_000))));
  await fill('a');
  const released = vi.spyOn(ShardScan.prototype, 'release');
  const file = newFile();

  const { warnings } = await saveBackup(environmentOf(host), file, (sink) => {
    const stall = async (bytes: Uint8Array, offset: number) => {
      while (released.mock.calls.length === 0) await fill('b');
      await sink(bytes, offset);
    };
    return streamBackup(host, stall, {});
  });

  await restoreTable(host, 'pages', [file], { replace: true });
  const restored = await openTable<string>(host, 'pages', { splitBy: 'range' });
  expect(warnings).toEqual([]);
  expect(await Promise.all(keys.map(async (key) => (await restored.get(key))?.[0]))).toEqual(
    keys.map(() => 'a'),
  );
});

it('a backup takes one snapshot per turn, each of the state at the cut, and wakes few groups', async () => {
  const [host] = await (await LibraryCluster.prepare('a')).hosts();
  const names = Array.from({ length: 2 * GROUPS_AT_A_TIME }, (_, at) => `tenant ${at}`);
  const counts: string[] = [];
  let [inThisTurn, mostInOneTurn, reading, mostReading] = [0, 0, 0, 0];
  const observedCounter = (): StateMachine => {
    const counter = newCounter();
    const snapshot = () => {
      mostInOneTurn = Math.max(mostInOneTurn, ++inThisTurn);
      host.clock.defer(() => (inThisTurn = 0));
      // These commands commit while the other snapshots are still to be taken.
      if (counts.length === 0) for (const group of groups) void group.propose(Buffer.of(1));
      counts.push(String(counter.query?.(Buffer.of(1))));
      return defined(counter.snapshot?.());
    };
    return { ...counter, snapshot };
  };
  const groups = await Promise.all(
    names.map((name) => host.openGroup(name, { stateMachine: observedCounter() })),
  );
  await Promise.all(groups.map((group) => whenPossible(() => group.read(Buffer.of(1)))));
  for (const { sharedStore } of groups) {
    const read = sharedStore.read.bind(sharedStore);
    vi.spyOn(sharedStore, 'read').mockImplementation((query) => {
      mostReading = Math.max(mostReading, ++reading);
      return read(query).finally(() => (reading -= 1));
    });
  }

  await backUp(host, newFile());

  expect([mostInOneTurn, mostReading]).toEqual([1, GROUPS_AT_A_TIME]);
  expect(counts).toEqual(names.map(() => '0'));
});

it('a backup that finds no moment is written, and fails even with allowMissing', async () => {
  const [host] = await (await LibraryCluster.prepare('a')).hosts();
  const group = await host.openGroup('orders');
  await whenPossible(() => openMap(group, 'paid').set('order', 1));
  vi.spyOn(group, 'isUnchangedSince').mockReturnValue(false);

  await expect(backUp(host, newFile(), { allowMissing: true })).rejects.toMatchObject({
    name: 'IncompleteBackupError',
    message: expect.stringContaining('not from one moment'),
  });
});

it('a backup has the maps if their first use falls into it', async () => {
  const cluster = await LibraryCluster.prepare('a');
  const host = await cluster.host('a', { machines: undefined, clients: undefined } as never);
  const group = await host.openGroup('orders');
  await whenPossible(() => openMap(group, 'paid').set('order', 1));
  const read = group.sharedStore.read.bind(group.sharedStore);
  vi.spyOn(group.sharedStore, 'read').mockImplementationOnce(async (query) => {
    await whenPossible(() => openMap(host, 'prices').set('pear', 3));
    return await read(query);
  });

  const { items } = await backUp(host, newFile());

  expect(items.map(({ item }) => item)).toEqual(['maps and machines', 'the group "orders"']);
});

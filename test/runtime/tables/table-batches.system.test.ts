/** Rows that are written at the same time share a log entry, and each keeps its own outcome. */

import { expect, it, onTestFinished, vi } from 'vitest';
import { RequestTimeoutError } from '../../../runtime/base/errors.ts';
import type { SharedStore } from '../../../runtime/calls/shared-store.ts';
import type { MemberStore } from '../../../runtime/member/member-store.ts';
import type { ByteString } from '../../../runtime/store/byte-string.ts';
import { HostTables } from '../../../runtime/tables/host-tables.ts';
import { ShardLoad } from '../../../runtime/tables/shard-load.ts';
import { openTable } from '../../../runtime/tables/table.ts';
import { VirtualHosts } from '../groups/virtual-hosts.ts';

const NAMES = ['h1', 'h2', 'h3'];
const OPTIONS = { splitBy: 'range', keepTogether: '/' } as const;
const keysUpTo = (count: number) => Array.from({ length: count }, (_, at) => `${1000 + at}`);

async function openedTable() {
  const hosts = new VirtualHosts(NAMES);
  onTestFinished(async () => void (await Promise.all(NAMES.map((id) => hosts.host(id).close()))));
  const table = await hosts.table<number | string>('rows', OPTIONS);
  await hosts.settle(table.set('first', 0));
  const shard = await hosts.settle(table.access.route('' as ByteString, async (each) => each));
  const all = <Result>(calls: readonly Promise<Result>[]) => hosts.settle(Promise.all(calls));
  const valuesOf = (keys: readonly string[]) => all(keys.map((key) => table.get(key)));
  return { hosts, table, shard, all, valuesOf };
}

it.each([
  [2, 1],
  [300, 3],
])('%i rows that are set at once take %i entries', async (count, entries) => {
  const { table, shard, all, valuesOf } = await openedTable();
  const keys = keysUpTo(count);
  const before = (shard.store as MemberStore).revision;

  await all(keys.map((key, at) => table.set(key, at)));

  expect((shard.store as MemberStore).revision - before).toBe(entries);
  expect(await valuesOf(keys)).toEqual(keys.map((_, at) => at));
});

it('reads wait in their process too', async () => {
  const { shard, valuesOf } = await openedTable();
  const { read } = shard.store;
  let [running, most] = [0, 0];
  vi.spyOn(shard.store, 'read').mockImplementation((...call) => {
    most = Math.max(most, ++running);
    return read.apply(shard.store, call).finally(() => running--);
  });

  await valuesOf(keysUpTo(1000));

  expect(most).toBe(256);
});

it('large rows take an entry each', async () => {
  const { table, shard, all } = await openedTable();
  const before = (shard.store as MemberStore).revision;

  await all(keysUpTo(3).map((key) => table.set(key, 'x'.repeat(5000))));

  expect((shard.store as MemberStore).revision - before).toBe(3);
});

it('each change of a burst has its own result, and those of one key keep their order', async () => {
  const { table, all, valuesOf } = await openedTable();

  const results = await all<unknown>([
    table.delete('missing'),
    table.set('a', 1),
    table.delete('first'),
    table.set('a', 2),
    table.compareAndSet('a', 2, 3),
    table.compareAndSet('b', 1, 2),
    table.delete('first'),
  ]);

  expect(results).toEqual([false, undefined, true, undefined, true, false, false]);
  expect(await valuesOf(['a', 'b', 'first'])).toEqual([3, undefined, undefined]);
});

it('a full host refuses the puts of a burst, and applies its deletions', async () => {
  const { hosts, table, all } = await openedTable();
  vi.spyOn((await HostTables.of(hosts.host('h1'))).space, 'isFull').mockReturnValue(true);

  const results = await all([table.set('a', 1).catch(({ name }) => name), table.delete('first')]);

  expect(results).toEqual(['NoSpaceError', true]);
});

it('a row that is aborted while it waits is not written, unlike its neighbours', async () => {
  const { table, all, valuesOf } = await openedTable();
  const controller = new AbortController();
  const { signal } = controller;
  const writes = ['a', 'b', 'c'].map((key) => table.set(key, 1, key === 'b' ? { signal } : {}));

  controller.abort();

  const outcomes = await all(writes.map((write) => write.catch(({ outcome }) => outcome)));
  expect(outcomes).toEqual([undefined, 'refused', undefined]);
  expect(await valuesOf(['a', 'b', 'c'])).toEqual([1, undefined, 1]);
});

it.each(['azyb', 'zayb'])('the rows %s of one entry reach their shards after a split', async (keys) => {
  const { hosts, table, shard, all } = await openedTable();
  await all(['a', 'z'].map((key) => table.set(key, 1)));
  const release = holdNextChange(shard.store);
  const deletions = [...keys].map((key) => table.delete(key));

  await hosts.settle(table.split('m'));
  release();

  expect(await all(deletions)).toEqual([true, true, false, false]);
});

it('a write to the new shard does not overtake one of its key that waits for the old shard', async () => {
  const { hosts, table, shard, all, valuesOf } = await openedTable();
  const release = holdNextChange(shard.store);
  const earlier = ['y', 'z'].map((key) => table.set(key, 1));
  await hosts.settle(table.split('m'));

  const later = table.set('z', 2);
  await hosts.pass(100);
  release();

  await all([...earlier, later]);
  expect(await valuesOf(['y', 'z'])).toEqual([1, 2]);
});

it('an aborted write between two others of its key does not let the last one overtake', async () => {
  const { hosts, table, shard, all, valuesOf } = await openedTable();
  const release = holdNextChange(shard.store);
  const stop = new AbortController();
  const earlier = table.set('z', 1);
  const aborted = table.set('z', 2, { signal: stop.signal }).catch(({ name }) => name);
  stop.abort();
  await hosts.settle(table.split('m'));

  const later = table.set('z', 3);
  await hosts.pass(100);
  release();

  expect(await all<unknown>([earlier, aborted, later])).toEqual([undefined, 'AbortError', undefined]);
  expect(await valuesOf(['z'])).toEqual([3]);
});

it('a delayed write is overtaken neither through another handle, nor by a changeAll', async () => {
  const { hosts, table, shard, all, valuesOf } = await openedTable();
  const other = await hosts.settle(openTable(hosts.host('h1'), 'rows', OPTIONS));
  const release = holdNextChange(shard.store);
  const earlier = ['a', 'b/2'].map((key) => table.set(key, 1));
  await hosts.pass(100);

  const later = [other.set('a', 2), table.changeAll(['b/1', 'b/2'].map((key) => ({ key, value: 2 })))];
  await hosts.pass(100);
  release();

  await all<unknown>([...earlier, ...later]);
  expect(await valuesOf(['a', 'b/2'])).toEqual([2, 2]);
});

it('the writes that wait for one key are merged, and each deletion has its own result', async () => {
  const { table, shard, all, valuesOf } = await openedTable();
  const before = (shard.store as MemberStore).revision;
  const values = [1, null, null, 2, 3, null, null, 4];

  const results = await all<unknown>(
    values.map((value) => (value ? table.set('a', value) : table.delete('a'))),
  );

  expect(results.filter((result) => result !== undefined)).toEqual([true, false, true, false]);
  expect((shard.store as MemberStore).revision - before).toBe(3);
  expect(await valuesOf(['a'])).toEqual([4]);
});

it('a full host applies a deletion that was merged with puts', async () => {
  const { hosts, table, all } = await openedTable();
  vi.spyOn((await HostTables.of(hosts.host('h1'))).space, 'isFull').mockReturnValue(true);
  const set = () => table.set('first', 1).catch(({ name }) => name);

  const results = await all([set(), set(), table.delete('first'), set()]);

  expect(results).toEqual(['NoSpaceError', 'NoSpaceError', true, 'NoSpaceError']);
});

it('the writes behind one that times out are refused, without a timeout of their own', async () => {
  const { table, shard, all } = await openedTable();
  vi.spyOn(shard.store, 'change').mockRejectedValueOnce(new RequestTimeoutError('No response.', 'unknown'));

  const writes = [table.set('a', 1), table.compareAndSet('a', 1, 2), table.set('a', 3)];

  const outcomes = await all(writes.map((write) => write.catch(({ outcome }) => outcome)));
  expect(outcomes).toEqual(['unknown', 'refused', 'refused']);
});

it('later entries are sent while an earlier one is in flight, also if keys repeat', async () => {
  const { hosts, table, shard, all } = await openedTable();
  const release = holdNextChange(shard.store);
  const writes = keysUpTo(300).flatMap((key, at) =>
    (at < 200 ? [key] : [key, key]).map((each) => table.set(each, 1)),
  );

  await hosts.settle(writes.at(-1) as Promise<void>);

  release();
  expect(await all(writes)).toHaveLength(400);
});

it('time in a queue does not count as time without an owner', async () => {
  const { hosts, table } = await openedTable();
  const { clock } = hosts.host('h1');
  let attempts = 0;
  const queued = async () => {
    await new Promise<void>((resolve) => clock.startTimer(3000, resolve));
    attempts += 1;
    return attempts > 3 ? 'stored' : undefined;
  };

  const routed = table.access.route('a' as ByteString, queued);
  await hosts.pass(13_000);

  expect(await routed).toBe('stored');
});

it('a write that stays in a split shard is not overtaken while it is sent again', async () => {
  const { hosts, table, shard, all, valuesOf } = await openedTable();
  const release = holdNextChange(shard.store);
  const earlier = table.set('a', 1);
  await hosts.settle(table.split('m'));

  const later = table.set('a', 2);
  await hosts.pass(100);
  release();

  await all([earlier, later]);
  expect(await valuesOf(['a'])).toEqual([2]);
});

it('the load of a shard counts rows, not entries', async () => {
  const { hosts, table, all } = await openedTable();
  const observe = vi.spyOn(ShardLoad.prototype, 'observe');
  onTestFinished(() => observe.mockRestore());
  const writeCount = () => hosts.pass(1100).then(() => observe.mock.lastCall?.[0].writeCount ?? 0);
  const before = await writeCount();

  await all(keysUpTo(300).map((key) => table.set(key, 1)));

  expect((await writeCount()) - before).toBe(300);
});

/** Delays the next change of a store until the returned function is called. */
function holdNextChange(store: SharedStore): () => void {
  let release = () => {};
  vi.spyOn(store, 'change').mockImplementationOnce(async (...call) => {
    await new Promise<void>((resolve) => {
      release = resolve;
    });
    return await store.change(...call);
  });
  return () => release();
}

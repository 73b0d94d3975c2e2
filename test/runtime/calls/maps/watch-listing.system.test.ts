/** How a watch lists its map: in pages, beside writes, compactions and failures, and after the replay. */

import fc from 'fast-check';
import { describe, expect, it, vi } from 'vitest';
import { MapChanges } from '../../../../runtime/calls/maps/map-changes.ts';
import { type MapChange, openMap } from '../../../../runtime/calls/maps/shared-map.ts';
import { keysWith, prefixOf } from '../../../../runtime/calls/store-keys.ts';
import { MemberStore } from '../../../../runtime/member/member-store.ts';
import { NodeMachine } from '../../../../runtime/member/node-machine.ts';
import { RangeWatches } from '../../../../runtime/node/thread/worker-store.ts';
import { VirtualClock } from '../../../../runtime/raft/clock/virtual-clock.ts';
import { deletion, put } from '../../../../runtime/store/build-requests.ts';
import type { ByteString } from '../../../../runtime/store/byte-string.ts';
import type { Operation } from '../../../../runtime/store/requests.ts';
import type { KeyValue } from '../../../../runtime/store/results.ts';
import { ClientCluster, collect } from '../../node/clients/client-cluster.ts';
import { bytesOf } from '../../raft/node-cluster.ts';

const PAGE = 1000;
const prefix = prefixOf('map', 'm');
const nameOf = (at: number) => `${at}`.padStart(5, '0');
const keyOf = (name: string) => `${prefix}${name}` as ByteString;
const set = (name: string, value: unknown) => put(keyOf(name), bytesOf(JSON.stringify(value)));
const namesTo = (count: number) => Array.from({ length: count }, (_, at) => nameOf(at));
const keysIn = (changes: readonly MapChange<unknown>[]) => changes.map(({ key }) => key);

const write = (store: MemberStore, success: readonly Operation[]) =>
  store.attempt({ kind: 'txn', comparisons: [], success, failure: [] });
const compact = (store: MemberStore) => store.attempt({ kind: 'compact', revision: store.revision });

function fill(store: MemberStore, count: number, value: unknown = 0) {
  const puts = namesTo(count).map((name) => set(name, value));
  const writes = [];
  while (puts.length > 0) writes.push(write(store, puts.splice(0, 100)));
  return Promise.all(writes);
}

/** A store whose turns of the event loop the test runs one by one. */
async function localStore(count: number) {
  const clock = new VirtualClock();
  const machine = new NodeMachine({ apply: (command) => command, query: (query) => query }, clock);
  const store = new MemberStore({
    clock,
    machine,
    propose: async (command) => machine.apply(command),
    read: async (query) => machine.query(query),
  });
  const turn = async (turns = 1) => {
    for (let done = 0; done < turns; done += 1) {
      clock.runDeferred();
      await new Promise((resolve) => setImmediate(resolve));
    }
  };
  await fill(store, count);
  return { clock, store, turn, map: openMap<number | string>({ sharedStore: store }, 'm') };
}

/** The values of each key must be ascending numbers. */
function expectNoOlderValue(changes: readonly MapChange<unknown>[]): void {
  const latest = new Map<string, number>();
  for (const { key, value } of changes) {
    if (typeof value !== 'number') continue;
    if (value <= (latest.get(key) ?? -1)) expect.fail(`${key} went back to ${value}`);
    latest.set(key, value);
  }
}

describe('a watch on a member', () => {
  it('lists each entry once although the store is compacted between all pages', async () => {
    const { store, map, turn } = await localStore(4 * PAGE);
    const { items } = collect(map.watch());

    for (let round = 0; round < 5; round += 1) {
      await write(store, [set(nameOf(0), round + 1)]);
      await compact(store);
      await turn();
    }

    expect(keysIn(items.slice(0, 4 * PAGE))).toEqual(namesTo(4 * PAGE));
    await turn(5);
    expect(items.at(-1)).toEqual({ key: nameOf(0), value: 5 });
  });

  it('yields all entries before a key that was created during the listing', async () => {
    const { store, map, turn } = await localStore(3 * PAGE);
    const { items } = collect(map.watch());

    await write(store, [set(`${nameOf(PAGE)}+`, 1)]);
    await write(store, [set('!', 1)]);
    await turn(10);

    expect(keysIn(items)).toEqual([...namesTo(3 * PAGE), `${nameOf(PAGE)}+`, '!']);
  });

  it('does not repeat changes whose result a later page has shown', async () => {
    const { store, map, turn } = await localStore(PAGE + 2);
    const { items } = collect(map.watch());

    for (const value of [1, 2]) await write(store, [set(nameOf(PAGE), value), set(nameOf(PAGE + 1), value)]);
    await write(store, [deletion(keyOf(nameOf(PAGE + 1)))]);
    await turn(5);

    expect(items.slice(PAGE)).toEqual([{ key: nameOf(PAGE), value: 2 }]);
  });

  it('never goes back, and ends with the entries of the map, whatever happens between the pages', async () => {
    const name = fc.constantFrom('!', nameOf(1), nameOf(PAGE + 1), nameOf(2 * PAGE), 'z');
    const step = fc.tuple(fc.constantFrom('set', 'set', 'delete', 'compact', 'turn'), name);
    const property = fc.asyncProperty(fc.array(step, { maxLength: 30, size: 'max' }), async (steps) => {
      const { store, map, turn } = await localStore(2 * PAGE + 1);
      const { items } = collect(map.watch());

      for (const [at, [kind, key]] of steps.entries()) {
        if (kind === 'turn') await turn();
        else if (kind === 'compact') await compact(store);
        else await write(store, [kind === 'set' ? set(key, at + 1) : deletion(keyOf(key))]);
      }
      await turn(30);

      expectNoOlderValue(items);
      const seen = [...new Map(items.map(({ key, value }) => [key, value]))];
      const existing = seen.filter(([, value]) => value !== undefined);
      expect(existing.sort().join(' ')).toBe([...(await map.entries())].sort().join(' '));
    });
    await fc.assert(property, { numRuns: 10 });
  });

  it('lists again if more changes are made during the listing than it may hold', async () => {
    const { store, map, turn } = await localStore(3 * PAGE);
    const changes = new MapChanges();
    const begin = vi.spyOn(changes, 'begin');
    store.follow(keysWith(prefix), changes);
    const large = Array.from({ length: 36 }, (_, at) => put(keyOf(`!${at}`), new Uint8Array(2 ** 20)));

    await write(store, large);
    await map.set('!last', 1);
    await turn(60);

    expect(begin).toHaveBeenCalledTimes(2);
    expect(changes.count).toBe(3 * PAGE + large.length + 1);
  });

  it('lets the event loop run while its reader works off a backlog', async () => {
    const { clock, map, turn } = await localStore(100);
    let [count, nowMs] = [0, 0];
    vi.spyOn(clock, 'nowMs').mockImplementation(() => nowMs);
    void (async () => {
      for await (const _ of map.watch()) [count, nowMs] = [count + 1, nowMs + 1];
    })();

    await new Promise((resolve) => setImmediate(resolve));
    expect(count).toBe(5);
    await turn(20);
    expect(count).toBe(100);
  });

  it('yields nothing that was deleted before a restart', async () => {
    const cluster = await ClientCluster.open();
    const jobs = () => openMap<number>(cluster.node('n2'), 'm');
    await cluster.until(fill(cluster.node('n2').sharedStore, 100));
    // The replay takes several turns.
    for (const name of namesTo(100)) await cluster.until(jobs().delete(name));
    await cluster.until(jobs().set('open', 1));
    await cluster.kill('n2');
    await cluster.startMember('n2');

    const { items } = collect(jobs().watch());
    await cluster.wait(1000);

    expect(items).toEqual([{ key: 'open', value: 1 }]);
  });
});

it('takes a backlog without a new iterator of its queue for each change, which would be quadratic', () => {
  const changes = new MapChanges();
  const value = bytesOf('1');
  changes.pairs(namesTo(PAGE).map((key) => ({ key, value, modRevision: 1 }) as KeyValue));
  const spies = (['keys', 'values', 'entries'] as const).map((name) => vi.spyOn(Map.prototype, name));

  while (changes.take() !== undefined);

  const iterators = spies.reduce((sum, { mock }) => sum + mock.calls.length, 0);
  for (const spy of spies) spy.mockRestore();
  expect(iterators).toBeLessThan(10);
});

it('sends the entries to the thread of the application in batches of a bounded size', async () => {
  const { store, turn } = await localStore(3 * PAGE);
  const watches = new RangeWatches();
  const next = async () => (await watches.next(store, { id: 1, range: keysWith(prefix) }))?.length;

  expect(await next()).toBe(PAGE);
  await turn(5);
  expect(await next()).toSatisfy((count: number) => count > PAGE && count < 2 * PAGE);
});

describe('a watch on a client', () => {
  /** 10 MB: the client stops in mid-listing until its reader goes on. */
  const COUNT = 200;

  async function stalledWatch(signal?: AbortSignal) {
    const cluster = await ClientCluster.open();
    const { sharedStore } = cluster.node('n2');
    for (const name of namesTo(COUNT))
      await cluster.until(write(sharedStore, [set(name, 'x'.repeat(50_000))]));
    const client = cluster.connect();
    const map = openMap<string | number>(client, 'm');
    await cluster.until(map.get('a'));
    const watch = map.watch(signal && { signal });
    await cluster.until(watch.next());
    await cluster.wait(100);
    return { cluster, sharedStore, watch };
  }

  it('reads pages only as its reader takes them, also across a compaction', async () => {
    const { cluster, sharedStore, watch } = await stalledWatch();
    for (const value of [1, 2]) await cluster.until(write(sharedStore, [set(nameOf(COUNT - 1), value)]));
    await cluster.until(write(sharedStore, [deletion(keyOf(nameOf(COUNT - 2))), set(nameOf(0), 3)]));
    await cluster.until(compact(sharedStore));

    const { items } = collect(watch);
    await cluster.wait(200);

    expect(keysIn(items.slice(0, -2))).toEqual(namesTo(COUNT - 2).slice(1));
    expect(items.slice(-2)).toEqual([
      { key: nameOf(COUNT - 1), value: 2 },
      { key: nameOf(0), value: 3 },
    ]);
  });

  it('goes on with its listing at the next member, and then yields what it has missed', async () => {
    const { cluster, sharedStore, watch } = await stalledWatch();
    await cluster.kill('n1');
    await cluster.wait(2000);
    await cluster.until(write(sharedStore, [deletion(keyOf(nameOf(0))), set('!', 1)]));

    const { items } = collect(watch);
    await cluster.wait(200);

    expect(keysIn(items)).toEqual([...namesTo(COUNT).slice(1), '!', nameOf(0)]);
    expect(items.at(-1)?.value).toBeUndefined();
  });

  it('leaves nothing on the member when it is aborted in mid-listing', async () => {
    const stop = new AbortController();
    const { cluster, watch } = await stalledWatch(stop.signal);
    expect(cluster.port('n1').status.openCalls).toBe(1);
    const { calls } = cluster.port('n1').status;

    stop.abort();
    await cluster.until(collect(watch).ended);
    await cluster.wait(100);

    expect(cluster.port('n1').status).toMatchObject({ openCalls: 0, calls });
  });
});

/** Concurrent updates of one key by several processes. */

import { beforeEach, describe, expect, it } from 'vitest';
import type { MapUpdate } from '../../../../runtime/calls/maps/map-updates.ts';
import { openMap, type SharedMap } from '../../../../runtime/calls/maps/shared-map.ts';
import { revisionOf } from '../../../../runtime/calls/shared-store.ts';
import { keysWith } from '../../../../runtime/calls/store-keys.ts';
import { range } from '../../../../runtime/store/build-requests.ts';
import type { NodeCluster } from '../../raft/node-cluster.ts';
import { electedCluster } from '../../raft/started-cluster.ts';

type Counts = Record<string, number>;

const servers = ['n1', 'n2', 'n3'];

let cluster: NodeCluster;

beforeEach(async () => {
  cluster = await electedCluster(3);
});

const mapOf = <Value>(id: string): SharedMap<Value> => openMap<Value>(cluster.node(id), 'any');

/** Advances time until the promise settles. */
async function resultOf<Result>(promise: Promise<Result>): Promise<Result> {
  let isSettled = false;
  const note = () => {
    isSettled = true;
  };
  promise.then(note, note);
  for (let passed = 0; !isSettled && passed < 20_000; passed += 1) await cluster.advance(1);
  expect(isSettled).toBe(true);
  return promise;
}

const revision = async () => {
  const everything = range(keysWith('map/'));
  return revisionOf(await resultOf(cluster.node('n1').sharedStore.read(everything)));
};

describe('update()', () => {
  it('loses no update when all processes change a key concurrently', async () => {
    const updates = servers.flatMap((id) =>
      Array.from({ length: 20 }, () => mapOf<number>(id).update('n', (count = 0) => count + 1)),
    );

    const results = await resultOf(Promise.all(updates));

    expect(await resultOf(mapOf('n2').get('n'))).toBe(60);
    expect(results.sort((one = 0, other = 0) => one - other)).toEqual(
      Array.from({ length: 60 }, (_, place) => place + 1),
    );
  });

  it('needs few commands for many callers in one process', async () => {
    const map = mapOf<number>('n2');
    await resultOf(map.set('n', 0));
    const before = await revision();

    const updates = Array.from({ length: 1000 }, () => map.update('n', (count = 0) => count + 1));
    await resultOf(Promise.all(updates));

    expect(await resultOf(map.get('n'))).toBe(1000);
    expect((await revision()) - before).toBeLessThan(10);
  });

  it('lets a function wait for another update of the same key', async () => {
    const map = mapOf<number>('n2');

    const outer = map.update('n', async (count = 0) => count + ((await map.update('m', () => 5)) ?? 0));
    const nested = map.update('n', async (count = 0) => {
      if (count === 5) await map.update('n', () => 10);
      return count + 1;
    });

    expect(await resultOf(Promise.all([outer, nested]))).toHaveLength(2);
  });

  it('lets a function throw only on a value that the map has really held', async () => {
    const takeOne = (left = 0) => {
      if (left === 0) throw new RangeError('sold out');
      return left - 1;
    };
    await resultOf(mapOf<number>('n1').set('tickets', 10));

    const sales = servers.flatMap((id) =>
      Array.from({ length: 5 }, () => mapOf<number>(id).update('tickets', takeOne)),
    );
    const outcomes = await resultOf(Promise.allSettled(sales));

    expect(outcomes.filter(({ status }) => status === 'fulfilled')).toHaveLength(10);
    expect(await resultOf(mapOf('n3').get('tickets'))).toBe(0);
  });

  it('waits for a promise, and gives the function the value that it will replace', async () => {
    const map = mapOf<string>('n2');
    await resultOf(map.set('a', 'old'));
    const seen: unknown[] = [];
    const change = async (value: string | undefined) => {
      seen.push(value);
      if (seen.length === 1) await mapOf<string>('n3').set('a', 'newer');
      return `${value}!`;
    };

    expect(await resultOf(map.update('a', change))).toBe('newer!');
    expect(seen).toEqual(['old', 'newer']);
  });

  it('leaves no unhandled rejection if an asynchronous function fails behind another update', async () => {
    const map = mapOf<number>('n2');
    const soldOut = new RangeError('sold out');
    const increment = () => map.update('n', (count = 0) => count + 1);

    // The first update runs alone, and the other two form a batch. Vitest fails on an unhandled rejection.
    const updates = [increment(), increment(), map.update('n', () => Promise.reject(soldOut))];

    expect(await resultOf(Promise.allSettled(updates))).toEqual([
      { status: 'fulfilled', value: 1 },
      { status: 'fulfilled', value: 2 },
      { status: 'rejected', reason: soldOut },
    ]);
  });

  it('deletes the key if the function returns undefined', async () => {
    const map = mapOf<number>('n2');
    await resultOf(map.set('a', 1));

    const results = [
      await resultOf(map.update('a', () => undefined)),
      await resultOf(map.update('a', (value) => value)),
    ];

    expect([...results, await resultOf(map.entries())]).toEqual([undefined, undefined, new Map()]);
  });

  it('changes nothing if the function returns an equal value', async () => {
    const map = mapOf<Counts>('n2');
    await resultOf(map.set('a', { pears: 1 }));
    const before = await revision();

    const result = await resultOf(map.update('a', (value) => ({ ...value })));

    expect([result, (await revision()) - before]).toEqual([{ pears: 1 }, 0]);
  });

  it('stores an object that the function has changed and returned', async () => {
    const map = mapOf<Counts>('n2');
    await resultOf(map.set('a', { pears: 1 }));

    await resultOf(map.update('a', (value) => Object.assign(value ?? {}, { plums: 2 })));

    expect(await resultOf(map.get('a'))).toEqual({ pears: 1, plums: 2 });
  });

  const refusals: Readonly<Record<string, readonly [change: unknown, message: string]>> = {
    'has thrown': [() => JSON.parse('{'), 'JSON'],
    'has returned a promise that rejects': [() => Promise.reject(new RangeError('too many')), 'too many'],
    'has changed the value and returned nothing': [
      (value: Counts) => void Object.assign(value, { plums: 2 }),
      'Return the new value',
    ],
    'has returned what JSON cannot express': [() => 1n, 'Cannot store the value'],
    'is none': [{ pears: 2 }, 'the change is Object'],
  };
  it.each(Object.entries(refusals))('keeps the value if the function %s', async (_, [change, message]) => {
    const map = mapOf<Counts>('n2');
    await resultOf(map.set('a', { pears: 1 }));

    const update = map.update('a', change as MapUpdate<Counts>);

    await expect(resultOf(update)).rejects.toThrow(message);
    expect(await resultOf(map.get('a'))).toEqual({ pears: 1 });
  });

  it('rejects when its node is stopped, or no majority is left', async () => {
    await resultOf(mapOf<number>('n2').set('a', 1));
    const stopped = mapOf<number>('n2').update('a', async (value = 0) => {
      await cluster.node('n2').stop();
      return value + 1;
    });

    await expect(resultOf(stopped)).rejects.toThrow('Server n2 was stopped');
    await cluster.node('n1').stop();
    await expect(resultOf(mapOf<number>('n3').update('a', (value = 0) => value + 1))).rejects.toThrow(
      'no leader could be reached',
    );
  });
});

describe('processes that change one key with get() and compareAndSet()', () => {
  /** Returns how often each caller has succeeded. */
  async function compete(callers: readonly string[]): Promise<readonly number[]> {
    await resultOf(mapOf('n1').set('n', 0));
    // Messages have latency, so the leader's process is the fastest.
    cluster.bytesPerMs = 200;
    const counts = callers.map(() => 0);
    let hasEnded = false;
    const working = callers.map(async (id, caller) => {
      const map = mapOf<number>(id);
      while (!hasEnded) {
        const found = await map.get('n');
        if (await map.compareAndSet('n', found, (found ?? 0) + 1)) counts[caller] = (counts[caller] ?? 0) + 1;
      }
    });
    for (let passed = 0; passed < 800; passed += 1) await cluster.advance(1);
    hasEnded = true;
    await resultOf(Promise.all(working));
    return counts;
  }

  it.each([
    ['one caller in each', servers],
    ['several in each', servers.flatMap((id) => [id, id, id])],
    ['all in one', ['n2', 'n2', 'n2', 'n2']],
    ['most on the leader', ['n1', 'n1', 'n1', 'n1', 'n1', 'n2', 'n3']],
  ])('all succeed: %s', async (_, callers) => {
    const counts = await compete(callers);

    const sum = counts.reduce((one, other) => one + other, 0);
    expect(Math.min(...counts)).toBeGreaterThan(sum / callers.length / 4);
  });
});

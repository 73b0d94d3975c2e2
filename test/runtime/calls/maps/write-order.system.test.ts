import { beforeEach, describe, expect, it } from 'vitest';
import { openMap, type SharedMap } from '../../../../runtime/calls/maps/shared-map.ts';
import { keyUnder, prefixOf } from '../../../../runtime/calls/store-keys.ts';
import { encode } from '../../../../runtime/calls/stored-values.ts';
import { put } from '../../../../runtime/store/build-requests.ts';
import { SeededRandom } from '../../../../tools/lib/seeded-random.ts';
import type { NodeCluster } from '../../raft/node-cluster.ts';
import { electedCluster } from '../../raft/started-cluster.ts';

let cluster: NodeCluster;

beforeEach(async () => {
  cluster = await electedCluster(3);
  await resultOf(mapOf('n2').set('session', 1));
});

const mapOf = (id: string) => openMap<unknown>(cluster.node(id), 'any');
const times = <Item>(length: number, make: (at: number) => Item) =>
  Array.from({ length }, (_, at) => make(at));

/** Advances time until the promise settles. */
async function resultOf<Result>(promise: Promise<Result>, withinMs = 8000): Promise<Result> {
  let isSettled = false;
  const note = () => (isSettled = true);
  promise.then(note, note);
  for (let passed = 0; !isSettled && passed < withinMs; passed += 5) await cluster.advance(5);
  expect(isSettled).toBe(true);
  return promise;
}

/** Makes a call. Returns its result, and what the result and the value must be if the value was `before`. */
function randomCall(map: SharedMap<unknown>, random: SeededRandom, before: unknown) {
  const [expected, next] = times(2, () => random.pick([undefined, 1, 2]));
  const holds = expected === before;
  const compare = () => [map.compareAndSet('key', expected, next), holds, holds ? next : before];
  return random.pick([
    compare,
    compare,
    () => [map.set('key', next ?? 0), undefined, next ?? 0],
    () => [map.delete('key'), before !== undefined, undefined],
    () => [map.update('key', (value) => value ?? next), before ?? next, before ?? next],
  ])();
}

describe('overlapping writes of one key', () => {
  it.each([1, 2, 3])('have the results of sequential ones while leaders hand over, seed %i', async (seed) => {
    const random = new SeededRandom(seed);
    cluster.bytesPerMs = 200;
    const calls: unknown[][] = [];

    for (let count = 0; count < 300; count += 1) {
      calls.push(randomCall(mapOf('n2'), random, calls.at(-1)?.[2]));
      if (count % 30 === 0) for (const id of ['n1', 'n2', 'n3']) void cluster.node(id).handOver();
      if (random.chance(0.7)) await cluster.advance(2);
    }

    expect(await resultOf(Promise.all(calls.map(([result]) => result)))).toEqual(
      calls.map((call) => call[1]),
    );
    expect(await resultOf(mapOf('n3').get('key'))).toBe(calls.at(-1)?.[2]);
  });

  it.each([
    ['sets', (at: number) => mapOf('n2').set('key', at)],
    ['deletions', () => mapOf('n2').delete('key')],
    ['a chain of comparisons', (at: number) => mapOf('n2').compareAndSet('key', at || undefined, at + 1)],
    ['failing comparisons', (at: number) => mapOf('n2').compareAndSet('key', at, 0)],
  ])('share a command: %s', async (_, write) => {
    const before = cluster.node('n1').status().lastLogIndex;

    await resultOf(Promise.all(times<unknown>(500, write)));

    expect(cluster.node('n1').status().lastLogIndex - before).toBeLessThanOrEqual(2);
  });

  it('leave out one that is aborted or too large', async () => {
    const [map, stop] = [mapOf('n2'), new AbortController()];
    const values = [1, 'x'.repeat(2 ** 22), 2, 'x'.repeat(2 ** 22 - 20)];
    const writes = [
      ...values.map((value) => map.set('key', value)),
      map.set('key', 3, { signal: stop.signal }),
    ];

    stop.abort();
    const outcomes = await resultOf(
      Promise.all(writes.map((write) => write.catch(({ outcome }) => outcome))),
    );

    expect(outcomes).toEqual([undefined, 'refused', undefined, 'refused', 'refused']);
    expect(await resultOf(map.get('key'))).toBe(2);
  });

  it('are withdrawn together if their command has not been sent', async () => {
    const [map, stop] = [mapOf('n2'), new AbortController()];
    cluster.bytesPerMs = 200;
    const others = Promise.all(times(600, (at) => map.set(`${at}`, at)));
    const writes = [
      map.compareAndSet('key', undefined, 1, { signal: stop.signal }),
      map.set('key', 2, { signal: stop.signal }),
    ];
    await cluster.advance(1);

    stop.abort();

    for (const write of writes) await expect(write).rejects.toMatchObject({ outcome: 'refused' });
    await resultOf(others);
    expect(await resultOf(map.update('key', (value) => value))).toBeUndefined();
  });

  it('share one timeout if there is no leader', async () => {
    cluster.isolate('n2');

    const writes = times(3000, (at) =>
      mapOf('n2')
        .set('key', at)
        .catch(({ outcome }) => outcome),
    );

    expect(new Set((await resultOf(Promise.all(writes))).slice(1))).toEqual(new Set(['refused']));
  });
});

describe('an async update', () => {
  const append = (mark: string) => (value: unknown) => `${value ?? ''}${mark}`;
  const later = (mark: string) => async (value: unknown) => append(mark)(value);

  it('sees the result of an earlier update, also if it then changes nothing', async () => {
    const map = mapOf('n2');
    cluster.bytesPerMs = 200;

    const updates = [map.update('key', append('a')), map.update('key', async (same) => same)];

    expect(await resultOf(Promise.all(updates))).toEqual(['a', 'a']);
  });

  it('may await another update of its key while it waits for an earlier one', async () => {
    const map = mapOf('n2');
    const nested = async (value: unknown) => `${value}${await map.update('key', (same) => same)}`;

    const updates = [map.update('key', append('a')), map.update('key', nested)];

    expect(await resultOf(Promise.all(updates))).toEqual(['a', 'aa']);
  });

  it('does not share the error of an earlier update that is aborted', async () => {
    const [map, stop] = [mapOf('n2'), new AbortController()];
    const aborted = map.update('key', append('a'), { signal: stop.signal }).catch(({ outcome }) => outcome);

    const update = map.update('key', (value) => {
      stop.abort();
      return later('b')(value);
    });

    expect(await resultOf(Promise.all([aborted, update]))).toEqual(['refused', 'b']);
  });
});

it.each([
  ['a value', () => 'mine'],
  ['a promise', async () => 'mine'],
])('updates that return %s and keep conflicting are refused after one request timeout', async (_, change) => {
  cluster.bytesPerMs = 50;
  const key = keyUnder(prefixOf('map', 'any'), 'key');
  let count = 0;
  const conflicting = () => {
    count += 1;
    // Not through the queue of a map, so that it is certain to come first.
    cluster
      .node('n1')
      .sharedStore.attempt(put(key, encode(count)))
      .catch(() => undefined);
    return change();
  };

  const updates = times(3, () => {
    void mapOf('n2').delete('key');
    return mapOf('n2')
      .update('key', conflicting)
      .catch(({ name, outcome }) => `${name} ${outcome}`);
  });

  expect(await resultOf(Promise.all(updates))).toEqual(times(3, () => 'RequestTimeoutError refused'));
});

it.each(['throws', 'is closed'])(
  'the next leader job sees the unawaited writes of one that %s',
  async (end) => {
    cluster.bytesPerMs = 2000;
    const first = cluster.node('n1').whileLeading(() => {
      for (let at = 1; at <= 100; at += 1) {
        void mapOf('n1').set('key', -at);
        void mapOf('n1').update('key', () => at);
      }
      if (end === 'throws') throw new Error('failed');
      void cluster.node('n1').close({ handOver: true, timeoutMs: 20_000 });
    });
    first.catch(() => undefined);

    const next = ['n2', 'n3'].map((id) => cluster.node(id).whileLeading(() => mapOf(id).get('key')));

    expect(await resultOf(Promise.race(next))).toBe(100);
  },
);

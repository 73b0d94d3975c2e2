import { beforeEach, describe, expect, it } from 'vitest';
import { type MapChange, openMap, type SharedMap } from '../../../../runtime/calls/maps/shared-map.ts';
import { bytesOf, type NodeCluster, textOf } from '../../raft/node-cluster.ts';
import { electedCluster } from '../../raft/started-cluster.ts';

interface Cart {
  readonly items: readonly string[];
}

let cluster: NodeCluster;

beforeEach(async () => {
  cluster = await electedCluster(3);
});

const carts = (id: string): SharedMap<Cart> => openMap<Cart>(cluster.node(id), 'carts');

/** Advances time until the promise settles. */
async function resultOf<Result>(promise: Promise<Result>): Promise<Result> {
  let isSettled = false;
  const note = () => {
    isSettled = true;
  };
  promise.then(note, note);
  for (let passed = 0; !isSettled && passed < 10_000; passed += 5) await cluster.advance(5);
  expect(isSettled).toBe(true);
  return promise;
}

const pear: Cart = { items: ['pear'] };
const plum: Cart = { items: ['plum', 'ü\0'] };

describe('a map', () => {
  it('keeps awkward keys apart, and rejects those that UTF-8 cannot encode', async () => {
    const keys = ['__proto__', 'constructor', 'a', 'a/', 'a\0', '\ufeffa', '\ufffd', '😀', 'x'.repeat(1024)];
    const map = openMap<string>(cluster.node('n1'), 'keys');

    await resultOf(Promise.all(keys.map((key) => map.set(key, key))));

    expect(await resultOf(map.entries())).toEqual(new Map(keys.map((key) => [key, key])));
    for (const key of ['', '\ud83d', 'a\ude00', 'ü'.repeat(513)])
      await expect(map.set(key, '')).rejects.toMatchObject({
        name: 'InvalidOptionsError',
        outcome: 'refused',
      });
  });

  it('ends a watch with the error of an onListed that rejects', async () => {
    const watch = carts('n1').watch({ onListed: () => Promise.reject(new Error('not ready')) });

    await expect(resultOf(watch.next())).rejects.toThrow('not ready');
  });

  it('shares no keys with other maps, whatever their names are', async () => {
    const names = ['a', 'a/', 'a/1', '1/a', 'ä', '\0'];
    for (const name of names) await resultOf(openMap(cluster.node('n1'), name).set('1/x', name));

    for (const name of names)
      expect(await resultOf(openMap(cluster.node('n2'), name).entries())).toEqual(new Map([['1/x', name]]));
  });

  it('rejects values and names that it cannot store', async () => {
    const map = openMap<unknown>(cluster.node('n1'), 'any');
    const circle: { self?: unknown } = {};
    circle.self = circle;

    for (const value of [undefined, () => 1, 1n, circle])
      await expect(map.set('a', value)).rejects.toThrow('Cannot store the value');
    await expect(map.set('', 1)).rejects.toThrow('as a key of the map "any"');
    expect(() => openMap(Promise.resolve() as never, 'a')).toThrow('the node is Promise');
    expect(() => openMap(cluster.node('n1'), 7 as never)).toThrow('Cannot use 7 as the name of a map');
  });

  it('is not visible to the application’s state machine', async () => {
    await resultOf(carts('n1').set('ann', pear));
    await resultOf(cluster.node('n2').propose(bytesOf('own')));

    expect(cluster.journal('n2')).toEqual(['own']);
    expect(textOf(await resultOf(cluster.node('n3').read(bytesOf('all'))))).toBe('all: own');
  });
});

describe('a watcher of a map', () => {
  async function watch(id: string): Promise<MapChange<Cart>[]> {
    const seen: MapChange<Cart>[] = [];
    void (async () => {
      for await (const change of carts(id).watch()) seen.push(change);
      seen.push({ key: 'end', value: undefined });
    })();
    await cluster.pass(100);
    return seen;
  }

  it('gets the latest value of each key if it is slow', async () => {
    const changes = carts('n1').watch()[Symbol.asyncIterator]();
    const first = changes.next();
    for (let turn = 0; turn < 5; turn += 1)
      await resultOf(carts('n1').set(`k${turn % 2}`, { items: [String(turn)] }));
    await cluster.pass(100);

    expect(await first).toMatchObject({ value: { key: 'k0', value: { items: ['0'] } } });
    const rest = [await changes.next(), await changes.next()].map(({ value }) => value);
    expect(rest).toContainEqual({ key: 'k0', value: { items: ['4'] } });
    expect(rest).toContainEqual({ key: 'k1', value: { items: ['3'] } });
  });

  it('misses nothing when changes were compacted before it could read them', async () => {
    await resultOf(carts('n1').set('old', pear));
    await resultOf(carts('n1').set('same', pear));
    const seen = await watch('n3');
    cluster.isolate('n3');
    await resultOf(carts('n1').delete('old'));
    await resultOf(carts('n1').set('new', plum));
    for (const id of ['n1', 'n2']) cluster.node(id).trigger({ type: 'CompactionRequested' });
    const { revision } = (await resultOf(
      cluster.node('n1').sharedStore.attempt({ kind: 'compact', revision: 4 }),
    )) as { readonly revision: number };
    await cluster.pass(500);
    cluster.isLost = () => false;
    await cluster.pass(3000);

    expect(revision).toBeGreaterThan(4);
    expect(seen.slice(2)).toHaveLength(2);
    expect(seen.slice(2)).toContainEqual({ key: 'old', value: undefined });
    expect(seen.slice(2)).toContainEqual({ key: 'new', value: plum });
  });

  it('ends with the node, and when its signal is aborted', async () => {
    const seen = await watch('n2');
    const controller = new AbortController();
    const changes = carts('n3').watch({ signal: controller.signal });
    const next = changes.next();
    controller.abort();
    await cluster.node('n2').stop();
    await cluster.pass(10);

    expect(seen).toEqual([{ key: 'end', value: undefined }]);
    expect(await next).toEqual({ done: true, value: undefined });
  });
});

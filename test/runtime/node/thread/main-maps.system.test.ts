/** Maps of nodes that run in other threads. */

import { expect, it } from 'vitest';
import { type MapChange, openMap } from '../../../../runtime/calls/maps/shared-map.ts';
import { eventually } from '../../../product/server/eventually.ts';
import { ThreadNodes } from './thread-nodes.ts';

interface Cart {
  readonly items: readonly string[];
}

const pear: Cart = { items: ['pear'] };
const plum: Cart = { items: ['plum'] };

it('keeps the order of writes with and without a signal', async () => {
  const node = await (await ThreadNodes.prepare('n1')).open('n1');
  const carts = openMap<Cart>(node, 'carts');
  const { signal } = new AbortController();

  await Promise.all([carts.set('ann', pear, { signal }), carts.set('ann', plum)]);

  expect(await carts.get('ann')).toEqual(plum);
});

it('delivers the entries and their changes until the loop or the node ends', async () => {
  const cluster = await ThreadNodes.prepare('n1');
  const node = await cluster.open('n1');
  const carts = openMap<Cart>(node, 'carts');
  const seen: MapChange<Cart>[] = [];
  await carts.set('ann', pear);

  const watching = (async () => {
    for await (const change of carts.watch()) seen.push(change);
  })();
  await eventually('the entry is seen', () => seen.length === 1);
  await carts.set('bob', plum);
  await eventually('the change is seen', () => seen.length === 2);
  await carts.delete('ann');
  await eventually('the deletion is seen', () => seen.length === 3);
  for await (const { key } of carts.watch()) {
    expect(key).toBe('bob');
    break;
  }
  await node.stop();
  await watching;

  expect(seen).toEqual([
    { key: 'ann', value: pear },
    { key: 'bob', value: plum },
    { key: 'ann', value: undefined },
  ]);
  await expect(carts.get('bob')).rejects.toMatchObject({ name: 'NodeStoppedError', outcome: 'refused' });
});

it('counts map writes towards the limit on outstanding bytes before they reach the thread', async () => {
  const cluster = await ThreadNodes.prepare('n1');
  const node = await cluster.open('n1', { requestLimits: { maxRequestBytes: 2000, maxOpenBytes: 2000 } });
  const map = openMap<string>(node, 'large');

  const first = map.set('a', 'x'.repeat(1500));
  const second = map.set('b', 'x'.repeat(1500)).catch(({ name }) => name);

  // The rejection needs no response from the thread, which would arrive in a later turn.
  expect(await Promise.race([second, new Promise((resolve) => setImmediate(resolve))])).toBe(
    'QueueFullError',
  );
  await first;
});

it('aborts a call in the thread of the node too, and watches one key', async () => {
  const cluster = await ThreadNodes.prepare('n1', 'n2');
  const carts = openMap<Cart>(await cluster.open('n1'), 'carts');
  const stop = new AbortController();
  const setting = carts.set('ann', pear, { signal: stop.signal });

  stop.abort();

  await expect(setting).rejects.toMatchObject({ name: 'AbortError' });
  await cluster.open('n2');
  for (const key of ['abe', 'bob']) await carts.set(key, plum, { signal: new AbortController().signal });
  expect([...(await carts.entries()).keys()]).toEqual(['abe', 'bob']);
  expect((await carts.watch({ key: 'bob' }).next()).value).toEqual({ key: 'bob', value: plum });
});

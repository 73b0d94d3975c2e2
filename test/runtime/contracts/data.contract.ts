/** What docs/library/maps.md and machines.md promise. The tests share a deployment. */

import { describe, expect, it } from 'vitest';
import { CommandRefusedError, RequestTooLargeError, StoreFullError } from '../../../runtime/base/errors.ts';
import { openMachine } from '../../../runtime/calls/machines/open-machine.ts';
import { openMap } from '../../../runtime/calls/maps/shared-map.ts';
import { inventory } from '../member/machines/inventory.ts';
import { type Deployment, endOf, invalid, type Process, QUOTA_BYTES } from './access-paths.ts';

/** Every call that takes a signal. */
export function callsOf(process: Process, options: object = {}) {
  const map = openMap<number>(process, 'calls');
  const { commands, queries, state } = openMachine(process, inventory);
  const writes = [
    () => map.set('a', 1, options),
    () => map.delete('a', options),
    () => map.compareAndSet('a', 1, 2, options),
    () => commands.discard('a', options),
  ];
  // An update reads before it writes.
  const reads = [
    () => map.get('a', options),
    () => map.entries(options),
    () => map.update('a', () => 1, options),
    () => queries.available('a', options),
    () => state.stock.get('a', options),
    () => process.locks.query('a', options),
  ];
  return { writes, reads, all: [...writes, ...reads] };
}

export async function expectAll(ends: readonly Promise<unknown>[], expected: object): Promise<void> {
  expect(await Promise.all(ends)).toMatchObject(ends.map(() => expected));
}

export function describeData(deployment: () => Deployment): void {
  const mapsOf = <Value>(name: string) =>
    [openMap<Value>(deployment().process, name), openMap<Value>(deployment().other, name)] as const;

  describe('a map', () => {
    it('has the same entries in every process, as soon as a write has ended', async () => {
      const [map, other] = mapsOf<object>('entries');

      for (const key of ['é', 'b', 'a', 'c']) await other.set(key, { key });
      await map.set('b', { at: new Date(0), missing: undefined });
      const results = [await map.delete('c'), await map.delete('c'), await map.get('c')];

      expect(results).toEqual([true, false, undefined]);
      expect(await other.get('b')).toStrictEqual({ at: '1970-01-01T00:00:00.000Z' });
      expect([...(await map.entries()).keys()]).toEqual(['a', 'b', 'é']);
      expect([...(await map.entries({ from: 'b', limit: 1 })).keys()]).toEqual(['b']);
      expect([...(await map.entries({ reverse: true, after: 'é', limit: 1 })).keys()]).toEqual(['b']);
      expect([...(await map.entries({ prefix: 'é' })).keys()]).toEqual(['é']);
    });

    it('changes a value only if it is the expected one', async () => {
      const [map] = mapsOf<number>('expected');

      const results = [
        await map.compareAndSet('a', undefined, 1),
        await map.compareAndSet('a', undefined, 2),
        await map.compareAndSet('a', 2, 3),
        await map.compareAndSet('a', 1, undefined),
      ];

      expect([results, await map.get('a')]).toEqual([[true, false, false, true], undefined]);
    });

    it('loses no concurrent update, and writes nothing for one that throws', async () => {
      const maps = mapsOf<number>('updates');
      const error = new RangeError('no paper');

      await Promise.all(
        maps.flatMap((map) => [1, 2, 3].map(() => map.update('n', (count = 0) => count + 1))),
      );

      await expect(maps[0].update('n', () => Promise.reject(error))).rejects.toBe(error);
      expect(await maps[0].get('n')).toBe(6);
    });

    it('rejects invalid keys, values and options', async () => {
      const [map] = mapsOf<unknown>('invalid');
      const { signal } = new AbortController();

      const calls = [
        () => openMap(deployment().process, ''),
        () => map.get(''),
        () => map.delete('x'.repeat(1025)),
        () => map.set('\ud800', 1),
        () => map.set('a', { tags: new Set() }),
        () => map.update('a', 1 as never),
        () => map.entries({ limit: -1 }),
        () => map.watch({ key: 'a', prefix: 'b' }).next(),
        () => map.watch({ signal: 'stop' as never }).next(),
        () => map.watch({ keys: 'a' } as never).next(),
        () => deployment().process.locks.query(''),
        ...callsOf(deployment().process, { signal: 'stop' }).all,
        ...callsOf(deployment().process, { signal, timeoutMs: 1 }).all,
      ];

      await expectAll(calls.map(endOf), invalid);
    });
  });

  describe('a watch', () => {
    it('yields the entries of its map, key or prefix, and then each change', async () => {
      const [map, other] = mapsOf<number>('watched');
      for (const key of ['pe', 'pear']) await map.set(key, 1);
      const [all, ...some] = [{}, { key: 'pear' }, { prefix: 'pea' }].map((options) => map.watch(options));
      const next = async (watch: typeof all) => Object.values((await watch?.next())?.value ?? {}).join();
      const seen = [[await next(all), await next(all)], await Promise.all(some.map(next))];

      await other.set('pears', 2);
      await other.delete('pear');
      seen.push([await next(all), await next(all)], await Promise.all(some.map(next)));
      for (const watch of [all, ...some]) await watch?.return();

      expect(seen).toEqual([
        ['pe,1', 'pear,1'],
        ['pear,1', 'pear,1'],
        ['pears,2', 'pear,'],
        ['pear,', 'pears,2'],
      ]);
    });

    it('ends without an error when its signal is aborted, before or while it waits', async () => {
      const [map] = mapsOf<number>('aborted');
      await map.set('a', 1);
      const stop = new AbortController();
      const watch = map.watch({ signal: stop.signal });
      await watch.next();
      const waiting = watch.next();

      stop.abort();

      await expectAll([waiting, map.watch({ signal: stop.signal }).next()], { done: true });
    });
  });

  describe('a typed machine', () => {
    const open = () => openMachine<typeof inventory>(deployment().process, 'inventory');

    it('applies a command once, and shows its effect to queries, reads and watches', async () => {
      const { commands, queries, state } = open();

      const totals = await Promise.all([1, 2].map((count) => commands.restock({ sku: 'pear', count })));

      expect(totals).toEqual([1, 3]);
      expect([await queries.available('pear'), await state.stock.get('pear')]).toEqual([3, 3]);
      for await (const change of state.stock.watch({ key: 'pear' }))
        return expect(change).toEqual({ key: 'pear', value: 3 });
    });

    it('refuses a command that throws, has an invalid argument or does not exist', async () => {
      const { commands, queries } = open();

      const errors = await Promise.all([
        endOf(() => commands.reserve({ id: 'order', sku: 'plum', count: 1 })),
        endOf(() => commands.restock({ sku: 'plum', count: -1 })),
        endOf(() => commands['restok' as 'discard']('plum')),
        endOf(() => queries['availabel' as 'available']('plum')),
        endOf(() => queries.available(1 as never)),
      ]);

      for (const error of errors) expect(error).toBeInstanceOf(CommandRefusedError);
      expect(errors).toMatchObject([
        { outcome: 'refused', kind: 'refused', reason: 'sold out', code: 'SOLD_OUT', fields: { left: -1 } },
        { outcome: 'refused', kind: 'invalid', issues: [{ path: ['count'] }] },
        { outcome: 'refused', kind: 'invalid', reason: expect.stringContaining('inventory.restock?') },
        { outcome: 'refused', kind: 'invalid', reason: expect.stringContaining('inventory.available?') },
        { outcome: 'refused', kind: 'bug', fields: {} },
      ]);
      expect(await queries.holdCount()).toBe(0);
      await expect(commands.discard(new Date() as never)).rejects.toMatchObject(invalid);
    });

    it('has no misspelled map, and no state under a misspelled name', async () => {
      const { process } = deployment();
      const stateOf = (name: string) => openMachine<typeof inventory>(process, name as 'inventory').state;
      const misspelled = [
        open().state['stok' as 'stock'],
        stateOf('inventory')['stok' as 'stock'],
        stateOf('inventroy').stock,
      ];

      for (const map of misspelled) {
        const reads = [() => map.get('pear'), () => map.entries(), async () => await map.watch().next()];
        await expectAll(reads.map(endOf), invalid);
      }
      expect(await stateOf('inventory').stock.get('missing')).toBeUndefined();
    });
  });

  describe('every call', () => {
    it.each([[{ ttlMs: 1 }], ['text'], [true]])('refuses %j in the place of its options', async (options) => {
      await expectAll(callsOf(deployment().process, options as never).all.map(endOf), invalid);
    });

    it('refuses a number after a value or an argument, which is no index of a callback', async () => {
      const [map] = mapsOf<number>('extra');
      const { commands } = openMachine(deployment().process, inventory);
      const calls = [
        () => map.set('a', 1, 60 as never),
        () => map.compareAndSet('a', 1, 2, 60 as never),
        () => map.update('a', () => 1, 60 as never),
        () => commands.discard('a', 60 as never),
      ];

      await expectAll(calls.map(endOf), invalid);
    });

    it('is refused if its signal is already aborted', async () => {
      const { all } = callsOf(deployment().process, { signal: AbortSignal.abort('why') });

      await expectAll(all.map(endOf), { name: 'AbortError', outcome: 'refused', cause: 'why' });
    });

    it('is refused if it is too large', async () => {
      const [map] = mapsOf<string>('large');
      const { commands, queries } = openMachine(deployment().process, inventory);
      const large = 'x'.repeat(4 * 2 ** 20);

      for (const call of [
        () => map.set('a', large),
        () => commands.discard(large),
        () => queries.available(large),
      ]) {
        const error = await endOf(call);

        expect(error).toBeInstanceOf(RequestTooLargeError);
        expect(error).toMatchObject({ outcome: 'refused' });
      }
    });

    it('that adds data is refused at the quota, until a deletion has made room', async () => {
      const { process } = deployment();
      const [map] = mapsOf<string>('quota');
      const { commands } = openMachine(process, inventory);
      const [keys, value] = [['a', 'b', 'c', 'd'], 'x'.repeat(QUOTA_BYTES / 4)];
      await commands.restock({ sku: 'fig' });
      for (const key of keys) await map.set(key, value);

      const errors = [
        await endOf(() => map.set('e', '')),
        await endOf(() => commands.restock({ sku: 'nut' })),
      ];
      await process.locks.request('quota', () => map.set('a', value));
      await Promise.all(keys.map((key) => map.delete(key)));

      for (const error of errors) expect(error).toBeInstanceOf(StoreFullError);
      expect(errors).toMatchObject([{ outcome: 'refused' }, { outcome: 'refused' }]);
      await Promise.all([map.set('e', ''), commands.restock({ sku: 'nut' })]);
    });
  });
}

/** The scans of tables: their results against a sorted array, and the work that they do. */

import fc from 'fast-check';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { KeyValueStore } from '../../../runtime/store/key-value-store.ts';
import type { EntriesOptions, TableData } from '../../../runtime/tables/table-data.ts';
import { anyScan, expectedKeys, KEYS } from '../calls/maps/scan-model.ts';
import { OpenedHosts } from '../groups/opened-hosts.ts';
import { skipIdleTime } from '../node/system/quick-environment.ts';

skipIdleTime();

async function keysOf(table: TableData<string>, options: EntriesOptions = {}): Promise<string[]> {
  const keys: string[] = [];
  for await (const { key } of table.entries(options)) keys.push(key);
  return keys;
}

const scans = fc.sample(anyScan, { numRuns: 100, seed: 1 });
const numbered = (count: number) => Array.from({ length: count }, (_, at) => String(at).padStart(4, '0'));

describe('a scan of a table', () => {
  const sharedHosts = OpenedHosts.forFile();

  it('agrees with a sorted array across shards, on hosts with and without a replica', async () => {
    const tables = await sharedHosts().table<string>('range', { splitBy: 'range', copies: 1 });
    await Promise.all(KEYS.map((key) => tables[0].set(key, '')));
    for (const key of ['a\0', 'b', '😀']) await tables[0].split(key);

    for (const scan of [
      { reverse: true },
      { reverse: true, to: 'a\0' },
      { reverse: true, to: 'b' },
      ...scans,
    ])
      for (const table of tables) expect(await keysOf(table, scan)).toEqual(expectedKeys(KEYS, scan));
  });

  it('by hash is ordered within a prefix, continues after any key, and refuses the rest', async () => {
    const [table] = await sharedHosts().table<string>('hash', {
      splitBy: 'hash',
      keepTogether: '/',
      copies: 1,
    });
    await Promise.all(KEYS.map((key) => table.set(key, '')));
    const all = await keysOf(table);

    for (const scan of scans.map((each, at) => ({ ...each, prefix: at % 2 === 0 ? '/' : 'a/' })))
      expect(await keysOf(table, scan)).toEqual(expectedKeys(KEYS, scan));
    expect(await keysOf(table, { after: all[99], limit: 100 })).toEqual(all.slice(100, 200));
    for (const scan of [{ prefix: 'a' }, { reverse: true }, { from: 'a' }, { to: 'a' }])
      await expect(keysOf(table, scan)).rejects.toThrow('pass a prefix that contains "/"');
  });

  it('in reverse reads all pages of a shard at one revision, and visits each row a few times', async () => {
    const [table] = await sharedHosts().table<string>('pages', { splitBy: 'range', copies: 1 });
    const keys = numbered(4000);
    await Promise.all(keys.map((key) => table.set(key, '')));
    const scan = table.entries({ reverse: true });
    const found = [(await scan.next()).value?.key];
    await Promise.all([table.delete('0001'), table.delete('2000'), table.set('2000 new', '')]);
    const visits = vi.spyOn(KeyValueStore.prototype, 'versionAt');
    onTestFinished(() => visits.mockRestore());

    for await (const { key } of scan) found.push(key);

    expect(found).toEqual(keys.toReversed());
    expect(visits.mock.calls.length).toBeLessThan(3 * keys.length);
  });

  it.each([false, true])(
    'for one row visits no row that was deleted before; reverse: %s',
    async (reverse) => {
      const [table] = await sharedHosts().table<string>(`queue ${reverse}`, { splitBy: 'range', copies: 1 });
      const keys = reverse ? numbered(600).reverse() : numbered(600);
      await Promise.all(keys.map((key) => table.set(key, '')));
      await Promise.all(keys.slice(0, 300).map((key) => table.delete(key)));
      const visits = vi.spyOn(KeyValueStore.prototype, 'versionAt');
      onTestFinished(() => visits.mockRestore());

      expect(await keysOf(table, { limit: 1, reverse })).toEqual([keys[300]]);

      expect(visits.mock.calls.length).toBeLessThan(10);
    },
  );
});

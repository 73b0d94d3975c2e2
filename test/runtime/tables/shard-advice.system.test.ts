/** When shards are split and merged automatically. */

import { expect, it } from 'vitest';
import { PlannedTable } from './planned-table.ts';

const letters = 'abcdefghijklmnopqrst';
const anyLetter = (at: number) => letters[(at * 7) % letters.length] as string;

it('splits a shard that gets most writes of its host, at their median key', async () => {
  const table = new PlannedTable(['']);

  await table.minutes(3, 90_000, anyLetter);

  expect(table.starts).toEqual(['', 'k']);
  await table.minutes(60, 90_000, anyLetter);
  expect(table.starts).toEqual(['', 'k']);
});

it('does not split a shard for few writes, or for keys that are added at the end', async () => {
  const idle = new PlannedTable(['']);
  const log = new PlannedTable(['']);

  await idle.minutes(20, 20_000, anyLetter);
  await log.minutes(20, 90_000, (at) => String(at).padStart(9, '0'));

  expect([idle.starts, log.starts]).toEqual([[''], ['']]);
});

it('merges neighbours that have been small for ten minutes', async () => {
  const table = new PlannedTable(['', 'd', 'h', 'p']);
  table.sizes.set('d', 20);

  await table.minutes(10);
  expect(table.starts).toEqual(['', 'd', 'h', 'p']);
  await table.minutes(2);
  expect(table.starts).toEqual(['', 'd', 'h']);
  table.sizes.set('d', 1);
  await table.minutes(9);
  expect(table.starts).toEqual(['', 'd', 'h']);
  await table.minutes(4);

  expect(table.starts).toEqual(['']);
});

it('does not merge the initial shards of a hash-sharded table', async () => {
  const starts = Array.from({ length: 9 }, (_, at) => (at === 0 ? '' : `${at}`));
  const table = new PlannedTable(starts, { splitBy: 'hash' });

  await table.minutes(30);

  expect(table.starts).toEqual(starts);
});

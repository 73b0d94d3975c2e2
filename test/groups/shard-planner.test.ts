/** When shards are split, merged and moved automatically. */

import { expect, it } from 'vitest';
import { HostLoad } from '../../runtime/tables/host-load.ts';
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

it('spreads replicas and leaders to a host that was added', async () => {
  const starts = Array.from({ length: 8 }, (_, at) => (at === 0 ? '' : `${at}`));
  const table = new PlannedTable(starts, { splitBy: 'hash' });
  expect(table.record.parts.map(({ members }) => members[0]).sort()).toEqual([
    'h1',
    'h1',
    'h1',
    'h2',
    'h2',
    'h2',
    'h3',
    'h3',
  ]);
  table.hosts = ['h1', 'h2', 'h3', 'h4'];

  await table.minutes(10);

  const { parts } = table.record;
  const counts = table.hosts.map((host) => ({
    copies: parts.filter(({ members }) => members.includes(host)).length,
    leads: parts.filter(({ members }) => members[0] === host).length,
  }));
  expect(counts).toEqual(counts.map(() => ({ copies: 6, leads: 2 })));
});

it('moves no replicas to an unreachable host', async () => {
  const table = new PlannedTable(['', 'd', 'h', 'p'], { splitBy: 'hash' });
  table.hosts = ['h1', 'h2', 'h3', 'h4'];
  table.down = ['h4'];

  await table.minutes(10);

  expect(table.record.parts.filter(({ members }) => members.includes('h4'))).toEqual([]);
});

it('puts new shards only on reachable hosts, if there are enough', () => {
  const load = (...down: readonly string[]) =>
    new HostLoad(['h1', 'h2', 'h3', 'h4'], [], (host) => !down.includes(host));

  const places = (hosts: HostLoad) =>
    [hosts.allocate(3), hosts.allocate(3)].map((members) => members.toSorted());
  expect(places(load('h1'))).toEqual([
    ['h2', 'h3', 'h4'],
    ['h2', 'h3', 'h4'],
  ]);
  const [leader, ...others] = load('h1', 'h3').allocate(3);
  expect(['h2', 'h4']).toContain(leader);
  expect(others).toContain('h1');
});

it('does not choose an unreachable host as the leader', () => {
  const parts = [
    ['h1', 'h2'],
    ['h1', 'h2'],
    ['h1', 'h2'],
  ].map((members) => ({ members }));
  const load = (down: string) => new HostLoad(['h1', 'h2'], parts, (host) => host !== down);

  expect(load('').rebalanced({ members: ['h1', 'h2'] })).toEqual(['h2', 'h1']);
  expect(load('h2').rebalanced({ members: ['h1', 'h2'] })).toBeNull();
});

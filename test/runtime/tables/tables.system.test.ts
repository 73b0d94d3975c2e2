import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { HostCalls } from '../../../runtime/groups/host-calls.ts';
import type { RaftHost } from '../../../runtime/groups/raft-host.ts';
import { SharedLog } from '../../../runtime/node/storage/shared-log/shared-log.ts';
import { StorageFailedError } from '../../../runtime/raft/storage/storage-errors.ts';
import { openTable, type Table } from '../../../runtime/tables/table.ts';
import { eventually } from '../../product/server/eventually.ts';
import { OpenedHosts } from '../groups/opened-hosts.ts';
import { skipIdleTime } from '../node/system/quick-environment.ts';

skipIdleTime();

async function all<Item>(items: AsyncIterable<Item>): Promise<Item[]> {
  const list: Item[] = [];
  for await (const item of items) list.push(item);
  return list;
}

/** These groups fail to open, as if their log records were corrupt. */
function damageOnOpening(names: readonly string[]): void {
  const { openGroup } = SharedLog.prototype;
  const opening = vi.spyOn(SharedLog.prototype, 'openGroup');
  opening.mockImplementation(async function (this: SharedLog, name, voters) {
    const group = await openGroup.call(this, name, voters);
    group.isDamaged = names.includes(name);
    return group;
  });
  onTestFinished(() => opening.mockRestore());
}

/** The other hosts may not be connected to a new host yet. */
function loseAnswersToJoins(): void {
  const { call } = HostCalls.prototype;
  const calling = vi.spyOn(HostCalls.prototype, 'call');
  calling.mockImplementation(function (this: HostCalls, to, kind, content) {
    const answer = call.call(this, to, kind, content);
    return kind === 'join' ? answer.then(() => new Promise<never>(() => undefined)) : answer;
  });
  onTestFinished(() => calling.mockRestore());
}

const keys = Array.from({ length: 40 }, (_, at) => `order ${String(at).padStart(3, '0')}`);

describe('a table', () => {
  const sharedHosts = OpenedHosts.forFile();

  it.each(['range', 'hash'] as const)(
    'by %s has the same entries on all hosts, while it is split and merged',
    async (splitBy) => {
      const hosts = sharedHosts();
      const [one, two, three] = await hosts.table<number>(`by ${splitBy}`, { splitBy });

      await Promise.all(keys.map((key, at) => one.set(key, at)));
      expect(await two.get('order 007')).toBe(7);
      expect(await two.split('order 020')).toBe(true);
      expect(await three.split('order 010')).toBe(true);
      await Promise.all(keys.map((key, at) => three.set(key, 2 * at)));
      expect(await one.delete('order 039')).toBe(true);

      const found = (await all(two.entries())).sort((a, b) => (a.key < b.key ? -1 : 1));
      expect(found).toEqual(keys.slice(0, -1).map((key, at) => ({ key, value: 2 * at })));
      expect(await two.merge('order 020')).toBe(true);
      expect(await one.get('order 020')).toBe(40);
    },
  );

  it('works on hosts without a replica of a shard, and splits large shards automatically', async () => {
    const hosts = sharedHosts();
    const options = { splitBy: 'range', copies: 1, partBytes: 100_000 } as const;
    const [one, two, three] = await hosts.table<string>('texts', options);

    for (const [at, key] of keys.entries())
      await (at % 2 === 0 ? one : two).set(key, `${at}`.padStart(9000, '.'));
    await eventually('the table has several parts', () => three.parts.length >= 4);

    const found = await all(three.entries({ from: 'order 005', to: 'order 035' }));
    expect(found.map(({ key }) => key)).toEqual(keys.slice(5, 35));
    expect((await one.get('order 033'))?.slice(-3)).toBe('.33');

    expect(await two.move('order 001', ['h2', 'h3'])).toBe(true);
    expect(await two.move('order 001', ['h3', 'h2'])).toBe(false);
    expect((await one.get('order 001'))?.slice(-3)).toBe('..1');
    await expect(two.move('order 001', ['h4'])).rejects.toThrow(/the hosts are h1, h2, h3/);
  });

  it.each(['h1', 'h2'] as const)('uses a host that is added later and knows only %s', async (known) => {
    const hosts = await OpenedHosts.open();
    const [one, two] = await hosts.table<number>('orders', { splitBy: 'range', copies: 2 });
    await Promise.all(keys.map((key, at) => one.set(key, at)));

    loseAnswersToJoins();
    const four = await openTable<number>(await hosts.join(known), 'orders', { splitBy: 'range' });
    expect(await four.get('order 011')).toBe(11);
    expect(await two.move('order 011', ['h4'])).toBe(true);
    await hosts.stop('h3');

    expect(await two.get('order 012')).toBe(12);
    expect(await four.split('order 020')).toBe(true);
    expect((await all(one.entries())).map(({ key }) => key)).toEqual(keys);
  });

  it('can be used on all hosts if one replica is damaged, and replaces it', async () => {
    const hosts = await OpenedHosts.open();
    const [, two] = await hosts.table<number>('orders', { splitBy: 'range' });
    await two.set('pear', 1);
    const damaged = hosts.host('h1').storedGroups.filter((name) => name.includes('/part/'));
    await hosts.stop('h1');
    damageOnOpening(damaged);

    const one = await openTable<number>(await hosts.start('h1'), 'orders', { splitBy: 'range' });

    expect(await one.get('pear')).toBe(1);
    await one.set('pear', 2);
    expect(await two.get('pear')).toBe(2);
    const four = await openTable<number>(await hosts.join('h2'), 'orders', { splitBy: 'range' });
    await four.set('pear', 3);
    expect(hosts.problems.join()).toContain(
      'damagedPart: h1 has a damaged replica of a shard of the table "orders"',
    );
    const isRemoved = () => !hosts.host('h1').storedGroups.some((name) => damaged.includes(name));
    await eventually('the damaged copy is deleted', isRemoved);
    await hosts.stop('h2');
    expect(await one.get('pear')).toBe(3);
  });

  it('reports a replica that has stopped itself, and uses the others', async () => {
    const hosts = await OpenedHosts.open();
    const [one] = await hosts.table<number>('orders', { splitBy: 'range' });
    await one.set('pear', 1);

    for (const [name, node] of hosts.host('h1').openNodes)
      if (name.includes('/part/')) node.stopWith(new StorageFailedError('The disk has failed.'));

    await eventually('it is reported', () => hosts.problems.join().includes('The disk has failed.'));
    expect(await one.get('pear')).toBe(1);
  });

  it('can be used on a host that has removed a shard that its record still lists', async () => {
    const hosts = await OpenedHosts.open();
    const [, two] = await hosts.table<number>('orders', { splitBy: 'range' });
    await two.set('pear', 1);
    await hosts.host('h3').removeReplica('raftchart/part/1');
    await hosts.stop('h3');

    const three = await openTable<number>(await hosts.start('h3'), 'orders', { splitBy: 'range' });

    expect(await three.get('pear')).toBe(1);
  });

  it('is split while a host is down, and refuses a move that would need that host', async () => {
    const hosts = await OpenedHosts.open();
    const [one, two] = await hosts.table<number>('orders', { splitBy: 'range' });
    await Promise.all(keys.map((key, at) => one.set(key, at)));
    expect(await one.split('order 020')).toBe(true);
    await hosts.stop('h3');

    await expect(one.move('order 000', ['h3'])).rejects.toThrow('it would have no quorum there. Start h3');
    expect(await two.split('order 030')).toBe(true);
    expect(await two.get('order 000')).toBe(0);
    await openTable(await hosts.start('h3'), 'orders', { splitBy: 'range' });

    expect(await one.move('order 000', ['h3'])).toBe(true);
    expect((await all(two.entries())).map(({ key }) => key)).toEqual(keys);
  });

  it('quiesces after a split if it is idle', async () => {
    const hosts = sharedHosts();
    const [one] = await hosts.table<number>('unused', { splitBy: 'range' });
    await one.set('order 007', 7);
    expect(await one.split('order 005')).toBe(true);

    const all = (['h1', 'h2', 'h3'] as const).map((name) => hosts.host(name));
    const isResting = (host: RaftHost) =>
      host.storedGroups.filter((name) => name.includes('part')).every((name) => host.isResting(name));
    await eventually('both parts rest on all hosts', () => all.every(isResting));

    expect(await one.get('order 007')).toBe(7);
  });

  it('changes keys atomically only if they can never be in different shards', async () => {
    const hosts = sharedHosts();
    const options = { splitBy: 'hash', keepTogether: '/' } as const;
    const [carts, others] = await hosts.table<string>('carts', options);
    await carts.set('ann/cart', 'pear');

    const order = [
      { key: 'ann/cart', expected: 'pear', value: undefined },
      { key: 'ann/order', value: 'pear' },
    ];
    expect(await others.changeAll(order)).toBe(true);
    expect(await carts.changeAll(order)).toBe(false);
    expect([await carts.get('ann/cart'), await others.get('ann/order')]).toEqual([undefined, 'pear']);
    const twice = ['ann/cart', 'ann/cart'].map((key) => ({ key, value: 'plum' }));
    await expect(carts.changeAll(twice)).rejects.toThrow('Cannot change the key "ann/cart" twice');
    const apart = ['ann/cart', 'bob/cart'].map((key) => ({ key, value: 'plum' }));
    await expect(carts.changeAll(apart)).rejects.toThrow(/they differ before the first "\/"/);
    await expect(openTable(hosts.host('h1'), 'carts', { splitBy: 'range' })).rejects.toThrow(
      /it has splitBy 'hash'/,
    );
  });

  it('loses no write and leaves no call hanging during continuous splits and merges', async () => {
    const hosts = sharedHosts();
    const tables = await hosts.table<number>('counters', { splitBy: 'range' });
    let isDone = false;
    const counts = new Map<string, number>();
    const writers = keys.map(async (key, at) => {
      const table = tables[at % 3] as Table<number>;
      for (let count = 0; !isDone; count += 1) {
        const before = count === 0 ? undefined : count;
        expect(await table.compareAndSet(key, before, count + 1)).toBe(true);
        counts.set(key, count + 1);
      }
    });
    for (let round = 0; round < 8; round += 1) {
      const key = keys[(round * 7) % 30] as string;
      await (tables[round % 3] as Table<number>).split(key);
      if (round % 2 === 1) await tables[0].merge(key);
    }
    isDone = true;
    await Promise.all(writers);

    expect(tables[0].parts.length).toBeGreaterThan(2);
    expect(new Map((await all(tables[1].entries())).map(({ key, value }) => [key, value]))).toEqual(counts);
  });
});

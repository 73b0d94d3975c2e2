/** Tables with awkward keys, and at their limits. */

import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { revisionOf, SharedStore } from '../../../runtime/calls/shared-store.ts';
import type { MemberStore } from '../../../runtime/member/member-store.ts';
import type { ByteString } from '../../../runtime/store/byte-string.ts';
import { readState } from '../../../runtime/tables/shard-state.ts';
import { OpenedHosts } from '../groups/opened-hosts.ts';
import { skipIdleTime } from '../node/system/quick-environment.ts';

skipIdleTime();

const sharedHosts = OpenedHosts.forFile();

describe('a split between a key and the keys that extend it', () => {
  const both = (first: string, second: string, value: string) =>
    [first, second].map((key) => ({ key, value }));

  it('lets changeAll reject them in either order, until the shards are merged', async () => {
    const [one, two] = await sharedHosts().table<string>('separated', {
      splitBy: 'range',
      keepTogether: ':',
    });
    await one.changeAll(both('user1', 'user1:cart', 'old'));
    await one.split('user10:cart');
    const refusal = {
      name: 'DifferentPartsError',
      outcome: 'refused',
      message: expect.stringContaining('user1:'),
    };

    await expect(one.changeAll(both('user1', 'user1:cart', 'new'))).rejects.toMatchObject(refusal);
    await expect(two.changeAll(both('user1:cart', 'user1', 'new'))).rejects.toMatchObject(refusal);
    expect([await two.get('user1'), await two.get('user1:cart')]).toEqual(['old', 'old']);

    await one.merge('user10');
    expect(await two.changeAll(both('user1', 'user1:cart', 'new'))).toBe(true);
    expect([await one.get('user1'), await one.get('user1:cart')]).toEqual(['new', 'new']);
  });

  it('never separates keys that share a prefix before the delimiter', async () => {
    const [table] = await sharedHosts().table<string>('together', { splitBy: 'range', keepTogether: ':' });

    for (const key of ['user1:b', 'user10:b', 'user1;']) await table.split(key);

    expect(await table.changeAll(both('user1:', 'user1:cart', 'new'))).toBe(true);
    expect([await table.get('user1:'), await table.get('user1:cart')]).toEqual(['new', 'new']);
  });
});

it('splits a large shard whose first prefix has most of the keys', async () => {
  const [table] = await sharedHosts().table('lopsided', {
    splitBy: 'range',
    keepTogether: '/',
    partBytes: 20_000,
  });
  await table.changeAll(Array.from({ length: 20 }, (_, at) => ({ key: `a/${at}`, value: at })));

  for (const key of ['b/1', 'c/1']) await table.set(key, 'x'.repeat(15_000));

  await expect.poll(() => table.parts).toContain('c');
});

it('rejects arguments of the wrong type', async () => {
  const [table] = await sharedHosts().table('arguments', { splitBy: 'range' });
  const refusal = { name: 'InvalidOptionsError', outcome: 'refused' };

  for (const hosts of [[], ['h9'], 'h1'])
    await expect(table.move('a', hosts as never)).rejects.toMatchObject(refusal);
  await expect(table.changeAll({} as never)).rejects.toMatchObject(refusal);
});

describe('a table with one replica', () => {
  const MEBIBYTE = 2 ** 20;
  const refusal = (limit: string) => ({
    name: 'RequestTooLargeError',
    outcome: 'refused',
    message: expect.stringContaining(limit),
  });

  it('rejects a value or a changeAll above the limit on every host, and keeps its connections', async () => {
    const hosts = sharedHosts();
    const tables = await hosts.table('too large', { splitBy: 'range', keepTogether: '/', copies: 1 });
    const changes = (count: number) =>
      Array.from({ length: count }, (_, at) => ({ key: `a/${at}`, value: at }));
    hosts.problems.length = 0;

    for (const table of tables) {
      await expect(table.set('a', 'x'.repeat(4 * MEBIBYTE))).rejects.toMatchObject(refusal('4194304'));
      await expect(table.changeAll(changes(128))).rejects.toMatchObject(refusal('127'));
      expect(await table.changeAll(changes(127))).toBe(true);
    }

    expect(hosts.problems).toEqual([]);
  });

  it('moves the largest value that it has accepted', async () => {
    const [one, two, three] = await sharedHosts().table<string>('largest', { splitBy: 'range', copies: 1 });
    const isAccepted = (length: number) =>
      one.set('a', 'x'.repeat(length)).then(
        () => true,
        (error) => (error.name === 'RequestTooLargeError' ? false : Promise.reject(error)),
      );
    await one.move('a', ['h1']);
    let length = 4 * MEBIBYTE - 150;
    while (!(await isAccepted(length))) length -= 4;

    await two.move('a', ['h2']);

    expect((await three.get('a'))?.length).toBe(length);
  });

  it('is scanned in pages of bounded size, each shard at one revision', async () => {
    const options = { splitBy: 'range', keepTogether: '/', copies: 1, partBytes: 400_000 } as const;
    const tables = await sharedHosts().table<string>('scanned', options);
    const setAll = (letter: string) =>
      tables[0].changeAll(['a/1', 'a/2', 'a/3'].map((key) => ({ key, value: letter.repeat(60_000) })));
    await setAll('o');
    const readPage = vi.spyOn(SharedStore.prototype, 'readPage');
    onTestFinished(() => readPage.mockRestore());
    const scans = tables.map((table) => table.entries());

    const letters = [];
    for (const scan of scans) letters.push((await scan.next()).value?.value[0]);
    await setAll('n');
    for (const scan of scans) for await (const { value } of scan) letters.push(value[0]);

    expect(letters.join('')).toBe('ooooooooo');
    expect(readPage).toHaveBeenCalledTimes(9);
  });

  it('holds the revision of a scan across overwrites, a split and a move, and then releases it', async () => {
    const options = { splitBy: 'range', keepTogether: '/', copies: 1 } as const;
    const [table] = await sharedHosts().table<string>('held', options);
    const changesOf = (prefix: string, value: string) =>
      Array.from({ length: 100 }, (_, at) => ({ key: `${prefix}/${at}`, value }));
    const setAll = (letter: string) =>
      Promise.all([...'abcdefg'].map((prefix) => table.changeAll(changesOf(prefix, letter.repeat(1000)))));
    await table.move('a', ['h1']);
    await setAll('o');
    const { store } = await table.access.route('' as ByteString, async (shard) => shard);
    const scan = table.entries();
    await scan.next();

    for (const letter of 'nnn') await setAll(letter);
    await table.split('d');
    await table.move('a', ['h2']);

    const letters = [];
    for await (const { value } of scan) letters.push(value[0]);
    expect(letters.join('')).toBe('o'.repeat(699));
    await expect.poll(() => (store as MemberStore).bytes).toBeLessThan(200_000);
  });

  it('continues a scan whose revision is compacted, and never shows a partial changeAll', async () => {
    const options = { splitBy: 'range', keepTogether: '/', copies: 1, partBytes: 4096 } as const;
    const [table] = await sharedHosts().table<string>('compacted', options);
    const readPage = vi.spyOn(SharedStore.prototype, 'readPage');
    onTestFinished(() => readPage.mockRestore());
    const setBoth = (value: string) => table.changeAll(['b/1', 'b/2'].map((key) => ({ key, value })));
    await table.set('a/1', 'o'.repeat(400));
    await setBoth('o'.repeat(400));
    const scan = table.entries();
    await scan.next();

    await setBoth('new');
    const store = readPage.mock.contexts[0] as MemberStore;
    await store.attempt({ kind: 'compact', revision: revisionOf(await store.read(readState)) });

    const rest = [];
    for await (const { value } of scan) rest.push(value);
    expect(rest).toEqual(['new', 'new']);
  });
});

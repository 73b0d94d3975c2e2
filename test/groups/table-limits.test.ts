/** Tables with awkward keys, and at their limits. */

import { describe, expect, it } from 'vitest';
import { OpenedHosts } from './opened-hosts.ts';

const sharedHosts = OpenedHosts.forFile();

describe('a split between a key and the keys that extend it', () => {
  const both = (first: string, second: string, value: string) =>
    [first, second].map((key) => ({ key, value }));

  it('lets changeAll refuse them in either order, until the shards are merged', async () => {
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

  it('never separates keys that have the delimiter', async () => {
    const [table] = await sharedHosts().table<string>('together', { splitBy: 'range', keepTogether: ':' });

    for (const key of ['user1:b', 'user10:b', 'user1;']) await table.split(key);

    expect(await table.changeAll(both('user1:', 'user1:cart', 'new'))).toBe(true);
    expect([await table.get('user1:'), await table.get('user1:cart')]).toEqual(['new', 'new']);
  });
});

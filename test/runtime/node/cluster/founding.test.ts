/** A cluster is founded by all its founders, and a server without data does not take its place. */

import { describe, expect, it } from 'vitest';
import { MemoryMembers, NAMES, peersOf } from './memory-members.ts';

const LONG_MS = 6000;

describe.each(['node', 'host', 'group'] as const)('with the data in a %s', (kind) => {
  /** Passes the time that a call needs to fail, and returns its error. */
  async function errorOf(members: MemoryMembers, call: Promise<unknown>): Promise<unknown> {
    const outcome = call.catch((error: unknown) => error);
    await members.clock.skip(4 * LONG_MS);
    return await outcome;
  }

  it('a majority of the founders takes no write, and names the founder that it waits for', async () => {
    const members = new MemoryMembers(kind);
    const [map] = await Promise.all([members.start('n1'), members.start('n2')]);

    const error = await errorOf(members, map.set('k', 1));

    expect(String(error)).toMatch(/NoLeaderError.*has not met n3\./);
    expect(members.problems.filter(({ kind }) => kind === 'awaitsFounders')).toMatchObject([
      { detail: expect.stringContaining('has not met n3.') },
      { detail: expect.stringContaining('has not met n3.') },
    ]);
    await members.start('n3');
    await map.set('k', 2);
  });

  it('two founders that never run together found no cluster with the third', async () => {
    const members = new MemoryMembers(kind);
    const [map] = await Promise.all([members.start('n1'), members.start('n3')]);
    await members.clock.skip(LONG_MS);
    await members.stop('n3');
    await members.start('n2');

    expect(await errorOf(members, map.set('k', 1))).toMatchObject({ name: 'NoLeaderError' });
  });

  it('a founder may begin again with an empty directory while the others still wait', async () => {
    const members = new MemoryMembers(kind);
    const [map] = await Promise.all([members.start('n1'), members.start('n3')]);
    await members.clock.skip(LONG_MS);
    await members.stop('n3');
    await members.start('n3', {}, 'new 3');
    await members.clock.skip(LONG_MS);

    await members.start('n2');

    await map.set('k', 1);
    expect(members.failures).toEqual([]);
  });

  it('two founders that have lost their disks found no cluster while the third is down', async () => {
    const members = new MemoryMembers(kind);
    const maps = await Promise.all(NAMES.map((id) => members.start(id)));
    await maps[0]?.set('k', 1);
    for (const id of NAMES) await members.stop(id);

    const [wiped] = await Promise.all([members.start('n1', {}, 'new 1'), members.start('n2', {}, 'new 2')]);

    expect(await errorOf(members, wiped.get('k'))).toMatchObject({ name: 'NoLeaderError' });
  });
});

it('the only founder of a cluster that has grown serves no empty store after the loss of its disk', async () => {
  const members = new MemoryMembers('node');
  const alone = { peers: peersOf(['n1']) };
  await (await members.start('n1', alone)).set('k', 1);
  await members.start('n2', { joinExisting: true });
  await members.node('n1').reconfigure([{ kind: 'addVoter', id: 'n2', address: '127.0.0.2:2380' }]);
  await members.stop('n1');
  // By now, n2 dials only every one to three seconds.
  await members.clock.skip(LONG_MS);

  const rebuilt = await members.start('n1', alone, 'new 1');

  await expect(rebuilt.get('k')).rejects.toThrow();
  expect(members.problems).toContainEqual(expect.objectContaining({ id: 'n1', kind: 'otherHistory' }));
});

it('a host of another cluster with the same token and names stops nobody', async () => {
  const members = new MemoryMembers('group');
  const staging = { peers: peersOf(NAMES, 3380) };
  const maps = await Promise.all(NAMES.map((id) => members.start(id)));
  const others = await Promise.all(NAMES.map((id) => members.start(id, staging, `staging ${id}`)));
  for (const map of [...maps, ...others]) await map.set('k', 1);
  for (const disk of ['n3', 'staging n3']) await members.stop(disk);

  await members.start('n3', {}, 'staging n3');
  await members.clock.skip(LONG_MS);

  expect(members.failures).toEqual([]);
  expect(await maps[0]?.get('k')).toBe(1);
});

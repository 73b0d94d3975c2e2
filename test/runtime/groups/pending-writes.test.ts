/** A job waits for the writes of its whole host, and the close of one group only for its own. */

import { expect, it, onTestFinished } from 'vitest';
import { openMap } from '../../../runtime/calls/maps/shared-map.ts';
import type { RaftNode } from '../../../runtime/member/raft-node.ts';
import { VirtualHosts } from './virtual-hosts.ts';

const NAMES = ['h1', 'h2', 'h3'];

/** Each way in on h1, which leads the group `first`. */
async function openWays() {
  const hosts = new VirtualHosts(NAMES);
  const close = () => Promise.all(NAMES.map((id) => hosts.host(id).close()));
  onTestFinished(async () => void (await hosts.settle(close())));
  const open = (name: string) =>
    hosts.settle(Promise.all(NAMES.map((id) => hosts.host(id).openGroup(name, { priorities: { h1: 1 } }))));
  const [first, second] = [(await open('first'))[0] as RaftNode, (await open('second'))[0] as RaftNode];
  const ways = { host: hosts.host('h1'), first, second };
  await hosts.settle(Promise.all(Object.values(ways).map((way) => openMap(way, 'map').set('key', 0))));
  await hosts.settle(first.whileLeading(() => undefined));
  return { hosts, ...ways };
}

/** Makes writes that take one round trip each. The result counts those that have not succeeded yet. */
function writeSlowly(way: Parameters<typeof openMap>[0], pairs = 50) {
  const map = openMap(way, 'map');
  const left = { count: 2 * pairs, refused: 0 };
  for (let at = 0; at < pairs; at += 1)
    for (const write of [map.set('key', -1), map.update('key', () => at)])
      write.then(
        () => (left.count -= 1),
        ({ outcome }) => (left.refused += Number(outcome === 'refused')),
      );
  return left;
}

it.each([
  ['host', 'first'],
  ['first', 'host'],
  ['first', 'second'],
] as const)('a lock of %s is kept until the writes through %s have ended', async (locking, writing) => {
  const ways = await openWays();

  const request = ways[locking].locks.request('lock', () => writeSlowly(ways[writing]));

  expect(await ways.hosts.settle(request.then(({ count }) => count))).toBe(0);
});

it.each(['throws', 'is closed'])("a group's leader job that %s waits for the host's writes", async (end) => {
  const { hosts, host, first } = await openWays();
  let left = { count: -1 };
  const job = () => {
    left = writeSlowly(host);
    if (end === 'throws') throw new Error('failed');
    void first.close({ handOver: true, timeoutMs: 60_000 });
  };

  first.whileLeading(job).catch(() => undefined);

  const next = ['h2', 'h3'].map((id) =>
    hosts
      .host(id)
      .nodeOf('first')
      ?.whileLeading(() => left.count),
  );
  expect(await hosts.settle(Promise.race(next))).toBe(0);
});

it('a lock does not wait for an update in another group whose function awaits that lock', async () => {
  const { hosts, host, first } = await openWays();

  const request = host.locks.request('lock', () => [
    openMap(first, 'map').update('key', () => host.locks.request('lock', () => 'done')),
  ]);

  expect(await hosts.settle(request.then(([update]) => update))).toBe('done');
});

it.each(['close', 'removeGroup'])('%s of one group neither awaits nor refuses other writes', async (how) => {
  const { hosts, host, first, second } = await openWays();
  const others = [writeSlowly(host), writeSlowly(second)];
  writeSlowly(first, 1);

  await hosts.settle(how === 'close' ? first.close({ timeoutMs: 60_000 }) : host.removeGroup('first'));

  expect(others.map(({ count }) => count)).not.toContain(0);
  await hosts.settle(host.close({ timeoutMs: 60_000 }));
  expect(others.map(({ count }) => count)).toEqual([0, 0]);
});

it.each([
  ['first', [false, false]],
  ['host', [true, true]],
] as const)(
  "a close of %s refuses only its own backlog if a group's lock waits",
  async (closed, refusals) => {
    const ways = await openWays();
    const write = () => [writeSlowly(ways.host, 500), writeSlowly(ways.second, 500)];
    const writing = new Promise<ReturnType<typeof write>>((resolve) => {
      void ways.first.locks.request('lock', () => resolve(write()));
    });
    const backlogs = await ways.hosts.settle(writing);

    const closing = ways[closed].close({ timeoutMs: 1000 });
    await ways.hosts.pass(700);

    expect(backlogs.map(({ refused }) => refused > 0)).toEqual(refusals);
    await ways.hosts.settle(closing);
  },
);

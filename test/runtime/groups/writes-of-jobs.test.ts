/** A lock or a handover waits for the writes of its job, and only briefly for others of its host. */

import { EventEmitter, once } from 'node:events';
import { describe, expect, it, onTestFinished } from 'vitest';
import { openMachine } from '../../../runtime/calls/machines/open-machine.ts';
import { openMap } from '../../../runtime/calls/maps/shared-map.ts';
import type { RaftNode } from '../../../runtime/member/raft-node.ts';
import { counter } from '../node/clients/client-cluster.ts';
import { VirtualHosts } from './virtual-hosts.ts';

const NAMES = ['h1', 'h2', 'h3'];
const LARGE = 'x'.repeat(20_000);
/** The second for which a job waits for other writes, and a handover. */
const PROMPT_MS = 1500;
const nothing = () => {};

/** h3 gets no large entry, so it lags in the group `archive`, which h1 leads. */
async function openLagging() {
  const hosts = new VirtualHosts(NAMES);
  onTestFinished(
    async () => void (await hosts.settle(Promise.all(NAMES.map((id) => hosts.host(id).close())))),
  );
  const open = (name: string, leader: string) => {
    const options = { priorities: { [leader]: 1 }, machines: [counter] };
    return hosts.settle(Promise.all(NAMES.map((id) => hosts.host(id).openGroup(name, options))));
  };
  const [near, , far] = (await open('archive', 'h1')) as [RaftNode, RaftNode, RaftNode];
  await hosts.settle(openMachine(far, counter).commands.add(0));
  await hosts.settle(Promise.all(NAMES.map((id) => hosts.host(id).locks.request('lock', () => undefined))));
  await hosts.settle(near.whileLeading(() => undefined));
  hosts.isLost = ({ to, bytes }) => to === 'h3' && bytes.length > LARGE.length;
  await hosts.settle(openMap(near, 'map').set('large', LARGE));
  return { hosts, open, near, far };
}

type Lagging = Awaited<ReturnType<typeof openLagging>>;

/** Each takes a job to h3, and returns a function that requests the same lock or leadership elsewhere. */
const holders = {
  async lock({ hosts }: Lagging, job: () => unknown) {
    void hosts
      .host('h3')
      .locks.request('lock', job)
      .catch(() => {});
    return () => hosts.host('h1').locks.request('lock', () => 'begun');
  },
  async leadership({ open }: Lagging, job: () => unknown) {
    const [first, second, third] = (await open('jobs', 'h3')) as [RaftNode, RaftNode, RaftNode];
    void third.whileLeading(job).catch(() => {});
    return () => Promise.race([first, second].map((node) => node.whileLeading(() => 'begun')));
  },
};

const writers = {
  map: ({ far }: Lagging) => openMap(far, 'map').set('key', 1),
  'typed machine': ({ far }: Lagging) => openMachine(far, counter).commands.add(7),
};

describe.each(Object.entries(holders))('the next holder of the %s', (_, hold) => {
  /** Runs a job that fails, and lets `beside` run meanwhile. Tells whether its successor begins soon. */
  async function afterJob(lagging: Lagging, inJob: () => unknown, beside: () => unknown) {
    const { hosts } = lagging;
    let endJob: (() => void) | undefined;
    const requestNext = await hold(lagging, async () => {
      await new Promise<void>((resolve) => (endJob = resolve));
      void Promise.allSettled([inJob()]);
      await null;
      throw new Error('failed');
    });
    while (endJob === undefined) await hosts.pass(100);
    const next = requestNext();
    void Promise.allSettled([beside()]);
    endJob();
    const soon = () => Promise.race([next, hosts.pass(PROMPT_MS).then(() => 'waiting')]);
    const whileLagging = await soon();
    hosts.isLost = () => false;
    return [whileLagging, await hosts.settle(next)];
  }

  it.each(Object.entries(writers))("waits only briefly for other code's write to a %s", async (_, write) => {
    const lagging = await openLagging();

    expect(await afterJob(lagging, nothing, () => write(lagging))).toEqual(['begun', 'begun']);
  });

  it.each(Object.entries(writers))("waits for the job's write to a %s", async (_, write) => {
    const lagging = await openLagging();

    expect(await afterJob(lagging, () => write(lagging), nothing)).toEqual(['waiting', 'begun']);
  });

  it('waits only briefly for the write of another job', async () => {
    const lagging = await openLagging();
    let write = nothing;
    const other = () => new Promise<void>((resolve) => (write = resolve)).then(() => writers.map(lagging));
    void Promise.allSettled([lagging.hosts.host('h3').locks.request('other', other)]);
    await lagging.hosts.pass(PROMPT_MS);

    expect(await afterJob(lagging, nothing, write)).toEqual(['begun', 'begun']);
  });
});

it('a lock waits for the write of an inner job that its job has not awaited', async () => {
  const lagging = await openLagging();
  const { hosts } = lagging;
  const { locks } = hosts.host('h3');
  const outer = () =>
    new Promise<void>((onWritten) => {
      const inner = () => void [Promise.allSettled([writers.map(lagging)]), onWritten()];
      void Promise.allSettled([locks.request('inner', inner)]);
    });

  const released = locks.request('lock', outer).then(() => 'released');

  expect(await Promise.race([released, hosts.pass(PROMPT_MS).then(() => 'held')])).toBe('held');
  hosts.isLost = () => false;
  await hosts.settle(released);
});

it("a lock waits for the writes of its job's listener, which run in the context of their emitter", async () => {
  const { hosts, near } = await openLagging();
  const feed = new EventEmitter();
  let openCount = 100;
  const writeAll = () => {
    for (let at = 0; at < 100; at++)
      void openMap(near, 'map')
        .update('key', () => at)
        .then(() => (openCount -= 1));
  };
  const { locks } = hosts.host('h1');
  const released = locks.request('lock', () => once(feed.on('rows', writeAll), 'rows')).then(() => openCount);
  while (feed.listenerCount('rows') === 0) await hosts.pass(100);

  feed.emit('rows');

  expect(await hosts.settle(released)).toBe(0);
});

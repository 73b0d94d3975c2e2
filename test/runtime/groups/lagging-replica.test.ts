/** A job waits until the writes of its host are committed, and not until the host's replicas have them. */

import { expect, it, onTestFinished } from 'vitest';
import { openMachine } from '../../../runtime/member/machines/open-machine.ts';
import { openMap } from '../../../runtime/member/maps/shared-map.ts';
import type { RaftNode } from '../../../runtime/member/raft-node.ts';
import { openTable } from '../../../runtime/tables/table.ts';
import { counter } from '../node/clients/client-cluster.ts';
import { VirtualHosts } from './virtual-hosts.ts';

const NAMES = ['h1', 'h2', 'h3'];
const LARGE = 'x'.repeat(20_000);
/** Far less than a request timeout. */
const PROMPT_MS = 1000;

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

/**
 * Runs a job on h3, during which `write` is called from outside its async context. It may be another
 * request, or a queue that writes for the job. Resolves with what the next holder reads, if that is soon.
 */
async function readByNextHolder(hosts: VirtualHosts, write: () => unknown, read: () => unknown) {
  let endJob = () => {};
  const begun = new Promise<void>((onBegun) => {
    void hosts.host('h3').locks.request('lock', () => {
      onBegun();
      return new Promise<void>((resolve) => (endJob = resolve));
    });
  });
  await hosts.settle(begun);
  const next = hosts.host('h1').locks.request('lock', read);
  void Promise.allSettled([write()]);
  endJob();
  return await Promise.race([next, hosts.pass(PROMPT_MS).then(() => 'the lock is still held')]);
}

it('the next holder begins soon after writes to a map, and sees them', async () => {
  const { hosts, near, far } = await openLagging();
  const keys = Array.from({ length: 600 }, (_, at) => `${at % 300}`);

  const write = () => Promise.all(keys.map((key, at) => openMap(far, 'map').set(key, at)));

  expect(await readByNextHolder(hosts, write, () => openMap(near, 'map').get('299'))).toBe(599);
});

it('the next holder begins soon after a typed command, and sees it', async () => {
  const { hosts, near, far } = await openLagging();

  const write = () => openMachine(far, counter).commands.add(7);

  expect(await readByNextHolder(hosts, write, () => openMachine(near, counter).queries.count())).toBe(7);
});

it('the next holder begins soon after the write that opens the session, and sees it', async () => {
  const { hosts, near, far } = await openLagging();
  void far.sharedStore.close();

  const write = () => openMap(far, 'map').set('key', 1);

  expect(await readByNextHolder(hosts, write, () => openMap(near, 'map').get('key'))).toBe(1);
});

it('the next holder begins soon after a write to a table, and sees it', async () => {
  const { hosts } = await openLagging();
  const near = await hosts.table('rows', { splitBy: 'range' });
  const far = await hosts.settle(openTable(hosts.host('h3'), 'rows', { splitBy: 'range' }));
  await hosts.settle(far.set('key', 0));
  await hosts.settle(near.set('large', LARGE));

  expect(
    await readByNextHolder(
      hosts,
      () => far.set('key', 1),
      () => near.get('key'),
    ),
  ).toBe(1);
});

it('the successor of a leader job that throws begins soon after a write, and sees it', async () => {
  const { hosts, open, near, far } = await openLagging();
  const [first, second, third] = (await open('jobs', 'h3')) as [RaftNode, RaftNode, RaftNode];
  const failing = third.whileLeading(() => {
    void Promise.allSettled([openMap(far, 'map').set('key', 1)]);
    throw new Error('failed');
  });

  await hosts.settle(Promise.allSettled([failing]));

  const next = [first, second].map((node) => node.whileLeading(() => openMap(near, 'map').get('key')));
  expect(await Promise.race([...next, hosts.pass(PROMPT_MS)])).toBe(1);
});

it('a write waits for its own replica as long as no job waits for it', async () => {
  const { hosts, far } = await openLagging();

  const write = openMap(far, 'map').set('key', 1);

  expect(await Promise.race([write, hosts.pass(10_000).then(() => 'pending')])).toBe('pending');
});

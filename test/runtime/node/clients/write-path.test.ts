/** When a write is sent again, how long it waits, and what waits for it. */

import { describe, expect, it } from 'vitest';
import { openMap } from '../../../../runtime/calls/maps/shared-map.ts';
import { openSession } from '../../../../runtime/raft/sessions/client-session.ts';
import { echoMachine } from '../../contracts/echo-machine.ts';
import { ClientCluster, untilAborted } from './client-cluster.ts';

const TIMEOUT_MS = 5000;
const WAYS = ['n1', 'n2', 'client'] as const;

async function open(way: (typeof WAYS)[number], options: Parameters<typeof ClientCluster.open>[1] = {}) {
  const cluster = await ClientCluster.open({}, options);
  const process = way === 'client' ? cluster.connect() : cluster.node(way);
  const map = openMap<string>(process, 'map');
  await cluster.until(map.set('first', ''));
  const firstIndex = cluster.node('n1').status().lastLogIndex;
  const newEntries = () => cluster.node('n1').status().lastLogIndex - firstIndex;
  return { cluster, process, map, newEntries };
}

/** These members get no large entry until the returned function is called. Heartbeats go on. */
function dropEntries(cluster: ClientCluster, ids: readonly string[]): () => void {
  const isData = ({ type, bytes }: { type: string; bytes: Uint8Array }) =>
    type === 'AppendEntriesRequest' && bytes.length > 1000;
  cluster.isLost = (packet) => ids.includes(packet.to) && isData(packet);
  return () => (cluster.isLost = () => false);
}

const large = 'x'.repeat(2000);

describe.each(WAYS)('a write through %s', (way) => {
  it('fails after four timeouts if nothing is committed, and is in the log only once', async () => {
    const { cluster, map, newEntries } = await open(way);
    dropEntries(cluster, ['n2', 'n3']);
    const startMs = cluster.clock.nowMs();

    const error = await cluster.until(map.set('a', large).catch((cause) => cause));

    expect(error).toMatchObject({ name: 'RequestTimeoutError', outcome: 'unknown' });
    expect(Math.floor((cluster.clock.nowMs() - startMs) / TIMEOUT_MS)).toBe(4);
    expect(newEntries()).toBe(1);
  });

  it('succeeds with one entry if the cluster resumes after two timeouts', async () => {
    const { cluster, map, newEntries } = await open(way);
    const resume = dropEntries(cluster, ['n2', 'n3']);
    const write = map.set('a', large);

    await cluster.wait(2.5 * TIMEOUT_MS);
    resume();
    await cluster.until(write);

    expect(newEntries()).toBe(1);
  });

  it('fails together with the updates of its key that it waits for', async () => {
    const { cluster, map } = await open(way);
    cluster.isLost = () => true;
    const startMs = cluster.clock.nowMs();

    const calls = Array.from({ length: 8 }, () => [map.update('a', () => 'x'), map.set('a', 'y')]);
    const ends = await cluster.until(Promise.allSettled(calls.flat()));

    expect(ends).toMatchObject(Array(16).fill({ reason: { outcome: 'refused' } }));
    expect(Math.floor((cluster.clock.nowMs() - startMs) / TIMEOUT_MS)).toBe(1);
  });

  it('is refused by a close that runs out of time while it waits for updates, which frees the lock', async () => {
    const { cluster, process, map } = await open(way);
    cluster.bytesPerMs = 1000;
    const calls: Promise<unknown>[] = [];
    const job = () => {
      for (let count = 0; count < 500; count += 1)
        calls.push(
          map.update('a', () => 'x'),
          map.set('a', 'y'),
        );
      void Promise.allSettled(calls);
    };
    const locked = process.locks.request('lock', job);
    await cluster.wait(500);

    await cluster.until(Promise.all([process.close(), locked]));

    const outcomes = await Promise.all(
      calls.map((call) =>
        call.then(
          () => 'done',
          ({ outcome }) => outcome,
        ),
      ),
    );
    expect([...new Set(outcomes)]).toEqual(['done', 'refused']);
    expect((await cluster.until(cluster.node('n3').locks.query())).held).toEqual([]);
  });

  it('stays ahead of a later write while it yields to another process', async () => {
    const { cluster, map } = await open(way);
    const rival = openMap<string>(cluster.node('n3'), 'map');
    for (const [expected, next] of [
      [undefined, 'a'],
      ['a', 'b'],
    ] as const) {
      await cluster.until(map.compareAndSet('key', expected, next));
      await cluster.until(rival.compareAndSet('key', `not ${next}`, 'never'));
      await cluster.wait(100);
    }

    const calls = Promise.all([map.compareAndSet('key', 'b', 'claimed'), map.set('key', 'done')]);
    await cluster.wait(40);
    const meanwhile = await cluster.until(rival.get('key'));
    const [isSwapped] = await cluster.until(calls);

    expect([meanwhile, isSwapped, await cluster.until(map.get('key'))]).toEqual(['b', true, 'done']);
  });
});

it('a client sends a write only once while its leader commits nothing', async () => {
  const { cluster, map } = await open('client');
  const { calls } = cluster.port('n1').status;
  dropEntries(cluster, ['n2', 'n3']);

  await cluster.until(Promise.allSettled([map.set('a', large)]));

  expect(cluster.port('n1').status.calls - calls).toBe(1);
});

it('a follower forwards a write again if that was lost while others are committed', async () => {
  const { cluster, map } = await open('n2');
  cluster.isLost = ({ type, bytes }) => type === 'ForwardRequest' && bytes.length > 1000;
  let isDone = false;
  void map.set('a', large).then(() => (isDone = true));
  await cluster.wait(100);
  cluster.isLost = () => false;
  const startMs = cluster.clock.nowMs();

  for (let count = 0; !isDone && count < 100; count += 1) {
    await cluster.until(openMap(cluster.node('n1'), 'other').set('a', count));
    await cluster.wait(200);
  }

  expect([isDone, Math.floor((cluster.clock.nowMs() - startMs) / TIMEOUT_MS)]).toEqual([true, 2]);
});

it('a follower that lags does not send a write again that it knows to be committed', async () => {
  const { cluster, map, newEntries } = await open('n2');
  dropEntries(cluster, ['n2']);

  const error = await cluster.until(map.set('a', large).catch((cause) => cause));

  expect(error).toMatchObject({ name: 'RequestTimeoutError', message: expect.stringMatching(/took effect/) });
  expect(newEntries()).toBe(1);
});

it("a call in a session of the application's machine is in the log only once, too", async () => {
  const { cluster, newEntries } = await open('n1');
  for (const id of ['n1', 'n2', 'n3']) {
    await cluster.kill(id);
    await cluster.startNode(id, { stateMachine: echoMachine() });
    cluster.openPort(id, {});
  }
  await cluster.elect('n1');
  const session = await cluster.until(openSession(cluster.node('n2')));
  const before = newEntries();
  const resume = dropEntries(cluster, ['n2', 'n3']);
  const call = session.propose(new Uint8Array(2000));

  await cluster.wait(2.5 * TIMEOUT_MS);
  resume();

  expect(await cluster.until(call)).toHaveLength(2000);
  expect(newEntries() - before).toBe(1);
});

it('a member keeps a client whose request arrives slowly', async () => {
  const cluster = await ClientCluster.open();
  const raw = cluster.raw('n1');
  await cluster.wait(100);
  const before = raw.frames.length;
  // The header of a frame of 64 KiB.
  raw.write(Uint8Array.of(0, 0, 1, 0));

  for (let tenth = 0; tenth < 10; tenth += 1) {
    raw.write(new Uint8Array(1));
    await cluster.wait(100);
  }

  expect(raw.frames.slice(before).map(({ kind }) => kind)).toEqual(Array(4).fill('greeting'));
});

describe('if the leader freezes', () => {
  const freeze = (cluster: ClientCluster) => {
    cluster.isolate('n1');
    cluster.isHeld = ({ member }) => member === 'n1';
  };

  it.each(['n2', 'client'] as const)('close on %s outlasts the election', async (way) => {
    const timers = { electionTimeoutMs: 1000, heartbeatIntervalMs: 100 };
    const { cluster, process, map } = await open(way, { timers });
    freeze(cluster);

    const writes = Promise.allSettled(Array.from({ length: 300 }, (_, key) => map.set(`${key}`, '')));
    await cluster.until(process.close());

    expect((await writes).filter(({ status }) => status === 'fulfilled')).toHaveLength(300);
  });

  it('a client repeats a lost renewal at the next leader, before another one is due', async () => {
    const { cluster, process } = await open('client');
    process.locks.request('lock', { ttlMs: 20_000 }, untilAborted).catch(() => undefined);
    await cluster.wait(4900);
    const { revision } = cluster.node('n2').sharedStore;

    freeze(cluster);
    await cluster.wait(2000);

    expect(cluster.node('n2').sharedStore.revision).toBe(revision + 1);
  });
});

/** The leader runs commands on its pending changes, and the log carries their effects. */

import { describe, expect, it } from 'vitest';
import { openMachine } from '../../../../runtime/calls/machines/open-machine.ts';
import { keyOfText, keysWith } from '../../../../runtime/calls/store-keys.ts';
import { forStore } from '../../../../runtime/calls/store-prefix.ts';
import { defineMachine, map } from '../../../../runtime/member/machines/define-machine.ts';
import type { RaftNodeOptions } from '../../../../runtime/raft/raft-node-options.ts';
import { openSession } from '../../../../runtime/raft/sessions/client-session.ts';
import { encodeCommand } from '../../../../runtime/raft/sessions/envelope.ts';
import { call, put, range } from '../../../../runtime/store/build-requests.ts';
import { encodeRequest } from '../../../../runtime/store/request-encoding.ts';
import { bytesOf } from '../../raft/node-cluster.ts';
import { MachineCluster } from './machine-cluster.ts';
import { sendCallsAlone } from './send-calls-alone.ts';

const MEBIBYTE = 2 ** 20;

async function start(options: Partial<RaftNodeOptions> = {}) {
  const hooks = { onRun: () => {} };
  const queue = defineMachine({
    name: 'queue',
    state: { jobs: map<string>() },
    commands: {
      add({ jobs }, id: string) {
        hooks.onRun();
        jobs.set(id, 'waiting');
        return jobs.size;
      },
      take({ jobs }) {
        const [id = null] = jobs.keys({ limit: 1 });
        if (id !== null) jobs.delete(id);
        return id;
      },
      fill({ jobs }, [count, bytes]: readonly [number, number]) {
        hooks.onRun();
        for (let at = 0; at < count; at += 1) jobs.set(`large ${at}`, String(at % 10).repeat(bytes));
      },
      store: ({ jobs }, [id, bytes]: readonly [string, number]) => jobs.set(id, 'x'.repeat(bytes)),
    },
    queries: {
      digest({ jobs }) {
        hooks.onRun();
        return jobs.values().map((text) => `${text.at(0)}${text.at(-1)} ${text.length}`);
      },
    },
  });
  const cluster = await MachineCluster.open({ machines: [queue], ...options });
  const on = (id: string) => openMachine(cluster.node(id), queue);
  for (const id of cluster.nodes.keys()) await cluster.until(on(id).commands.take());
  /** The keys that the leader has written for its own purposes. */
  const leftovers = (id: string) =>
    ['machines/parts/', 'machines/retries/'].flatMap((prefix) => {
      const found = cluster.node(id).sharedStore.readLocal(range(keysWith(prefix)));
      return found.kind === 'range' ? found.kvs.map(({ key }) => key) : ['unreadable'];
    });
  return { cluster, hooks, on, leftovers };
}

describe('pending changes', () => {
  it('are seen by later commands, also in ranges and sizes, before any of them is committed', async () => {
    sendCallsAlone();
    const { cluster, on } = await start();
    const { add, take } = on('n1').commands;
    await cluster.until(add('b'));
    const { commitIndex } = cluster.node('n1').status();
    cluster.isLost = ({ to }) => to === 'n1';

    const calls = Promise.all([add('a'), take(), take(), take(), add('b'), add('c'), take(), add('d')]);
    await cluster.wait(20);

    expect(cluster.node('n1').status()).toMatchObject({ commitIndex, lastLogIndex: commitIndex + 8 });
    cluster.isLost = () => false;
    expect(await cluster.until(calls)).toEqual([2, 'a', 'b', null, 1, 2, 'b', 2]);
  });

  it('are limited in bytes, however small the calls are', async () => {
    sendCallsAlone();
    const { cluster, on } = await start();
    cluster.isLost = ({ to }) => to === 'n1';

    const calls = Promise.all(Array.from({ length: 20 }, () => on('n1').commands.fill([1, MEBIBYTE])));
    await cluster.wait(20);

    expect(Math.round(cluster.node('n1').status().uncommittedBytes / MEBIBYTE)).toBe(8);
    cluster.isLost = () => false;
    expect(await cluster.until(calls)).toHaveLength(20);
  });

  it('count towards the quota', async () => {
    const { cluster, on } = await start({ quotaBytes: 2 * MEBIBYTE });

    const calls = Array.from({ length: 30 }, (_, at) => on('n1').commands.store([`key ${at}`, MEBIBYTE]));

    const results = await cluster.until(Promise.all(calls.map((call) => call.catch(({ name }) => name))));
    expect(results.filter((name) => name === 'StoreFullError')).toHaveLength(28);
  });

  it('wait for room below a low limit on uncommitted bytes, instead of being refused', async () => {
    const { cluster, on } = await start({ flowLimits: { maxUncommittedBytes: 50_000 } });
    const fill = () => on('n1').commands.fill([1, 10_000]);
    cluster.isLost = ({ to }) => to === 'n1';
    const first = fill();
    await cluster.wait(20);

    const calls = Promise.all([first, ...Array.from({ length: 39 }, fill)]);
    await cluster.wait(20);

    cluster.isLost = () => false;
    expect(await cluster.until(calls)).toHaveLength(40);
  });
});

it('a command may write 16 MiB, also if a snapshot is taken between its entries', async () => {
  const { cluster, on, leftovers } = await start({ compactionLimits: { maxBytes: 5 * MEBIBYTE } });
  const size = MEBIBYTE - 100;

  await cluster.until(on('n2').commands.fill([16, size]));
  await expect(cluster.until(on('n2').commands.fill([17, size]))).rejects.toThrow(/the limit is 16777216/);
  await cluster.restart('n3');

  const expected = await cluster.until(on('n1').queries.digest());
  expect(expected).toHaveLength(16);
  expect(expected).toContain(`77 ${size}`);
  expect(await cluster.until(on('n3').queries.digest())).toEqual(expected);
  expect(leftovers('n3')).toEqual([]);
  expect(cluster.failures).toEqual([]);
});

it('a snapshot leaves at most 64 MiB of changes in the log', async () => {
  const { cluster, on } = await start();
  await cluster.until(Promise.all(Array.from({ length: 70 }, () => on('n1').commands.fill([1, MEBIBYTE]))));

  // The snapshot is then small, because the history has been compacted.
  await cluster.wait(300);
  cluster.node('n1').trigger({ type: 'CompactionRequested' });
  await cluster.wait(2000);

  const log = cluster.storages.get('n1')?.crash().log ?? [];
  expect(log.filter(({ command }) => command.length > MEBIBYTE)).toHaveLength(63);
});

describe('a slow function', () => {
  it('is named with its duration, once a minute unless it gets much slower', async () => {
    const { cluster, hooks, on } = await start();
    const durations = [30, 40, 300, 25];
    hooks.onRun = () => {
      cluster.blockedMs += durations.shift() ?? 0;
    };

    for (const id of ['a', 'b', 'c']) await cluster.until(on('n1').commands.add(id));
    await cluster.until(on('n2').queries.digest());

    expect(cluster.problems.map(({ kind, detail }) => `${kind}: ${detail.split('. ')[0]}`)).toEqual([
      'slowStateMachine: The command queue.add blocked the event loop for 30 ms',
      'slowStateMachine: The command queue.add blocked the event loop for 300 ms',
      'slowStateMachine: The query queue.digest blocked the event loop for 25 ms',
    ]);
  });

  it('does not start again in a new session, if its own expires while it runs', async () => {
    const { cluster, hooks, on } = await start();
    let runs = 0;
    hooks.onRun = () => {
      runs += 1;
      cluster.blockedMs += 30;
    };

    cluster.isLost = ({ to }) => to === 'n1';
    const added = on('n1').commands.add('a');
    // By now the call has left its window, and has its session.
    queueMicrotask(() => void cluster.node('n1').sharedStore.close());
    await cluster.wait(20);
    cluster.isLost = () => false;

    await expect(cluster.until(added)).rejects.toMatchObject({ name: 'SessionExpiredError' });
    expect(runs).toBe(1);
  });

  it('does not run again if the core has refused the effect of its second run', async () => {
    const { cluster, hooks } = await start({ flowLimits: { maxUncommittedBytes: 50_000 } });
    const { sharedStore } = cluster.node('n1');
    const propose = (command: Uint8Array) => sharedStore.relay('command', forStore(command));
    const { session } = await cluster.until(openSession({ propose }));
    const payload = encodeRequest({ ...call(keyOfText('queue.fill'), bytesOf('[1,60000]')), seenCount: -1 });
    const retry = encodeCommand({ kind: 'call', session, sequence: 1, acknowledged: 0, payload });
    let runs = 0;
    hooks.onRun = () => {
      runs += 1;
      cluster.blockedMs += 30;
    };
    // Once the retry is recorded, another entry stays uncommitted.
    sharedStore.onCommand = () => {
      sharedStore.onCommand = () => {};
      cluster.isLost = ({ to }) => to === 'n1';
      void sharedStore.attempt(put(keyOfText('other'), bytesOf('1')));
    };
    await expect(cluster.until(propose(retry))).rejects.toMatchObject({ name: 'QueueFullError' });
    cluster.isLost = () => false;
    await cluster.wait(200);

    await cluster.until(propose(retry));

    expect(runs).toBe(1);
  });

  it('ends the turn, so that heartbeats are sent between commands', async () => {
    const { cluster, hooks, on } = await start();
    const appended: number[] = [];
    hooks.onRun = () => {
      cluster.blockedMs += 10;
      appended.push(cluster.node('n1').status().lastLogIndex);
    };

    await cluster.until(Promise.all(['a', 'b', 'c'].map((id) => on('n1').commands.add(id))));

    expect(new Set(appended).size).toBe(3);
  });

  it.each([
    [1, 1, 2],
    [Number.POSITIVE_INFINITY, 'RequestTimeoutError refused', 2],
  ])('that costs %d leaders their leadership ends with %s, after %d runs', async (losses, result, runs) => {
    const { cluster, hooks, on, leftovers } = await start();
    const leaders: string[] = [];
    hooks.onRun = () => {
      const { id } = [...cluster.nodes.values()].findLast((node) => node.status().leaderId === node.id) ?? {};
      if (leaders.push(id as string) > losses) return;
      cluster.isLost = ({ from, to }) => from === id || to === id;
      cluster.clock.startTimer(1500, () => {
        if (leaders.at(-1) === id) cluster.isLost = () => false;
      });
    };

    const adding = on('n1').commands.add('a');

    expect(await cluster.until(adding).catch(({ name, outcome }) => `${name} ${outcome}`)).toBe(result);
    expect(leaders).toHaveLength(runs);
    expect(await cluster.until(on('n1').state.jobs.get('a'))).toBe(result === 1 ? 'waiting' : undefined);
    expect(leftovers('n1')).toEqual([]);
  });
});

it('a burst that takes the leader longer than the timeout of a request is applied, each call once', async () => {
  const { cluster, hooks, on } = await start({ requestLimits: { requestTimeoutMs: 300 } });
  cluster.bytesPerMs = 100_000;
  let runs = 0;
  hooks.onRun = () => {
    runs += 1;
  };
  const beganMs = cluster.clock.nowMs();

  await cluster.until(Promise.all(Array.from({ length: 60 }, () => on('n1').commands.fill([1, MEBIBYTE]))));

  expect(cluster.clock.nowMs() - beganMs).toBeGreaterThan(600);
  expect(runs).toBe(60);
});

it('a second change of the leader gives up only a few of many retried calls', async () => {
  const { cluster, hooks, on } = await start();
  const isolate = (id: string) => {
    cluster.isLost = ({ from, to }) => from === id || to === id;
  };
  isolate('n1');
  const calls = Array.from({ length: 200 }, (_, at) => on('n1').commands.add(`job ${at}`));
  const settled = Promise.allSettled(calls);
  await cluster.wait(1500);

  hooks.onRun = () => isolate(cluster.node('n1').status().leaderId as string);
  cluster.isLost = () => false;
  await cluster.wait(200);
  hooks.onRun = () => {};
  await cluster.wait(1500);
  cluster.isLost = () => false;

  const refused = (await cluster.until(settled)).filter(({ status }) => status === 'rejected');
  expect(refused.length).toSatisfy((count: number) => count > 0 && count <= 32);
  expect((await cluster.until(on('n1').state.jobs.entries())).size).toBe(200 - refused.length);
});

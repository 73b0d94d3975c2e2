import { afterEach, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { delays } from '../../../../generated/delays.ts';
import type { Lock, LockOptions } from '../../../../runtime/calls/locks/locks.ts';
import { NodeCluster } from '../../raft/node-cluster.ts';

const TTL_MS = 2000;
/** The TTL, less the drift of two clocks that are each off by 5 %. */
const CERTAIN_MS = (TTL_MS * 0.95) / 1.05;

/** A run of a job, which lasts until the test ends it. */
interface Run extends Lock {
  readonly id: string;
  readonly end: (result?: string) => void;
  readonly fail: (error: Error) => void;
}

let cluster: NodeCluster;
let runs: Run[];
/** The results of the requests, or the names of their errors. */
let outcomes: Record<string, unknown>;

beforeEach(async () => {
  cluster = new NodeCluster(3);
  runs = [];
  outcomes = {};
  await cluster.start();
  await cluster.elect('n1');
});

afterEach(() => cluster.stop());

function ask(id: string, options: LockOptions = {}, name = 'invoice/42'): void {
  const job = (lock: Lock) =>
    new Promise<string | undefined>((end, fail) => runs.push({ id, ...lock, end, fail }));
  cluster
    .node(id)
    .locks.request(name, { ttlMs: TTL_MS, ...options }, job)
    .then(
      (result) => {
        outcomes[id] = result ?? 'nothing';
      },
      (error: Error) => {
        outcomes[id] = error.name;
      },
    );
}

const runners = () => runs.map(({ id }) => id);
const holders = () => runs.filter(({ isHeld }) => isHeld()).map(({ id }) => id);

describe('a lock', () => {
  it('goes from one process to the next, in the order of their requests', async () => {
    for (const id of ['n2', 'n1', 'n3']) {
      ask(id);
      await cluster.pass(100);
    }
    const first = runners();
    runs[0]?.end('one');
    await cluster.pass(100);
    const second = runners();
    runs[1]?.end('two');
    await cluster.pass(100);
    runs[2]?.end('three');
    await cluster.pass(100);

    expect([first, second, runners()]).toEqual([['n2'], ['n2', 'n1'], ['n2', 'n1', 'n3']]);
    expect(outcomes).toEqual({ n1: 'two', n2: 'one', n3: 'three' });
    const tokens = runs.map(({ token }) => token);
    expect(tokens).toEqual([...new Set(tokens)].sort((one, other) => one - other));
  });

  it('is no longer held once its job has ended', async () => {
    ask('n2');
    await cluster.pass(100);
    ask('n3');
    runs[0]?.end();
    await cluster.pass(100);

    expect([runners(), holders()]).toEqual([['n2', 'n3'], ['n3']]);
  });

  it('is renewed for as long as the job runs', async () => {
    ask('n2');
    ask('n3');
    await cluster.pass(5 * TTL_MS);

    expect([runners(), holders()]).toEqual([['n2'], ['n2']]);
    expect(runs[0]?.signal.aborted).toBe(false);
  });

  it('does not block requests for another lock, whatever its name', async () => {
    ask('n1', {}, 'a');
    ask('n2', {}, 'a/1');
    ask('n3', {}, 'ä/\0');
    await cluster.pass(100);

    expect(holders().sort()).toEqual(['n1', 'n2', 'n3']);
  });

  it('moves when its holder is partitioned away, and the holder finds out first', async () => {
    ask('n3');
    await cluster.pass(100);
    ask('n2');
    await cluster.pass(100);
    cluster.isolate('n3');
    for (let passed = 0; runs.length < 2 && passed < 5 * TTL_MS; passed += 1) await cluster.advance(1);

    expect(runners()).toEqual(['n3', 'n2']);
    expect(holders()).toEqual(['n2']);
    expect(runs[0]?.signal.reason).toMatchObject({ name: 'LockLostError' });
    expect(runs[1]?.token).toBeGreaterThan(runs[0]?.token ?? 0);

    // The job is still running, so its caller does not know yet.
    expect(outcomes).toEqual({});
    runs[0]?.end('too late');
    await cluster.pass(100);
    expect(outcomes).toEqual({ n3: 'LockLostError' });
  });

  it('survives the failure of the leader', async () => {
    ask('n3');
    await cluster.pass(100);
    cluster.isolate('n1');
    await cluster.pass(5 * TTL_MS);

    expect(holders()).toEqual(['n3']);
    expect(runs[0]?.signal.aborted).toBe(false);
  });

  it('moves after its TTL if its holder and the leader fail together', async () => {
    ask('n1');
    await cluster.pass(100);
    ask('n2');
    await cluster.pass(100);
    cluster.isolate('n1');
    for (let passed = 0; runs.length < 2 && passed < 10 * TTL_MS; passed += 1) await cluster.advance(1);

    expect(runners()).toEqual(['n1', 'n2']);
    expect(holders()).toEqual(['n2']);
  });

  it('goes to the next process if the disk of the first in the queue hangs', async () => {
    await cluster.stop();
    cluster = new NodeCluster(3, {}, ['n3']);
    const starting = cluster.start();
    await cluster.passWithDisk(100);
    await starting;
    cluster.node('n1').trigger({ type: 'ElectionRequested' });
    await cluster.passWithDisk(100);
    for (const id of ['n1', 'n3', 'n2']) {
      ask(id);
      await cluster.passWithDisk(100);
    }

    // From now on, no disk write on n3 completes. Its renewals still reach the leader.
    runs[0]?.end();
    await cluster.pass(5 * TTL_MS);
    const served = runners();
    await cluster.passWithDisk(100);

    expect(served).toEqual(['n1', 'n2']);
  });

  it('is known to have expired from the clock alone', async () => {
    ask('n2');
    await cluster.pass(100);
    const [run] = runs;
    cluster.isolate('n2');
    // No timer fires while the event loop is blocked.
    const held: boolean[] = [];
    const nowMs = cluster.clock.nowMs();
    const clock = cluster.clock as { nowMs: () => number };
    for (const blockedMs of [CERTAIN_MS - TTL_MS / 4 - 100, CERTAIN_MS]) {
      clock.nowMs = () => nowMs + blockedMs;
      held.push(run?.isHeld() ?? false);
    }
    clock.nowMs = () => nowMs;

    expect(held).toEqual([true, false]);
  });
});

describe('after a restart of all servers from snapshots', () => {
  it('a lock whose process is gone becomes free, even if no other process waits for it', async () => {
    ask('n1');
    await cluster.pass(200);
    for (const id of ['n1', 'n2', 'n3']) cluster.node(id).trigger({ type: 'CompactionRequested' });
    await cluster.pass(100);
    for (const id of ['n1', 'n2', 'n3']) await cluster.node(id).stop();
    await cluster.start();
    await cluster.elect('n2');
    await cluster.pass(3 * TTL_MS);

    const result = cluster
      .node('n3')
      .locks.request('invoice/42', { ifAvailable: true }, (lock) => lock?.name);
    await cluster.pass(200);

    expect(await result).toBe('invoice/42');
  });
});

describe('a lock request', () => {
  it('needs no explicit TTL if elections are slow', async () => {
    await cluster.stop();
    cluster = new NodeCluster(1, { timers: { electionTimeoutMs: 5000, heartbeatIntervalMs: 500 } });
    await cluster.start();
    await cluster.elect('n1');

    const result = cluster.node('n1').locks.request('a', (lock) => lock.name);
    await cluster.pass(100);

    expect(await result).toBe('a');
  });

  it('is rejected if its job blocked the event loop for longer than the lock was guaranteed', async () => {
    const clock = cluster.clock as { nowMs: () => number };
    const nowMs = clock.nowMs;
    const job = () => {
      clock.nowMs = () => nowMs.call(clock) + TTL_MS;
      return 'done';
    };
    const result = cluster.node('n2').locks.request('a', { ttlMs: TTL_MS }, job);
    const outcome = result.catch((error: Error) => error.name);
    await cluster.pass(100);
    clock.nowMs = nowMs;

    expect(await outcome).toBe('LockLostError');
  });

  it('leaves the queue if its signal is aborted before it is enqueued', async () => {
    const controller = new AbortController();
    ask('n2', { signal: controller.signal });
    controller.abort(new RangeError('at once'));
    await cluster.pass(100);
    ask('n3');
    await cluster.pass(100);

    expect(outcomes).toEqual({ n2: 'RangeError' });
    expect(runners()).toEqual(['n3']);
  });

  it('says which argument is wrong', async () => {
    const { locks } = cluster.node('n1');
    const refused = async (request: Promise<unknown>) =>
      (await request.catch((error: Error) => error)) as Error;

    expect((await refused(locks.request('', () => 1))).message).toContain(
      'a name must be a well-formed string of 1 to 1024 bytes',
    );
    const long = await refused(locks.request('a'.repeat(100_000), () => 1));
    expect(long.message.length).toBeLessThan(500);
    expect((await refused(locks.request('a', { ttlMs: 5 }, () => 1))).message).toContain(
      'locks.request.ttlMs',
    );
    expect((await refused(locks.request('a', {} as never))).message).toContain('the job is undefined');
    expect((await refused(locks.request('a', undefined as never))).message).toContain('the job is undefined');
  });

  it('does not start if its signal is not an AbortSignal', async () => {
    let runCount = 0;
    const job = () => {
      runCount += 1;
    };
    const request = cluster.node('n1').locks.request('a', { signal: {} as never }, job);

    await expect(request).rejects.toThrow('its signal is Object');
    await cluster.pass(TTL_MS);
    expect(runCount).toBe(0);
  });
});

describe('a waiting lock request, when servers fail,', () => {
  /** More than `requestTimeoutMs` and an election. */
  const LONG_MS = 7000;

  /** n1 holds the lock, and this process waits for it. */
  async function waitAt(id: string, options: LockOptions = {}): Promise<void> {
    ask('n1', options);
    await cluster.pass(100);
    ask(id, options);
    await cluster.pass(100);
    expect([runners(), outcomes]).toEqual([['n1'], {}]);
  }

  it.each([
    ['a follower', 'n2', 'n1'],
    ['the leader', 'n2', 'n2'],
  ])('is rejected with %s if the majority is lost, however long the TTL is', async (_, id, leader) => {
    await cluster.elect(leader);
    await waitAt(id, { ttlMs: 60_000 });

    for (const other of ['n1', 'n3']) await cluster.node(other).stop();
    await cluster.pass(2000);
    const early = outcomes[id];
    await cluster.pass(LONG_MS);

    expect([early, outcomes[id]]).toEqual([undefined, 'NoLeaderError']);
  });

  it('is rejected if its process cannot reach the others', async () => {
    await waitAt('n3');

    cluster.isolate('n3');
    await cluster.pass(LONG_MS);

    expect(outcomes).toEqual({ n3: 'NoLeaderError' });
  });

  it('waits longer for a leader if the chart has a longer delay', async () => {
    const declared = { ...delays.lockRequest };
    onTestFinished(() => void Object.assign(delays.lockRequest, declared));
    Object.assign(delays.lockRequest, { leaderTimeout: 10 });
    await waitAt('n3');

    cluster.isolate('n3');
    await cluster.pass(LONG_MS);
    const early = outcomes.n3;
    await cluster.pass(9 * LONG_MS);

    expect([early, outcomes.n3]).toEqual([undefined, 'NoLeaderError']);
  });

  it('keeps its position in the queue through any number of leader changes', async () => {
    await waitAt('n2');

    for (const next of ['n3', 'n1', 'n2', 'n3', 'n1', 'n3']) {
      await cluster.pass(1500);
      cluster.node(next).trigger({ type: 'ElectionRequested' });
    }
    ask('n3');
    await cluster.pass(100);
    runs[0]?.end();
    await cluster.pass(200);

    expect(outcomes).toEqual({ n1: 'nothing' });
    expect(runners()).toEqual(['n1', 'n2']);
  });

  it('is removed when the majority returns, so that the next request does not wait for it', async () => {
    const ttlMs = 60_000;
    await waitAt('n2', { ttlMs });
    runs[0]?.end();
    cluster.isLost = () => true;
    await cluster.pass(3 * LONG_MS);
    const during = { ...outcomes };
    cluster.isLost = () => false;
    await cluster.pass(1000);

    ask('n3', { ttlMs });
    await cluster.pass(200);

    expect(during).toMatchObject({ n2: 'NoLeaderError' });
    expect(holders()).toContain('n3');
  });
});

describe('a lock request whose response is lost', () => {
  it('is not left in the queue when the majority returns, although its command commits then', async () => {
    const ttlMs = 60_000;
    // The first request of a process also opens its session.
    ask('n1', {}, 'other');
    await cluster.pass(100);
    cluster.isolate('n1');
    ask('n1', { ttlMs });
    for (const id of ['n2', 'n3']) await cluster.node(id).stop();
    await cluster.pass(7000);
    const during = { ...outcomes };
    cluster.isLost = () => false;
    // Of these two, only n1 can lead, because it has the command.
    await cluster.startNode('n2');
    await cluster.pass(3000);
    await cluster.startNode('n3');
    await cluster.pass(100);

    ask('n3', { ttlMs });
    await cluster.pass(200);

    expect(during).toEqual({ n1: 'OutcomeUnknownError' });
    expect(holders()).toContain('n3');
  });
});

describe('a node that is closed', () => {
  it('rejects waiting and later requests', async () => {
    ask('n1');
    await cluster.pass(100);
    ask('n2');
    await cluster.pass(100);
    const closed = cluster.node('n2').close();
    await cluster.pass(200);
    await closed;
    ask('n2');
    await cluster.pass(100);

    expect(outcomes).toEqual({ n2: 'NodeStoppedError' });
    await expect(cluster.node('n2').locks.request('a', () => 1)).rejects.toThrow('Server n2 was stopped');
  });

  it('loses its locks if it is stopped abruptly', async () => {
    ask('n2');
    await cluster.pass(100);
    await cluster.node('n2').stop();
    const [run] = runs;
    expect([run?.signal.aborted, run?.isHeld()]).toEqual([true, false]);
    run?.end();
    await cluster.pass(100);

    expect(outcomes).toEqual({ n2: 'LockLostError' });
  });
});

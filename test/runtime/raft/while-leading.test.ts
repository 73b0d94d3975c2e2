/** Jobs that run on one server at a time. */

import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { openMap } from '../../../runtime/calls/maps/shared-map.ts';
import type { Leadership } from '../../../runtime/raft/leadership/job-run.ts';
import type { WhileLeadingOptions } from '../../../runtime/raft/leadership/leader-jobs.ts';
import { bytesOf, NodeCluster } from './node-cluster.ts';

const servers = ['n1', 'n2', 'n3'];
const ELECTION_TIMEOUT_MS = 400;
/** The election timeout, less the error of two clocks that are off by 5 %. */
const LEASE_MS = (ELECTION_TIMEOUT_MS * 0.95) / 1.05;

/** A run that the test ends. */
interface Run extends Leadership {
  readonly id: string;
  readonly end: (result?: string) => void;
  readonly fail: (error: Error) => void;
}

let cluster: NodeCluster;
let runs: Run[];
/** How the calls of `whileLeading` ended. */
let outcomes: Record<string, unknown>;

beforeEach(() => {
  cluster = new NodeCluster(3);
  runs = [];
  outcomes = {};
});

afterEach(() => cluster.stop());

function work(id: string, options: WhileLeadingOptions = {}): void {
  const job = (leadership: Leadership) =>
    new Promise<string | undefined>((end, fail) => runs.push({ id, ...leadership, end, fail }));
  cluster
    .node(id)
    .whileLeading(job, options)
    .then(
      (result) => {
        outcomes[id] = result ?? 'nothing';
      },
      (error: Error) => {
        outcomes[id] = error.name;
      },
    );
}

/** All servers have the job, and n1 leads. */
async function begin(): Promise<Run> {
  await cluster.start();
  await cluster.elect('n1');
  for (const id of servers) work(id);
  await cluster.pass(100);
  return runs[0] as Run;
}

async function transfer(from: string, to: string): Promise<void> {
  const transferred = cluster.node(from).transferLeadership(to);
  await cluster.pass(100);
  await transferred;
}

const runners = () => runs.map(({ id }) => id);
const holders = () => runs.filter(({ isHeld }) => isHeld()).map(({ id }) => id);

describe('a job', () => {
  it('runs on the leader, for as long as it leads', async () => {
    const run = await begin();
    await cluster.pass(10 * ELECTION_TIMEOUT_MS);

    expect(runners()).toEqual(['n1']);
    expect([run.isHeld(), run.signal.aborted]).toEqual([true, false]);
  });

  it('waits until its server leads', async () => {
    await cluster.start();
    work('n2');
    await cluster.pass(3 * ELECTION_TIMEOUT_MS);
    const leaderId = cluster.node('n2').status().leaderId;
    const early = runners();

    await cluster.elect('n2');
    await cluster.pass(100);

    expect(early).toEqual(leaderId === 'n2' ? ['n2'] : []);
    expect(runners()).toEqual(['n2']);
  });

  it('moves to another server when its own one is cut off, and is told before', async () => {
    const run = await begin();
    const holdersAtStart: string[][] = [];
    const abortedAtStart: boolean[] = [];

    cluster.isolate('n1');
    for (let passed = 0; runs.length === 1 && passed < 5000; passed += 1) await cluster.advance(1);
    holdersAtStart.push(holders());
    abortedAtStart.push(run.signal.aborted);

    expect(runners()).toHaveLength(2);
    expect(holdersAtStart).toEqual([[runs[1]?.id]]);
    expect(abortedAtStart).toEqual([true]);
    expect(run.signal.reason).toMatchObject({ name: 'LeadershipLostError' });
    expect(runs[1]?.token).toBeGreaterThan(run.token);
  });

  it('knows from the clock alone that its leadership may have ended', async () => {
    let pausedMs = 0;
    const clock = {
      nowMs: () => cluster.clock.nowMs() + pausedMs,
      startTimer: (delayMs: number, fire: () => void) => cluster.clock.startTimer(delayMs, fire),
      defer: (task: () => void) => cluster.clock.defer(task),
    };
    await cluster.startNode('n1', { clock });
    for (const id of ['n2', 'n3']) await cluster.startNode(id);
    await cluster.elect('n1');
    work('n1');
    await cluster.pass(100);
    const [run] = runs as [Run];

    const before = run.isHeld();
    pausedMs = LEASE_MS - 100;
    const during = run.isHeld();
    pausedMs = LEASE_MS + 1;
    const after = run.isHeld();

    expect([before, during, after, run.signal.aborted]).toEqual([true, true, false, false]);
  });

  it.each(['at once', 'after a renewal'])(
    'runs again if it ends %s because isHeld() was false',
    async (when) => {
      let pausedMs = 0;
      const clock = {
        nowMs: () => cluster.clock.nowMs() + pausedMs,
        startTimer: (delayMs: number, fire: () => void) => cluster.clock.startTimer(delayMs, fire),
        defer: (task: () => void) => cluster.clock.defer(task),
      };
      await cluster.startNode('n1', { clock });
      for (const id of ['n2', 'n3']) await cluster.startNode(id);
      await cluster.elect('n1');
      work('n1', { maxBlockedMs: 200 });
      await cluster.pass(100);
      const [run] = runs as [Run];

      pausedMs = 300;
      const isHeld = run.isHeld();
      // A late acknowledgement has the same effect: the end of the lease is ahead again.
      if (when === 'after a renewal') pausedMs = 0;
      run.end('interrupted');
      await cluster.settle();
      await cluster.pass(200);

      expect([isHeld, outcomes]).toEqual([false, {}]);
      expect(runs.map((each) => each.isHeld())).toEqual([false, true]);
    },
  );

  it('is not repeated if it outlasts its lease without looking, and returns', async () => {
    let pausedMs = 0;
    const clock = {
      nowMs: () => cluster.clock.nowMs() + pausedMs,
      startTimer: (delayMs: number, fire: () => void) => cluster.clock.startTimer(delayMs, fire),
      defer: (task: () => void) => cluster.clock.defer(task),
    };
    await cluster.startNode('n1', { clock });
    for (const id of ['n2', 'n3']) await cluster.startNode(id);
    await cluster.elect('n1');
    const compute = () => {
      pausedMs += 1500;
      return pausedMs;
    };

    const [result] = await Promise.all([cluster.node('n1').whileLeading(compute), cluster.pass(200)]);

    expect(result).toBe(1500);
  });

  it('can ask for less time than the other servers wait', async () => {
    await cluster.start();
    await cluster.elect('n1');
    work('n1', { maxBlockedMs: 200 });
    await cluster.pass(100);

    cluster.isolate('n1');
    await cluster.pass(100);
    const early = holders();
    await cluster.pass(105);

    expect([early, holders()]).toEqual([['n1'], []]);
    expect(() => work('n1', { maxBlockedMs: 100 })).toThrow(/maxBlockedMs/);
    expect(() => cluster.node('n1').whileLeading(5 as never)).toThrow('the job is Number');
  });

  it('ends before the server that takes over can lead (thesis §3.10)', async () => {
    const run = await begin();
    const heldWhenTold: boolean[] = [];
    cluster.isLost = ({ type }) => {
      if (type === 'TimeoutNowRequest') heldWhenTold.push(run.isHeld(), !run.signal.aborted);
      return false;
    };

    await transfer('n1', 'n2');

    expect(heldWhenTold).toEqual([false, false]);
    expect(runners()).toEqual(['n1', 'n2']);
    expect(runs[1]?.token).toBeGreaterThan(run.token);
  });

  it('runs again on the same server, with a greater token, when that server leads again', async () => {
    const run = await begin();
    await transfer('n1', 'n2');
    run.end('too late');
    await cluster.pass(100);

    await transfer('n2', 'n1');

    expect(runners()).toEqual(['n1', 'n2', 'n1']);
    expect(runs[2]?.token).toBeGreaterThan(runs[1]?.token as number);
    expect(outcomes).toEqual({});
  });
});

describe('the call of whileLeading', () => {
  it('resolves with the result of the job, and its server remains the leader', async () => {
    const run = await begin();

    run.end('done');
    await cluster.pass(2 * ELECTION_TIMEOUT_MS);

    expect(outcomes).toEqual({ n1: 'done' });
    expect(runners()).toEqual(['n1']);
  });

  it('rejects with the error of the job, and another server continues', async () => {
    const run = await begin();

    run.fail(new RangeError('no paper'));
    await cluster.pass(200);

    expect(outcomes).toEqual({ n1: 'RangeError' });
    expect(runners()).toHaveLength(2);
    expect(holders()).toEqual([runs[1]?.id]);
  });

  it('resolves when the node is stopped and the job has ended', async () => {
    const run = await begin();

    await cluster.node('n2').stop();
    await cluster.node('n1').stop();
    await cluster.pass(10);
    const early = { ...outcomes };
    const told = [run.isHeld(), run.signal.aborted];
    run.fail(run.signal.reason as Error);
    await cluster.pass(10);

    expect(told).toEqual([false, true]);
    expect(early).toEqual({ n2: 'nothing' });
    expect(outcomes).toEqual({ n1: 'nothing', n2: 'nothing' });
  });

  it('rejects when the node has stopped itself', async () => {
    const run = await begin();

    cluster.storages.get('n1')?.fail(new Error('no disk'));
    const refused = cluster.node('n1').propose(bytesOf('kept?'));
    await expect(Promise.all([refused, cluster.pass(200)])).rejects.toMatchObject({ outcome: 'unknown' });
    run.end();
    await cluster.pass(10);

    expect(outcomes).toEqual({ n1: 'NodeStoppedError' });
  });
});

describe('a server whose job has thrown', () => {
  const termOf = (id: string) => cluster.node(id).status().currentTerm;
  /** Longer than a leader waits after a transfer before it considers the priorities. */
  const TRANSFER_DELAY_MS = 70 * ELECTION_TIMEOUT_MS;

  /** Throws in the latest run. */
  async function failAndPass(milliseconds: number): Promise<void> {
    runs.at(-1)?.fail(new RangeError('no paper'));
    await pass(milliseconds);
  }

  /** Meanwhile, runs end when they are told to. */
  async function pass(milliseconds: number): Promise<void> {
    for (let passed = 0; passed < milliseconds; passed += 50) {
      await cluster.advance(50);
      for (const { signal, end } of runs) if (signal.aborted) end();
    }
  }

  it('does not keep the leadership that its priority brings back, and is then left out', async () => {
    cluster = new NodeCluster(3, { priorities: { n1: 1 } });
    await begin();

    await failAndPass(TRANSFER_DELAY_MS + 5 * ELECTION_TIMEOUT_MS);
    const [holdersThen, termThen] = [holders(), termOf('n1')];
    await pass(TRANSFER_DELAY_MS);

    expect(holdersThen).toEqual(['n2']);
    expect([holders(), termOf('n1')]).toEqual([['n2'], termThen]);
  });

  it('leads again if it calls whileLeading again', async () => {
    cluster = new NodeCluster(3, { priorities: { n1: 1 } });
    await begin();
    await failAndPass(200);

    work('n1');
    await pass(TRANSFER_DELAY_MS + 5 * ELECTION_TIMEOUT_MS);

    expect([runners(), holders()]).toEqual([['n1', 'n2', 'n1'], ['n1']]);
  });

  it('passes leadership on until it reaches the server that still has the job', async () => {
    await begin();
    await failAndPass(200);

    await failAndPass(10 * ELECTION_TIMEOUT_MS);

    expect([runners(), holders()]).toEqual([servers, ['n3']]);
  });

  it('keeps the leadership in the end if the job has thrown everywhere', async () => {
    await begin();
    for (const _ of servers) await failAndPass(20 * ELECTION_TIMEOUT_MS);
    const term = termOf('n1');

    await pass(TRANSFER_DELAY_MS);

    expect([runners(), termOf('n1')]).toEqual([servers, term]);
  });
});

describe('close()', () => {
  it('lets jobs end while their server still leads, and hands over before it stops', async () => {
    const run = await begin();

    const closed = cluster.node('n1').close({ handOver: true });
    await cluster.pass(ELECTION_TIMEOUT_MS);
    const asked = [run.signal.aborted, run.isHeld()];
    run.end('finished');
    await cluster.pass(100);
    await closed;

    expect(asked).toEqual([true, true]);
    expect(outcomes).toEqual({ n1: 'finished' });
    expect(runners()).toHaveLength(2);
    expect(() => cluster.node('n1').status()).toThrow(/was stopped/);
  });

  it('does not wait longer than it is allowed to', async () => {
    const run = await begin();

    const closed = cluster.node('n1').close({ timeoutMs: 1000 });
    await cluster.pass(990);
    const before = run.isHeld();
    await cluster.pass(20);
    await closed;

    expect([before, run.isHeld()]).toEqual([true, false]);
    await expect(cluster.node('n2').close({ timeoutMs: -1 })).rejects.toThrow(/timeoutMs/);
  });
});

it('a server whose earlier job does not end lets another one lead', async () => {
  await begin();
  await transfer('n1', 'n2');
  await transfer('n2', 'n1');
  // The job of n1 has not ended, so it cannot run again.
  await cluster.pass(100);
  const early = runners();
  await cluster.pass(3 * ELECTION_TIMEOUT_MS);

  expect(early).toEqual(['n1', 'n2']);
  expect(cluster.node('n1').status().leaderId).not.toBe('n1');
});

it('restarted servers keep the promise that they made to a leader (thesis §6.4.1)', async () => {
  const run = await begin();
  cluster.isolate('n1');

  for (const id of ['n2', 'n3']) {
    await cluster.node(id).stop();
    await cluster.startNode(id);
    work(id);
  }
  const heldAtStart: boolean[] = [];
  for (let passed = 0; runs.length === 1 && passed < 5000; passed += 1) {
    await cluster.advance(1);
    if (cluster.node('n2').status().currentTerm > 1) heldAtStart.push(run.isHeld());
  }

  expect(runs).toHaveLength(2);
  expect(heldAtStart).not.toContain(true);
});

describe('leaders()', () => {
  it('gives the current leader and each change, and ends with the node', async () => {
    await cluster.start();
    await cluster.elect('n1');
    const seen: string[] = [];
    const watching = (async () => {
      for await (const { leaderId, term } of cluster.node('n3').leaders()) seen.push(`${leaderId} ${term}`);
    })();
    await cluster.pass(10);

    await transfer('n1', 'n2');
    await cluster.node('n3').stop();
    await watching;

    expect(seen).toEqual(['n1 1', 'n2 2']);
  });

  it('ends, like a watch, if the node is stopped while it starts', async () => {
    const starting = cluster.startNode('n1').catch((error: Error) => error.name);
    const node = cluster.node('n1');
    const waiting = [node.leaders().next(), openMap(node, 'prices').watch().next()];

    await node.stop();

    expect(await starting).toBe('NodeStoppedError');
    expect(await Promise.all(waiting)).toMatchObject([{ done: true }, { done: true }]);
  });
});

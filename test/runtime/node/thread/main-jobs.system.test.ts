/** `whileLeading` jobs in this thread, while their nodes run in worker threads. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { HostedNode } from '../../../../runtime/node/thread/main-node.ts';
import type { Leadership } from '../../../../runtime/raft/leadership/job-run.ts';
import type { WhileLeadingOptions } from '../../../../runtime/raft/leadership/leader-jobs.ts';
import { eventually, whenAvailable } from '../../../product/server/eventually.ts';
import { proposeText, ThreadNodes } from './thread-nodes.ts';

const servers = ['n1', 'n2', 'n3'];
const ELECTION_TIMEOUT_MS = 1000;
const timers = { electionTimeoutMs: ELECTION_TIMEOUT_MS };

/** A run of a job, which lasts until the test ends it. */
interface Run extends Leadership {
  readonly id: string;
  readonly end: (result?: string) => void;
  readonly fail: (error: Error) => void;
}

let cluster: ThreadNodes;
let nodes: Map<string, HostedNode>;
let runs: Run[];
/** How the calls of `whileLeading` ended. */
let outcomes: Record<string, unknown>;

beforeEach(() => {
  nodes = new Map();
  runs = [];
  outcomes = {};
});

/** A thread ends when its jobs have ended. */
afterEach(() => {
  for (const { end } of runs) end();
});

/** Opens all servers, and gives each of them the job. */
async function begin(options: WhileLeadingOptions = {}): Promise<Run> {
  cluster = await ThreadNodes.prepare(...servers);
  await Promise.all(servers.map((id) => open(id, options)));
  return await eventually('a server runs the job', () => runs[0]);
}

async function open(id: string, options: WhileLeadingOptions = {}): Promise<void> {
  const node = await cluster.open(id, { timers });
  nodes.set(id, node);
  const job = (leadership: Leadership) =>
    new Promise<string | undefined>((end, fail) => runs.push({ id, ...leadership, end, fail }));
  const report = (outcome: unknown) => {
    outcomes[id] = outcome;
  };
  node.whileLeading(job, options).then((result) => report(result ?? 'nothing'), report);
}

const nodeOf = ({ id }: Run) => nodes.get(id) as HostedNode;
const others = ({ id }: Run) => servers.filter((other) => other !== id);
const nextRun = (run: Run) => eventually('the job runs again', () => runs[runs.indexOf(run) + 1]);

/** No callback of this thread runs meanwhile. */
function block(milliseconds: number): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, milliseconds);
}

describe('a job', () => {
  it('keeps its leadership while it blocks its thread for several election timeouts', async () => {
    const run = await begin();
    const before = await nodeOf(run).status();

    block(3 * ELECTION_TIMEOUT_MS);
    const isHeld = run.isHeld();

    expect(isHeld).toBe(true);
    expect(await nodeOf(run).status()).toMatchObject({ leaderId: run.id, currentTerm: before.currentTerm });
    expect(run.signal.aborted).toBe(false);
    expect(runs).toEqual([run]);
  });

  it('runs without a time limit if no other server can lead', async () => {
    cluster = await ThreadNodes.prepare('n1');
    await open('n1');
    const run = await eventually('n1 runs the job', () => runs[0]);

    block(ELECTION_TIMEOUT_MS);

    expect([run.isHeld(), run.signal.aborted, await nodeOf(run).status()]).toMatchObject([
      true,
      false,
      { leaderId: 'n1' },
    ]);
  });

  it('loses its leadership if it blocks its thread for longer than the limit that it requested', async () => {
    const run = await begin({ maxBlockedMs: 500 });

    block(1000);
    const isHeld = run.isHeld();
    const next = await nextRun(run);

    expect(isHeld).toBe(false);
    expect(run.signal.reason).toMatchObject({ name: 'LeadershipLostError' });
    expect(next.id).not.toBe(run.id);
    expect(next.token).toBeGreaterThan(run.token);
  });

  it('knows from the clock that the thread of its node is blocked', async () => {
    const run = await begin();
    const path = join(cluster.directory, 'continue');

    // The state machine of every server waits for the file.
    const blocked = proposeText(nodeOf(run), `wait for: ${path}`).catch(() => 'unknown');
    await eventually('the leadership has ended', () => !run.isHeld());
    await eventually('the job is told', () => run.signal.aborted);
    const countWhileBlocked = runs.length;
    writeFileSync(path, '');
    await blocked;

    expect(countWhileBlocked).toBe(1);
    expect(run.signal.reason).toMatchObject({ name: 'LeadershipLostError' });
  });

  it('ends when its server has lost the majority, and runs again with a higher fencing token', async () => {
    const run = await begin();

    await Promise.all(others(run).map((id) => nodes.get(id)?.stop()));
    await eventually('the job is told', () => run.signal.aborted);
    const isHeld = run.isHeld();
    run.end('too late');
    await Promise.all(others(run).map((id) => open(id)));
    const next = await nextRun(run);

    expect(isHeld).toBe(false);
    expect(next.token).toBeGreaterThan(run.token);
    expect(next.isHeld()).toBe(true);
    expect(outcomes).not.toHaveProperty(run.id, 'too late');
  });

  it('has lost its leadership before the next one starts (thesis §3.10)', async () => {
    const run = await begin();

    // The job starts without waiting for the followers, so the target may not have caught up yet.
    await whenAvailable(() => nodeOf(run).transferLeadership(null), /^TransferRefusedError/);
    const isHeld = run.isHeld();
    const next = await nextRun(run);

    expect(isHeld).toBe(false);
    expect(run.signal.aborted).toBe(true);
    expect(next.id).not.toBe(run.id);
    expect(next.token).toBeGreaterThan(run.token);
  });
});

describe('a call to whileLeading', () => {
  it('resolves with the result of the job, which may be anything', async () => {
    const [node, job] = [await (await ThreadNodes.prepare('n1')).open('n1'), () => () => 'done'];

    expect((await node.whileLeading(job))?.()).toBe('done');
  });

  it('resolves when the node is stopped and the job has ended', async () => {
    const run = await begin();

    const stopped = nodeOf(run).stop();
    const isHeld = run.isHeld();
    await stopped;
    const early = { ...outcomes };
    run.end('finished');
    await eventually('the call is settled', () => outcomes[run.id] !== undefined);

    expect([isHeld, run.signal.aborted]).toEqual([false, true]);
    expect(early).toEqual({});
    expect(outcomes[run.id]).toBe('finished');
  });
});

it('close() lets jobs end while their server leads, and transfers leadership before it stops', async () => {
  const run = await begin();

  const closed = nodeOf(run).close({ handOver: true });
  await eventually('the job is told', () => run.signal.aborted);
  const isHeld = run.isHeld();
  run.end('finished');
  await closed;

  expect(isHeld).toBe(true);
  expect(outcomes[run.id]).toBe('finished');
  expect((await nextRun(run)).id).not.toBe(run.id);
});

it('close() ends when the node is stopped meanwhile', async () => {
  const run = await begin();

  const closed = nodeOf(run).close({ timeoutMs: 1_000_000 });
  await eventually('the job is told', () => run.signal.aborted);
  await nodeOf(run).stop();
  run.end('finished');
  await closed;

  expect(run.isHeld()).toBe(false);
});

/**
 * A worker that uses the library as an application would: it runs one job while it is the leader, and another
 * while it holds a lock.
 */

import { appendFileSync, existsSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import type { Leadership } from '../../../../runtime/entry-points/raftchart.ts';
import { openNode } from '../../../../runtime/node/open/open-node.ts';
import { isExcused } from '../../simulate/excuses.ts';
import { fail, report, serve, workerOptions } from '../worker-side.ts';
import { type Holding, TICK_MS, type WorkerOptions, type WorkerReport } from './job-messages.ts';

const { id, dataDir, peers, clockRate, jobMs, logPaths } = workerOptions<WorkerOptions>();

const now = performance.now.bind(performance);
performance.now = () => now() * clockRate;

/** How often a blocked worker checks whether it may continue. */
const BLOCK_MS = 20;

/** Callbacks that receive the last completed job, by holding and fencing token. */
const beginnings = new Map<string, (after: number) => void>();

const calls = {
  /** The response to `begin`. Jobs up to and including `after` are done, and must not be repeated. */
  continue: (holding: Holding, token: number, after: number) =>
    beginnings.get(`${holding} ${token}`)?.(after),
  /** Blocks the event loop until this file is removed. */
  block(file: string) {
    while (existsSync(file)) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, BLOCK_MS);
  },
};
export type JobCalls = typeof calls;
serve(calls);

let lastTickMs = now();
setInterval(() => {
  const isOnTime = now() - lastTickMs < 2 * TICK_MS;
  lastTickMs = now();
  if (isOnTime) report<WorkerReport>({ kind: 'tick' });
}, TICK_MS);

const work =
  (holding: Holding) =>
  async ({ token, signal, isHeld }: Leadership): Promise<void> => {
    const lastDone = new Promise<number>((resolve) => beginnings.set(`${holding} ${token}`, resolve));
    report<WorkerReport>({ kind: 'begin', holding, token });
    for (let done = await lastDone; !signal.aborted; ) {
      const job = Math.max(done + 1, Math.ceil(Date.now() / jobMs));
      await pause(job * jobMs - Date.now());
      // A fault can pause the process between `isHeld()` and the write, so the line says when it has asked.
      const askedNs = process.hrtime.bigint();
      if (isHeld()) appendFileSync(logPaths[holding], `${id} ${token} ${job} ${askedNs}\n`);
      // The report is not guarded by `isHeld()`, because its resource rejects stale fencing tokens.
      report<WorkerReport>({ kind: 'job', holding, token, job });
      done = job;
    }
  };

/** The TTL is short, so that another process gets the lock soon after its holder fails. */
const LOCK_TTL_MS = 1200;

const onFailure = (error: Error) => fail(`${error.stack}`);
const node = await openNode({ id, dataDir, peers, clusterToken: 'leader jobs', onFailure });

/** Requests the lock again whenever it is lost, or an outage fails the request. */
async function workWithLock(): Promise<never> {
  for (;;) {
    try {
      await node.locks.request('job', { ttlMs: LOCK_TTL_MS }, work('lock'));
    } catch (error) {
      if (!isExcused(error, { LockLostError: true })) throw error;
    }
  }
}

const working = Promise.all([node.whileLeading(work('leadership')), workWithLock()]);
for await (const { leaderId } of node.leaders()) report<WorkerReport>({ kind: 'leader', leaderId });
await working;

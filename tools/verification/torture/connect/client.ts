/** A client that uses locks, a named job, typed commands, a map and watches, and reports what it sees. */

import { setTimeout as pause } from 'node:timers/promises';
import {
  CommandRefusedError,
  StoreFullError,
  UnsupportedVersionError,
} from '../../../../runtime/base/errors.ts';
import { isTransient } from '../../../../runtime/calls/named-job.ts';
import {
  connect,
  type Leadership,
  LockLostError,
  type MapChange,
  openMachine,
  openMap,
  RaftError,
} from '../../../../runtime/entry-points/client.ts';
import { report, serve, workerOptions } from '../worker-side.ts';
import type { ClientReport } from './client-history.ts';
import type { Ledger } from './ledger.ts';

export interface ClientOptions {
  readonly endpoints: readonly string[];
  readonly secret: string;
}

const options: ClientOptions = workerOptions();
/** Unique even if the system reuses the process id. */
const id = `${process.pid}.${process.hrtime.bigint()}`;
/** The shortest that is allowed, so that most faults outlast it. */
const TTL_MS = 1200;
const REPORT_MS = 100;
const STALL_PROBABILITY = 0.002;

/** All processes of a machine share this clock. */
const nowMs = () => Number(process.hrtime.bigint()) / 1e6;
const pauseUpTo = (ms: number) => pause(Math.random() * ms);

const reports: ClientReport[] = [];
setInterval(() => reports.length > 0 && report(reports.splice(0)), REPORT_MS);

let isWriting = true;
const calls = {
  /** The client reports 'finished' when its writes have settled. */
  stopWriting() {
    isWriting = false;
  },
};
export type ClientCalls = typeof calls;
serve(calls);

const client = connect({ ...options, id });
const { commands, state } = openMachine<Ledger>(client, 'ledger');
const counters = openMap<number>(client, 'counters');

/**
 * Reports the span in which `isHeld()` was true. The time is read before each check, so a pause between the
 * two cannot make the span look longer than it was.
 */
async function hold(
  name: string,
  { token, isHeld }: Leadership,
  mode: 'shared' | 'exclusive',
  forMs: number,
) {
  const fromMs = nowMs();
  for (let untilMs = fromMs; isHeld(); untilMs = nowMs()) {
    reports.push({ kind: 'held', name, token, mode, fromMs, untilMs });
    if (untilMs > fromMs + forMs) return;
    await pause(REPORT_MS / 2);
  }
}

async function useLock(): Promise<void> {
  const mode = Math.random() < 0.3 ? 'shared' : 'exclusive';
  const name = `lock ${Math.floor(Math.random() * 2)}`;
  await client.locks.request(name, { ttlMs: TTL_MS, mode }, (lock) =>
    hold(name, lock, mode, Math.random() * 300),
  );
}

const runJob = () =>
  client.whileLeading((lock) => hold('job', lock, 'exclusive', Math.random() * 6000), {
    name: 'job',
    ttlMs: TTL_MS,
  });

let sequence = 0;

function randomCommand() {
  if (Math.random() < STALL_PROBABILITY) return commands.stall;
  if (Math.random() < 0.3) return commands.trim;
  return Math.random() < 0.5 ? commands.append : commands.record;
}

async function sendCommand(): Promise<void> {
  sequence += 1;
  const command = `${id}/${sequence}`;
  try {
    reports.push({ kind: 'acknowledged', command, receipt: await randomCommand()(command) });
  } catch (error) {
    if (error instanceof RaftError && error.outcome === 'refused') reports.push({ kind: 'refused', command });
    throw error;
  }
}

/**
 * The calls share the client's session, and the leader runs each on the pending writes of the earlier ones. A
 * call that never settles keeps the client from finishing.
 */
const sendBurst = () => Promise.all(Array.from({ length: 4 }, () => sendCommand().catch(reportError)));

/** Whether a program lacks the command, throws on purpose, or has a small quota. */
const isFromDeploy = (error: unknown) =>
  error instanceof UnsupportedVersionError ||
  error instanceof StoreFullError ||
  (error instanceof CommandRefusedError && /no such command|is careless/.test(error.reason));

/** Any error that an outage or a deploy does not explain ends the process, which is a violation. */
function reportError(error: unknown): void {
  if (!(error instanceof LockLostError || isTransient(error) || isFromDeploy(error))) throw error;
  reports.push({ kind: 'failed', error: (error as Error).name });
}

async function repeat(work: () => Promise<unknown>, pauseMs: number): Promise<void> {
  while (isWriting) {
    await work().catch(reportError);
    await pauseUpTo(pauseMs);
  }
}

async function watch(changes: AsyncIterable<MapChange<number>>): Promise<void> {
  for await (const { key, value } of changes)
    reports.push({ kind: 'watched', client: id, key, value: value ?? 0 });
  throw new Error('A watch has ended, although its client is open.');
}

void watch(state.totals.watch());
void watch(counters.watch());
void repeat(useLock, 400);
void repeat(runJob, 400);
await Promise.all([
  repeat(sendBurst, 1500),
  repeat(() => counters.update('updates', (count = 0) => count + 1), 2000),
]);
reports.push({ kind: 'finished', client: id });

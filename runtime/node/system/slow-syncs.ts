/** Times the syncs of one disk, reports slow ones, and makes large writes take fewer of them. */

import type { Clock } from '../../raft/clock/clock.ts';
import type { ReportProblem } from '../../raft/node-problem.ts';
import type { FileSystem } from './file-system.ts';

/** On the event loop, a sync that takes longer uses up a good part of an election timeout. */
const SLOW_SYNC_MS = 100;
/** A disk that had a slow sync is likely to have another, however many fast ones lie in between. */
const DISTRUST_MS = 5 * 60_000;
/** The threshold of etcd's warning "slow fdatasync". */
const REPORTED_SYNC_MS = 1000;
const REPORT_INTERVAL_MS = 10_000;

type Sync = { readonly beganAtMs: number; isReported?: boolean };

/**
 * Returns a file system that has `syncTimes` and reports `slowDisk`. Use the same one for everything in a
 * data directory. The timers of `clock` should not keep the process alive, and `report` must not throw.
 */
export function watchSyncs<Files extends FileSystem>(files: Files, clock: Clock, report?: ReportProblem) {
  const syncTimes = { lastMs: 0, slowUntilMs: Number.NEGATIVE_INFINITY };
  /** The syncs in the thread pool, oldest first. */
  const pending = new Set<Sync>();
  let hasTimer = false;
  let reportedAtMs = Number.NEGATIVE_INFINITY;

  function observe(sync: Sync, hasEnded: boolean): void {
    const nowMs = clock.nowMs();
    const elapsedMs = Math.round(nowMs - sync.beganAtMs);
    if (hasEnded) syncTimes.lastMs = elapsedMs;
    if (elapsedMs > SLOW_SYNC_MS) syncTimes.slowUntilMs = nowMs + DISTRUST_MS;
    // If a sync was reported while it hung, its end is reported too, because only that has its duration.
    const isDue = nowMs - reportedAtMs >= REPORT_INTERVAL_MS || (hasEnded && sync.isReported);
    if (elapsedMs < REPORTED_SYNC_MS || !isDue) return;
    sync.isReported = true;
    reportedAtMs = nowMs;
    const state = hasEnded ? 'took' : 'has not returned after';
    const detail = `A sync of the data directory ${state} ${elapsedMs} ms. Check the disk and its load.`;
    report?.({ kind: 'slowDisk', peer: null, detail });
  }

  /** One timer serves all syncs, because a timer for each would cost every write. It ends when none runs. */
  function checkPending(): void {
    const [oldest] = pending;
    hasTimer = oldest !== undefined;
    if (oldest === undefined) return;
    clock.startTimer(REPORTED_SYNC_MS, checkPending);
    observe(oldest, false);
  }

  function timeBlocking(run: () => void): void {
    const sync = { beganAtMs: clock.nowMs() };
    run();
    observe(sync, true);
  }

  async function time(run: () => Promise<void>): Promise<void> {
    const sync = { beganAtMs: clock.nowMs() };
    pending.add(sync);
    if (!hasTimer) checkPending();
    await run().finally(() => pending.delete(sync));
    observe(sync, true);
  }

  const timed: Partial<FileSystem> = {
    syncTimes,
    flushSync: (file) => timeBlocking(() => files.flushSync(file)),
    flush: (file) => time(() => files.flush(file)),
    flushDirectorySync: (directory) => timeBlocking(() => files.flushDirectorySync(directory)),
    flushDirectory: (directory) => time(() => files.flushDirectory(directory)),
  };
  // A file system may be an instance of a class with private fields, so it cannot be copied.
  const bound = (value: unknown) => (typeof value === 'function' ? value.bind(files) : value);
  return new Proxy(files, { get: (_, name) => Reflect.get(timed, name) ?? bound(Reflect.get(files, name)) });
}

/**
 * For a large file, which is synced in steps because one large sync would stall those of the log. Call the
 * result with the number of bytes written so far; it syncs when a step is complete.
 *
 * While syncs are slow, the steps grow from `leastBytes` until one takes four times as long as the fastest.
 * So a disk with a high latency gets few syncs, and one with little bandwidth still gets short ones.
 */
export function syncInSteps(files: FileSystem, file: number, leastBytes: number) {
  let syncedBytes = 0;
  let stepBytes = leastBytes;
  let fastestMs = Number.POSITIVE_INFINITY;
  return async (writtenBytes: number): Promise<void> => {
    if (writtenBytes - syncedBytes < stepBytes) return;
    await files.flush(file);
    syncedBytes = writtenBytes;
    const tookMs = files.syncTimes?.lastMs ?? 0;
    if (tookMs > SLOW_SYNC_MS) fastestMs = Math.min(fastestMs, tookMs);
    stepBytes = Math.max(leastBytes, tookMs > SLOW_SYNC_MS ? (stepBytes * 4 * fastestMs) / tookMs : 0);
  };
}

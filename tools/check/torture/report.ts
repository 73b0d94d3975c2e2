/** The report of a run, as an object for `--json` and as text. */

import { defaultTimers } from '../../../runtime/raft/raft-node-options.ts';
import { repeatLine, type Settings } from './command-line.ts';
import { type DelaysMs, holderFaults, type LeaderJobsResult } from './leadership/leader-jobs.ts';
import { inMiB, type MemoryCheck, type RssRange } from './memory.ts';
import type { Memory } from './process-memory.ts';
import { faultClasses } from './schedule.ts';
import type { TableLifeResult } from './tables/table-life.ts';
import type { TortureTablesResult } from './tables/torture-tables.ts';
import type { TortureResult } from './torture.ts';

type Report = ReturnType<typeof reportOf>;

/** The number of keys and users for which the judge reached a limit. */
export function undecidedIn({ verdict, data, auth }: TortureResult): number {
  const keys = verdict.verdict === 'undecided' ? verdict.undecidedKeys.length : 0;
  return keys + (data?.undecided ?? 0) + (auth?.undecided ?? 0);
}

/** `directory` has the data and logs of the run. Null if it was removed. */
export function reportOf(settings: Settings, result: TortureResult, directory: string | null) {
  const { seed, minutes, serverCount, clientCount } = settings;
  const { verdict, operations, keys } = result.verdict;
  const counts = faultClasses.map(
    (kind) => [kind, result.injected.filter((fault) => fault.kind === kind).length] as const,
  );
  return {
    seed,
    minutes,
    servers: serverCount,
    clients: clientCount,
    faults: Object.fromEntries(counts.filter(([, count]) => count > 0)),
    diskStops: result.diskStops,
    refusedDisks: result.refusedDisks,
    calls: result.counts,
    callsPerSecond: Math.round(result.callsPerSecond),
    putBytes: result.putBytes,
    watches: result.watches,
    data: result.data,
    auth: result.auth,
    backups: result.backups,
    undecided: undecidedIn(result),
    progressMs: result.progressMs === null ? null : Math.round(result.progressMs),
    leaderGapMs: result.leaderGapMs === null ? null : Math.round(result.leaderGapMs),
    rss: result.rss,
    memory: result.memory,
    history: { verdict, operations, keys },
    traces: result.traces,
    violations: result.violations,
    directory,
    repeat: repeatLine(settings),
  };
}

export function textOfReport(report: Report): string {
  const { calls, history, watches, data, auth } = report;
  const faults = Object.entries(report.faults).map(([kind, count]) => `${kind} ${count}`);
  const lines = [
    `${report.servers} servers, ${report.clients} clients, ${report.minutes} minutes, seed ${report.seed}`,
    `faults: ${faults.join(', ') || 'none'}; servers stopped ${report.diskStops} times because of their disk, ` +
      `and were rejected ${report.refusedDisks} times because of an empty or stale disk`,
    `calls: ${calls.ok} ok (${report.callsPerSecond} calls/s), ${calls.unknown} unknown, ` +
      `${calls.refused} refused; ${inMiB(report.putBytes)} of values`,
    ...(data === null ? [] : [dataLine(data)]),
    ...(auth === null
      ? []
      : [
          `users: ${auth.changes} changes; ${auth.accepted} calls accepted, ${auth.denied} denied, ${auth.unanswered} unanswered`,
        ]),
    `backups: ${report.backups} completed and verified`,
    `watchers: ${watches.revisions} revisions compared, ${watches.calls} connections, ` +
      `${watches.compactions} times behind a compaction`,
    report.progressMs === null
      ? 'after the faults, not every server accepted a put'
      : `after the faults, every server accepted a put within ${report.progressMs} ms`,
    ...(report.leaderGapMs === null
      ? []
      : [`while servers were replaced, there was no leader for at most ${report.leaderGapMs} ms`]),
    ...Object.entries(report.rss).map(rssLine),
    ...report.memory.map(memoryLine),
    `history: ${history.verdict} (${history.operations} operations, ${history.keys} keys)`,
    ...report.traces,
    ...(report.directory === null ? [] : [`data and logs: ${report.directory}`]),
    ...verdictLines(report.violations, report.undecided),
    report.repeat,
  ];
  return lines.join('\n');
}

const SHOWN_VIOLATIONS = 20;

function verdictLines(violations: readonly string[], undecided = 0): readonly string[] {
  if (violations.length === 0)
    return [undecided === 0 ? 'no violation' : 'undecided: the judge reached a limit'];
  const shown = violations.slice(0, SHOWN_VIOLATIONS).map((message) => `VIOLATION: ${message}`);
  return [...shown, `${violations.length} violations`];
}

function dataLine({ ok, unknown, refused, scans, writtenBytes }: TortureTablesResult['data']): string {
  return `edge-case keys and sizes: ${ok} calls ok (${scans} scans), ${unknown} unknown, ${refused} refused; ${inMiB(writtenBytes)} of values`;
}

function rssLine([name, { first, last, peak }]: [string, RssRange]): string {
  return `${name} rss: first ${inMiB(first)}, last ${inMiB(last)}, peak ${inMiB(peak)}`;
}

const memoryText = ({ heapBytes, liveBytes }: Memory) => `${inMiB(liveBytes)} (${inMiB(heapBytes)})`;

function memoryLine({ server, writtenBytes, ...memory }: MemoryCheck): string {
  const { beforeReads, afterReads, afterWrites, afterRestart } = memory;
  const slope = (afterWrites.liveBytes - afterReads.liveBytes) / writtenBytes;
  return (
    `${server} memory (heap): ${memoryText(beforeReads)}, after reads ${memoryText(afterReads)}, ` +
    `after ${inMiB(writtenBytes)} of writes ${memoryText(afterWrites)}: ${slope.toFixed(2)} bytes per byte, ` +
    `after a restart ${memoryText(afterRestart)}`
  );
}

const inTimeouts = (milliseconds: number) => (milliseconds / defaultTimers.electionTimeoutMs).toFixed(2);

/** The report of `npm run torture -- --tables`. */
export function textOfTables(result: TortureTablesResult): string {
  const { data, changes, handovers, faults, memory } = result;
  const { split, merge, move, most, tookMs } = changes;
  const seconds = (share: number) => ((tookMs[Math.floor(tookMs.length * share)] ?? 0) / 1000).toFixed(1);
  return [
    dataLine(data),
    `migrations: ${handovers}. Clients completed ${split} splits, ${merge} merges and ${move} moves`,
    `  duration: p50 ${seconds(0.5)} s, p90 ${seconds(0.9)} s; at most ${most} at a time`,
    `faults: ${faults.kill} kills, ${faults.close} graceful restarts, ${faults.stop} pauses, ${faults.cut} partitions`,
    ...(memory?.hosts ?? []).map(
      ({ name, replicas, beforeBytes, afterBytes }) =>
        `${name} memory: ${inMiB(beforeBytes)}, after overwrites ${inMiB(afterBytes)}; ` +
        `${replicas} replicas, ${inMiB(memory?.dataBytes ?? 0)} in the table`,
    ),
    ...verdictLines(result.violations, data.undecided),
  ].join('\n');
}

/** The report of `npm run torture -- --tables --life`. */
export function textOfTableLife(result: TableLifeResult): string {
  const { data, crashes, versionChanges, backups } = result;
  return [
    dataLine(data),
    `${crashes} kills, ${versionChanges} changes of version, ${backups} backups under load`,
    ...verdictLines(result.violations, data.undecided),
  ].join('\n');
}

/** The report of `npm run torture -- --leader-jobs`. */
export function textOfLeaderJobs(result: LeaderJobsResult): string {
  const { delaysMs, doneCount, refusedCount, violations } = result;
  return [
    'Leadership failover time, in election timeouts:',
    ...delayLines(delaysMs.leadership),
    'Lock failover time, in election timeouts:',
    ...delayLines(delaysMs.lock),
    `${doneCount} jobs were done; the resources rejected ${refusedCount} others because of stale fencing tokens.`,
    ...verdictLines(violations),
  ].join('\n');
}

function delayLines(delaysMs: DelaysMs): readonly string[] {
  const all = holderFaults.flatMap((fault) => delaysMs[fault]);
  return [...holderFaults.map((fault) => delayLine(fault, delaysMs[fault])), delayLine('all', all)];
}

function delayLine(name: string, delaysMs: readonly number[]): string {
  const sorted = delaysMs.toSorted((one, other) => one - other);
  const median = sorted[Math.floor(sorted.length / 2)] ?? 0;
  const most = sorted.at(-1) ?? 0;
  return `${name.padEnd(9)} ${sorted.length} rounds, median ${inTimeouts(median)}, at most ${inTimeouts(most)}`;
}

/** The report of a run, as text. */

import { describeData } from './data-clients.ts';
import type { RunResult } from './driver.ts';
import type { MemoryCheck, RssRange } from './memory.ts';
import { inMiB, type Memory } from './process-memory.ts';
import type { TortureResult } from './torture.ts';

const SHOWN_VIOLATIONS = 20;

interface Report extends RunResult {
  /** It has the data and logs of the run. Null if it was removed. */
  readonly directory: string | null;
  /** The command that injects the same faults again. */
  readonly repeat?: string;
}

/** `figures` are the lines that only this kind of run has. */
export function textOfResult(report: Report, figures: readonly string[]): string {
  const { faults, directory, violations, undecided, repeat } = report;
  const verdict = undecided ? 'undecided: the judge reached a limit' : 'no violation';
  return [
    `faults: ${listed(faults)}`,
    ...figures,
    ...(directory === null ? [] : [`data and logs: ${directory}`]),
    ...violations.slice(0, SHOWN_VIOLATIONS).map((message) => `VIOLATION: ${message}`),
    violations.length > 0 ? `${violations.length} violations` : verdict,
    ...(repeat === undefined ? [] : [repeat]),
  ].join('\n');
}

export const listed = (counts: Readonly<Record<string, number>>): string =>
  Object.entries(counts)
    .map(([name, count]) => `${name} ${count}`)
    .join(', ') || 'none';

export function describeServers(report: TortureResult): readonly string[] {
  const { calls, history, watches, data, auth } = report;
  return [
    `${report.servers} servers, ${report.clients} clients; servers stopped ${report.diskStops} times because of their disk, ` +
      `and were rejected ${report.refusedDisks} times because of an empty or stale disk`,
    `calls: ${calls.ok} ok (${report.callsPerSecond} calls/s), ${calls.unknown} unknown, ` +
      `${calls.refused} refused; ${inMiB(report.putBytes)} of values`,
    ...(data === null ? [] : [describeData(data)]),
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
  ];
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

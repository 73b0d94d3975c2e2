/**
 * Describes the log entries that a stream leaves out. The protocol reads only the term, the kind and the size
 * of an entry that is already in the log, so a reader can replay every step without their commands.
 */

import { type LogEntry, LogRecord } from '../../../generated/vocabulary.ts';
import { jsonLine } from '../../base/visible-text.ts';
import { MAX_OMITTED_ENTRIES, type OmittedRun } from '../../raft/trace/trace-lines.ts';
import type { TraceOutput } from '../../raft/trace/tracing-core.ts';

/**
 * Wraps the output of a stream that begins now, with the last `entries` entries of `log`. The wrapper adds
 * `omitted` to the first line, which is the life line.
 */
export function withOmittedEntries(
  output: TraceOutput,
  log: readonly LogEntry[],
  entries: number,
): TraceOutput {
  const count = log.length - entries;
  if (count <= 0 || count > MAX_OMITTED_ENTRIES) return output;
  let omitted: readonly OmittedRun[] | null = runsOf(log.slice(0, count));
  return {
    append: (line) => output.append(line),
    appendSeries(lines) {
      if (omitted !== null) {
        const life = { ...JSON.parse(lines.next().value), omitted };
        output.appendSeries([jsonLine(life)].values());
        omitted = null;
      }
      output.appendSeries(lines);
    },
    get hasRoom() {
      return output.hasRoom;
    },
  };
}

function runsOf(entries: readonly LogEntry[]): readonly OmittedRun[] {
  const runs: OmittedRun[] = [];
  for (const entry of entries) {
    const { term, kind } = entry;
    const size = LogRecord.sizeOf(entry);
    const last = runs.at(-1);
    if (last?.term === term && last.kind === kind) last.sizes.push(size);
    else runs.push({ term, kind, sizes: [size] });
  }
  return runs;
}

/** The trace files of simulated servers, as `raftchart serve --trace` writes them. */

import { Playground } from '../../../tools/inspect/playground/playground.ts';
import type { TracedMoment } from '../../../tools/inspect/protocol/inspection.ts';

export type ServerTraces = Readonly<Record<string, readonly string[]>>;

/** The lines of each server while `run` plays. */
export function tracesOf(run: (playground: Playground) => void): ServerTraces {
  const lines: Record<string, string[]> = {};
  const onMoment = (moment: TracedMoment) => {
    if (moment.type !== '@raftchart.step') return;
    const written = lines[moment.server] ?? [];
    lines[moment.server] = written;
    for (const line of moment.lines) written.push(JSON.stringify(line));
  };
  run(new Playground({ onMoment }));
  return lines;
}

/** As a server writes them whose clock is ahead. */
export const withClockAhead = (lines: readonly string[], aheadMs: number): readonly string[] =>
  lines.map((line) => line.replace(/"time":(\d+)/, (_, time) => `"time":${Number(time) + aheadMs}`));

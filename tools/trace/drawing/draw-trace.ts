/** `raftchart trace`: draws the traces of one cluster. */

import { visibleText } from '../../../runtime/base/visible-text.ts';
import { CommandLineError } from '../../../runtime/server/command-line/command-errors.ts';
import { TracedGroup } from '../traced-group.ts';
import { Diagram, type DiagramOptions } from './diagram.ts';
import { MessageSurvey } from './drawn-messages.ts';
import { type NumberedEvent, readTraces } from './read-traces.ts';
import { isAfter, isBefore, type TraceRange } from './trace-range.ts';

export interface DrawOptions extends TraceRange, Pick<DiagramOptions, 'width' | 'showsAllSteps'> {
  /** Null: all servers. */
  readonly only: readonly string[] | null;
}

/**
 * Reads the files twice, because whether a message ever arrives is known only after a full pass. Only
 * messages in flight are kept in memory. Waits for each `write` before it continues. Rejects with
 * CommandLineError.
 */
export async function drawTrace(
  paths: readonly string[],
  { width, showsAllSteps = false, only: names, ...range }: DrawOptions,
  write: (line: string) => Promise<void> | undefined,
): Promise<void> {
  const only = names?.map(visibleText) ?? null;
  const survey = new MessageSurvey();
  let beginMs: number | null = null;
  const group = new TracedGroup();
  for await (const event of readTraces(paths, group)) {
    // The time of a simulated cluster begins at 0, even if its first server starts later.
    beginMs ??= event.isOfCluster && event.time !== null ? 0 : event.time;
    survey.add(event);
  }
  refuseUnknownServers(only, survey);
  const diagram = new Diagram(survey, { width, showsAllSteps, beginMs, only: only && new Set(only) });
  if (group.name !== null) await write(`group "${visibleText(group.name)}"`);
  await write(diagram.legend);
  await write('');
  let step = 0;
  let count = 0;
  for await (const event of readTraces(paths)) {
    step = event.number ?? step;
    const position = { step, afterMs: afterMs(event, beginMs) };
    if (isAfter(position, range)) break;
    for (const row of diagram.add(event, !isBefore(position, range))) {
      count += 1;
      await write(row);
    }
  }
  if (count === 0) await write('(no steps in this range)');
}

function afterMs({ time }: NumberedEvent, beginMs: number | null): number | null {
  return time === null || beginMs === null ? null : time - beginMs;
}

function refuseUnknownServers(only: readonly string[] | null, { servers }: MessageSurvey): void {
  const unknown = only?.find((name) => !servers.has(name));
  if (unknown === undefined && servers.size > 0) return;
  const known = [...servers].sort().join(', ');
  throw new CommandLineError(
    servers.size === 0
      ? 'Cannot draw this trace: it has no steps. Check that the run that wrote it has started.'
      : `Cannot draw only ${unknown}: the trace has no server with this name. Choose from ${known} with --only.`,
  );
}

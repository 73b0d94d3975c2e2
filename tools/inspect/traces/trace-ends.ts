/** Infers from the ends of trace files which servers stopped while others kept running. */

import { encodingOf } from '../../../runtime/node/text-files/decode-text.ts';
import type { ClusterNote } from '../protocol/inspection.ts';
import type { TraceReader } from './trace-reader.ts';

/** A running server is never idle this long: it hears from the leader, or starts an election. */
const SILENCE_MS = 3_000;
/** A busy server may process the last messages of a killed peer up to this much later. */
const LATE_MS = 1_000;
/** Enough for the last lines of a trace. */
const TAIL_BYTES = 262_144;

/** The time of the last complete line, or -Infinity if there is none near the end of the file. */
export const endTimeMs = (bytes: Uint8Array): number => lastTimeMs(bytes, '');

/** The time of the last complete line that contains `text`, or -Infinity if there is none near the end. */
function lastTimeMs(bytes: Uint8Array, text: string): number {
  const encoding = encodingOf(bytes);
  const lines = new TextDecoder(encoding).decode(bytes.subarray(-TAIL_BYTES)).trimEnd().split('\n');
  for (let line = lines.pop(); line !== undefined; line = lines.pop()) {
    const timeMs = line.includes(text) ? timeIn(line) : null;
    if (timeMs !== null) return timeMs;
  }
  return Number.NEGATIVE_INFINITY;
}

function timeIn(line: string): number | null {
  try {
    const { time } = JSON.parse(line) as { readonly time?: unknown };
    return typeof time === 'number' ? time : null;
  } catch {
    return null;
  }
}

/**
 * The traces that end early although a peer heard from their server later, which means that the file was
 * copied before the others. `endsMs` has the end time of each trace.
 */
export function tracesCopiedEarlier(
  opened: readonly TraceReader[],
  endsMs: readonly number[],
): readonly TraceReader[] {
  const lastMs = Math.max(...endsMs);
  const isHeardAfter = (server: string, endMs: number) =>
    opened.some(
      ({ bytes, clockAheadMs }) =>
        lastTimeMs(bytes, `"from":${JSON.stringify(server)}`) - clockAheadMs > endMs + LATE_MS,
    );
  return opened.filter((reader, position) => {
    const endMs = endsMs[position] as number;
    const isEarly = reader.firstServer !== null && lastMs - endMs >= SILENCE_MS;
    return isEarly && isHeardAfter(reader.firstServer, endMs);
  });
}

/**
 * A 'down' note for a server whose trace just stops, since a killed server writes no `end` line. If the other
 * files continue for much longer, the server is taken to have stopped after its last step. `lastMs` is the
 * end of the longest trace. Null if the trace has an `end` line, or if the server may still be running.
 */
export function silentEnd(reader: TraceReader, lastMs: number): ClusterNote | null {
  const { server, lastTimeMs: timeMs } = reader;
  if (server === null || reader.hasEnd || lastMs - timeMs < SILENCE_MS) return null;
  return {
    type: '@raftchart.note',
    timeMs,
    note: {
      kind: 'down',
      server,
      cause: 'traceEnds',
      text: `${server} has no more steps in ${reader.name}.`,
    },
  };
}

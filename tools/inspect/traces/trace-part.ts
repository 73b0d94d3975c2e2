/** A part of the merged traces. It is plain data, so that a worker can read the files for the page. */

import type { LineStamps } from '../timeline/recorded-snapshot.ts';
import type { Timeline } from '../timeline/timeline.ts';
import type { TraceItem } from './trace-reader.ts';

export interface TracePart {
  /** In the order of time. Equal steps are one object, which is sent once. */
  readonly items: readonly TraceItem[];
  readonly timesMs: Float64Array;
  readonly stamps: LineStamps;
  /** The part of all files that was read so far. */
  readonly partRead: number;
  readonly isLast: boolean;
  /** Why a line cannot be read. This is the last part then; null: all lines are right. */
  readonly failure: string | null;
  /** A sentence about what an old format contains; null: the format is new. */
  readonly unsaid: string | null;
  /** The group of a host that the files are of; null: they are of single servers. */
  readonly group: string | null;
  /** What the user must know about the files; null: nothing. */
  readonly warning: string | null;
}

export function takePart(timeline: Timeline, { items, timesMs, stamps }: TracePart): void {
  for (const [place, item] of items.entries())
    if ('type' in item) timeline.take(item);
    else timeline.takeStep(item.brief, timesMs[place] as number, { text: item.text, stamps, place });
}

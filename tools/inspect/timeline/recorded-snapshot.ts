/**
 * The state after a step of a recorded trace. The trace line is kept as text, and parsed only for display.
 */

import type { StepLine } from '../../../runtime/raft/trace/trace-lines.ts';
import { memoized } from '../../lib/cache.ts';
import type { KnownView } from '../protocol/inspection.ts';
import type { BriefStep } from './brief-step.ts';
import type { Snapshot } from './moment.ts';

/** Steps whose trace lines differ only in their number and time share one object. */
export interface RecordedStep {
  readonly brief: BriefStep;
  /** The trace line of the first step that shares this object. */
  readonly text: string;
}

/** The step numbers of trace lines, and their times by the servers' uncorrected clocks. */
export interface LineStamps {
  readonly numbers: Float64Array;
  readonly clocksMs: Float64Array;
}

export interface RecordedLine {
  /** Shared between equal steps, so the number and time in it may be those of another line. */
  readonly text: string;
  readonly stamps: LineStamps;
  /** The index of the line in `stamps`. */
  readonly index: number;
}

export class RecordedSnapshot implements Snapshot {
  readonly status = 'active';
  readonly view: KnownView;
  readonly #text: string;
  readonly #stamps: LineStamps;
  readonly #index: number;

  constructor(view: KnownView, { text, stamps, index }: RecordedLine) {
    this.view = view;
    this.#text = text;
    this.#stamps = stamps;
    this.#index = index;
  }

  get value(): string {
    return this.view.role;
  }

  get context(): KnownView {
    return this.view;
  }

  get lines(): readonly StepLine[] {
    const { numbers, clocksMs } = this.#stamps;
    const [step, time] = [numbers[this.#index] as number, clocksMs[this.#index] as number];
    return [{ ...(JSON.parse(this.#text) as StepLine), step, time }];
  }
}

/** The state of an actor whose process is down: only the term, the vote and the log persist. */
export const stoppedSnapshot = memoized(({ context, view }: Snapshot): Snapshot => {
  const disk = view === null ? null : { ...view, role: 'down', leaderId: null, followers: {} };
  return { value: '', context: disk ?? context, status: 'stopped', view: disk, lines: [] };
});

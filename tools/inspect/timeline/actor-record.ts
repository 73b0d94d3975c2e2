/** Everything that a timeline knows about one actor. */

import type { EventInspection, TraceLine } from '../protocol/inspection.ts';
import { Availability } from './availability.ts';
import type { BriefStep } from './brief-step.ts';
import type { Moment, Snapshot } from './moment.ts';
import { TimerHistory } from './running-timers.ts';
import { type TracedEntry, TracedLog } from './traced-log.ts';
import { ValueHistory } from './value-history.ts';

export interface Actor {
  readonly id: string;
  readonly name: string;
  /** The chart as JSON text; null: unknown. */
  readonly definition: string | null;
  readonly parent: string | null;
  /** The first moment at which the timeline knows of this actor. */
  readonly since: number;
}

type MomentTime = Pick<Moment, 'number' | 'timeMs'>;

/** Bounds the queue of events that wait for a snapshot: an event sent to a stopped actor never gets one. */
const MAX_ARRIVALS = 100;

export class ActorRecord {
  actor: Actor;
  /** `manual`: a program has registered it with `inspector.actor('name')`, without a chart. */
  kind: 'server' | 'program' | 'manual' = 'server';
  readonly snapshots = new ValueHistory<Snapshot>();
  readonly availability = new Availability();
  readonly log = new TracedLog();
  readonly logs = new ValueHistory<TracedEntry | null>();
  readonly timers: TimerHistory;
  /** The events that are still waiting for their snapshots. */
  #arrivals: EventInspection[] = [];

  /** `onTimerEnd` gets the duration of each timer that expired or was cancelled. */
  constructor(id: string, since: number, onTimerEnd: (timer: string, lengthMs: number) => void) {
    this.actor = { id, name: id, definition: null, parent: null, since };
    this.timers = new TimerHistory(onTimerEnd);
  }

  /** Queues an event until its snapshot arrives. */
  await(event: EventInspection): void {
    if (this.#arrivals.length >= MAX_ARRIVALS) this.#arrivals = [];
    this.#arrivals.push(event);
  }

  /**
   * Dequeues the event that a snapshot reports as handled, and discards the events queued before it. It need
   * not be the newest one: responses to the actor's messages may be queued before the actor reports its
   * snapshot.
   */
  takeArrival(event: { readonly type: string }): EventInspection | undefined {
    const position = this.#arrivals.findIndex((one) => one.event.type === event.type);
    return position === -1 ? undefined : this.#arrivals.splice(0, position + 1).at(-1);
  }

  /**
   * Updates the log and the timers from the trace lines of one moment. `step` summarizes the last line, and
   * is null if that line is not a step.
   */
  follow(lines: readonly TraceLine[], step: BriefStep | null, { number, timeMs }: MomentTime): void {
    for (const line of lines) {
      this.log.take(line);
      this.timers.take(line, timeMs, number);
    }
    if (step !== null) {
      this.log.change(step.log);
      this.timers.change(step.timers, timeMs, number);
    }
    this.logs.add(number, this.log.last);
  }

  forgetBefore(number: number): void {
    for (const history of [this.snapshots, this.availability, this.logs, this.timers])
      history.forgetBefore(number);
  }
}

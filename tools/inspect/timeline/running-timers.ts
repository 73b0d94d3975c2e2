/** The running timers of a server and their start times. Each timer has its own history. */

import type { StepLine } from '../../../runtime/raft/trace/trace-lines.ts';
import { timerKey, timerKeyOf } from '../../lib/chart/child-and-timer-names.ts';
import type { TraceLine } from '../protocol/inspection.ts';
import { ValueHistory } from './value-history.ts';

/** Start times by timer: 'electionTimeout' or 'probeRetry/n2'. */
export type RunningTimers = ReadonlyMap<string, number>;

/** `isStarted` is true if the timer was started, and false if it was cancelled or expired. */
export type TimerChange = readonly [timer: string, isStarted: boolean];

/** The start time of a timer that is not running. */
const NEVER = Number.POSITIVE_INFINITY;

export class TimerHistory {
  readonly #starts = new Map<string, ValueHistory<number>>();
  /** The timers that are currently running. */
  readonly #running = new Map<string, number>();
  readonly #onEnd: (timer: string, lengthMs: number) => void;

  /** `onEnd` gets the duration of each timer that expired or was cancelled. */
  constructor(onEnd: (timer: string, lengthMs: number) => void) {
    this.#onEnd = onEnd;
  }

  /** Applies a trace line that is not a step. `number` is the moment that the line belongs to. */
  take(line: TraceLine, timeMs: number, number: number): void {
    if (line.kind !== 'life' && line.kind !== 'gap') return;
    for (const timer of this.#running.keys()) this.#set(timer, NEVER, number);
    // A gap line lists all running timers, and replaces what was known.
    if (line.kind === 'gap') for (const timer of line.timers) this.#set(timer, timeMs, number);
  }

  /** Applies the changes of a step. */
  change(changes: readonly TimerChange[], timeMs: number, number: number): void {
    for (const [timer, isStarted] of changes) {
      const sinceMs = this.#running.get(timer);
      if (sinceMs !== undefined) this.#onEnd(timer, timeMs - sinceMs);
      if (isStarted || sinceMs !== undefined) this.#set(timer, isStarted ? timeMs : NEVER, number);
    }
  }

  at(number: number): RunningTimers {
    const running = new Map<string, number>();
    for (const [timer, starts] of this.#starts) {
      const sinceMs = starts.at(number) ?? NEVER;
      if (sinceMs !== NEVER) running.set(timer, sinceMs);
    }
    return running;
  }

  forgetBefore(number: number): void {
    for (const starts of this.#starts.values()) starts.forgetBefore(number);
  }

  #set(timer: string, sinceMs: number, number: number): void {
    const starts = this.#starts.get(timer) ?? new ValueHistory<number>();
    this.#starts.set(timer, starts);
    starts.add(number, sinceMs);
    if (sinceMs === NEVER) this.#running.delete(timer);
    else this.#running.set(timer, sinceMs);
  }
}

const none: readonly never[] = [];

/** The timers that a step started, cancelled or saw expire. Starting a running timer restarts it. */
export function timerChangesIn({ event, orders }: StepLine): readonly TimerChange[] {
  const changes = new Map<string, boolean>();
  const expired = timerKeyOf(event as { readonly type: string });
  if (expired !== undefined) changes.set(expired, false);
  for (const [effect, ...given] of orders)
    if (effect === 'startTimer' || effect === 'cancelTimer')
      changes.set(timerKey(given), effect === 'startTimer');
  return changes.size === 0 ? none : [...changes];
}

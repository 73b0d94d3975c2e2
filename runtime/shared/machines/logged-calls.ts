/**
 * Removes the calls of typed commands from the log once the cluster logs changes instead. Until then, a
 * restart or a new member runs them again, with whatever code it has.
 */

import type { LogIndex, ServerState } from '../../../generated/vocabulary.ts';
import type { Clock, RunningTimer } from '../../raft/clock/clock.ts';

const FIRST_RETRY_MS = 50;
/** A snapshot may take long, or fail on a full disk. */
const MAX_RETRY_MS = 10_000;

export interface LoggedCallsDependencies {
  readonly clock: Clock;
  readonly store: { readonly replayedCalls: number };
  /** True if no further call enters the log, and the state can be saved in a snapshot. */
  readonly mayCompact: () => boolean;
  readonly compact: (dropThrough: LogIndex) => void;
}

export class LoggedCalls {
  readonly #dependencies: LoggedCallsDependencies;
  #replayedCalls = 0;
  /** The log has no applied call after this index. Null if it has none at all. */
  #lastIndex: LogIndex | null = null;
  #timer: RunningTimer | null = null;
  #retryMs = FIRST_RETRY_MS;

  constructor(dependencies: LoggedCallsDependencies) {
    this.#dependencies = dependencies;
  }

  get remain(): boolean {
    return this.#lastIndex !== null;
  }

  get isCompacting(): boolean {
    return this.#timer !== null;
  }

  /** Call this after each step. */
  observe({ lastApplied, logStart }: ServerState): void {
    const { clock, store, mayCompact, compact } = this.#dependencies;
    if (store.replayedCalls > this.#replayedCalls) this.#lastIndex = lastApplied;
    this.#replayedCalls = store.replayedCalls;
    if (this.#lastIndex === null) return;
    if (this.#lastIndex <= logStart.index) this.#lastIndex = null;
    else if (this.#timer === null && mayCompact())
      this.#timer = clock.startTimer(this.#retryMs, () => {
        this.#timer = null;
        this.#retryMs = Math.min(2 * this.#retryMs, MAX_RETRY_MS);
        if (this.#lastIndex !== null) compact(this.#lastIndex);
      });
  }

  stop(): void {
    this.#timer?.cancel();
  }
}

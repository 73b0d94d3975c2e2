/**
 * Removes the calls of typed commands from the log once the cluster logs changes instead. Until then, a
 * restart or a new member runs them again, with whatever code it has.
 */

import { type LogEntry, type LogIndex, LogRecord, type ServerState } from '../../../generated/vocabulary.ts';
import type { Clock, RunningTimer } from '../../raft/clock/clock.ts';
import { isCall } from './change-entry.ts';
import type { MachineStore } from './machine-store.ts';

const FIRST_RETRY_MS = 50;
/** A snapshot may take long, or fail on a full disk. */
const MAX_RETRY_MS = 10_000;
/** A longer backlog of unapplied entries is assumed to have a call, so that `status` stays fast. */
const MAX_SCANNED_ENTRIES = 256;

export interface LoggedCallsDependencies {
  readonly clock: Clock;
  readonly store: Pick<MachineStore, 'replayedCalls' | 'progress'>;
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

  /** Includes calls that are not applied yet: after a restart, or while the commit index is unknown. */
  remainIn({ log, logStart, lastApplied }: ServerState): boolean {
    if (this.#lastIndex !== null) return true;
    // No call follows a change in the log.
    if (this.#dependencies.store.progress.term > 0) return false;
    const start = Math.max(0, lastApplied - logStart.index);
    return log.length - start > MAX_SCANNED_ENTRIES || log.slice(start).some(mayBeCall);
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

/** An entry that is only on disk counts as a call, because reading it could fail. */
const mayBeCall = (entry: LogEntry): boolean =>
  entry.kind === 'command' && ((entry instanceof LogRecord && entry.isOnDisk) || isCall(entry.command));

/**
 * Holds back the new commands of a host's groups for a moment, so that a backup can read them all at once.
 */

import type { RaftNode } from '../member/raft-node.ts';
import { bytesOfText, textOfBytes } from '../member/store-keys.ts';
import type { Clock, RunningTimer } from '../raft/clock/clock.ts';
import type { HostCalls } from './host-calls.ts';

/** A pause ends by itself after this time, because the backup's host may have died. */
export const MAX_PAUSE_MS = 700;
/** The time between two pauses, in which the held commands leave. Several backups then add up to no more. */
const MIN_GAP_MS = 100;

/** Sent as JSON. */
export interface PauseRequest {
  /** Unique to one pause of one backup. */
  readonly id: string;
  readonly step: 'begin' | 'end';
  /** The groups to pause. Null for all, including those that are opened meanwhile. */
  readonly names: readonly string[] | null;
}

interface Pause {
  readonly id: string;
  readonly names: ReadonlySet<string> | null;
  readonly timer: RunningTimer;
}

export class WritePause {
  readonly #clock: Clock;
  readonly #nodes: () => Iterable<RaftNode>;
  #pause: Pause | null = null;
  #endedMs = Number.NEGATIVE_INFINITY;

  constructor(calls: HostCalls, clock: Clock, nodes: () => Iterable<RaftNode>) {
    this.#clock = clock;
    this.#nodes = nodes;
    calls.handle('pause', async (request) =>
      bytesOfText(JSON.stringify(this.handle(JSON.parse(textOfBytes(request))))),
    );
  }

  holds(group: string): boolean {
    return this.#pause !== null && (this.#pause.names?.has(group) ?? true);
  }

  /** Returns whether the pause has begun, or whether it has lasted until this request to end it. */
  handle({ id, step, names }: PauseRequest): boolean {
    if (step === 'end') return this.#pause?.id === id && this.#end();
    if (this.#pause !== null || this.#clock.nowMs() < this.#endedMs + MIN_GAP_MS) return false;
    const timer = this.#clock.startTimer(MAX_PAUSE_MS, () => this.#end());
    this.#pause = { id, names: names && new Set(names), timer };
    return true;
  }

  #end(): true {
    this.#pause?.timer.cancel();
    this.#pause = null;
    this.#endedMs = this.#clock.nowMs();
    for (const node of this.#nodes()) node.resumeCommands();
    return true;
  }
}

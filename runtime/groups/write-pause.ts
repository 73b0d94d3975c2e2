/**
 * Holds back the new commands of a host's groups for a moment, so that a backup can read them all at once.
 */

import { bytesOfText, textOfBytes } from '../calls/store-keys.ts';
import type { RaftNode } from '../member/raft-node.ts';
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
  readonly names: ReadonlySet<string> | null;
  readonly timer: RunningTimer;
  /** Set once it has ended. It then keeps other pauses of its groups away for `MIN_GAP_MS`. */
  endedMs?: number;
}

export class WritePause {
  readonly #clock: Clock;
  readonly #nodes: () => Iterable<RaftNode>;
  /** By id. No two have a group in common. */
  readonly #pauses = new Map<string, Pause>();
  #active: readonly Pause[] = [];

  constructor(calls: HostCalls, clock: Clock, nodes: () => Iterable<RaftNode>) {
    this.#clock = clock;
    this.#nodes = nodes;
    calls.handle('pause', async (request) =>
      bytesOfText(JSON.stringify(this.handle(JSON.parse(textOfBytes(request))))),
    );
  }

  holds(group: string): boolean {
    return this.#active.length > 0 && this.#active.some(({ names }) => names?.has(group) ?? true);
  }

  /** Returns whether the pause has begun, or whether it has lasted until this request to end it. */
  handle({ id, step, names }: PauseRequest): boolean {
    if (step === 'end') return this.#end(id);
    for (const [other, pause] of this.#pauses) {
      if (this.#clock.nowMs() >= (pause.endedMs ?? Number.POSITIVE_INFINITY) + MIN_GAP_MS)
        this.#pauses.delete(other);
      else if (names?.some((name) => pause.names?.has(name) ?? true) ?? true) return false;
    }
    const timer = this.#clock.startTimer(MAX_PAUSE_MS, () => this.#end(id));
    const pause = { names: names && new Set(names), timer };
    this.#pauses.set(id, pause);
    this.#active = [...this.#active, pause];
    return true;
  }

  #end(id: string): boolean {
    const pause = this.#pauses.get(id);
    if (pause === undefined || pause.endedMs !== undefined) return false;
    pause.timer.cancel();
    pause.endedMs = this.#clock.nowMs();
    this.#active = this.#active.filter((each) => each !== pause);
    for (const node of this.#nodes()) node.resumeCommands();
    return true;
  }
}

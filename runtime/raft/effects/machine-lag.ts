/** Tells the core when the state machine falls behind the committed log, and when it has caught up. */

import type { Timeout } from '../../../generated/server/role.ts';
import type { ServerEvent, ServerState } from '../../../generated/vocabulary.ts';
import type { Clock } from '../clock/clock.ts';

export interface MachineLagDependencies {
  readonly server: ServerState;
  readonly recovery: { readonly isDone: boolean };
  readonly clock: Clock;
  /** How long a committed entry may wait to be applied. */
  readonly maxWaitMs: number;
  /** Delivers an event to the core. */
  readonly onEvent: (event: ServerEvent) => void;
}

/**
 * Times one committed entry at a time: the latest one that was known when the previous one was applied. It
 * needs no timer, because a server that is behind keeps receiving heartbeats or applying slices.
 */
export class MachineLag {
  readonly #dependencies: MachineLagDependencies;
  /** Ahead of the server's own commitIndex while it is fetching entries or a snapshot. */
  #leaderCommit = 0;
  /** The entry that is being timed; 0 if everything is applied. */
  #timedIndex = 0;
  #timedSinceMs = 0;
  #isBehind = false;

  constructor(dependencies: MachineLagDependencies) {
    this.#dependencies = dependencies;
  }

  /** Call this after each step, once the state machine has had its slice. */
  observe(event: ServerEvent | Timeout): void {
    const { server, recovery, onEvent } = this.#dependencies;
    // On a slow link, entries arrive with an older commit index than the heartbeats that overtook them.
    if (event.type === 'AppendEntriesRequest' && event.leaderId === server.leaderId)
      this.#leaderCommit = Math.max(this.#leaderCommit, event.leaderCommit);
    // Without a leader there is nothing to fetch. A candidate that waited for it would give up its election.
    if (server.leaderId === null) this.#leaderCommit = 0;
    // A replay that outlasts a slice counts at once. Otherwise the server would look fit to lead for the
    // first election timeout after each restart.
    const isReplaying = !recovery.isDone && server.lastApplied < server.applyingIndex;
    const isBehind = this.#entriesAreLate() || isReplaying;
    if (isBehind === this.#isBehind) return;
    this.#isBehind = isBehind;
    onEvent({ type: 'MachineLagChanged', isBehind });
  }

  #entriesAreLate(): boolean {
    const { server, clock, maxWaitMs } = this.#dependencies;
    const committed = Math.max(server.commitIndex, this.#leaderCommit);
    if (server.lastApplied >= committed) {
      this.#timedIndex = 0;
      return false;
    }
    const nowMs = clock.nowMs();
    const isLate = nowMs - this.#timedSinceMs > maxWaitMs;
    if (server.lastApplied < this.#timedIndex) return this.#isBehind || isLate;
    this.#timedIndex = committed;
    this.#timedSinceMs = nowMs;
    // Under load the backlog is never empty, so one entry that was applied in time ends the lag.
    return this.#isBehind && isLate;
  }
}

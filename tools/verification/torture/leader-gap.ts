/** Measures how long a cluster is without a leader. */

import type { TortureServer } from './torture-server.ts';

const POLL_MS = 5;

type Follower = Pick<TortureServer, 'name' | 'isServing' | 'leaderId'>;

export class LeaderGap {
  readonly #servers: readonly Follower[];
  readonly #polling = setInterval(() => this.#poll(), POLL_MS);
  /** When the current gap began. Null while a running server is the leader. */
  #beganMs: number | null = null;
  #longestMs = 0;

  constructor(servers: readonly Follower[]) {
    this.#servers = servers;
  }

  /** Ends the measurement, and returns the longest time in which no running server was the leader. */
  end(): number {
    clearInterval(this.#polling);
    this.#poll();
    return this.#longestMs;
  }

  #poll(): void {
    const nowMs = performance.now();
    if (this.#beganMs !== null) this.#longestMs = Math.max(this.#longestMs, nowMs - this.#beganMs);
    const hasLeader = this.#servers.some(({ name, isServing, leaderId }) => isServing && leaderId === name);
    this.#beganMs = hasLeader ? null : (this.#beganMs ?? nowMs);
  }
}

/** A client that writes periodically, so that an unattended cluster has something to replicate. */

import type { ScenarioCluster } from '../../verification/scenario/scenario-cluster.ts';
import type { Due } from './scheduled-events.ts';

/** The time from the election of a leader to the next put. */
const FIRST_PUT_MS = 40;
const INTERVAL_MS = 300;
const keys = ['x', 'y', 'z'] as const;

export class PeriodicClient {
  #puts = 0;
  #nextMs: number | null = null;
  #leader: string | null = null;

  /** The client's next put. Null while there is no leader. */
  get due(): Due | null {
    if (this.#leader === null || this.#nextMs === null) return null;
    const text = `${keys[this.#puts % keys.length]}=${this.#puts + 1}`;
    return { atMs: this.#nextMs, command: `propose ${this.#leader} ${JSON.stringify(text)}` };
  }

  /** Called after each command. `isOwn` is true if the command was this client's put. */
  afterCommand({ servers }: ScenarioCluster, nowMs: number, isOwn: boolean): void {
    if (isOwn) {
      this.#puts += 1;
      this.#nextMs = nowMs + INTERVAL_MS;
    }
    const leaders = [...servers.values()].filter(
      ({ running, isPaused, server }) => running && !isPaused && server.role.startsWith('leader'),
    );
    const [leader = null] = leaders.sort((one, other) => other.server.currentTerm - one.server.currentTerm);
    const isNew = leader !== null && this.#leader === null;
    if (isNew) this.#nextMs = Math.max(this.#nextMs ?? 0, nowMs + FIRST_PUT_MS);
    this.#leader = leader?.id ?? null;
  }

  shift(ms: number): void {
    if (this.#nextMs !== null) this.#nextMs += ms;
  }
}

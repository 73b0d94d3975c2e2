/** An async iterator over the leader changes that a server observes. */

import type { NodeId, ServerState, Term } from '../../../generated/vocabulary.ts';

export interface KnownLeader {
  /** Null while this server knows no leader. */
  readonly leaderId: NodeId | null;
  /** The term of this leader; without a leader, the latest term that this server knows. */
  readonly term: Term;
}

export class LeaderChanges {
  #latest: KnownLeader | null = null;
  #hasEnded = false;
  /** Wakes the iterators that have already yielded the latest change. */
  #waiting: (() => void)[] = [];

  /** Call this after each step of the core. */
  observe({ leaderId, currentTerm: term }: Pick<ServerState, 'leaderId' | 'currentTerm'>): void {
    const latest = this.#latest;
    if (leaderId === (latest?.leaderId ?? null) && (leaderId === null || term === latest?.term)) return;
    this.#latest = { leaderId, term };
    this.#wake();
  }

  end(): void {
    this.#hasEnded = true;
    this.#wake();
  }

  /** A slow consumer skips intermediate changes, but always sees the latest one. */
  async *[Symbol.asyncIterator](): AsyncGenerator<KnownLeader, void, undefined> {
    let seen: KnownLeader | null = null;
    while (!this.#hasEnded) {
      const latest = this.#latest;
      if (latest !== seen && latest !== null) {
        seen = latest;
        yield latest;
      } else await new Promise<void>((resolve) => this.#waiting.push(resolve));
    }
  }

  #wake(): void {
    for (const resolve of this.#waiting.splice(0)) resolve();
  }
}

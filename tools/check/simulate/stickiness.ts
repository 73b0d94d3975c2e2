/**
 * Checks leader stickiness: a leader, or a server in contact with one, ignores the term of a vote request
 * unless the election was forced. @thesis §4.2.3
 */

import type { Timeout } from '../../../generated/server/role.ts';
import type { NodeId, ServerEvent, Term } from '../../../generated/vocabulary.ts';
import type { WatchedServer } from './cluster-watch.ts';

interface Seen {
  knowsLeader: boolean;
  currentTerm: Term;
}

export class Stickiness {
  readonly #seen = new Map<NodeId, Seen>();

  forget(server: NodeId): void {
    this.#seen.delete(server);
  }

  /** Called after every step. Returns a description of the violation, or null. */
  check({ id, role, state }: WatchedServer, event: ServerEvent | Timeout | null): string | null {
    const seen = this.#seen.get(id) ?? this.#unseen(id);
    const { knowsLeader, currentTerm } = seen;
    seen.knowsLeader = role === 'follower.hearing' || role.startsWith('leader');
    seen.currentTerm = state.currentTerm;
    if (!knowsLeader || event?.type !== 'RequestVoteRequest' || event.mayDisruptLeader) return null;
    if (currentTerm === state.currentTerm) return null;
    return `It hears the leader of term ${currentTerm}, but adopted term ${state.currentTerm} of ${event.from}.`;
  }

  #unseen(id: NodeId): Seen {
    const seen = { knowsLeader: false, currentTerm: 0 as Term };
    this.#seen.set(id, seen);
    return seen;
  }
}

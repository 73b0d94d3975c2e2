/**
 * Checks that no server is elected while another leader has a lease, even if no read uses it. @thesis §6.4.1
 */

import type { NodeId, ServerState, Term } from '../../../generated/vocabulary.ts';
import { leaseCovers } from '../../../spec/rules/leases.ts';
import { confirmedRound } from '../../../spec/rules/reads.ts';
import type { ClockFault } from './simulated-clock.ts';

/** The fields of a server that determine its lease. */
export interface LeasingServer {
  readonly id: NodeId;
  readonly role: string;
  readonly state: Readonly<ServerState>;
  readonly clockFault: ClockFault;
}

export class LeaseCheck {
  /** The latest term that had a leader. */
  #ledTerm = 0 as Term;
  #leaderId: NodeId | null = null;

  /** Called after every step. Returns a description of the violation, or null. */
  check(stepped: LeasingServer, servers: Iterable<LeasingServer>, tick: number): string | null {
    if (stepped.state.leaseLimits === null || !stepped.role.startsWith('leader')) return null;
    const { id, state } = stepped;
    if (state.currentTerm <= this.#ledTerm) return this.#checkServer(stepped, tick);
    this.#ledTerm = state.currentTerm;
    this.#leaderId = id;
    for (const server of servers) {
      const violation = this.#checkServer(server, tick);
      if (violation !== null) return violation;
    }
    return null;
  }

  #checkServer({ id, role, state, clockFault }: LeasingServer, tick: number): string | null {
    if (state.currentTerm >= this.#ledTerm || !role.startsWith('leader')) return null;
    if (!leaseCovers(state, { atMs: clockFault.nowMs(tick) }, confirmedRound(state))) return null;
    return `${id} has a lease in term ${state.currentTerm}, and ${this.#leaderId} has led term ${this.#ledTerm}.`;
  }
}

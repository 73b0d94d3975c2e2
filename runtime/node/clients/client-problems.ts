/** Tells a misconfiguration of a client from an outage of its cluster, and reports each once. */

import { NoLeaderError } from '../../base/errors.ts';
import type { MemberLink } from './member-link.ts';
import { adviceWithoutLeader, type Fault, type Greeting } from './protocol.ts';

export interface ClientProblem {
  /** `unreachable` and `noLeader` are outages, the others misconfigurations. See docs/library/clients.md. */
  readonly kind: Fault | 'unreachable' | 'noLeader';
  /** The address that the problem is about; null if it is about the whole cluster. */
  readonly endpoint: string | null;
  /** A log message: what happened, and what to do. */
  readonly detail: string;
}

/** The client reaches no leader for a reason that somebody must repair, such as an untrusted certificate. */
export class MisconfigurationError extends NoLeaderError {
  override readonly name = 'MisconfigurationError';
}

const NEXT_STEPS: Readonly<Record<Fault, string>> = {
  tlsFailed: 'Check the option tls of connect() against clients.tls of the members.',
  wrongSecret: "Pass connect() a secret from the members' option clients, and their client ports.",
  notRaftchart: "Check that each endpoint is a member's clients.listen, and not its peer port.",
  lookupFailed: 'Correct the host name in endpoints, or its DNS record.',
  wrongVersion: 'Run the same release of raftchart in the client and the members.',
  otherHistory: 'Pass connect() only endpoints of the cluster that has your data.',
};

/** What is wrong with each endpoint. */
export const describeMembers = (members: readonly MemberLink[]): string =>
  [...new Set(members.map(({ endpoint, problem }) => `${endpoint}: ${problem}`))].join('; ');

/** Why a client reaches no leader. `fault` is undefined in an outage. */
export function diagnose(members: readonly MemberLink[], fault: Fault | undefined, latest: Greeting | null) {
  const isConnected = members.some(({ role }) => role !== 'unreachable');
  const kind: ClientProblem['kind'] = fault ?? (isConnected ? 'noLeader' : 'unreachable');
  const nextStep = fault === undefined ? adviceWithoutLeader(latest) : NEXT_STEPS[fault];
  return { kind, explanation: `(${describeMembers(members)}). ${nextStep}` };
}

/** A fault is reported again only after an hour without it: a load balancer may lead to it now and then. */
const FORGET_TICKS = 36_000;

export class ClientProblems {
  readonly #onProblem: (problem: ClientProblem) => void;
  /** When each fault of each endpoint was last seen. */
  readonly #seenTicks = new Map<string, number>();
  /** The kinds that were reported since the client last reached a leader. */
  readonly #reported = new Set<ClientProblem['kind']>();

  constructor(onProblem: (problem: ClientProblem) => void) {
    this.#onProblem = onProblem;
  }

  /** Reports each endpoint with a new fault, even if another serves the client: a failover would fail. */
  checkEndpoints(members: readonly MemberLink[], tick: number): void {
    for (const [key, seen] of this.#seenTicks) if (tick - seen > FORGET_TICKS) this.#seenTicks.delete(key);
    for (const { fault, endpoint, problem } of members) {
      // The name of a pod does not resolve while that restarts, so this counts only in an outage.
      if (fault === undefined || fault === 'lookupFailed') continue;
      const key = `${fault} ${endpoint}`;
      const isNew = !this.#seenTicks.has(key);
      this.#seenTicks.set(key, tick);
      if (!isNew) continue;
      this.#reported.add(fault);
      const detail = `This client cannot use ${endpoint}: ${problem}. ${NEXT_STEPS[fault]}`;
      this.#onProblem({ kind: fault, endpoint, detail });
    }
  }

  /** Call this while the client has been without a leader for longer than an election takes. */
  reportOutage({ kind, explanation }: ReturnType<typeof diagnose>): void {
    if (this.#reported.has(kind)) return;
    this.#reported.add(kind);
    const detail = `This client reaches no member that has a leader, and keeps trying ${explanation}`;
    this.#onProblem({ kind, endpoint: null, detail });
  }

  endOutage(): void {
    if (this.#reported.size > 0) this.#reported.clear();
  }
}

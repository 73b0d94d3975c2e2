/** Renews leases at the leader. */
import type { BackendClient } from '../backend-client.ts';
import { leaseLeaderOf } from './leader-of-leases.ts';

export class LeaseRenewals {
  readonly #backend: BackendClient;

  constructor(backend: BackendClient) {
    this.#backend = backend;
  }

  /** Resolves with the TTL in seconds; 0 if there is no such lease. Rejects with a ConnectError. */
  renew(id: bigint): Promise<number> {
    return leaseLeaderOf(this.#backend).renewals.add(id);
  }
}

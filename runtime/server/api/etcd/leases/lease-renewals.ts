/** Batches lease renewals for the leader. */
import type { BackendClient } from '../backend-client.ts';
import { queryLeaseLeader } from './leader-of-leases.ts';

/** The most lease ids in one batch. A batch must fit into a peer query, which is limited to 16 KiB. */
const MAX_IDS = 500;

interface Batch {
  readonly ids: bigint[];
  readonly ttls: Promise<readonly number[]>;
}

/**
 * Renewals that arrive while a batch is in flight form the next batch, so the leader's cost barely depends on
 * the number of renewals.
 */
export class LeaseRenewals {
  readonly #backend: BackendClient;
  #next: Batch | undefined;
  #previous: Promise<unknown> = Promise.resolve();

  constructor(backend: BackendClient) {
    this.#backend = backend;
  }

  /** Resolves with the TTL in seconds; 0 if there is no such lease. Rejects with a ConnectError. */
  async renew(id: bigint): Promise<number> {
    if (this.#next === undefined || this.#next.ids.length >= MAX_IDS) this.#next = this.#begin();
    const { ids, ttls } = this.#next;
    const position = ids.push(id) - 1;
    return (await ttls)[position] ?? 0;
  }

  #begin(): Batch {
    const ids: bigint[] = [];
    const ttls = this.#previous.then(() => {
      if (this.#next?.ids === ids) this.#next = undefined;
      return queryLeaseLeader(this.#backend, { ask: 'renewLeases', ids });
    });
    this.#previous = ttls.catch(() => undefined);
    return { ids, ttls };
  }
}

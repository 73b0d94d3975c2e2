/** Batches lease queries of one kind for the leader. */

/** The most lease ids in one batch. A batch must fit into a peer query, which is limited to 16 KiB. */
const MAX_IDS = 500;

interface Batch {
  readonly ids: bigint[];
  readonly times: Promise<readonly number[]>;
}

/** Resolves with one number per lease. */
type SendBatch = (ids: bigint[]) => Promise<readonly number[]>;

/**
 * Queries that arrive while a batch is in flight form the next batch, so they need one connection, and the
 * leader's cost barely depends on their number.
 */
export class LeaseBatches {
  readonly #send: SendBatch;
  #next: Batch | undefined;
  #previous: Promise<unknown> = Promise.resolve();

  constructor(send: SendBatch) {
    this.#send = send;
  }

  /** Resolves with the number for this lease. Rejects if its batch fails. */
  async add(id: bigint): Promise<number> {
    if (this.#next === undefined || this.#next.ids.length >= MAX_IDS) this.#next = this.#begin();
    const { ids, times } = this.#next;
    const position = ids.push(id) - 1;
    return (await times)[position] ?? 0;
  }

  #begin(): Batch {
    const ids: bigint[] = [];
    const times = this.#previous.then(() => {
      if (this.#next?.ids === ids) this.#next = undefined;
      return this.#send(ids);
    });
    // The callers of `add` get the error. The next batch only waits for its turn.
    this.#previous = times.catch(() => undefined);
    return { ids, times };
  }
}

/** Hashes the store of this server in the background, for the comparison with other servers. */

import type { Clock } from '../../../../raft/clock/clock.ts';
import type { HashRequest } from '../../../../store/requests.ts';
import type { BackendClient } from '../backend-client.ts';
import { hashInChunks } from './hash-in-chunks.ts';

/** Equal on two servers with the same history. */
export interface DataHash {
  readonly revision: number;
  readonly compactRevision: number;
  readonly hash: number;
}

/** After each chunk, hashing pauses for this multiple of the chunk's duration. */
const PAUSE_FACTOR = 19;
/** How long a peer's request waits for the hash. The peer then asks again. */
const RESPONSE_WAIT_MS = 1000;

export class BackgroundHash {
  readonly #backend: BackendClient;
  readonly #clock: Clock;
  #revision = 0;
  #hash: Promise<DataHash | undefined> = Promise.resolve(undefined);

  constructor(backend: BackendClient, clock: Clock) {
    this.#backend = backend;
    this.#clock = clock;
  }

  /**
   * Hashes the store at its current revision. Resolves with undefined if this server cannot read its store
   * now.
   */
  latest(): Promise<DataHash | undefined> {
    return this.#compute(0);
  }

  /**
   * Returns the hash at `revision`, or undefined if it is still being computed or the revision is not applied
   * yet. The computation continues, so a later call for the same revision gets the result.
   */
  at(revision: number): Promise<DataHash | undefined> {
    if (revision !== this.#revision) {
      this.#revision = revision;
      this.#hash = this.#compute(revision).then((hash) => {
        if (hash === undefined && this.#revision === revision) this.#revision = 0;
        return hash;
      });
    }
    return Promise.race([this.#hash, this.#pause(RESPONSE_WAIT_MS)]);
  }

  async #compute(revision: number): Promise<DataHash | undefined> {
    let partMs = 0;
    const ask = async (page: HashRequest) => {
      const beganAtMs = this.#clock.nowMs();
      const result = await this.#backend.ask('hash', page);
      partMs = this.#clock.nowMs() - beganAtMs;
      return result;
    };
    try {
      const result = await hashInChunks(revision, ask, () => this.#pause(PAUSE_FACTOR * partMs));
      const { hashRevision, compactRevision, hash } = result;
      return { revision: hashRevision, compactRevision, hash };
    } catch {
      // The revision is compacted or not applied yet, or the node has stopped and reported why.
      return undefined;
    }
  }

  #pause(lengthMs: number): Promise<undefined> {
    return new Promise((resolve) => {
      this.#clock.startTimer(lengthMs, () => resolve(undefined));
    });
  }
}

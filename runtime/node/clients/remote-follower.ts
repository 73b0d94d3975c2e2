/** Lists a key range through a member, and then pulls its changes. The client's `RangeFollower`. */

import type { Clock } from '../../raft/clock/clock.ts';
import { NodeStoppedError } from '../../raft/errors.ts';
import { isTransient, RETRY_MS } from '../../shared/named-job.ts';
import type { RangeReader } from '../../shared/range-follower.ts';
import { type SharedStore, throwIfRejected } from '../../shared/shared-store.ts';
import { range } from '../../store/build-requests.ts';
import { encodeRequest } from '../../store/request-encoding.ts';
import type { KeyRange } from '../../store/requests.ts';
import { decodeResult } from '../../store/result-encoding.ts';
import type { KeyValue, RangeResult } from '../../store/results.ts';
import type { KeyEvent } from '../../store/watch/change-reader.ts';
import type { ClusterLink } from './cluster-link.ts';

export interface RemoteFollowerDependencies {
  readonly clock: Clock;
  readonly link: ClusterLink;
  readonly store: Pick<SharedStore, 'read'>;
  readonly onClosed: (follower: RemoteFollower) => void;
}

/**
 * The reader never sees an older value after a newer one. A listing is a linearizable read, and each request
 * for changes names the revision that the reader has.
 */
export class RemoteFollower {
  readonly #keys: KeyRange;
  readonly #reader: RangeReader;
  readonly #dependencies: RemoteFollowerDependencies;
  /** The reader has all changes up to this revision. Null if the range must be listed. */
  #revision: number | null = null;
  #isClosed = false;
  #cancel = () => {};

  constructor(keys: KeyRange, reader: RangeReader, dependencies: RemoteFollowerDependencies) {
    this.#keys = keys;
    this.#reader = reader;
    this.#dependencies = dependencies;
    this.#run().catch((error) => this.stop(error instanceof NodeStoppedError ? undefined : error));
  }

  close(): void {
    this.#isClosed = true;
    this.#cancel();
    this.#dependencies.onClosed(this);
  }

  /** The reader then gets the difference from a new listing. */
  listAgain(): void {
    this.#revision = null;
    this.#cancel();
  }

  /** Ends the reader, with an error unless the client was closed. */
  stop(error?: unknown): void {
    this.close();
    this.#reader.stopped?.(error);
  }

  async #run(): Promise<void> {
    while (!this.#isClosed) {
      if (this.#revision === null) await this.#list();
      else await this.#pull(this.#revision);
      await this.#reader.room?.();
    }
  }

  async #list(): Promise<void> {
    const { store, clock } = this.#dependencies;
    try {
      const listing = await store.read(range(this.#keys));
      throwIfRejected(listing);
      if (this.#isClosed) return;
      this.#reader.begin();
      this.#reader.pairs((listing as RangeResult).kvs);
      this.#reader.end();
      this.#revision = listing.revision;
    } catch (error) {
      if (!isTransient(error)) throw error;
      await new Promise<void>((resolve) => clock.startTimer(RETRY_MS, resolve));
    }
  }

  async #pull(revision: number): Promise<void> {
    if (this.#isClosed) return;
    const request = encodeRequest(range(this.#keys, { revision }));
    const response = await new Promise<Uint8Array | null>((resolve, reject) => {
      const cancel = this.#dependencies.link.wait('changes', request, { resolve, reject });
      this.#cancel = () => {
        cancel();
        resolve(null);
      };
    });
    if (response === null || this.#revision === null) return;
    const changes = decodeResult(response);
    // Otherwise the changes were compacted. The reader gets the difference from a new listing.
    this.#revision = changes?.kind === 'range' ? changes.revision : null;
    if (changes?.kind === 'range') this.#reader.changes(changes.kvs.map(eventOf));
  }
}

/** Only a deletion has the version 0. */
function eventOf(pair: KeyValue): KeyEvent {
  return { kind: pair.version === 0 ? 'delete' : 'put', pair, previous: undefined };
}

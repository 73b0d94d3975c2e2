/** Lists a key range through a member, and then pulls its changes. The client's `RangeFollower`. */

import { NodeStoppedError } from '../../base/errors.ts';
import { isTransient, RETRY_MS } from '../../calls/named-job.ts';
import { type FollowerDependencies, PagedFollower } from '../../calls/paged-follower.ts';
import { type SharedStore, throwIfRejected } from '../../calls/shared-store.ts';
import { range } from '../../store/build-requests.ts';
import { DEFAULT_PAGE_BYTES } from '../../store/page-query.ts';
import { encodeRequest } from '../../store/request-encoding.ts';
import type { RangeRequest } from '../../store/requests.ts';
import { decodeResult } from '../../store/result-encoding.ts';
import type { KeyValue, RangeResult } from '../../store/results.ts';
import type { KeyEvent } from '../../store/watch/change-reader.ts';
import type { ClusterLink } from './cluster-link.ts';

export interface RemoteFollowerDependencies extends FollowerDependencies {
  readonly link: ClusterLink;
  readonly store: Pick<SharedStore, 'readPage'>;
}

/**
 * The reader never sees an older value after a newer one. Each page is a linearizable read, and each request
 * for changes names the revision that the reader has.
 */
export class RemoteFollower extends PagedFollower<RemoteFollowerDependencies> {
  /** The reader then gets the difference from a new listing. */
  listAgain(): void {
    this.hasMissed = true;
    this.interrupt();
  }

  /** Ends the reader, with an error unless the client was closed. */
  override stop(error?: unknown): void {
    super.stop(error instanceof NodeStoppedError ? undefined : error);
  }

  protected async readPage(request: RangeRequest): Promise<void> {
    const { store, clock } = this.dependencies;
    try {
      const page = await store.readPage(request, DEFAULT_PAGE_BYTES);
      throwIfRejected(page);
      if (!this.isClosed) this.addPage(request, page as RangeResult);
    } catch (error) {
      if (!isTransient(error)) return this.stop(error);
      await new Promise<void>((resolve) => clock.startTimer(RETRY_MS, resolve));
    }
  }

  protected async pull(after: number): Promise<void> {
    const { link, range: keys, reader } = this.dependencies;
    for (let revision = after; !this.isClosed && !this.hasMissed; ) {
      const request = encodeRequest(range(keys, { revision }));
      const response = await new Promise<Uint8Array | null>((resolve) => {
        const cancel = link.wait('changes', request, { resolve, reject: (error) => this.stop(error) });
        this.interrupt = () => {
          cancel();
          resolve(null);
        };
      });
      const changes = response && decodeResult(response);
      // The call was interrupted, or the changes were compacted.
      if (changes?.kind !== 'range') return this.addChanges(undefined);
      this.addChanges(changes.kvs.map(eventOf));
      revision = changes.revision;
      // During a listing the changes are held, and only the pages wait.
      if (this.hasReadPairs) await reader.room?.();
    }
  }
}

/** Only a deletion has the version 0. */
function eventOf(pair: KeyValue): KeyEvent {
  return { kind: pair.version === 0 ? 'delete' : 'put', pair, previous: undefined };
}

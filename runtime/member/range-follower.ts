/** Lists a key range in the local store and then watches it, without blocking the event loop. */

import { type FollowerDependencies, PagedFollower, type ReadValue } from '../calls/paged-follower.ts';
import { onlyKey, range as readRange } from '../store/build-requests.ts';
import type { KeyValueMachine } from '../store/key-value-machine.ts';
import { DEFAULT_PAGE_BYTES, encodePage } from '../store/page-query.ts';
import { encodeRequest } from '../store/request-encoding.ts';
import type { RangeRequest } from '../store/requests.ts';
import { decodeResult } from '../store/result-encoding.ts';
import type { RangeResult } from '../store/results.ts';
import type { EventBatch } from '../store/watch/change-reader.ts';
import type { Watcher } from '../store/watch/watchers.ts';
import { WorkMeter } from '../store/work-meter.ts';

/** Reads the watcher's next events in one time slice. Undefined if they were compacted. */
export function readBatch(watcher: Watcher): EventBatch | undefined {
  const meter = new WorkMeter(Number.POSITIVE_INFINITY);
  meter.refill();
  return watcher.read(meter).next().value as EventBatch | undefined;
}

export class RangeFollower extends PagedFollower<FollowerDependencies & { localStore: KeyValueMachine }> {
  #watcher: Watcher | undefined;

  /** Whether the reader has received the listing, and all changes up to this revision. */
  hasRead(revision: number): boolean {
    const { through } = this.dependencies.localStore.watchers;
    return this.hasReadPairs && !this.hasMissed && this.#watcher?.isWaiting === true && through >= revision;
  }

  protected override readonly readValue: ReadValue = (key, revision) => {
    const { localStore } = this.dependencies;
    const { readable } = localStore;
    // A migration reads every row here, so avoid the cost of a query unless a command is partly applied.
    if (readable !== undefined) {
      const latest = readable.latest(key);
      return latest?.modRevision === revision ? readable.borrow(latest).slice() : undefined;
    }
    const response = decodeResult(localStore.query(encodeRequest(readRange(onlyKey(key)))));
    const pair = response?.kind === 'range' ? response.kvs[0] : undefined;
    return pair?.modRevision === revision ? pair.value : undefined;
  };

  protected readPage(page: RangeRequest): void {
    const { localStore, reader } = this.dependencies;
    const request = { ...page, keysOnly: reader.readsValuesLater === true };
    // The store rejects no read of its latest revision.
    const response = decodeResult(localStore.query(encodePage(request, DEFAULT_PAGE_BYTES))) as RangeResult;
    this.addPage(request, response);
  }

  protected async pull(revision: number): Promise<void> {
    const { localStore, range, clock } = this.dependencies;
    const watched = { ...range, prevKv: false, withoutPuts: false, withoutDeletions: false };
    const watcher = localStore.watchers.open(watched, revision + 1, () => this.interrupt());
    this.#watcher = watcher;
    while (!this.isClosed && !this.hasMissed)
      await new Promise<void>((resolve) => {
        // The store reports events while it applies a command, and must not be read then.
        this.interrupt = () => clock.defer(resolve);
        this.addChanges(readBatch(watcher)?.events);
        if (!watcher.isWaiting || this.hasMissed) this.interrupt();
      });
    watcher.close();
  }
}

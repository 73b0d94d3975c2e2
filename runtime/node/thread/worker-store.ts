/** Node thread: serves the store behind maps to the application thread. */

import { Abort } from '../../calls/abort.ts';
import { MapChanges, sizeOf, type UnreadChange } from '../../calls/maps/map-changes.ts';
import type { MemberStore } from '../../member/member-store.ts';
import { decodeCommand, decodeQuery } from '../../store/request-encoding.ts';
import type { KvCommand, KvQuery } from '../../store/requests.ts';
import { encodeResult } from '../../store/result-encoding.ts';
import type { KvResult } from '../../store/results.ts';
import type { FollowedRange, StoreRequest } from './thread-calls.ts';

export class StoreRequests {
  readonly #aborts = new Map<number, Abort>();

  /** The request was encoded by this process, so decoding cannot fail. */
  read(store: MemberStore, request: StoreRequest): Promise<Uint8Array> {
    return this.#run(request, (query, abort) => store.read(decodeQuery(query) as KvQuery, abort));
  }

  change(store: MemberStore, request: StoreRequest): Promise<Uint8Array> {
    return this.#run(request, (command, abort) => store.change(decodeCommand(command) as KvCommand, abort));
  }

  abort(id: number): void {
    this.#aborts.get(id)?.abort();
  }

  async #run(request: StoreRequest, send: (payload: Uint8Array, abort?: Abort) => Promise<KvResult>) {
    if (!('id' in request)) return encodeResult(await send(request));
    const abort = new Abort();
    this.#aborts.set(request.id, abort);
    return encodeResult(await send(request.payload, abort).finally(() => this.#aborts.delete(request.id)));
  }
}

/** A batch ends with the change that reaches this size. */
const BATCH_BYTES = 256 * 1024;

interface Watch {
  readonly changes: MapChanges;
  readonly end: () => void;
}

/**
 * The key ranges that the application watches. The application pulls one batch at a time, and only the
 * latest change of each key is buffered, so a busy application thread does not exhaust memory.
 */
export class RangeWatches {
  readonly #watches = new Map<number, Watch>();

  async next(store: MemberStore, { id, range }: FollowedRange): Promise<readonly UnreadChange[] | null> {
    const changes = this.#watches.get(id)?.changes ?? this.#open(store, { id, range });
    const batch: UnreadChange[] = [];
    let bytes = 0;
    for await (const change of changes) {
      batch.push(change);
      bytes += sizeOf(change);
      if (changes.count === 0 || bytes >= BATCH_BYTES) return batch;
    }
    return null;
  }

  close(id: number): void {
    this.#watches.get(id)?.end();
    this.#watches.delete(id);
  }

  #open(store: MemberStore, { id, range }: FollowedRange): MapChanges {
    const changes = new MapChanges({ marksListing: true });
    const source = store.follow(range, changes);
    const end = () => {
      source.close();
      changes.stopped();
    };
    this.#watches.set(id, { changes, end });
    return changes;
  }
}

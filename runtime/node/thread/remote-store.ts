/** Node thread: serves the store behind maps to the application thread. */

import { MapChanges, type UnreadChange } from '../../shared/maps/map-changes.ts';
import type { SharedStore } from '../../shared/shared-store.ts';
import { decodeCommand, decodeQuery } from '../../store/request-encoding.ts';
import type { KvCommand, KvQuery } from '../../store/requests.ts';
import { encodeResult } from '../../store/result-encoding.ts';
import type { FollowedRange } from './thread-calls.ts';

/** `query` was encoded by this process, so decoding cannot fail. */
export async function readStore(store: SharedStore, query: Uint8Array): Promise<Uint8Array> {
  return encodeResult(await store.read(decodeQuery(query) as KvQuery));
}

export async function changeStore(store: SharedStore, command: Uint8Array): Promise<Uint8Array> {
  return encodeResult(await store.change(decodeCommand(command) as KvCommand));
}

interface Watch {
  readonly changes: AsyncIterator<UnreadChange>;
  readonly end: () => void;
}

/**
 * The key ranges that the application watches. The application pulls one change at a time, and only the
 * latest change of each key is buffered, so a busy application thread does not exhaust memory.
 */
export class RangeWatches {
  readonly #watches = new Map<number, Watch>();

  async next(store: SharedStore, { id, range }: FollowedRange): Promise<UnreadChange | null> {
    const watch = this.#watches.get(id) ?? this.#open(store, { id, range });
    const { done, value } = await watch.changes.next();
    return done === true ? null : value;
  }

  close(id: number): void {
    this.#watches.get(id)?.end();
    this.#watches.delete(id);
  }

  #open(store: SharedStore, { id, range }: FollowedRange): Watch {
    const changes = new MapChanges();
    const source = store.follow(range, changes);
    const end = () => {
      source.close();
      changes.stopped();
    };
    const watch = { changes: changes[Symbol.asyncIterator](), end };
    this.#watches.set(id, watch);
    return watch;
  }
}

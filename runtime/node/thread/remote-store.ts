/** In the thread of the node: the store of maps, for a program in another thread. */

import { MapChanges, type UnreadChange } from '../../shared/maps/map-changes.ts';
import type { SharedStore } from '../../shared/shared-store.ts';
import { encodeAnswer } from '../../store/answer-encoding.ts';
import { decodeCommand, decodeQuery } from '../../store/request-encoding.ts';
import type { KvCommand, KvQuery } from '../../store/requests.ts';
import type { FollowedRange } from './thread-calls.ts';

/** `query` is from the same program, so it can be decoded. */
export async function readStore(store: SharedStore, query: Uint8Array): Promise<Uint8Array> {
  return encodeAnswer(await store.read(decodeQuery(query) as KvQuery));
}

export async function changeStore(store: SharedStore, command: Uint8Array): Promise<Uint8Array> {
  return encodeAnswer(await store.change(decodeCommand(command) as KvCommand));
}

interface Follower {
  readonly changes: AsyncIterator<UnreadChange>;
  readonly end: () => void;
}

/**
 * The ranges that the program follows. It asks for each change, so a busy program does not fill the memory:
 * of each key, only the latest change waits.
 */
export class ProgramFollowers {
  readonly #followers = new Map<number, Follower>();

  async next(store: SharedStore, { id, range }: FollowedRange): Promise<UnreadChange | null> {
    const follower = this.#followers.get(id) ?? this.#open(store, { id, range });
    const { done, value } = await follower.changes.next();
    return done === true ? null : value;
  }

  close(id: number): void {
    this.#followers.get(id)?.end();
    this.#followers.delete(id);
  }

  #open(store: SharedStore, { id, range }: FollowedRange): Follower {
    const changes = new MapChanges((key, revision): Uint8Array | undefined => source.valueAt(key, revision));
    const source = store.follow(range, changes);
    const end = () => {
      source.close();
      changes.stopped();
    };
    const follower = { changes: changes[Symbol.asyncIterator](), end };
    this.#followers.set(id, follower);
    return follower;
  }
}

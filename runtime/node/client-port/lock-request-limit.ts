/** Limits the lock requests that one client has in the store. Each costs memory on every member. */

import { defined } from '../../base/assert.ts';
import { QueueFullError } from '../../base/errors.ts';
import type { LockCommand } from '../../calls/locks/lock-commands.ts';
import type { MemberStore } from '../../member/member-store.ts';
import type { Clock } from '../../raft/clock/clock.ts';
import type { ByteString } from '../../store/byte-string.ts';

/** Looking for expired requests reads every key, so a client at its limit cannot cause that more often. */
const RECOUNT_MS = 1000;

export class LockRequestLimit {
  readonly #store: Pick<MemberStore, 'mayHave'>;
  readonly #clock: Pick<Clock, 'nowMs'>;
  readonly #limit: number;
  /** The keys that this connection has written, each with the number of its commands in flight. */
  readonly #keys = new Map<ByteString, number>();
  #recountAtMs = Number.NEGATIVE_INFINITY;

  constructor(store: Pick<MemberStore, 'mayHave'>, clock: Pick<Clock, 'nowMs'>, limit: number) {
    this.#store = store;
    this.#clock = clock;
    this.#limit = limit;
  }

  /** Settles like `propose`. Rejects with QueueFullError if the command is a request beyond the limit. */
  async run({ action, key }: LockCommand, propose: () => Promise<Uint8Array>): Promise<Uint8Array> {
    if (action !== 'join' && !this.#keys.has(key)) return await propose();
    if (!this.#keys.has(key) && this.#isFull()) throw tooManyLockRequests(this.#limit);
    this.#keys.set(key, (this.#keys.get(key) ?? 0) + 1);
    try {
      return await propose();
    } finally {
      this.#keys.set(key, defined(this.#keys.get(key)) - 1);
      // The store decides, not the command: a deletion in an expired session, for example, has no effect.
      this.#forgetIfGone(key);
    }
  }

  #isFull(): boolean {
    if (this.#keys.size >= this.#limit && this.#clock.nowMs() >= this.#recountAtMs) {
      this.#recountAtMs = this.#clock.nowMs() + RECOUNT_MS;
      for (const key of this.#keys.keys()) this.#forgetIfGone(key);
    }
    return this.#keys.size >= this.#limit;
  }

  #forgetIfGone(key: ByteString): void {
    if (this.#keys.get(key) === 0 && !this.#store.mayHave(key)) this.#keys.delete(key);
  }
}

export const tooManyLockRequests = (limit: number) =>
  new QueueFullError(
    `Cannot request another lock: this client holds or awaits ${limit}, which is the limit. Wait until some ` +
      'have finished, or raise clients.limitsPerClient.maxLockRequests on the members.',
  );

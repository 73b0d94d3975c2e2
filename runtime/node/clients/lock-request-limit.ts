/** Limits the lock requests that one client has in the store. Each costs memory on every member. */

import type { Clock } from '../../raft/clock/clock.ts';
import { QueueFullError } from '../../raft/errors.ts';
import { decodeCommand as decodeEnvelope } from '../../raft/sessions/envelope.ts';
import { type LockCommand, lockCommandOf } from '../../shared/locks/lock-commands.ts';
import type { SharedStore } from '../../shared/shared-store.ts';
import { withoutMark } from '../../shared/store-prefix.ts';
import { onlyKey, range } from '../../store/build-requests.ts';
import type { ByteString } from '../../store/byte-string.ts';
import { decodeCommand } from '../../store/request-encoding.ts';

/** Looking for expired requests reads every key, so a client at its limit cannot cause that more often. */
const RECOUNT_MS = 1000;

export class LockRequestLimit {
  readonly #store: Pick<SharedStore, 'readLocal'>;
  readonly #clock: Pick<Clock, 'nowMs'>;
  readonly #limit: number;
  /** The keys that this connection has written, each with the number of its commands in flight. */
  readonly #keys = new Map<ByteString, number>();
  #recountAtMs = Number.NEGATIVE_INFINITY;

  constructor(store: Pick<SharedStore, 'readLocal'>, clock: Pick<Clock, 'nowMs'>, limit: number) {
    this.#store = store;
    this.#clock = clock;
    this.#limit = limit;
  }

  /** Settles like `propose`. Rejects with QueueFullError if the command is a request beyond the limit. */
  async run(command: Uint8Array, propose: () => Promise<Uint8Array>): Promise<Uint8Array> {
    const lock = lockCommandIn(command);
    if (lock === null || (lock.action !== 'join' && !this.#keys.has(lock.key))) return await propose();
    const { key } = lock;
    if (!this.#keys.has(key) && this.#isFull()) throw tooManyLockRequests(this.#limit);
    this.#keys.set(key, (this.#keys.get(key) ?? 0) + 1);
    try {
      return await propose();
    } finally {
      this.#keys.set(key, (this.#keys.get(key) as number) - 1);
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
    if (this.#keys.get(key) !== 0) return;
    const found = this.#store.readLocal(range(onlyKey(key), { countOnly: true }));
    if (found.kind === 'range' && found.count === 0) this.#keys.delete(key);
  }
}

function lockCommandIn(bytes: Uint8Array): LockCommand | null {
  const envelope = decodeEnvelope(withoutMark(bytes));
  const command = envelope !== null && 'payload' in envelope ? decodeCommand(envelope.payload) : undefined;
  return command === undefined ? null : lockCommandOf(command);
}

export const tooManyLockRequests = (limit: number) =>
  new QueueFullError(
    `Cannot request another lock: this client holds or awaits ${limit}, which is the limit. Wait until some ` +
      'have finished, or raise clients.limitsPerClient.maxLockRequests on the members.',
  );

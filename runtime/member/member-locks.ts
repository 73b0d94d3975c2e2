/** The locks of a member. It also keeps the queues of all locks, reports turns, and expires requests. */

import { requestHasExpired } from '../../generated/lock-vocabulary.ts';
import type { Server } from '../../generated/server/role.ts';
import { cannotBeReplaced, ledTerm } from '../../generated/vocabulary.ts';
import { allLocks, renewedKeyIn } from '../calls/locks/lock-commands.ts';
import { type LockQueueEntry, LockQueues } from '../calls/locks/lock-queues.ts';
import { Locks, type LocksDependencies } from '../calls/locks/locks.ts';
import type { Clock } from '../raft/clock/clock.ts';
import { deletion, ifUnchanged } from '../store/build-requests.ts';
import type { ByteString } from '../store/byte-string.ts';
import type { MemberStore } from './member-store.ts';
import type { NodeMachine } from './node-machine.ts';

interface MemberLocksDependencies extends Omit<LocksDependencies, 'turns' | 'isIrreplaceableLeader'> {
  readonly machine: NodeMachine;
  readonly store: MemberStore;
  /** The state of the Raft server; null while it is not running. */
  readonly server: () => Server | null;
  /**
   * Whether the server has stopped. Unlike `server() === null`, it is false before the start: locks are
   * restored from a snapshot at that time, and their expiry checks must be scheduled.
   */
  readonly isStopped: () => boolean;
}

export class MemberLocks extends Locks {
  readonly #queues: LockQueues;
  /**
   * The callbacks that wait for the turn of each request. A key has several if a client has reconnected, and
   * its old connection is not yet closed.
   */
  readonly #waiting = new Map<ByteString, Set<() => void>>();

  constructor(dependencies: MemberLocksDependencies) {
    const { clock, machine, store, server, isStopped } = dependencies;
    // Only such a leader can expire requests, because no other can be elected until it steps down.
    const isIrreplaceableLeader = () => {
      const running = server();
      return running !== null && cannotBeReplaced(running);
    };
    super({
      ...dependencies,
      turns: { waitForTurn: (key, onTurn) => this.waitForTurn(key, onTurn) },
      isIrreplaceableLeader,
    });
    const expiry = new LockExpiry({
      clock,
      store,
      entries: () => this.#queues.entries,
      leads: () => {
        const running = server();
        return running !== null && ledTerm(running) !== null;
      },
      exemptKeys: () => (isIrreplaceableLeader() ? this.renewedKeys() : new Set()),
      isStopped,
    });
    this.#queues = new LockQueues({
      clock,
      onTurn: (key) => this.#reportTurn(key),
      onChange: () => expiry.begin(),
    });
    machine.whenStoreIsUsed(() => store.follow(allLocks, this.#queues));
  }

  /** @internal True while any process holds or awaits a lock. */
  override get isUsed(): boolean {
    return super.isUsed || this.#queues.entries.size > 0;
  }

  /** @internal Implements `LockTurns`, for the requests of this process and for those of clients. */
  waitForTurn(key: ByteString, onTurn: () => void): () => void {
    const callbacks = this.#waiting.get(key) ?? new Set();
    this.#waiting.set(key, callbacks.add(onTurn));
    if (this.#queues.entries.get(key)?.hasTurn) this.#reportTurn(key);
    return () => {
      if (callbacks.delete(onTurn) && callbacks.size === 0) this.#waiting.delete(key);
    };
  }

  /**
   * @internal Whether the command renews a request that does not await its turn here. A holder needs only the
   * leader's response. A waiting request needs this server's replica too, or it would block the others with a
   * lock that it does not know it has.
   */
  isRenewalOfHolder(command: Uint8Array): boolean {
    const key = renewedKeyIn(command);
    return key !== undefined && !this.#waiting.has(key);
  }

  #reportTurn(key: ByteString): void {
    const callbacks = this.#waiting.get(key);
    if (callbacks === undefined) return;
    this.#waiting.delete(key);
    for (const onTurn of callbacks) {
      callbacks.delete(onTurn);
      onTurn();
    }
  }
}

/** How often the leader checks for expired requests. */
export const CHECK_INTERVAL_MS = 250;
const MAX_REMOVALS_PER_CHECK = 500;

interface LockExpiryDependencies {
  readonly clock: Clock;
  readonly store: Pick<MemberStore, 'attempt'>;
  /** All lock requests in the local store. */
  readonly entries: () => ReadonlyMap<unknown, LockQueueEntry>;
  /** Whether this server is the leader. Only the leader deletes expired requests. */
  readonly leads: () => boolean;
  /** The requests that are exempt from expiry, because their process is known to be alive. */
  readonly exemptKeys: () => ReadonlySet<ByteString>;
  readonly isStopped: () => boolean;
}

type ExpiredRequest = Readonly<Pick<LockQueueEntry, 'key' | 'renewal'>>;

/** The leader deletes lock requests that were not renewed within their TTL. */
export class LockExpiry {
  readonly #dependencies: LockExpiryDependencies;
  #isRemoving = false;
  /** True while the next check is scheduled. */
  #isScheduled = false;

  constructor(dependencies: LockExpiryDependencies) {
    this.#dependencies = dependencies;
  }

  /** Starts the checks, which continue until no request is left. Call it when one may have been added. */
  begin(): void {
    const { clock, entries, isStopped } = this.#dependencies;
    if (this.#isScheduled || isStopped() || entries().size === 0) return;
    this.#isScheduled = true;
    clock.startTimer(CHECK_INTERVAL_MS, () => this.#check());
  }

  #check(): void {
    this.#isScheduled = false;
    if (this.#dependencies.leads() && !this.#isRemoving) void this.#removeAll(this.#expired());
    this.begin();
  }

  /**
   * Returns copies of the expired requests, because renewals update the originals in place. A retried
   * deletion must compare against the revision of the renewal that expired. If it compared against a later
   * renewal, it would delete a lock that is validly held.
   */
  #expired(): readonly ExpiredRequest[] {
    const { clock, entries, exemptKeys } = this.#dependencies;
    const nowMs = clock.nowMs();
    const expired: ExpiredRequest[] = [];
    let exempt: ReadonlySet<ByteString> | undefined;
    for (const entry of entries().values()) {
      if (expired.length >= MAX_REMOVALS_PER_CHECK) break;
      if (!requestHasExpired(entry, nowMs)) continue;
      exempt ??= exemptKeys();
      if (!exempt.has(entry.key)) expired.push({ key: entry.key, renewal: entry.renewal });
    }
    return expired;
  }

  /**
   * Deletes the requests concurrently, then retries failures one by one: concurrent deletions form one batch,
   * and if it exceeds the leader's limits, it would be rejected as a whole at every check.
   */
  async #removeAll(expired: readonly ExpiredRequest[]): Promise<void> {
    this.#isRemoving = true;
    const areDone = await Promise.all(expired.map((entry) => this.#remove(entry)));
    for (const [position, entry] of expired.entries())
      if (areDone[position] !== true && !(await this.#remove(entry))) break;
    this.#isRemoving = false;
  }

  /**
   * Deletes the request unless it has been renewed. A renewal may be committed before the deletion, and the
   * holder then relies on the lock for another TTL. Resolves with false if the command failed.
   */
  #remove({ key, renewal }: ExpiredRequest): Promise<boolean> {
    return this.#dependencies.store.attempt(ifUnchanged(key, renewal, deletion(key))).then(
      () => true,
      () => false,
    );
  }
}

/** The locks of a member. It also keeps the queues of all locks, reports turns, and expires requests. */

import type { Server } from '../../../generated/server/role.ts';
import { cannotBeReplaced, ledTerm } from '../../../generated/vocabulary.ts';
import type { ByteString } from '../../store/byte-string.ts';
import type { NodeMachine } from '../node-machine.ts';
import type { SharedStore } from '../shared-store.ts';
import { allLocks } from './lock-commands.ts';
import { LockExpiry } from './lock-expiry.ts';
import { LockQueues } from './lock-queues.ts';
import { Locks, type LocksDependencies } from './locks.ts';

export interface MemberLocksDependencies extends Omit<LocksDependencies, 'turns' | 'isIrreplaceableLeader'> {
  readonly machine: NodeMachine;
  readonly store: SharedStore;
  /** Null while the server is not running. */
  readonly server: () => Server | null;
  /**
   * False before the server has started, unlike `server() === null`. Locks are restored from a snapshot at
   * that time, and their expiry checks must be scheduled.
   */
  readonly isStopped: () => boolean;
}

export class MemberLocks extends Locks {
  readonly #queues: LockQueues;
  /** A key has several callbacks if a client has reconnected, and its old connection is not yet closed. */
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

  /** @internal See `LockTurns`. For the requests of this process, and for those of clients. */
  waitForTurn(key: ByteString, onTurn: () => void): () => void {
    const callbacks = this.#waiting.get(key) ?? new Set();
    this.#waiting.set(key, callbacks.add(onTurn));
    if (this.#queues.entries.get(key)?.hasTurn) this.#reportTurn(key);
    return () => {
      if (callbacks.delete(onTurn) && callbacks.size === 0) this.#waiting.delete(key);
    };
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

/** The shared store in a process that has a replica of it, which can also be read locally and followed. */

import type { RangeReader } from '../calls/paged-follower.ts';
import { SharedStore, type SharedStoreDependencies } from '../calls/shared-store.ts';
import type { ByteString } from '../store/byte-string.ts';
import type { KeyValueMachine } from '../store/key-value-machine.ts';
import { encodeRequest } from '../store/request-encoding.ts';
import type { KeyRange, KvQuery } from '../store/requests.ts';
import type { KvResult } from '../store/results.ts';
import type { Watcher } from '../store/watch/watchers.ts';
import { HistoryCompactor, type HistoryLimits } from './history-compactor.ts';
import { attemptIn, KeyTurns } from './key-turns.ts';
import { mapsIn } from './machines/declared-maps.ts';
import type { NodeMachine } from './node-machine.ts';
import { RangeFollower, readBatch } from './range-follower.ts';

interface MemberStoreDependencies extends SharedStoreDependencies {
  /** The local replica. */
  readonly machine: Pick<NodeMachine, 'localStore' | 'watchStore' | 'handlers'>;
  /** Whether this server is the leader, which compacts the history. Default: always true. */
  readonly leads?: () => boolean;
  /** Called after this server has applied a command, like the property of that name. */
  readonly onCommand?: () => void;
}

export class MemberStore extends SharedStore {
  /** @internal Called after this server has applied a command, from any process of the cluster. */
  onCommand: () => void = () => undefined;
  /** @internal True while the local store may be older than it was before a restart. See `endReplay`. */
  isReplaying = false;
  readonly #dependencies: MemberStoreDependencies;
  readonly #localStore: KeyValueMachine;
  readonly #turns: KeyTurns;
  readonly #history: HistoryCompactor;
  readonly #followers = new Set<RangeFollower>();
  /** True for good after `stop`. A later follower is stopped at once, or its reader would hang. */
  #hasStopped = false;

  constructor(dependencies: MemberStoreDependencies) {
    super(dependencies);
    const { clock, machine, leads = () => true } = dependencies;
    this.#dependencies = dependencies;
    this.#localStore = machine.localStore;
    this.#turns = new KeyTurns(clock);
    this.#history = new HistoryCompactor({
      clock,
      localStore: machine.localStore,
      mayCompact: leads,
      compact: (revision) => this.attempt({ kind: 'compact', revision }),
    });
    machine.watchStore((command, response) => {
      this.#history.observe();
      this.onCommand();
      dependencies.onCommand?.();
      const attempt = attemptIn(command, response);
      if (attempt !== undefined) this.#turns.observe(attempt);
    });
  }

  /** @internal Runs a small query on the local store, which may be stale. */
  readLocal(query: KvQuery): KvResult {
    return this.decode(this.#localStore.query(encodeRequest(query)));
  }

  /** @internal False if the key is certainly not in the local store. */
  mayHave(key: ByteString): boolean {
    const { readable } = this.#localStore;
    return readable === undefined || readable.latest(key) !== undefined;
  }

  /** @internal The sizes of the local store. */
  get local(): Pick<
    KeyValueMachine,
    'appliedBytes' | 'storeBytes' | 'indexBytes' | 'dataBytes' | 'limitGaps' | 'writeCount'
  > {
    return this.#localStore;
  }

  /** @internal Replaces the limits at which the leader compacts the store. */
  limitHistory(limits: HistoryLimits): void {
    this.#history.limits = limits;
  }

  /** True while a change is yielding to other processes that contend for its key. */
  get isWaiting(): boolean {
    return this.#turns.isWaiting;
  }

  /** The approximate memory usage of the local store, in bytes. */
  get bytes(): number {
    return this.#localStore.storeBytes;
  }

  /** Like `bytes`, but without the history. */
  get liveBytes(): number {
    return this.bytes - this.#localStore.historyBytes;
  }

  /** The latest revision that this server has applied. */
  get revision(): number {
    return this.#localStore.watchers.through;
  }

  /**
   * The keys in `range` that were changed in the store's last `count` revisions, with one element per change.
   * Compacted changes are omitted.
   */
  latestKeys(range: KeyRange, count: number): readonly ByteString[] {
    const { watchers } = this.#localStore;
    const from = Math.max(watchers.firstWatchable, this.revision - count + 1);
    const watcher = this.watch(range, from, () => undefined);
    const batch = readBatch(watcher);
    watcher.close();
    return batch?.events.map(({ pair }) => pair.key) ?? [];
  }

  /** Lists a key range in the local store, and then reports its changes. */
  follow(range: KeyRange, reader: RangeReader): RangeFollower {
    const { clock } = this.#dependencies;
    const localStore = this.#localStore;
    const onClosed = (): void => void this.#followers.delete(follower);
    const follower = new RangeFollower({ localStore, clock, range, reader, onClosed });
    this.#followers.add(follower);
    if (!(this.isReplaying && reader.waitsForReplay)) follower.start();
    if (this.#hasStopped) follower.stop();
    return follower;
  }

  /** @internal Starts the followers that have waited for the replay of the log. */
  endReplay(): void {
    this.isReplaying = false;
    for (const follower of this.#followers) follower.start();
  }

  /** @internal Watches the local store from a revision on: see `Watchers.open`. */
  watch({ key, rangeEnd }: KeyRange, from: number, onEvents: () => void): Watcher {
    const watched = { key, rangeEnd, prevKv: false, withoutPuts: false, withoutDeletions: false };
    return this.#localStore.watchers.open(watched, from, onEvents);
  }

  /** Releases the waiting changes, and stops compacting and following. Call it when the node has stopped. */
  stop(): void {
    this.#hasStopped = true;
    this.#turns.stop();
    this.#history.stop();
    for (const follower of this.#followers) follower.stop();
  }

  /** The maps of a typed machine; none if this server does not run it. */
  mapsOf(name: string): readonly string[] {
    return mapsIn(this.#dependencies.machine.handlers, name);
  }

  /** Makes a change of a contended key wait, so that it yields to other processes. */
  protected override turnFor(command: Uint8Array): Promise<void> | undefined {
    return this.#turns.turnFor(command);
  }
}

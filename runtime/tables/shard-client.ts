/** Sends a table's requests to one shard, each guarded by the shard state that this host last saw. */

import { isBytes } from '../raft/value-kinds.ts';
import type { Abort } from '../shared/abort.ts';
import { type SharedStore, throwIfRejected } from '../shared/shared-store.ts';
import type { ByteString } from '../store/byte-string.ts';
import type { Comparison, Operation, RangeRequest } from '../store/requests.ts';
import type { KvResult, OperationResult } from '../store/results.ts';
import { changeIf, isState, readState, type StoredState, shardKeyOfRow, stateIn } from './shard-state.ts';
import { includes, type ShardRange } from './table-record.ts';
import { WriteWindow } from './write-window.ts';

export interface ShardResponse {
  readonly response: OperationResult;
  /** The key range that the shard owned when it executed the request. */
  readonly owned: ShardRange;
  readonly epoch: number;
}

export interface ShardClientOptions {
  readonly id: number;
  /** Throws NoSpaceError if a host of the shard is full. */
  readonly checkSpace: () => void;
}

/** Thrown if a shard owns the first key of a multi-key change, but not another of its keys, `shardKey`. */
export class SeparatedKeys extends Error {
  readonly shardKey: ByteString;

  constructor(shardKey: ByteString) {
    super('A shard boundary separates the keys of a change.');
    this.shardKey = shardKey;
  }
}

export class ShardClient {
  readonly id: number;
  readonly store: SharedStore;
  readonly #checkSpace: () => void;
  readonly #window = new WriteWindow();
  #state: StoredState | undefined;
  #refreshing: Promise<void> | undefined;
  #onState = () => {};

  constructor(store: SharedStore, { id, checkSpace }: ShardClientOptions = { id: 0, checkSpace: () => {} }) {
    this.id = id;
    this.store = store;
    this.#checkSpace = checkSpace;
  }

  /** Caches the shard's state. States may arrive out of order, so the one with the highest epoch wins. */
  updateState(state: StoredState | undefined): void {
    if (state !== undefined && state.handover >= (this.#state?.handover ?? 0)) this.#state = state;
    this.#onState();
  }

  /** Whether the shard owns the shard key, according to the cached state. */
  owns(shardKey: string): boolean {
    return includes(this.#state?.places ?? null, shardKey);
  }

  /** Whether the cached state reflects the migration with this number, or a later one. */
  isAfter(epoch: number): boolean {
    return (this.#state?.handover ?? 0) >= epoch;
  }

  /** Resolves with undefined if the shard does not own `shardKey`. `pageBytes` limits the response size. */
  read(
    shardKey: string,
    request: (owned: ShardRange) => RangeRequest,
    pageBytes?: number,
    abort?: Abort,
  ): Promise<ShardResponse | undefined> {
    return this.#send(shardKey, (isCurrent, owned) => {
      const success = [request(owned)];
      const query = { kind: 'txn', comparisons: [isCurrent], success, failure: [readState] } as const;
      return pageBytes === undefined
        ? this.store.read(query, abort)
        : this.store.readPage(query, pageBytes, abort);
    });
  }

  /**
   * Applies the operation exactly once, if this shard owns all its keys. Resolves with undefined if it does
   * not own `shardKey`. Rejects with SeparatedKeys if it owns that key but not all the others, and with
   * NoSpaceError if the operation may store a value and a host of the shard is full.
   *
   * The same transaction checks that the shard's key range still equals the cached one. So no row is written
   * outside the range, even if the shard is split concurrently.
   */
  change(shardKey: string, operation: Operation, abort?: Abort): Promise<ShardResponse | undefined> {
    const rows = rowsIn(operation);
    const bytes = rows.reduce(
      (sum, { key, value }) => sum + key.length + (isBytes(value) ? value.length : 0),
      0,
    );
    const change = async (isCurrent: Comparison, owned: ShardRange) => {
      // Check when the change is sent, because a host may have filled up while it waited in the window.
      if (hasPut(operation)) this.#checkSpace();
      const check = { kind: 'txn', comparisons: [isCurrent], success: [], failure: [readState] } as const;
      const outside = rows.map(({ key }) => shardKeyOfRow(key)).find((each) => !includes(owned, each));
      if (outside === undefined) return await this.store.change({ ...check, success: [operation] }, abort);
      // The cached range may be stale: a merge may have extended it. Check before rejecting the change.
      const response = await this.store.read(check, abort);
      if (response.kind === 'txn' && response.succeeded) throw new SeparatedKeys(outside);
      return response;
    };
    return this.#window.run(bytes, () => this.#send(shardKey, change));
  }

  /** Resolves with the revision of the change, or with undefined if the shard has left this epoch. */
  async changeInEpoch(epoch: number, operation: Operation): Promise<number | undefined> {
    const state = this.#state;
    if (state?.handover !== epoch) return undefined;
    const { succeeded, revision } = await changeIf(this.store, [isState(state)], [operation]);
    return succeeded ? revision : undefined;
  }

  /**
   * Sends a request guarded by the cached state. If the guard fails, the response carries the current state,
   * and the request is retried with it. Resolves with undefined if the shard's current range does not include
   * `shardKey`.
   */
  async #send(
    shardKey: string,
    send: (isCurrent: Comparison, owned: ShardRange) => Promise<KvResult>,
  ): Promise<ShardResponse | undefined> {
    let isFresh = false;
    for (;;) {
      const state = this.#state;
      if (state?.places != null && includes(state.places, shardKey)) {
        const response = await send(isState(state), state.places);
        throwIfRejected(response);
        const [first] = response.kind === 'txn' ? response.answers : [];
        if (response.kind === 'txn' && response.succeeded)
          return { response: first as OperationResult, owned: state.places, epoch: state.handover };
        this.updateState(stateIn(first));
      } else if (isFresh) return undefined;
      else await this.#refreshState();
      isFresh = true;
    }
  }

  /**
   * Reads the shard's state. Concurrent callers share one read, and resume early if `updateState` is called
   * before it completes, for example by the watch on the local replica.
   */
  #refreshState(): Promise<void> {
    this.#refreshing ??= new Promise<void>((resolve, reject) => {
      this.#onState = resolve;
      this.store.read(readState).then((response) => this.updateState(stateIn(response)), reject);
    }).finally(() => {
      this.#refreshing = undefined;
    });
    return this.#refreshing;
  }
}

function hasPut(operation: Operation): boolean {
  if (operation.kind !== 'txn') return operation.kind === 'put';
  return operation.success.some(hasPut) || operation.failure.some(hasPut);
}

/** All rows that the operation compares or changes. */
function rowsIn(operation: Operation): readonly { readonly key: ByteString; readonly value?: unknown }[] {
  if (operation.kind !== 'txn') return [operation];
  return [...operation.comparisons, ...[...operation.success, ...operation.failure].flatMap(rowsIn)];
}

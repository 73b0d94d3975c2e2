/**
 * Decides which writes fit into the store. Claiming or finishing a job adds a few bytes before it frees many,
 * so a reserve above the quota is kept for such writes. Only the decision enters the log, as a refusal.
 */

import { atLeast } from '../base/option-checks.ts';
import type { ByteString } from '../store/byte-string.ts';
import type { KeyValueMachine, SpaceLimits } from '../store/key-value-machine.ts';
import { KEY_BYTES, VERSION_BYTES } from '../store/key-value-store.ts';

/** The first value allocates 32 KiB, so a store cannot keep to less. */
export const quotaBytesRange = atLeast(40 * 1024);

const MAX_RESERVE_BYTES = 32 * 1024 * 1024;
/** A write that adds more than this is new data, whatever it looks like. */
const MAX_RESERVED_WRITE_BYTES = 4096;

/** Values of awkward sizes leave almost this share of their chunks unused, however often they are moved. */
const GAP_SHARE = 1 / 4;

/**
 * How much of the reserve each kind of write may fill. The more a kind resembles a producer's, the earlier it
 * is refused, so that it cannot take the room of the others.
 */
const SHARES = {
  /** Only for the writes that cross the quota. */
  newData: 1 / 8,
  addsToSmallerMap: 1 / 2,
  growsEntry: 3 / 4,
  shrinksEntry: 1,
};

/** The size of a key's value before and after a write. Undefined if the key does not exist. */
export interface Resize {
  readonly key: ByteString;
  readonly before: number | undefined;
  readonly after: number | undefined;
}

const sizeOf = (key: ByteString, valueBytes: number | undefined) =>
  valueBytes === undefined ? 0 : KEY_BYTES + VERSION_BYTES + key.length + valueBytes;

export const growthOf = (resizes: readonly Resize[]): number =>
  resizes.reduce((sum, { key, before, after }) => sum + sizeOf(key, after) - sizeOf(key, before), 0);

export class StoreQuota {
  /** The growth that this member has admitted and not yet applied. A burst would overrun the reserve. */
  pendingBytes = 0;
  readonly #store: KeyValueMachine;
  readonly #limits: SpaceLimits;

  constructor(store: KeyValueMachine, limits: SpaceLimits = { bytes: Infinity, indexBytes: Infinity }) {
    this.#store = store;
    this.#limits = limits;
  }

  /** Neither the history nor the gaps between values count: deleting keys must make room at once. */
  get isFull(): boolean {
    const { dataBytes, historyBytes, indexBytes } = this.#store;
    const limits = this.#limits;
    return dataBytes >= limits.bytes || indexBytes - historyBytes >= limits.indexBytes;
  }

  /** The `dataBytes` at which the store is full. Many small entries fill the heap before the quota. */
  get bytes(): number {
    const { dataBytes, historyBytes, indexBytes } = this.#store;
    const heapShare = (indexBytes - historyBytes) / this.#limits.indexBytes;
    // A few entries say nothing about the ratio of keys to values.
    return heapShare < 0.5
      ? this.#limits.bytes
      : Math.min(this.#limits.bytes, Math.floor(dataBytes / heapShare));
  }

  /** Call after each command. Closing gaps copies values, so it waits until they exceed the quota. */
  limitGaps(): void {
    const store = this.#store;
    if (store.storeBytes - store.historyBytes > this.#limits.bytes) store.limitGaps(GAP_SHARE);
  }

  /** `isInSmallerMap` says that a new key is not in the map that producers have filled. */
  admits(resizes: readonly Resize[], isFull: boolean, isInSmallerMap: (key: ByteString) => boolean): boolean {
    const bytes = growthOf(resizes);
    if (bytes <= 0 || (!isFull && this.#fits(bytes, SHARES.newData))) return true;
    if (bytes > MAX_RESERVED_WRITE_BYTES) return false;
    if (resizes.some((resize) => growthOf([resize]) < 0)) return this.#fits(bytes, SHARES.shrinksEntry);
    const added = resizes.filter(({ before, after }) => before === undefined && after !== undefined);
    if (added.length === 0) return this.#fits(bytes, SHARES.growsEntry);
    return added.every(({ key }) => isInSmallerMap(key)) && this.#fits(bytes, SHARES.addsToSmallerMap);
  }

  #fits(bytes: number, share: number): boolean {
    const { bytesInUse, historyBytes, indexBytes } = this.#store;
    const isWithin = (used: number, limit: number) =>
      used - historyBytes <= limit + share * Math.min(limit / 2, MAX_RESERVE_BYTES);
    const limits = this.#limits;
    return (
      isWithin(bytesInUse + this.pendingBytes + bytes, limits.bytes) &&
      isWithin(indexBytes, limits.indexBytes)
    );
  }
}

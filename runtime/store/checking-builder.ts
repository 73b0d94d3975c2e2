/** Replaces the StoreBuilder while a new snapshot is read back. It keeps no values, and few keys. */
import { UnreadableSnapshotError } from '../base/errors.ts';
import { type ByteString, EMPTY_KEY } from './byte-string.ts';
import { ListedRevisions } from './change-history.ts';
import { CompactedList } from './compacted-list.ts';
import { KeyValueStore } from './key-value-store.ts';
import type { Builder, ChangeList } from './store-builder.ts';
import { emptyContents } from './store-contents.ts';
import type { Bounds, Version } from './version-rules.ts';

/** What the store had when the snapshot began. */
export interface ExpectedContent {
  /** Ascending. Needed in advance, because the versions of a revision are read before its list. */
  readonly listed: readonly number[];
  /** The number of existing keys, if it is known. */
  readonly liveKeys: number | undefined;
}

/** A transaction may put a key and delete it, in either order. The third kind tells which. */
const CHANGE = { put: 1, deletion: 2, deletionAfterPut: 3 } as const;

export class CheckingBuilder implements Builder {
  readonly keepsValues = false;
  readonly #contents = emptyContents();
  readonly leases = this.#contents.leases;
  readonly #bounds: Bounds;
  readonly #expected: ExpectedContent;
  /** For each listed revision, the sum of the hashes of its versions, which does not depend on order. */
  readonly #sums: Int32Array;
  readonly #compacted = new CompactedList([]);
  #lastListed: number | undefined;
  #liveKeys = 0;
  #key = EMPTY_KEY;
  /** The revision and the lease of the current key's latest version; 0 if it has none, or is deleted. */
  #putRevision = 0;
  #lease = 0n;

  constructor(bounds: Bounds, expected: ExpectedContent) {
    this.#bounds = bounds;
    this.#expected = expected;
    this.#sums = new Int32Array(expected.listed.length);
  }

  get hasLease(): boolean {
    return this.#lease === 0n || this.leases.get(this.#lease) !== undefined;
  }

  key(key: ByteString): void {
    this.#key = key;
    this.#putRevision = 0;
  }

  version({ modRevision }: Version, lease: bigint): void {
    this.#addChange(modRevision, CHANGE.put);
    if (this.#putRevision === 0) this.#liveKeys += 1;
    this.#putRevision = modRevision;
    this.#lease = lease;
  }

  deletion(modRevision: number): void {
    this.#addChange(
      modRevision,
      modRevision === this.#putRevision ? CHANGE.deletionAfterPut : CHANGE.deletion,
    );
    this.#liveKeys -= 1;
    this.#putRevision = 0;
    this.#lease = 0n;
  }

  beginList(revision: number): ChangeList {
    this.#lastListed = revision;
    // A restore would complete an incomplete list, but lose events.
    if (revision === this.#bounds.compactRevision)
      return { add: (change) => this.#compacted.add(change), end: () => this.#compacted.isComplete };
    const puts = new Set<ByteString>();
    let sum: number | undefined;
    return {
      add: ({ key, isDeletion }) => {
        if (!isDeletion) puts.add(key);
        const deletion = puts.has(key) ? CHANGE.deletionAfterPut : CHANGE.deletion;
        sum = ((sum ?? 0) + hashOf(key, isDeletion ? deletion : CHANGE.put)) | 0;
      },
      end: () => sum !== undefined && sum === this.#sums[positionOf(revision, this.#expected.listed)],
    };
  }

  /** Returns a store without keys that needs the same snapshot format. */
  finish(): KeyValueStore {
    const { liveKeys = this.#liveKeys } = this.#expected;
    if (this.#liveKeys !== liveKeys)
      throw new UnreadableSnapshotError(`it has ${this.#liveKeys} keys, but the store had ${liveKeys}`);
    const listed = new ListedRevisions(this.#lastListed === undefined ? [] : [this.#lastListed]);
    return new KeyValueStore({ ...this.#contents, ...this.#bounds, listed });
  }

  #addChange(revision: number, kind: number): void {
    const at = positionOf(revision, this.#expected.listed);
    if (at < 0) return;
    if (revision === this.#bounds.compactRevision) this.#compacted.unlisted.add(this.#key);
    else this.#sums[at] = (this.#sums[at] as number) + hashOf(this.#key, kind);
  }
}

/** Returns -1 if the revision is not listed. Building a Map of a million revisions would block the server. */
function positionOf(revision: number, listed: readonly number[]): number {
  for (let low = 0, high = listed.length; low < high; ) {
    const middle = (low + high) >>> 1;
    if (listed[middle] === revision) return middle;
    if ((listed[middle] as number) < revision) low = middle + 1;
    else high = middle;
  }
  return -1;
}

function hashOf(key: ByteString, kind: number): number {
  let hash = Math.imul(kind, 0x9e37_79b1);
  for (let at = 0; at < key.length; at++) {
    hash = Math.imul(hash ^ key.charCodeAt(at), 0x85eb_ca6b);
    // Without this, the differences between similar keys could cancel out in a sum.
    hash ^= hash >>> 15;
  }
  return hash;
}

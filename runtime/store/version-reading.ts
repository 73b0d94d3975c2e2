/** Looks up the versions of a key by revision. */
import type { KeyRecord, KeyVersion } from './key-record.ts';
import type { OlderVersions } from './older-versions.ts';
import type { ReadView } from './store-holds.ts';

/** The version at a revision; undefined if the key did not exist then. */
export function versionAt(older: OlderVersions, record: KeyRecord, revision: number): KeyVersion | undefined {
  const found = record.modRevision <= revision ? record : older.read(older.lastUpTo(record, revision));
  return found === undefined || found.version === 0 ? undefined : found;
}

/** The version that was put at exactly this revision; undefined if it has been compacted. */
export function putAt(older: OlderVersions, record: KeyRecord, revision: number): KeyVersion | undefined {
  if (record.modRevision === revision && record.version > 0) return record;
  // A transaction may put a key and then delete it.
  for (let row = older.lastUpTo(record, revision); ; row = older.before(row)) {
    const version = older.read(row);
    if (version?.modRevision !== revision) return undefined;
    if (version.version > 0) return version;
  }
}

/**
 * Iterates over the readable versions of a key, oldest first: the version at the compacted revision, unless
 * it is a tombstone, and all later ones. The store may change meanwhile, provided that `readView` is pinned.
 */
export class VisibleVersions {
  readonly #older: OlderVersions;
  readonly #record: KeyRecord;
  readonly #readView: ReadView;
  /** The row of the last version that was read; undefined before the first one. */
  #row: number | undefined;
  /** A stack of later rows, newest first. The search for the next version starts at the top. */
  readonly #path: number[] = [];
  #isAtEnd = false;

  constructor(older: OlderVersions, record: KeyRecord, readView: ReadView) {
    this.#older = older;
    this.#record = record;
    this.#readView = readView;
  }

  /** Returns undefined after the last version. A version is valid until the store changes. */
  next(): KeyVersion | undefined {
    if (this.#isAtEnd) return undefined;
    const version = this.#row === undefined ? this.#first() : this.#after(this.#row);
    return version === undefined || version.modRevision > this.#readView.revision ? undefined : version;
  }

  #first(): KeyVersion | undefined {
    const { compactRevision } = this.#readView;
    const record = this.#record;
    if (record.modRevision <= compactRevision) {
      this.#isAtEnd = true;
      return record.version === 0 ? undefined : record;
    }
    this.#row = this.#older.lastUpTo(record, compactRevision);
    const compacted = this.#older.read(this.#row);
    return compacted === undefined || compacted.version === 0 ? this.#after(this.#row) : compacted;
  }

  #after(row: number): KeyVersion | undefined {
    const path = this.#path;
    if (path.length === 0 && this.#record.older > row) path.push(this.#record.older);
    let next = path.at(-1);
    this.#isAtEnd = next === undefined;
    if (next === undefined) return this.#record;
    for (;;) {
      const before = this.#older.skipBack(next, row);
      if (before <= row) break;
      path.push(before);
      next = before;
    }
    this.#row = path.pop();
    return this.#older.read(next);
  }
}

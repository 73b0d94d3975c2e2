/** The contents of a store: empty, or from a snapshot. */
import { ChangeHistory, ListedRevisions } from './change-history.ts';
import { KeyRecords } from './key-record.ts';
import { LeaseTable } from './lease-table.ts';
import { OlderVersions } from './older-versions.ts';
import { OrderedKeys } from './ordered-keys.ts';
import { ValueArena } from './value-arena.ts';

export interface StoreContents {
  /** Increases by one with each command that changes a key; 1 for a new store. */
  revision: number;
  /** The revision of the last compaction; -1 if there was none. */
  compactRevision: number;
  versionCount: number;
  keyBytes: number;
  /** The memory of the keys in `deleted`, each with its deletion. */
  deletedKeyBytes: number;
  readonly records: KeyRecords;
  readonly live: OrderedKeys;
  /** Deleted keys that still have versions. */
  readonly deleted: OrderedKeys;
  readonly changes: ChangeHistory;
  readonly listed: ListedRevisions;
  /**
   * False if changes of the compacted revision may be missing, because the snapshot did not list that
   * revision, or only a part of it.
   */
  readonly hasCompactedChanges: boolean;
  readonly older: OlderVersions;
  readonly arena: ValueArena;
  readonly leases: LeaseTable;
}

export function emptyContents(): StoreContents {
  const records = new KeyRecords();
  const older = new OlderVersions();
  return {
    revision: 1,
    compactRevision: -1,
    versionCount: 0,
    keyBytes: 0,
    deletedKeyBytes: 0,
    records,
    live: new OrderedKeys(),
    deleted: new OrderedKeys(),
    changes: new ChangeHistory(),
    listed: new ListedRevisions(),
    hasCompactedChanges: true,
    older,
    arena: new ValueArena(records, older),
    leases: new LeaseTable(),
  };
}

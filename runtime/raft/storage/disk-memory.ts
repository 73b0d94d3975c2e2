/**
 * What this server remembers about its peers' disks, to detect a peer that was wiped or rolled back. Such a
 * peer has forgotten votes or acknowledged entries, and must not rejoin under its old id.
 */

import {
  type DiskDescription,
  type DiskLoss,
  lossOf,
  type RememberedDisk,
  rememberDisk,
  withAcknowledged,
} from '../../../generated/disk-vocabulary.ts';
import { membersOf } from '../../../generated/vocabulary.ts';
import { NO_INDEX, NO_TERM } from '../empty-log.ts';
import type { NodeStatus } from '../node-status.ts';

/** The status of the local node, or null while it is not running. */
type Progress = Pick<
  NodeStatus,
  'commitIndex' | 'configuration' | 'committedConfiguration' | 'followers'
> | null;

export class DiskMemory {
  readonly #disks: Map<string, RememberedDisk>;

  constructor(disks: Readonly<Record<string, RememberedDisk>>) {
    this.#disks = new Map(Object.entries(disks));
  }

  /** Forgets the peer's disk. Returns false if it was not known. */
  forget(id: string): boolean {
    return this.#disks.delete(id);
  }

  /**
   * Records a disk of which only the id is known, unless it is recorded. Returns false if nothing changed.
   */
  recordId(id: string, diskId: string): boolean {
    if (this.#disks.get(id)?.diskId === diskId) return false;
    this.#disks.set(id, {
      diskId,
      start: '',
      startCount: 0,
      currentTerm: NO_TERM,
      heldIndex: NO_INDEX,
    });
    return true;
  }

  get content(): Readonly<Record<string, RememberedDisk>> {
    return Object.fromEntries(this.#disks);
  }

  /** Returns the kind of data loss on the peer's disk, or null if there is none or the disk is unknown. */
  lossOf(id: string, disk: DiskDescription, progress: Progress): DiskLoss | null {
    const known = this.#latest(id, progress);
    return known === null ? null : lossOf(disk, known);
  }

  /** Like `lossOf`, but also records the state of the disk if no data was lost. */
  checkAndRecord(id: string, disk: DiskDescription, progress: Progress): DiskLoss | null {
    const loss = this.lossOf(id, disk, progress);
    if (loss === null) this.#disks.set(id, rememberDisk(disk, this.#latest(id, progress)));
    return loss;
  }

  /**
   * Call this when the connection to a peer is lost. A leader then resets its progress for that peer, so the
   * acknowledged index is recorded here first. A peer that is no longer a member is forgotten, because it may
   * be added again with another disk. Returns false if nothing changed.
   */
  noticeLost(id: string, progress: Progress): boolean {
    const before = this.#disks.get(id);
    const latest = this.#latest(id, progress);
    if (before === undefined || latest === null || progress === null) return false;
    // Check the uncommitted configuration too: its members may already have voted.
    const configurations = [progress.committedConfiguration, progress.configuration];
    const members: readonly string[] = configurations.flatMap(membersOf);
    if (members.length > 0 && !members.includes(id)) return this.forget(id);
    this.#disks.set(id, latest);
    return latest !== before;
  }

  /**
   * The record of the peer's disk. On a leader, it includes the committed entries that the peer acknowledged.
   */
  #latest(id: string, progress: Progress): RememberedDisk | null {
    const known = this.#disks.get(id) ?? null;
    const matchIndex = progress?.followers[id]?.matchIndex;
    if (known === null || progress === null || matchIndex === undefined) return known;
    return withAcknowledged(known, matchIndex, progress.commitIndex);
  }
}

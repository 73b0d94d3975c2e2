/** Keeps the memory and the disk space of one replica proportional to its live data. */

import type { CompactionLimits } from '../../generated/vocabulary.ts';
import type { RaftNode } from '../member/raft-node.ts';
import type { Clock } from '../raft/clock/clock.ts';
import type { NodeStatus } from '../raft/node-status.ts';
import { defaultCompactionLimits } from '../raft/raft-node-options.ts';
import { ScanHolds } from './scan-holds.ts';

/**
 * The limits of a shard's group. It keeps no entries that a snapshot covers, because a number of entries does
 * not bound their size. Instead, the leader postpones its snapshot while a follower lags.
 *
 * An explicit `maxBytes` exempts the shard from the host's ReplayBudget. That budget is a fixed time, so it
 * would write a growing table again and again. ReplicaSpace decides instead, with `maxBytes` as a cap.
 */
export const shardCompactionLimits: Partial<CompactionLimits> = {
  keptEntries: 0,
  maxBytes: defaultCompactionLimits.maxBytes,
};

/** The approximate heap usage of a log entry. Its command is read from the disk when it is needed. */
const ENTRY_BYTES = 400;
/** Less history is not worth freeing. */
const MIN_HISTORY_BYTES = 32 * 1024;
/** The share of the live data that the history may take, and the log too while memory is tight. */
const HISTORY_SHARE = 1 / 16;
/** Gaps above this share are closed. Values of awkward sizes leave more, however often they are moved. */
const UNUSED_SHARE = 1 / 8;
/** A smaller log is not worth a snapshot. */
const MIN_LOG_BYTES = 256 * 1024;
/**
 * A snapshot is due when the log has this share of the live data. Replaying the log is several times slower
 * than loading a snapshot, so a replica that has gone idle, and has time to spare, keeps less. The share must
 * be well below 1, or a shard that only gets new rows never reaches it: its data grows as fast as its log.
 */
const LOG_SHARE = { busy: 1 / 4, idle: 1 / 8 };
/**
 * A busy shard is about to be split if it has this share of `partBytes`, and its log has mostly new rows. The
 * split would soon make a snapshot obsolete, so the log may take a larger share until then.
 */
const BEFORE_SPLIT = { fill: 3 / 4, logShare: 1 / 2 };
/** Replaying an entry, however small, takes about as long as loading this many bytes of a snapshot. */
const REPLAYED_ENTRY_BYTES = 4096;
/** Fewer entries are replayed in a fraction of a second. */
const MIN_LOG_ENTRIES = 4096;
/**
 * The log may grow to this multiple of the live data for a lagging follower, and during a migration, whose
 * end makes a snapshot of both its shards obsolete.
 */
const MAX_LOG_FACTOR = 2;
/** The number of calls of `freeGarbage` without a command after which the replica counts as idle. */
const IDLE_ROUNDS = 3;
/** After so many calls without a command, the remaining gaps cannot be closed. */
const GAP_ROUNDS = 10;
/** A snapshot that has not appeared after this many calls has failed, and is requested again. */
const SNAPSHOT_ROUNDS = 30;

export interface ReplicaUsage {
  /** The rows. */
  readonly dataBytes: number;
  /** The rows with the log, the history and the gaps between values. */
  readonly totalBytes: number;
  /** The part of the store that is on the JavaScript heap: everything except the values. */
  readonly indexBytes: number;
  /** `indexBytes` with the log. */
  readonly heapBytes: number;
}

/** What the table's record says about the shard. */
export interface ShardOutlook {
  /** Whether it is the source or the target of a migration. */
  readonly isMigrating: boolean;
  readonly partBytes: number;
}

/** The counters of a replica at the time of a snapshot. */
interface SnapshotMark {
  readonly index: number;
  readonly commands: number;
  readonly appliedBytes: number;
  readonly storeBytes: number;
  readonly dataBytes: number;
}

export class ReplicaSpace {
  readonly #node: RaftNode;
  readonly #holds: ScanHolds;
  readonly #outlook: () => ShardOutlook;
  /** The latest durable snapshot. */
  #snapshot: SnapshotMark;
  /** The snapshot that is being written, and for how many rounds it is still awaited. */
  #requested: { readonly mark: SnapshotMark; rounds: number } | null = null;
  /** The number of commands that were applied since the start. */
  #commands = 0;
  #idleRounds = 0;

  constructor(
    node: RaftNode,
    clock: Pick<Clock, 'nowMs'>,
    onCommand: () => void,
    outlook: () => ShardOutlook,
  ) {
    const store = node.sharedStore;
    this.#node = node;
    this.#outlook = outlook;
    this.#holds = new ScanHolds(store, clock);
    // What has been replayed by now is part of the log, or it would grow with every restart.
    this.#snapshot = { ...this.#markAt(node.status().snapshotIndex), appliedBytes: 0 };
    store.limitHistory({
      maxBytes: (liveBytes) => Math.max(MIN_HISTORY_BYTES, liveBytes * HISTORY_SHARE),
      heldRevision: () => this.#holds.lowestRevision(),
    });
    store.onCommand = () => {
      this.#commands += 1;
      this.#idleRounds = 0;
      onCommand();
    };
  }

  /** Null once the node has stopped. */
  get usage(): ReplicaUsage | null {
    if (!this.#node.isRunning) return null;
    const { dataBytes, storeBytes, indexBytes } = this.#node.sharedStore.local;
    const logBytes = this.#logHeapBytes;
    return { dataBytes, totalBytes: storeBytes + logBytes, indexBytes, heapBytes: indexBytes + logBytes };
  }

  get isScanned(): boolean {
    return Number.isFinite(this.#holds.lowestRevision());
  }

  /** The size of the snapshot that is being written; 0 if there is none. */
  get snapshotBytes(): number {
    return this.#requested?.mark.storeBytes ?? 0;
  }

  /**
   * Call about once a second. It does not wake a quiesced group unless there is something to free. `isTight`
   * says that the host has no memory to spare for lagging followers and for scans.
   */
  freeGarbage(maySnapshot: boolean, isTight: boolean): void {
    if (!this.#node.isRunning) return;
    const status = this.#node.status();
    this.#idleRounds += 1;
    this.#holds.isTight = isTight;
    if (status.leaderId === status.id) this.#holds.deleteExpired();
    if (this.#idleRounds <= GAP_ROUNDS) this.#node.sharedStore.local.limitGaps(UNUSED_SHARE);
    this.#followSnapshots(status);
    if (!maySnapshot || this.#requested !== null || !this.#isSnapshotDue(status, isTight)) return;
    this.#requested = { mark: this.#markAt(status.lastApplied), rounds: SNAPSHOT_ROUNDS };
    this.#node.trigger({ type: 'CompactionRequested' });
  }

  get #logHeapBytes(): number {
    return (this.#commands - this.#snapshot.commands) * ENTRY_BYTES;
  }

  #isSnapshotDue(status: NodeStatus, isTight: boolean): boolean {
    const { liveBytes, bytes, local } = this.#node.sharedStore;
    if (status.lastApplied === status.snapshotIndex) return false;
    // The majority must be able to write, even if a follower has to start again from a newer snapshot.
    if (isTight && this.#logHeapBytes > local.dataBytes * HISTORY_SHARE) return true;
    const followers = Object.values(status.followers);
    // A new snapshot would restart the transfer of the present one.
    if (followers.some(({ progress }) => progress.startsWith('snapshot.taking'))) return false;
    const hasLaggard = followers.some(({ nextIndex }) => nextIndex <= status.lastApplied);
    const logBytes = local.appliedBytes - this.#snapshot.appliedBytes;
    const share = hasLaggard ? MAX_LOG_FACTOR : this.#logShare(logBytes);
    const limit = Math.max(MIN_LOG_BYTES, liveBytes * share);
    // Deletions add little to the log, but leave their rows in the last snapshot.
    const hasShrunk = this.#snapshot.storeBytes > MIN_LOG_BYTES + 2 * bytes;
    // This caps the replay after a restart if the entries are many and small.
    const maxEntries = Math.max(MIN_LOG_ENTRIES, liveBytes / REPLAYED_ENTRY_BYTES);
    const isSlowToReplay = !hasLaggard && status.lastApplied - status.snapshotIndex > maxEntries;
    return logBytes > limit || hasShrunk || isSlowToReplay;
  }

  #logShare(logBytes: number): number {
    const { isMigrating, partBytes } = this.#outlook();
    if (isMigrating) return MAX_LOG_FACTOR;
    if (this.#idleRounds >= IDLE_ROUNDS) return LOG_SHARE.idle;
    const { dataBytes } = this.#node.sharedStore.local;
    const isGrowing = dataBytes - this.#snapshot.dataBytes > logBytes / 2;
    return isGrowing && dataBytes > partBytes * BEFORE_SPLIT.fill ? BEFORE_SPLIT.logShare : LOG_SHARE.busy;
  }

  #followSnapshots({ snapshotIndex }: NodeStatus): void {
    const requested = this.#requested;
    const isNew = snapshotIndex > this.#snapshot.index;
    // The node also receives snapshots from the leader, and takes some by its own limits.
    if (isNew)
      this.#snapshot = requested?.mark.index === snapshotIndex ? requested.mark : this.#markAt(snapshotIndex);
    if (requested === null) return;
    requested.rounds -= 1;
    if (isNew || requested.rounds === 0) this.#requested = null;
  }

  #markAt(index: number): SnapshotMark {
    const { appliedBytes, storeBytes, dataBytes } = this.#node.sharedStore.local;
    return { index, commands: this.#commands, appliedBytes, storeBytes, dataBytes };
  }
}

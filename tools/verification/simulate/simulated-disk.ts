/** The disk of a server. A crash loses what is not durable. */

import type {
  LogEntry,
  LogIndex,
  LogPosition,
  NodeId,
  SnapshotMetadata,
  Term,
} from '../../../generated/vocabulary.ts';
import { MemoryLog } from '../../../runtime/raft/storage/memory-log.ts';
import { readChunk, type WholeSnapshot } from '../../../runtime/raft/storage/memory-snapshot.ts';
import type { DiskImage, LogStart, SaveBatch } from '../../../runtime/raft/storage/storage.ts';
import type { DiskView } from '../../../spec/properties/cluster-view.ts';
import type { SeededRandom } from '../../lib/seeded-random.ts';
import { DiskIdentity } from './disk-identity.ts';
import type { BasicPlan } from './plan.ts';
import type { World } from './world.ts';

/** The smallest unit that a crash keeps or loses: the term and vote, the start of the log, or one entry. */
type Record = NonNullable<SaveBatch['termAndVote']> | LogStart | LogEntry;

const nowhere: LogPosition = { index: 0 as LogIndex, term: 0 as Term };

/** A copy of everything that is durable, as a backup has it. */
export interface DiskCopy {
  readonly image: DiskImage;
  readonly whole: WholeSnapshot | null;
  readonly identity: DiskIdentity;
}

/** A new disk without any content. */
export const emptyDisk = (world: World<BasicPlan>): DiskCopy => new SimulatedDisk(world, 'new').copy();

export class SimulatedDisk implements DiskView {
  identity: DiskIdentity;
  currentTerm = 0 as Term;
  votedFor: NodeId | null = null;
  /** No write ends before this tick. */
  stalledUntilTick = 0;
  /** Until this tick, the disk has no room for a snapshot, or for more than `reserve` entries. */
  fullUntilTick = 0;
  /** The number of entries that still fit on the full disk. */
  reserve = 0;
  /** True if recovery finds corruption. The server then never starts again. */
  isDamaged = false;
  /** True if the server restarted with an empty disk, or with an old backup. Its peers must reject it. */
  isReplaced = false;
  /** If true, the next write fails. */
  syncFails = false;
  /** Counts the changes of the durable content. */
  changes = 0;
  readonly #world: World<BasicPlan>;
  readonly #random: SeededRandom;
  #underWay: Record[] = [];
  #whole: WholeSnapshot | null = null;
  /** The snapshot that is being committed. */
  #committing: WholeSnapshot | null = null;
  #held = MemoryLog.of({ log: [], snapshot: null });
  #start = nowhere;

  constructor(world: World<BasicPlan>, name: string) {
    this.#world = world;
    this.#random = world.random.fork(`disk/${name}`);
    this.identity = DiskIdentity.draw(this.#random.fork('identity'));
  }

  /** True if the disk is neither corrupted nor replaced, so that the cluster can rely on it. */
  get isWhole(): boolean {
    return !this.isDamaged && !this.isReplaced;
  }

  get log(): readonly LogEntry[] {
    return this.#held.entries;
  }

  get logStart(): LogPosition {
    return this.#start;
  }

  get snapshot(): SnapshotMetadata | null {
    return this.#whole?.metadata ?? null;
  }

  /** Replaces the disk by an empty one. */
  empty(): void {
    this.#hold({ currentTerm: 0 as Term, votedFor: null, snapshot: null, log: [] });
    this.identity = DiskIdentity.draw(this.#random.fork(`identity/${this.changes}`));
    this.isReplaced = false;
  }

  copy(): DiskCopy {
    const { currentTerm, votedFor, snapshot } = this;
    const image = { currentTerm, votedFor, snapshot, log: this.log.slice() };
    return { image, whole: this.#whole, identity: this.identity.copy() };
  }

  /** Replaces the content by that of a copy. */
  restore({ image, whole, identity }: DiskCopy): void {
    this.#whole = whole;
    this.#hold(image);
    this.identity = identity.copy();
  }

  readSnapshot(offset: number, maxBytes: number): Uint8Array {
    return readChunk(this.#whole, offset, maxBytes);
  }

  /** Called after a crash. Any prefix of the current write may remain. */
  loseUnsynced(): void {
    this.changes += 1;
    const { lostWrites } = this.#world.plan.faultRates;
    const keptCount = lostWrites === 'any' ? this.#random.between(0, this.#underWay.length) : 0;
    this.#keep(lostWrites === 'none' ? this.#underWay.length : keptCount);
    if (this.#committing !== null)
      this.endCommit(lostWrites === 'none' || (lostWrites === 'any' && this.#random.chance(0.5)));
    this.#held.settle(this.snapshot);
    this.#noticeStart(this.snapshot);
  }

  order({ termAndVote, logStart, entries }: SaveBatch): void {
    if (termAndVote !== null) this.#underWay.push(termAndVote);
    if (logStart !== null) this.#underWay.push(logStart);
    for (const order of entries) this.#underWay.push(...order);
  }

  /** Makes everything that was written durable. */
  sync(): void {
    this.#keep(this.#underWay.length);
  }

  beginCommit(snapshot: WholeSnapshot): void {
    const present = this.snapshot?.lastIncludedIndex ?? 0;
    const { lastIncludedIndex } = snapshot.metadata;
    if (lastIncludedIndex <= present)
      this.#world.fail(
        'storage',
        null,
        `A snapshot up to ${lastIncludedIndex} was committed after ${present}.`,
      );
    this.#committing = snapshot;
  }

  /** Ends the commit of a snapshot. If it succeeded, the snapshot is durable and replaces the last one. */
  endCommit(succeeded: boolean): void {
    this.changes += 1;
    if (succeeded) this.#whole = this.#committing;
    this.#committing = null;
  }

  get hasRoom(): boolean {
    return this.#world.timeline.tick >= this.fullUntilTick;
  }

  /** The latency of the next write, in ticks. */
  latency(): number {
    const { plan, healed, timeline } = this.#world;
    const usual = healed ? 0 : this.#random.between(0, plan.faultRates.mostWriteTicks);
    return Math.max(0, this.stalledUntilTick - timeline.tick) + usual;
  }

  /** Returns whether the write fits, and reserves the space for it. */
  takeRoom({ logStart, entries }: SaveBatch): boolean {
    if (this.hasRoom) return true;
    const count = entries.reduce((sum, order) => sum + order.length, 0);
    if (count === 0 && logStart?.keepsRest !== false) return true;
    this.reserve -= count;
    return this.reserve >= 0;
  }

  /** Returns the error of the write that begins now, or null. */
  takeFailure(): string | null {
    if (!this.syncFails) return null;
    this.syncFails = false;
    return 'fsync failed.';
  }

  #hold({ currentTerm, votedFor, snapshot, log }: DiskImage): void {
    this.changes += 1;
    this.currentTerm = currentTerm;
    this.votedFor = votedFor;
    if (snapshot === null) this.#whole = null;
    this.#held = MemoryLog.of({ log, snapshot });
    this.#start = nowhere;
    this.#noticeStart(snapshot);
  }

  /**
   * If the log begins directly after the snapshot, takes the log start from the snapshot's last index and
   * term.
   */
  #noticeStart(snapshot: SnapshotMetadata | null): void {
    if (snapshot === null || this.#held.before !== snapshot.lastIncludedIndex) return;
    this.#start = { index: snapshot.lastIncludedIndex, term: snapshot.lastIncludedTerm };
  }

  #keep(count: number): void {
    this.changes += 1;
    for (let index = 0; index < count; index += 1) this.#put(this.#underWay[index] as Record);
    this.#underWay = [];
  }

  #begin(start: LogStart): void {
    if (start.index > (this.snapshot?.lastIncludedIndex ?? 0))
      this.#world.fail(
        'storage',
        null,
        `The log would begin after ${start.index}, which no snapshot covers.`,
      );
    this.#held.begin(start);
    if (this.#held.before === start.index) this.#start = { index: start.index, term: start.term };
  }

  #put(record: Record): void {
    if ('currentTerm' in record) {
      this.currentTerm = record.currentTerm;
      this.votedFor = record.votedFor;
      return;
    }
    try {
      if ('keepsRest' in record) this.#begin(record);
      else this.#held.put(record);
    } catch (cause) {
      this.#world.fail('storage', null, cause instanceof Error ? cause.message : String(cause));
    }
  }
}

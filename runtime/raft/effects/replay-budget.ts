/**
 * Requests snapshots so that a restart has little to replay. The core counts entries and bytes, but only the
 * runtime knows how long they take, and which servers restart together.
 */

import type { CompactionRequested, ServerState } from '../../../generated/vocabulary.ts';
import type { Clock } from '../clock/clock.ts';
import type { RaftNodeSettings } from '../raft-node-options.ts';
import { SNAPSHOT_BYTE_MS, type SnapshotCoordinator } from './snapshot-coordinator.ts';

/** The servers of one log need no snapshot while they would restore and replay in this time together. */
const BUDGET_MS = 750;
/** The share of the time that snapshots may take. It bounds the loss of throughput under full load. */
const MAX_TIME_SHARE = 1 / 6;
/** The work that snapshots may do for each millisecond of replay that is added while they are written. */
const HURRY_FACTOR = 4;
/** Several times the cost of an empty snapshot, with its file and its syncs. */
const MIN_SAVED_MS = 10;

/** The servers that share a log: all groups of a host, or a single node. */
class ReplayBudget {
  /** The servers whose snapshots this budget requests. */
  readonly members = new Set<ReplayCost>();
  /** The servers that are writing a snapshot that may be hurried. */
  readonly writers = new Set<ReplayCost>();
  readonly #clock: Clock;
  #uncheckedMs = 0;
  #pausedUntilMs = Number.NEGATIVE_INFINITY;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  add(replayMs: number): void {
    // A snapshot that the commands outrun would leave a long log behind it, however early it has begun.
    // The writers share the work, or else a hundred of them would hold up the host's heartbeats.
    for (const writer of this.writers) writer.hurry((HURRY_FACTOR * replayMs) / this.writers.size);
    this.#uncheckedMs += replayMs;
    if (this.#uncheckedMs >= MIN_SAVED_MS) this.check();
  }

  charge(beganMs: number, costMs: number): void {
    this.#pausedUntilMs = Math.max(this.#pausedUntilMs, beganMs) + costMs / MAX_TIME_SHARE;
  }

  /** Compacts the member that saves the most, even an idle one, which would otherwise hold the budget. */
  check(): void {
    this.#uncheckedMs = 0;
    if (this.#clock.nowMs() < this.#pausedUntilMs) return;
    let totalMs = 0;
    let best: ReplayCost | undefined;
    for (const member of this.members) {
      if (member.isBusy) return;
      if (!member.isWorthSnapshot) continue;
      totalMs += member.snapshotMs + member.replayMs;
      if (member.replayMs > (best?.replayMs ?? 0)) best = member;
    }
    if (totalMs >= BUDGET_MS) best?.compact();
  }
}

const budgets = new WeakMap<object, ReplayBudget>();

export interface ReplayCostDependencies {
  readonly server: ServerState;
  readonly settings: Pick<RaftNodeSettings, 'storage' | 'transport' | 'clock' | 'limitsReplay'>;
  readonly recovery: { readonly isDone: boolean };
  readonly machine: { readonly replayMs: number };
  readonly snapshots: Pick<SnapshotCoordinator, 'costMs' | 'hurry'>;
  /** False while a snapshot could preserve a replay that a later entry shows to be wrong. */
  readonly mayCompact: () => boolean;
  /** Delivers an event to the core. */
  readonly onEvent: (event: CompactionRequested) => void;
}

/** One server's part of the budget. */
export class ReplayCost {
  /** The estimated time to replay the entries after the latest snapshot, or after the one being written. */
  replayMs = 0;
  readonly #dependencies: ReplayCostDependencies;
  readonly #budget: ReplayBudget;
  /** The machine's `replayMs` at the last step. */
  #countedMs = 0;
  #coveredIndex = 0;
  /** Null unless a snapshot is being written. */
  #writingSinceMs: number | null = null;
  #isReplaying = false;
  /**
   * Whether this or the next snapshot was triggered, as those of shards are. Unhurried, they fall behind
   * while a table is loaded, and the shared log grows to the size of the table.
   */
  #isTriggered = false;

  constructor(dependencies: ReplayCostDependencies) {
    const { storage, clock } = dependencies.settings;
    const log = storage.sharedLog ?? storage;
    this.#dependencies = dependencies;
    this.#budget = budgets.get(log) ?? new ReplayBudget(clock);
    budgets.set(log, this.#budget);
    if (dependencies.settings.limitsReplay) this.#budget.members.add(this);
  }

  /**
   * True while no other snapshot should begin: it would delay a restart, or compete with a large snapshot.
   * One after the other, large snapshots need less disk space, and a crash loses only one of them.
   */
  get isBusy(): boolean {
    return this.#isReplaying || (this.#writingSinceMs !== null && this.snapshotMs > MIN_SAVED_MS);
  }

  /** The estimated time to write a snapshot, or to restore one. That of the last start was not timed. */
  get snapshotMs(): number {
    const { server, snapshots } = this.#dependencies;
    return Math.max(snapshots.costMs, (server.snapshot?.bytes ?? 0) * SNAPSHOT_BYTE_MS);
  }

  get isWorthSnapshot(): boolean {
    const { server, recovery, mayCompact } = this.#dependencies;
    // A snapshot must save what it costs, so that snapshots are never more work than the commands.
    if (this.replayMs < MIN_SAVED_MS || this.replayMs < this.snapshotMs) return false;
    if (server.takingSnapshot !== null || server.incomingSnapshot !== null) return false;
    return recovery.isDone && !this.#followerNeedsLog() && mayCompact();
  }

  /** Call this after each step, before the state machine continues. */
  observe(): void {
    const { server, machine, recovery, settings } = this.#dependencies;
    const addedMs = machine.replayMs - this.#countedMs;
    const wasReplaying = this.#isReplaying;
    const coveredIndex = server.takingSnapshot ?? server.snapshot?.lastIncludedIndex ?? 0;
    // Like the core, this also starts again if the snapshot then fails, so that it is not retried at once.
    this.replayMs = coveredIndex > this.#coveredIndex ? 0 : this.replayMs + addedMs;
    this.#coveredIndex = coveredIndex;
    this.#countedMs = machine.replayMs;
    this.#isReplaying = !recovery.isDone && server.lastApplied < server.applyingIndex;
    if (server.takingSnapshot !== null) {
      this.#writingSinceMs ??= settings.clock.nowMs();
      // A program's own limits may make snapshots due all the time. Hurried, they would crowd out commands.
      if (settings.limitsReplay || this.#isTriggered) this.#budget.writers.add(this);
    } else if (this.#writingSinceMs !== null) this.#endSnapshot(this.#writingSinceMs);
    // Snapshots that were hurried by a replay would delay the restart.
    if (addedMs > 0 && !wasReplaying) this.#budget.add(addedMs);
    // No further command may come to trigger the check that had to wait.
    if (wasReplaying && !this.#isReplaying) this.#budget.check();
  }

  #endSnapshot(beganMs: number): void {
    this.#writingSinceMs = null;
    this.#isTriggered = false;
    this.#budget.writers.delete(this);
    if (this.#budget.members.has(this)) this.#budget.charge(beganMs, this.#dependencies.snapshots.costMs);
    this.#budget.check();
  }

  /** Deferred, because this may be called during a step of another group. */
  compact(): void {
    const { settings, onEvent } = this.#dependencies;
    settings.clock.defer(() => this.isWorthSnapshot && onEvent({ type: 'CompactionRequested' }));
  }

  noteTrigger(): void {
    this.#isTriggered = true;
  }

  hurry(workMs: number): void {
    this.#dependencies.snapshots.hurry(workMs);
  }

  stop(): void {
    this.#budget.members.delete(this);
    this.#budget.writers.delete(this);
  }

  /**
   * A follower that is catching up would lose the entries that it needs next. It would get the new snapshot
   * instead, and under load fall behind the following one meanwhile, without end.
   */
  #followerNeedsLog(): boolean {
    const { server, settings } = this.#dependencies;
    const dropped = server.lastApplied - server.compactionLimits.keptEntries;
    return [...server.followers].some(
      ([id, { nextIndex }]) => nextIndex <= dropped && settings.transport.isReachable(id),
    );
  }
}

/**
 * Decides when a machine on disk is saved. A save changes the files, so it waits for the followers and
 * backups that read them, for as long as they advance.
 */

import {
  type CompactionRequested,
  entryAt,
  followerNeedsThisLeader,
  type NodeId,
  type SaveStageChanged,
  type ServerState,
  type SnapshotMetadata,
  snapshotIndex,
  snapshotIsPossible,
  weightOf,
} from '../../../generated/vocabulary.ts';
import { defined } from '../../base/assert.ts';
import { SnapshotRefusedError } from '../../base/errors.ts';
import type { RaftNodeSettings } from '../raft-node-options.ts';
import type { SnapshotSource } from '../state-machine.ts';
import { SaveStages } from './save-stages.ts';
import type { SnapshotCoordinator } from './snapshot-coordinator.ts';

/** The share of `maxUnsavedBytes` at which a save is due. */
const DUE_SHARE = 1 / 8;
/** A short command can change much, so the time of applying counts too. */
const BYTES_PER_MS = 64 * 1024;
/** A reader that has not advanced for this long has stalled. */
const MAX_STALL_MS = 20_000;
/** It gets longer for what it has read: a follower verifies all that in the end, and it would be wasted. */
const PATIENCE_BYTES_PER_MS = 10_000;
const RETRY_MS = 1000;
const POLL_MS = 20;
const CHUNK_BYTES = 256 * 1024;

/** A follower or a backup that reads the files. */
interface Reader {
  /** The snapshot that it reads covers this entry. A backup waits until there is one. */
  readonly index: number;
  offset: number;
  advancedMs: number;
  /** The fewest entries that a follower has lacked since it has installed the snapshot. */
  lag?: number;
}

interface SaveScheduleDependencies {
  readonly server: ServerState;
  readonly settings: Pick<
    RaftNodeSettings,
    'id' | 'storage' | 'transport' | 'clock' | 'timers' | 'onProblem'
  >;
  readonly machine: { readonly replayMs: number };
  readonly jobs: { readonly isRunning: boolean };
  readonly snapshots: Pick<SnapshotCoordinator, 'isTaking' | 'read'>;
  /** Delivers an event to the core. */
  readonly onEvent: (event: CompactionRequested | SaveStageChanged) => void;
}

export class SaveSchedule {
  readonly #dependencies: SaveScheduleDependencies;
  readonly #stages: SaveStages;
  readonly #backups = new Set<Reader>();
  /** Each outlasts a lost connection or a restart of its follower, after which the transfer may go on. */
  readonly #transfers = new Map<NodeId, Reader>();
  /** The entries after the snapshot and up to `index` have `bytes`. `replayMs` is that of the snapshot. */
  #unsaved = { snapshotIndex: 0, index: 0, bytes: 0, replayMs: 0 };
  /** The share of `maxUnsavedBytes` at which a save that still waits is reported next. */
  #reportedShare = 1;
  /** A save that fails, as on a full disk, is not repeated before this time. */
  #retryAtMs = Number.NEGATIVE_INFINITY;

  constructor(dependencies: SaveScheduleDependencies) {
    this.#dependencies = dependencies;
    this.#stages = new SaveStages(dependencies.server, dependencies.settings);
    defined(dependencies.settings.storage.machineFiles).hasRun = true;
  }

  get isPinned(): boolean {
    return this.#readers().some((reader) => !this.#hasStalled(reader));
  }

  /** The machine is saved at the end of a snapshot, and must still have the state of its index then. */
  get holdsCommands(): boolean {
    return this.#dependencies.snapshots.isTaking;
  }

  /** Call this after each step. */
  observe(): void {
    const { server, settings, onEvent } = this.#dependencies;
    const share = this.#unsavedShare();
    // A full snapshot doubles the space, and each start would restore it again.
    const isFull = server.snapshot !== null && settings.storage.thinBytes === undefined;
    const isAwaited = this.#backups.size > 0 && [...this.#backups].some((backup) => !this.#isCovered(backup));
    const isDue = (share >= DUE_SHARE || isFull || isAwaited) && snapshotIsPossible(server);
    const work = {
      commandBytes: this.#unsaved.bytes,
      // Less work does not count, because some of the cost of a save is fixed.
      bytes: Math.max(share, DUE_SHARE) * defined(settings.storage.machineFiles).maxUnsavedBytes,
      isForBackupBesideJob: isAwaited && this.#dependencies.jobs.isRunning,
    };
    this.#endTransfers(isDue && this.#stages.willBeLong(work));
    this.#watchTransfers(isDue);
    const isWanted = isDue && settings.clock.nowMs() >= this.#retryAtMs;
    const isDelayed = isWanted && this.isPinned;
    const stage = this.#stages.advance(isWanted && !isDelayed, work);
    // The step for this event calls `observe` again.
    if (stage !== server.saveStage) return onEvent({ type: 'SaveStageChanged', stage });
    if (isDelayed) return this.#reportDelay(share);
    if (!this.#stages.mayBegin) return;
    if (this.#readers().length > 0) this.#dropReaders();
    this.#retryAtMs = settings.clock.nowMs() + RETRY_MS;
    onEvent({ type: 'CompactionRequested' });
  }

  /** Saves all that is applied, and opens the saved state for a backup. `throwIfEnded` can end the wait. */
  async pin(throwIfEnded: () => void) {
    const { server, settings } = this.#dependencies;
    // Registered before the save, because under load the next one would begin in the same step as it ends.
    const backup = { index: server.lastApplied, offset: 0, advancedMs: Number.POSITIVE_INFINITY };
    this.#backups.add(backup);
    try {
      this.observe();
      while (server.takingSnapshot !== null || !this.#isCovered(backup)) {
        if (server.takingSnapshot === null && settings.clock.nowMs() < this.#retryAtMs)
          throw new SnapshotRefusedError(
            `Cannot back up ${settings.id}: it has failed to save its state machine. Check its disk, or use ` +
              'another member.',
          );
        await new Promise<void>((next) => settings.clock.startTimer(POLL_MS, next));
        throwIfEnded();
      }
    } catch (cause) {
      this.#backups.delete(backup);
      throw cause;
    }
    return this.#open(backup);
  }

  #open(backup: Reader): { snapshot: SnapshotMetadata; source: SnapshotSource } {
    const { server, snapshots } = this.#dependencies;
    const snapshot = defined(server.snapshot);
    backup.advancedMs = this.#idleMs();
    const next = () => {
      if (backup.offset === snapshot.bytes) return null;
      const chunk = snapshots.read(snapshot, backup.offset, CHUNK_BYTES);
      if (chunk === null)
        throw new SnapshotRefusedError(
          'Cannot finish the backup: the server has stopped, has received the files of its leader, or has saved ' +
            'its own because the backup had stalled. Check the destination, and try again.',
        );
      backup.offset += chunk.length;
      backup.advancedMs = this.#idleMs();
      return chunk;
    };
    return { snapshot, source: { next, close: () => void this.#backups.delete(backup) } };
  }

  #isCovered({ index }: Reader): boolean {
    return index <= snapshotIndex(this.#dependencies.server);
  }

  #unsavedShare(): number {
    const { server, settings, machine } = this.#dependencies;
    const index = snapshotIndex(server);
    if (index !== this.#unsaved.snapshotIndex) {
      this.#unsaved = { snapshotIndex: index, index, bytes: 0, replayMs: machine.replayMs };
      this.#retryAtMs = Number.NEGATIVE_INFINITY;
      this.#reportedShare = 1;
      this.#transfers.clear();
      this.#stages.noteSaved();
    }
    const unsaved = this.#unsaved;
    for (; unsaved.index < server.lastApplied; unsaved.index += 1)
      unsaved.bytes += weightOf(defined(entryAt(server, unsaved.index + 1)));
    const work = Math.max(unsaved.bytes, (machine.replayMs - unsaved.replayMs) * BYTES_PER_MS);
    return work / defined(settings.storage.machineFiles).maxUnsavedBytes;
  }

  #readers(): Reader[] {
    return [...this.#transfers.values(), ...[...this.#backups].filter((backup) => this.#isCovered(backup))];
  }

  /**
   * A transfer ends when the follower has installed the files. A long save changes the leader, so for such a
   * save it lasts while the follower gains on the log, until it has caught up.
   */
  #endTransfers(willBeLong: boolean): void {
    const { server } = this.#dependencies;
    for (const [id, reader] of this.#transfers) {
      const matchIndex = server.followers.get(id)?.matchIndex ?? reader.index;
      if (matchIndex < reader.index) continue;
      const lag = server.lastApplied - matchIndex;
      if (!willBeLong || !followerNeedsThisLeader(server, id)) this.#transfers.delete(id);
      else if (lag < (reader.lag ?? Number.POSITIVE_INFINITY))
        this.#transfers.set(id, { ...reader, lag, advancedMs: this.#idleMs() });
    }
  }

  /**
   * A follower that begins again has advanced only once it is further than before. Otherwise followers that
   * reject the files would prevent all saves. While no save is due, it can be given another chance.
   */
  #watchTransfers(isDue: boolean): void {
    const { server, settings } = this.#dependencies;
    for (const { id, snapshotIndex: index, snapshotOffset: offset } of server.followers.values()) {
      if (index === 0 || !settings.transport.isReachable(id)) continue;
      const knownOffset = this.#transfers.get(id)?.offset ?? -1;
      if (offset > knownOffset || (!isDue && offset > 0 && offset < knownOffset))
        this.#transfers.set(id, { index, offset, advancedMs: this.#idleMs() });
    }
  }

  #hasStalled({ offset, advancedMs }: Reader): boolean {
    return this.#idleMs() - advancedMs >= MAX_STALL_MS + offset / PATIENCE_BYTES_PER_MS;
  }

  /** The time without that of the state machine, during which no reader can advance. */
  #idleMs(): number {
    const { settings, machine } = this.#dependencies;
    return settings.clock.nowMs() - machine.replayMs;
  }

  #reportDelay(share: number): void {
    if (share < this.#reportedShare) return;
    this.#reportedShare = 2 * share;
    const [follower] = this.#transfers.keys();
    const detail =
      `The state machine is not saved while ${follower ?? 'a backup'} reads its files, and its unsaved work is ` +
      `${Math.floor(100 * share)}% of maxUnsavedBytes. The log grows, and writes will wait longer for the ` +
      'next save. Watch the free memory and disk space, or write less meanwhile.';
    this.#dependencies.settings.onProblem({ kind: 'saveDelayed', peer: null, detail });
  }

  #dropReaders(): void {
    const [follower] = this.#transfers.keys();
    const what = follower === undefined ? 'A backup has failed' : `The transfer to ${follower} begins again`;
    const detail =
      `${what}, because it has made no progress, and the state machine had to be saved. Check the disk that ` +
      'it writes to, and the link.';
    for (const reader of this.#readers()) this.#backups.delete(reader);
    this.#transfers.clear();
    this.#dependencies.settings.onProblem({ kind: 'snapshotRefused', peer: null, detail });
  }
}

/**
 * Decides when a machine on disk is saved. A save changes the files, so it waits for the followers and
 * backups that read them. Meanwhile commands are slowed down, or the pause of that save would have no limit.
 */

import {
  type CompactionRequested,
  entryAt,
  noFollowerReceivesSnapshot,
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
import type { SnapshotCoordinator } from './snapshot-coordinator.ts';

/** The share of `maxUnsavedBytes` at which a save is due. */
const DUE_SHARE = 1 / 8;
/** A short command can change much, so the time of applying counts too. */
const BYTES_PER_MS = 64 * 1024;
/** A reader that delays a command for this long loses its files, well before requests time out. */
const MAX_DELAY_MS = 2000;
/** So do readers that make no progress for this long while a backup waits, because no command may come. */
const MAX_STALL_MS = 20_000;
const RETRY_MS = 1000;
const POLL_MS = 20;
const CHUNK_BYTES = 256 * 1024;

const OUTRUN_ADVICE = 'If this recurs, write less meanwhile, or raise maxUnsavedBytes of onDisk().';
const STALL_ADVICE = 'It made no progress while a backup waited. Check the disk that it writes to.';

/** It waits for a snapshot that covers `index`, and then reads that. */
interface Backup {
  readonly index: number;
  offset: number;
  /** While it waits for other readers: the sum of their offsets, and since when that is unchanged. */
  blockedBy?: { readonly offsets: number; readonly sinceMs: number } | undefined;
}

interface SaveScheduleDependencies {
  readonly server: ServerState;
  readonly settings: Pick<RaftNodeSettings, 'id' | 'storage' | 'transport' | 'clock' | 'onProblem'>;
  readonly machine: { readonly replayMs: number };
  readonly snapshots: Pick<SnapshotCoordinator, 'isTaking' | 'read'>;
  /** Delivers an event to the core. */
  readonly onEvent: (event: CompactionRequested) => void;
}

export class SaveSchedule {
  readonly #dependencies: SaveScheduleDependencies;
  readonly #backups = new Set<Backup>();
  /** The entries after the snapshot and up to `index` have `bytes`. `replayMs` is that of the snapshot. */
  #unsaved = { snapshotIndex: 0, index: 0, bytes: 0, replayMs: 0 };
  /** The last entry that was waiting when commands were held back for a reader, until it is applied. */
  #delayed: { readonly index: number; readonly sinceMs: number } | null = null;
  /** A save that fails, as on a full disk, is not repeated before this time. */
  #retryAtMs = Number.NEGATIVE_INFINITY;

  constructor(dependencies: SaveScheduleDependencies) {
    this.#dependencies = dependencies;
  }

  get isPinned(): boolean {
    return this.#backups.size > 0 && [...this.#backups].some((backup) => this.#isCovered(backup));
  }

  /** The machine is saved at the end of a snapshot, and must still have the state of its index then. */
  get holdsCommands(): boolean {
    return this.#dependencies.snapshots.isTaking || this.#outrunsReaders();
  }

  /** Call this after each step. */
  observe(): void {
    const { server, settings, onEvent } = this.#dependencies;
    const isFull = server.snapshot !== null && settings.storage.thinBytes === undefined;
    // A full snapshot doubles the space, and each start would restore it again.
    const isDue = this.#unsavedShare() >= DUE_SHARE || isFull || this.#backups.size > 0;
    if (!isDue || !snapshotIsPossible(server) || settings.clock.nowMs() < this.#retryAtMs) return;
    if (this.#hasReaders()) {
      if (this.#delayMs() >= MAX_DELAY_MS) this.#dropReaders(OUTRUN_ADVICE);
      else if (this.#stallMs() >= MAX_STALL_MS) this.#dropReaders(STALL_ADVICE);
      else return;
    }
    this.#retryAtMs = settings.clock.nowMs() + RETRY_MS;
    onEvent({ type: 'CompactionRequested' });
  }

  /** Saves all that is applied, and opens the saved state for a backup. `throwIfEnded` can end the wait. */
  async pin(throwIfEnded: () => void) {
    const { server, settings } = this.#dependencies;
    // Registered before the save, because under load the next one would begin in the same step as it ends.
    const backup = { index: server.lastApplied, offset: 0 };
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

  #open(backup: Backup): { snapshot: SnapshotMetadata; source: SnapshotSource } {
    const { server, snapshots } = this.#dependencies;
    const snapshot = defined(server.snapshot);
    const next = () => {
      if (backup.offset === snapshot.bytes) return null;
      const chunk = snapshots.read(snapshot, backup.offset, CHUNK_BYTES);
      if (chunk === null)
        throw new SnapshotRefusedError(
          'Cannot finish the backup: the server has stopped, or has had to save its state machine meanwhile. ' +
            'Try again with fewer writes, a faster destination, or a higher maxUnsavedBytes.',
        );
      backup.offset += chunk.length;
      return chunk;
    };
    return { snapshot, source: { next, close: () => void this.#backups.delete(backup) } };
  }

  #isCovered({ index }: Backup): boolean {
    return index <= snapshotIndex(this.#dependencies.server);
  }

  #unsavedShare(): number {
    const { server, settings, machine } = this.#dependencies;
    const index = snapshotIndex(server);
    if (index !== this.#unsaved.snapshotIndex) {
      this.#unsaved = { snapshotIndex: index, index, bytes: 0, replayMs: machine.replayMs };
      this.#retryAtMs = Number.NEGATIVE_INFINITY;
      this.#delayed = null;
    }
    const unsaved = this.#unsaved;
    for (; unsaved.index < server.lastApplied; unsaved.index += 1)
      unsaved.bytes += weightOf(defined(entryAt(server, unsaved.index + 1)));
    const work = Math.max(unsaved.bytes, (machine.replayMs - unsaved.replayMs) * BYTES_PER_MS);
    return work / defined(settings.storage.machineFiles).maxUnsavedBytes;
  }

  #hasReaders(): boolean {
    const { server, settings } = this.#dependencies;
    if (this.isPinned) return true;
    const isSending = !noFollowerReceivesSnapshot(server);
    return [...server.followers.values()].some(({ id, snapshotIndex: sent, snapshotOffset, nextOffset }) => {
      if (sent === 0 || !settings.transport.isReachable(id)) return false;
      // The core loses its patience after half a second. A save is nearly always due, and would waste all.
      return isSending || (snapshotOffset > 0 && nextOffset < defined(server.snapshot).bytes);
    });
  }

  /** Half of the limit is free. The other half follows the progress of the foremost reader. */
  #outrunsReaders(): boolean {
    const { snapshot } = this.#dependencies.server;
    if (snapshot === null || !this.#hasReaders()) return false;
    return this.#unsavedShare() > (1 + Math.max(...this.#offsets()) / snapshot.bytes) / 2;
  }

  #offsets(): number[] {
    return [
      ...[...this.#backups].map((backup) => backup.offset),
      ...[...this.#dependencies.server.followers.values()].map(({ snapshotOffset }) => snapshotOffset),
    ];
  }

  /** For how long the oldest waiting backup has seen no reader advance. */
  #stallMs(): number {
    const backup = [...this.#backups].find((each) => !this.#isCovered(each));
    if (backup === undefined) return 0;
    const nowMs = this.#dependencies.settings.clock.nowMs();
    const offsets = this.#offsets().reduce((sum, offset) => sum + offset);
    if (backup.blockedBy?.offsets !== offsets) backup.blockedBy = { offsets, sinceMs: nowMs };
    return nowMs - backup.blockedBy.sinceMs;
  }

  #delayMs(): number {
    const { lastApplied, applyingIndex } = this.#dependencies.server;
    const nowMs = this.#dependencies.settings.clock.nowMs();
    if (lastApplied >= (this.#delayed?.index ?? 0))
      this.#delayed = this.#outrunsReaders() ? { index: applyingIndex, sinceMs: nowMs } : null;
    return nowMs - (this.#delayed?.sinceMs ?? nowMs);
  }

  #dropReaders(advice: string): void {
    const what = this.isPinned ? 'A backup has failed' : 'The transfer to a member begins again';
    const why = 'the state machine had to be saved before its files were read to the end';
    const detail = `${what}, because ${why}. ${advice}`;
    for (const backup of this.#backups) if (this.#isCovered(backup)) this.#backups.delete(backup);
    this.#dependencies.settings.onProblem({ kind: 'snapshotRefused', peer: null, detail });
  }
}

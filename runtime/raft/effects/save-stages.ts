/** Takes a save from due to done, times it, and tells the core whether it is short or long. */

import {
  lastLogIndex,
  type SaveStage,
  type ServerState,
  saveMayBegin,
  saveShouldWait,
} from '../../../generated/vocabulary.ts';
import type { RaftNodeSettings } from '../raft-node-options.ts';

/** With the transfer of leadership that follows, the pause stays below a second. */
const LONG_SAVE_MS = 600;
/**
 * A handover would end the leader's job. If that job takes the backup, the next leader's would take another,
 * and so on. So the save for a backup then counts as long only when the locks of others are at risk.
 */
const LONG_BACKUP_SAVE_MS = 3000;
/** The assumed speed for commands beyond those of the last save. */
const SAVE_BYTES_PER_MS = 100_000;
/**
 * The longest delay of a save, and the most work that it may add. Under full load no successor comes, because
 * followers that stop to save catch up only while the leader does so too. A delay then only lengthens saves.
 */
const MAX_WAIT_MS = 30_000;
const MAX_WAIT_BYTES = 4 * 1024 * 1024;
/** The delay after a long save, in which the server can take over from a leader that waits. */
const REST_MS = 2000;
/** A follower learns the commit index from one heartbeat, and reports its save at the next. */
const REPORT_HEARTBEATS = 3;

/** What a save has to write. */
export interface UnsavedWork {
  /** The size of the commands. */
  readonly commandBytes: number;
  /** Also counts the time of applying them, and the fixed cost of a save. */
  readonly bytes: number;
  readonly isForBackupBesideJob: boolean;
}

/** When a save became due, and its work then. */
type Due = { readonly atMs: number; readonly bytes: number };

type Stage =
  | { readonly name: 'idle' }
  | { readonly name: 'due'; readonly due: Due }
  | { readonly name: 'preparing'; readonly due: Due; readonly sinceMs: number; readonly index: number }
  | Saving;

interface Saving {
  readonly name: 'saving';
  readonly work: UnsavedWork;
  /** The time of the latest step. */
  seenMs: number;
  /** The time so far in which the event loop was running, and that in which it was blocked. */
  tookMs: number;
  blockedMs: number;
}

export class SaveStages {
  readonly #server: ServerState;
  readonly #settings: Pick<RaftNodeSettings, 'clock' | 'timers'>;
  #stage: Stage = { name: 'idle' };
  /** The latest save since the start: its work, and its duration. */
  #last = { commandBytes: 0, bytes: 1, tookMs: 0 };
  /** How many of the latest saves in a row have mostly blocked the event loop. */
  #blockingCount = 0;
  #restsUntilMs = Number.NEGATIVE_INFINITY;
  /** When the server last knew no leader. A new leader has no reports from before. */
  #leaderlessMs = Number.NEGATIVE_INFINITY;

  constructor(server: ServerState, settings: Pick<RaftNodeSettings, 'clock' | 'timers'>) {
    this.#server = server;
    this.#settings = settings;
  }

  get mayBegin(): boolean {
    if (this.#stage.name !== 'preparing') return false;
    if (this.#blocks) return true;
    const waitedMs = this.#settings.clock.nowMs() - this.#stage.sinceMs;
    return saveMayBegin(this.#server, this.#stage.index, waitedMs / LONG_SAVE_MS);
  }

  /** Errs towards short, because a wrong guess would change the leader, and a long save is noticed anyway. */
  willBeLong(work: UnsavedWork): boolean {
    const last = this.#last;
    const moreMs = Math.max(0, work.commandBytes - last.commandBytes) / SAVE_BYTES_PER_MS;
    return last.tookMs * Math.min(1, work.bytes / last.bytes) + moreMs >= longMsOf(work);
  }

  /** Call this when the server has a newer snapshot, before `advance`. */
  noteSaved(): void {
    if (this.#stage.name !== 'saving') return;
    const { work, seenMs, tookMs, blockedMs } = this.#timed(this.#stage);
    this.#last = { ...work, tookMs };
    this.#blockingCount = blockedMs > Math.max(tookMs, LONG_SAVE_MS / 2) ? this.#blockingCount + 1 : 0;
    if (tookMs >= LONG_SAVE_MS) this.#restsUntilMs = seenMs + REST_MS;
    this.#stage = { name: 'idle' };
  }

  /** Call this after each step. Returns the stage that the core should know. */
  advance(isDue: boolean, work: UnsavedWork): SaveStage {
    const stage = this.#next(isDue, work);
    this.#stage = stage;
    if (stage.name === 'idle' || stage.name === 'due') return 'none';
    const isLate = stage.name === 'saving' && stage.tookMs >= longMsOf(work);
    return isLate || this.willBeLong(work) ? 'long' : 'short';
  }

  #next(isDue: boolean, work: UnsavedWork): Stage {
    const [server, stage, { clock, timers }] = [this.#server, this.#stage, this.#settings];
    if (server.takingSnapshot !== null)
      return stage.name === 'saving'
        ? this.#timed(stage)
        : { name: 'saving', work, seenMs: clock.nowMs(), tookMs: 0, blockedMs: 0 };
    if (!isDue) return stage.name === 'idle' ? stage : { name: 'idle' };
    const nowMs = clock.nowMs();
    if (server.leaderId === null) this.#leaderlessMs = nowMs;
    const due = 'due' in stage ? stage.due : { atMs: nowMs, bytes: work.bytes };
    const reportedMs =
      Math.max(due.atMs, this.#leaderlessMs) + REPORT_HEARTBEATS * timers.heartbeatIntervalMs;
    const shouldWait = nowMs < this.#restsUntilMs || saveShouldWait(server, nowMs >= reportedMs);
    if (shouldWait && !this.#blocks && this.#mayWait(due, work)) return { name: 'due', due };
    return stage.name === 'preparing'
      ? stage
      : { name: 'preparing', due, sinceMs: nowMs, index: lastLogIndex(server) };
  }

  /**
   * Whether saves block the event loop. They then begin at once, because a handover could reach a blocked
   * process. A single one may have met a pause of the process instead.
   */
  get #blocks(): boolean {
    return this.#blockingCount >= 2;
  }

  /** Adds the time since the last step. A running server takes a step at each heartbeat. */
  #timed(saving: Saving): Saving {
    const { clock, timers } = this.#settings;
    const passedMs = clock.nowMs() - saving.seenMs;
    const runningMs =
      passedMs <= 3 * timers.heartbeatIntervalMs ? passedMs : Math.min(passedMs, LONG_SAVE_MS / 4);
    saving.seenMs += passedMs;
    saving.tookMs += runningMs;
    saving.blockedMs += passedMs - runningMs;
    return saving;
  }

  /** The wait must not turn a short save into a long one, even if its time grows with all the work. */
  #mayWait(due: Due, { bytes }: UnsavedWork): boolean {
    const { tookMs, bytes: lastBytes } = this.#last;
    if (tookMs < LONG_SAVE_MS && (tookMs * bytes) / lastBytes >= LONG_SAVE_MS * 0.75) return false;
    return this.#settings.clock.nowMs() - due.atMs < MAX_WAIT_MS && bytes - due.bytes < MAX_WAIT_BYTES;
  }
}

const longMsOf = (work: UnsavedWork) => (work.isForBackupBesideJob ? LONG_BACKUP_SAVE_MS : LONG_SAVE_MS);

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
/** The assumed speed for work beyond that of the last save. */
const SAVE_BYTES_PER_MS = 100_000;
/** The longest wait for a successor. It bounds the unsaved work. */
const MAX_WAIT_MS = 30_000;
/** The time between a long save and the next, in which the server can take over from a leader that waits. */
const REST_MS = 2000;
/** A follower learns the commit index from one heartbeat, and reports its save at the next. */
const REPORT_HEARTBEATS = 3;

type Stage =
  | { readonly name: 'idle' }
  | { readonly name: 'due'; readonly dueMs: number }
  | { readonly name: 'preparing'; readonly dueMs: number; readonly sinceMs: number; readonly index: number }
  | { readonly name: 'saving'; readonly sinceMs: number; readonly bytes: number };

export class SaveStages {
  readonly #server: ServerState;
  readonly #settings: Pick<RaftNodeSettings, 'clock' | 'timers'>;
  #stage: Stage = { name: 'idle' };
  /** The latest save since the start: its work, and its duration. */
  #last = { bytes: 0, tookMs: 0 };
  #restsUntilMs = Number.NEGATIVE_INFINITY;
  /** When the server last knew no leader. A new leader has no reports from before. */
  #leaderlessMs = Number.NEGATIVE_INFINITY;

  constructor(server: ServerState, settings: Pick<RaftNodeSettings, 'clock' | 'timers'>) {
    this.#server = server;
    this.#settings = settings;
  }

  get mayBegin(): boolean {
    if (this.#stage.name !== 'preparing') return false;
    const waitedMs = this.#settings.clock.nowMs() - this.#stage.sinceMs;
    return saveMayBegin(this.#server, this.#stage.index, waitedMs / LONG_SAVE_MS);
  }

  /** Whether a save of so much work is expected to be long. */
  willBeLong(bytes: number): boolean {
    const last = this.#last;
    const expectedMs =
      bytes < last.bytes
        ? (last.tookMs * bytes) / last.bytes
        : last.tookMs + (bytes - last.bytes) / SAVE_BYTES_PER_MS;
    return expectedMs >= LONG_SAVE_MS;
  }

  /** Call this when the server has a newer snapshot, before `advance`. */
  noteSaved(): void {
    if (this.#stage.name !== 'saving') return;
    const nowMs = this.#settings.clock.nowMs();
    this.#last = { bytes: this.#stage.bytes, tookMs: nowMs - this.#stage.sinceMs };
    if (this.#isLate(this.#stage)) this.#restsUntilMs = nowMs + REST_MS;
    this.#stage = { name: 'idle' };
  }

  /** Call this after each step, with the unsaved work. Returns the stage that the core should know. */
  advance(isDue: boolean, bytes: number): SaveStage {
    const stage = this.#next(isDue, bytes);
    this.#stage = stage;
    if (stage.name === 'idle' || stage.name === 'due') return 'none';
    return this.willBeLong(bytes) || (stage.name === 'saving' && this.#isLate(stage)) ? 'long' : 'short';
  }

  #next(isDue: boolean, bytes: number): Stage {
    const [server, stage, { clock, timers }] = [this.#server, this.#stage, this.#settings];
    if (server.takingSnapshot !== null)
      return stage.name === 'saving' ? stage : { name: 'saving', sinceMs: clock.nowMs(), bytes };
    if (!isDue) return stage.name === 'idle' ? stage : { name: 'idle' };
    const nowMs = clock.nowMs();
    if (server.leaderId === null) this.#leaderlessMs = nowMs;
    if (nowMs < this.#restsUntilMs) return { name: 'idle' };
    const dueMs = 'dueMs' in stage ? stage.dueMs : nowMs;
    const reportedMs = Math.max(dueMs, this.#leaderlessMs) + REPORT_HEARTBEATS * timers.heartbeatIntervalMs;
    if (nowMs - dueMs < MAX_WAIT_MS && saveShouldWait(server, nowMs >= reportedMs))
      return { name: 'due', dueMs };
    return stage.name === 'preparing'
      ? stage
      : { name: 'preparing', dueMs, sinceMs: nowMs, index: lastLogIndex(server) };
  }

  #isLate({ sinceMs }: { readonly sinceMs: number }): boolean {
    return this.#settings.clock.nowMs() - sinceMs >= LONG_SAVE_MS;
  }
}

/** The chain of changes that a leader has proposed and not yet applied. Later commands see their writes. */

import type { ByteString } from '../../store/byte-string.ts';
import { type Change, type Effect, isSameCommand, type Progress } from './change-entry.ts';
import { ChangedState, type StoredState } from './state-draft.ts';

/** A range or the size of a map takes time in proportion to the pending keys. */
const MAX_KEYS = 1024;
/** A small call can write megabytes. The limit also lets compactions of the history in between. */
const MAX_BYTES = 8 * 1024 * 1024;

export interface PendingChange extends Pick<Change, 'previous' | 'progress'>, Pick<Effect, 'writes'> {
  /** Identifies the call in its session. Undefined if it has none. */
  readonly callId: string | undefined;
  readonly bytes: number;
}

export class PendingChanges {
  /** In log order. Each is the predecessor of the next. */
  readonly #chain = new Set<PendingChange>();
  readonly #callIds = new Set<string | undefined>();
  /** The latest pending write of each key, and the change that has made it. */
  readonly #writes = new Map<ByteString, Uint8Array | undefined>();
  readonly #writers = new Map<ByteString, PendingChange>();
  /** The predecessor of the first change, and the last change. Undefined while the chain is empty. */
  #start: Change['previous'] | undefined;
  #end: Progress | undefined;
  /** Includes changes that were discarded from the chain, because their entries still take memory. */
  #bytes = 0;

  get hasRoom(): boolean {
    return this.#writes.size < MAX_KEYS && this.#bytes < MAX_BYTES;
  }

  has(callId: string): boolean {
    return this.#callIds.has(callId);
  }

  /**
   * The command that the next one follows. If another entry or a snapshot has overtaken the chain, none of
   * its changes can apply, so the next command follows the applied one.
   */
  tipAfter(applied: Progress): Progress {
    if (this.#start === undefined || this.#end === undefined) return applied;
    if (isSameCommand(this.#start, applied)) return this.#end;
    this.#discard();
    return applied;
  }

  over(applied: StoredState): StoredState {
    return new ChangedState(applied, this.#writes);
  }

  add(change: PendingChange): void {
    this.#start ??= change.previous;
    this.#end = change.progress;
    this.#bytes += change.bytes;
    this.#chain.add(change);
    this.#callIds.add(change.callId);
    for (const [key, value] of change.writes) {
      this.#writes.set(key, value);
      this.#writers.set(key, change);
    }
  }

  /** Call this when the core has responded to the change. Unless it was applied, its successors cannot be. */
  remove(change: PendingChange, applied: Progress): void {
    const { progress, callId, writes, bytes } = change;
    this.#bytes -= bytes;
    if (!this.#chain.delete(change)) return;
    const wasApplied = applied.term === progress.term && applied.count >= progress.count;
    if (!wasApplied || this.#chain.size === 0) return this.#discard();
    this.#start = progress;
    this.#callIds.delete(callId);
    for (const [key] of writes) {
      if (this.#writers.get(key) !== change) continue;
      this.#writers.delete(key);
      this.#writes.delete(key);
    }
  }

  #discard(): void {
    this.#start = undefined;
    this.#end = undefined;
    for (const each of [this.#chain, this.#callIds, this.#writes, this.#writers]) each.clear();
  }
}

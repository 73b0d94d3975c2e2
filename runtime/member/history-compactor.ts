/** Keeps the history of the shared store small. */

import type { Clock, RunningTimer } from '../raft/clock/clock.ts';
import type { KeyValueMachine } from '../store/key-value-machine.ts';

/** The number of changes at which the history is compacted. */
const MAX_CHANGES = 4096;
/** The number of recent changes that such a compaction keeps, for watchers on lagging servers. */
const KEPT_CHANGES = 1024;
const MAX_HISTORY_BYTES = 8 * 1024 * 1024;
/**
 * The pause after a compaction. Compacted versions are freed in the background, and until then they still
 * count as history and would trigger another compaction.
 */
const PAUSE_MS = 100;

export interface HistoryLimits {
  /** The size to which the history may grow. */
  maxBytes(liveBytes: number): number;
  /** The lowest revision that must stay readable. Infinity if there is none. */
  heldRevision(): number;
}

const defaultLimits: HistoryLimits = {
  // A watcher that has missed compacted changes lists all keys again. The limit grows with the live data, so
  // that listing costs no more than the writes that triggered the compaction.
  maxBytes: (liveBytes) => Math.max(MAX_HISTORY_BYTES, liveBytes),
  heldRevision: () => Number.POSITIVE_INFINITY,
};

interface HistoryCompactorDependencies {
  readonly clock: Pick<Clock, 'startTimer'>;
  readonly localStore: KeyValueMachine;
  readonly mayCompact: () => boolean;
  readonly compact: (revision: number) => Promise<unknown>;
}

/** On the leader, compacts the shared store's history when it has too many changes or too many bytes. */
export class HistoryCompactor {
  limits = defaultLimits;
  readonly #dependencies: HistoryCompactorDependencies;
  /** 'busy' from the decision to compact until the end of the pause after it. 'stopped' is final. */
  #state: 'idle' | 'busy' | 'stopped' = 'idle';
  /** The latest timer: the one that starts a compaction, or that of the pause. */
  #timer: RunningTimer | null = null;

  constructor(dependencies: HistoryCompactorDependencies) {
    this.#dependencies = dependencies;
  }

  /**
   * Schedules a compaction if one is due. Call it after each command. The compaction is proposed later,
   * because the log is still being applied.
   */
  observe(): void {
    if (this.#state !== 'idle' || this.#revisionToCompact() === null) return;
    this.#state = 'busy';
    this.#timer = this.#dependencies.clock.startTimer(0, () => void this.#compact());
  }

  stop(): void {
    this.#state = 'stopped';
    this.#timer?.cancel();
  }

  async #compact(): Promise<void> {
    const { clock, compact, localStore } = this.#dependencies;
    const revision = Math.min(this.#revisionToCompact() ?? 0, this.limits.heldRevision());
    // It fails if leadership is lost, or the node is busy or stops. The check below then triggers a retry.
    if (revision > localStore.watchers.firstWatchable) await compact(revision).catch(() => undefined);
    if (this.#state === 'stopped') return;
    // Check again after the pause. The last commands of a burst may have been applied during the compaction,
    // and no later command would then trigger a check.
    this.#timer = clock.startTimer(PAUSE_MS, () => {
      this.#state = 'idle';
      this.observe();
    });
  }

  /** The revision to compact to, or null if none is due. A history that is too large is dropped entirely. */
  #revisionToCompact(): number | null {
    const { localStore, mayCompact } = this.#dependencies;
    const { dataBytes, historyBytes, watchers } = localStore;
    const changes = watchers.through - watchers.firstWatchable;
    const isTooLarge = changes > 0 && historyBytes > this.limits.maxBytes(dataBytes);
    if (!(isTooLarge || changes >= MAX_CHANGES) || !mayCompact()) return null;
    return isTooLarge ? watchers.through : watchers.through - KEPT_CHANGES;
  }
}

/** Decides how long a compaction keeps the history for the watchers that have not read it yet. */

/** Checks are counted instead of time, so that a pause of this process does not count against a client. */
export const RETENTION_CHECK_MS = 100;
/** A client that does not read must not pin the history, and `defrag` should end within etcdctl's 5 s. */
const STALLED_CHECKS = 20;
/** A client that keeps reading has a minute. */
const MAX_CHECKS = 600;

/** What a check sees of a watcher that has yet to read the compacted history. */
export interface LaggingWatcher {
  /** The first revision whose events were not read yet. */
  readonly next: number;
  /** How many pieces of the large revision at {@link next} were read. */
  readonly pieceCount: number;
  /** True while its client is ready for events, and waits for this server to read them. */
  readonly isQueued: boolean;
}

export class HistoryRetention {
  /** The checks at which no client waited for the server, and those of them since the last progress. */
  #checks = 0;
  #stalledChecks = 0;
  /** The sums of `next` and of `pieceCount` at the last check. */
  #revisions = 0;
  #pieces = 0;

  /**
   * Counts a check, and returns whether to keep the history until the next one.
   *
   * @param isUrgent True if an operator waits for the memory. Then only the pieces of a large revision are
   *   progress. Otherwise a large revision is never stalled: network buffers hide the progress of a slow
   *   client for many seconds, and its stream may have to be reset if the response cannot be completed.
   */
  goesOn(lagging: readonly LaggingWatcher[], isUrgent: boolean): boolean {
    const revisions = lagging.reduce((sum, { next }) => sum + next, 0);
    const pieces = lagging.reduce((sum, { pieceCount }) => sum + pieceCount, 0);
    const advances = pieces !== this.#pieces || (!isUrgent && (pieces > 0 || revisions !== this.#revisions));
    [this.#revisions, this.#pieces] = [revisions, pieces];
    if (advances) this.#stalledChecks = 0;
    if (lagging.some(({ isQueued }) => isQueued)) return true;
    this.#checks += 1;
    this.#stalledChecks += 1;
    return lagging.length > 0 && this.#checks <= MAX_CHECKS && this.#stalledChecks <= STALLED_CHECKS;
  }
}

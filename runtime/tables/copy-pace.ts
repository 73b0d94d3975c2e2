/**
 * Decides how much a handover copies in each round, and when the old part stops answering. Clients wait
 * behind each round, so the rounds grow only if clients change rows about as fast as they are copied.
 */

/** The last writes are one transaction. Their number plus the changes in one must not exceed 128. */
export const MOST_WRITES = 16;
/** So few changes fit into the command with which the new part begins to answer. */
const LAST_CHANGES = 200;

/** The numbers of changes that were not copied yet. */
export interface CopyRound {
  readonly before: number;
  /** When the changes of the round were taken. */
  readonly left: number;
  /** When they were written. Clients have changed more rows meanwhile. */
  readonly after: number;
}

export class CopyPace {
  /** The most writes to the new part in the next round. */
  writes = 1;
  /** True if few changes are left, or if more rounds would not make them fewer. */
  isAtEnd = false;

  /** To be called after each round that began when all rows were read. */
  note({ before, left, after }: CopyRound): void {
    const mayGrow = left > 0 && this.writes < MOST_WRITES;
    if (after <= LAST_CHANGES || (after >= before && !mayGrow)) this.isAtEnd = true;
    else if (mayGrow && 2 * (before - after) < before - left) this.writes *= 2;
  }
}

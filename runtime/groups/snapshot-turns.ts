/**
 * Lets two groups at a time send snapshots, so that a host that comes back is not flooded. A piece that is
 * refused counts as lost, and the leader of its group sends it again.
 */

import type { InstallSnapshotRequest } from '../../generated/vocabulary.ts';
import type { Clock } from '../raft/clock/clock.ts';

const AT_A_TIME = 2;
/** A group loses its turn if its snapshot makes no progress for so long: the receiver's disk may be full. */
const PATIENCE_MS = 1000;

interface Turn {
  /** The furthest piece that the group has sent, and when it has sent it first. */
  readonly offset: number;
  readonly sentMs: number;
}

export class SnapshotTurns {
  readonly #clock: Pick<Clock, 'nowMs'>;
  /** By the number of the group. */
  readonly #turns = new Map<number, Turn>();

  constructor(clock: Pick<Clock, 'nowMs'>) {
    this.#clock = clock;
  }

  /** Whether the group may send the piece now. The last piece of a snapshot ends its turn. */
  take(group: number, { offset, done }: Pick<InstallSnapshotRequest, 'offset' | 'done'>): boolean {
    const nowMs = this.#clock.nowMs();
    const own = this.#turns.get(group);
    const isFurther = own === undefined || offset > own.offset;
    for (const [other, { sentMs }] of this.#turns)
      if (nowMs - sentMs > PATIENCE_MS && !(other === group && isFurther)) this.#turns.delete(other);
    // A group that has just lost its turn lets others go first.
    if (own === undefined ? this.#turns.size >= AT_A_TIME : !this.#turns.has(group)) return false;
    if (done) this.#turns.delete(group);
    else if (isFurther) this.#turns.set(group, { offset, sentMs: nowMs });
    return true;
  }
}

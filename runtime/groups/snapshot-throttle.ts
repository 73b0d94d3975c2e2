/**
 * Lets only two groups at a time send snapshots, so that a returning host is not flooded. A throttled chunk
 * is dropped like a lost message, and the group's leader sends it again.
 */

import type { InstallSnapshotRequest } from '../../generated/vocabulary.ts';
import type { Clock } from '../raft/clock/clock.ts';

const MAX_CONCURRENT_SNAPSHOTS = 2;
/**
 * The groups lose their slots if all their snapshots stall for this long, for example on the receiver's full
 * disk. While one makes progress, the other may only be waiting behind its chunks.
 */
const STALL_TIMEOUT_MS = 1000;

interface Slot {
  /** The highest offset that the group has sent, and when the chunk at that offset was first sent. */
  readonly offset: number;
  readonly sentMs: number;
}

export class SnapshotThrottle {
  readonly #clock: Pick<Clock, 'nowMs'>;
  /** Keyed by the hash of the group's name. */
  readonly #slots = new Map<number, Slot>();

  constructor(clock: Pick<Clock, 'nowMs'>) {
    this.#clock = clock;
  }

  /** Whether the group may send the chunk now. The last chunk of a snapshot releases its slot. */
  tryAcquire(group: number, { offset, done }: Pick<InstallSnapshotRequest, 'offset' | 'done'>): boolean {
    const nowMs = this.#clock.nowMs();
    const own = this.#slots.get(group);
    const hasProgressed = own === undefined || offset > own.offset;
    const areStalled = [...this.#slots.values()].every(({ sentMs }) => nowMs - sentMs > STALL_TIMEOUT_MS);
    if (areStalled && !(own !== undefined && hasProgressed)) this.#slots.clear();
    // A group whose slot has just expired is refused once, so that others can take the slot.
    if (own === undefined ? this.#slots.size >= MAX_CONCURRENT_SNAPSHOTS : !this.#slots.has(group))
      return false;
    if (done) this.#slots.delete(group);
    else if (hasProgressed) this.#slots.set(group, { offset, sentMs: nowMs });
    return true;
  }
}

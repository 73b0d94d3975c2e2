/**
 * The disk model of the search, with its queued writes and the messages that wait for them. The ordering is
 * that of runtime/raft/effects/ordered-effects.ts.
 */

import {
  type BootImage,
  bootBallot,
  claimedIndex,
  type EntriesSaved,
  type LogEntry,
  type LogIndex,
  type NodeId,
  type ServerMessage,
  type Term,
} from '../../../generated/vocabulary.ts';
import type { LogStart } from '../../../runtime/raft/storage/storage.ts';
import { type DiskView, survivingLog, termIn } from '../../../spec/cluster-view.ts';
import { type SnapshotWrite, withSnapshot } from '../explore/snapshot-writes.ts';

type Ballot = Pick<BootImage, 'currentTerm' | 'votedFor'>;

/** A queued write, or a message that must wait for the writes before it. */
export type Order =
  | { readonly kind: 'ballot'; readonly ballot: Ballot }
  | { readonly kind: 'entry'; readonly entry: LogEntry }
  | { readonly kind: 'logStart'; readonly start: LogStart }
  | { readonly kind: 'message'; readonly to: NodeId; readonly message: ServerMessage };

const emptyDisk: DiskView = {
  currentTerm: 0 as Term,
  votedFor: null,
  snapshot: null,
  logStart: { index: 0 as LogIndex, term: 0 as Term },
  log: [],
};

export class SearchedDisk {
  /** Immutable. */
  contents: DiskView = emptyDisk;
  orders: Order[] = [];
  /** The number of queued items in the write in progress. Later items wait for it to complete. */
  underWay = 0;
  /** A full disk takes no new entries. */
  isFull = false;
  snapshot: SnapshotWrite | null = null;

  copy(): SearchedDisk {
    const copy = new SearchedDisk();
    copy.contents = this.contents;
    copy.orders = this.orders.slice();
    copy.underWay = this.underWay;
    copy.isFull = this.isFull;
    copy.snapshot = this.snapshot;
    return copy;
  }

  get hasWork(): boolean {
    return this.orders.length > (this.isFull ? this.#waitingForSpace(this.orders).length : 0);
  }

  /** The writes that a full disk cannot complete: entries, and moves of the log start that depend on them. */
  #waitingForSpace(orders: readonly Order[]): readonly Order[] {
    const settled = settledIndex(orders);
    return orders.filter(
      (order) => order.kind === 'entry' || (order.kind === 'logStart' && order.start.index > settled),
    );
  }

  /** Starts one write for everything queued so far, unless a write is already in progress. */
  beginWrite(): void {
    if (this.underWay === 0) this.underWay = this.orders.length;
  }

  /**
   * Makes the write in progress durable, and passes the messages that waited for it to `send`. A full disk
   * keeps the entries queued and drops the messages that depend on them. Returns the event for the server, or
   * an error message if a write is invalid.
   */
  endWrite(send: (to: NodeId, message: ServerMessage) => void): EntriesSaved | string {
    const orders = this.orders.splice(0, this.underWay);
    this.underWay = 0;
    const waiting = this.isFull ? this.#waitingForSpace(orders) : [];
    const settled = settledIndex(waiting);
    this.orders = [...waiting, ...this.orders];
    for (const order of orders) {
      if (order.kind === 'message') {
        if (claimedIndex(order.message) <= settled) send(order.to, order.message);
        continue;
      }
      const refusal = waiting.includes(order) ? null : this.#persist(order);
      if (refusal !== null) return refusal;
    }
    const { log, logStart, currentTerm } = this.contents;
    if (waiting.length > 0)
      return { type: 'EntriesSaved', index: 0 as LogIndex, term: 0 as Term, currentTerm };
    const { index, term } = log[log.length - 1] ?? logStart;
    return { type: 'EntriesSaved', index, term, currentTerm };
  }

  /** Makes the completely written snapshot durable. */
  writeSnapshot(): void {
    if (this.snapshot !== null) this.contents = withSnapshot(this.contents, this.snapshot);
    this.snapshot = null;
  }

  /**
   * A power failure after the first `keptCount` queued items. Returns an error message if one of them is
   * invalid. Recovery discards entries that do not continue the snapshot. @paper §7
   */
  crash(keptCount: number, keepsSnapshot: boolean): string | null {
    let refusal: string | null = null;
    for (const order of this.orders.slice(0, keptCount))
      if (order.kind !== 'message') refusal ??= this.#persist(order);
    if (keepsSnapshot && this.snapshot?.isWhole === true && !this.isFull) this.writeSnapshot();
    this.snapshot = null;
    this.underWay = 0;
    const log = survivingLog(this.contents);
    if (log !== this.contents) this.contents = { ...this.contents, ...log };
    const ballot = bootBallot(this.contents);
    this.orders = ballot.currentTerm > this.contents.currentTerm ? [{ kind: 'ballot', ballot }] : [];
    return refusal;
  }

  #persist(order: Exclude<Order, { readonly kind: 'message' }>): string | null {
    const disk = this.contents;
    if (order.kind === 'ballot') this.contents = { ...disk, ...order.ballot };
    if (order.kind === 'entry') {
      const { entry } = order;
      const kept = disk.log.slice(0, Math.max(0, entry.index - disk.logStart.index - 1));
      this.contents = { ...disk, log: [...kept, entry] };
    }
    if (order.kind !== 'logStart') return null;
    const { index, term, keepsRest } = order.start;
    if (keepsRest && index <= disk.logStart.index) return null;
    if (keepsRest && termIn(disk, index) !== term)
      return `It orders its disk to keep the entries after ${index}@${term}, an entry that the disk does not have.`;
    const log = keepsRest ? disk.log.slice(index - disk.logStart.index) : [];
    this.contents = { ...disk, logStart: { index, term }, log };
    return null;
  }
}

/** The index up to which these writes leave the log on disk unchanged. */
function settledIndex(orders: readonly Order[]): number {
  let settled = Number.POSITIVE_INFINITY;
  for (const order of orders) {
    if (order.kind === 'entry') settled = Math.min(settled, order.entry.index - 1);
    if (order.kind === 'logStart' && !order.start.keepsRest) settled = 0;
  }
  return settled;
}

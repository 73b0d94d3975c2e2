/**
 * The disk model of the search and the explorer, with its queued writes and the messages that wait for them.
 * The ordering is that of runtime/raft/effects/ordered-effects.ts.
 */

import {
  awaitedIndex,
  bootBallot,
  claimedIndex,
  type EntriesSaved,
  type LogEntry,
  type LogIndex,
  type NodeId,
  type ServerMessage,
  type SnapshotMetadata,
  type Term,
} from '../../../generated/vocabulary.ts';
import type { QueuedEffect } from '../../../spec/lemmas/step.ts';
import { type DiskView, survivingLog, termIn } from '../../../spec/properties/cluster-view.ts';
import { type SnapshotWrite, snapshotBytes } from './snapshot-writes.ts';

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
  orders: QueuedEffect[] = [];
  /** The number of queued items in the write in progress. Later items wait for it to complete. */
  underWay = 0;
  /** A full disk takes no new entries. */
  isFull = false;
  snapshot: SnapshotWrite | null = null;

  /** The log that the latest crash left, before recovery. A server must start correctly from it. */
  logAtCrash: readonly LogEntry[] = [];

  copy(): SearchedDisk {
    const copy = new SearchedDisk();
    copy.contents = this.contents;
    copy.orders = this.orders.slice();
    copy.underWay = this.underWay;
    copy.isFull = this.isFull;
    copy.snapshot = this.snapshot;
    return copy;
  }

  /** Gives the empty disk a snapshot that ends with this configuration entry. */
  restore({ index, term, configuration }: LogEntry): void {
    const snapshot = {
      lastIncludedIndex: index,
      lastIncludedTerm: term,
      configuration,
      bytes: snapshotBytes,
    };
    this.#change({ currentTerm: term, snapshot: snapshot as SnapshotMetadata, logStart: { index, term } });
  }

  get hasWork(): boolean {
    return this.orders.length > (this.isFull ? this.#waitingForSpace(this.orders).length : 0);
  }

  /** Queues the message behind the writes that it waits for. Returns false if there are none. */
  hold(to: NodeId, message: ServerMessage): boolean {
    const areAwaited = (orders: readonly QueuedEffect[]) =>
      orders.some(({ kind }) => kind === 'ballot') || awaitedIndex(message) > settledIndex(orders);
    if (!areAwaited(this.orders)) return false;
    let position = areAwaited(this.orders.slice(this.underWay)) ? this.orders.length : this.underWay;
    while (this.orders[position]?.kind === 'message') position += 1;
    this.orders.splice(position, 0, { kind: 'message', to, message });
    return true;
  }

  /** The writes that a full disk cannot complete: entries, and moves of the log start that depend on them. */
  #waitingForSpace(orders: readonly QueuedEffect[]): readonly QueuedEffect[] {
    const settled = settledIndex(orders);
    return orders.filter(
      (order) => order.kind === 'entry' || (order.kind === 'logStart' && order.start.index > settled),
    );
  }

  /**
   * Starts the next write, unless one is in progress. Storage writes the term and the vote first, so a crash
   * can keep them and lose entries that were queued before them.
   */
  beginWrite(): void {
    if (this.underWay > 0) return;
    this.underWay = this.isFull ? this.orders.length : batchLength(this.orders);
    const batch = this.orders.slice(0, this.underWay);
    this.orders = [
      ...batch.filter(({ kind }) => kind === 'ballot'),
      ...batch.filter(({ kind }) => kind !== 'ballot'),
      ...this.orders.slice(this.underWay),
    ];
  }

  /**
   * Makes the write in progress durable, and passes the messages that waited for it to `send`. A full disk
   * keeps the entries queued and drops the messages that depend on them. Returns the event for the server, or
   * an error message if a write is invalid.
   */
  endWrite(send: (to: NodeId, message: ServerMessage) => void): EntriesSaved | string {
    // A message that was queued during this write, and before any later one, waits only for this write.
    while (this.orders[this.underWay]?.kind === 'message') this.underWay += 1;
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
    if (this.snapshot !== null) this.#change({ snapshot: this.snapshot.mark });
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
    this.logAtCrash = this.contents.log;
    const log = survivingLog(this.contents);
    if (log !== this.contents) this.#change(log);
    const ballot = bootBallot(this.contents);
    this.orders = ballot.currentTerm > this.contents.currentTerm ? [{ kind: 'ballot', ballot }] : [];
    return refusal;
  }

  #persist(order: Exclude<QueuedEffect, { readonly kind: 'message' }>): string | null {
    const disk = this.contents;
    if (order.kind === 'ballot') this.#change(order.ballot);
    if (order.kind === 'entry') {
      const { entry } = order;
      const kept = disk.log.slice(0, Math.max(0, entry.index - disk.logStart.index - 1));
      this.#change({ log: [...kept, entry] });
    }
    if (order.kind !== 'logStart') return null;
    const { index, term, keepsRest } = order.start;
    if (keepsRest && index <= disk.logStart.index) return null;
    if (keepsRest && termIn(disk, index) !== term)
      return `It orders its disk to keep the entries after ${index}@${term}, an entry that the disk does not have.`;
    const log = keepsRest ? disk.log.slice(index - disk.logStart.index) : [];
    this.#change({ logStart: { index, term }, log });
    return null;
  }

  /** With a spread, V8 would give the contents many hidden classes, which slows down the lemmas. */
  #change(changed: Partial<DiskView>): void {
    const { currentTerm, votedFor, snapshot, logStart, log } = this.contents;
    this.contents = Object.assign({ currentTerm, votedFor, snapshot, logStart, log }, changed);
  }
}

/**
 * How many of the queued items one write takes. Storage moves the log start before it appends, and only once
 * per write, so a later move begins another write.
 */
function batchLength(orders: readonly QueuedEffect[]): number {
  let hasEntries = false;
  let keepsRest: boolean | null = null;
  for (const [position, order] of orders.entries()) {
    hasEntries ||= order.kind === 'entry';
    if (order.kind !== 'logStart') continue;
    if (hasEntries || (keepsRest !== null && !(keepsRest && order.start.keepsRest))) return position;
    keepsRest = order.start.keepsRest;
  }
  return orders.length;
}

/** The index up to which these writes leave the log on disk unchanged. */
function settledIndex(orders: readonly QueuedEffect[]): number {
  let settled = Number.POSITIVE_INFINITY;
  for (const order of orders) {
    if (order.kind === 'entry') settled = Math.min(settled, order.entry.index - 1);
    if (order.kind === 'logStart' && !order.start.keepsRest) settled = 0;
  }
  return settled;
}

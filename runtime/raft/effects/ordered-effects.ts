/**
 * Executes the effects of a step in order. `send` waits for the earlier writes that the message claims;
 * `sendAhead` and `sendPiece` do not.
 */

import type { StepEffects } from '../../../generated/server/role.ts';
import type {
  Answer,
  BrokenInvariant,
  Configuration,
  EntriesSaved,
  InstallSnapshotRequest,
  LogEntry,
  LogPosition,
  NodeId,
  ServerMessage,
  SnapshotMetadata,
  Term,
} from '../../../generated/vocabulary.ts';
import { awaitedIndex, claimedIndex } from '../../../generated/vocabulary.ts';
import { assert } from '../../base/assert.ts';
import type { DiskImage, SaveBatch, Storage } from '../storage/storage.ts';
import { DiskFullError, ShortageError } from '../storage/storage-errors.ts';
import type { Transport } from '../transport/transport.ts';
import type { EntryApplier } from './entry-applier.ts';
import { type HeldSend, hasWrites, isNeededFor, type OrderedBatch, OrderedSaves } from './ordered-saves.ts';
import type { PacedSends } from './paced-sends.ts';
import type { SnapshotCoordinator } from './snapshot-coordinator.ts';

/**
 * Callbacks for effects. `onSaved`, `onDiskFull`, `onStorageFailure` and `retryLater` may run after the step
 * that emitted the effect has ended. All others run within that step.
 */
export interface EffectHandlers {
  onAnswer(answer: Answer): void;
  onHalt(brokenInvariant: BrokenInvariant): void;
  onConfiguration(configuration: Configuration): void;
  readonly startTimer: StepEffects['startTimer'];
  readonly cancelTimer: StepEffects['cancelTimer'];
  /** The message was sent without waiting for earlier writes. */
  onSentAhead(to: NodeId, message: ServerMessage): void;
  /** A term and a vote are queued for the disk (false), or all that were queued are durable (true). */
  onVoteWrite?(isDone: boolean): void;
  onWriteBegun?(): void;
  /** A write is durable; `saved` is the event for the core. */
  onSaved(saved: EntriesSaved): void;
  /** The disk has failed: no more messages may be sent. */
  onStorageFailure(cause: unknown): void;
  /** Calls `retry` once, after a delay. */
  retryLater(retry: () => void): void;
  /** The disk is full (true), or has space again and the pending entries are written (false). */
  onDiskFull(isFull: boolean): void;
}

export interface OrderedEffectsDependencies {
  readonly storage: Storage;
  readonly transport: Pick<Transport, 'send' | 'flush'> & Partial<Pick<PacedSends, 'drain'>>;
  readonly handlers: EffectHandlers;
  readonly snapshots: SnapshotCoordinator;
  readonly applier: EntryApplier;
  readonly image: DiskImage;
}

/** These keep their order. The leader takes chunks for lost if a later heartbeat gets its response first. */
const reportsOnChunks = (message: ServerMessage): boolean =>
  message.type === 'InstallSnapshotResponse' ||
  (message.type === 'AppendEntriesResponse' && !message.isExpress && Boolean(message.pieceNumber));

export class OrderedEffects implements StepEffects {
  readonly startTimer: StepEffects['startTimer'];
  readonly cancelTimer: StepEffects['cancelTimer'];
  readonly #storage: Storage;
  readonly #transport: OrderedEffectsDependencies['transport'];
  readonly #handlers: EffectHandlers;
  readonly #saves: OrderedSaves;
  readonly #snapshots: SnapshotCoordinator;
  readonly #applier: EntryApplier;
  /** Messages that wait for the write in progress, in order. Empty if there is none. */
  #held: HeldSend[] = [];
  /** The only write in progress. It stays set while the write waits to be repeated after a shortage. */
  #writing: SaveBatch | null = null;
  /** The log is durable up to here. Only an assertion uses it. */
  #durableIndex: number;
  /** The term of the last write that left no earlier entries waiting, or 0. Only that assertion uses it. */
  #durableTerm = 0;
  /** Never reset. A write that ends afterwards releases no message, and reports nothing to the core. */
  #stopped = false;
  /** Whether the core has been notified that the disk is full. Meanwhile `#retryWrites` runs periodically. */
  #isFull = false;
  /**
   * The oldest batch could not be written, because the disk is full. No entries are written until the next
   * retry, because they would leave a gap. Implies `#isFull`.
   */
  #isWaitingForSpace = false;

  constructor({ storage, transport, handlers, snapshots, applier, image }: OrderedEffectsDependencies) {
    this.#storage = storage;
    this.#transport = transport;
    this.#handlers = handlers;
    this.startTimer = handlers.startTimer;
    this.cancelTimer = handlers.cancelTimer;
    this.#snapshots = snapshots;
    this.#applier = applier;
    this.#saves = new OrderedSaves(image);
    this.#durableIndex = Math.max(image.log.at(-1)?.index ?? 0, image.snapshot?.lastIncludedIndex ?? 0);
  }

  get isWriting(): boolean {
    return this.#writing !== null || !this.#saves.isEmpty;
  }

  saveTermAndVote(currentTerm: Term, votedFor: NodeId | null): void {
    this.#saves.saveTermAndVote(currentTerm, votedFor);
    this.#handlers.onVoteWrite?.(false);
  }

  saveEntries(entries: readonly LogEntry[]): void {
    this.#saves.saveEntries(entries);
  }

  saveLogStart({ index, term }: LogPosition, keepsRest: boolean): void {
    this.#saves.saveLogStart({ index, term, keepsRest });
  }

  takeSnapshot(metadata: SnapshotMetadata): void {
    this.#snapshots.take(metadata);
  }

  savePiece(metadata: SnapshotMetadata, offset: number, data: Uint8Array): void {
    this.#snapshots.receive(metadata, offset, data);
  }

  saveSnapshot(): void {
    this.#snapshots.save();
  }

  /** The snapshot already covers the queued entries. Applying them on top of it would apply them twice. */
  restore(): void {
    this.#applier.forget();
    this.#snapshots.restore();
  }

  sendPiece(to: NodeId, request: InstallSnapshotRequest, byteCount: number): void {
    const data = this.#snapshots.read(request.snapshot, request.offset, byteCount);
    if (data !== null) this.#transport.send(to, { ...request, data });
  }

  useConfiguration(configuration: Configuration): void {
    this.#handlers.onConfiguration(configuration);
  }

  /**
   * Holds the message until what it claims is durable. Otherwise a server could grant a vote or
   * acknowledge entries, crash, and forget them: it could vote twice in a term, or lose a committed entry.
   * Most responses to AppendEntries wait for all earlier writes, to stay in order: see `awaitedIndex`.
   */
  send(to: NodeId, message: ServerMessage): void {
    if (this.#snapshots.hasBacklog && reportsOnChunks(message)) this.#sendAfterChunks(to, message);
    else if (!this.#wouldPinSnapshot(message)) this.#sendAfterWrites(to, message);
  }

  /** An express response renews the leader's patience, so with a hung disk it would never compact. */
  #wouldPinSnapshot(message: ServerMessage): boolean {
    return (
      message.type === 'AppendEntriesResponse' && message.isExpress === true && this.#snapshots.isStalled
    );
  }

  /** Otherwise the leader's window would not limit the chunks in memory, if the disk is the slower part. */
  #sendAfterChunks(to: NodeId, message: ServerMessage): void {
    this.#snapshots.afterBacklog(() => {
      if (this.#stopped) return;
      this.#sendAfterWrites(to, message);
      this.#transport.flush();
    });
  }

  #sendAfterWrites(to: NodeId, message: ServerMessage): void {
    const index = awaitedIndex(message);
    if (this.#saves.areNeededFor(index)) this.#saves.hold(to, message);
    else if (this.#writing && isNeededFor(this.#writing, index)) this.#held.push({ to, message });
    else this.#sendDurable(to, message);
  }

  /**
   * Sends without waiting for the disk, so that a leader writes and replicates in parallel. This is safe
   * because it counts itself towards a quorum only after EntriesSaved. @thesis §10.2.1
   */
  sendAhead(to: NodeId, message: ServerMessage): void {
    this.#transport.send(to, message);
    this.#handlers.onSentAhead(to, message);
  }

  apply(entries: readonly LogEntry[]): void {
    this.#applier.enqueue(entries);
  }

  answer(answer: Answer): void {
    this.#handlers.onAnswer(answer);
  }

  halt(brokenInvariant: BrokenInvariant): void {
    this.#handlers.onHalt(brokenInvariant);
  }

  took(): void {}

  /**
   * Ends a turn: flushes messages and writes all pending saves. Saves that arrive during a write are batched
   * into the next one. Only one write is in flight at a time, so a later write cannot survive a crash that
   * loses an earlier one.
   */
  flush(): void {
    if (this.#stopped) return;
    this.#transport.flush();
    // A synchronous write has ended when `#beginWrite` returns, and its EntriesSaved may have queued more.
    while (!this.#writing && !this.#stopped && !this.#isWaitingForSpace && !this.#saves.isEmpty)
      this.#beginWrite(this.#saves.next());
    if (!this.#writing && !this.#stopped && this.#isWaitingForSpace) this.#writeWithoutSpace();
    if (!this.#isFull && !this.#stopped && !this.#diskHasSpace()) this.#startWaitingForSpace();
  }

  /** Nothing is written, sent or applied afterwards. */
  stop(): void {
    this.#stopped = true;
    this.#held = [];
    this.#applier.forget();
    this.#snapshots.stop();
  }

  /** Only new entries need space, so a server with a full disk still votes and responds. @thesis §10.2.1 */
  #writeWithoutSpace(): void {
    const ordered = this.#saves.nextWithoutSpace();
    if (hasWrites(ordered.batch)) return this.#beginWrite(ordered);
    this.#release(ordered.held);
    this.#transport.flush();
  }

  #beginWrite(ordered: OrderedBatch): void {
    const isOnlyWrite = this.#writing === null || this.#writing === ordered.batch;
    assert(isOnlyWrite, 'only one write to the log is in flight');
    const { saved } = ordered;
    this.#held = ordered.held.slice();
    this.#writing = ordered.batch;
    // The write may replace entries.
    const [first] = ordered.batch.entries[0] ?? [];
    if (first !== undefined) this.#durableIndex = Math.min(this.#durableIndex, first.index - 1);
    this.#handlers.onWriteBegun?.();
    const written = this.#write(ordered);
    if (written === 'failed') return;
    if (written === undefined) return this.#endWrite(saved);
    written.then(
      () => this.#endWriteLater(saved),
      (cause: unknown) => this.#failWrite(ordered, cause),
    );
  }

  /** Returns undefined if the batch is already durable, and 'failed' after an error that it has handled. */
  #write(ordered: OrderedBatch): Promise<void> | undefined | 'failed' {
    try {
      // A queued message may still have to read entries that this write deletes.
      if (ordered.batch.logStart !== null) this.#transport.drain?.();
      return this.#storage.write(ordered.batch) ?? undefined;
    } catch (cause) {
      this.#failWrite(ordered, cause);
      return 'failed';
    }
  }

  /**
   * Two errors leave the contents intact. After ShortageError, the write is repeated, and all later writes
   * wait. After DiskFullError, the entries wait for space, while votes can still be saved. Any other error is
   * fatal, and so is DiskFullError for a batch that needs no space.
   */
  #failWrite(ordered: OrderedBatch, cause: unknown): void {
    if (!this.#stopped && cause instanceof ShortageError)
      return this.#handlers.retryLater(() => this.#repeatWrite(ordered));
    const needsRoom = ordered.batch.entries.length > 0 || ordered.batch.logStart?.keepsRest === false;
    if (this.#stopped || !needsRoom || !(cause instanceof DiskFullError)) return this.#fail(cause);
    this.#writing = null;
    // `#held` also has the messages that began to wait during the write.
    this.#saves.putBack({ ...ordered, held: this.#held });
    this.#held = [];
    this.#isWaitingForSpace = true;
    if (!this.#isFull) this.#startWaitingForSpace();
    this.flush();
  }

  /** The write has counted as in progress meanwhile, so its messages and all later writes have waited. */
  #repeatWrite(ordered: OrderedBatch): void {
    if (this.#stopped) return;
    this.#beginWrite({ ...ordered, held: this.#held });
    this.flush();
  }

  #startWaitingForSpace(): void {
    this.#isFull = true;
    this.#handlers.onDiskFull(true);
    this.#handlers.retryLater(() => this.#retryWrites());
  }

  /** Retries the pending batches, and tells the core that the disk has space only after they succeed. */
  #retryWrites(): void {
    if (this.#stopped) return;
    this.#isWaitingForSpace = false;
    this.flush();
    if (this.#isWaitingForSpace || this.#writing || !this.#diskHasSpace()) {
      return this.#handlers.retryLater(() => this.#retryWrites());
    }
    if (this.#stopped) return;
    this.#isFull = false;
    this.#handlers.onDiskFull(false);
  }

  /** Any disk error stops the node, even one that concerns an obsolete snapshot. */
  #diskHasSpace(): boolean {
    try {
      return this.#storage.hasRoom();
    } catch (cause) {
      this.#fail(cause);
      return true;
    }
  }

  #endWriteLater(saved: EntriesSaved): void {
    if (this.#stopped) return;
    this.#endWrite(saved);
    this.flush();
  }

  #endWrite(saved: EntriesSaved): void {
    // A message that claims no entry waits only for a term and a vote, so index 0 asks whether one is queued.
    if (this.#writing?.termAndVote && !this.#saves.areNeededFor(0)) this.#handlers.onVoteWrite?.(true);
    this.#writing = null;
    // A write on a full disk reports the index 0. It replaces no entries, so its term excuses no response.
    this.#durableIndex = saved.index || this.#durableIndex;
    if (saved.index > 0) this.#durableTerm = saved.currentTerm;
    // Release before `onSaved` steps the core, or else the messages of that step would overtake these. A
    // leader that gets a follower's responses out of order sends entries again that were never lost.
    const released = this.#held;
    this.#held = [];
    this.#release(released);
    this.#handlers.onSaved(saved);
    this.#transport.flush();
  }

  #release(held: readonly HeldSend[]): void {
    try {
      for (const { to, message } of held) this.#sendDurable(to, message);
    } catch (cause) {
      // No step is running, so nothing else would stop the server after a broken invariant.
      this.#fail(cause);
    }
  }

  #sendDurable(to: NodeId, message: ServerMessage): void {
    // The highest entry that the message acknowledges. Infinity stands for the whole log as it was when the
    // core sent the message. Only the order of the writes ensures that, so it is not checked here.
    const index = claimedIndex(message);
    const isDurable = index === Number.POSITIVE_INFINITY || index <= this.#durableIndex;
    // A later leader may have replaced the entries while the response waited, and shortened the log. That is
    // as safe as if the response had left before, and the network had delayed it.
    const isStale = message.term < this.#durableTerm;
    assert(isDurable || isStale, 'a message acknowledges only entries that are durable');
    this.#transport.send(to, message);
  }

  /**
   * A failed write is fatal. After a failed fsync the contents of the disk are unknown, and a retry could
   * succeed without the data. The held messages are dropped, since they would acknowledge that data.
   */
  #fail(cause: unknown): void {
    if (this.#stopped) return;
    this.stop();
    this.#handlers.onStorageFailure(cause);
  }
}

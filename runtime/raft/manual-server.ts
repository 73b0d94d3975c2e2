/**
 * The core of one server, without I/O: the caller delivers messages, completes writes and fires timers. For
 * conformance suites, and for stepping through the protocol.
 */

import type { Server, StepEffects, Timeout, TimerName } from '../../generated/server/role.ts';
import { start, step } from '../../generated/server/step.ts';
import {
  type Answer,
  type BootImage,
  type BrokenInvariant,
  bootServerState,
  type FollowerTimer,
  type InstallSnapshotRequest,
  type LeaseLimits,
  type LogEntry,
  type LogPosition,
  type NodeId,
  type ServerEvent,
  type ServerMessage,
  type SnapshotMetadata,
  simpleConfiguration,
  type Term,
} from '../../generated/vocabulary.ts';
import { atLeast, numbersAs, type TypesOf, validateOptions, withDefaults } from '../base/option-checks.ts';
import { type HeldSend, type OrderedBatch, OrderedSaves } from './effects/ordered-saves.ts';
import { NO_TERM } from './empty-log.ts';
import { MemoryLog } from './storage/memory-log.ts';
import type { DiskImage } from './storage/storage.ts';

/** By default, a new server with no members and no limits. */
export interface ManualServerOptions extends Partial<Omit<BootImage, 'id'>> {
  readonly id: string;
  /** Shorthand for a `configuration` without addresses. */
  readonly voters?: readonly string[];
}

export interface SentMessage {
  readonly from: NodeId;
  readonly to: NodeId;
  readonly message: ServerMessage;
}

/** The writes of one step, and the messages that are sent when they are durable. */
interface Write extends OrderedBatch {
  readonly held: HeldSend[];
}

const UNLIMITED = Number.MAX_SAFE_INTEGER;
const defaults: Required<Omit<BootImage, 'id' | 'configuration'>> = {
  batchLimits: { maxBatchBytes: UNLIMITED, maxBatchEntries: 65_536 },
  flowLimits: { maxInFlightMessages: UNLIMITED, maxInFlightBytes: UNLIMITED, maxUncommittedBytes: UNLIMITED },
  compactionLimits: { maxEntries: UNLIMITED, maxBytes: UNLIMITED, keptEntries: 0, pieceBytes: 1_048_576 },
  currentTerm: NO_TERM,
  votedFor: null,
  snapshot: null,
  log: [],
  priorities: [],
  leaseLimits: null,
};

const manualServerOptions: TypesOf<ManualServerOptions> = {
  id: 'text',
  voters: 'list',
  configuration: 'object',
  batchLimits: numbersAs(defaults.batchLimits),
  flowLimits: numbersAs(defaults.flowLimits),
  compactionLimits: numbersAs(defaults.compactionLimits),
  leaseLimits: {
    options: {
      minimumElectionTimeoutMs: atLeast(0),
      clockDrift: atLeast(0),
      yieldsToOperator: 'flag',
    } satisfies TypesOf<LeaseLimits>,
  },
  priorities: 'list',
  currentTerm: atLeast(0),
  votedFor: 'text',
  snapshot: 'object',
  log: 'list',
};

/** The core calls the methods of `StepEffects`; the caller uses the others. */
export class ManualServer implements StepEffects {
  /** The state of the server. Every step mutates it in place. */
  readonly server: Server;
  /** Sent messages that `takeSent` has not returned yet, oldest first. */
  sent: SentMessage[] = [];
  /** The entries passed to the state machine, in order. */
  readonly applied: LogEntry[] = [];
  /** The responses to clients and operators, in order. */
  readonly answers: Answer[] = [];
  /** The running timers: 'electionTimeout', or 'probeRetry/n2' for a timer of a follower. */
  readonly timers = new Set<string>();
  /** The transitions that the last step took, as indexes into `branches`. Excludes the follower charts. */
  branchesTaken: number[] = [];
  /** If true, entries count as applied only after `completeApply`. */
  machineLags = false;
  /** The invariant violation that stopped the server, if any. */
  brokenInvariant: BrokenInvariant | null = null;
  private readonly saves: OrderedSaves;
  private readonly writes: Write[] = [];
  private readonly diskLog: MemoryLog;
  private durable: Omit<DiskImage, 'log'>;
  private unsavedSnapshot: SnapshotMetadata | null = null;

  /** Throws InvalidOptionsError. */
  constructor(options: ManualServerOptions) {
    validateOptions('ManualServer', options, manualServerOptions);
    const { id, voters } = options;
    const configuration = simpleConfiguration((voters ?? []) as readonly NodeId[]);
    const state = bootServerState({
      ...withDefaults({ ...defaults, configuration }, options),
      id: id as NodeId,
    });
    const { currentTerm, votedFor, snapshot } = state;
    this.durable = { currentTerm, votedFor, snapshot };
    this.diskLog = MemoryLog.of(state);
    this.saves = new OrderedSaves(state);
    this.server = start(state, this);
    this.endWrites();
  }

  /** Delivers an event to the core: a message, a client request or a timeout. */
  step(event: ServerEvent | Timeout): void {
    this.branchesTaken = [];
    step(this.server, event, this);
    this.endWrites();
    if (!this.machineLags) this.completeApply();
  }

  /** Fires a timer, named as in `timers`. Has no effect if it is not running. */
  timeOut(timer: string): void {
    const [name, follower] = timer.split('/');
    this.timers.delete(timer);
    if (follower === undefined) this.step({ type: 'Timeout', timer: name as TimerName });
    else this.step({ type: 'FollowerTimeout', id: follower as NodeId, timer: name as FollowerTimer });
  }

  /** Returns the sent messages, which the caller delivers or drops. */
  takeSent(): readonly SentMessage[] {
    const taken = this.sent;
    this.sent = [];
    return taken;
  }

  /**
   * Completes the oldest write: sends the messages that waited for it and notifies the core. Returns false if
   * no write was pending.
   */
  completeWrite(): boolean {
    const write = this.writes.shift();
    if (write === undefined) return false;
    const { termAndVote, logStart, entries } = write.batch;
    if (termAndVote !== null) this.durable = { ...this.durable, ...termAndVote };
    if (logStart !== null) this.diskLog.begin(logStart);
    for (const entry of entries.flat()) this.diskLog.put(entry);
    for (const { to, message } of write.held) this.sendAhead(to, message);
    this.step(write.saved);
    return true;
  }

  /**
   * Notifies the core that all entries it has passed to `apply` are applied. Returns false if none were
   * outstanding.
   */
  completeApply(): boolean {
    const { lastApplied, applyingIndex: index } = this.server;
    if (lastApplied === index) return false;
    step(this.server, { type: 'EntriesApplied', index }, this);
    this.endWrites();
    return true;
  }

  /**
   * Completes the snapshot being taken or received, and notifies the core. Returns false if there is none.
   */
  completeSnapshot(): boolean {
    const snapshot = this.unsavedSnapshot;
    if (snapshot === null) return false;
    this.unsavedSnapshot = null;
    this.durable = { ...this.durable, snapshot };
    this.step({ type: 'SnapshotSaved', snapshot });
    return true;
  }

  /** The durable state. `new ManualServer({ id, voters, ...disk })` restarts the server after a crash. */
  get disk(): DiskImage {
    return { ...this.durable, log: this.diskLog.entries.slice() };
  }

  private endWrites(): void {
    while (!this.saves.isEmpty) {
      const ordered = this.saves.next();
      this.writes.push({ ...ordered, held: ordered.held.slice() });
    }
  }

  saveTermAndVote(currentTerm: Term, votedFor: NodeId | null): void {
    this.saves.saveTermAndVote(currentTerm, votedFor);
  }

  saveEntries(entries: readonly LogEntry[]): void {
    this.saves.saveEntries(entries);
  }

  saveLogStart({ index, term }: LogPosition, keepsRest: boolean): void {
    this.saves.saveLogStart({ index, term, keepsRest });
  }

  /** The snapshot is a single placeholder byte. */
  takeSnapshot(metadata: SnapshotMetadata): void {
    this.unsavedSnapshot = { ...metadata, bytes: 1 };
  }

  savePiece(): void {
    this.unsavedSnapshot = null;
  }

  saveSnapshot(metadata: SnapshotMetadata): void {
    this.unsavedSnapshot = metadata;
  }

  restore(): void {}

  sendPiece(to: NodeId, request: InstallSnapshotRequest, byteCount: number): void {
    this.sendAhead(to, { ...request, data: new Uint8Array(byteCount) });
  }

  useConfiguration(): void {}

  send(to: NodeId, message: ServerMessage): void {
    const last = this.writes.at(-1);
    if (!this.saves.isEmpty) this.saves.hold(to, message);
    else if (last !== undefined) last.held.push({ to, message });
    else this.sendAhead(to, message);
  }

  sendAhead(to: NodeId, message: ServerMessage): void {
    this.sent.push({ from: this.server.id, to, message });
  }

  apply(entries: readonly LogEntry[]): void {
    this.applied.push(...entries);
  }

  answer(answer: Answer): void {
    this.answers.push(answer);
  }

  halt(brokenInvariant: BrokenInvariant): void {
    this.brokenInvariant = brokenInvariant;
  }

  startTimer(...name: readonly [timer: string, follower?: NodeId]): void {
    this.timers.add(name.join('/'));
  }

  cancelTimer(...name: readonly [timer: string, follower?: NodeId]): void {
    this.timers.delete(name.join('/'));
  }

  took(...branch: readonly [branch: number] | readonly [part: 'follower', id: NodeId, branch: number]): void {
    if (branch.length === 1) this.branchesTaken.push(branch[0]);
  }
}

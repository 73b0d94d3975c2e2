/**
 * Applies committed entries in time slices, so that the server can handle votes and heartbeats in between.
 */

import type { EntriesApplied, LogEntry } from '../../../generated/vocabulary.ts';
import { assert, defined } from '../../base/assert.ts';
import {
  CommandFailedError,
  RaftError,
  ReplayDivergedError,
  UnusableAnswerError,
} from '../../base/errors.ts';
import { SharedBuffer } from '../../base/shared-buffer.ts';
import { kindOf } from '../../base/value-kinds.ts';
import type { Clock } from '../clock/clock.ts';
import { NO_INDEX } from '../empty-log.ts';
import { decodeVersion, raisesVersion, type VersionedMachine } from '../machine-version.ts';
import { isSlicedWork, type SlicedWork, type StateMachine } from '../state-machine.ts';
import { ShortageError } from '../storage/storage-errors.ts';
import { quietly } from './guarded-snapshots.ts';
import { type MachineResult, toResult, unawaited } from './machine-result.ts';
import type { MachineWatch } from './machine-watch.ts';
import { shouldReadClock, TurnBudget } from './turn-budget.ts';

export interface EntryApplierDependencies {
  readonly stateMachine: StateMachine & VersionedMachine;
  readonly clock: Clock;
  readonly watch: MachineWatch;
  /** Whether any client is waiting for a response. */
  readonly isAwaited: () => boolean;
  /** True while no further command may begin. A later step ends that. Default: never. */
  readonly isHeld?: () => boolean;
  /** Delivers the event to the core, ahead of any other event. */
  readonly onApplied: (event: EntriesApplied) => void;
  /**
   * Stops the node without applying the entry on which the state machine threw. `cause` is a
   * CommandFailedError, an OutdatedProgramError, a ReplayDivergedError, or an error of the storage.
   */
  readonly onFailure: (cause: unknown) => void;
}

const noResult = new Uint8Array(0);
/** What a replay costs beyond applying: it reads, verifies and decodes the log at startup, and on use. */
const READ_ENTRY_MS = 0.003;
const READ_BYTE_MS = 0.000_003;
/** The pause after a command could not be read from disk, for lack of file descriptors or memory. */
const SHORTAGE_PAUSE_MS = 100;

export class EntryApplier {
  /** The estimated time to replay all entries that were applied since the start. */
  replayMs = 0;
  readonly #dependencies: EntryApplierDependencies;
  readonly #budget: TurnBudget;
  /**
   * The queued batches, in the order of their `apply` effects. The first `#appliedOfFirst` entries of the
   * first batch have been applied.
   */
  #waiting: (readonly LogEntry[])[] = [];
  #appliedOfFirst = 0;
  /** The work for the next entry, if its command is applied in slices. */
  #work: SlicedWork | null = null;
  /** True from the first slice of `#work` until it ends. The state machine then has partial effects. */
  #workHasBegun = false;
  /** True during a slice. A command may call back into the node, which must not start another one. */
  #isApplying = false;
  /** Whether the current slice has called the state machine. */
  #hasRunCommand = false;
  /** True while `#next` is pending. Only that starts the next slice, so other tasks get their turn. */
  #isScheduled = false;
  /**
   * The results of the last slice, one for each entry up to `#lastIndex`. The core responds to the clients
   * when it receives EntriesApplied, which must therefore precede the next slice.
   */
  #results: MachineResult[] = [];
  /** The last entry that was applied here, or 0. Only grows, and skips the entries of a snapshot. */
  #lastIndex = NO_INDEX;
  /** Set while `pin` holds the entries back. */
  #onPinned: (() => void) | null = null;
  readonly #next = () => {
    this.#isScheduled = false;
    this.#budget.begin();
    this.advance();
  };

  constructor(dependencies: EntryApplierDependencies) {
    this.#dependencies = dependencies;
    this.#budget = new TurnBudget(dependencies.clock);
  }

  /** True while a command is partly applied. No other call may reach the state machine meanwhile. */
  get isMidCommand(): boolean {
    return this.#isApplying || this.#workHasBegun;
  }

  /** Queues the entries. They are applied after the current step. */
  enqueue(entries: readonly LogEntry[]): void {
    this.#waiting.push(entries);
  }

  /** Drops unapplied entries, because a snapshot supersedes them or the node is stopping. */
  forget(): void {
    this.#waiting = [];
    this.#appliedOfFirst = 0;
    // If the running command has caused this call, its work is abandoned when the slice has ended.
    if (!this.#isApplying) this.#abandonWork();
  }

  /**
   * Begins no further entry until the returned function is called. `onWaiting` is called when one is due.
   * Returns null if it is pinned already.
   */
  pin(onWaiting: () => void): (() => void) | null {
    if (this.#onPinned !== null) return null;
    this.#onPinned = onWaiting;
    return () => {
      this.#onPinned = null;
      this.advance();
    };
  }

  /** Call this at the start of each event loop turn. */
  beginTurn(): void {
    this.#budget.begin();
  }

  /** Call this after each step. Reschedules itself if one slice is not enough. */
  advance(): void {
    if (this.#isScheduled || this.#isApplying || this.#waiting.length === 0) return;
    if (!this.#workHasBegun && this.#dependencies.isHeld?.() === true) return;
    if (!this.#workHasBegun && this.#onPinned !== null) return this.#onPinned();
    if (this.#budget.isSpent()) return this.#schedule();
    const thrown = this.#applySlice();
    // After a shortage, the command has not reached the state machine, and is read again after a pause.
    const failure = thrown instanceof ShortageError ? null : thrown;
    if (failure !== null) this.forget();
    // Schedule first: the step for EntriesApplied calls `advance`, which then leaves the results alone.
    if (this.#waiting.length > 0) this.#schedule(thrown !== null);
    // Even after a failure, so that the clients of the commands before it get their results.
    if (this.#results.length > 0)
      this.#dependencies.onApplied({ type: 'EntriesApplied', index: this.#lastIndex });
    if (failure !== null) this.#dependencies.onFailure(failure);
  }

  /** The result of the command at this index, which must belong to the last slice. */
  resultAt(index: number): MachineResult {
    const firstIndex = this.#lastIndex - this.#results.length + 1;
    const result = this.#results[index - firstIndex];
    assert(result !== undefined, 'a result is read only from the last slice');
    return result;
  }

  #schedule(isAfterShortage = false): void {
    const { clock } = this.#dependencies;
    this.#isScheduled = true;
    if (isAfterShortage) clock.startTimer(SHORTAGE_PAUSE_MS, this.#next);
    else clock.defer(this.#next);
  }

  /** Returns the error if the state machine threw, or a command could not be read. */
  #applySlice(): unknown {
    const { clock, watch } = this.#dependencies;
    const beganMs = this.#budget.lastReadMs;
    let failure: unknown = null;
    this.#results = [];
    this.#hasRunCommand = false;
    this.#isApplying = true;
    try {
      while (this.#applyNext() && this.#waiting.length > 0)
        if (shouldReadClock(this.#results.length) && this.#budget.isSpent()) break;
    } catch (cause) {
      failure = cause;
    }
    this.#isApplying = false;
    // A command may have stopped the node.
    if (this.#waiting.length === 0) this.#abandonWork();
    if (!this.#hasRunCommand) return failure;
    const tookMs = clock.nowMs() - beganMs;
    this.replayMs += tookMs;
    watch.note(tookMs, () => this.#describeSlice());
    return failure;
  }

  #describeSlice(): string {
    const { length } = this.#results;
    const next = this.#waiting[0]?.[this.#appliedOfFirst];
    if (length === 0) return `the command of entry ${next?.index}`;
    if (length === 1) return `the command of entry ${this.#lastIndex}`;
    return `the commands of the entries ${this.#lastIndex - length + 1} to ${this.#lastIndex}`;
  }

  /** Returns false if the command needs another slice. Throws ShortageError, or what `onFailure` gets. */
  #applyNext(): boolean {
    const entries = defined(this.#waiting[0]);
    const entry = defined(entries[this.#appliedOfFirst]);
    const isInOrder =
      this.#results.length === 0 ? entry.index > this.#lastIndex : entry.index === this.#lastIndex + 1;
    assert(isInOrder, 'entries are applied in order, and without gaps inside a slice');
    const result = entry.kind === 'command' ? this.#resultOf(entry) : this.#applyNonCommand(entry);
    // The queue has changed if the command led to `forget`, as by stopping the node.
    if (result === null || this.#waiting[0] !== entries) return false;
    this.#results.push(result);
    this.#lastIndex = entry.index;
    this.#appliedOfFirst += 1;
    if (this.#appliedOfFirst < entries.length) return true;
    this.#waiting.shift();
    this.#appliedOfFirst = 0;
    return true;
  }

  /** Applies an entry without a command. Such an entry may raise the machine version. */
  #applyNonCommand(entry: LogEntry): MachineResult {
    if (!raisesVersion(entry)) return noResult;
    // A migration may take as long as many commands, and a restart would repeat it.
    this.#hasRunCommand = true;
    const { index, command } = entry;
    try {
      this.#dependencies.stateMachine.applyVersion?.(command);
    } catch (cause) {
      if (cause instanceof RaftError) throw cause;
      throw new CommandFailedError({ index, command, version: decodeVersion(command) }, cause);
    }
    return noResult;
  }

  /**
   * Returns null if the command has not finished. Reading `command` may load it from the disk and throw
   * ShortageError. That must happen outside the `try`, which would make a passing shortage stop the node.
   */
  #resultOf({ index, command }: LogEntry): MachineResult | null {
    this.#hasRunCommand = true;
    let returned: unknown;
    try {
      returned = this.#work === null ? this.#beginCommand(command) : this.#workOn(this.#work);
    } catch (cause) {
      throw cause instanceof ReplayDivergedError ? cause : new CommandFailedError({ index, command }, cause);
    }
    if (returned === null && this.#work !== null) return null;
    this.replayMs += READ_ENTRY_MS + command.length * READ_BYTE_MS;
    const { isAwaited, stateMachine, watch } = this.#dependencies;
    const result = toResult(returned, isAwaited() ? stateMachine : unawaited);
    if (result === null) return new UnusableAnswerError(kindOf(returned));
    watch.recordResult(index, command, result);
    return result;
  }

  /**
   * Passes the state machine a copy, unless it sets `sharesBuffers`. The entry's bytes are also written to
   * disk and sent to peers, and share a buffer with other entries, so mutating them would make the replicas
   * diverge.
   */
  #beginCommand(command: Uint8Array): unknown {
    const { stateMachine } = this.#dependencies;
    const given = stateMachine.sharesBuffers === true ? command : copyOf(command);
    if (stateMachine.applyInSlices === undefined) return stateMachine.apply(given);
    const begun = stateMachine.applyInSlices(given);
    if (!isSlicedWork(begun)) return begun;
    this.#work = begun;
    // Report the earlier commands first. EntriesApplied can trigger a snapshot or a read, which must not see
    // the partial effects of this command.
    return this.#results.length > 0 ? null : this.#workOn(begun);
  }

  /** Returns null if the work has not finished. */
  #workOn(work: SlicedWork): unknown {
    this.#workHasBegun = true;
    do {
      const returned: unknown = work.next();
      if (returned === null) continue;
      this.#work = null;
      this.#workHasBegun = false;
      return returned;
    } while (this.#waiting.length > 0 && !this.#budget.isSpent());
    return null;
  }

  #abandonWork(): void {
    const work = this.#work;
    this.#work = null;
    this.#workHasBegun = false;
    if (work !== null) quietly(() => work.abandon());
  }
}

/** A shorter command is cheaper in an array of its own. */
const MIN_SHARED_BYTES = 65;
/** Shared by all servers in the process: with many groups, a buffer per server would miss the CPU cache. */
const copies = new SharedBuffer();

function copyOf(command: Uint8Array): Uint8Array {
  if (command.length < MIN_SHARED_BYTES) return new Uint8Array(command);
  const copy = copies.allocate(command.length);
  copy.set(command);
  return copy;
}

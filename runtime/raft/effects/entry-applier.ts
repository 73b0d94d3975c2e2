/**
 * Applies committed entries, in slices if they take long. Between slices the server answers votes and
 * heartbeats.
 */

import type { EntriesApplied, LogEntry, LogIndex } from '../../../generated/vocabulary.ts';
import type { Clock } from '../clock/clock.ts';
import { CommandFailedError, RaftError, UnusableAnswerError } from '../errors.ts';
import { raisesVersion, type VersionedMachine } from '../machine-version.ts';
import { isSlicedWork, type SlicedWork, type StateMachine } from '../state-machine.ts';
import { kindOf } from '../value-kinds.ts';
import { quietly } from './guarded-snapshots.ts';
import { answerOf, type MachineAnswer, unawaited } from './machine-answer.ts';
import type { MachineWatch } from './machine-watch.ts';
import { shouldReadClock, TurnBudget } from './turn-budget.ts';

export interface EntryApplierDependencies {
  readonly stateMachine: StateMachine & VersionedMachine;
  readonly clock: Clock;
  readonly watch: MachineWatch;
  /** Whether a client waits for any answer. */
  readonly isAwaited: () => boolean;
  /** Gives the event to the core, before any other event. */
  readonly onApplied: (event: EntriesApplied) => void;
  /**
   * Stops the node before the entry at which the state machine threw. `cause` is a CommandFailedError, or an
   * OutdatedProgramError.
   */
  readonly onFailure: (cause: unknown) => void;
}

const noResult = new Uint8Array(0);

export class EntryApplier {
  readonly #dependencies: EntryApplierDependencies;
  readonly #budget: TurnBudget;
  /** In the order of the effects. The first `appliedOfFirst` entries of the first list are applied. */
  #waiting: (readonly LogEntry[])[] = [];
  #appliedOfFirst = 0;
  /** The work for the next entry, if its command is applied in slices. */
  #work: SlicedWork | null = null;
  #workHasBegun = false;
  #isApplying = false;
  /** The present slice has called the state machine. */
  #hasRunCommand = false;
  #isPlanned = false;
  /** The answers of the last slice. The core orders the answers to clients when it gets EntriesApplied. */
  #results: MachineAnswer[] = [];
  #lastIndex = 0 as LogIndex;
  readonly #next = () => {
    this.#isPlanned = false;
    this.#budget.begin();
    this.advance();
  };

  constructor(dependencies: EntryApplierDependencies) {
    this.#dependencies = dependencies;
    this.#budget = new TurnBudget(dependencies.clock);
  }

  /** True while a command is half done. The state machine must not get other calls then. */
  get isMidCommand(): boolean {
    return this.#isApplying || this.#workHasBegun;
  }

  /** The entries are applied after the present step. */
  order(entries: readonly LogEntry[]): void {
    this.#waiting.push(entries);
  }

  /** Drops entries that are not applied: a snapshot replaces them, or the node stops. */
  forget(): void {
    this.#waiting = [];
    this.#appliedOfFirst = 0;
    if (!this.#isApplying) this.#abandonWork();
  }

  /** To be called at the start of a turn of the event loop. */
  beginTurn(): void {
    this.#budget.begin();
  }

  /** To be called after each step. Continues by itself if one slice is not enough. */
  advance(): void {
    if (this.#isPlanned || this.#isApplying || this.#waiting.length === 0) return;
    if (this.#budget.isSpent()) return this.#plan();
    const failure = this.#applySlice();
    if (failure !== null) this.forget();
    if (this.#waiting.length > 0) this.#plan();
    if (this.#results.length > 0)
      this.#dependencies.onApplied({ type: 'EntriesApplied', index: this.#lastIndex });
    if (failure !== null) this.#dependencies.onFailure(failure);
  }

  /** The answer of the state machine to the command at this index, which must be in the last slice. */
  resultAt(index: number): MachineAnswer {
    return this.#results[this.#results.length - 1 - (this.#lastIndex - index)] as MachineAnswer;
  }

  #plan(): void {
    this.#isPlanned = true;
    this.#dependencies.clock.defer(this.#next);
  }

  /** Returns the error if the state machine has thrown. */
  #applySlice(): RaftError | null {
    const { clock, watch } = this.#dependencies;
    const beganMs = this.#budget.lastReadMs;
    let failure: RaftError | null = null;
    this.#results = [];
    this.#hasRunCommand = false;
    this.#isApplying = true;
    try {
      while (this.#applyNext() && this.#waiting.length > 0)
        if (shouldReadClock(this.#results.length) && this.#budget.isSpent()) break;
    } catch (cause) {
      failure = cause as RaftError;
    }
    this.#isApplying = false;
    // A command may have stopped the node.
    if (this.#waiting.length === 0) this.#abandonWork();
    if (this.#hasRunCommand) watch.note(clock.nowMs() - beganMs, () => this.#describeSlice());
    return failure;
  }

  #describeSlice(): string {
    const { length } = this.#results;
    const next = this.#waiting[0]?.[this.#appliedOfFirst];
    if (length === 0) return `the command of entry ${next?.index}`;
    if (length === 1) return `the command of entry ${this.#lastIndex}`;
    return `the commands of the entries ${this.#lastIndex - length + 1} to ${this.#lastIndex}`;
  }

  /** False: the command continues in the next slice. Throws CommandFailedError and OutdatedProgramError. */
  #applyNext(): boolean {
    const entries = this.#waiting[0] as readonly LogEntry[];
    const entry = entries[this.#appliedOfFirst] as LogEntry;
    const result = entry.kind === 'command' ? this.#resultOf(entry) : this.#passOver(entry);
    if (result === null || this.#waiting[0] !== entries) return false;
    this.#results.push(result);
    this.#lastIndex = entry.index;
    this.#appliedOfFirst += 1;
    if (this.#appliedOfFirst < entries.length) return true;
    this.#waiting.shift();
    this.#appliedOfFirst = 0;
    return true;
  }

  /** The entry has no command. It may raise the version of the state machine. */
  #passOver(entry: LogEntry): MachineAnswer {
    if (!raisesVersion(entry)) return noResult;
    const { index, command } = entry;
    try {
      this.#dependencies.stateMachine.applyVersion?.(command);
    } catch (cause) {
      throw cause instanceof RaftError ? cause : new CommandFailedError({ index, command }, cause);
    }
    return noResult;
  }

  /** Null: the command is not finished. */
  #resultOf({ index, command }: LogEntry): MachineAnswer | null {
    this.#hasRunCommand = true;
    let returned: unknown;
    try {
      returned = this.#work === null ? this.#beginCommand(command) : this.#workOn(this.#work);
    } catch (cause) {
      throw new CommandFailedError({ index, command }, cause);
    }
    if (returned === null && this.#work !== null) return null;
    const { isAwaited, stateMachine, watch } = this.#dependencies;
    const answer = answerOf(returned, isAwaited() ? stateMachine : unawaited);
    if (answer === null) return new UnusableAnswerError(kindOf(returned));
    watch.noteAnswer(index, command, answer);
    return answer;
  }

  /**
   * The state machine gets a copy, unless it has `sharesBuffers`. The bytes of the entry are also sent to the
   * disk and to other servers, and share a buffer with other entries. A machine that changes them would make
   * the servers diverge.
   */
  #beginCommand(command: Uint8Array): unknown {
    const { stateMachine } = this.#dependencies;
    const given = stateMachine.sharesBuffers === true ? command : copier.copy(command);
    if (stateMachine.applyInSlices === undefined) return stateMachine.apply(given);
    const begun = stateMachine.applyInSlices(given);
    if (!isSlicedWork(begun)) return begun;
    this.#work = begun;
    // The core first gets EntriesApplied for the earlier commands, while the state is still theirs.
    return this.#results.length > 0 ? null : this.#workOn(begun);
  }

  /** Null: the work is not finished. */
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

/** Small, because newly allocated memory costs more than the copy. */
const CHUNK_BYTES = 8192;
/**
 * A shorter command is cheaper in an array of its own, and a longer one would waste a large part of a chunk.
 */
const MIN_SHARED_BYTES = 65;
const MAX_SHARED_BYTES = 1024;

/**
 * Copies commands for state machines, which may change or keep them. Successive copies share a buffer, which
 * is much cheaper than one buffer per copy.
 */
class CommandCopier {
  #chunk = new ArrayBuffer(0);
  #used = 0;

  copy(command: Uint8Array): Uint8Array {
    const { length } = command;
    if (length < MIN_SHARED_BYTES || length > MAX_SHARED_BYTES) return new Uint8Array(command);
    if (this.#used + length > this.#chunk.byteLength) {
      this.#chunk = new ArrayBuffer(CHUNK_BYTES);
      this.#used = 0;
    }
    const copy = new Uint8Array(this.#chunk, this.#used, length);
    copy.set(command);
    this.#used += length;
    return copy;
  }
}

/** All servers of a process share it: with many groups, the buffer of each would rarely be in a cache. */
const copier = new CommandCopier();

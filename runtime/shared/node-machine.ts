/**
 * The state machine that a node runs: the one of the program, and beside it a store for locks and maps.
 * Neither sees the commands, queries and snapshots of the other.
 */

import { absentMachine } from '../raft/absent-machine.ts';
import type { Clock } from '../raft/clock/clock.ts';
import { RaftError } from '../raft/errors.ts';
import { decodeVersion, OutdatedProgramError, type VersionedMachine } from '../raft/machine-version.ts';
import type { ReportProblem } from '../raft/node-problem.ts';
import { invalidArgument } from '../raft/option-checks.ts';
import { SessionMachine, sessionsOf } from '../raft/sessions/session-machine.ts';
import {
  isSlicedWork,
  type SlicedWork,
  type SnapshotSink,
  type SnapshotSource,
  type StateMachine,
} from '../raft/state-machine.ts';
import type { DiskImage } from '../raft/storage/storage.ts';
import { messageOf } from '../raft/value-kinds.ts';
import { KeyValueMachine } from '../store/key-value-machine.ts';
import {
  isLogOfSessions,
  misreadingOf,
  missingHalves,
  refuseAnswerWithoutSessions,
  refuseLogWithoutSessions,
} from './machine-checks.ts';
import { NodeSnapshotSink, NodeSnapshotSource } from './node-snapshot.ts';
import { hasPrefix, isForStore, withoutMark } from './store-prefix.ts';

export class NodeMachine implements StateMachine, VersionedMachine {
  readonly sharesBuffers: boolean;
  readonly snapshot?: () => SnapshotSource;
  readonly restore?: () => SnapshotSink;
  /** The store of this server, with the keys of all locks and maps. */
  readonly localStore: KeyValueMachine;
  /** False if the program has no state machine. */
  readonly hasMachine: boolean;
  /** The time for which `localStore` has run, in milliseconds. */
  storeMs = 0;
  /** The version of the program's state machine that the log has reached. */
  version = 1;
  readonly #machine: StateMachine;
  /** The latest version that the program supports. */
  readonly #supported: number;
  readonly #clock: Pick<Clock, 'defer' | 'nowMs'>;
  /** Carries out commands on `localStore`, each once. */
  readonly #store: Required<StateMachine>;
  /** True if the log has contained a command for the store. */
  #isUsed = false;
  /** A wrapper of the program may hide a SessionMachine, so only the answers show whether it fits. */
  #mustShowSessions = false;
  #onFirstUse: (() => void) | undefined;
  #onCommand: (command: Uint8Array, answer: Uint8Array) => void = () => undefined;

  constructor(machine: StateMachine, clock: Pick<Clock, 'defer' | 'nowMs'>, supported = 1) {
    this.hasMachine = machine !== absentMachine;
    this.#machine = machine;
    this.#supported = supported;
    this.#clock = clock;
    this.localStore = new KeyValueMachine({ later: (work) => clock.defer(work) });
    this.#store = new SessionMachine(this.localStore) as Required<StateMachine> & SessionMachine;
    this.sharesBuffers = machine.sharesBuffers === true;
    if (machine.snapshot === undefined || machine.restore === undefined) return;
    this.snapshot = () => this.#takeSnapshot();
    this.restore = () => this.#beginRestore();
  }

  /** Calls `onUse` once, when the store is used for the first time, or now if it was used. */
  whenStoreIsUsed(onUse: () => void): void {
    if (this.#isUsed) onUse();
    else this.#onFirstUse = onUse;
  }

  /** Calls `onCommand` after each command for the store, from any process of the cluster. */
  watchStore(onCommand: (command: Uint8Array, answer: Uint8Array) => void): void {
    this.#onCommand = onCommand;
  }

  checkStart(image: DiskImage, report: ReportProblem): void {
    if (sessionsOf(this.#machine) === undefined) this.#mustShowSessions = isLogOfSessions(image);
    // A snapshot without sessions was refused when it was restored.
    else if (image.snapshot === null) refuseLogWithoutSessions(image.log);
    for (const detail of this.hasMachine ? missingHalves(this.#machine, this.#supported) : [])
      report({ kind: 'incompleteStateMachine', peer: null, detail });
  }

  misreadingOf(command: Uint8Array, answer: Uint8Array): string | null {
    if (this.#mustShowSessions) refuseAnswerWithoutSessions(command, answer);
    if (!hasPrefix(command)) return misreadingOf(this.#machine, command, answer);
    return misreadingOf(isForStore(command) ? this.#store : this.#machine, withoutMark(command), answer);
  }

  apply(command: Uint8Array): Uint8Array {
    if (!hasPrefix(command)) return this.#machine.apply(command);
    if (!isForStore(command)) return this.#machine.apply(withoutMark(command));
    this.#use();
    const request = withoutMark(command);
    return this.#timed(() => this.#report(request, this.#store.apply(request)));
  }

  applyVersion(command: Uint8Array): void {
    const version = decodeVersion(command);
    this.#refuseLater(version);
    this.#useVersion(version);
  }

  /** The store works in slices, also beside a state machine that does not. */
  applyInSlices(command: Uint8Array): Uint8Array | SlicedWork {
    if (hasPrefix(command) && isForStore(command)) {
      this.#use();
      const request = withoutMark(command);
      return this.#timedSlices(
        () => this.#store.applyInSlices(request),
        (answer) => this.#report(request, answer),
      );
    }
    const own = hasPrefix(command) ? withoutMark(command) : command;
    const machine = this.#machine;
    return machine.applyInSlices === undefined ? answered(machine.apply(own)) : machine.applyInSlices(own);
  }

  proposalError(command: Uint8Array): RaftError | null {
    if (hasPrefix(command) && isForStore(command)) return null;
    const error = this.#machine.proposalError?.(hasPrefix(command) ? withoutMark(command) : command) ?? null;
    // A bundled thread and its state machine have different copies of RaftError.
    return error === null || error instanceof RaftError ? error : invalidArgument(messageOf(error));
  }

  query(request: Uint8Array): Uint8Array {
    if (!hasPrefix(request)) return this.#machine.query(request);
    if (!isForStore(request)) return this.#machine.query(withoutMark(request));
    return this.#timed(() => this.#store.query(withoutMark(request)));
  }

  /** As `applyInSlices`. */
  queryInSlices(request: Uint8Array): Uint8Array | SlicedWork {
    if (hasPrefix(request) && isForStore(request))
      return this.#timedSlices(() => this.#store.queryInSlices(withoutMark(request)));
    const own = hasPrefix(request) ? withoutMark(request) : request;
    const machine = this.#machine;
    return machine.queryInSlices === undefined ? answered(machine.query(own)) : machine.queryInSlices(own);
  }

  #timed<Result>(run: () => Result): Result {
    const beganMs = this.#clock.nowMs();
    try {
      return run();
    } finally {
      this.storeMs += this.#clock.nowMs() - beganMs;
    }
  }

  #timedSlices(
    begin: () => Uint8Array | SlicedWork,
    report = (answer: Uint8Array) => answer,
  ): Uint8Array | SlicedWork {
    const begun = this.#timed(begin);
    if (!isSlicedWork(begun)) return report(begun);
    const next = () => {
      const answer = this.#timed(() => begun.next());
      return answer === null ? null : report(answer);
    };
    return { next, abandon: () => begun.abandon() };
  }

  #report(command: Uint8Array, answer: Uint8Array): Uint8Array {
    this.#onCommand(command, answer);
    return answer;
  }

  #refuseLater(version: number): void {
    if (version > this.#supported) throw new OutdatedProgramError(version, this.#supported);
  }

  /** Two leaders may have raised the version, one after the other. */
  #useVersion(version: number): void {
    if (version <= this.version) return;
    this.version = version;
    this.#machine.onVersion?.(version);
  }

  #use(): void {
    if (this.#isUsed) return;
    this.#isUsed = true;
    this.#onFirstUse?.();
  }

  #takeSnapshot(): SnapshotSource {
    const source = (this.#machine as Required<StateMachine>).snapshot();
    const store = this.#isUsed ? this.#store.snapshot() : null;
    return NodeSnapshotSource.of(source, store, this.version);
  }

  #beginRestore(): SnapshotSink {
    const machine = (this.#machine as Required<StateMachine>).restore();
    // The node refuses a sink without these methods.
    if (typeof machine?.write !== 'function' || typeof machine.finish !== 'function') return machine;
    return new NodeSnapshotSink({
      machine,
      openStore: () => this.#store.restore(),
      onStoreRestored: () => this.#use(),
      refuseLater: (version) => this.#refuseLater(version),
      onVersion: (version) => this.#useVersion(version),
    });
  }
}

/** The answer of a machine without slices. It may look like work in slices, but is then a wrong answer. */
function answered(answer: Uint8Array): Uint8Array | SlicedWork {
  return isSlicedWork(answer) ? { next: () => answer, abandon: () => {} } : answer;
}

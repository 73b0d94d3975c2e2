/**
 * A state machine with sessions: a command that is retried takes effect once, and every attempt gets the same
 * answer. @thesis §6.3
 */

import { answerOf } from '../effects/machine-answer.ts';
import { InvalidOptionsError, type RaftError } from '../errors.ts';
import { invalidArgument, refuseOptions, type TypesOf } from '../option-checks.ts';
import {
  isSlicedWork,
  type SlicedWork,
  type SnapshotSink,
  type SnapshotSource,
  type StateMachine,
} from '../state-machine.ts';
import {
  decodeCommand,
  encodeAnswer,
  encodeNumber,
  type SessionAnswer,
  type SessionCommand,
} from './envelope.ts';
import { SessionSink, SessionSource } from './session-snapshot.ts';
import { SessionTable } from './session-table.ts';

export interface SessionMachineOptions {
  /**
   * The maximum number of sessions; 10,000 by default. One more session expires the least recently used one.
   * Must be the same on every server of a cluster, always, because it decides what commands do.
   */
  readonly maxSessions?: number;
}

const sessionMachineOptions: TypesOf<SessionMachineOptions> = { maxSessions: 'any' };
const DEFAULT_MAX_SESSIONS = 10_000;
const nothing = new Uint8Array(0);

/** Registered, because a thread or a bundle may load the machine from another copy of raftchart. */
const SESSIONS = Symbol.for('raftchart.sessions');

interface Sessions {
  /** The wrapped machine. */
  readonly machine: StateMachine;
  readonly maxSessions: number;
}

/** Undefined if the machine is not a SessionMachine. */
export function sessionsOf(machine: StateMachine): Sessions | undefined {
  return (machine as { readonly [SESSIONS]?: Sessions })[SESSIONS];
}

/** A command with a payload for the wrapped state machine. */
type MachineCommand = Extract<SessionCommand, { kind: 'plain' | 'call' }>;

/**
 * Wraps a state machine. `openSession` encodes the commands; without a session, use `encodeSessionCommand({
 * kind: 'plain', … })`. Queries go to the wrapped machine unchanged. Snapshots and slices are supported if
 * the wrapped machine supports them. Commands and snapshots have their own format with sessions, so a
 * cluster that has data can neither add nor remove this wrapper.
 */
export class SessionMachine implements StateMachine {
  readonly sharesBuffers: boolean;
  readonly snapshot?: () => SnapshotSource;
  readonly restore?: () => SnapshotSink;
  readonly applyInSlices?: (command: Uint8Array) => Uint8Array | SlicedWork;
  readonly queryInSlices?: (request: Uint8Array) => Uint8Array | SlicedWork;
  private readonly machine: StateMachine;
  private readonly maxSessions: number;
  private table: SessionTable;

  /** Throws InvalidOptionsError. */
  constructor(machine: StateMachine, options: SessionMachineOptions = {}) {
    refuseOptions('SessionMachine', options, sessionMachineOptions);
    const { maxSessions = DEFAULT_MAX_SESSIONS } = options;
    if (!Number.isSafeInteger(maxSessions) || maxSessions < 1) {
      throw new InvalidOptionsError(
        `Cannot keep ${maxSessions} sessions: maxSessions must be a whole number of at least 1. Correct it, or leave it out.`,
      );
    }
    Object.defineProperty(this, SESSIONS, {
      value: { machine, maxSessions } satisfies Sessions,
      configurable: true,
    });
    this.machine = machine;
    this.maxSessions = maxSessions;
    this.table = new SessionTable(maxSessions);
    this.sharesBuffers = machine.sharesBuffers === true;
    if (machine.applyInSlices !== undefined) this.applyInSlices = (command) => this.beginCommand(command);
    if (machine.queryInSlices !== undefined) this.queryInSlices = machine.queryInSlices.bind(machine);
    if (machine.snapshot === undefined || machine.restore === undefined) return;
    this.snapshot = () => this.takeSnapshot();
    this.restore = () => this.beginRestore();
  }

  /** The number of open sessions. */
  get sessionCount(): number {
    return this.table.count;
  }

  /** Without this check, a command without a session would be answered as malformed. */
  proposalError(command: Uint8Array): RaftError | null {
    const decoded = decodeCommand(command);
    if (decoded !== null)
      return 'payload' in decoded ? (this.machine.proposalError?.(decoded.payload) ?? null) : null;
    return invalidArgument(
      'Cannot propose this command: the state machine has sessions, and the command belongs to none. Open a session with ' +
        "openSession(node), then use its propose(). Without a session, encode it as encodeSessionCommand({ kind: 'plain', " +
        'payload }).',
    );
  }

  apply(command: Uint8Array): Uint8Array {
    const asked = decodeCommand(command);
    if (!this.concernsMachine(asked)) return encodeAnswer(this.execute(asked));
    return this.record(asked, this.machine.apply(asked.payload));
  }

  onVersion(version: number): void {
    this.machine.onVersion?.(version);
  }

  query(request: Uint8Array): Uint8Array {
    return this.machine.query(request);
  }

  private beginCommand(command: Uint8Array): Uint8Array | SlicedWork {
    const asked = decodeCommand(command);
    if (!this.concernsMachine(asked)) return encodeAnswer(this.execute(asked));
    const begun = (this.machine as Required<StateMachine>).applyInSlices(asked.payload);
    if (!isSlicedWork(begun)) return this.record(asked, begun);
    const next = () => {
      const answer = begun.next();
      return answer === null ? null : this.record(asked, answer);
    };
    return { next, abandon: () => begun.abandon() };
  }

  /** Whether the wrapped machine must apply the command: it is not a retry. */
  private concernsMachine(command: SessionCommand | null): command is MachineCommand {
    return command?.kind === 'plain' || (command?.kind === 'call' && this.table.isNew(command));
  }

  /**
   * Changes the session after the command has taken effect, not before. If the wrapped machine returned
   * something other than bytes, the node gets that value and reports it to the client; a retry gets an answer
   * without bytes.
   */
  private record(command: MachineCommand, returned: Uint8Array): Uint8Array {
    const payload = answerOf(returned, this.machine);
    if (command.kind === 'call') this.table.record(command, payload ?? nothing);
    return payload === null ? returned : encodeAnswer({ status: 'done', payload });
  }

  /** Executes a command that does not change the wrapped machine. */
  private execute(command: Exclude<SessionCommand, { kind: 'plain' }> | null): SessionAnswer {
    switch (command?.kind) {
      case 'open':
        return { status: 'done', payload: encodeNumber(this.table.open()) };
      case 'close':
        this.table.close(command.session);
        return { status: 'done', payload: nothing };
      case 'call':
        return this.table.repeat(command);
      default:
        return { status: 'malformed', payload: nothing };
    }
  }

  private takeSnapshot(): SnapshotSource {
    const source = this.machine.snapshot?.();
    if (source === undefined) throw new TypeError('The wrapped machine has lost its snapshot().');
    return new SessionSource(this.table.encode(), source);
  }

  private beginRestore(): SnapshotSink {
    const sink = this.machine.restore?.();
    if (sink === undefined) throw new TypeError('The wrapped machine has lost its restore().');
    return new SessionSink(sink, this.maxSessions, (table) => {
      this.table = table;
    });
  }
}

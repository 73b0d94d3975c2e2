/**
 * Adds client sessions to a state machine: a retried command is applied once, and every attempt gets the same
 * result. @thesis §6.3
 */

import { toResult } from '../effects/machine-result.ts';
import { InvalidOptionsError, type RaftError } from '../errors.ts';
import { invalidArgument, type TypesOf, validateOptions } from '../option-checks.ts';
import {
  isSlicedWork,
  type SlicedWork,
  type SnapshotSink,
  type SnapshotSource,
  type StateMachine,
} from '../state-machine.ts';
import {
  decodeCommand,
  encodeNumber,
  encodeSessionResponse,
  type SessionCommand,
  type SessionResponse,
} from './envelope.ts';
import { SessionSink, SessionSource } from './session-snapshot.ts';
import { type Call, SessionTable } from './session-table.ts';

export interface SessionMachineOptions {
  /**
   * The maximum number of sessions; 10,000 by default. Opening one more evicts the least recently used. It
   * must be the same on every server and must never change, or the replicas would evict different sessions
   * and diverge.
   */
  readonly maxSessions?: number;
}

const sessionMachineOptions: TypesOf<SessionMachineOptions> = { maxSessions: 'any' };
const DEFAULT_MAX_SESSIONS = 10_000;
const MAX_CACHED_BYTES = 128 * 1024 * 1024;
const nothing = new Uint8Array(0);

/** A global symbol, because a thread or a bundle may load the machine from another copy of raftchart. */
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
 * Wraps a state machine. `openSession` encodes the commands; to propose one without a session, encode it with
 * `encodeSessionCommand` and the kind 'plain'. Queries pass through unchanged. Snapshots and time slicing are
 * supported if the wrapped machine has them. The wrapper changes the format of commands and snapshots, so it
 * cannot be added to or removed from a cluster that has data.
 */
export class SessionMachine implements StateMachine {
  readonly sharesBuffers: boolean;
  readonly snapshot?: () => SnapshotSource;
  readonly restore?: () => SnapshotSink;
  readonly applyInSlices?: (command: Uint8Array) => Uint8Array | SlicedWork;
  readonly queryInSlices?: (request: Uint8Array) => Uint8Array | SlicedWork;
  /**
   * @internal Whether this command evicts sessions while all cached results exceed MAX_CACHED_BYTES. It must
   * be false for any command that a release without that limit can apply, or the replicas would diverge.
   */
  evictsSessions: (command: Uint8Array) => boolean = () => false;
  /** @internal The result of a command that has had no effect. It is not cached, so a retry is applied. */
  noOp: Uint8Array = new Uint8Array(0);
  /** @internal Whether `open` may have a salt. A release without salts would skip such a command. */
  acceptsSalt = false;
  private readonly machine: StateMachine;
  private readonly maxSessions: number;
  private table: SessionTable;

  /** Throws InvalidOptionsError. */
  constructor(machine: StateMachine, options: SessionMachineOptions = {}) {
    validateOptions('SessionMachine', options, sessionMachineOptions);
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

  /** @internal See `SessionTable.isNew`. */
  isNew(call: Call): boolean {
    return this.table.isNew(call);
  }

  /** Rejects a command without a session envelope up front, instead of committing it as malformed. */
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
    const request = decodeCommand(command, this.acceptsSalt);
    if (!this.needsApply(request)) return encodeSessionResponse(this.execute(request));
    return this.record(request, this.machine.apply(request.payload));
  }

  onVersion(version: number): void {
    this.machine.onVersion?.(version);
  }

  query(request: Uint8Array): Uint8Array {
    return this.machine.query(request);
  }

  private beginCommand(command: Uint8Array): Uint8Array | SlicedWork {
    const request = decodeCommand(command, this.acceptsSalt);
    if (!this.needsApply(request)) return encodeSessionResponse(this.execute(request));
    const begun = (this.machine as Required<StateMachine>).applyInSlices(request.payload);
    if (!isSlicedWork(begun)) return this.record(request, begun);
    const next = () => {
      const response = begun.next();
      return response === null ? null : this.record(request, response);
    };
    return { next, abandon: () => begun.abandon() };
  }

  /** Whether the wrapped machine must apply the command, which is not the case for a retry. */
  private needsApply(command: SessionCommand | null): command is MachineCommand {
    return command?.kind === 'plain' || (command?.kind === 'call' && this.table.isNew(command));
  }

  /**
   * Caches the result. The session is updated only after the command has been applied, so a time-sliced
   * command that is aborted midway leaves no record. If the wrapped machine returned something other than
   * bytes, that value is passed on for the node to report, and a retry gets an empty result.
   */
  private record(command: MachineCommand, returned: Uint8Array): Uint8Array {
    const payload = toResult(returned, this.machine);
    if (command.kind === 'call' && returned !== this.noOp) this.table.record(command, payload ?? nothing);
    while (this.table.bytes > MAX_CACHED_BYTES && this.evictsSessions(command.payload))
      this.table.evictLarge();
    return payload === null ? returned : encodeSessionResponse({ status: 'done', payload });
  }

  /** Executes a command that does not change the wrapped machine. */
  private execute(command: Exclude<SessionCommand, { kind: 'plain' }> | null): SessionResponse {
    switch (command?.kind) {
      case 'open':
        return { status: 'done', payload: encodeNumber(this.table.open(command.salt)) };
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
    if (source === undefined)
      throw new TypeError('The wrapped state machine no longer has a snapshot() method.');
    return new SessionSource(this.table.encode(), source);
  }

  private beginRestore(): SnapshotSink {
    const sink = this.machine.restore?.();
    if (sink === undefined)
      throw new TypeError('The wrapped state machine no longer has a restore() method.');
    return new SessionSink(sink, this.maxSessions, (table) => {
      this.table = table;
    });
  }
}

/**
 * Adds client sessions to a state machine: a retried command is applied once, and every attempt gets the same
 * result. @thesis §6.3
 */

import { crc32 } from '../../base/checksum.ts';
import { DamagedSnapshotError, InvalidOptionsError, type RaftError } from '../../base/errors.ts';
import { joinBytes } from '../../base/join-bytes.ts';
import { invalidArgument, type TypesOf, validateOptions } from '../../base/option-checks.ts';
import { toResult } from '../effects/machine-result.ts';
import {
  isSlicedWork,
  type SlicedWork,
  type SnapshotSink,
  type SnapshotSource,
  type StateMachine,
} from '../state-machine.ts';
import {
  decodeCommand,
  decodeNumber,
  encodeNumber,
  encodeSessionResponse,
  type SessionCommand,
  type SessionResponse,
} from './envelope.ts';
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

const HEADER_BYTES = 16;
/** The maximum chunk size that SnapshotSource allows. */
const CHUNK_BYTES = 256 * 1024;

/**
 * The snapshot format of a SessionMachine: the length of the encoded sessions and their CRC-32 (each an
 * 8-byte double), the sessions, and then the snapshot of the wrapped state machine. Without the sessions, a
 * restored replica would apply a retry that the others deduplicate.
 */
class SessionSource implements SnapshotSource {
  readonly #prefix: Uint8Array;
  readonly #source: SnapshotSource;
  #offset = 0;

  constructor(sessions: Uint8Array, source: SnapshotSource) {
    this.#prefix = new Uint8Array(HEADER_BYTES + sessions.length);
    this.#prefix.set(sessions, HEADER_BYTES);
    const view = new DataView(this.#prefix.buffer);
    view.setFloat64(0, sessions.length, true);
    view.setFloat64(8, crc32(sessions, 0, sessions.length), true);
    this.#source = source;
  }

  next(): Uint8Array | null {
    if (this.#offset >= this.#prefix.length) return this.#source.next();
    const chunk = this.#prefix.slice(this.#offset, this.#offset + CHUNK_BYTES);
    this.#offset += chunk.length;
    return chunk;
  }

  lendChunks(): void {
    this.#source.lendChunks?.();
  }

  close(): void {
    this.#offset = this.#prefix.length;
    this.#source.close();
  }
}

class SessionSink implements SnapshotSink {
  readonly #sink: SnapshotSink;
  readonly #maxSessions: number;
  readonly #install: (table: SessionTable) => void;
  /** The chunks of the header and the sessions received so far; empty once both are complete. */
  #chunks: Uint8Array[] = [];
  #receivedBytes = 0;
  /** The size of the header, and once that is complete, of the header and the sessions. */
  #neededBytes = HEADER_BYTES;
  #table: SessionTable | null = null;
  #damage: DamagedSnapshotError | null = null;

  constructor(sink: SnapshotSink, maxSessions: number, install: (table: SessionTable) => void) {
    this.#sink = sink;
    this.#maxSessions = maxSessions;
    this.#install = install;
  }

  write(chunk: Uint8Array): void {
    if (this.#damage !== null) throw this.#damage;
    try {
      this.#consume(chunk);
    } catch (cause) {
      if (cause instanceof DamagedSnapshotError) this.#damage = cause;
      throw cause;
    }
  }

  finish(): void {
    if (this.#damage !== null) throw this.#damage;
    const table = this.#table;
    if (table === null) {
      throw noSessions(this.#receivedBytes, 'the sessions of the clients', 'nothing more');
    }
    // Restore the wrapped machine first. If that throws, it keeps its old state, so the old sessions must
    // stay too.
    this.#sink.finish();
    this.#install(table);
  }

  abandon(): void {
    this.#chunks = [];
    this.#sink.abandon();
  }

  #consume(chunk: Uint8Array): void {
    if (this.#table !== null) return this.#sink.write(chunk);
    // A copy, because the caller may reuse its buffer. Joining after every chunk would take quadratic time.
    this.#chunks.push(new Uint8Array(chunk));
    this.#receivedBytes += chunk.length;
    if (this.#receivedBytes < this.#neededBytes) return;
    const bytes = joinBytes(this.#chunks);
    const length = decodeNumber(bytes);
    if (!Number.isSafeInteger(length) || length < 0) throw noSessions(0, 'a length', String(length));
    const end = HEADER_BYTES + length;
    this.#neededBytes = end;
    if (bytes.length < end) return;
    this.#table = this.#decode(bytes.subarray(HEADER_BYTES, end), decodeNumber(bytes, 8));
    this.#chunks = [];
    if (bytes.length > end) this.#sink.write(bytes.subarray(end));
  }

  #decode(sessions: Uint8Array, expected: number): SessionTable {
    const checksum = crc32(sessions, 0, sessions.length);
    if (checksum !== expected)
      throw noSessions(
        HEADER_BYTES,
        `sessions with the checksum ${expected}`,
        `sessions with the checksum ${checksum}`,
      );
    return SessionTable.decode(sessions, this.#maxSessions);
  }
}

/**
 * The error for a snapshot without valid sessions. It does not give the default advice to delete the
 * snapshot, because that would destroy the data of an application that has just added a SessionMachine.
 */
function noSessions(offset: number, expected: string, actual: string): DamagedSnapshotError {
  const advice =
    'If it was written without SessionMachine, start without one. Otherwise get a complete one from the leader.';
  return new DamagedSnapshotError({ offset, expected, actual }, advice);
}

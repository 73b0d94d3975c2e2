/**
 * The snapshot format of a SessionMachine: the length of the encoded sessions and their CRC-32 (each an
 * 8-byte double), the sessions, and then the snapshot of the wrapped state machine. Without the sessions, a
 * restored replica would apply a retry that the others deduplicate.
 */

import { crc32 } from '../checksum.ts';
import { DamagedSnapshotError } from '../errors.ts';
import { joinBytes } from '../join-bytes.ts';
import type { SnapshotSink, SnapshotSource } from '../state-machine.ts';
import { decodeNumber } from './envelope.ts';
import { SessionTable } from './session-table.ts';

const HEADER_BYTES = 16;
/** The maximum chunk size that SnapshotSource allows. */
const CHUNK_BYTES = 256 * 1024;

export class SessionSource implements SnapshotSource {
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

  close(): void {
    this.#offset = this.#prefix.length;
    this.#source.close();
  }
}

export class SessionSink implements SnapshotSink {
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

/**
 * The snapshot of a SessionMachine: the length of the encoded sessions (8 bytes, a double), their CRC-32 (8
 * bytes, a double), the sessions, and then the snapshot of the wrapped state machine.
 */

import { crc32 } from '../checksum.ts';
import { DamagedSnapshotError } from '../errors.ts';
import { joinBytes } from '../join-bytes.ts';
import type { SnapshotSink, SnapshotSource } from '../state-machine.ts';
import { SessionTable } from './session-table.ts';

const HEADER_BYTES = 16;
/** The limit in the contract of SnapshotSource. */
const PIECE_BYTES = 256 * 1024;

export class SessionSource implements SnapshotSource {
  readonly #own: Uint8Array;
  readonly #source: SnapshotSource;
  #offset = 0;

  constructor(sessions: Uint8Array, source: SnapshotSource) {
    this.#own = new Uint8Array(HEADER_BYTES + sessions.length);
    this.#own.set(sessions, HEADER_BYTES);
    const view = new DataView(this.#own.buffer);
    view.setFloat64(0, sessions.length, true);
    view.setFloat64(8, crc32(sessions, 0, sessions.length), true);
    this.#source = source;
  }

  next(): Uint8Array | null {
    if (this.#offset >= this.#own.length) return this.#source.next();
    const piece = this.#own.slice(this.#offset, this.#offset + PIECE_BYTES);
    this.#offset += piece.length;
    return piece;
  }

  close(): void {
    this.#offset = this.#own.length;
    this.#source.close();
  }
}

export class SessionSink implements SnapshotSink {
  readonly #sink: SnapshotSink;
  readonly #maxSessions: number;
  readonly #use: (table: SessionTable) => void;
  /** The received part of header and sessions; empty when both are complete. */
  #own: Uint8Array = new Uint8Array(0);
  #table: SessionTable | null = null;
  #damage: DamagedSnapshotError | null = null;

  constructor(sink: SnapshotSink, maxSessions: number, use: (table: SessionTable) => void) {
    this.#sink = sink;
    this.#maxSessions = maxSessions;
    this.#use = use;
  }

  write(piece: Uint8Array): void {
    if (this.#damage !== null) throw this.#damage;
    try {
      this.#take(piece);
    } catch (cause) {
      if (cause instanceof DamagedSnapshotError) this.#damage = cause;
      throw cause;
    }
  }

  finish(): void {
    if (this.#damage !== null) throw this.#damage;
    const table = this.#table;
    if (table === null) {
      throw noSessions(this.#own.length, 'the sessions of the clients', 'nothing more');
    }
    this.#sink.finish();
    this.#use(table);
  }

  abandon(): void {
    this.#own = new Uint8Array(0);
    this.#sink.abandon();
  }

  #take(piece: Uint8Array): void {
    if (this.#table !== null) return this.#sink.write(piece);
    const bytes = joinBytes([this.#own, piece]);
    this.#own = bytes;
    const end = this.#ownEnd();
    if (end === null || bytes.length < end) return;
    this.#table = this.#decode(bytes.subarray(HEADER_BYTES, end));
    this.#own = new Uint8Array(0);
    if (bytes.length > end) this.#sink.write(bytes.subarray(end));
  }

  /** Null while the header is not complete. */
  #ownEnd(): number | null {
    if (this.#own.length < HEADER_BYTES) return null;
    const length = new DataView(this.#own.buffer).getFloat64(0, true);
    if (Number.isSafeInteger(length) && length >= 0) return HEADER_BYTES + length;
    throw noSessions(0, 'a length', String(length));
  }

  #decode(sessions: Uint8Array): SessionTable {
    const wanted = new DataView(this.#own.buffer).getFloat64(8, true);
    const checksum = crc32(sessions, 0, sessions.length);
    if (checksum !== wanted)
      throw noSessions(
        HEADER_BYTES,
        `sessions with the checksum ${wanted}`,
        `sessions with the checksum ${checksum}`,
      );
    return SessionTable.decode(sessions, this.#maxSessions);
  }
}

/** The usual advice, to delete the snapshot, would destroy the data of a program that has added sessions. */
function noSessions(offset: number, expected: string, actual: string): DamagedSnapshotError {
  const advice =
    'If it was written without SessionMachine, start without one. Otherwise get a complete one from the leader.';
  return new DamagedSnapshotError({ offset, expected, actual }, advice);
}

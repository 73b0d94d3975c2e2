/**
 * Log entries as a server keeps them. Commands take most of its memory, so each is in memory once, within the
 * encoded bytes that the disk and the followers get. A view of it is created when it is read.
 */

import type { Configuration, EntryKind, LogEntry, LogIndex, Term } from './vocabulary.ts';

/** Encoded entries on the disk. The methods throw the errors of the storage. */
export interface StoredEntries {
  /** The bytes, which must not be changed. */
  read(): Uint8Array;
  /** The command, of this size, of the entry that begins at `start`. */
  commandAt(start: number, commandBytes: number): Uint8Array;
}

/** The size of the length and the checksum before an encoded entry. */
const SEAL_BYTES = 8;

/** A log entry in one small object. */
export class LogRecord implements LogEntry {
  // Only declared, so that the constructor determines their order, which traces show.
  declare readonly term: Term;
  declare readonly index: LogIndex;
  declare readonly kind: EntryKind;
  /** A new view at each access. After `keepSeal` with entries on the disk, it is read from there. */
  declare readonly command: Uint8Array;
  declare readonly configuration: Configuration | null;
  readonly #commandBytes: number;
  /** The command alone, or encoded entries with this one among them. */
  #source: Uint8Array | StoredEntries;
  /** Where the encoded entry begins in `#source`; -1 if that is the command alone. */
  #start = -1;

  /** If `commandBytes` is given, `command` is ignored, and `keepSeal` supplies the bytes later. */
  constructor(fields: Omit<LogEntry, 'command'>, command: Uint8Array, commandBytes = command.length) {
    this.term = fields.term;
    this.index = fields.index;
    this.kind = fields.kind;
    // As a property of the object, it is part of copies and comparisons. It needs no memory in each object.
    Object.defineProperty(this, 'command', commandProperty);
    this.configuration = fields.configuration;
    this.#commandBytes = commandBytes;
    this.#source = command;
  }

  static sizeOf(entry: LogEntry): number {
    return #commandBytes in entry ? entry.#commandBytes : entry.command.length;
  }

  static commandOf(record: LogRecord): Uint8Array {
    const source = record.#source;
    const start = record.#start;
    if (!ArrayBuffer.isView(source)) return source.commandAt(start, record.#commandBytes);
    if (start === -1) return source;
    const low = (source[start] as number) | ((source[start + 1] as number) << 8);
    const high = (source[start + 2] as number) | ((source[start + 3] as number) << 8);
    const end = start + SEAL_BYTES + low + high * 0x1_0000;
    const byteLength = record.#commandBytes;
    return new Uint8Array(source.buffer, source.byteOffset + end - byteLength, byteLength);
  }

  /** True if the command is read from the disk. */
  get isOnDisk(): boolean {
    return !ArrayBuffer.isView(this.#source);
  }

  /** The bytes that contain the encoded entry; null if it was not encoded yet. */
  get sealSource(): Uint8Array | StoredEntries | null {
    return this.#start === -1 ? null : this.#source;
  }

  /** Where the encoded entry begins in `sealSource`. */
  get sealStart(): number {
    return this.#start;
  }

  /** From now on, the command is the end of the encoded entry that begins there. */
  keepSeal(source: Uint8Array | StoredEntries, start: number): void {
    this.#source = source;
    this.#start = start;
  }
}

const commandProperty: PropertyDescriptor & ThisType<LogRecord> = {
  enumerable: true,
  get() {
    return LogRecord.commandOf(this);
  },
};

/** The size of the command, without reading it. */
export function commandBytesOf(entry: LogEntry): number {
  return LogRecord.sizeOf(entry);
}

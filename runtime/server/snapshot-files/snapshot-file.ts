/**
 * Reads files that `etcdctl snapshot save` has written from a raftchart server: a snapshot of the key-value
 * store, zeros up to a multiple of 512 bytes, and the SHA-256 of both.
 */
import { createHash, type Hash } from 'node:crypto';
import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { DamagedSnapshotError } from '../../raft/errors.ts';
import type { SnapshotSink } from '../../raft/state-machine.ts';
import { messageOf } from '../../raft/value-kinds.ts';
import { CommandRefusedError } from '../command-line/command-errors.ts';

const SECTOR_BYTES = 512;
const DIGEST_BYTES = 32;
/** `RAFTKV` and the format version. */
const PREFACE_BYTES = 8;
const PREFACE = 'RAFTKV';
/**
 * A section's overhead: its length and the previous checksum before the content, and its own checksum after.
 */
const SECTION_BYTES = 12;
const MAX_CONTENT_BYTES = 65_536;
/** etcd uses a bbolt database, whose first page contains this number. */
const BOLT_MAGIC = 0xed0cdaed;
const BOLT_MAGIC_AT = 16;

export interface SnapshotFile {
  readonly path: string;
  /** Accepts a file whose checksum is missing or wrong. */
  readonly skipsHashCheck: boolean;
}

/**
 * Writes the snapshot in the file to `sink`, and finishes it. Throws CommandRefusedError, which describes the
 * problem with the file.
 */
export function readSnapshotFile({ path, skipsHashCheck }: SnapshotFile, sink: SnapshotSink) {
  const file = openedFile(path);
  try {
    const fileBytes = fstatSync(file).size;
    const hasDigest = fileBytes % SECTOR_BYTES === DIGEST_BYTES;
    const reader = new FileReader(file, fileBytes - (hasDigest ? DIGEST_BYTES : 0));
    checkFileType(path, reader.peek(0, BOLT_MAGIC_AT + 4));
    if (!hasDigest && !skipsHashCheck) throw incomplete(path, fileBytes);
    readSections(reader, sink);
    /** The SHA-256 of the snapshot in hexadecimal digits. */
    const digest = reader.digest();
    if (
      !skipsHashCheck &&
      digest !== new FileReader(file, fileBytes).peek(reader.end, DIGEST_BYTES).toString('hex')
    )
      throw damaged(path, 'its SHA-256 does not match the one at its end');
    sink.finish();
    return { fileBytes, digest };
  } catch (thrown) {
    if (thrown instanceof DamagedSnapshotError) throw damaged(path, damageOf(thrown), thrown);
    if (thrown instanceof CommandRefusedError) throw thrown;
    throw unreadable(path, thrown);
  } finally {
    closeSync(file);
  }
}

/** Reads everything except the zeros at the end. No section is empty, so a length of zero marks the end. */
function readSections(reader: FileReader, sink: SnapshotSink): void {
  sink.write(reader.take(PREFACE_BYTES));
  while (reader.left >= SECTION_BYTES) {
    const length = reader.peek(reader.position, 4).readUInt32LE();
    if (length === 0) break;
    sink.write(reader.take(Math.min(length, MAX_CONTENT_BYTES) + SECTION_BYTES));
  }
  while (reader.left > 0) reader.take(SECTOR_BYTES);
}

class FileReader {
  readonly #file: number;
  readonly #hash: Hash = createHash('sha256');
  /** The offset at which the snapshot ends. */
  readonly end: number;
  position = 0;

  constructor(file: number, end: number) {
    this.#file = file;
    this.end = end;
  }

  get left(): number {
    return this.end - this.position;
  }

  /** Returns up to `length` bytes, and fewer at the end. */
  peek(position: number, length: number): Buffer {
    const bytes = Buffer.alloc(Math.max(0, Math.min(length, this.end - position)));
    let read = 0;
    while (read < bytes.length) {
      const count = readSync(this.#file, bytes, read, bytes.length - read, position + read);
      if (count === 0) break;
      read += count;
    }
    return bytes.subarray(0, read);
  }

  take(length: number): Buffer {
    const bytes = this.peek(this.position, length);
    if (bytes.length === 0) throw new Error('it became shorter while it was read');
    this.#hash.update(bytes);
    this.position += bytes.length;
    return bytes;
  }

  digest(): string {
    return this.#hash.digest('hex');
  }
}

function openedFile(path: string): number {
  try {
    return openSync(path, 'r');
  } catch (cause) {
    throw unreadable(path, cause);
  }
}

function checkFileType(path: string, start: Buffer): void {
  if (start.toString('latin1', 0, PREFACE.length) === PREFACE) return;
  if (start.length >= BOLT_MAGIC_AT + 4 && start.readUInt32LE(BOLT_MAGIC_AT) === BOLT_MAGIC) {
    throw new CommandRefusedError(
      `Cannot read ${path}: it is an etcd snapshot (a bbolt database), which raftchart cannot read.\n` +
        'To move the data, restore the file with etcdctl, start etcd with it, and copy its keys to a ' +
        'running raftchart server: etcdctl make-mirror --endpoints=ETCD RAFTCHART',
    );
  }
  throw new CommandRefusedError(
    `Cannot read ${path}: it is not a raftchart snapshot. ` +
      'Use a file that etcdctl snapshot save has taken from a raftchart server.',
  );
}

function incomplete(path: string, bytes: number): CommandRefusedError {
  return new CommandRefusedError(
    `Cannot read ${path}: its ${bytes} bytes do not end with a checksum, so it may be truncated. Save ` +
      'the snapshot again, or pass --skip-hash-check if the checksum was removed on purpose.',
  );
}

function damaged(path: string, reason: string, cause?: unknown): CommandRefusedError {
  return new CommandRefusedError(
    `Cannot use ${path}: the file is damaged: ${reason}. Use another copy, or save the snapshot again.`,
    { cause },
  );
}

/** Extracts the description of the damage. The rest of the message is advice for a running server. */
function damageOf({ message }: DamagedSnapshotError): string {
  return /at byte \d+.*?(?=\. The state)/.exec(message)?.[0] ?? message;
}

function unreadable(path: string, cause: unknown): CommandRefusedError {
  const reason = messageOf(cause);
  return new CommandRefusedError(`Cannot read ${path}: ${reason}. Correct the path or its permissions.`, {
    cause,
  });
}

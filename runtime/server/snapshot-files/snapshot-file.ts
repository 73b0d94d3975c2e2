/**
 * Reads files that `etcdctl snapshot save` has written. From a raftchart server, that is a snapshot of the
 * key-value store with zeros up to a multiple of 512 bytes; from etcd, a bbolt database. Both end with their
 * SHA-256.
 */
import { closeSync, fstatSync, openSync } from 'node:fs';
import { defined } from '../../base/assert.ts';
import { DamagedSnapshotError, describeDamage } from '../../base/errors.ts';
import { codeOf, messageOf } from '../../base/value-kinds.ts';
import { zlibChecksum } from '../../node/base/zlib-checksum.ts';
import type { MachineState } from '../../store/machine-state.ts';
import { KeyValueRestoration } from '../../store/snapshot-sink.ts';
import { CommandLineError } from '../command-line/command-errors.ts';
import { isBoltFile } from './bolt/bolt-format.ts';
import { readEtcdDatabase } from './etcd/import-store.ts';
import { DamagedFileError, FileReader } from './file-reader.ts';
import { lostChangesWarnings } from './lost-changes.ts';
import { progressOf } from './progress.ts';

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

export interface SnapshotFile {
  readonly path: string;
  /** Accepts a file whose checksum is missing or wrong. */
  readonly skipsHashCheck: boolean;
}

export interface SnapshotContents {
  readonly state: MachineState;
  /** What the file lacks, or what could not be taken over from etcd, as sentences for the operator. */
  readonly warnings: readonly string[];
  readonly fileBytes: number;
  /** The SHA-256 of the snapshot in hexadecimal digits. */
  readonly digest: string;
}

/** Throws CommandLineError, which describes the problem with the file. */
export function readSnapshotFile({ path, skipsHashCheck }: SnapshotFile): SnapshotContents {
  const file = openedFile(path);
  try {
    const fileBytes = fstatSync(file).size;
    const hasDigest = fileBytes % SECTOR_BYTES === DIGEST_BYTES;
    const reader = new FileReader(file, fileBytes - (hasDigest ? DIGEST_BYTES : 0));
    const start = reader.read(0, SECTOR_BYTES);
    const isOwn = start.toString('latin1', 0, PREFACE.length) === PREFACE;
    if (!isOwn && !isBoltFile(start)) throw unknownFormat(path);
    if (!hasDigest && !skipsHashCheck) throw incomplete(path, fileBytes);
    // Our sections have checksums, which locate any damage. etcd's pages have none, so its hash comes first.
    const own = isOwn ? readSections(reader) : undefined;
    const digest = reader.sha256();
    if (!skipsHashCheck && !digest.equals(new FileReader(file, fileBytes).read(reader.end, DIGEST_BYTES)))
      throw new DamagedFileError('its SHA-256 does not match the one at its end');
    return { ...(own ?? readEtcdDatabase(reader)), fileBytes, digest: digest.toString('hex') };
  } catch (thrown) {
    if (thrown instanceof DamagedSnapshotError) throw damaged(path, describeDamage(thrown), thrown);
    if (thrown instanceof DamagedFileError) throw damaged(path, thrown.message, thrown);
    // Anything but a system error is a refusal or a bug.
    throw /^E[A-Z]+$/.test(codeOf(thrown)) ? unreadable(path, thrown) : thrown;
  } finally {
    closeSync(file);
  }
}

/** Reads everything except the zeros at the end. No section is empty, so a length of zero marks the end. */
function readSections(reader: FileReader): Pick<SnapshotContents, 'state' | 'warnings'> {
  const restored: MachineState[] = [];
  const sink = new KeyValueRestoration(zlibChecksum, (state) => restored.push(state));
  const progress = progressOf('Reading the snapshot', reader.end);
  sink.write(reader.read(0, PREFACE_BYTES));
  for (let position = PREFACE_BYTES; position + SECTION_BYTES <= reader.end; ) {
    progress(position);
    const length = reader.read(position, 4).readUInt32LE();
    if (length === 0) break;
    const section = reader.read(position, Math.min(length, MAX_CONTENT_BYTES) + SECTION_BYTES);
    sink.write(section);
    position += section.length;
  }
  sink.finish();
  const state = defined(restored[0]);
  return { state, warnings: lostChangesWarnings(state.store) };
}

function openedFile(path: string): number {
  try {
    return openSync(path, 'r');
  } catch (cause) {
    throw unreadable(path, cause);
  }
}

function unknownFormat(path: string): CommandLineError {
  return new CommandLineError(
    `Cannot read ${path}: it is not a raftchart snapshot, nor one of etcd. ` +
      'Use a file that etcdctl snapshot save has written. For a backup of the library, use raftchart admin.',
  );
}

function incomplete(path: string, bytes: number): CommandLineError {
  return new CommandLineError(
    `Cannot read ${path}: its ${bytes} bytes do not end with a checksum, so it may be truncated. Save ` +
      'the snapshot again. If the file is a copy of member/snap/db from a stopped etcd, or the checksum was ' +
      'removed on purpose, pass --skip-hash-check to snapshot status or snapshot restore.',
  );
}

function damaged(path: string, reason: string, cause?: unknown): CommandLineError {
  return new CommandLineError(
    `Cannot use ${path}: the file is damaged: ${reason}. Use another copy, or save the snapshot again.`,
    { cause },
  );
}

function unreadable(path: string, cause: unknown): CommandLineError {
  const why =
    codeOf(cause) === 'EISDIR'
      ? "it is a directory. Name a snapshot file, or the file member/snap/db in etcd's data directory."
      : `${messageOf(cause)}. Correct the path or its permissions.`;
  return new CommandLineError(`Cannot read ${path}: ${why}`, { cause });
}

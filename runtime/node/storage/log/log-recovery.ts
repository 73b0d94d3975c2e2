/** Log recovery: reads all segments, discards torn writes, and determines where appending resumes. */

import { join } from 'node:path';
import { DamagedStorageError } from '../../../raft/storage/storage-errors.ts';
import { type FileSystem, readFullySync, writeAllSync } from '../../system/file-system.ts';
import { SHARED_BLOCKS_FORMAT } from '../format-version.ts';
import { DISK_BLOCK_BYTES, isBlank, roundUpToDiskBlock, SECTOR_BYTES } from '../sectors.ts';
import type { SyncRecord } from '../sync-record.ts';
import { LogReplay, type ReplayedSegment, type ReplaySettings, type SegmentFile } from './log-replay.ts';
import {
  ordinalOf,
  readSegmentHeader,
  type StorageIdentity,
  segmentHeaderBlock,
  segmentName,
} from './segment-header.ts';

export interface RecoveredLog {
  readonly replay: LogReplay;
  /** The segments that contain batches, oldest first. The last one may have space left. */
  readonly segments: readonly ReplayedSegment[];
  /** The ordinal of a durable preallocated segment, which has only its header; null if there is none. */
  readonly prepared: number | null;
}

export interface LogDirectory {
  readonly files: FileSystem;
  readonly directory: string;
  readonly identity: StorageIdentity;
  /** The size of a regular segment. */
  readonly segmentBytes: number;
  /** The log format that is written. It stays the same until the directory is opened again. */
  readonly format: number;
}

interface RecoverySettings extends Omit<ReplaySettings, 'files' | 'identity'> {
  /** True if nothing was ever persisted in this directory. Only then may the first segment be missing. */
  readonly isNew: boolean;
  /** Records whether an earlier fsync has failed, and a batch that the log must have. */
  readonly syncs: SyncRecord;
  /** Validates the log as a whole, and throws to reject it. It is called before recovery modifies the log. */
  readonly accept: (replay: LogReplay) => void;
}

type LogLocation = Omit<LogDirectory, 'segmentBytes' | 'format'>;
type ReadSettings = Omit<RecoverySettings, 'accept'>;

/** Replays the log without modifying anything. Throws DamagedStorageError. */
export function readLog(location: LogLocation, settings: ReadSettings) {
  const ordinals = presentSegments(location, settings);
  const reader = new SegmentReader(location);
  const used = withoutUnusedTail(reader, ordinals);
  const replay = new LogReplay({ ...settings, files: location.files, identity: location.identity });
  const replayed = used.map((ordinal) => {
    const segment = reader.read(ordinal);
    return reader.withoutFailures(() => replay.replay(segment));
  });
  reader.withoutFailures(() => replay.throwIfTailDamaged());
  reader.end();
  if (!replay.hasBegun) throw missingBeginning(location.directory, settings.firstSegment);
  const { lastSequence } = settings.syncs;
  if (replay.nextSequence <= lastSequence) {
    const { ordinal = settings.firstSegment, end: offset = 0 } = replayed.at(-1) ?? {};
    const path = join(location.directory, segmentName(ordinal));
    const actual = `nothing, nor does a later segment, although batch ${lastSequence} was synced`;
    throw new DamagedStorageError({ path, offset, expected: `batch ${replay.nextSequence}`, actual });
  }
  return { replay, replayed, ordinals, used };
}

/**
 * Replays and repairs the log. If it throws DamagedStorageError, it has changed nothing except for removing
 * obsolete segments.
 */
export function recoverLog(location: LogDirectory, settings: RecoverySettings): RecoveredLog {
  // A crash may have happened after `firstSegment` was saved but before the older segments were released.
  for (const ordinal of ordinalsIn(location))
    if (ordinal < settings.firstSegment)
      location.files.remove(join(location.directory, segmentName(ordinal)));
  const { replay, replayed, ordinals, used } = readLog(location, settings);
  settings.accept(replay);
  const segments = replayed
    .slice(0, replayed.findLastIndex(({ hasBatches }) => hasBatches) + 1)
    .map((segment) =>
      segment.ordinal < replay.lastResetSegment ? { ...segment, highestIndex: 0 } : segment,
    );
  const newest = segments.at(-1);
  if (newest !== undefined) repairTail(location, newest, settings.syncs);
  const next = settings.firstSegment + segments.length;
  const isPrepared = settings.syncs.isClean && !used.includes(next);
  const { syncs } = settings;
  return { replay, segments, prepared: preparedSegment(location, { ordinals, next, isPrepared, syncs }) };
}

function ordinalsIn({ files, directory }: LogLocation): number[] {
  const ordinals = files.list(directory).flatMap((name) => ordinalOf(name) ?? []);
  return ordinals.sort((one, other) => one - other);
}

/**
 * Returns the ordinals of the required segments. Throws if one is missing, or if a directory that is not new
 * has no segments.
 */
function presentSegments(location: LogLocation, { firstSegment, isNew }: ReadSettings): number[] {
  const { directory } = location;
  const ordinals = ordinalsIn(location).filter((ordinal) => ordinal >= firstSegment);
  ordinals.forEach((ordinal, position) => {
    const expected = firstSegment + position;
    if (ordinal !== expected) throw missingSegment(directory, expected);
  });
  if (ordinals.length === 0 && !isNew) throw missingSegment(directory, firstSegment);
  return ordinals;
}

function missingSegment(directory: string, ordinal: number): DamagedStorageError {
  const path = join(directory, segmentName(ordinal));
  return new DamagedStorageError({ path, offset: 0, expected: 'a segment of the log', actual: 'no file' });
}

function missingBeginning(directory: string, ordinal: number): DamagedStorageError {
  const path = join(directory, segmentName(ordinal));
  return new DamagedStorageError({
    path,
    offset: 0,
    expected: 'the first batch of the log',
    actual: 'no batch',
  });
}

/** Reads segments one at a time into a reused buffer. */
class SegmentReader {
  readonly #location: LogLocation;
  #memory = Buffer.alloc(0);
  /** Read errors by path. */
  readonly #failures = new Map<string, unknown>();

  constructor(location: LogLocation) {
    this.#location = location;
  }

  /** The bytes are valid until the next call. */
  read(ordinal: number): SegmentFile {
    const { files, directory } = this.#location;
    const path = join(directory, segmentName(ordinal));
    const file = files.open(path, 'existing');
    try {
      const byteLength = files.sizeOf(file);
      if (byteLength > this.#memory.length)
        this.#memory = Buffer.allocUnsafeSlow(roundUpToDiskBlock(byteLength));
      const bytes = this.#memory.subarray(0, byteLength);
      const { byteLength: readBytes, failures } = readBlocksSync(files, file, bytes, 0);
      if (failures.length > 0) this.#failures.set(path, failures[0]);
      return { path, ordinal, bytes: bytes.subarray(0, readBytes) };
    } finally {
      files.close(file);
    }
  }

  /**
   * Runs `replay`. If it reports corruption in a file that had a read error, throws that error instead,
   * because the data may well be intact.
   */
  withoutFailures<Result>(replay: () => Result): Result {
    try {
      return replay();
    } catch (cause) {
      throw (cause instanceof DamagedStorageError && this.#failures.get(cause.path)) || cause;
    }
  }

  /** Frees the memory at once. V8 would keep it until the next full garbage collection. */
  end(): void {
    structuredClone(null, { transfer: [this.#memory.buffer as ArrayBuffer] });
  }
}

/** Segments are filled in order, so unused ones are at the end. */
function withoutUnusedTail(reader: SegmentReader, ordinals: readonly number[]): readonly number[] {
  const lastUsed = ordinals.findLastIndex((ordinal) => {
    const { bytes } = reader.read(ordinal);
    // The next segment is preallocated only after the first batch, which a file this short has lost.
    const isEmptied = bytes.length < DISK_BLOCK_BYTES + SECTOR_BYTES && ordinal !== ordinals.at(-1);
    return isEmptied || !isUnused(bytes);
  });
  return ordinals.slice(0, lastUsed + 1);
}

/**
 * True if nothing follows the header. A format 3 segment counts as used, because its header was written with
 * its first batch, and so proves that the earlier batches were acknowledged.
 */
function isUnused(bytes: Buffer): boolean {
  if (!isBlank(bytes, SECTOR_BYTES, bytes.length)) return false;
  return readSegmentHeader(bytes)?.version !== SHARED_BLOCKS_FORMAT;
}

interface NextSegment {
  readonly ordinals: readonly number[];
  readonly next: number;
  /** True if everything after the header is known to be durable zeros. */
  readonly isPrepared: boolean;
  readonly syncs: SyncRecord;
}

/**
 * Resets the next segment, if it exists, to its preallocated state, and removes all other unused segments.
 * Returns the ordinal of that segment, or null.
 */
function preparedSegment(
  location: LogDirectory,
  { ordinals, next, isPrepared, syncs }: NextSegment,
): number | null {
  const { files, directory, identity, segmentBytes, format } = location;
  // Remove the newest first, so that a crash in this loop leaves no gap in the ordinals.
  for (const ordinal of ordinals.filter((each) => each > next).reverse()) {
    files.remove(join(directory, segmentName(ordinal)));
  }
  files.flushDirectorySync(directory);
  if (!ordinals.includes(next)) return null;
  const path = join(directory, segmentName(next));
  const fileBytes = sizeOf(files, path);
  const isWhole = isPrepared && fileBytes === segmentBytes;
  if (!isWhole) syncs.forget();
  const header = segmentHeaderBlock(identity, { version: format, ordinal: next, segmentBytes });
  const bytes = isWhole ? header : Buffer.concat([header], segmentBytes);
  overwrite(location, path, { bytes, position: 0 });
  // Only now: a file that is shorter than its header says, and ends within a torn batch, would be refused.
  if (fileBytes > segmentBytes) files.truncate(path, segmentBytes);
  return next;
}

/**
 * Zeroes the rest of the newest segment, unless the zeros are known to be durable, and syncs the file.
 * Remains of a torn batch could otherwise make the next torn write at this offset look like corruption. Also
 * restores the length of a truncated file. It never writes to a block of a complete batch, so it leaves a
 * format 3 segment unchanged; appending then resumes in the next segment.
 */
function repairTail(location: LogDirectory, segment: ReplayedSegment, syncs: SyncRecord): void {
  const { path, version, end, segmentBytes, isBlankAfterEnd } = segment;
  if (sizeOf(location.files, path) < segmentBytes) location.files.truncate(path, segmentBytes);
  const isSettled = version === SHARED_BLOCKS_FORMAT || (syncs.isClean && isBlankAfterEnd);
  if (!isSettled) syncs.forget();
  const bytes = Buffer.alloc(isSettled ? 0 : Math.max(0, segmentBytes - end));
  overwrite(location, path, { bytes, position: end });
}

function sizeOf(files: FileSystem, path: string): number {
  const file = files.open(path, 'existing');
  try {
    return files.sizeOf(file);
  } finally {
    files.close(file);
  }
}

/** Writes the bytes, and syncs the whole file, including the writes of the previous process. */
function overwrite(
  { files }: LogDirectory,
  path: string,
  content: { bytes: Buffer; position: number },
): void {
  const file = files.open(path, 'existing');
  try {
    writeAllSync(files, { file, ...content, from: 0, to: content.bytes.length });
    files.flushSync(file);
  } finally {
    files.close(file);
  }
}

/** The filler for unreadable blocks. It looks neither like a blank sector nor like valid data. */
const UNREADABLE = 0xff;

/** Give up after this many bad blocks, because reading the rest of a failing disk could take hours. */
const MAX_FAILURES = 16;

interface ReadBlocks {
  /** Smaller than requested at the end of the file. */
  readonly byteLength: number;
  /** The read errors; empty if all blocks were readable. */
  readonly failures: readonly unknown[];
}

/**
 * Reads a file that may have bad blocks, and salvages the readable ones. Reads into `bytes`, bisecting around
 * read errors. Throws the read error if there are too many.
 */
function readBlocksSync(files: FileSystem, file: number, bytes: Buffer, position: number): ReadBlocks {
  const failures: unknown[] = [];
  const readRange = (from: number, to: number): number => {
    try {
      return from + readFullySync(files, file, bytes.subarray(from, to), position + from);
    } catch (cause) {
      if (to - from > DISK_BLOCK_BYTES) {
        const middle = from + Math.ceil((to - from) / 2 / DISK_BLOCK_BYTES) * DISK_BLOCK_BYTES;
        const end = readRange(from, middle);
        return end < middle ? end : readRange(middle, to);
      }
      failures.push(cause);
      if (failures.length > MAX_FAILURES) throw cause;
      bytes.fill(UNREADABLE, from, to);
      return to;
    }
  };
  return { byteLength: readRange(0, bytes.length), failures };
}

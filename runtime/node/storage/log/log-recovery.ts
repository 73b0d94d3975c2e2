/** Reads all segments, removes interrupted writes, and determines where writing continues. */

import { join } from 'node:path';
import { DamagedStorageError } from '../../../raft/storage/storage-errors.ts';
import { type FileSystem, writeAllSync } from '../file-system.ts';
import { LOG_VERSION, SHARED_BLOCKS_VERSION } from '../format-version.ts';
import { isBlank, roundUpToDiskBlock, SECTOR_BYTES } from '../sectors.ts';
import type { SyncRecord } from '../sync-record.ts';
import { LogReplay, type ReplayedSegment, type ReplaySettings, type SegmentFile } from './log-replay.ts';
import { readBlocksSync } from './readable-blocks.ts';
import {
  ordinalOf,
  readSegmentHeader,
  type StorageIdentity,
  segmentHeaderBlock,
  segmentName,
} from './segment-header.ts';

export interface RecoveredLog {
  readonly replay: LogReplay;
  /** The segments with batches, oldest first. The last one may have room. */
  readonly segments: readonly ReplayedSegment[];
  /** The ordinal of a durable segment that has only its header; null if there is none. */
  readonly prepared: number | null;
}

export interface LogDirectory {
  readonly files: FileSystem;
  readonly directory: string;
  readonly identity: StorageIdentity;
  /** The normal size of a segment. */
  readonly segmentBytes: number;
}

export interface RecoverySettings extends Omit<ReplaySettings, 'files' | 'identity'> {
  /** True if nothing was ever saved here, so that the first segment may be missing. */
  readonly isNew: boolean;
  /** Tells whether everything that can be read is durable. */
  readonly syncs: SyncRecord;
  /**
   * Throws if the log as a whole is invalid. Nothing was changed before this call. After it, the directory
   * has the current version.
   */
  readonly accept: (replay: LogReplay) => void;
}

type LogLocation = Omit<LogDirectory, 'segmentBytes'>;
type ReadSettings = Omit<RecoverySettings, 'syncs' | 'accept'>;

/** Replays the log, and changes nothing. Throws DamagedStorageError. */
export function readLog(place: LogLocation, settings: ReadSettings) {
  const ordinals = presentSegments(place, settings);
  const reading = new SegmentReading(place);
  const used = withoutUnusedTail(reading, ordinals);
  const replay = new LogReplay({ ...settings, files: place.files, identity: place.identity });
  const replayed = used.map((ordinal) => {
    const segment = reading.read(ordinal);
    return reading.withoutFailures(() => replay.replay(segment));
  });
  reading.withoutFailures(() => replay.refuseDamagedTail());
  reading.end();
  if (!replay.hasBegun) throw missingBeginning(place.directory, settings.firstSegment);
  return { replay, replayed, ordinals, used };
}

/**
 * Throws DamagedStorageError before it changes anything, except for removing segments that are no longer
 * needed.
 */
export function recoverLog(place: LogDirectory, settings: RecoverySettings): RecoveredLog {
  for (const ordinal of ordinalsIn(place))
    if (ordinal < settings.firstSegment) place.files.remove(join(place.directory, segmentName(ordinal)));
  const { replay, replayed, ordinals, used } = readLog(place, settings);
  settings.accept(replay);
  const segments = replayed
    .slice(0, replayed.findLastIndex(({ hasBatches }) => hasBatches) + 1)
    .map((segment) => (segment.ordinal < replay.restartedIn ? { ...segment, highestIndex: 0 } : segment));
  const newest = segments.at(-1);
  if (newest !== undefined) settleTail(place, newest, settings.syncs);
  const next = settings.firstSegment + segments.length;
  const isPrepared = settings.syncs.isClean && !used.includes(next);
  const { syncs } = settings;
  return { replay, segments, prepared: preparedSegment(place, { ordinals, next, isPrepared, syncs }) };
}

function ordinalsIn({ files, directory }: LogLocation): number[] {
  const ordinals = files.list(directory).flatMap((name) => ordinalOf(name) ?? []);
  return ordinals.sort((one, other) => one - other);
}

/** Returns the ordinals of the needed segments. They have no gaps, and only a new server has none. */
function presentSegments(place: LogLocation, { firstSegment, isNew }: ReadSettings): number[] {
  const { directory } = place;
  const ordinals = ordinalsIn(place).filter((ordinal) => ordinal >= firstSegment);
  ordinals.forEach((ordinal, position) => {
    const wanted = firstSegment + position;
    if (ordinal !== wanted) throw missingSegment(directory, wanted);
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

/** Reads one segment after another into the same memory. */
class SegmentReading {
  readonly #place: LogLocation;
  #memory = Buffer.alloc(0);
  /** Read errors by path. */
  readonly #failures = new Map<string, unknown>();

  constructor(place: LogLocation) {
    this.#place = place;
  }

  /** The bytes are valid until the next call. */
  read(ordinal: number): SegmentFile {
    const { files, directory } = this.#place;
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
   * Replaces a DamagedStorageError by the read error that caused it, because an unreadable block is not
   * damage.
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
function withoutUnusedTail(reading: SegmentReading, ordinals: readonly number[]): readonly number[] {
  const lastUsed = ordinals.findLastIndex((ordinal) => !isUnused(reading.read(ordinal).bytes));
  return ordinals.slice(0, lastUsed + 1);
}

/**
 * True if nothing follows the header. In version 3 the header is part of a write, and proves that earlier
 * batches were acknowledged.
 */
function isUnused(bytes: Buffer): boolean {
  if (!isBlank(bytes, SECTOR_BYTES, bytes.length)) return false;
  return readSegmentHeader(bytes)?.version !== SHARED_BLOCKS_VERSION;
}

interface NextSegment {
  readonly ordinals: readonly number[];
  readonly next: number;
  /** True if the segment is still as it was prepared, except for its header. */
  readonly isPrepared: boolean;
  readonly syncs: SyncRecord;
}

/** Restores the next segment to its prepared state if it exists. Removes all other unused segments. */
function preparedSegment(
  place: LogDirectory,
  { ordinals, next, isPrepared, syncs }: NextSegment,
): number | null {
  const { files, directory, identity, segmentBytes } = place;
  for (const ordinal of ordinals.filter((each) => each > next).reverse()) {
    files.remove(join(directory, segmentName(ordinal)));
  }
  files.flushDirectorySync(directory);
  if (!ordinals.includes(next)) return null;
  const path = join(directory, segmentName(next));
  const isWhole = isPrepared && sizeOf(files, path) === segmentBytes;
  if (!isWhole) {
    syncs.forget();
    files.truncate(path, segmentBytes);
  }
  const header = segmentHeaderBlock(identity, { ordinal: next, segmentBytes });
  const bytes = isWhole ? header : Buffer.concat([header], segmentBytes);
  overwrite(place, path, { bytes, position: 0 });
  return next;
}

/**
 * Fills the rest of the newest segment with zeros, unless they are known to be durable, and syncs the file.
 * Restores the length of a shortened file. Never writes to the block of a batch. A segment with shared blocks
 * is not changed, because writing continues in the next one.
 */
function settleTail(place: LogDirectory, segment: ReplayedSegment, syncs: SyncRecord): void {
  const { path, version, end, segmentBytes, isBlankAfterEnd } = segment;
  if (sizeOf(place.files, path) < segmentBytes) place.files.truncate(path, segmentBytes);
  const isSettled = version !== LOG_VERSION || (syncs.isClean && isBlankAfterEnd);
  if (!isSettled) syncs.forget();
  const bytes = Buffer.alloc(isSettled ? 0 : Math.max(0, segmentBytes - end));
  overwrite(place, path, { bytes, position: end });
}

function sizeOf(files: FileSystem, path: string): number {
  const file = files.open(path, 'existing');
  try {
    return files.sizeOf(file);
  } finally {
    files.close(file);
  }
}

/** Syncs the whole file, including earlier writes. */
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

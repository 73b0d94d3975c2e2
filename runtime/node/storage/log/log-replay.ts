/**
 * Replays the batches of all segments. Sequence numbers have no gaps, so each readable batch reveals whether
 * an earlier one is missing.
 */

import type { LogEntry, LogIndex, LogPosition, Term } from '../../../../generated/vocabulary.ts';
import type { EntryCodec } from '../../../raft/storage/entry-codec.ts';
import { DamagedStorageError } from '../../../raft/storage/storage-errors.ts';
import type { FileSystem } from '../../system/file-system.ts';
import { SHARED_BLOCKS_FORMAT } from '../format-version.ts';
import { isBlank, isBlankSector, paddedTo, SECTOR_BYTES } from '../sectors.ts';
import {
  type BatchContent,
  type BatchHeader,
  bodyChecksum,
  isWhole,
  readBatchHeader,
  readEntries,
} from './batch-format.ts';
import { inMemory, OpenedBatches, StoredBatch, storedEntry } from './opened-batches.ts';
import {
  checkOwner,
  readSegmentHeader,
  type SegmentHeader,
  type StorageIdentity,
  unitBytesOf,
} from './segment-header.ts';

export interface SegmentFile {
  readonly path: string;
  readonly ordinal: number;
  /** Reused for the next segment, so nothing may keep a view of it. */
  readonly bytes: Buffer;
}

export interface ReplayedSegment {
  readonly ordinal: number;
  readonly path: string;
  readonly segmentBytes: number;
  /** The log format of the segment; null if it has no valid header. */
  readonly version: number | null;
  readonly hasBatches: boolean;
  /** True if something is lost directly before its first readable batch, or if it has none. */
  readonly followsGap: boolean;
  /** The offset after the last batch, or after the header if there is none. */
  readonly end: number;
  /** True if the file has its full length, and all sectors after `end` are blank. */
  readonly isBlankAfterEnd: boolean;
  /**
   * The highest index of any entry in the segment, including overwritten ones; 0 if a later segment resets
   * the log.
   */
  readonly highestIndex: number;
}

export interface ReplaySettings {
  readonly files: FileSystem;
  readonly identity: StorageIdentity;
  readonly codec: EntryCodec;
  /** The persisted term. No entry can have a later one. */
  readonly currentTerm: Term;
  readonly firstSegment: number;
  /**
   * Called for each gap in the log. The lost entries are then replaced by entries with empty commands. If
   * null, a gap is an error.
   */
  readonly onLostEntries: ((damage: DamagedStorageError, gap: LogGap) => void) | null;
  /** Called for each readable entry, with a view of its command that is valid only during the call. */
  readonly onEntry?: ((entry: LogEntry, command: Uint8Array) => void) | undefined;
}

export interface LogGap {
  /** The index of the first entry after the gap. */
  readonly nextIndex: number;
  /** Describes the file that was cut short there; null if the gap has another cause. */
  readonly cut: DamagedStorageError | null;
}

/** A readable batch and its offset. */
interface FoundBatch {
  readonly offset: number;
  readonly header: BatchHeader;
}

export class LogReplay {
  readonly #settings: ReplaySettings;
  /** Loads commands from disk on demand. */
  readonly batches: OpenedBatches;
  /** The recovered entries, without those that a later batch has overwritten. */
  readonly log: LogEntry[] = [];
  /** The expected sequence number of the next batch. */
  nextSequence = 1;
  /** The ordinal of the last segment that resets the log; 0 if there is none. */
  lastResetSegment = 0;
  /** True once the first batch of the log is known. Initially false if older segments were released. */
  #hasBegun: boolean;
  /** The position before the first entry. Its term is 0 if unknown. */
  #before: LogPosition = { index: 0 as LogIndex, term: 0 as Term };
  #highestIndex = 0;
  #followsGap = false;
  #lostCount = 0;
  #last: BatchHeader | null = null;
  /** An unreadable range after the last batch. It is reported if a later batch shows that one is missing. */
  #unreadableTail: DamagedStorageError | null = null;
  /** Corruption after the last batch. It is reported if no later batch is readable. */
  #damagedTail: DamagedStorageError | null = null;
  /** A file that was cut short after the last batch, and may have held further ones. */
  #cutTail: DamagedStorageError | null = null;

  constructor(settings: ReplaySettings) {
    this.#settings = settings;
    // Only the shared log of a host survives lost entries.
    this.batches = new OpenedBatches(settings.files, settings.codec, settings.onLostEntries !== null);
    this.#hasBegun = settings.firstSegment === 1;
  }

  /** The index before the first entry. */
  get before(): number {
    return this.#before.index;
  }

  get lastIndex(): number {
    return this.#before.index + this.log.length;
  }

  /**
   * True if older segments were released, so that the log starts with the oldest remaining one. A later batch
   * may overwrite the log from an even earlier index, and the log then starts there.
   */
  get #startIsUncertain(): boolean {
    return this.#before.term === 0;
  }

  /** False if the first batch is missing. */
  get hasBegun(): boolean {
    return this.#hasBegun;
  }

  replay(segment: SegmentFile): ReplayedSegment {
    const { path, ordinal, bytes } = segment;
    const header = readSegmentHeader(bytes);
    if (header === null) return this.#withoutHeader(segment);
    this.#checkHeader(segment, header);
    const { segmentBytes, version } = header;
    const unitBytes = unitBytesOf(version);
    const padded = paddedTo(unitBytes, bytes);
    this.#highestIndex = 0;
    this.#followsGap = true;
    const end = this.#replayBatches({ ...segment, bytes: padded }, unitBytes);
    const isBlankAfterEnd = isBlank(padded, end, padded.length);
    const { nextSequence } = this;
    const tail = { bytes: padded, offset: end, nextSequence, fileBytes: bytes.length, segmentBytes };
    const isShortened = bytes.length < segmentBytes;
    this.#recordTail(path, {
      // In format 3, a large batch could make its file grow, so a torn write could leave it short.
      asLast: isShortened && version !== SHARED_BLOCKS_FORMAT ? shortenedTailDamage(tail) : tailDamage(tail),
      beforeOthers: followedTailDamage(tail, isBlankAfterEnd),
    });
    return {
      ordinal,
      path,
      segmentBytes,
      version,
      hasBatches: end > unitBytes,
      followsGap: this.#followsGap,
      end,
      isBlankAfterEnd: isBlankAfterEnd && !isShortened,
      highestIndex: this.#highestIndex,
    };
  }

  /**
   * Call this after the last segment. A torn write may have left a segment without a batch, so the last
   * acknowledged batch may be in an earlier one.
   */
  throwIfTailDamaged(): void {
    if (this.#damagedTail !== null) throw this.#damagedTail;
  }

  /**
   * Returns the last batch, or null if there is none. Copies its entries into memory, because the copy that
   * was just read may exist only in the page cache.
   */
  takeLastBatch(): { readonly sequence: number; readonly content: BatchContent } | null {
    if (this.#last === null) return null;
    const { sequence, firstIndex, resetsAfter } = this.#last;
    const entries = this.log.splice(firstIndex - this.before - 1).map(inMemory);
    for (const entry of entries) this.log.push(entry);
    return { sequence, content: { resetsAfter, entries } };
  }

  #withoutHeader(segment: SegmentFile): ReplayedSegment {
    const { path, ordinal } = segment;
    const bytes = paddedTo(SECTOR_BYTES, segment.bytes);
    const { nextSequence } = this;
    const fileBytes = segment.bytes.length;
    this.#recordTail(path, {
      asLast: headerDamage({ bytes, nextSequence, fileBytes }),
      beforeOthers: unreadable(0, 'the header of a segment'),
    });
    return {
      ordinal,
      path,
      segmentBytes: bytes.length,
      version: null,
      hasBatches: false,
      followsGap: true,
      end: 0,
      isBlankAfterEnd: false,
      highestIndex: 0,
    };
  }

  /**
   * Whether a segment's tail counts as damaged depends on what follows it, so both verdicts are recorded:
   * `asLast` applies if the log ends there, and `beforeOthers` if a later batch is found.
   */
  #recordTail(
    path: string,
    { asLast, beforeOthers }: Record<'asLast' | 'beforeOthers', LogDamage | null>,
  ): void {
    if (asLast !== null) this.#damagedTail ??= new DamagedStorageError({ path, ...asLast });
    if (asLast?.actual === FILE_ENDS) this.#cutTail ??= new DamagedStorageError({ path, ...asLast });
    if (beforeOthers !== null) this.#unreadableTail ??= new DamagedStorageError({ path, ...beforeOthers });
  }

  #checkHeader(segment: SegmentFile, header: SegmentHeader): void {
    const { identity, firstSegment } = this.#settings;
    const { path, ordinal } = segment;
    checkOwner(path, header, identity);
    const knowsFirstBatch = header.version === SHARED_BLOCKS_FORMAT;
    if (knowsFirstBatch && !this.#hasBegun && ordinal === firstSegment)
      this.#beginWith(header.firstSequence, header.firstIndex);
    const damage =
      compare('segment', header.ordinal, ordinal) ??
      (knowsFirstBatch
        ? compare('a segment whose first batch is', header.firstSequence, this.nextSequence)
        : null);
    if (damage !== null) throw this.#unreadableTail ?? new DamagedStorageError({ path, ...damage });
  }

  #beginWith(sequence: number, firstIndex: number): void {
    this.#hasBegun = true;
    this.nextSequence = sequence;
    this.#before = { index: (firstIndex - 1) as LogIndex, term: 0 as Term };
  }

  /** Returns the offset after the last batch. */
  #replayBatches(segment: SegmentFile, unitBytes: number): number {
    const { path, ordinal } = segment;
    let end = unitBytes;
    for (;;) {
      const lostCount = this.#lostCount;
      const found = this.#findBatch(segment, end, unitBytes);
      if (found === null) return end;
      if (end === unitBytes) this.#followsGap = found.offset > unitBytes || this.#lostCount > lostCount;
      const { header, offset } = found;
      const reason = this.#truncateFor(header) ?? this.#applyEntries(segment, found);
      if (reason !== null) throw new DamagedStorageError({ path, offset, ...reason });
      if (header.resetsAfter !== null) {
        this.lastResetSegment = ordinal;
        this.#highestIndex = 0;
      }
      this.#highestIndex = Math.max(this.#highestIndex, this.lastIndex);
      this.nextSequence = header.sequence + 1;
      this.#last = header;
      this.#unreadableTail = null;
      this.#damagedTail = null;
      this.#cutTail = null;
      end = offset + header.extentBytes;
    }
  }

  /**
   * Returns the next readable batch at or after `from`, or null. Throws if an earlier batch is missing. One
   * copy of a batch that was written twice may be missing.
   */
  #findBatch({ path, ordinal, bytes }: SegmentFile, from: number, unitBytes: number): FoundBatch | null {
    for (let offset = from; offset < bytes.length; offset += unitBytes) {
      const header = readBatchHeader(bytes, offset);
      if (header === null) continue;
      const { sequence, repeats, firstIndex } = header;
      const isFirst = ordinal === this.#settings.firstSegment && offset === unitBytes;
      if (!this.#hasBegun && (isFirst || repeats)) this.#beginWith(sequence, firstIndex);
      const isExpected = sequence === this.nextSequence || (repeats && sequence === this.nextSequence - 1);
      const isReadable = isWhole(bytes, offset, header);
      if (!isExpected) this.#skipGap({ header, isReadable }, this.#missing(path, from, sequence));
      if (isReadable) return { offset, header };
    }
    return null;
  }

  #missing(path: string, offset: number, later: number): DamagedStorageError {
    const expected = this.#hasBegun ? `batch ${this.nextSequence}` : 'the first batch of the log';
    const actual = `something else, although batch ${later} was written after it`;
    return this.#unreadableTail ?? new DamagedStorageError({ path, offset, expected, actual });
  }

  /**
   * Skips a gap and resumes with this batch, or throws `damage`. The batch must be complete: a torn one would
   * be discarded, and the next start would then see no evidence of the gap.
   */
  #skipGap(
    { header, isReadable }: { readonly header: BatchHeader; readonly isReadable: boolean },
    damage: DamagedStorageError,
  ): void {
    const { sequence, firstIndex, resetsAfter } = header;
    const { onLostEntries } = this.#settings;
    const isLater = this.#hasBegun && sequence > this.nextSequence && firstIndex > this.lastIndex + 1;
    if (onLostEntries === null || !isReadable || !isLater || resetsAfter !== null) throw damage;
    onLostEntries(damage, { nextIndex: firstIndex, cut: this.#cutTail });
    this.#lostCount += 1;
    // A gap at the start follows no known term. With term 0 there, the log would seem to contradict its
    // snapshot, and be discarded. Only a host's log has gaps, and all its entries have term 1.
    const term = this.log.at(-1)?.term ?? (1 as Term);
    for (let index = this.lastIndex + 1; index < firstIndex; index += 1)
      this.log.push(lostEntry(index, term));
    this.nextSequence = sequence;
    this.#unreadableTail = null;
  }

  /** Truncates the entries that the batch overwrites. */
  #truncateFor({ firstIndex, resetsAfter }: BatchHeader): DamageDescription | null {
    if (resetsAfter !== null) return this.#reset(resetsAfter);
    if (firstIndex <= this.before && this.#startIsUncertain && firstIndex >= 1) {
      this.log.length = 0;
      this.#before = { index: (firstIndex - 1) as LogIndex, term: 0 as Term };
    }
    const [from, to] = [this.before + 1, this.lastIndex + 1];
    if (firstIndex < from || firstIndex > to)
      return { expected: `an entry from ${from} to ${to}`, actual: `entry ${firstIndex}` };
    this.log.length = firstIndex - from;
    return null;
  }

  #reset(position: LogPosition): DamageDescription | null {
    const { currentTerm } = this.#settings;
    const isSane = Number.isSafeInteger(position.index) && Number.isSafeInteger(position.term);
    const goesBack = position.index < this.before && !this.#startIsUncertain;
    if (!isSane || goesBack || position.term > currentTerm) {
      const expected = `a log reset after ${this.before} or later, in a term up to ${currentTerm}`;
      return { expected, actual: `one after ${position.index} of term ${position.term}` };
    }
    this.log.length = 0;
    this.#before = position;
    return null;
  }

  #applyEntries({ path, bytes }: SegmentFile, found: FoundBatch): DamageDescription | null {
    const { currentTerm, codec, onEntry } = this.#settings;
    const { header, offset } = found;
    const { sequence } = header;
    const batch = new StoredBatch({ path, offset, sequence }, this.batches);
    let lastTerm: number = this.log.at(-1)?.term ?? this.#before.term;
    let outOfTerm: LogEntry | null = null;
    const rejection = readEntries(codec, bytes, found, (entry, start) => {
      // The term is saved before its entries, so an entry of a later term means that the vote file is stale.
      if (entry.term < lastTerm || entry.term > currentTerm) outOfTerm ??= entry;
      lastTerm = entry.term;
      // From here on, the entry would read its command from the disk again.
      const command = onEntry && entry.command;
      const stored = storedEntry(entry, batch, start);
      this.log.push(stored);
      if (command !== undefined) onEntry?.(stored, command);
    });
    if (rejection !== null)
      return { expected: `the ${header.entryCount} entries of batch ${sequence}`, actual: rejection };
    return outOfTerm === null ? null : termDamage(outOfTerm, currentTerm);
  }
}

function lostEntry(index: number, term: Term): LogEntry {
  return { index: index as LogIndex, term, kind: 'command', configuration: null, command: new Uint8Array(0) };
}

// Distinguishes corruption from a torn write after the last complete batch. A torn write was never
// acknowledged and can be discarded, whereas discarding a corrupt batch could lose committed entries. See
// "Recovery" in ../README.md.

interface LogDamage {
  readonly offset: number;
  readonly expected: string;
  readonly actual: string;
}

type DamageDescription = Pick<LogDamage, 'expected' | 'actual'>;

interface Tail {
  /** The content of the segment, padded with zeros to a whole sector. */
  readonly bytes: Buffer;
  /** Where the next batch should start. No later batch in this segment is readable. */
  readonly offset: number;
  readonly nextSequence: number;
  /** The actual and the expected length of the file. */
  readonly fileBytes: number;
  readonly segmentBytes: number;
}

/**
 * Checks the tail of a segment, assuming that it is the end of the log. Returns null if the tail was
 * certainly never acknowledged and may be discarded.
 */
function tailDamage(tail: Tail): LogDamage | null {
  const { bytes, offset, nextSequence, fileBytes, segmentBytes } = tail;
  if (isBlankSector(bytes, offset) || offset + SECTOR_BYTES > fileBytes) return null;
  const expected = `batch ${nextSequence}`;
  const header = readBatchHeader(bytes, offset);
  if (header === null) return { offset, expected, actual: 'a sector whose checksum is wrong' };
  // A torn second copy of the last batch. The first copy is complete.
  if (header.sequence < nextSequence) return null;
  const end = offset + header.extentBytes;
  if (end > fileBytes && fileBytes < segmentBytes) return null;
  if (end > bytes.length) return { offset, expected, actual: `a batch of ${header.extentBytes} bytes` };
  // A blank sector proves that the write never completed, so its fsync never returned.
  for (let at = offset; at < offset + header.contentBytes; at += SECTOR_BYTES) {
    if (isBlankSector(bytes, at)) return null;
  }
  // Every sector was written, so the batch may have been acknowledged.
  return checksumDamage(tail, header);
}

/**
 * Like tailDamage, for a file that was cut short. It had its full length before its first write, so the
 * missing part may have held acknowledged batches, unless the log visibly ends before it.
 */
function shortenedTailDamage(tail: Tail): LogDamage | null {
  const { bytes, offset, fileBytes, segmentBytes } = tail;
  if (offset >= segmentBytes) return null;
  const end = offset + (readBatchHeader(bytes, offset)?.contentBytes ?? SECTOR_BYTES);
  for (let at = offset; at < end && at + SECTOR_BYTES <= fileBytes; at += SECTOR_BYTES) {
    if (isBlankSector(bytes, at)) return null;
  }
  return shortenedBy(fileBytes, segmentBytes);
}

/**
 * Checks the tail of a segment, assuming that a later batch is readable, which proves that all earlier ones
 * were acknowledged. Returns null if the tail is clean.
 */
function followedTailDamage(tail: Tail, isBlankAfterEnd: boolean): LogDamage | null {
  const { offset, nextSequence, fileBytes, segmentBytes } = tail;
  if (fileBytes < segmentBytes) return shortenedBy(fileBytes, segmentBytes);
  return isBlankAfterEnd ? null : unreadable(offset, `batch ${nextSequence}`);
}

/**
 * Like tailDamage, for a segment without a valid header. In format 3 the header was written together with the
 * first batch, so both may be torn. Since format 4 it is durable before any batch.
 */
function headerDamage({
  bytes,
  nextSequence,
  fileBytes,
}: Omit<Tail, 'offset' | 'segmentBytes'>): LogDamage | null {
  const location = { offset: 0, expected: 'the header of a segment' };
  for (let at = SECTOR_BYTES; at < bytes.length; at += SECTOR_BYTES) {
    const header = readBatchHeader(bytes, at);
    if (header === null || (header.sequence === nextSequence && header.version === SHARED_BLOCKS_FORMAT))
      continue;
    return { ...location, actual: `something else, although batch ${header.sequence} was written after it` };
  }
  if (fileBytes < SECTOR_BYTES) return { ...location, actual: FILE_ENDS };
  if (isBlankSector(bytes, 0)) return null;
  return { ...location, actual: 'a sector whose checksum is wrong' };
}

/** Describes a complete batch with a wrong checksum. */
function checksumDamage({ bytes, offset }: Tail, header: BatchHeader): LogDamage {
  return {
    offset,
    expected: `batch ${header.sequence} with the checksum ${header.bodyChecksum}`,
    actual: `all of its sectors, but with the checksum ${bodyChecksum(bytes, offset, header)}`,
  };
}

function termDamage({ index, term }: LogEntry, currentTerm: number): DamageDescription {
  const expected = `a non-decreasing term up to the current term ${currentTerm}`;
  return { expected, actual: `entry ${index} of term ${term}` };
}

/** Compares a field of a segment header with its expected value. Returns null if they match. */
function compare(what: string, found: number, wanted: number): LogDamage | null {
  return found === wanted ? null : { offset: 0, expected: `${what} ${wanted}`, actual: `${what} ${found}` };
}

/**
 * Describes an unreadable range before a later segment. The damage is reported only if a sequence number
 * turns out to be missing.
 */
function unreadable(offset: number, expected: string): LogDamage {
  return { offset, expected, actual: 'only part of it, although a later segment was written' };
}

const FILE_ENDS = 'nothing: the file was cut short';

function shortenedBy(fileBytes: number, segmentBytes: number): LogDamage {
  return { offset: fileBytes, expected: `the rest of ${segmentBytes} bytes`, actual: FILE_ENDS };
}

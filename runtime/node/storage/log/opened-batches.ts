/** Reads batches back from the log, with read-ahead and a cache, because entries are needed in sequence. */

import { type LogEntry, LogRecord, type StoredEntries } from '../../../../generated/vocabulary.ts';
import { rethrowIfBroken } from '../../../base/assert.ts';
import { messageOf } from '../../../base/value-kinds.ts';
import { type EntryCodec, type OpenedEntry, viewBefore } from '../../../raft/storage/entry-codec.ts';
import {
  DamagedStorageError,
  isShortage,
  ShortageError,
  StorageFailedError,
} from '../../../raft/storage/storage-errors.ts';
import { type FileSystem, readFullySync } from '../../system/file-system.ts';
import { DISK_BLOCK_BYTES } from '../sectors.ts';
import { bodyChecksum, HEADER_BYTES, readBatchHeader, restorePart, withoutMarkers } from './batch-format.ts';

/**
 * The read-ahead size. It holds a whole batch of a follower, which writes the 256 KiB of entries of an
 * AppendEntries request at once.
 */
const WINDOW_BYTES = 320 * 1024;
/** The cache has two generations of about this size. When the newer one is full, the older one is dropped. */
const CACHE_GENERATION_BYTES = 1024 * 1024;

/**
 * A record of the shared log of this size is read alone, even if it follows the previous one. The rest of its
 * batch may have megabytes of other groups' records, which are obsolete or needed much later.
 */
const ALONE_BYTES = 2048;

/** An upper bound for the encoding of a command entry, without its command. */
const ENTRY_HEAD_BYTES = 64;

/** A range of a segment that was read ahead. It begins with a batch. */
interface Window {
  readonly path: string;
  readonly from: number;
  readonly bytes: Buffer;
}

interface LastCommand {
  readonly sequence: number;
  /** Where its entry begins in the batch, and where the next one does. */
  readonly start: number;
  readonly next: number;
  readonly command: Uint8Array;
}

export class OpenedBatches {
  readonly #files: FileSystem;
  readonly #codec: EntryCodec;
  /** Cached batches by sequence number. The buffers are never reused, so views of them stay valid. */
  #cache = new Map<number, Buffer>();
  #cacheBytes = 0;
  #previousCache = this.#cache;
  #window: Window | null = null;
  /**
   * The command that was read last. The shared log reads a record once for each group entry in it, and this
   * cache avoids verifying the record's checksum each time.
   */
  #lastCommand: LastCommand | null = null;
  readonly #isShared: boolean;
  /** Reused for the next window, because allocating would take longer than reading. */
  #memory = Buffer.alloc(0);
  /** The segments that are open, by path. */
  readonly #handles = new Map<string, number>();

  /** `isShared`: the entries of a batch belong to different groups, which read them at different times. */
  constructor(files: FileSystem, codec: EntryCodec, isShared: boolean) {
    this.#isShared = isShared;
    this.#files = files;
    this.#codec = codec;
  }

  /**
   * Returns the batch up to the end of its entries. Throws DamagedStorageError if it has changed on disk, and
   * ShortageError or StorageFailedError on an I/O error.
   */
  read(location: BatchLocation): Buffer {
    const known = this.#cache.get(location.sequence) ?? this.#previousCache.get(location.sequence);
    if (known !== undefined) return known;
    const batch =
      openWithin(this.#window, location) ??
      openWithin(this.#readWindow(location), location) ??
      changed(location, 'something else');
    this.#addToCache(location.sequence, batch);
    return batch;
  }

  /** Returns the command of the entry that begins at `start` in the batch. Throws as `read` does. */
  commandAt(location: BatchLocation, start: number, commandBytes: number): Uint8Array {
    const { sequence } = location;
    const last = this.#lastCommand?.sequence === sequence ? this.#lastCommand : null;
    if (last?.start === start) return last.command;
    const isInSequence = start === (last?.next ?? HEADER_BYTES);
    const isCached = this.#cache.has(sequence) || this.#previousCache.has(sequence);
    const isAlone = this.#isShared && !isCached && (!isInSequence || commandBytes >= ALONE_BYTES);
    const alone = isAlone ? this.#readAlone(location, start, commandBytes) : null;
    const { entry, next } = alone ?? this.#readWithBatch(location, start, commandBytes);
    this.#lastCommand = { sequence, start, next, command: entry.command };
    return entry.command;
  }

  #readWithBatch(location: BatchLocation, start: number, commandBytes: number) {
    const batch = this.read(location);
    // The checksum of the batch covers the entry, so it need not be verified and decoded again.
    const next = this.#codec.endOf?.(batch, start);
    if (next !== undefined) return { entry: { command: viewBefore(batch, next, commandBytes) }, next };
    const opened = this.#codec.open(batch, start, batch.length);
    return 'refusal' in opened ? changed(location, opened.refusal) : opened;
  }

  /**
   * Reads one entry, which its own checksum protects. Otherwise every group that replays its log would read
   * and verify the batches of all groups. Returns null if anything is wrong: reading the whole batch then
   * finds the entry, or reports the error.
   */
  #readAlone(location: BatchLocation, start: number, commandBytes: number): OpenedEntry | null {
    const read = (from: number, to: number) => {
      const bytes = Buffer.allocUnsafe(to - from);
      const file = this.#handleOf(location.path);
      return bytes.subarray(0, readFullySync(this.#files, file, bytes, location.offset + from));
    };
    try {
      const header = readBatchHeader(read(0, HEADER_BYTES), 0);
      if (header?.sequence !== location.sequence) return null;
      const { payloadEnd, contentBytes } = header;
      const part = read(start, Math.min(payloadEnd, start + ENTRY_HEAD_BYTES + commandBytes));
      restorePart(part, start, read(payloadEnd, contentBytes), payloadEnd);
      const opened = this.#codec.open(part, 0, part.length);
      return 'refusal' in opened ? null : { entry: opened.entry, next: start + opened.next };
    } catch (cause) {
      // An I/O error, which reading the whole batch meets again.
      rethrowIfBroken(cause);
      return null;
    }
  }

  /**
   * A segment stays open until the next microtask. Opening it for each entry would take longer than the
   * reads, and a longer life would need an owner that closes it.
   */
  #handleOf(path: string): number {
    const known = this.#handles.get(path);
    if (known !== undefined) return known;
    const file = this.#files.open(path, 'existing');
    this.#handles.set(path, file);
    queueMicrotask(() => {
      this.#handles.delete(path);
      try {
        this.#files.close(file);
      } catch {
        // Nothing was written through it, so nothing is lost.
      }
    });
    return file;
  }

  #addToCache(sequence: number, batch: Buffer): void {
    if (this.#cacheBytes > CACHE_GENERATION_BYTES) {
      this.#previousCache = this.#cache;
      this.#cache = new Map();
      this.#cacheBytes = 0;
    }
    this.#cache.set(sequence, batch);
    this.#cacheBytes += batch.length;
  }

  #readWindow({ path, offset: from }: BatchLocation): Window {
    this.#window = null;
    try {
      const file = this.#files.open(path, 'existing');
      try {
        const restBytes = Math.max(0, this.#files.sizeOf(file) - from);
        let bytes = this.#readStart(file, from, restBytes);
        const header = readBatchHeader(bytes, 0);
        if (header !== null && header.contentBytes > bytes.length)
          bytes = this.#readRange(file, from, Math.min(header.contentBytes, restBytes));
        this.#window = { path, from, bytes };
        return this.#window;
      } finally {
        this.#files.close(file);
      }
    } catch (cause) {
      if (isShortage(cause)) throw new ShortageError(`read an entry from ${path}`, cause);
      const reason = messageOf(cause);
      const message = `Cannot read an entry from ${path}: ${reason}. Stop the server and check its disk.`;
      throw new StorageFailedError(message, { cause });
    }
  }

  /** Falls back to a single block after a read error, because the bad block may lie beyond the batch. */
  #readStart(file: number, from: number, restBytes: number): Buffer {
    try {
      return this.#readRange(file, from, Math.min(WINDOW_BYTES, restBytes));
    } catch {
      return this.#readRange(file, from, Math.min(DISK_BLOCK_BYTES, restBytes));
    }
  }

  #readRange(file: number, from: number, byteLength: number): Buffer {
    const isLarge = byteLength > WINDOW_BYTES;
    if (!isLarge && byteLength > this.#memory.length) this.#memory = Buffer.allocUnsafeSlow(byteLength);
    const bytes = isLarge ? Buffer.allocUnsafeSlow(byteLength) : this.#memory.subarray(0, byteLength);
    return bytes.subarray(0, readFullySync(this.#files, file, bytes, from));
  }
}

/**
 * Copies the batch out of the window. Returns null unless it is complete and intact there; the window may
 * have been read before the batch was written.
 */
function openWithin(window: Window | null, { path, offset, sequence }: BatchLocation): Buffer | null {
  if (window === null || window.path !== path || offset < window.from) return null;
  const { bytes } = window;
  const at = offset - window.from;
  const header = readBatchHeader(bytes, at);
  if (header === null || header.sequence !== sequence) return null;
  const end = at + header.contentBytes;
  if (end > bytes.length || bodyChecksum(bytes, at, header) !== header.bodyChecksum) return null;
  return withoutMarkers(Buffer.from(bytes.subarray(at, end)), 0, header);
}

function changed({ path, offset, sequence }: BatchLocation, actual: string): never {
  throw new DamagedStorageError({
    path,
    offset,
    expected: `batch ${sequence}, which was there before`,
    actual,
  });
}

interface BatchLocation {
  readonly path: string;
  /** The offset of the batch in the file. */
  readonly offset: number;
  /** The sequence number of the batch. */
  readonly sequence: number;
}

/** Entries whose commands are only on disk, and are loaded on demand. */
export class StoredBatch implements BatchLocation, StoredEntries {
  readonly path: string;
  readonly offset: number;
  readonly sequence: number;
  readonly #batches: OpenedBatches;

  constructor({ path, offset, sequence }: BatchLocation, batches: OpenedBatches) {
    this.path = path;
    this.offset = offset;
    this.sequence = sequence;
    this.#batches = batches;
  }

  read(): Uint8Array {
    return this.#batches.read(this);
  }

  commandAt(start: number, commandBytes: number): Uint8Array {
    return this.#batches.commandAt(this, start, commandBytes);
  }

  /** Evicts the commands of these entries from memory. From now on they are read from this batch on disk. */
  keep(entries: readonly LogEntry[], sealedLength: NonNullable<EntryCodec['sealedLength']>): void {
    let start = HEADER_BYTES;
    for (const entry of entries) {
      const next = start + sealedLength(entry);
      if (entry instanceof LogRecord) entry.keepSeal(this, start);
      start = next;
    }
  }
}

/** Returns the entry with its command evicted from memory. Its encoding begins at `start` in the batch. */
export function storedEntry(entry: LogEntry, batch: StoredBatch, start: number): LogEntry {
  const stored = entry instanceof LogRecord ? entry : new LogRecord(entry, entry.command);
  stored.keepSeal(batch, start);
  return stored;
}

/** Copies the entry into memory, with its command. */
export function inMemory(entry: LogEntry): LogEntry {
  return new LogRecord(entry, entry.command.slice());
}

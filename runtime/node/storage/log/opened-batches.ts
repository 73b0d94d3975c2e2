/** Reads batches of the log again, in large parts, because consecutive entries are needed together. */

import type { EntryCodec } from '../../../raft/storage/entry-codec.ts';
import { DamagedStorageError, StorageFailedError } from '../../../raft/storage/storage-errors.ts';
import { messageOf } from '../../../raft/value-kinds.ts';
import { type FileSystem, readFullySync } from '../file-system.ts';
import { DISK_BLOCK_BYTES } from '../sectors.ts';
import { bodyChecksum, readBatchHeader, withoutMarkers } from './batch-format.ts';
import type { BatchPlace } from './stored-batch.ts';

/** Large enough for a message of entries from a leader, 256 KiB, which a follower writes together. */
const WINDOW_BYTES = 320 * 1024;
/** The size of the batches that are remembered together, and forgotten when the next ones are complete. */
const REMEMBERED_BYTES = 1024 * 1024;

/** A part of a segment that begins with a batch. */
interface Window {
  readonly path: string;
  readonly from: number;
  readonly bytes: Buffer;
}

export class OpenedBatches {
  readonly #files: FileSystem;
  readonly #codec: EntryCodec;
  /** By number. Views of them stay valid. */
  #opened = new Map<number, Buffer>();
  #openedBytes = 0;
  #openedBefore = this.#opened;
  #window: Window | null = null;
  /** A record of a shared log is read once for each entry in it. Its checksum is only computed once. */
  #lastCommand: { readonly batch: Buffer; readonly start: number; readonly command: Uint8Array } | null =
    null;
  /** For the next window. New memory would take longer than the reading. */
  #memory = Buffer.alloc(0);

  constructor(files: FileSystem, codec: EntryCodec) {
    this.#files = files;
    this.#codec = codec;
  }

  /**
   * Returns the batch up to the end of its entries. Throws DamagedStorageError if it is not what was written
   * there, and StorageFailedError if it cannot be read.
   */
  read(place: BatchPlace): Buffer {
    const known = this.#opened.get(place.sequence) ?? this.#openedBefore.get(place.sequence);
    if (known !== undefined) return known;
    const batch =
      openWithin(this.#window, place) ??
      openWithin(this.#readWindow(place), place) ??
      changed(place, 'something else');
    this.#remember(place.sequence, batch);
    return batch;
  }

  /** Returns the command of the entry that begins at `start` in the batch. Throws as `read` does. */
  commandAt(place: BatchPlace, start: number): Uint8Array {
    const batch = this.read(place);
    if (this.#lastCommand?.batch === batch && this.#lastCommand.start === start)
      return this.#lastCommand.command;
    const opened = this.#codec.open(batch, start, batch.length);
    const command = 'refusal' in opened ? changed(place, opened.refusal) : opened.entry.command;
    this.#lastCommand = { batch, start, command };
    return command;
  }

  #remember(sequence: number, batch: Buffer): void {
    if (this.#openedBytes > REMEMBERED_BYTES) {
      this.#openedBefore = this.#opened;
      this.#opened = new Map();
      this.#openedBytes = 0;
    }
    this.#opened.set(sequence, batch);
    this.#openedBytes += batch.length;
  }

  #readWindow({ path, offset: from }: BatchPlace): Window {
    this.#window = null;
    try {
      const file = this.#files.open(path, 'existing');
      try {
        const restBytes = Math.max(0, this.#files.sizeOf(file) - from);
        let bytes = this.#readStart(file, from, restBytes);
        const header = readBatchHeader(bytes, 0);
        if (header !== null && header.contentBytes > bytes.length)
          bytes = this.#readPart(file, from, Math.min(header.contentBytes, restBytes));
        this.#window = { path, from, bytes };
        return this.#window;
      } finally {
        this.#files.close(file);
      }
    } catch (cause) {
      const message = `Cannot read an entry from ${path}: ${messageOf(cause)}. Stop the server, look at its disk.`;
      throw new StorageFailedError(message, { cause });
    }
  }

  /** Reads a single block if the whole window is unreadable, because the batch may be readable. */
  #readStart(file: number, from: number, restBytes: number): Buffer {
    try {
      return this.#readPart(file, from, Math.min(WINDOW_BYTES, restBytes));
    } catch {
      return this.#readPart(file, from, Math.min(DISK_BLOCK_BYTES, restBytes));
    }
  }

  #readPart(file: number, from: number, byteLength: number): Buffer {
    const isLarge = byteLength > WINDOW_BYTES;
    if (!isLarge && byteLength > this.#memory.length) this.#memory = Buffer.allocUnsafeSlow(byteLength);
    const bytes = isLarge ? Buffer.allocUnsafeSlow(byteLength) : this.#memory.subarray(0, byteLength);
    return bytes.subarray(0, readFullySync(this.#files, file, bytes, from));
  }
}

/**
 * Copies the batch out of the window. Returns null if it is not there, whole and unchanged. The window may
 * have been read before the batch was written.
 */
function openWithin(window: Window | null, { path, offset, sequence }: BatchPlace): Buffer | null {
  if (window === null || window.path !== path || offset < window.from) return null;
  const { bytes } = window;
  const at = offset - window.from;
  const header = readBatchHeader(bytes, at);
  if (header === null || header.sequence !== sequence) return null;
  const end = at + header.contentBytes;
  if (end > bytes.length || bodyChecksum(bytes, at, header) !== header.bodyChecksum) return null;
  return withoutMarkers(Buffer.from(bytes.subarray(at, end)), 0, header);
}

function changed({ path, offset, sequence }: BatchPlace, actual: string): never {
  throw new DamagedStorageError({
    path,
    offset,
    expected: `batch ${sequence}, which was there before`,
    actual,
  });
}

/** Entries whose commands are only on disk, and are loaded on demand. */

import { type LogEntry, LogRecord, type StoredEntries } from '../../../../generated/vocabulary.ts';
import type { EntryCodec } from '../../../raft/storage/entry-codec.ts';
import { HEADER_BYTES } from './batch-format.ts';
import type { OpenedBatches } from './opened-batches.ts';

export interface BatchLocation {
  readonly path: string;
  /** The offset of the batch in the file. */
  readonly offset: number;
  /** The sequence number of the batch. */
  readonly sequence: number;
}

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

/** An extent is a run of consecutive entries of one group, stored within one record of the shared log. */

import { type LogEntry, LogRecord, type StoredEntries } from '../../../../generated/vocabulary.ts';
import { type EntryCodec, viewBefore } from '../../../raft/storage/entry-codec.ts';
import { DamagedStorageError } from '../../../raft/storage/storage-errors.ts';
import type { SealedEntries } from './group-record.ts';

/** A decoded entry takes about 100 bytes, so preloading takes at most a tenth of the log's size. */
const MIN_PRELOADED_ENTRY_BYTES = 1024;

/** Reads commands from a record on demand. The host's log has the record in memory or reads it from disk. */
class StoredRecord implements StoredEntries {
  readonly #record: LogEntry;
  readonly #codec: EntryCodec;

  constructor(record: LogEntry, codec: EntryCodec) {
    this.#record = record;
    this.#codec = codec;
  }

  read(): Uint8Array {
    return this.#record.command;
  }

  commandAt(start: number, commandBytes: number): Uint8Array {
    const bytes = this.read();
    // The host's log has verified the record.
    const end = this.#codec.endOf?.(bytes, start);
    if (end !== undefined) return viewBefore(bytes, end, commandBytes);
    return openedAt(this.#codec, this.#record, bytes, start).entry.command;
  }
}

/** The entries from `first` to `last`, inclusive. The record may contain others that are no longer live. */
export class Extent {
  readonly first: number;
  readonly last: number;
  /** The record, as an entry of the host's log. */
  readonly record: LogEntry;
  readonly #entries: SealedEntries;
  readonly #codec: EntryCodec;
  /**
   * The LogEntry objects that the group's Raft server holds for these entries, in order. May include entries
   * outside the extent.
   */
  #held: readonly LogEntry[] = [];
  /** What `preload` has decoded, until `open` takes it. May include entries outside the extent. */
  #preloaded: readonly LogEntry[] | undefined;

  constructor(record: LogEntry, entries: SealedEntries, codec: EntryCodec, range = wholeRange(entries)) {
    this.record = record;
    this.first = range.first;
    this.last = range.last;
    this.#entries = entries;
    this.#codec = codec;
  }

  within(first: number, last: number): Extent {
    const range = { first: Math.max(first, this.first), last: Math.min(last, this.last) };
    const part = new Extent(this.record, this.#entries, this.#codec, range).holding(this.#held);
    part.#preloaded = this.#preloaded;
    return part;
  }

  /** Remembers the LogEntry objects that the server holds, so that `movedTo` can point them at a copy. */
  holding(entries: readonly LogEntry[]): this {
    this.#held = entries;
    return this;
  }

  /**
   * Returns the extent of the same entries in a copy of the record. The LogEntry objects that the server
   * holds are pointed at the copy, because the original is about to be deleted while the server may still
   * read from it.
   */
  movedTo(copy: Extent): Extent {
    const moved = copy.within(this.first, this.last).holding(this.#held);
    const source = new StoredRecord(moved.record, this.#codec);
    const firstIndex = this.#held[0]?.index ?? 0;
    for (const { entry, start } of moved.#walk()) {
      const held = this.#held[entry.index - firstIndex];
      if (held instanceof LogRecord) held.keepSeal(source, start);
    }
    return moved;
  }

  /** Verifies and decodes the entries while recovery has the record in memory. It keeps no view of `bytes`. */
  preload(bytes: Uint8Array): void {
    // Recovery does not know yet which records are obsolete. Millions of small entries would fill the heap.
    if (bytes.length < MIN_PRELOADED_ENTRY_BYTES * this.#entries.count) return;
    try {
      this.#preloaded = this.#decode(bytes);
    } catch (cause) {
      // Only the entries' own group is to fail, and only if it still needs them. `open` finds that out.
      if (!(cause instanceof DamagedStorageError)) throw cause;
    }
  }

  /** Loads the entries. Their commands are read lazily. */
  open(): LogEntry[] {
    const preloaded = this.#preloaded?.filter(({ index }) => index >= this.first && index <= this.last);
    const entries = preloaded ?? this.#decode(this.record.command);
    this.#preloaded = undefined;
    this.holding(entries);
    return entries;
  }

  /** Frees the commands of these entries. From now on they are read from the record, or from its copy. */
  release(entries: readonly LogEntry[]): void {
    // A compaction has moved all live entries. Measuring one would read its copy, which may be gone by now.
    if (entries.some((entry) => entry instanceof LogRecord && entry.isOnDisk)) return;
    const source = new StoredRecord(this.record, this.#codec);
    let start = this.#entries.start;
    for (const entry of entries) {
      const next = start + (this.#codec.sealedLength?.(entry) ?? this.#codec.sealed(entry).length);
      if (entry instanceof LogRecord) entry.keepSeal(source, start);
      start = next;
    }
  }

  /** The encoded entries, as a view into the record. */
  sealed(): Uint8Array {
    const positions = [...this.#walk()];
    return this.record.command.subarray(positions[0]?.start ?? 0, positions.at(-1)?.next ?? 0);
  }

  #decode(bytes: Uint8Array): LogEntry[] {
    const source = new StoredRecord(this.record, this.#codec);
    return [...this.#walk(bytes)].map(({ entry, start }) => {
      const opened = entry instanceof LogRecord ? entry : new LogRecord(entry, entry.command);
      opened.keepSeal(source, start);
      return opened;
    });
  }

  *#walk(
    bytes = this.record.command,
  ): Generator<{ readonly entry: LogEntry; readonly start: number; readonly next: number }> {
    let { start } = this.#entries;
    for (let index = this.#entries.first; index <= this.last; index += 1) {
      const { entry, next } = openedAt(this.#codec, this.record, bytes, start);
      if (entry.index !== index) throw damaged(this.record, `entry ${index}`, `entry ${entry.index}`);
      if (index >= this.first) yield { entry, start, next };
      start = next;
    }
  }
}

function wholeRange({ first, count }: SealedEntries) {
  return { first, last: first + count - 1 };
}

function openedAt(codec: EntryCodec, record: LogEntry, bytes: Uint8Array, start: number) {
  const opened = codec.open(bytes, start, bytes.length);
  if ('refusal' in opened) throw damaged(record, 'an entry of a group', opened.refusal);
  return opened;
}

function damaged(record: LogEntry, expected: string, actual: string): DamagedStorageError {
  return new DamagedStorageError({ path: `record ${record.index}`, offset: 0, expected, actual });
}

/** Entries of a group within one record of the shared log. */

import { type LogEntry, LogRecord, type StoredEntries } from '../../../../generated/vocabulary.ts';
import type { EntryCodec } from '../../../raft/storage/entry-codec.ts';
import { DamagedStorageError } from '../../../raft/storage/storage-errors.ts';
import type { SealedEntries } from './group-record.ts';

/** Reads commands from the record, which the log of the host keeps in memory or reads from the disk. */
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

  commandAt(start: number): Uint8Array {
    const bytes = this.read();
    return openedAt(this.#codec, this.#record, bytes, start).entry.command;
  }
}

/** The entries from `first` to `last`. */
export class StoredPart {
  readonly first: number;
  readonly last: number;
  /** The entry in the log of the host. */
  readonly record: LogEntry;
  readonly #entries: SealedEntries;
  readonly #codec: EntryCodec;
  /** The entries as the server has them, in order, and perhaps others. */
  #held: readonly LogEntry[] = [];

  constructor(record: LogEntry, entries: SealedEntries, codec: EntryCodec, range = wholeRange(entries)) {
    this.record = record;
    this.first = range.first;
    this.last = range.last;
    this.#entries = entries;
    this.#codec = codec;
  }

  within(first: number, last: number): StoredPart {
    const range = { first: Math.max(first, this.first), last: Math.min(last, this.last) };
    return new StoredPart(this.record, this.#entries, this.#codec, range).holding(this.#held);
  }

  /** The server keeps these entries, which belong to this part. */
  holding(entries: readonly LogEntry[]): this {
    this.#held = entries;
    return this;
  }

  /** The same entries in a copy of the record. The server reads their commands from there. */
  movedTo(copy: StoredPart): StoredPart {
    const moved = copy.within(this.first, this.last).holding(this.#held);
    const source = new StoredRecord(moved.record, this.#codec);
    const firstIndex = this.#held[0]?.index ?? 0;
    for (const { entry, start } of moved.#walk()) {
      const held = this.#held[entry.index - firstIndex];
      if (held instanceof LogRecord) held.keepSeal(source, start);
    }
    return moved;
  }

  /** The entries, whose commands are read when they are needed. */
  open(): LogEntry[] {
    const source = new StoredRecord(this.record, this.#codec);
    const entries = [...this.#walk()].map(({ entry, start }) => {
      const opened = entry instanceof LogRecord ? entry : new LogRecord(entry, entry.command);
      opened.keepSeal(source, start);
      return opened;
    });
    this.holding(entries);
    return entries;
  }

  /** From now on, the commands of these entries are read from the record, or from its copy if it has one. */
  release(entries: readonly LogEntry[]): void {
    const source = new StoredRecord(this.record, this.#codec);
    let start = this.#entries.start;
    for (const entry of entries) {
      const next = start + (this.#codec.sealedLength?.(entry) ?? this.#codec.sealed(entry).length);
      if (entry instanceof LogRecord && !entry.isOnDisk) entry.keepSeal(source, start);
      start = next;
    }
  }

  /** The sealed bytes of the entries, as a view. */
  sealed(): Uint8Array {
    const places = [...this.#walk()];
    return this.record.command.subarray(places[0]?.start ?? 0, places.at(-1)?.next ?? 0);
  }

  *#walk(): Generator<{ readonly entry: LogEntry; readonly start: number; readonly next: number }> {
    const bytes = this.record.command;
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

/** Tracks the disk space of the shared log, and decides how much of it a compaction drops. */

import { ByteReader } from '../../../../generated/messages/byte-reader.ts';
import { type LogEntry, type LogIndex, LogRecord, type Term } from '../../../../generated/vocabulary.ts';
import type { EntryCodec, OpenedEntry } from '../../../raft/storage/entry-codec.ts';
import { zlibChecksum } from '../../base/zlib-checksum.ts';
import { roundUpToDiskBlock } from '../sectors.ts';

/** The approximate size of an encoded entry without its command. */
const ENTRY_OVERHEAD_BYTES = 32;
/** The log can be cut at this many points per `spareBytes`. */
const MARKS_PER_SPARE = 8;

export function storedBytesOf(entry: LogEntry): number {
  return LogRecord.sizeOf(entry) + ENTRY_OVERHEAD_BYTES;
}

export class LogSize {
  readonly #spareBytes: number;
  /** The positions of the log's start and end, in bytes since the first record that was replayed. */
  #start = 0;
  #end = 0;
  /** The points at which the log can be cut: the index of a record, and the position after it. */
  #marks: { readonly record: number; readonly position: number }[] = [];

  constructor(spareBytes: number) {
    this.#spareBytes = spareBytes;
  }

  /** Whether the log is too small to compact, even if nothing in it is live. */
  get isSmall(): boolean {
    return this.#end - this.#start < this.#spareBytes;
  }

  /** Call with each record, in order. Returns true if the log can now be cut at a new point. */
  add(record: LogEntry, startsBatch: boolean): boolean {
    // Batches do not share disk blocks, so most of the space that a small write takes is padding.
    if (startsBatch) this.#end = roundUpToDiskBlock(this.#end);
    this.#end += storedBytesOf(record);
    const lastMark = this.#marks.at(-1)?.position ?? this.#start;
    if (this.#end - lastMark < this.#spareBytes / MARKS_PER_SPARE) return false;
    this.#marks.push({ record: record.index, position: this.#end });
    return true;
  }

  /**
   * The last record that a compaction should drop, or undefined if too little of the log is obsolete. That is
   * the older half, so that copying is amortized, or more if the live records have shrunk a lot.
   */
  cutFor(liveBytes: number): number | undefined {
    const bytes = this.#end - this.#start;
    if (bytes < 2 * liveBytes + this.#spareBytes) return undefined;
    const keptBytes = Math.min(bytes / 2, liveBytes + this.#spareBytes / 2);
    return this.#marks.findLast(({ position }) => position <= this.#end - keptBytes)?.record;
  }

  dropUpTo(record: number): void {
    this.#start = this.#marks.findLast((mark) => mark.record <= record)?.position ?? this.#start;
    this.#marks = this.#marks.filter((mark) => mark.record > record);
  }
}

// Record sizes in the shared log. A record is stored as a log entry, but must be exempt from the size limit
// for entries: it contains whole entries of a group, and one of these alone may have the maximum size.

/** Splits entries into one or more runs of at most `maxBytes`. A larger entry gets a run of its own. */
export function entriesPerRecord(entries: readonly LogEntry[], maxBytes: number): LogEntry[][] {
  let run: LogEntry[] = [];
  const runs = [run];
  let bytes = 0;
  for (const entry of entries) {
    const entryBytes = storedBytesOf(entry);
    if (run.length > 0 && bytes + entryBytes > maxBytes) {
      run = [];
      runs.push(run);
      bytes = 0;
    }
    run.push(entry);
    bytes += entryBytes;
  }
  return runs;
}

/** Wraps a codec so that it also reads records above the size limit for entries. */
export function withoutSizeLimit(codec: EntryCodec): EntryCodec {
  return {
    ...codec,
    open: (bytes, offset, end) => {
      const opened = codec.open(bytes, offset, end);
      return 'refusal' in opened ? (openLargeRecord(bytes, offset, end) ?? opened) : opened;
    },
  };
}

/** Decodes a command entry in the layout of `sealLogEntry`. Returns null if the bytes are damaged. */
function openLargeRecord(bytes: Uint8Array, offset: number, end: number): OpenedEntry | null {
  const reader = new ByteReader();
  reader.open(bytes, offset, end);
  const outerEnd = reader.openSeal(zlibChecksum);
  const term = reader.integer('term') as Term;
  const index = reader.integer('index') as LogIndex;
  const kind = reader.oneOf('kind', ['noop', 'command'] as const);
  const hasConfiguration = reader.boolean('configuration');
  const byteLength = reader.skipBlob('command', end - offset);
  reader.closeSeal(outerEnd);
  if (reader.refusal !== null || kind !== 'command' || hasConfiguration) return null;
  const entry = new LogRecord({ term, index, kind, configuration: null }, bytes, byteLength);
  entry.keepSeal(bytes, offset);
  return { entry, next: reader.position };
}

/**
 * Record sizes in the shared log. A record is stored as a log entry, but must be exempt from the size limit
 * for entries: it contains whole entries of a group, and one of these alone may have the maximum size.
 */

import { ByteReader } from '../../../../generated/messages/byte-reader.ts';
import { type LogEntry, type LogIndex, LogRecord, type Term } from '../../../../generated/vocabulary.ts';
import type { EntryCodec, OpenedEntry } from '../../../raft/storage/entry-codec.ts';
import { zlibChecksum } from '../../transport/zlib-checksum.ts';
import { storedBytesOf } from './log-size.ts';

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

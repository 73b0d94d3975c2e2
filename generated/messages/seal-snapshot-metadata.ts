// Generated from spec/vocabulary.ts by tools/generate.
// Do not edit: change the source and run `npm run generate`.

import { refuseSnapshotMetadata } from '../../spec/rules/well-formed-messages.ts';
import type { LogIndex, SnapshotMetadata, Term } from '../../spec/vocabulary.ts';
import type { ByteReader, Checksum } from './byte-reader.ts';
import type { ByteWriter } from './byte-writer.ts';
import { readConfiguration } from './read-records.ts';
import {
  type CopyBytes,
  copySealed,
  isSealed,
  rememberSeal,
  SEAL_BYTES,
  type Sealer,
  sealedBytes,
  writeSealed,
} from './sealer.ts';
import { writeConfiguration } from './write-records.ts';

/** The sealed bytes of a record, which must not be changed. They are created at the first call. */
export function sealSnapshotMetadata(record: SnapshotMetadata, sealer: Sealer): Uint8Array {
  if (!isSealed(record)) makeSeal(record, sealer);
  return sealedBytes(record);
}

/** Passes the sealed bytes of all records to `copy`, in order and in as few ranges as possible. */
export function copySnapshotMetadata(
  records: readonly SnapshotMetadata[],
  copy: CopyBytes,
  sealer: Sealer,
): void {
  for (const record of records) if (!isSealed(record)) makeSeal(record, sealer);
  copySealed(records, copy);
}

/** Appends the sealed bytes of a record to the writer. */
export function writeSnapshotMetadata(record: SnapshotMetadata, writer: ByteWriter, sealer: Sealer): void {
  if (!isSealed(record)) makeSeal(record, sealer);
  writeSealed(record, writer);
}

/** Reads a record, which keeps its bytes. The result is valid only if the reader has no refusal. */
export function readSnapshotMetadata(reader: ByteReader, checksum: Checksum): SnapshotMetadata {
  const start = reader.position;
  const outerEnd = reader.openSeal(checksum);
  const lastIncludedIndex = reader.integer('lastIncludedIndex') as LogIndex;
  const lastIncludedTerm = reader.integer('lastIncludedTerm') as Term;
  const configuration = reader.within('configuration', () => readConfiguration(reader));
  const bytes = reader.integer('bytes');
  reader.closeSeal(outerEnd);
  const record: SnapshotMetadata = { lastIncludedIndex, lastIncludedTerm, configuration, bytes };
  if (reader.refusal === null) reader.refuseImpossible(start, refuseSnapshotMetadata(record));
  if (reader.refusal === null) rememberSeal(record, reader.bytes, start);
  return record;
}

function makeSeal(record: SnapshotMetadata, sealer: Sealer): void {
  const writer = sealer.begin(40);
  const start = writer.length - SEAL_BYTES;
  writer.integer(record.lastIncludedIndex, 'SnapshotMetadata.lastIncludedIndex');
  writer.integer(record.lastIncludedTerm, 'SnapshotMetadata.lastIncludedTerm');
  writeConfiguration(record.configuration, writer);
  writer.integer(record.bytes, 'SnapshotMetadata.bytes');
  sealer.finish(record, writer, start);
}

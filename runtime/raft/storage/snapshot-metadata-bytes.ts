/** The encoding of the metadata at the start of a snapshot file. The caller adds a checksum. */

import { ByteReader } from '../../../generated/messages/byte-reader.ts';
import { ByteWriter } from '../../../generated/messages/byte-writer.ts';
import { readConfiguration } from '../../../generated/messages/read-records.ts';
import { writeConfiguration } from '../../../generated/messages/write-records.ts';
import type { Configuration, LogIndex, SnapshotMetadata, Term } from '../../../generated/vocabulary.ts';

export function encodeSnapshotMetadata(metadata: SnapshotMetadata): Uint8Array {
  const writer = new ByteWriter();
  writer.integer(metadata.lastIncludedIndex);
  writer.integer(metadata.lastIncludedTerm);
  writer.integer(metadata.bytes);
  writeConfiguration(metadata.configuration, writer);
  return writer.bytes();
}

/**
 * Decodes metadata that occupies all of `bytes`, or returns why it is invalid. The result shares no memory
 * with the input. Never throws.
 */
export function decodeSnapshotMetadata(bytes: Uint8Array): SnapshotMetadata | { readonly refusal: string } {
  const reader = new ByteReader();
  reader.open(bytes, 0, bytes.length);
  const lastIncludedIndex = reader.integer('lastIncludedIndex') as LogIndex;
  const lastIncludedTerm = reader.integer('lastIncludedTerm') as Term;
  const byteLength = reader.integer('bytes');
  const configuration = reader.within('configuration', () => readConfiguration(reader));
  reader.expectEnd();
  const { refusal } = reader;
  if (refusal !== null)
    return { refusal: `metadata that cannot be read (${refusal.field}: ${refusal.detail})` };
  if (lastIncludedIndex === 0 || lastIncludedTerm === 0)
    return { refusal: `a snapshot up to entry ${lastIncludedIndex} of term ${lastIncludedTerm}` };
  return { lastIncludedIndex, lastIncludedTerm, configuration, bytes: byteLength };
}

/**
 * Describes the codec limit that the configuration exceeds. Null if it is within all limits, and so can be
 * read back from disk.
 */
export function configurationProblem(configuration: Configuration): string | null {
  const writer = new ByteWriter();
  writeConfiguration(configuration, writer);
  const reader = new ByteReader();
  reader.open(writer.bytes(), 0, writer.length);
  readConfiguration(reader);
  return reader.refusal === null ? null : `${reader.refusal.field}: ${reader.refusal.detail}`;
}

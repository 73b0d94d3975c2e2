/** The header of a segment, which is durable before the first batch is written. */

import { crc32 } from 'node:zlib';
import { ForeignStorageError } from '../../../raft/storage/storage-errors.ts';
import { readInteger, readText, writeInteger, writeText } from '../binary-fields.ts';
import { formatsByMagic, magicOf, READABLE_LOG_FORMATS, SHARED_BLOCKS_FORMAT } from '../format-version.ts';
import { DISK_BLOCK_BYTES, LARGEST_SEGMENT_BYTES, SECTOR_BYTES } from '../sectors.ts';

/** The server that owns the directory. */
export interface StorageIdentity {
  readonly clusterId: string;
  readonly nodeId: string;
}

export interface SegmentHeader extends StorageIdentity {
  /** The log format. */
  readonly version: number;
  /** Counts the segments from 1. It is also in the file name. */
  readonly ordinal: number;
  readonly segmentBytes: number;
  /**
   * In format 3, the sequence number of the first batch. Since format 4 it is 0, because the header is
   * written before that batch.
   */
  readonly firstSequence: number;
  /** In format 3, the first index of the first batch. Since format 4 it is 0. */
  readonly firstIndex: number;
}

/** In all formats the header fits into the first sector, so the checksum is always at the same offset. */
const CHECKSUM_AT = SECTOR_BYTES - 4;
const IDS_AT = 36;
const LETTERS = 'SCS';
const FORMATS_BY_MAGIC = formatsByMagic(LETTERS, READABLE_LOG_FORMATS);

const fileName = /^log-(\d{12})\.segment$/;

export function segmentName(ordinal: number): string {
  return `log-${String(ordinal).padStart(12, '0')}.segment`;
}

/** Returns the ordinal in a file name; null if the file is not a segment. */
export function ordinalOf(name: string): number | null {
  const digits = fileName.exec(name)?.[1];
  return digits === undefined ? null : Number(digits);
}

/** Throws ForeignStorageError if the file or directory at `path` belongs to another server. */
export function checkOwner(path: string, actual: StorageIdentity, expected: StorageIdentity): void {
  if (actual.clusterId === expected.clusterId && actual.nodeId === expected.nodeId) return;
  throw new ForeignStorageError({ path, expected: describe(expected), actual: describe(actual) });
}

function describe(identity: StorageIdentity): string {
  return `server ${identity.nodeId} of cluster ${identity.clusterId}`;
}

/**
 * Returns the alignment of batches in a log format. The first batch starts one such unit into the segment.
 */
export function unitBytesOf(version: number): number {
  return version === SHARED_BLOCKS_FORMAT ? SECTOR_BYTES : DISK_BLOCK_BYTES;
}

/** Returns the first block of a new segment. */
export function segmentHeaderBlock(
  identity: StorageIdentity,
  segment: Pick<SegmentHeader, 'version' | 'ordinal' | 'segmentBytes'>,
): Buffer {
  const { clusterId, nodeId } = identity;
  const { version, ordinal, segmentBytes } = segment;
  const bytes = Buffer.alloc(DISK_BLOCK_BYTES);
  writeHeader(bytes, {
    version,
    clusterId,
    nodeId,
    ordinal,
    segmentBytes,
    firstSequence: 0,
    firstIndex: 0,
  });
  return bytes;
}

function writeHeader(bytes: Buffer, header: SegmentHeader): void {
  bytes.writeUInt32LE(magicOf(LETTERS, header.version), 0);
  writeInteger(bytes, header.ordinal, 4);
  writeInteger(bytes, header.segmentBytes, 12);
  writeInteger(bytes, header.firstSequence, 20);
  writeInteger(bytes, header.firstIndex, 28);
  writeText(bytes, header.nodeId, writeText(bytes, header.clusterId, IDS_AT));
  bytes.writeUInt32LE(crc32(bytes.subarray(0, CHECKSUM_AT)), CHECKSUM_AT);
}

/** Returns null if there is no header, or if its checksum is wrong. */
export function readSegmentHeader(bytes: Buffer): SegmentHeader | null {
  if (bytes.length < SECTOR_BYTES) return null;
  const version = FORMATS_BY_MAGIC.get(bytes.readUInt32LE(0));
  if (version === undefined) return null;
  if (bytes.readUInt32LE(CHECKSUM_AT) !== crc32(bytes.subarray(0, CHECKSUM_AT))) return null;
  const [clusterId, afterClusterId] = readText(bytes, IDS_AT);
  const [nodeId] = readText(bytes, afterClusterId);
  const header: SegmentHeader = {
    version,
    ordinal: readInteger(bytes, 4),
    segmentBytes: readInteger(bytes, 12),
    firstSequence: readInteger(bytes, 20),
    firstIndex: readInteger(bytes, 28),
    clusterId,
    nodeId,
  };
  return isWrittenAs(bytes, header) ? header : null;
}

/** True if the fields are in range and re-encode to the same bytes, which a checksum alone does not prove. */
function isWrittenAs(bytes: Buffer, header: SegmentHeader): boolean {
  const { clusterId, nodeId, ordinal, segmentBytes, firstSequence, firstIndex } = header;
  const unitBytes = unitBytesOf(header.version);
  if (clusterId === '' || nodeId === '') return false;
  if (![ordinal, segmentBytes, firstSequence, firstIndex].every(Number.isSafeInteger)) return false;
  if (segmentBytes < 2 * unitBytes || segmentBytes > LARGEST_SEGMENT_BYTES) return false;
  if (segmentBytes % unitBytes !== 0) return false;
  const again = Buffer.alloc(SECTOR_BYTES);
  writeHeader(again, header);
  return again.compare(bytes, 0, SECTOR_BYTES) === 0;
}

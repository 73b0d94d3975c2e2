/** The encoding of a snapshot: a header, then blocks of data with a checksum each. */

import { crc32 } from 'node:zlib';
import type { SnapshotMetadata } from '../../../../generated/vocabulary.ts';
import {
  decodeSnapshotMetadata,
  encodeSnapshotMetadata,
} from '../../../raft/storage/snapshot-metadata-bytes.ts';
import { readInteger, readText, writeInteger, writeText } from '../binary-fields.ts';
import {
  formatsByMagic,
  magicOf,
  READABLE_SNAPSHOT_FORMATS,
  THIN_SNAPSHOT_FORMAT,
} from '../format-version.ts';
import type { StorageIdentity } from '../log/segment-header.ts';
import { roundUpToSector } from '../sectors.ts';

const LETTERS = 'SNP';
const FORMATS_BY_MAGIC = formatsByMagic(LETTERS, READABLE_SNAPSHOT_FORMATS);
const IDS_AT = 8;
const SAVE_ID_BYTES = 8;
/** A header with a larger size is invalid. */
const LARGEST_HEADER_BYTES = 2 * 1024 * 1024;

/** The payload size of a block. The last block may be shorter. */
export const BLOCK_BYTES = 65_536;
export const CHECKSUM_BYTES = 4;

const fileName = /^snapshot-(\d{16})-(\d{16})\.snapshot$/;

type SnapshotPosition = Pick<SnapshotMetadata, 'lastIncludedIndex' | 'lastIncludedTerm'>;

export interface SnapshotHeader extends StorageIdentity {
  /** The snapshot file format. */
  readonly version: number;
  readonly metadata: SnapshotMetadata;
  /** The offset of the first block. */
  readonly headerBytes: number;
  /** Only in a thin snapshot: the id of the state machine's save that completes it. */
  readonly saveId?: number | undefined;
}

export function snapshotName({ lastIncludedIndex, lastIncludedTerm }: SnapshotPosition): string {
  const digits = (number: number) => String(number).padStart(16, '0');
  return `snapshot-${digits(lastIncludedIndex)}-${digits(lastIncludedTerm)}.snapshot`;
}

/** The name of a thin snapshot until its save is known to be durable. */
export const unsavedName = (saveId: number): string => `save-${saveId}.new`;

/** Returns the position in a file name; null if the file is not a snapshot. */
export function snapshotPositionOf(name: string): { readonly index: number; readonly term: number } | null {
  const [, index, term] = fileName.exec(name) ?? [];
  return index === undefined || term === undefined ? null : { index: Number(index), term: Number(term) };
}

/**
 * Returns the size of the header. It is needed before the length of the snapshot is known, so it reserves
 * space for the largest possible length.
 */
export function headerBytesOf(
  identity: StorageIdentity,
  metadata: Omit<SnapshotMetadata, 'bytes'>,
  saveId?: number,
): number {
  const longest = encodeSnapshotMetadata({ ...metadata, bytes: Number.MAX_SAFE_INTEGER }).length;
  const idBytes = 4 + 4 + Buffer.byteLength(identity.clusterId) + Buffer.byteLength(identity.nodeId);
  const saveIdBytes = saveId === undefined ? 0 : SAVE_ID_BYTES;
  return roundUpToSector(IDS_AT + idBytes + longest + saveIdBytes + CHECKSUM_BYTES);
}

export function encodeSnapshotHeader(header: SnapshotHeader): Buffer {
  const { version, clusterId, nodeId, metadata, headerBytes, saveId } = header;
  const bytes = Buffer.alloc(headerBytes);
  bytes.writeUInt32LE(magicOf(LETTERS, version), 0);
  bytes.writeUInt32LE(headerBytes, 4);
  const metadataAt = writeText(bytes, nodeId, writeText(bytes, clusterId, IDS_AT));
  const metadataBytes = encodeSnapshotMetadata(metadata);
  bytes.writeUInt32LE(metadataBytes.length, metadataAt);
  bytes.set(metadataBytes, metadataAt + 4);
  if (saveId !== undefined) writeInteger(bytes, saveId, headerBytes - CHECKSUM_BYTES - SAVE_ID_BYTES);
  bytes.writeUInt32LE(crc32(bytes.subarray(0, headerBytes - CHECKSUM_BYTES)), headerBytes - CHECKSUM_BYTES);
  return bytes;
}

/** Returns the size of the header that begins with these eight bytes; null if they are not a header. */
export function claimedHeaderBytes(bytes: Buffer): number | null {
  if (bytes.length < IDS_AT || !FORMATS_BY_MAGIC.has(bytes.readUInt32LE(0))) return null;
  const headerBytes = bytes.readUInt32LE(4);
  const isPossible = headerBytes > 0 && headerBytes <= LARGEST_HEADER_BYTES;
  return isPossible && headerBytes === roundUpToSector(headerBytes) ? headerBytes : null;
}

/** Decodes a header that `claimedHeaderBytes` has accepted, or returns a description of the corruption. */
export function decodeSnapshotHeader(bytes: Buffer): SnapshotHeader | { readonly refusal: string } {
  const checksumAt = bytes.length - CHECKSUM_BYTES;
  const checksum = crc32(bytes.subarray(0, checksumAt));
  if (bytes.readUInt32LE(checksumAt) !== checksum) return { refusal: 'bytes whose checksum is wrong' };
  const [clusterId, afterCluster] = readText(bytes, IDS_AT);
  const [nodeId, metadataAt] = readText(bytes, afterCluster);
  const metadataBytes = bytes.subarray(
    metadataAt + 4,
    metadataAt + 4 + bytes.readUInt32LE(Math.min(metadataAt, checksumAt)),
  );
  const metadata = decodeSnapshotMetadata(metadataBytes);
  if ('refusal' in metadata) return metadata;
  const version = bytes.readUInt8(LETTERS.length);
  const saveId =
    version === THIN_SNAPSHOT_FORMAT ? readInteger(bytes, checksumAt - SAVE_ID_BYTES) : undefined;
  const header: SnapshotHeader = { version, clusterId, nodeId, metadata, headerBytes: bytes.length, saveId };
  const isComplete =
    clusterId !== '' && nodeId !== '' && headerBytesOf(header, metadata, saveId) === bytes.length;
  if (isComplete && encodeSnapshotHeader(header).equals(bytes)) return header;
  return { refusal: 'fields with another encoding than expected' };
}

/** Returns the offset of a block. */
export function blockOffset(headerBytes: number, block: number): number {
  return headerBytes + block * (BLOCK_BYTES + CHECKSUM_BYTES);
}

/** Returns the size of the file. */
export function fileBytesOf({ headerBytes, metadata }: SnapshotHeader): number {
  return headerBytes + metadata.bytes + Math.ceil(metadata.bytes / BLOCK_BYTES) * CHECKSUM_BYTES;
}

/**
 * The checksum also covers the snapshot's index and term and the block number, which detects a block that was
 * written to the wrong offset or belongs to another snapshot.
 */
export function blockChecksum(position: SnapshotPosition, block: number, data: Uint8Array): number {
  const bytes = Buffer.alloc(24);
  writeInteger(bytes, position.lastIncludedIndex, 0);
  writeInteger(bytes, position.lastIncludedTerm, 8);
  writeInteger(bytes, block, 16);
  return crc32(data, crc32(bytes));
}

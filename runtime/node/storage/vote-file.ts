/**
 * Stores the term and the vote twice, so that one damaged copy never brings an older vote back. @paper Figure
 * 2
 */

import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import type { NodeId, Term } from '../../../generated/vocabulary.ts';
import { DamagedStorageError, OutdatedStorageError } from '../../raft/storage/storage-errors.ts';
import { readInteger, readText, writeInteger, writeText } from './binary-fields.ts';
import { type FileSystem, readFullySync, VOTE_FILE, writeAllSync } from './file-system.ts';
import { LATEST_VOTE_VERSION, magicOf, OLDEST_VOTE_VERSION, VOTE_VERSION } from './format-version.ts';
import type { StorageIdentity } from './log/segment-header.ts';

export { VOTE_FILE };

/** Each copy has a block of the disk, so writing one never touches the other. */
const SLOT_BYTES = 4096;
const LETTERS = 'VCV';
const CHECKSUM_AT = SLOT_BYTES - 4;

export interface VoteRecord extends StorageIdentity {
  /** Counts the saves from 1. */
  readonly sequence: number;
  readonly currentTerm: Term;
  readonly votedFor: NodeId | null;
  /** The ordinal of the oldest segment that the log needs. Older segments may be missing. */
  readonly firstSegment: number;
}

/** The content of a slot of the file. */
interface Copy {
  readonly version: number;
  readonly record: VoteRecord;
}

/** Null if a copy is damaged or unreadable. */
interface Copies {
  readonly first: Copy | null;
  readonly second: Copy | null;
  readonly newest: Copy;
}

type Change = Partial<Pick<VoteRecord, 'currentTerm' | 'votedFor' | 'firstSegment'>>;

export class VoteFile {
  readonly #files: FileSystem;
  readonly #file: number;
  #record: VoteRecord;
  #version: number;
  readonly #slot = Buffer.alloc(SLOT_BYTES);

  private constructor(files: FileSystem, file: number, { record, version }: Copy) {
    this.#files = files;
    this.#file = file;
    this.#record = record;
    this.#version = version;
  }

  /** Creates the file for a new server atomically. */
  static create(files: FileSystem, directory: string, identity: StorageIdentity): void {
    const initial: VoteRecord = {
      clusterId: identity.clusterId,
      nodeId: identity.nodeId,
      sequence: 1,
      currentTerm: 0 as Term,
      votedFor: null,
      firstSegment: 1,
    };
    const path = join(directory, VOTE_FILE);
    const file = files.open(`${path}.new`, 'create');
    try {
      const bytes = Buffer.alloc(2 * SLOT_BYTES);
      encodeSlot(bytes, { version: VOTE_VERSION, record: initial });
      bytes.copy(bytes, SLOT_BYTES, 0, SLOT_BYTES);
      writeAllSync(files, { file, bytes, from: 0, to: bytes.length, position: 0 });
      files.flushSync(file);
    } finally {
      files.close(file);
    }
    files.rename(`${path}.new`, path);
    files.flushDirectorySync(directory);
  }

  /**
   * Reads the newest copy. Writes it again to slots that may be damaged, outdated, or only in memory because
   * a sync has failed. Changes nothing before `accept`.
   */
  static open(files: FileSystem, directory: string, accept: (record: VoteRecord) => void): VoteFile {
    const path = join(directory, VOTE_FILE);
    const file = files.open(path, 'existing');
    try {
      const { first, second, newest } = readCopies(files, file, path);
      accept(newest.record);
      const voteFile = new VoteFile(files, file, newest);
      // The second slot is written after the first one is synced. So if it is older, that sync may have
      // failed.
      const isFirstCertain =
        first?.record.sequence === second?.record.sequence && first?.version === second?.version;
      if (second !== null && !isFirstCertain) voteFile.#writeSlot(0);
      voteFile.#writeSlot(1);
      if (second === null) voteFile.#writeSlot(0);
      return voteFile;
    } catch (cause) {
      files.close(file);
      throw cause;
    }
  }

  /** Reads the newest copy, and changes nothing. Throws as `open` does. */
  static read(files: FileSystem, directory: string): VoteRecord {
    const path = join(directory, VOTE_FILE);
    const file = files.open(path, 'existing');
    try {
      return readCopies(files, file, path).newest.record;
    } finally {
      files.close(file);
    }
  }

  get record(): VoteRecord {
    return this.#record;
  }

  /**
   * Writes both copies in the current version if they have an older one. Programs that know only that version
   * refuse the directory from then on.
   */
  upgrade(): void {
    this.#useVersion(VOTE_VERSION);
  }

  /** The latest cluster version that this server has met: see cluster-version.ts. */
  get clusterVersion(): number {
    return Math.max(1, this.#version - VOTE_VERSION + 1);
  }

  /** Both copies are durable when it returns. */
  raiseClusterVersion(clusterVersion: number): void {
    this.#useVersion(VOTE_VERSION + clusterVersion - 1);
  }

  /** Both copies are durable when it returns, after two syncs. */
  save(change: Change): void {
    this.#record = { ...this.#record, ...change, sequence: this.#record.sequence + 1 };
    this.#writeSlot(0);
    this.#writeSlot(1);
  }

  close(): void {
    this.#files.close(this.#file);
  }

  #useVersion(version: number): void {
    if (version <= this.#version) return;
    this.#version = version;
    this.#writeSlot(0);
    this.#writeSlot(1);
  }

  #writeSlot(slot: number): void {
    encodeSlot(this.#slot, { version: this.#version, record: this.#record });
    const order = {
      file: this.#file,
      bytes: this.#slot,
      from: 0,
      to: SLOT_BYTES,
      position: slot * SLOT_BYTES,
    };
    writeAllSync(this.#files, order);
    this.#files.flushSync(this.#file);
  }
}

/** Throws if neither copy can be read. An unreadable copy is treated like a damaged one. */
function readCopies(files: FileSystem, file: number, path: string): Copies {
  const failures: unknown[] = [];
  const slots = [0, SLOT_BYTES].map((position) => {
    const bytes = Buffer.alloc(SLOT_BYTES);
    try {
      return bytes.subarray(0, readFullySync(files, file, bytes, position));
    } catch (cause) {
      failures.push(cause);
      return bytes.subarray(0, 0);
    }
  });
  const [first = null, second = null] = slots.map(decodeSlot);
  const newest = newerOf(first, second);
  if (newest !== null) return { first, second, newest };
  for (const slot of slots) refuseOtherVersion(path, slot);
  if (failures.length > 0) throw failures[0];
  const byteLength = slots.reduce((sum, bytes) => sum + bytes.length, 0);
  throw new DamagedStorageError({
    path,
    offset: 0,
    expected: 'the term and the vote, twice',
    actual: `no readable copy in ${byteLength} bytes`,
  });
}

/** A slot with a valid checksum and another version is not damaged: another program has written it. */
function refuseOtherVersion(path: string, slot: Buffer): void {
  if (slot.length < SLOT_BYTES || slot.toString('latin1', 0, LETTERS.length) !== LETTERS) return;
  if (slot.readUInt32LE(CHECKSUM_AT) !== crc32(slot.subarray(0, CHECKSUM_AT))) return;
  const found = slot[LETTERS.length] ?? 0;
  if (!isReadable(found)) {
    throw new OutdatedStorageError({ path, found, wanted: LATEST_VOTE_VERSION, oldest: OLDEST_VOTE_VERSION });
  }
}

function isReadable(version: number): boolean {
  return version >= OLDEST_VOTE_VERSION && version <= LATEST_VOTE_VERSION;
}

function newerOf(one: Copy | null, other: Copy | null): Copy | null {
  if (one === null || other === null) return one ?? other;
  return one.record.sequence >= other.record.sequence ? one : other;
}

function encodeSlot(bytes: Buffer, { version, record }: Copy): void {
  bytes.fill(0, 0, SLOT_BYTES);
  bytes.writeUInt32LE(magicOf(LETTERS, version), 0);
  writeInteger(bytes, record.sequence, 4);
  writeInteger(bytes, record.currentTerm, 12);
  writeInteger(bytes, record.firstSegment, 20);
  bytes[28] = record.votedFor === null ? 0 : 1;
  const afterCluster = writeText(bytes, record.clusterId, 29);
  const afterNode = writeText(bytes, record.nodeId, afterCluster);
  writeText(bytes, record.votedFor ?? '', afterNode);
  bytes.writeUInt32LE(crc32(bytes.subarray(0, CHECKSUM_AT)), CHECKSUM_AT);
}

function decodeSlot(bytes: Buffer): Copy | null {
  const version = bytes[LETTERS.length] ?? 0;
  if (bytes.length < SLOT_BYTES || !isReadable(version)) return null;
  if (bytes.readUInt32LE(0) !== magicOf(LETTERS, version)) return null;
  if (bytes.readUInt32LE(CHECKSUM_AT) !== crc32(bytes.subarray(0, CHECKSUM_AT))) return null;
  const [clusterId, afterCluster] = readText(bytes, 29);
  const [nodeId, afterNode] = readText(bytes, afterCluster);
  const [votedFor] = readText(bytes, afterNode);
  const record: VoteRecord = {
    clusterId,
    nodeId,
    sequence: readInteger(bytes, 4),
    currentTerm: readInteger(bytes, 12) as Term,
    firstSegment: readInteger(bytes, 20),
    votedFor: bytes[28] === 1 ? (votedFor as NodeId) : null,
  };
  return isSavedAs(bytes, { version, record }) ? { version, record } : null;
}

/** True if the record is encoded like this. A valid checksum alone says nothing about the fields. */
function isSavedAs(bytes: Buffer, copy: Copy): boolean {
  const { clusterId, nodeId, sequence, currentTerm, firstSegment } = copy.record;
  if (clusterId === '' || nodeId === '' || firstSegment < 1) return false;
  if (![sequence, currentTerm, firstSegment].every(Number.isSafeInteger)) return false;
  const again = Buffer.alloc(SLOT_BYTES);
  encodeSlot(again, copy);
  return again.equals(bytes);
}

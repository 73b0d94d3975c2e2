/**
 * Stores two copies of `currentTerm` and `votedFor`, so that a corrupt copy never brings back an older vote.
 * @paper Figure 2
 */

import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import type { NodeId, Term } from '../../../generated/vocabulary.ts';
import { DamagedStorageError, OutdatedStorageError } from '../../raft/storage/storage-errors.ts';
import { type FileSystem, readFullySync, VOTE_FILE, writeAllSync } from '../system/file-system.ts';
import { replaceFile } from '../system/replace-file.ts';
import { readInteger, readText, writeInteger, writeText } from './binary-fields.ts';
import {
  clusterVersionOf,
  formatsOf,
  LATEST_VOTE_FORMAT,
  magicOf,
  OLDEST_VOTE_FORMAT,
} from './format-version.ts';
import type { StorageIdentity } from './log/segment-header.ts';

/** Each copy has its own disk block, so a torn write of one never affects the other. */
const SLOT_BYTES = 4096;
const LETTERS = 'VCV';
const CHECKSUM_AT = SLOT_BYTES - 4;

export interface VoteRecord extends StorageIdentity {
  /** Incremented with each update, starting at 1. The copy with the higher number is newer. */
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

/** `first` and `second` are null if that copy is corrupt or unreadable. */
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
  /** The slot that `save` has written, and whose sync has not succeeded yet. */
  #unsyncedSlot: number | null = null;

  private constructor(files: FileSystem, file: number, { record, version }: Copy) {
    this.#files = files;
    this.#file = file;
    this.#record = record;
    this.#version = version;
  }

  /** Atomically creates the file for a new server, or for a group, whose host records the cluster version. */
  static create(
    files: FileSystem,
    directory: string,
    identity: StorageIdentity,
    clusterVersion = 1,
  ): Promise<void> {
    const initial: VoteRecord = {
      clusterId: identity.clusterId,
      nodeId: identity.nodeId,
      sequence: 1,
      currentTerm: 0 as Term,
      votedFor: null,
      firstSegment: 1,
    };
    const slot = Buffer.alloc(SLOT_BYTES);
    encodeSlot(slot, { version: formatsOf(clusterVersion).vote, record: initial });
    return replaceFile(files, join(directory, VOTE_FILE), Buffer.concat([slot, slot]));
  }

  /**
   * Reads the newest copy, and rewrites the slots that may be corrupt, stale, or only in the page cache after
   * a failed fsync. Calls `accept`, which may throw, before it modifies anything.
   */
  static open(files: FileSystem, directory: string, accept: (record: VoteRecord) => void): VoteFile {
    const path = join(directory, VOTE_FILE);
    const file = files.open(path, 'existing');
    try {
      const { first, second, newest } = readCopies(files, file, path);
      accept(newest.record);
      const voteFile = new VoteFile(files, file, newest);
      // The second slot is written only after the first one was synced. If the slots differ, the sync of the
      // first may have failed, so it is written again. The only good copy is always overwritten last, so a
      // power failure here cannot destroy both.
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

  /** Reads the newest copy without modifying anything. Throws like `open`. */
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

  /** The highest cluster version that was recorded: see ../cluster/cluster-version.ts. */
  get clusterVersion(): number {
    return clusterVersionOf(this.#version);
  }

  /** Both copies are durable when it returns. It may be called during a `save`. */
  raiseClusterVersion(clusterVersion: number): void {
    const { vote } = formatsOf(clusterVersion);
    if (vote <= this.#version) return;
    // Until that slot is durable, the other one is the only good copy, and must not be overwritten.
    if (this.#unsyncedSlot !== null) this.#writeSlot(this.#unsyncedSlot);
    this.#version = vote;
    this.#writeSlot(0);
    this.#writeSlot(1);
  }

  /**
   * Resolves when both copies are durable. They are synced one after the other, so a crash tears at most one.
   * Do not call `save` or `close` before it has settled.
   *
   * `throwIfFailed` is called after each sync. The kernel reports a lost write to only one of two concurrent
   * syncs, so if `raiseClusterVersion` has failed meanwhile, the success of this one proves nothing.
   */
  async save(change: Change, throwIfFailed?: () => void): Promise<void> {
    this.#record = { ...this.#record, ...change, sequence: this.#record.sequence + 1 };
    for (const slot of [0, 1]) {
      this.#unsyncedSlot = slot;
      // Not in the thread pool, where the write could land after a `raiseClusterVersion`, and undo it.
      this.#copyToSlot(slot);
      await this.#files.flush(this.#file);
      throwIfFailed?.();
    }
    this.#unsyncedSlot = null;
  }

  close(): void {
    this.#files.close(this.#file);
  }

  #writeSlot(slot: number): void {
    this.#copyToSlot(slot);
    this.#files.flushSync(this.#file);
  }

  #copyToSlot(slot: number): void {
    encodeSlot(this.#slot, { version: this.#version, record: this.#record });
    const request = {
      file: this.#file,
      bytes: this.#slot,
      from: 0,
      to: SLOT_BYTES,
      position: slot * SLOT_BYTES,
    };
    writeAllSync(this.#files, request);
  }
}

/** Throws if neither copy is valid. An unreadable copy is treated like a corrupt one. */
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
  for (const slot of slots) checkFormatVersion(path, slot);
  if (failures.length > 0) throw failures[0];
  const byteLength = slots.reduce((sum, bytes) => sum + bytes.length, 0);
  throw new DamagedStorageError({
    path,
    offset: 0,
    expected: 'the term and the vote, twice',
    actual: `no readable copy in ${byteLength} bytes`,
  });
}

/** A slot with a valid checksum and an unknown format is not corrupt: another release has written it. */
function checkFormatVersion(path: string, slot: Buffer): void {
  if (slot.length < SLOT_BYTES || slot.toString('latin1', 0, LETTERS.length) !== LETTERS) return;
  if (slot.readUInt32LE(CHECKSUM_AT) !== crc32(slot.subarray(0, CHECKSUM_AT))) return;
  const found = slot[LETTERS.length] ?? 0;
  if (!isReadable(found)) {
    throw new OutdatedStorageError({ path, found, wanted: LATEST_VOTE_FORMAT, oldest: OLDEST_VOTE_FORMAT });
  }
}

function isReadable(version: number): boolean {
  return version >= OLDEST_VOTE_FORMAT && version <= LATEST_VOTE_FORMAT;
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

/** True if the fields are in range and re-encode to the same bytes, which a checksum alone does not prove. */
function isSavedAs(bytes: Buffer, copy: Copy): boolean {
  const { clusterId, nodeId, sequence, currentTerm, firstSegment } = copy.record;
  if (clusterId === '' || nodeId === '' || firstSegment < 1) return false;
  if (![sequence, currentTerm, firstSegment].every(Number.isSafeInteger)) return false;
  const again = Buffer.alloc(SLOT_BYTES);
  encodeSlot(again, copy);
  return again.equals(bytes);
}

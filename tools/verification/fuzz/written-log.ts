/**
 * Writes the directory of a server with the production storage, and opens it with the production recovery.
 */

import { resolve } from 'node:path';
import { createPeerCodec } from '../../../generated/messages/peer-codec.ts';
import {
  type LogEntry,
  type LogIndex,
  type NodeId,
  type SnapshotMetadata,
  simpleConfiguration,
  type Term,
} from '../../../generated/vocabulary.ts';
import { zlibChecksum } from '../../../runtime/node/base/zlib-checksum.ts';
import { FileStorage } from '../../../runtime/node/storage/file-storage.ts';
import { roundUpToDiskBlock } from '../../../runtime/node/storage/sectors.ts';
import { sealedEntryCodec } from '../../../runtime/raft/storage/entry-codec.ts';
import { continuesSnapshot } from '../../../runtime/raft/storage/snapshot-continuity.ts';
import type { DiskImage } from '../../../runtime/raft/storage/storage.ts';
import {
  DamagedStorageError,
  ForeignStorageError,
  OutdatedStorageError,
  StorageLockedError,
} from '../../../runtime/raft/storage/storage-errors.ts';
import { encodeRequest } from '../../../runtime/store/request-encoding.ts';
import { SeededRandom } from '../../lib/seeded-random.ts';
import { put } from './key-value-requests.ts';
import { MemoryFileSystem } from './memory-file-system.ts';
import { mustHold } from './target.ts';

export const directory = resolve('/data');
export const voters = ['n1', 'n2', 'n3'] as const;

export type Files = ReadonlyMap<string, Buffer>;

export interface WrittenLog {
  readonly plan: LogPlan;
  readonly segmentBytes: number;
  /** The files with everything that the server has acknowledged. */
  readonly files: Files;
  readonly currentTerm: Term;
  readonly votedFor: NodeId | null;
  /**
   * For each batch, the log that recovery returns if that batch is the last one on disk, given the newest
   * snapshot. The last element is the complete log.
   */
  readonly logs: readonly (readonly LogEntry[])[];
  /** The bytes of the newest snapshot; null if there is none. */
  readonly snapshotData: Uint8Array | null;
}

/** Determines the content of a log. */
export interface LogPlan {
  readonly seed: number;
  readonly segmentBytes: number;
  /** Batches are written until the first segment has this size. */
  readonly filledBytes: number;
  /** True if snapshots replace the log several times. */
  readonly restarts?: boolean;
}

const codec = sealedEntryCodec(createPeerCodec(zlibChecksum));

export function storageOn(files: MemoryFileSystem, segmentBytes: number, nodeId = 'n1'): FileStorage {
  return new FileStorage({ directory, clusterId: 'orchard/0a1b2c3d', nodeId, codec, segmentBytes, files });
}

/**
 * Writes batches of all kinds: small ones, some of several sectors, commands of zeros, and entries that
 * replace others in a later term.
 */
export async function writeLog(plan: LogPlan, nodeId = 'n1'): Promise<WrittenLog> {
  const { segmentBytes, filledBytes } = plan;
  const memory = new MemoryFileSystem(directory);
  const storage = storageOn(memory, segmentBytes, nodeId);
  const random = new SeededRandom(plan.seed, 'log');
  await storage.open();
  const history = new History(storage, random, plan.restarts === true);
  await history.begin();
  while (endOfLog(memory) < filledBytes) await history.writeBatch();
  await storage.close();
  const { votedFor, term, snapshotData } = history;
  return {
    plan,
    segmentBytes,
    files: memory.files(),
    currentTerm: term,
    votedFor,
    logs: history.found(),
    snapshotData,
  };
}

/** Writes random batches, and records the log after each of them. */
class History {
  readonly votedFor = 'n2' as NodeId;
  term = 1 as Term;
  snapshotData: Uint8Array | null = null;
  readonly #storage: FileStorage;
  readonly #random: SeededRandom;
  readonly #restarts: boolean;
  /** The log after each batch, and the index before its first entry. */
  readonly #states: { readonly before: number; readonly log: readonly LogEntry[] }[] = [
    { before: 0, log: [] },
  ];
  #mark: SnapshotMetadata | null = null;

  constructor(storage: FileStorage, random: SeededRandom, restarts: boolean) {
    this.#storage = storage;
    this.#random = random;
    this.#restarts = restarts;
  }

  async begin(): Promise<void> {
    const { term, votedFor } = this;
    await this.#storage.write({ termAndVote: { currentTerm: term, votedFor }, logStart: null, entries: [] });
  }

  async writeBatch(): Promise<void> {
    if (this.#restarts && this.#states.length % 6 === 5) return this.#restart();
    const random = this.#random;
    const { before, log } = this.#present;
    const isNewTerm = random.below(8) === 0;
    if (isNewTerm) this.term = (this.term + 1) as Term;
    const { term, votedFor } = this;
    const keep = isNewTerm ? log.length - random.below(Math.min(3, log.length + 1)) : log.length;
    const entries = drawEntries(random, { first: before + keep + 1, term, isNewTerm });
    const termAndVote = isNewTerm ? { currentTerm: term, votedFor } : null;
    await this.#storage.write({ termAndVote, logStart: null, entries: [entries] });
    this.#states.push({ before, log: [...log.slice(0, keep), ...entries] });
  }

  /**
   * The log that recovery returns for each of `#states`. It is empty if it does not continue the newest
   * snapshot.
   */
  found(): readonly (readonly LogEntry[])[] {
    const mark = this.#mark;
    return this.#states.map(({ before, log }) => {
      if (mark === null) return log;
      return continuesSnapshot(mark, { before, entries: log }) ? log : [];
    });
  }

  get #present() {
    return this.#states.at(-1) ?? { before: 0, log: [] };
  }

  /** The server receives a snapshot from a leader that is ahead. */
  async #restart(): Promise<void> {
    const { before, log } = this.#present;
    const position = { index: (before + log.length + 3) as LogIndex, term: this.term };
    const configuration = simpleConfiguration([...voters] as NodeId[]);
    const writer = this.#storage.createSnapshot({
      lastIncludedIndex: position.index,
      lastIncludedTerm: position.term,
      configuration,
    });
    this.snapshotData = Uint8Array.from({ length: 900 }, () => this.#random.below(256));
    await writer.append(this.snapshotData);
    this.#mark = await writer.commit();
    const entries = drawEntries(this.#random, {
      first: position.index + 1,
      term: position.term,
      isNewTerm: false,
    });
    await this.#storage.write({
      termAndVote: null,
      logStart: { ...position, keepsRest: false },
      entries: [entries],
    });
    this.#states.push({ before: position.index, log: entries });
  }
}

/** The offset at which the written data of the first segment ends, rounded up to a block. */
function endOfLog(memory: MemoryFileSystem): number {
  const first = [...memory.files()].find(([name]) => name.endsWith('.segment'));
  const last = first?.[1].findLastIndex((byte) => byte !== 0) ?? -1;
  return roundUpToDiskBlock(last + 1);
}

function drawEntries(
  random: SeededRandom,
  options: { readonly first: number; readonly term: number; readonly isNewTerm: boolean },
): LogEntry[] {
  const count = options.isNewTerm ? 1 : random.between(1, 4);
  return Array.from({ length: count }, (_, position) => {
    const index = options.first + position;
    const entry = { term: options.term as Term, index: index as LogIndex };
    if (options.isNewTerm) return { ...entry, kind: 'noop', command: new Uint8Array(0), configuration: null };
    return { ...entry, kind: 'command', command: drawCommand(random, index), configuration: null };
  });
}

function drawCommand(random: SeededRandom, index: number): Uint8Array {
  const length = random.below(6) === 0 ? random.below(1500) : random.below(60);
  const isZero = random.below(4) === 0;
  const value = Uint8Array.from({ length }, () => (isZero ? 0 : random.below(256)));
  return encodeRequest(put(`key ${index % 7}`, value));
}

/** The result of opening a directory. Any other outcome is thrown. */
export type Recovery =
  | {
      readonly image: DiskImage;
      /** The bytes of the snapshot; null if there is none. */
      readonly snapshotData: Uint8Array | null;
      readonly files: Files;
      readonly rejection: null;
    }
  | {
      readonly image: null;
      readonly rejection: Rejection;
    };

export type Rejection = DamagedStorageError | ForeignStorageError | OutdatedStorageError | StorageLockedError;

/**
 * Opens a server's directory with the production code. Throws unless the result is a consistent image, or an
 * error that describes the corruption and its location. A failed recovery must not modify any file, except to
 * repair one copy of the vote record from the other.
 */
export async function recover(files: Files, segmentBytes: number): Promise<Recovery> {
  const memory = new MemoryFileSystem(directory, files);
  let writes = 0;
  memory.beforeCall = (call, path) => {
    const isRepair =
      call === 'open' || call === 'flushDirectory' || /\/(claim-|lock-|term-and-vote$)/.test(path);
    if (!isRepair) writes += 1;
  };
  const storage = storageOn(memory, segmentBytes);
  try {
    const image = await storage.open();
    const snapshotData = image.snapshot === null ? null : readSnapshot(storage, image.snapshot.bytes);
    await storage.close();
    checkImage(image);
    mustHold(memory.openCount === 0, `${memory.openCount} files were left open.`);
    return { image, snapshotData, files: memory.files(), rejection: null };
  } catch (cause) {
    const rejection = typedRejection(cause);
    mustHold(writes === 0, 'Recovery failed, but modified the directory.');
    mustHold(memory.openCount === 0, `${memory.openCount} files were left open.`);
    return { image: null, rejection };
  }
}

function readSnapshot(storage: FileStorage, byteLength: number): Uint8Array {
  const chunks: Uint8Array[] = [];
  for (let at = 0; at < byteLength; at += chunks.at(-1)?.length ?? 1)
    chunks.push(storage.readSnapshot(at, 4096));
  return Buffer.concat(chunks);
}

function typedRejection(cause: unknown): Rejection {
  if (cause instanceof ForeignStorageError || cause instanceof StorageLockedError) return cause;
  if (cause instanceof OutdatedStorageError) return cause;
  if (!(cause instanceof DamagedStorageError)) throw cause;
  const { path, offset, expected, actual } = cause;
  const hasLocation =
    (path === directory || path.startsWith(`${directory}/`)) && Number.isSafeInteger(offset) && offset >= 0;
  mustHold(hasLocation && expected !== '' && actual !== '', `The error has no location: ${cause.message}`);
  return cause;
}

/**
 * Checks that indexes have no gaps, that terms never decrease and are not newer than the current one, and
 * that the log continues the snapshot.
 */
function checkImage({ currentTerm, snapshot, log }: DiskImage): void {
  mustHold(Number.isSafeInteger(currentTerm) && currentTerm >= 0, `The current term is ${currentTerm}.`);
  const covered = snapshot?.lastIncludedIndex ?? 0;
  const first = log[0]?.index ?? covered + 1;
  mustHold(first <= covered + 1, `The log begins at ${first}, and the snapshot ends at ${covered}.`);
  const agrees = snapshot === null || continuesSnapshot(snapshot, { before: first - 1, entries: log });
  mustHold(agrees, 'The log does not continue the snapshot.');
  let term = 0;
  log.forEach((entry, position) => {
    mustHold(entry.index === first + position, `Entry ${entry.index} is at position ${position}.`);
    mustHold(
      entry.term >= term && entry.term <= currentTerm,
      `Entry ${entry.index} is of term ${entry.term}.`,
    );
    term = entry.term;
  });
}

/** True if two logs have the same entries. */
export function isSameLog(one: readonly LogEntry[], other: readonly LogEntry[]): boolean {
  return one.length === other.length && one.every((entry, position) => isSameEntry(entry, other[position]));
}

function isSameEntry(one: LogEntry, other: LogEntry | undefined): boolean {
  if (other === undefined || one.term !== other.term || one.index !== other.index) return false;
  return one.kind === other.kind && Buffer.compare(one.command, other.command) === 0;
}

/** Checksums cover everything, so recovery can never read an entry that was not written. */
export function mustBeWritten(log: readonly LogEntry[], written: readonly WrittenLog[]): void {
  const known = written.flatMap(({ logs }) => logs.flat());
  for (const entry of log)
    mustHold(
      known.some((one) => isSameEntry(entry, one)),
      `Entry ${entry.index} was never written.`,
    );
}

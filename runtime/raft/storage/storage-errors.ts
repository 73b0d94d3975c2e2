/** Errors of the storage. Only DiskFullError and ShortageError are ever retried. */

import type { DiskLoss } from '../../../generated/disk-vocabulary.ts';
import { OutOfSpaceError, RaftError } from '../../base/errors.ts';
import { codeOf, messageOf } from '../../base/value-kinds.ts';
import { lossDescriptions } from './loss-descriptions.ts';

const replacementAdvice =
  'Its vote and log can no longer be trusted: leave the directory as it is, and do not start this server with an ' +
  'empty one under the same name, because it could vote twice in one term. The other servers continue while they ' +
  'are a majority.';

/** Where a file is corrupt, what was expected there, and what was found. */
export interface DamageReport {
  readonly path: string;
  /** Bytes from the start of the file. */
  readonly offset: number;
  readonly expected: string;
  readonly actual: string;
  readonly cause?: unknown;
}

/** Acknowledged data is missing or corrupt. The server must not start with this directory. */
export class DamagedStorageError extends RaftError {
  override readonly name = 'DamagedStorageError';
  readonly path: string;
  readonly offset: number;
  readonly expected: string;
  readonly actual: string;

  constructor(report: DamageReport) {
    const { path, offset, expected, actual, cause } = report;
    super(
      `Cannot open ${path}: at byte ${offset} it should hold ${expected}, but it holds ${actual}. ${replacementAdvice}`,
      { cause },
    );
    this.path = path;
    this.offset = offset;
    this.expected = expected;
    this.actual = actual;
  }
}

/** The directory belongs to another server or to another cluster. Nothing in it was changed. */
export class ForeignStorageError extends RaftError {
  override readonly name = 'ForeignStorageError';
  readonly path: string;
  readonly expected: string;
  readonly actual: string;

  constructor(report: { readonly path: string; readonly expected: string; readonly actual: string }) {
    const { path, expected, actual } = report;
    super(
      `Cannot use ${path} for ${expected}: it belongs to ${actual}. ` +
        `Start ${actual} from it, or give ${expected} its own directory.`,
    );
    this.path = path;
    this.expected = expected;
    this.actual = actual;
  }
}

/**
 * A peer remembers data that this server no longer has. This server must not participate: it could vote twice
 * in a term, and acknowledged commands could be lost.
 */
export class LostDataError extends RaftError {
  override readonly name = 'LostDataError';
  readonly loss: DiskLoss;

  constructor(report: {
    readonly id: string;
    readonly dataDir: string;
    /** The peer that detected the loss. */
    readonly peer: string;
    readonly loss: DiskLoss;
  }) {
    const { id, dataDir, peer, loss } = report;
    super(
      `Cannot run ${id} with ${dataDir}: according to ${peer}, ${id} ${lossDescriptions[loss]}. Start ${id} with its latest ` +
        `directory. If that is lost, remove ${id} from the cluster if it is a member, and add this server ` +
        'under a new id, with an empty directory (in the library, with joinExisting: true).',
    );
    this.loss = loss;
  }
}

/** Another running process uses the directory. */
export class StorageLockedError extends RaftError {
  override readonly name = 'StorageLockedError';
  readonly path: string;
  readonly pid: number;

  constructor(path: string, pid: number) {
    super(
      `Cannot open ${path}: process ${pid} is using it and is alive. ` +
        'Stop that process, or give this server its own directory.',
    );
    this.path = path;
    this.pid = pid;
  }
}

/** The directory was written in another format. Nothing in it was changed. */
export class OutdatedStorageError extends RaftError {
  override readonly name = 'OutdatedStorageError';
  readonly path: string;
  /** The format version of the directory. */
  readonly found: number;
  /** The newest format version that this binary can read. */
  readonly wanted: number;

  /** `oldest` is the oldest version that this binary can read. Default: `wanted`. */
  constructor(report: {
    readonly path: string;
    readonly found: number;
    readonly wanted: number;
    readonly oldest?: number;
  }) {
    const { path, found, wanted, oldest = wanted } = report;
    const readable = oldest === wanted ? `version ${wanted}` : `versions ${oldest} to ${wanted}`;
    super(
      `Cannot open ${path}: it is written in format version ${found}, and this binary reads ${readable} ` +
        `only. Start it with the binary that wrote it, or start a new cluster in another directory. If the rest of ` +
        `the cluster is running, this server can also join it again under another name, with an empty directory.`,
    );
    this.path = path;
    this.found = found;
    this.wanted = wanted;
  }
}

/**
 * The disk is full, or the process is out of file descriptors or memory. Acknowledged data is unaffected and
 * the storage still works, so the write can be retried.
 */
export class DiskFullError extends OutOfSpaceError {
  override readonly name = 'DiskFullError';
  readonly path: string;

  constructor(path: string, what: string, cause: unknown) {
    const advice = isOutOfResources(cause)
      ? 'Free some file descriptors or memory'
      : 'The disk is full: free some space';
    super(
      `Cannot write ${what} to ${path}: ${messageOf(cause)}. ${advice}. The server then continues without a restart.`,
      { cause },
    );
    this.path = path;
  }
}

/** Whether the error means that the disk is full or the user's quota is exhausted. */
export function isFullDisk(cause: unknown): boolean {
  return ['ENOSPC', 'EDQUOT'].includes(codeOf(cause));
}

const isOutOfResources = (cause: unknown) => ['EMFILE', 'ENFILE', 'ENOMEM'].includes(codeOf(cause));

/** Whether space, file descriptors or memory were lacking. That may pass, and does not mean a faulty disk. */
export const isShortage = (cause: unknown): boolean => isFullDisk(cause) || isOutOfResources(cause);

/** A write or a sync failed. The contents of the disk are unknown until a new process opens the storage. */
export class StorageFailedError extends RaftError {
  override readonly name = 'StorageFailedError';
}

/** A call has failed during a shortage. The storage still works: repeat the call later. */
export class ShortageError extends StorageFailedError {
  constructor(action: string, cause: unknown) {
    super(`Cannot ${action}: ${messageOf(cause)}. Free some file descriptors, memory or space.`, { cause });
  }
}

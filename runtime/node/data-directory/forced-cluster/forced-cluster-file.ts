/**
 * The file `forced-cluster.json`, which records that this server was made the only member of its cluster. It
 * is written before the log is changed, so that a later start can complete an interrupted change.
 */

import { join } from 'node:path';
import { codeOf, messageOf } from '../../../base/value-kinds.ts';
import { StorageFailedError } from '../../../raft/storage/storage-errors.ts';
import type { Unchecked } from '../../base/json.ts';
import { asHistory, type History } from '../../cluster/history.ts';
import { type FileSystem, isMissing } from '../../system/file-system.ts';
import { replaceFileSync } from '../../system/replace-file.ts';

/**
 * - `begun`: the log may still lack the configuration in which this server is the only member.
 * - `requested`: the log has that configuration, and the last start had `forceNewCluster`. If the option was
 * left in place by accident, it must not take effect again.
 * - `settled`: the last start did not have the option.
 */
const phases = ['begun', 'requested', 'settled'] as const;

export interface ForcedClusterRecord {
  /**
   * A random name that goes into the digest of the initial voters. The digest then differs from that of the
   * former cluster, so the servers of that cluster fail the handshake.
   */
  readonly name: string;
  /** The other members of the former cluster, which are also rejected by id. */
  readonly formerMembers: readonly string[];
  /** The history that has begun. Absent if an earlier release has forced the cluster. */
  readonly history?: History;
  readonly phase: (typeof phases)[number];
}

const FILE_NAME = 'forced-cluster.json';

/** Null if no new cluster was ever forced in this directory. Throws StorageFailedError. */
export function readForcedCluster(files: FileSystem, dataDir: string): ForcedClusterRecord | null {
  const path = join(dataDir, FILE_NAME);
  try {
    const content: unknown = JSON.parse(files.readAll(path).toString('utf8'));
    if (isRecord(content)) return content;
    throw new Error('it does not describe a forced cluster');
  } catch (cause) {
    const isNoDirectory = codeOf(cause) === 'ENOTDIR';
    if (isMissing(cause) || isNoDirectory) return null;
    throw unusable(path, cause);
  }
}

/** The caller must hold the directory lock. Throws StorageFailedError. */
export function writeForcedCluster(files: FileSystem, dataDir: string, record: ForcedClusterRecord): void {
  const path = join(dataDir, FILE_NAME);
  try {
    replaceFileSync(files, path, `${JSON.stringify(record)}\n`);
  } catch (cause) {
    throw unusable(path, cause);
  }
}

function isRecord(content: unknown): content is ForcedClusterRecord {
  if (typeof content !== 'object' || content === null) return false;
  const { name, formerMembers, phase, history }: Unchecked<ForcedClusterRecord> = content;
  return (
    typeof name === 'string' &&
    Array.isArray(formerMembers) &&
    formerMembers.every((member) => typeof member === 'string') &&
    (history === undefined || asHistory(history) !== null) &&
    phases.some((known) => known === phase)
  );
}

function unusable(path: string, cause: unknown): StorageFailedError {
  return new StorageFailedError(
    `Cannot use ${path}, which fences off the servers of the former cluster: ${messageOf(cause)}. ` +
      'Correct that.',
    { cause },
  );
}

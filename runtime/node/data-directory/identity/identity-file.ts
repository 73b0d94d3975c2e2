/**
 * The file `identity.json`: the server that owns a data directory, and the initial voters of its cluster. It
 * is written once, before the server first takes part in Raft. On later starts, the initial voters come from
 * this file and not from the options.
 */

import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { codeOf, messageOf } from '../../../base/value-kinds.ts';
import { StorageFailedError } from '../../../raft/storage/storage-errors.ts';
import type { Unchecked } from '../../base/json.ts';
import type { FileSystem } from '../../system/file-system.ts';
import { replaceFileSync } from '../../system/replace-file.ts';

export interface Identity {
  /** The id of the server in the configuration. */
  readonly id: string;
  /** The voters with which the cluster was bootstrapped; empty if the server joined an existing cluster. */
  readonly initialVoters: readonly string[];
}

const FILE_NAME = 'identity.json';

/** The content of the file. Its property names are part of the disk format, and must not change. */
interface IdentityFile {
  readonly id: string;
  readonly founders: readonly string[];
}

/** Null if there is no file: no server was ever started in this directory. Throws StorageFailedError. */
export function readIdentity(files: FileSystem, dataDir: string): Identity | null {
  const path = join(dataDir, FILE_NAME);
  let content: unknown;
  try {
    content = JSON.parse(files.readAll(path).toString('utf8'));
  } catch (cause) {
    if (codeOf(cause) === 'ENOENT') return null;
    throw unusable(path, cause);
  }
  if (isIdentityFile(content)) return { id: content.id, initialVoters: content.founders };
  throw unusable(path, new Error('it does not name the server'));
}

/**
 * Durably writes the identity if there is none. The caller must hold the directory lock. Throws
 * StorageFailedError, also if a racing process wrote a different identity before this one got the lock.
 */
export function settleIdentity(files: FileSystem, dataDir: string, identity: Identity): void {
  const known = readIdentity(files, dataDir);
  if (known === null) return writeIdentity(files, dataDir, identity);
  if (isDeepStrictEqual(known, identity)) return;
  const described = ({ id, initialVoters }: Identity) =>
    `${id} (initial voters: ${initialVoters.join(', ') || 'none'})`;
  throw new StorageFailedError(
    `Cannot use ${dataDir} for ${described(identity)}: another process has just started ` +
      `${described(known)} there. Give each server its own directory.`,
  );
}

function writeIdentity(files: FileSystem, dataDir: string, identity: Identity): void {
  const path = join(dataDir, FILE_NAME);
  try {
    files.makeDirectory(dataDir);
    const content: IdentityFile = { id: identity.id, founders: identity.initialVoters };
    replaceFileSync(files, path, `${JSON.stringify(content)}\n`);
  } catch (cause) {
    throw unusable(path, cause);
  }
}

function isIdentityFile(content: unknown): content is IdentityFile {
  if (typeof content !== 'object' || content === null) return false;
  const { id, founders }: Unchecked<IdentityFile> = content;
  return (
    typeof id === 'string' && Array.isArray(founders) && founders.every((name) => typeof name === 'string')
  );
}

function unusable(path: string, cause: unknown): StorageFailedError {
  return new StorageFailedError(
    `Cannot use ${path}, which names the server of this directory: ${messageOf(cause)}.`,
    {
      cause,
    },
  );
}

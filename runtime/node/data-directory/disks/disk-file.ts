/**
 * The file `disks.json`: the random id of a data directory, a random id for each time that a server was
 * started on it, and what this server remembers about its peers' disks. A copy of the directory includes the
 * file, so peers can detect a stale copy.
 */

import { join } from 'node:path';
import type { KnownDisk } from '../../../../generated/admission-vocabulary.ts';
import type { DiskDescription, RememberedDisk } from '../../../../generated/disk-vocabulary.ts';
import { messageOf } from '../../../base/value-kinds.ts';
import { isFullDisk, StorageFailedError } from '../../../raft/storage/storage-errors.ts';
import type { Unchecked } from '../../base/json.ts';
import type { Environment } from '../../system/environment.ts';
import { type FileSystem, isMissing } from '../../system/file-system.ts';
import { replaceFile, replaceFileSync } from '../../system/replace-file.ts';
import { isRememberedDisk } from './disk-messages.ts';

/** The identity of this directory, and the last known state of each peer's disk, by server id. */
export interface DiskFileContent extends Pick<DiskDescription, 'diskId' | 'startCount' | 'starts'> {
  readonly others: Readonly<Record<string, RememberedDisk>>;
}

const FILE_NAME = 'disks.json';
/**
 * How many start ids the file keeps. A peer that has missed more restarts of this server no longer finds the
 * id that it remembers, and cannot use it to detect a stale copy.
 */
const KEPT_STARTS = 500;

export class DiskFile {
  readonly #files: FileSystem;
  readonly #randomName: () => string;
  readonly #path: string;

  constructor(
    { files, randomBytes }: Pick<Environment, 'randomBytes'> & { files: FileSystem },
    dataDir: string,
  ) {
    this.#randomName = () => randomBytes(9).toString('base64url');
    this.#files = files;
    this.#path = join(dataDir, FILE_NAME);
  }

  /**
   * Records a start, and returns the new content. The caller must hold the directory lock. A full disk does
   * not prevent a start: the existing content is returned unchanged, or null if there is no file. Throws
   * StorageFailedError.
   */
  noteStart(): DiskFileContent | null {
    try {
      const before = this.read();
      const content: DiskFileContent = {
        diskId: before?.diskId ?? this.#randomName(),
        startCount: (before?.startCount ?? 0) + 1,
        starts: [...(before?.starts ?? []), this.#randomName()].slice(-KEPT_STARTS),
        others: before?.others ?? {},
      };
      try {
        replaceFileSync(this.#files, this.#path, textOf(content));
        return content;
      } catch (cause) {
        if (isFullDisk(cause)) return before;
        throw cause;
      }
    } catch (cause) {
      throw new StorageFailedError(
        `Cannot use ${this.#path}, which identifies this directory to the other servers: ` +
          `${messageOf(cause)}. Correct that. If this is the only server of its cluster, move the file ` +
          'away. Otherwise remove this server from the cluster, and add it under a new id, with an empty ' +
          'directory.',
        { cause },
      );
    }
  }

  /** Resolves when the content is durable. Rejects with Node's errors. Do not call it concurrently. */
  write(content: DiskFileContent): Promise<void> {
    return replaceFile(this.#files, this.#path, textOf(content));
  }

  /** Null if there is no file. Throws if it is unreadable or damaged. */
  read(): DiskFileContent | null {
    let text: string;
    try {
      text = this.#files.readAll(this.#path).toString('utf8');
    } catch (cause) {
      if (isMissing(cause)) return null;
      throw cause;
    }
    const content: unknown = JSON.parse(text);
    if (isContent(content)) return content;
    throw new Error('it does not describe a disk');
  }
}

/** `id` is that of the server that owns the file. */
export function knownDisksIn(id: string, content: DiskFileContent | null): readonly KnownDisk[] {
  if (content === null) return [];
  return Object.entries({ ...content.others, [id]: content }).map(([name, { diskId }]) => ({ name, diskId }));
}

const textOf = (content: DiskFileContent) => `${JSON.stringify(content)}\n`;

function isContent(value: unknown): value is DiskFileContent {
  if (typeof value !== 'object' || value === null) return false;
  const { diskId, startCount, starts, others }: Unchecked<DiskFileContent> = value;
  return (
    typeof diskId === 'string' &&
    Number.isSafeInteger(startCount) &&
    Array.isArray(starts) &&
    starts.every((start) => typeof start === 'string') &&
    typeof others === 'object' &&
    others !== null &&
    Object.values(others).every(isRememberedDisk)
  );
}

/** Directories for file storage tests. They can be copied as if after a crash, and are removed at the end. */

import { copyFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { FileStorage, type FileStorageOptions } from '../../../../runtime/node/storage/file-storage.ts';
import type { DiskImage } from '../../../../runtime/raft/storage/storage.ts';
import { MemoryFileSystem } from '../../../../tools/verification/fuzz/memory-file-system.ts';
import { newDirectory } from '../../../setup/new-directory.ts';
import { plainEntryCodec } from './plain-entry-codec.ts';

/** The files of a directory by name, without the lock. */
export type Files = ReadonlyMap<string, Buffer>;

export function storageIn(directory: string, options: Partial<FileStorageOptions> = {}): FileStorage {
  return new FileStorage({
    directory,
    clusterId: 'orchard',
    nodeId: 'n1',
    codec: plainEntryCodec,
    segmentBytes: 8192,
    ...options,
  });
}

/** The state after a crash: the same files, with a lock whose holder is dead. */
export function copyOf(directory: string): string {
  const copy = newDirectory();
  for (const name of readdirSync(directory)) {
    if (!/^(lock|claim)-/.test(name)) copyFileSync(join(directory, name), join(copy, name));
  }
  return copy;
}

/** Opens and closes the storage, and returns its content. */
export async function imageIn(
  directory: string,
  options: Partial<FileStorageOptions> = {},
): Promise<DiskImage> {
  const storage = storageIn(directory, options);
  const image = await storage.open();
  await storage.close();
  return image;
}

/** The same for files in memory. Also returns the remaining files. */
export async function recovered(files: Files, options: Partial<FileStorageOptions> = {}): Promise<Recovered> {
  const memory = new MemoryFileSystem('/data', files);
  const storage = storageIn('/data', { ...options, files: memory });
  const left = (found: Pick<Recovered, 'image' | 'refusal'>): Recovered => ({
    ...found,
    openCount: memory.openCount,
    /** Copied only when needed. */
    get files() {
      return memory.files();
    },
  });
  try {
    const image = await storage.open();
    await storage.close();
    return left({ image, refusal: null });
  } catch (cause) {
    return left({ image: null, refusal: cause as Error });
  }
}

/** An image or an error. */
export interface Recovered {
  readonly image: DiskImage | null;
  readonly refusal: Error | null;
  readonly files: Files;
  /** The number of files that were left open. */
  readonly openCount: number;
}

export function withFile(files: Files, name: string, bytes: Buffer): Files {
  return new Map([...files, [name, bytes]]);
}

export function flipped(bytes: Buffer, bit: number): Buffer {
  const copy = Buffer.from(bytes);
  copy[bit >> 3] = (copy[bit >> 3] ?? 0) ^ (1 << (bit & 7));
  return copy;
}

/** The file operations that the storage uses. Tests substitute implementations that inject faults. */

import * as fs from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { codeOf } from '../../base/value-kinds.ts';
import { isFullDisk, isShortage } from '../../raft/storage/storage-errors.ts';
import { closeFile, shrink, unlinkFile, whenFreed } from './large-files.ts';
import { cannotSyncDirectory, despiteScanners, directoryFlags } from './windows.ts';

/** Every data directory has this file from its first start on. */
export const VOTE_FILE = 'term-and-vote';

/**
 * All methods throw or reject with Node's errors. A `file` is a descriptor that is open for reading and
 * writing.
 */
export interface FileSystem {
  /** Also creates missing parents. Does nothing if the directory exists. */
  makeDirectory(path: string): void;
  list(directory: string): readonly string[];
  readAll(path: string): Buffer;
  /**
   * Reads into `bytes` from a file position. Returns the number of bytes read, fewer at the end of the file.
   */
  readSync(file: number, bytes: Buffer, position: number): number;
  sizeOf(file: number): number;
  /** The mode `create` creates the file, or truncates an existing one. */
  open(path: string, mode: 'create' | 'existing'): number;
  /** If the file has been removed, its space may become free later. */
  close(file: number): void;
  /** Returns the number of written bytes, which may be smaller than requested. */
  writeSync(file: number, bytes: Buffer, position: number): number;
  write(file: number, bytes: Buffer, position: number): Promise<number>;
  /** fdatasync: returns when the content and the size of the file are durable. */
  flushSync(file: number): void;
  flush(file: number): Promise<void>;
  /** Returns when the directory's entries are durable. */
  flushDirectorySync(directory: string): void;
  flushDirectory(directory: string): Promise<void>;
  rename(from: string, to: string): void;
  /** Creates a hard link. Fails with EEXIST if `to` exists. */
  link(from: string, to: string): void;
  /** The name is gone when this returns. The space may become free later. */
  remove(path: string): void;
  /** Removes an empty directory. A file system without it has no directories of its own. */
  removeDirectory?(path: string): void;
  truncate(path: string, byteLength: number): void;
  /** @internal Frees most blocks beyond `byteLength` in the thread pool, so that `truncate` is quick. */
  shrink?(file: number, byteLength: number): Promise<void>;
  /** @internal Resolves when the space of the files that were removed and closed is free. Never rejects. */
  whenFreed?(): Promise<void>;
  /** The space available to this user. Only used in error messages. */
  freeBytes?(directory: string): number;
  /**
   * @internal Added by `watchSyncs`: the duration of the sync that ended last, and the time until which the
   * disk counts as slow, so that no sync should run on the event loop.
   */
  readonly syncTimes?: { readonly lastMs: number; readonly slowUntilMs: number };
}

const { O_CREAT, O_DIRECTORY, O_EXCL, O_NOFOLLOW, O_RDWR, O_TRUNC } = fs.constants;
const write = promisify(fs.write);
const fdatasync = promisify(fs.fdatasync);

export const nodeFileSystem: FileSystem = {
  makeDirectory,
  list: (directory) => fs.readdirSync(directory),
  readAll: (path) => fs.readFileSync(path),
  readSync: (file, bytes, position) => fs.readSync(file, bytes, 0, bytes.length, position),
  sizeOf: (file) => fs.fstatSync(file).size,
  open: (path, mode) => (mode === 'create' ? openDataFile(path, O_RDWR | O_TRUNC) : fs.openSync(path, 'r+')),
  close: closeFile,
  writeSync: (file, bytes, position) => fs.writeSync(file, bytes, 0, bytes.length, position),
  write: async (file, bytes, position) => {
    const attempt = () => write(file, bytes, 0, bytes.length, position);
    // The caller may just have deleted files to make room, and their space may not be free yet.
    const retry = (cause: unknown) => (isFullDisk(cause) ? whenFreed().then(attempt) : Promise.reject(cause));
    return (await attempt().catch(retry)).bytesWritten;
  },
  flushSync: (file) => fs.fdatasyncSync(file),
  flush: (file) => fdatasync(file),
  flushDirectorySync: (directory) => {
    let file: number | undefined;
    try {
      file = fs.openSync(directory, directoryFlags());
      fs.fsyncSync(file);
    } catch (cause) {
      if (!cannotSyncDirectory(cause)) throw cause;
    } finally {
      if (file !== undefined) fs.closeSync(file);
    }
  },
  flushDirectory: async (directory) => {
    let handle: fs.promises.FileHandle | undefined;
    try {
      handle = await fs.promises.open(directory, directoryFlags());
      await handle.sync();
    } catch (cause) {
      if (!cannotSyncDirectory(cause)) throw cause;
    } finally {
      await handle?.close();
    }
  },
  rename: (from, to) => despiteScanners(() => fs.renameSync(from, to)),
  link: (from, to) => fs.linkSync(from, to),
  remove: (path) => unlinkFile(path, () => despiteScanners(() => fs.unlinkSync(path))),
  removeDirectory: (path) => fs.rmdirSync(path),
  truncate: (path, byteLength) => fs.truncateSync(path, byteLength),
  shrink,
  whenFreed,
  freeBytes: (directory) => {
    const { bavail, bsize } = fs.statfsSync(directory);
    return bavail * bsize;
  },
};

/** For read-only commands. It needs no write permission, and every write to an open file fails. */
export const readingFileSystem: FileSystem = { ...nodeFileSystem, open: (path) => fs.openSync(path, 'r') };

/** Creates a file with mode 600, whatever the umask. Fails with EEXIST if the name exists. */
export function createPrivateFile(path: string, flags = O_RDWR): number {
  const file = fs.openSync(path, flags | O_CREAT | O_EXCL, 0o600);
  ifSupported(() => fs.fchmodSync(file, 0o600));
  return file;
}

/** Opens a file in a data directory. A missing file is created, accessible only to the directory's user. */
export function openDataFile(path: string, flags: number): number {
  try {
    const file = createPrivateFile(path, flags);
    ifSupported(() => inheritOwner(path, (uid, gid) => fs.fchownSync(file, uid, gid)));
    return file;
  } catch (cause) {
    if (codeOf(cause) !== 'EEXIST') throw cause;
    // Leave the owner unchanged: the path may be a link to another user's file.
    return fs.openSync(path, flags | O_CREAT, 0o600);
  }
}

/**
 * When root creates a file in another user's data directory, hands it over to that user. Otherwise a single
 * command run with sudo would leave files that the service cannot open.
 */
function inheritOwner(path: string, setOwner: (uid: number, gid: number) => void): void {
  if (process.geteuid?.() !== 0) return;
  const directory = dirname(path);
  const parent = fs.statSync(directory);
  if ((parent.mode & STICKY) !== 0) return;
  // Prefer the owner of the vote file: the directory may be a root-owned volume to which the service has
  // write access.
  const { uid, gid } = fs.lstatSync(join(directory, VOTE_FILE), { throwIfNoEntry: false }) ?? parent;
  if (uid !== 0) setOwner(uid, gid);
}

/** The mode bit of directories such as /tmp, in which every user may create files. */
const STICKY = 0o1000;

/** Some file systems have no modes or owners, and root in a container may lack the capability. */
function ifSupported(change: () => void): void {
  try {
    change();
  } catch {
    // Ignore the error: the file is still usable, and has no more permissions than it was created with.
  }
}

/**
 * Like `mkdir -p`. Node's `recursive` option hangs below a directory such as /proc, where mkdir fails with
 * ENOENT.
 */
export function makeDirectory(path: string): void {
  try {
    makeUnlessPresent(path);
  } catch (cause) {
    const parent = dirname(resolve(path));
    if (!isMissing(cause) || parent === resolve(path)) throw cause;
    // Another server may have created the parent meanwhile.
    makeDirectory(parent);
    makeUnlessPresent(path);
  }
}

function makeUnlessPresent(path: string): void {
  try {
    fs.mkdirSync(path, 0o700);
  } catch (cause) {
    if (fs.statSync(path, { throwIfNoEntry: false })?.isDirectory()) return;
    throw cause;
  }
  // The umask may have removed permissions of the owner.
  if ((fs.lstatSync(path).mode & 0o700) !== 0o700) ifSupported(() => fs.chmodSync(path, 0o700));
  ifSupported(() => inheritOwner(resolve(path), (uid, gid) => chownDirectory(path, uid, gid)));
}

/**
 * Changes the owner through a descriptor, because the owner of the parent may have swapped the directory for
 * a symlink.
 */
function chownDirectory(path: string, uid: number, gid: number): void {
  const directory = fs.openSync(path, O_DIRECTORY | O_NOFOLLOW);
  try {
    fs.fchownSync(directory, uid, gid);
  } finally {
    fs.closeSync(directory);
  }
}

/** A write of `bytes` [from, to) at a position in the file. */
export interface WriteRequest {
  readonly file: number;
  readonly bytes: Buffer;
  readonly from: number;
  readonly to: number;
  readonly position: number;
}

/** Retries short writes until everything is written. */
export function writeAllSync(files: FileSystem, request: WriteRequest): void {
  const shift = request.position - request.from;
  let at = request.from;
  while (at < request.to) {
    at += atLeastOne(files.writeSync(request.file, request.bytes.subarray(at, request.to), at + shift));
  }
}

/** Like writeAllSync, without blocking the event loop. */
export async function writeAll(files: FileSystem, request: WriteRequest): Promise<void> {
  const shift = request.position - request.from;
  let at = request.from;
  while (at < request.to) {
    at += atLeastOne(await files.write(request.file, request.bytes.subarray(at, request.to), at + shift));
  }
}

/** Reads until the buffer is full or the file ends. Returns the number of bytes read. */
export function readFullySync(files: FileSystem, file: number, bytes: Buffer, position: number): number {
  let at = 0;
  while (at < bytes.length) {
    const read = files.readSync(file, bytes.subarray(at), position + at);
    if (read === 0) return at;
    at += read;
  }
  return at;
}

function atLeastOne(written: number): number {
  if (written < 1) throw new Error('write returned 0 bytes without an error');
  return written;
}

/** True for Node's error ENOENT. */
export function isMissing(cause: unknown): boolean {
  return codeOf(cause) === 'ENOENT';
}

/** Runs a cleanup that can be left to a later one, or to the next start. Returns false after a shortage. */
export function unlessShortage(cleanUp: () => void): boolean {
  try {
    cleanUp();
    return true;
  } catch (cause) {
    if (isShortage(cause)) return false;
    throw cause;
  }
}

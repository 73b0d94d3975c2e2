/** The file operations of the storage. Tests replace them by failing ones. */

import * as fs from 'node:fs';
import { dirname, resolve } from 'node:path';
import { promisify } from 'node:util';
import { codeOf } from '../../raft/value-kinds.ts';

/**
 * All methods throw or reject with Node's errors. Files are descriptors that are open for reading and
 * writing.
 */
export interface FileSystem {
  /** Also creates missing parents. Does nothing if the directory exists. */
  makeDirectory(path: string): void;
  list(directory: string): readonly string[];
  readAll(path: string): Buffer;
  /** Fills the bytes from a position on. Returns fewer bytes at the end of the file. */
  readSync(file: number, bytes: Buffer, position: number): number;
  sizeOf(file: number): number;
  /** `create` creates the file, or empties an existing one. */
  open(path: string, mode: 'create' | 'existing'): number;
  close(file: number): void;
  /** Returns the number of written bytes, which may be smaller than requested. */
  writeSync(file: number, bytes: Buffer, position: number): number;
  write(file: number, bytes: Buffer, position: number): Promise<number>;
  /** Returns when the content, and a changed size, is durable. */
  flushSync(file: number): void;
  flush(file: number): Promise<void>;
  /** Returns when the names in the directory are durable. */
  flushDirectorySync(directory: string): void;
  flushDirectory(directory: string): Promise<void>;
  rename(from: string, to: string): void;
  /** Creates a second name for a file. Fails with EEXIST if the name exists. */
  link(from: string, to: string): void;
  remove(path: string): void;
  truncate(path: string, byteLength: number): void;
  /** The space that this user may still write there. For messages. */
  freeBytes?(directory: string): number;
}

const write = promisify(fs.write);
const fdatasync = promisify(fs.fdatasync);

export const nodeFileSystem: FileSystem = {
  makeDirectory,
  list: (directory) => fs.readdirSync(directory),
  readAll: (path) => fs.readFileSync(path),
  readSync: (file, bytes, position) => fs.readSync(file, bytes, 0, bytes.length, position),
  sizeOf: (file) => fs.fstatSync(file).size,
  open: (path, mode) => fs.openSync(path, mode === 'create' ? 'w+' : 'r+', 0o600),
  close: (file) => fs.closeSync(file),
  writeSync: (file, bytes, position) => fs.writeSync(file, bytes, 0, bytes.length, position),
  write: async (file, bytes, position) => (await write(file, bytes, 0, bytes.length, position)).bytesWritten,
  flushSync: (file) => fs.fdatasyncSync(file),
  flush: (file) => fdatasync(file),
  flushDirectorySync: (directory) => {
    const file = fs.openSync(directory, 'r');
    try {
      fs.fsyncSync(file);
    } finally {
      fs.closeSync(file);
    }
  },
  flushDirectory: async (directory) => {
    const handle = await fs.promises.open(directory, 'r');
    try {
      await handle.sync();
    } finally {
      await handle.close();
    }
  },
  rename: (from, to) => fs.renameSync(from, to),
  link: (from, to) => fs.linkSync(from, to),
  remove: (path) => fs.unlinkSync(path),
  truncate: (path, byteLength) => fs.truncateSync(path, byteLength),
  freeBytes: (directory) => {
    const { bavail, bsize } = fs.statfsSync(directory);
    return bavail * bsize;
  },
};

/**
 * Replaces Node's option `recursive`, which never returns for a directory such as /proc, where creating a
 * file fails with ENOENT.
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
    fs.mkdirSync(path);
  } catch (cause) {
    if (!fs.statSync(path, { throwIfNoEntry: false })?.isDirectory()) throw cause;
  }
}

/** Writes the bytes [from, to) to a position of the file. */
export interface WriteOrder {
  readonly file: number;
  readonly bytes: Buffer;
  readonly from: number;
  readonly to: number;
  readonly position: number;
}

/** Repeats partial writes until everything is written. */
export function writeAllSync(files: FileSystem, order: WriteOrder): void {
  const shift = order.position - order.from;
  let at = order.from;
  while (at < order.to) {
    at += atLeastOne(files.writeSync(order.file, order.bytes.subarray(at, order.to), at + shift));
  }
}

/** Like writeAllSync, without blocking the event loop. */
export async function writeAll(files: FileSystem, order: WriteOrder): Promise<void> {
  const shift = order.position - order.from;
  let at = order.from;
  while (at < order.to) {
    at += atLeastOne(await files.write(order.file, order.bytes.subarray(at, order.to), at + shift));
  }
}

/** Reads until the bytes are full or the file ends. Returns the number of bytes read. */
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
  if (written < 1) throw new Error('the disk took no bytes and gave no reason');
  return written;
}

/** True for Node's error ENOENT. */
export function isMissing(cause: unknown): boolean {
  return codeOf(cause) === 'ENOENT';
}

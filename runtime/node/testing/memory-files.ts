/** A file system in memory. Everything is durable at once. Subclasses add faults. */

import { basename, dirname, sep } from 'node:path';
import type { FileSystem } from '../system/file-system.ts';

/** The inode: all hard links share this object, while `bytes` may be replaced. A directory is an empty one. */
export interface MemoryFile {
  bytes: Buffer;
}

export class MemoryFiles implements FileSystem {
  /** By path. */
  protected readonly names = new Map<string, MemoryFile>();
  protected readonly descriptors = new Map<number, MemoryFile>();
  #lastDescriptor = 2;

  makeDirectory(path: string): void {
    if (!this.exists(path)) this.names.set(path, { bytes: Buffer.alloc(0) });
  }

  exists(path: string): boolean {
    return this.names.has(path);
  }

  list(directory: string): string[] {
    return this.pathsBelow(directory).flatMap((path) =>
      dirname(path) === directory ? [basename(path)] : [],
    );
  }

  readAll(path: string): Buffer {
    return Buffer.from(this.named(path).bytes);
  }

  readSync(descriptor: number, bytes: Buffer, position: number): number {
    return this.fileAt(descriptor)
      .bytes.subarray(position, position + bytes.length)
      .copy(bytes);
  }

  sizeOf(descriptor: number): number {
    return this.fileAt(descriptor).bytes.length;
  }

  open(path: string, mode: 'create' | 'existing'): number {
    if (mode === 'create') this.names.set(path, { bytes: Buffer.alloc(0) });
    const file = this.named(path);
    this.#lastDescriptor += 1;
    this.descriptors.set(this.#lastDescriptor, file);
    return this.#lastDescriptor;
  }

  close(descriptor: number): void {
    this.fileAt(descriptor);
    this.descriptors.delete(descriptor);
  }

  writeSync(descriptor: number, bytes: Buffer, position: number): number {
    const file = this.fileAt(descriptor);
    const end = position + bytes.length;
    if (end > file.bytes.length) file.bytes = extended(file.bytes, end);
    return bytes.copy(file.bytes, position);
  }

  async write(descriptor: number, bytes: Buffer, position: number): Promise<number> {
    return this.writeSync(descriptor, bytes, position);
  }

  flushSync(_descriptor: number): void {}

  async flush(descriptor: number): Promise<void> {
    this.flushSync(descriptor);
  }

  flushDirectorySync(_directory: string): void {}

  async flushDirectory(directory: string): Promise<void> {
    this.flushDirectorySync(directory);
  }

  rename(from: string, to: string): void {
    for (const path of [from, ...this.pathsBelow(from)]) {
      this.names.set(to + path.slice(from.length), this.named(path));
      this.names.delete(path);
    }
  }

  link(from: string, to: string): void {
    if (this.names.has(to)) throw failure('EEXIST', to);
    this.names.set(to, this.named(from));
  }

  remove(path: string): void {
    this.named(path);
    this.names.delete(path);
  }

  truncate(path: string, byteLength: number): void {
    const file = this.named(path);
    file.bytes = Buffer.concat([file.bytes.subarray(0, byteLength)], byteLength);
  }

  protected pathsBelow(directory: string): string[] {
    const prefix = directory + sep;
    return [...this.names.keys()].filter((path) => path.startsWith(prefix));
  }

  protected named(path: string): MemoryFile {
    const file = this.names.get(path);
    if (file === undefined) throw failure('ENOENT', path);
    return file;
  }

  protected fileAt(descriptor: number): MemoryFile {
    const file = this.descriptors.get(descriptor);
    if (file === undefined) throw failure('EBADF', String(descriptor));
    return file;
  }
}

/** An error like those of Node.js. */
export function failure(code: string, subject: string): Error {
  return Object.assign(new Error(`${code}: simulated error, '${subject}'`), { code });
}

/** The backing buffer of each file that has grown. It is zero beyond the end of the file. */
const spareRoom = new WeakMap<Buffer, Buffer>();

/** Appends zeros. The capacity doubles, so that a large file is not copied on every write. */
function extended(bytes: Buffer, byteLength: number): Buffer {
  const known = spareRoom.get(bytes) ?? bytes;
  const room = known.length >= byteLength ? known : Buffer.concat([bytes], byteLength + bytes.length);
  const longer = room.subarray(0, byteLength);
  spareRoom.set(longer, room);
  return longer;
}

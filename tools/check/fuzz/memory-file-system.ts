/**
 * An in-memory file system for `FileStorage`. It can be opened thousands of times per second, and supports
 * fault injection.
 */

import { basename, dirname, relative } from 'node:path';
import type { FileSystem } from '../../../runtime/node/storage/file-system.ts';

/** The inode: all hard links share this object, while `bytes` may be replaced. */
export interface MemoryFile {
  bytes: Buffer;
}

/** The calls that can fail. */
export type FallibleCall = 'write' | 'flush' | 'flushDirectory' | 'open' | 'rename';

export class MemoryFileSystem implements FileSystem {
  /** By path. */
  protected readonly names = new Map<string, MemoryFile>();
  readonly #descriptors = new Map<number, MemoryFile>();
  #lastDescriptor = 2;
  protected readonly directory: string;
  /** Called before each fallible call. Throw from it to make that call fail. */
  beforeCall: (call: FallibleCall, path: string) => void = () => undefined;

  constructor(directory: string, files: ReadonlyMap<string, Buffer> = new Map()) {
    this.directory = directory;
    for (const [name, bytes] of files) this.names.set(`${directory}/${name}`, { bytes: Buffer.from(bytes) });
  }

  get openCount(): number {
    return this.#descriptors.size;
  }

  /** Copies of all files, by their path in the directory, without the lock file. */
  files(): Map<string, Buffer> {
    return this.filesNamed(this.names, ({ bytes }) => bytes);
  }

  makeDirectory(): void {}

  list(directory: string): string[] {
    return [...this.names.keys()].filter((path) => dirname(path) === directory).map((path) => basename(path));
  }

  readAll(path: string): Buffer {
    return Buffer.from(this.#named(path).bytes);
  }

  readSync(descriptor: number, bytes: Buffer, position: number): number {
    return this.fileAt(descriptor)
      .bytes.subarray(position, position + bytes.length)
      .copy(bytes);
  }

  sizeOf(descriptor: number): number {
    return this.fileAt(descriptor).bytes.length;
  }

  freeBytes(): number {
    return Number.POSITIVE_INFINITY;
  }

  open(path: string, mode: 'create' | 'existing'): number {
    this.beforeCall('open', path);
    if (mode === 'create') this.names.set(path, { bytes: Buffer.alloc(0) });
    const file = this.#named(path);
    this.#lastDescriptor += 1;
    this.#descriptors.set(this.#lastDescriptor, file);
    return this.#lastDescriptor;
  }

  close(descriptor: number): void {
    this.fileAt(descriptor);
    this.#descriptors.delete(descriptor);
  }

  /** Writes at most 5,000 bytes per call, to exercise short writes. */
  writeSync(descriptor: number, bytes: Buffer, position: number): number {
    const file = this.fileAt(descriptor);
    this.beforeCall('write', this.pathOf(file));
    const taken = Math.min(bytes.length, 5000);
    if (position + taken > file.bytes.length) file.bytes = Buffer.concat([file.bytes], position + taken);
    bytes.copy(file.bytes, position, 0, taken);
    return taken;
  }

  async write(descriptor: number, bytes: Buffer, position: number): Promise<number> {
    return this.writeSync(descriptor, bytes, position);
  }

  flushSync(descriptor: number): void {
    this.beforeCall('flush', this.pathOf(this.fileAt(descriptor)));
  }

  async flush(descriptor: number): Promise<void> {
    this.flushSync(descriptor);
  }

  flushDirectorySync(directory: string): void {
    this.beforeCall('flushDirectory', directory);
  }

  async flushDirectory(directory: string): Promise<void> {
    this.flushDirectorySync(directory);
  }

  rename(from: string, to: string): void {
    this.beforeCall('rename', from);
    this.names.set(to, this.#named(from));
    this.names.delete(from);
  }

  link(from: string, to: string): void {
    if (this.names.has(to)) throw failure('EEXIST', to);
    this.names.set(to, this.#named(from));
  }

  remove(path: string): void {
    this.#named(path);
    this.names.delete(path);
  }

  truncate(path: string, byteLength: number): void {
    const file = this.#named(path);
    file.bytes = Buffer.concat([file.bytes.subarray(0, byteLength)], byteLength);
  }

  #named(path: string): MemoryFile {
    const file = this.names.get(path);
    if (file === undefined) throw failure('ENOENT', path);
    return file;
  }

  protected fileAt(descriptor: number): MemoryFile {
    const file = this.#descriptors.get(descriptor);
    if (file === undefined) throw failure('EBADF', String(descriptor));
    return file;
  }

  protected pathOf(file: MemoryFile): string {
    return [...this.names].find(([, each]) => each === file)?.[0] ?? '';
  }

  /** Copies of the files, sorted by their path in the directory, without the lock file. */
  protected filesNamed(
    names: ReadonlyMap<string, MemoryFile>,
    bytesOf: (file: MemoryFile) => Buffer,
  ): Map<string, Buffer> {
    const named = [...names].map(
      ([path, file]) => [relative(this.directory, path), Buffer.from(bytesOf(file))] as const,
    );
    return new Map(
      named.filter(([name]) => !name.startsWith('lock-')).sort(([one], [other]) => (one < other ? -1 : 1)),
    );
  }
}

/** An error like those of Node.js. */
export function failure(code: string, path: string): Error {
  return Object.assign(new Error(`${code}: simulated error, '${path}'`), { code });
}

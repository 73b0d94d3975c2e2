/**
 * An in-memory file system for `FileStorage`. It can be opened thousands of times per second, and supports
 * fault injection.
 */

import { relative, resolve } from 'node:path';
import { type MemoryFile, MemoryFiles } from '../../../runtime/node/testing/memory-files.ts';

export { failure, type MemoryFile } from '../../../runtime/node/testing/memory-files.ts';

/** The calls that can fail. */
export type FallibleCall = 'write' | 'flush' | 'flushDirectory' | 'open' | 'rename';

export class MemoryFileSystem extends MemoryFiles {
  protected readonly directory: string;
  /** Called before each fallible call. Throw from it to make that call fail. */
  beforeCall: (call: FallibleCall, path: string) => void = () => undefined;

  constructor(directory: string, files: ReadonlyMap<string, Buffer> = new Map()) {
    super();
    // The storage resolves its directory, which adds a drive on Windows.
    this.directory = resolve(directory);
    for (const [name, bytes] of files)
      this.names.set(resolve(directory, name), { bytes: Buffer.from(bytes) });
  }

  get openCount(): number {
    return this.descriptors.size;
  }

  /** Copies of all files, by their path in the directory, without the lock file. */
  files(): Map<string, Buffer> {
    return this.filesNamed(this.names, ({ bytes }) => bytes);
  }

  override makeDirectory(): void {}

  freeBytes(): number {
    return Number.POSITIVE_INFINITY;
  }

  override open(path: string, mode: 'create' | 'existing'): number {
    this.beforeCall('open', path);
    return super.open(path, mode);
  }

  /** Writes at most 5,000 bytes per call, to exercise short writes. */
  override writeSync(descriptor: number, bytes: Buffer, position: number): number {
    this.beforeCall('write', this.pathOf(this.fileAt(descriptor)));
    return super.writeSync(descriptor, bytes.subarray(0, 5000), position);
  }

  override flushSync(descriptor: number): void {
    this.beforeCall('flush', this.pathOf(this.fileAt(descriptor)));
  }

  override flushDirectorySync(directory: string): void {
    this.beforeCall('flushDirectory', directory);
  }

  override rename(from: string, to: string): void {
    this.beforeCall('rename', from);
    super.rename(from, to);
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

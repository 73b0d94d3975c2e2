/**
 * Spill files for the values of old revisions. They are unlinked at once, so a crash leaves nothing behind.
 */
import { join } from 'node:path';
import type { ValueFile, ValueFiles } from '../../store/disk-values.ts';
import {
  type FileSystem,
  nodeFileSystem,
  readFullySync,
  type WriteRequest,
  writeAll,
  writeAllSync,
} from '../system/file-system.ts';

/** On Windows, the name of a removed file stays taken while the file is open. So each gets its own. */
let fileCount = 0;

export function valueFilesIn(directory: string, files: FileSystem = nodeFileSystem): ValueFiles {
  const unused = new FinalizationRegistry<number>((file) => files.close(file));
  return {
    create() {
      fileCount += 1;
      // If a crash precedes the unlink, the storage removes the file at startup, like every `.new` file.
      const path = join(directory, `values-${fileCount}.new`);
      const file = files.open(path, 'create');
      files.remove(path);
      const created = new OpenFile(files, file, () => unused.unregister(created));
      unused.register(created, file, created);
      return created;
    },
  };
}

class OpenFile implements ValueFile {
  readonly #files: FileSystem;
  readonly #file: number;
  readonly #onClose: () => void;
  #byteLength = 0;

  constructor(files: FileSystem, file: number, onClose: () => void) {
    this.#files = files;
    this.#file = file;
    this.#onClose = onClose;
  }

  async append(bytes: Uint8Array): Promise<void> {
    await writeAll(this.#files, this.#requestFor(bytes));
    this.#byteLength += bytes.length;
  }

  appendSync(bytes: Uint8Array): void {
    writeAllSync(this.#files, this.#requestFor(bytes));
    this.#byteLength += bytes.length;
  }

  read(position: number, length: number): Uint8Array {
    const bytes = Buffer.allocUnsafeSlow(length);
    return bytes.subarray(0, readFullySync(this.#files, this.#file, bytes, position));
  }

  close(): void {
    this.#onClose();
    this.#files.close(this.#file);
  }

  #requestFor({ buffer, byteOffset, length }: Uint8Array): WriteRequest {
    const bytes = Buffer.from(buffer, byteOffset, length);
    return { file: this.#file, bytes, from: 0, to: length, position: this.#byteLength };
  }
}

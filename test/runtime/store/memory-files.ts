import { assert } from '../../../runtime/base/assert.ts';
import type { ValueFile, ValueFiles } from '../../../runtime/store/disk-values.ts';

/** Files in memory, which can be full or damaged. */
export class MemoryFiles implements ValueFiles {
  readonly leastBytes: number;
  readonly open = new Set<MemoryFile>();
  created = 0;
  isFull = false;
  maxFileBytes = Number.POSITIVE_INFINITY;
  /** Delays the writes that do not block. */
  beforeAppend: (() => Promise<void>) | undefined;

  constructor(leastBytes = 0) {
    this.leastBytes = leastBytes;
  }

  create(): ValueFile {
    this.created += 1;
    const file = new MemoryFile(this);
    this.open.add(file);
    return file;
  }

  get bytes(): number {
    return [...this.open].reduce((sum, { content }) => sum + content.length, 0);
  }

  damage(): void {
    for (const { content } of this.open) content.fill(1);
  }
}

class MemoryFile implements ValueFile {
  content = Buffer.alloc(0);
  readonly #files: MemoryFiles;

  constructor(files: MemoryFiles) {
    this.#files = files;
  }

  async append(bytes: Uint8Array): Promise<void> {
    await this.#files.beforeAppend?.();
    this.appendSync(bytes);
  }

  appendSync(bytes: Uint8Array): void {
    assert(this.#files.open.has(this), 'a closed file is not written');
    if (this.#files.isFull) throw new Error('ENOSPC');
    this.content = Buffer.concat([this.content, bytes]);
  }

  read(position: number, length: number): Uint8Array {
    assert(this.#files.open.has(this), 'a closed file is not read');
    return Uint8Array.from(this.content.subarray(position, position + length));
  }

  close(): void {
    this.#files.open.delete(this);
  }
}

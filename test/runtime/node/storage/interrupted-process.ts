/** Simulates a process that can crash at any file operation. */

import type { FileSystem } from '../../../../runtime/node/system/file-system.ts';
import { failure, type MemoryFileSystem } from '../../../../tools/verification/fuzz/memory-file-system.ts';

export interface Interruption {
  /** The number of operations that succeed. */
  readonly successfulCalls: number;
  /**
   * How the process ends after them. `call`: it is killed at the next operation. `sync`: it is killed before
   * the next sync. `failed sync`: it is killed during a sync that fails. `exit`: it exits by itself because a
   * sync has failed, and can still remove a file.
   */
  readonly end: 'call' | 'sync' | 'failed sync' | 'exit';
}

export class InterruptedProcess {
  hasEnded = false;
  /** For the storage. Operations after the end do not reach the disk. */
  readonly files: FileSystem;
  readonly #disk: MemoryFileSystem;
  readonly #interruption: Interruption;
  #calls = 0;

  constructor(disk: MemoryFileSystem, interruption: Interruption) {
    this.#disk = disk;
    this.#interruption = interruption;
    this.files = new Proxy<FileSystem>(disk, {
      get: (_, name) => {
        const call = Reflect.get(disk, name);
        // The disk in memory lacks some of the optional methods.
        if (call === undefined) return undefined;
        return (...given: unknown[]) => this.#call(String(name), () => call.apply(disk, given));
      },
    });
  }

  #call(name: string, call: () => unknown): unknown {
    const { successfulCalls, end } = this.#interruption;
    this.#calls += 1;
    const isLast = this.#calls > successfulCalls && (end === 'call' || /^flush(Sync)?$/.test(name));
    if (!this.hasEnded && !isLast) return call();
    if (this.hasEnded && end === 'exit' && name === 'remove') return call();
    const failsSync = !this.hasEnded && (end === 'failed sync' || end === 'exit');
    this.hasEnded = true;
    if (!failsSync) throw new Error('The process has ended.');
    this.#disk.beforeCall = (_, path) => {
      throw failure('EIO', path);
    };
    try {
      return call();
    } finally {
      this.#disk.beforeCall = () => undefined;
    }
  }
}

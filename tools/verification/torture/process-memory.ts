/** Lets a process that was started with `--expose-gc` measure its memory. */

import { setTimeout as pause } from 'node:timers/promises';

export interface Memory {
  /** The size of the objects on the heap after a garbage collection. */
  readonly heapBytes: number;
  /** The heap and the buffers outside it. */
  readonly liveBytes: number;
}

export async function measureMemory(): Promise<Memory> {
  // The first collection finds unused buffers. Their memory outside the heap is freed a moment later.
  globalThis.gc?.();
  await pause(50);
  globalThis.gc?.();
  const { heapUsed, external } = process.memoryUsage();
  return { heapBytes: heapUsed, liveBytes: heapUsed + external };
}

export const inMiB = (bytes: number) => `${(bytes / 1024 / 1024).toFixed(1)} MiB`;

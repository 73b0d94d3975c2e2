/** Measures fsync latency. This is the first metric to check if a cluster is slow. */

import { doublingBounds, Histogram } from '../../base/histogram.ts';
import type { FileSystem } from './file-system.ts';

/** The fsync latencies of all storages in this thread that use a timed file system. */
export const diskSyncs = new Histogram(doublingBounds(0.001, 14));

/** Wraps a file system, and records the duration of each sync in `diskSyncs`. */
export function timedFileSystem(files: FileSystem): FileSystem {
  const ended = (beganAtMs: number) => diskSyncs.observe((performance.now() - beganAtMs) / 1000);
  return {
    ...files,
    flushSync: (file) => {
      const beganAtMs = performance.now();
      files.flushSync(file);
      ended(beganAtMs);
    },
    flush: async (file) => {
      const beganAtMs = performance.now();
      await files.flush(file);
      ended(beganAtMs);
    },
  };
}

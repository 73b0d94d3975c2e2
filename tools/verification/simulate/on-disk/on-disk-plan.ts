/** The sizes and limits that a seed of `--on-disk` draws. */

import { SeededRandom } from '../../../lib/seeded-random.ts';

export type OnDiskPlan = ReturnType<typeof drawOnDisk>;

export function drawOnDisk(seed: number) {
  const random = new SeededRandom(seed, 'on disk');
  const paddingBytes = random.chance(0.1) ? 600_000 : random.pick([2000, 20_000]);
  // A start reads the built-in store in chunks of 256 KiB.
  const storeBytes = random.pick([0, 0, 100, 100, 100, 300_000]);
  const pieceBytes = Math.ceil((paddingBytes + storeBytes) / random.pick([3, 10, 30]));
  return {
    paddingBytes,
    /** With 0, the built-in store is never used. */
    storeBytes,
    maxUnsavedBytes: random.pick([2 ** 14, 2 ** 16]),
    compactionLimits: { pieceBytes, ...(random.chance(0.2) && { keptEntries: random.pick([0, 5]) }) },
    /** Whose saves become slow after the faults. */
    slowSaves: random.pick([null, null, 'leader', 'all'] as const),
  };
}

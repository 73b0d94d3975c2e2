/**
 * Caps V8's young generation, which otherwise grows to 32 MiB under load. With a smaller one, pending
 * requests are copied more often. With a larger one, each collection copies more log entries and pauses
 * longer. Measured with 1000 pending puts, relative to 8 MiB: 16 MiB takes 0.85 times the total GC time, with
 * pauses 1.7 times as long; 32 MiB takes 0.6 times the GC time, with pauses 3 times as long.
 */

import { PerformanceObserver } from 'node:perf_hooks';
import { getHeapSpaceStatistics, setFlagsFromString } from 'node:v8';

/** The size of both semi-spaces together. For scale, a thousand pending requests take about a megabyte. */
const MAX_BYTES = 16 * 1024 * 1024;
const [KEEP_SIZE, DOUBLE_SIZE] = [1, 2];

/**
 * Call it once per process. The maximum size can only be set when Node starts. But V8 rereads the growth
 * factor each time it grows the space, so setting the factor to 1 stops the growth.
 */
export function limitYoungSpace(): void {
  let factor = DOUBLE_SIZE;
  const adjust = () => {
    const next = youngSpaceBytes() >= MAX_BYTES ? KEEP_SIZE : DOUBLE_SIZE;
    if (next === factor) return;
    factor = next;
    setFlagsFromString(`--semi-space-growth-factor=${factor}`);
  };
  // V8 shrinks the space when idle, so check after every collection.
  new PerformanceObserver(adjust).observe({ entryTypes: ['gc'] });
}

function youngSpaceBytes(): number {
  return getHeapSpaceStatistics().find(({ space_name }) => space_name === 'new_space')?.space_size ?? 0;
}

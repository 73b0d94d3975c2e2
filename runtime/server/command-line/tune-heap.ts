/**
 * Adapts V8's heap to a server, whose values are in buffers outside of it. The sizes can only be set when
 * Node starts, but V8 rereads two growth factors at each collection, so these are adjusted instead.
 */

import { PerformanceObserver } from 'node:perf_hooks';
import { getHeapSpaceStatistics, setFlagsFromString } from 'node:v8';

/**
 * The size of both semi-spaces together, which otherwise grow to 32 MiB under load. With a smaller size,
 * pending requests are copied more often. With a larger one, each collection copies more log entries and
 * pauses longer. Measured with 1000 pending puts, relative to 8 MiB: 16 MiB takes 0.85 times the total GC
 * time, with pauses 1.7 times as long; 32 MiB takes 0.6 times the GC time, with pauses 3 times as long.
 */
const MAX_YOUNG_BYTES = 16 * 1024 * 1024;
const [KEEP_SIZE, DOUBLE_SIZE] = [1, 2];

/**
 * How much the old generation may grow before a full collection. V8 counts new buffers against this room, and
 * by its own rule leaves about half of the heap's size: a full collection after every 15 MiB of responses.
 */
const OLD_ROOM_BYTES = 96 * 1024 * 1024;
const RULE_OF_V8 = 0;
/** The percentage is rounded, so that the flag rarely changes. */
const PERCENT_STEP = 50;

/** Returns V8's flags for a heap whose generations have these sizes. */
export function heapFlags(youngBytes: number, oldBytes: number): string {
  const factor = youngBytes >= MAX_YOUNG_BYTES ? KEEP_SIZE : DOUBLE_SIZE;
  const percent = PERCENT_STEP * Math.round((100 * OLD_ROOM_BYTES) / oldBytes / PERCENT_STEP);
  // A heap that is as large as the room is left to V8, which also knows how close it is to its limit.
  const growth = percent > 100 ? percent : RULE_OF_V8;
  return `--semi-space-growth-factor=${factor} --heap-growing-percent=${growth}`;
}

/** Call it once per process. */
export function tuneHeap(): void {
  let flags = '';
  const adjust = () => {
    let [youngBytes, oldBytes] = [0, 0];
    for (const { space_name: name, space_size: size, space_used_size: used } of getHeapSpaceStatistics()) {
      if (name === 'new_space') youngBytes = size;
      else if (!name.startsWith('new_')) oldBytes += used;
    }
    const next = heapFlags(youngBytes, oldBytes);
    if (next !== flags) setFlagsFromString(next);
    flags = next;
  };
  // V8 shrinks the spaces when idle, so check after every collection.
  new PerformanceObserver(adjust).observe({ entryTypes: ['gc'] });
}

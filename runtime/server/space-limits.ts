/** Memory limits for the store and its responses. */
import { totalmem } from 'node:os';
import { getHeapStatistics } from 'node:v8';
import type { SpaceLimits } from '../store/key-value-machine.ts';

/** As in etcd. */
const DEFAULT_QUOTA_BYTES = 2 * 1024 ** 3;
/** Restoring a snapshot needs memory for the old and the new state. */
const SHARE_OF_MEMORY = 0.4;
const SHARE_OF_HEAP = 0.35;
/** For the log since the last snapshot, and for requests and responses in progress. */
const OTHER_BYTES = 512 * 1024 ** 2;
/** The store's minimum share on a small machine, where the log must be kept short too. */
const MIN_SHARE = 0.1;

/** Every server computes a transaction's response, even if no client waits for it there. */
const MAX_ANSWER_BYTES = 1024 ** 3;
const SHARE_OF_ANSWER = 1 / 8;

export interface ProcessMemory {
  /** The memory that the machine or the container allows. */
  readonly bytes: number;
  /** The memory that V8 allows for objects. */
  readonly heapBytes: number;
}

/**
 * Returns the limits for `KeyValueMachineOptions.space`. They always fit the memory of this process.
 * Otherwise all servers would run out of memory at about the same time, because all have the same keys.
 * @param quotaBytes As `--quota-backend-bytes`: 0 is the default, at limit 2 GiB. Null or a negative number
 *   means that only the memory limits the store.
 */
export function spaceLimits(quotaBytes: number | null = 0, memory = processMemory()): SpaceLimits {
  const isUnlimited = quotaBytes === null || quotaBytes < 0;
  const quota = isUnlimited ? Number.POSITIVE_INFINITY : quotaBytes || DEFAULT_QUOTA_BYTES;
  return {
    bytes: Math.min(quota, maxStoreBytes(memory.bytes)),
    indexBytes: Math.floor(memory.heapBytes * SHARE_OF_HEAP),
    answerBytes: Math.min(MAX_ANSWER_BYTES, Math.floor(memory.bytes * SHARE_OF_ANSWER)),
  };
}

function maxStoreBytes(memoryBytes: number): number {
  const limit = Math.min(memoryBytes * SHARE_OF_MEMORY, (memoryBytes - OTHER_BYTES) / 2);
  return Math.floor(Math.max(limit, memoryBytes * MIN_SHARE));
}

/** Without a limit for the process, Node returns 0 or more than the total memory. */
function processMemory(): ProcessMemory {
  const total = totalmem();
  const constrained = process.constrainedMemory();
  const bytes = constrained > 0 ? Math.min(total, constrained) : total;
  return { bytes, heapBytes: getHeapStatistics().heap_size_limit };
}

/** Memory limits for the store and its responses. */
import { readFileSync } from 'node:fs';
import { totalmem } from 'node:os';
import { getHeapStatistics } from 'node:v8';
import type { SpaceLimits } from '../../store/key-value-machine.ts';

/** As in etcd. */
const DEFAULT_QUOTA_BYTES = 2 * 1024 ** 3;
/**
 * The store's maximum shares of memory and of the heap. Both are below half, because restoring a snapshot
 * holds the old and the new state at once.
 */
const SHARE_OF_MEMORY = 0.4;
const SHARE_OF_HEAP = 0.35;
/** Memory reserved for the log since the last snapshot, and for requests and responses in progress. */
const OTHER_BYTES = 512 * 1024 ** 2;
/** The store's minimum share on a small machine, where the log must be kept short too. */
const MIN_SHARE = 0.1;

/**
 * Limits on the size of a response. They protect all servers, because each computes a transaction's response,
 * even if the client is connected to another.
 */
const MAX_RESPONSE_BYTES = 1024 ** 3;
const RESPONSE_MEMORY_SHARE = 1 / 8;

export interface ProcessMemory {
  /** The memory that the machine or the container allows. */
  readonly bytes: number;
  /** The memory that V8 allows for objects. */
  readonly heapBytes: number;
}

/**
 * Returns the limits for `KeyValueMachineOptions.space`. The limits never exceed what fits into this
 * process's memory, whatever the quota. Otherwise all servers would run out of memory at about the same time,
 * because all have the same keys.
 * @param quotaBytes As `--quota-backend-bytes`: 0 means the default of 2 GiB. Null or a negative number means
 *   that only the memory limits the store.
 */
export function spaceLimits(quotaBytes: number | null = 0, memory = processMemory()): SpaceLimits {
  const isUnlimited = quotaBytes === null || quotaBytes < 0;
  const quota = isUnlimited ? Number.POSITIVE_INFINITY : quotaBytes || DEFAULT_QUOTA_BYTES;
  return {
    bytes: Math.min(quota, maxStoreBytes(memory.bytes)),
    indexBytes: Math.floor(memory.heapBytes * SHARE_OF_HEAP),
    answerBytes: Math.min(MAX_RESPONSE_BYTES, Math.floor(memory.bytes * RESPONSE_MEMORY_SHARE)),
  };
}

function maxStoreBytes(memoryBytes: number): number {
  const limit = Math.min(memoryBytes * SHARE_OF_MEMORY, (memoryBytes - OTHER_BYTES) / 2);
  return Math.floor(Math.max(limit, memoryBytes * MIN_SHARE));
}

/** `root` is the directory that contains /proc and /sys. */
export function processMemory(root = ''): ProcessMemory {
  // No limit shows as 0, NaN or more than the total memory.
  const limits = [totalmem(), process.constrainedMemory(), ...cgroupLimits(root)].filter(
    (bytes) => bytes > 0,
  );
  return { bytes: Math.min(...limits), heapBytes: getHeapStatistics().heap_size_limit };
}

/** Node reads only the limit of the process's own cgroup. The kernel enforces those of its parents too. */
function cgroupLimits(root: string): number[] {
  const cgroups = textOrEmpty(`${root}/proc/self/cgroup`);
  const v1 = /^\d+:memory:(.*)/m.exec(cgroups);
  const [mount, file] = v1 === null ? ['cgroup', 'memory.max'] : ['cgroup/memory', 'memory.limit_in_bytes'];
  const names = (v1 ?? /^0::(.*)/m.exec(cgroups))?.[1]?.split('/') ?? [];
  const paths = names.map((_, depth) => names.slice(0, depth + 1).join('/'));
  return paths.map((path) => Number(textOrEmpty(`${root}/sys/fs/${mount}${path}/${file}`)));
}

function textOrEmpty(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    // This system has no cgroups, or this level has no such file.
    return '';
  }
}

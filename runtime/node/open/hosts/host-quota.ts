/** The memory that the tables of a host may use. */

import type { SpaceLimits } from '../../../store/key-value-machine.ts';
import { processMemory, spaceLimits } from '../../system/space-limits.ts';

/** The default is what safely fits into the process. An operator who knows better may exceed it. */
export function hostQuota(quotaBytes: number | undefined): SpaceLimits {
  const memory = processMemory();
  const limits = spaceLimits(null, { ...memory, heapBytes: oldSpaceBytes() ?? memory.heapBytes });
  return { ...limits, bytes: quotaBytes ?? limits.bytes };
}

/**
 * The limit that V8 reports includes the young generation, which holds no lasting data. That matters only for
 * a small heap, and a heap is small only if this flag says so. The last occurrence counts.
 */
function oldSpaceBytes(): number | undefined {
  const flags = [process.env.NODE_OPTIONS ?? '', ...process.execArgv].join(' ');
  const mebibytes = Number([...flags.matchAll(/--max[-_]old[-_]space[-_]size=(\d+)/g)].at(-1)?.[1]);
  return mebibytes > 0 ? mebibytes * 2 ** 20 : undefined;
}

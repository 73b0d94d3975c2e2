/** Decides whether clients hold store leases in a run. */

import { defaultTimers } from '../../../../runtime/raft/raft-node-options.ts';
import type { SeededRandom } from '../../../lib/seeded-random.ts';
import type { Fault } from '../faults.ts';
import type { ScheduleOptions } from '../schedule.ts';

export interface StoreLeasePlan {
  /** The number of clients that hold leases. Each of them has one at a time. */
  readonly holders: number;
  /**
   * How many milliseconds of a lease's TTL pass in one tick. Election timeouts are shorter here than in a
   * real cluster, while TTLs are whole seconds; this factor restores the real ratio.
   */
  readonly msPerTick: number;
}

/** The maximum clock drift that leases tolerate. */
export const STORE_LEASE_DRIFT = 0.05;

/** Null in three of four seeds, and with `onlyHarm`. */
export function drawStoreLeases(
  random: SeededRandom,
  { electionTimeoutMs }: { readonly electionTimeoutMs: number },
  { clients, onlyHarm }: { readonly clients?: number; readonly onlyHarm?: boolean },
): StoreLeasePlan | null {
  if (!random.chance(0.25) || onlyHarm === true) return null;
  const holders = random.between(1, 4);
  return {
    holders: Math.min(holders, clients ?? holders),
    msPerTick: defaultTimers.electionTimeoutMs / electionTimeoutMs,
  };
}

/**
 * Pauses successive leaders for long enough that another one is elected. On resuming, the old leader acts on
 * stale state and handles the renewals that have queued up. The faults are numbered from `first`.
 */
export function drawLeaderPauses(
  random: SeededRandom,
  { ticks, servers, electionTimeoutMs: timeout }: ScheduleOptions,
  first: number,
): readonly Fault[] {
  const faults: Fault[] = [];
  for (let atTick = 4 * timeout; atTick < ticks; atTick += random.between(4 * timeout, 12 * timeout))
    faults.push({
      number: first + faults.length,
      atTick,
      kind: 'pause',
      server: random.below(servers),
      aim: 'leader',
      other: 0,
      ticks: random.between(timeout, random.pick([3, 12]) * timeout),
      effects: 0,
      shape: 'isolate',
      sides: 0,
    });
  return faults;
}

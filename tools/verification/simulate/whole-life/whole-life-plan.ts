/** What a seed of `--life` decides before the run. The operator draws its steps as it goes. */

import { SeededRandom } from '../../../lib/seeded-random.ts';
import type { BasicPlan } from '../plan.ts';

export interface WholeLifePlan {
  /**
   * What the members are. Hosts always may have groups of the application. With `groups` they have nothing
   * else; with `maps` also the shared group; with `tables` also tables.
   */
  readonly program: 'nodes' | 'groups' | 'maps' | 'tables';
  readonly founderCount: number;
  readonly stepCount: number;
  /** The option of `openHost`. The short one lets the planner replace hosts that are only down. */
  readonly lostAfterMs: number;
  /** The chance that a member crashes and restarts in the middle of a step. */
  readonly crashChance: number;
  /** Whether programs open at each start what `groupNames` lists, instead of what they were set up with. */
  readonly listsGroups: boolean;
}

/** Enough for an address to stay unused for a long time after its member has left. */
const MACHINE_COUNT = 32;
const TICKS_PER_STEP = 1000;

/** The fields that replace those of a usual plan. */
export function drawWholeLife(plan: BasicPlan & { readonly ticks: number }) {
  const random = new SeededRandom(plan.seed, 'whole life');
  const program = random.pick(['nodes', 'groups', 'maps', 'maps', 'tables', 'tables'] as const);
  return {
    hosts: Array.from({ length: MACHINE_COUNT }, (_, number) => `machine ${number}`),
    schedule: [],
    // Other modes have slow disks and lossy links. With them, no time limit would tell a stall from bad luck.
    faultRates: { ...plan.faultRates, drop: 0, mostWriteTicks: 3, mostDelayTicks: random.pick([1, 5, 9]) },
    bytesPerTick: 125_000,
    wholeLife: {
      program,
      founderCount: random.pick([1, 2, 3, 3, 3, 3, 4, 5]),
      stepCount: Math.ceil(plan.ticks / TICKS_PER_STEP),
      lostAfterMs: random.pick([8000, 300_000, 300_000]),
      crashChance: random.pick([0, 0.1, 0.3]),
      listsGroups: program !== 'nodes' && random.chance(0.3),
    } satisfies WholeLifePlan,
  };
}

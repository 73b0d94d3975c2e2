/** What a seed decides about its typed machines. */

import type { SeededRandom } from '../../../lib/seeded-random.ts';

export interface DeployPlan {
  /** The cluster has version 4, and logs calls instead of changes, until it has applied this many. */
  readonly loggedCalls: number;
  /** What a few calls do besides their usual writes, in every run of their function. */
  readonly trait: 'none' | 'stalls' | 'crashes' | 'large';
  /** With smaller chunks, a snapshot would be outdated before its transfer ends. */
  readonly leastPieceBytes: number;
}

export function drawDeploys(random: SeededRandom): DeployPlan {
  const trait = random.chance(0.1) ? 'large' : random.pick(['none', 'stalls', 'stalls', 'crashes'] as const);
  return {
    loggedCalls: random.chance(0.5) ? 0 : random.between(5, 40),
    trait,
    leastPieceBytes: trait === 'large' ? 1 << 20 : 4096,
  };
}

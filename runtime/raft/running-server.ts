/** The parts of a server that exist only from its start until it stops. */

import type { Server } from '../../generated/server/role.ts';
import type { ChartTimers } from './effects/chart-timers.ts';
import type { DiskWatch } from './effects/disk-watch.ts';
import type { MachineLag } from './effects/machine-lag.ts';
import type { OrderedEffects } from './effects/ordered-effects.ts';
import type { PacedSends } from './effects/paced-sends.ts';
import type { Recovery } from './effects/recovery.ts';
import type { ReplayCost } from './effects/replay-budget.ts';
import type { SaveSchedule } from './effects/save-schedule.ts';
import type { SnapshotCoordinator } from './effects/snapshot-coordinator.ts';

export interface RunningServer {
  readonly server: Server;
  readonly effects: OrderedEffects;
  readonly sends: PacedSends;
  readonly timers: ChartTimers;
  readonly snapshots: SnapshotCoordinator;
  readonly recovery: Recovery;
  readonly lag: MachineLag;
  readonly disk: DiskWatch;
  readonly replay: ReplayCost | null;
  /** Null unless the state machine is on disk. */
  readonly saves: SaveSchedule | null;
  readonly startedMs: number;
}

/** The last entry that the state machine and all followers have. */
export function lastUnneeded({ server: { lastApplied, followers } }: RunningServer): number {
  let index: number = lastApplied;
  for (const { matchIndex } of followers.values()) index = Math.min(index, matchIndex);
  return index;
}

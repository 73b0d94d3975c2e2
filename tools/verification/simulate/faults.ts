/** The faults of the simulator. */

/**
 * Faults that are injected at a scheduled tick. The other classes apply at random to each packet, write or
 * timer.
 */
export const scheduledFaults = [
  'crash',
  'crashAll',
  'crashInRecovery',
  'pause',
  'partition',
  'clog',
  'stall',
  'failedSync',
  'fullDisk',
  'clockJump',
  'damage',
  'trigger',
  'reconfigure',
  'transfer',
  'compact',
] as const;

/** Each class is disabled in some seeds, because one fault often masks a bug that another would expose. */
export const faultClasses = [
  'drop',
  'duplicate',
  'reorder',
  'stale',
  'slowNetwork',
  'slowDisk',
  'lostWrites',
  'lateTimers',
  'drift',
  ...scheduledFaults,
  'compaction',
  'broken',
  'slowMachine',
  'otherEvent',
  'lostDisk',
] as const;

export type FaultClass = (typeof faultClasses)[number];

/** The sets of links that a partition can cut: see `isCut`. */
export const partitionShapes = ['split', 'isolate', 'deaf', 'mute', 'oneWay', 'ring', 'bridge'] as const;

export type PartitionShape = (typeof partitionShapes)[number];

/** One scheduled fault. Each kind uses only some of the fields. */
export interface Fault {
  /** The position in the original schedule. It identifies the fault in a shrunk run. */
  readonly number: number;
  readonly atTick: number;
  readonly kind: (typeof scheduledFaults)[number] | 'otherEvent' | 'lostDisk';
  /** The number of the affected server, from 0. */
  readonly server: number;
  /**
   * The target: the server numbered `server`; the current leader; the next election winner, as soon as it
   * wins (Figure 8); the next server to start writing a snapshot; or the next leader to start a membership
   * change.
   */
  readonly aim: 'server' | 'leader' | 'winner' | 'saver' | 'changer';
  /** The number of a second server, for faults of a link. */
  readonly other: number;
  /** The duration. For a crash, the time until the server starts again. */
  readonly ticks: number;
  /**
   * For a crash, the number of effects that the server still performs before it crashes. For a full disk, the
   * number of entries that still fit. For other kinds, a random number that selects one of several variants.
   */
  readonly effects: number;
  readonly shape: PartitionShape;
  /** For a partition, a bit mask that assigns each server to one of two sides. */
  readonly sides: number;
}

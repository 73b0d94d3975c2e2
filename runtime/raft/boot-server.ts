/** Creates a server from the state on its disk. */

import type { Timeout } from '../../generated/server/role.ts';
import {
  type Answer,
  type BrokenInvariant,
  bootServerState,
  type Configuration,
  goalAfterRequest,
  hasRecovered,
  type NodeId,
  type RecoveryGoal,
  recoveryGoal,
  type ServerEvent,
  type ServerMessage,
  type ServerState,
} from '../../generated/vocabulary.ts';
import { ChartTimers } from './effects/chart-timers.ts';
import { DiskWatch } from './effects/disk-watch.ts';
import { MachineLag } from './effects/machine-lag.ts';
import type { MachineScheduler } from './effects/machine-scheduler.ts';
import type { MachineWatch } from './effects/machine-watch.ts';
import { OrderedEffects } from './effects/ordered-effects.ts';
import { PacedSends } from './effects/paced-sends.ts';
import { ReplayCost } from './effects/replay-budget.ts';
import { SnapshotCoordinator } from './effects/snapshot-coordinator.ts';
import { invariantError } from './errors.ts';
import type { RaftNodeSettings } from './raft-node-options.ts';
import type { DiskImage } from './storage/storage.ts';

export type RunningServer = ReturnType<typeof bootServer>;

export interface BootDependencies {
  readonly settings: RaftNodeSettings;
  readonly machine: MachineScheduler;
  readonly watch: MachineWatch;
  readonly onAnswer: (answer: Answer) => void;
  readonly onSentAhead: (to: NodeId, message: ServerMessage) => void;
  /** See `ReplayCostDependencies`. */
  readonly mayCompact: () => boolean;
  /** Delivers an event to the core. */
  readonly onEvent: (event: ServerEvent | Timeout) => void;
  /** Stops the node. */
  readonly onFailure: (cause: unknown) => void;
}

export function bootServer(dependencies: BootDependencies, image: DiskImage) {
  const { settings, machine, watch, onAnswer, onSentAhead, onEvent, onFailure } = dependencies;
  const { id, storage, transport, clock, random, core } = settings;
  settings.stateMachine.checkStart?.(image, settings.onProblem);
  const disk = new DiskWatch(settings);
  const timers = new ChartTimers(clock, random, settings.timers, onEvent);
  const handlers = {
    onAnswer,
    onConfiguration: ({ addresses }: Configuration) => transport.setPeers(addresses),
    onHalt: (broken: BrokenInvariant) => onFailure(invariantError(id, broken)),
    startTimer: timers.start.bind(timers),
    cancelTimer: timers.cancel.bind(timers),
    onSentAhead,
    onSaved: onEvent,
    onStorageFailure: onFailure,
    retryLater: (retry: () => void) => void clock.startTimer(settings.timers.electionTimeoutMs, retry),
    onDiskFull: (isFull: boolean) => {
      onEvent({ type: isFull ? 'DiskFilled' : 'DiskFreed' });
      if (isFull) disk.reportFull('entries');
      else disk.reportSpace('entries');
    },
  };
  const { isMidCommand } = machine;
  const snapshots = new SnapshotCoordinator(
    { ...settings, watch, disk, isMidCommand, onEvent, onFailure },
    image.snapshot,
  );
  const sends = new PacedSends({ transport, clock, onFailure });
  const effects = new OrderedEffects({
    storage,
    transport: sends,
    handlers,
    snapshots,
    applier: machine,
    image,
  });
  const state = bootServerState({ ...settings, ...image });
  transport.setPeers(state.configuration.addresses);
  const server = core.start(state, effects);
  const recovery = new Recovery(server);
  const lag = new MachineLag({
    server,
    recovery,
    clock,
    maxWaitMs: settings.timers.electionTimeoutMs,
    onEvent,
  });
  const replay = settings.limitsReplay
    ? new ReplayCost({ ...dependencies, server, recovery, snapshots })
    : null;
  return { server, effects, sends, timers, snapshots, recovery, lag, disk, replay };
}

/** The last entry that the state machine and all followers have. */
export function lastUnneeded({ lastApplied, followers }: ServerState): number {
  let index: number = lastApplied;
  for (const { matchIndex } of followers.values()) index = Math.min(index, matchIndex);
  return index;
}

/** Detects when the state machine of a server has recovered from a restart. */
class Recovery {
  #goal: RecoveryGoal;
  #isDone: boolean;

  /** Call this right after the server has started. */
  constructor(state: ServerState) {
    this.#goal = recoveryGoal(state);
    this.#isDone = hasRecovered(state, this.#goal);
  }

  /** False while the state machine could return older data than it did before the restart. */
  get isDone(): boolean {
    return this.#isDone;
  }

  /** Call this after each step, with the event of that step. */
  observe(state: ServerState, event: ServerEvent | Timeout): void {
    if (this.#isDone) return;
    if ('leaderCommit' in event) this.#goal = goalAfterRequest(this.#goal, event);
    this.#isDone = hasRecovered(state, this.#goal);
  }
}

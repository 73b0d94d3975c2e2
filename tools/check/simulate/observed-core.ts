/** Reports every step of the core to an observer. */

import type { Server, StepEffects, Timeout, TimerName } from '../../../generated/server/role.ts';
import type {
  Configuration,
  FollowerTimer,
  LogEntry,
  NodeId,
  ServerEvent,
} from '../../../generated/vocabulary.ts';
import type { ServerCore } from '../../../runtime/raft/server-core.ts';
import { numberInAll } from '../../lib/chart/all-branches.ts';

/** Notified of every step. It must not modify anything. */
export interface CoreObserver {
  /** False after a crash. The node's calls still run, but have no effect. */
  isAlive(): boolean;
  onBoot(server: Server): void;
  onStep(event: ServerEvent | Timeout): void;
  onApply(entries: readonly LogEntry[]): void;
  onTimer(): void;
  /** The server begins to write a snapshot, its own or a leader's. */
  onSnapshot(): void;
  onConfiguration(configuration: Configuration): void;
  /** `branch` is the number in `allBranches`. */
  onBranch(branch: number): void;
}

type TimerArguments = [timer: TimerName] | [timer: FollowerTimer, follower: NodeId];
type BranchTaken = [branch: number] | [part: 'follower', id: NodeId, branch: number];

export function observedCore(observer: CoreObserver, core: ServerCore): ServerCore {
  let observed: StepEffects | null = null;
  return {
    start(state, effects) {
      observed = observedEffects(effects, observer);
      const server = core.start(state, observed);
      if (observer.isAlive()) observer.onBoot(server);
      return server;
    },
    step(server, event, effects) {
      if (!observer.isAlive()) return;
      core.step(server, event, observed ?? effects);
      if (observer.isAlive()) observer.onStep(event);
    },
  };
}

function observedEffects(effects: StepEffects, observer: CoreObserver): StepEffects {
  return {
    saveTermAndVote: effects.saveTermAndVote.bind(effects),
    saveEntries: effects.saveEntries.bind(effects),
    saveLogStart: effects.saveLogStart.bind(effects),
    saveSnapshot: effects.saveSnapshot.bind(effects),
    restore: effects.restore.bind(effects),
    sendPiece: effects.sendPiece.bind(effects),
    send: effects.send.bind(effects),
    sendAhead: effects.sendAhead.bind(effects),
    answer: effects.answer.bind(effects),
    halt: effects.halt.bind(effects),
    apply(entries) {
      if (observer.isAlive()) observer.onApply(entries);
      effects.apply(entries);
    },
    takeSnapshot(mark) {
      observer.onSnapshot();
      effects.takeSnapshot(mark);
    },
    savePiece(mark, offset, data) {
      if (offset === 0) observer.onSnapshot();
      effects.savePiece(mark, offset, data);
    },
    useConfiguration(configuration) {
      observer.onConfiguration(configuration);
      effects.useConfiguration(configuration);
    },
    startTimer(...given: TimerArguments) {
      observer.onTimer();
      effects.startTimer(...(given as [timer: TimerName]));
    },
    cancelTimer(...given: TimerArguments) {
      observer.onTimer();
      effects.cancelTimer(...(given as [timer: TimerName]));
    },
    took(...given: BranchTaken) {
      const [first, , number] = given;
      observer.onBranch(number === undefined ? (first as number) : numberInAll(number));
    },
  };
}

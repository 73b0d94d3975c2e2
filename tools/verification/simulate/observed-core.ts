/** Reports every step of the core to the `ClusterWatch`, and to the server that runs it. */

import type { Server, StepEffects, TimerName } from '../../../generated/server/role.ts';
import type { Configuration, FollowerTimer, NodeId, ServerState } from '../../../generated/vocabulary.ts';
import type { ServerCore } from '../../../runtime/raft/server-core.ts';
import { numberInAll } from '../../lib/chart/all-branches.ts';
import type { ClusterWatch, WatchedServer } from './cluster-watch.ts';

/** Its methods must not modify the state of the core. */
export interface CoreObserver {
  readonly watch: ClusterWatch;
  /** Its state and its role are updated before each check. */
  readonly server: WatchedServer & { state: ServerState; role: string };
  /** False after a crash. The node's calls still run, but have no effect. */
  isAlive(): boolean;
  /** Called when a step has been checked. */
  onStep(roleBefore: string): void;
  /** The server begins to write a snapshot, its own or a leader's. */
  onSnapshot?(): void;
  onConfiguration?(configuration: Configuration): void;
}

type TimerArguments = [timer: TimerName] | [timer: FollowerTimer, follower: NodeId];
type BranchTaken = [branch: number] | [part: 'follower', id: NodeId, branch: number];

export function observedCore(observer: CoreObserver, core: ServerCore): ServerCore {
  const { watch, server } = observer;
  const check = (state: Server, event: Parameters<ClusterWatch['onStep']>[1]) => {
    server.state = state;
    server.role = state.role;
    watch.onStep(server, event);
  };
  let observed: StepEffects | null = null;
  return {
    start(state, effects) {
      observed = observedEffects(effects, observer);
      const started = core.start(state, observed);
      if (observer.isAlive()) check(started, null);
      return started;
    },
    step(state, event, effects) {
      if (!observer.isAlive()) return;
      core.step(state, event, observed ?? effects);
      if (!observer.isAlive()) return;
      const { role } = server;
      check(state, event);
      observer.onStep(role);
    },
  };
}

function observedEffects(effects: StepEffects, observer: CoreObserver): StepEffects {
  const { watch, server } = observer;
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
      if (observer.isAlive()) watch.onApply(server, entries);
      effects.apply(entries);
    },
    takeSnapshot(mark) {
      observer.onSnapshot?.();
      effects.takeSnapshot(mark);
    },
    savePiece(mark, offset, data) {
      if (offset === 0) observer.onSnapshot?.();
      effects.savePiece(mark, offset, data);
    },
    useConfiguration(configuration) {
      observer.onConfiguration?.(configuration);
      effects.useConfiguration(configuration);
    },
    startTimer(...given: TimerArguments) {
      watch.onTimer(server);
      effects.startTimer(...(given as [timer: TimerName]));
    },
    cancelTimer(...given: TimerArguments) {
      watch.onTimer(server);
      effects.cancelTimer(...(given as [timer: TimerName]));
    },
    took(...given: BranchTaken) {
      const [first, , number] = given;
      watch.onBranch(number === undefined ? (first as number) : numberInAll(number));
    },
  };
}

/**
 * Runs one step of a server on the statechart, and reports every point at which the chart, or a child's
 * chart, selects a branch. XState takes the step on a copy: the given state does not change.
 */

import type { AnyMachineSnapshot, EventObject } from 'xstate';
import type { Server, Timeout } from '../../../generated/server/role.ts';
import { type BootImage, bootServerState } from '../../../spec/boot.ts';
import type { ServerEvent } from '../../../spec/events.ts';
import { initialRole, valueOfRole } from '../../../spec/machines/role-path.ts';
import { serverMachine } from '../../../spec/machines/server.machine.ts';
import { followers } from '../../../spec/machines/server-setup.ts';
import type { ServerState } from '../../../spec/state.ts';
import { ChartOracle, type Observer, timeoutIn } from '../../lib/chart/chart-oracle.ts';
import { addressOf } from '../../lib/chart/child-and-timer-names.ts';

/** A point at which a chart selects a branch. */
export interface DecisionPoint {
  /** '' for the server itself, 'follower:n2' for a child of it. */
  readonly child: string;
  readonly snapshot: AnyMachineSnapshot;
  /** Null: the chart checks its eventless transitions. */
  readonly event: EventObject | null;
}

/** Called synchronously at each decision point, because a child's snapshot changes afterwards. */
type Judge<Judged> = (situation: DecisionPoint) => Judged;

/** Returns the result of `judge` for each decision point of the step, in order. */
export function visitDecisions<Judged>(
  { role, ...state }: Server,
  event: ServerEvent | Timeout,
  judge: Judge<Judged>,
): readonly Judged[] {
  const snapshot = at(role, state);
  const seen = event.type === 'Timeout' ? timeoutIn(snapshot, event.timer) : event;
  return seen === null ? [] : visit(judge, (oracle) => oracle.step(snapshot, seen));
}

/** Like `visitDecisions`, for the start of a server, which has no event: only eventless transitions run. */
export function visitBootDecisions<Judged>(image: BootImage, judge: Judge<Judged>): readonly Judged[] {
  const snapshot = at(initialRole(serverMachine), bootServerState(image));
  return visit(judge, (oracle, observe) => {
    observe(snapshot, null);
    // XState handles this event as the start.
    oracle.step(snapshot, { type: 'xstate.init' });
  });
}

function at(role: string, state: ServerState): AnyMachineSnapshot {
  const value = valueOfRole(role) as never;
  return serverMachine.resolveState({ value, context: state }) as unknown as AnyMachineSnapshot;
}

function visit<Judged>(
  judge: Judge<Judged>,
  run: (oracle: ChartOracle, observe: Observer) => void,
): readonly Judged[] {
  const judged: Judged[] = [];
  /**
   * The decisions of child charts, held back so that they are listed after the server's decision that caused
   * them. Children step within a microstep of the server, which XState reports only at its end.
   */
  const ofChildren: Judged[] = [];
  const observe: Observer = (snapshot, event) => {
    if (event === null) judged.push(...ofChildren.splice(0));
    judged.push(judge({ child: '', snapshot, event }));
  };
  const watched = followers.observe;
  followers.observe = (snapshot, event) => {
    const { own } = snapshot.context as { readonly own: { readonly id: string } };
    ofChildren.push(judge({ child: addressOf(followers.childOf.one, own.id), snapshot, event }));
  };
  try {
    run(new ChartOracle(serverMachine, () => -1, observe), observe);
  } finally {
    followers.observe = watched;
  }
  return [...judged, ...ofChildren];
}

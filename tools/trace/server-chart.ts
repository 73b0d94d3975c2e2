/** Runs the XState machine of one server, to replay the steps of its trace. */

import type { AnyMachineSnapshot, AnyStateMachine } from 'xstate';
import { branches as followerBranches } from '../../generated/follower-progress/branches.ts';
import { branches } from '../../generated/server/branches.ts';
import type { Timeout } from '../../generated/server/role.ts';
import type { BootImage } from '../../spec/boot.ts';
import type { ServerEvent } from '../../spec/events.ts';
import { followerProgressMachine } from '../../spec/machines/follower-progress.machine.ts';
import { valueOfRole } from '../../spec/machines/role-path.ts';
import { serverMachine } from '../../spec/machines/server.machine.ts';
import type { ServerState } from '../../spec/state.ts';
import type { LogEntry } from '../../spec/vocabulary.ts';
import { BranchTable } from '../lib/chart/branch-table.ts';
import { ChartOracle, roleOf, timeoutIn } from '../lib/chart/chart-oracle.ts';
import { timerKey, timerKeyOf } from '../lib/chart/child-and-timer-names.ts';
import type { EffectCall } from '../lib/chart/effect-call.ts';

export const followerTable = new BranchTable(followerProgressMachine, followerBranches);

/** The table for a machine with the states and branches of `serverMachine`. */
export const tableOf = (machine: AnyStateMachine) =>
  new BranchTable(machine, branches, new Map([['follower', followerTable]]));

export const serverTable = tableOf(serverMachine);
const oracle = new ChartOracle(serverMachine, serverTable.numberOf);

/** The result of one step of the chart. */
export interface ChartMove {
  readonly role: string;
  readonly state: ServerState;
  /** Branches, effects and timers, in order. */
  readonly effects: readonly EffectCall[];
}

export const titleOfBranch = (given: readonly unknown[]) => serverTable.titleOfCall(given);

export class ServerChart {
  #snapshot: AnyMachineSnapshot;
  /** The running timers. */
  readonly timers: Set<string>;

  private constructor(snapshot: AnyMachineSnapshot, timers: Iterable<string>) {
    this.#snapshot = snapshot;
    this.timers = new Set(timers);
  }

  static boot(image: BootImage): { chart: ServerChart; move: ChartMove } {
    const { snapshot, trace } = oracle.boot({ ...image, log: sharedLog(image.log) });
    const chart = new ServerChart(snapshot, []);
    return { chart, move: chart.#moved(trace) };
  }

  /** Continues from a given state. */
  static at(role: string, state: ServerState, timers: readonly string[]): ServerChart {
    const snapshot = serverMachine.resolveState({
      value: valueOfRole(role) as never,
      context: { ...state, log: sharedLog(state.log) },
    });
    return new ServerChart(snapshot as unknown as AnyMachineSnapshot, timers);
  }

  get role(): string {
    return roleOf(this.#snapshot);
  }

  get state(): ServerState {
    return this.#snapshot.context as ServerState;
  }

  /** Handles one event. For a timeout, the caller must have checked that the timer is running. */
  step(event: ServerEvent | Timeout): ChartMove {
    const seen = event.type === 'Timeout' ? timeoutIn(this.#snapshot, event.timer) : event;
    const timer = timerKeyOf(event);
    if (timer !== undefined) this.timers.delete(timer);
    if (seen === null) return this.#moved([]);
    const { snapshot, trace } = oracle.step(this.#snapshot, seen);
    this.#snapshot = snapshot;
    return this.#moved(trace);
  }

  #moved(effects: readonly EffectCall[]): ChartMove {
    for (const { type, given } of effects) {
      if (type === 'startTimer') this.timers.add(timerKey(given));
      else if (type === 'cancelTimer') this.timers.delete(timerKey(given));
    }
    return { role: this.role, state: this.state, effects };
  }
}

/** True if the role names a leaf state of the chart. */
export function isRole(role: string): boolean {
  let node: { readonly states: Readonly<Record<string, unknown>> } | undefined = serverMachine.root;
  for (const name of role.split('.'))
    node = Object.hasOwn(node?.states ?? {}, name) ? (node?.states[name] as typeof node) : undefined;
  return node !== undefined && Object.keys(node.states).length === 0;
}

/**
 * Returns a log that successive states share instead of copying. The rule wrappers copy the state before each
 * action, so that a model checker can backtrack. A replay never backtracks, and copying long logs would be
 * slow.
 */
function sharedLog(log: readonly LogEntry[]): LogEntry[] {
  const own = [...log];
  const slice = (begin?: number, end?: number) =>
    begin === undefined ? own : Array.prototype.slice.call(own, begin, end);
  return Object.defineProperty(own, 'slice', { value: slice });
}

/** Runs a machine in XState step by step, and records the state, branches, timers and notes. */

import type { AnyMachineSnapshot, AnyStateMachine } from 'xstate';
import type { Branch } from '../../../generated/branch.ts';
import { BranchTable } from '../../../tools/lib/chart/branch-table.ts';
import { ChartOracle, type ChartStep, roleOf, timeoutIn } from '../../../tools/lib/chart/chart-oracle.ts';
import { orderText } from './generated-run.ts';

type AnyEvent = { readonly type: string; readonly timer?: string };

export class ReferenceRun {
  readonly #oracle: ChartOracle;
  readonly #log: string[] = [];
  #snapshot: AnyMachineSnapshot;

  constructor(machine: AnyStateMachine, branches: readonly Branch[]) {
    this.#oracle = new ChartOracle(machine, new BranchTable(machine, branches).numberOf);
    this.#snapshot = this.#noted(this.#oracle.boot(undefined));
  }

  get state(): unknown {
    return this.#snapshot.context;
  }

  get isDone(): boolean {
    return this.#snapshot.status === 'done';
  }

  /** 'follower.hearing' */
  get role(): string {
    return roleOf(this.#snapshot);
  }

  /** What has happened since the last call. */
  take(): readonly string[] {
    return this.#log.splice(0);
  }

  /** A timer that no active state uses gives an event that no state handles. */
  send(event: AnyEvent): void {
    const { timer } = event;
    const sent = timer === undefined ? event : (timeoutIn(this.#snapshot, timer) ?? { type: 'xstate.after' });
    this.#snapshot = this.#noted(this.#oracle.step(this.#snapshot, sent));
  }

  #noted({ snapshot, trace }: ChartStep): AnyMachineSnapshot {
    this.#log.push(...trace.map(orderText));
    return snapshot;
  }
}

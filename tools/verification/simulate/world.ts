/** The state that all components of a simulation share. */

import { assertionListeners } from '../../../runtime/base/assert.ts';
import { generatedCore, type ServerCore } from '../../../runtime/raft/server-core.ts';
import { ClusterTrace } from '../../../runtime/raft/trace/cluster-trace.ts';
import { SeededRandom } from '../../lib/seeded-random.ts';
import { toBase64 } from '../../trace/base64.ts';
import { InjectedFaults } from './excuses.ts';
import type { BasicPlan, Plan } from './plan.ts';
import { Timeline } from './simulated-time.ts';

/** The first violated check of a run. */
export interface Failure {
  /** The id of an invariant in `spec/properties/invariants.ts`, or of a check of the simulator. */
  readonly id: string;
  readonly atTick: number;
  readonly server: string | null;
  /** A description of what was observed. */
  readonly seen: string;
}

/** Receives the lines of a trace; null if no trace is written. */
export type TraceSink = ((line: string) => void) | null;

export class World<OwnPlan extends BasicPlan = Plan> {
  readonly plan: OwnPlan;
  readonly timeline = new Timeline();
  readonly injected = new InjectedFaults();
  readonly random: SeededRandom;
  /** The first failure, or null. */
  failure: Failure | null = null;
  /** True in a fault-free phase. */
  healed = false;
  /** Null if no trace is written. */
  readonly trace: ClusterTrace | null;
  /** Creates the core for each incarnation of a server. Tests may replace it. */
  makeCore: () => ServerCore = () => generatedCore;

  constructor(plan: OwnPlan, sink: TraceSink) {
    this.plan = plan;
    this.random = new SeededRandom(plan.seed, 'world');
    const nowMs = () => this.timeline.tick;
    const options = { nowMs, base64: toBase64, version: 'simulated', writer: 'simulator' } as const;
    this.trace = sink && new ClusterTrace({ ...options, clock: 'simulated', writeLine: sink });
  }

  fail(id: string, server: string | null, seen: string): void {
    if (this.failure !== null) return;
    this.failure = { id, atTick: this.timeline.tick, server, seen };
    this.trace?.add({ kind: 'violation', server, id, text: seen });
  }

  /** Until `run` has settled, a failed assertion of the runtime is a failure, even if a `catch` hides it. */
  async withAssertions(run: () => Promise<void>): Promise<void> {
    const fail = ({ stack }: Error) => this.fail('assertion', null, String(stack));
    assertionListeners.add(fail);
    await run().finally(() => assertionListeners.delete(fail));
  }

  /** Runs the ticks, unless a check fails. */
  async advance(ticks: number, eagerTurns: boolean): Promise<void> {
    const { timeline } = this;
    const hasFailed = () => this.failure !== null;
    for (const endTick = timeline.tick + ticks; timeline.tick < endTick && !hasFailed(); ) {
      const ends = timeline.isIdle || (await timeline.finishTick(eagerTurns, hasFailed));
      if (!ends) this.fail('livelock', null, 'The tick does not end: its tasks keep scheduling new tasks.');
      timeline.nextTick();
    }
  }

  /** Adds a note to the trace. `text` is human-readable; `details` are machine-readable. */
  note(what: string, details: Readonly<Record<string, unknown>> = {}, text?: string): void {
    this.trace?.add({ kind: 'note', what, details, ...(text === undefined ? {} : { text }) });
  }
}

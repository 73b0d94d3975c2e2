/**
 * Finds dead messages, which the search drops so that they do not tell states apart. A message is dead if its
 * receiver ignores it now and in every state that it can still reach. Only the steps found so far are known,
 * so this is an assumption, which is confirmed when the search ends.
 */

import type { Control, ControlGraph } from './control-graph.ts';
import { type InFlight, messageIn } from './links.ts';

/** A message counts as alive if its receiver can reach more states, each of which would have to be run. */
const maxTrials = 2_000;

/** By local state, those that follow it in one step. */
type Successors = Map<number, Set<number>>;

interface Knowledge {
  readonly successors: Successors;
  /** By message and local state: true if the message is dead. */
  readonly verdicts: Map<number, Map<number, boolean>>;
}

export class DeadMessages {
  readonly #graph: ControlGraph;
  /** While a crash is still possible, and afterward, when more messages are dead. */
  #phases: readonly Knowledge[] = [];

  constructor(graph: ControlGraph) {
    this.#graph = graph;
    this.learn();
  }

  withoutDead(control: Control, inFlight: InFlight): InFlight {
    const graph = this.#graph;
    const phase = this.#phases[graph.mayCrash(control) ? 0 : 1] as Knowledge;
    return inFlight.filter((entry) => {
      const message = messageIn(entry);
      if (!this.#isDead(phase, message, control.locals[graph.steps.actorOf(message)] as number)) return true;
      // The control graph must show the delivery, or a cycle that sends the message would seem unfair.
      graph.transition(control, message);
      return false;
    });
  }

  /**
   * Takes the steps found since the last call into account. Returns true if every message that was assumed to
   * be dead still is. After a complete search that proves it: the run up to the first step in which a dropped
   * message mattered would have been explored, and would refute the assumption.
   */
  learn(): boolean {
    const assumed = this.#phases;
    this.#phases = [true, false].map((mayCrash) => ({
      successors: this.#successors(mayCrash),
      verdicts: new Map(),
    }));
    return assumed.every(({ verdicts }, phase) =>
      [...verdicts].every(([message, byLocal]) =>
        [...byLocal].every(
          ([local, wasDead]) => !wasDead || this.#isDead(this.#phases[phase] as Knowledge, message, local),
        ),
      ),
    );
  }

  #successors(mayCrash: boolean): Successors {
    const successors: Successors = new Map();
    for (const { before, after, result } of this.#graph.steps.list) {
      const next = successors.get(before) ?? new Set();
      successors.set(before, mayCrash || result.event.kind !== 'crash' ? next.add(after) : next);
      if (!successors.has(after)) successors.set(after, new Set());
    }
    return successors;
  }

  #isDead({ successors, verdicts }: Knowledge, message: number, local: number): boolean {
    const byLocal = verdicts.get(message) ?? new Map<number, boolean>();
    const known = byLocal.get(local);
    if (known !== undefined || !successors.has(local)) return known ?? false;
    verdicts.set(message, byLocal);
    const reachable = new Set([local]);
    for (const state of reachable) {
      const verdict = byLocal.get(state);
      if (verdict === true) continue;
      if (verdict === false || reachable.size > maxTrials || !this.#graph.steps.wouldIgnore(state, message)) {
        byLocal.set(local, false);
        return false;
      }
      for (const next of successors.get(state) ?? []) reachable.add(next);
    }
    for (const state of reachable) byLocal.set(state, true);
    return true;
  }
}

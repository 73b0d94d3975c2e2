/** Checks steps of servers against the invariants, with the history and the other servers. */

import type { Invariant, Violation } from '../../../spec/invariants.ts';
import type { Cluster } from './cluster.ts';
import type { Judge, JudgedStep, Verdict } from './engine/judgement.ts';
import { type History, historyAfter, type TakenStep } from './history-variables.ts';
import { judgeStep } from './judge-step.ts';
import { OtherViews } from './views.ts';

export class ServerJudge implements Judge<TakenStep, History, Violation> {
  readonly #cluster: Cluster;
  readonly #invariants: readonly Invariant[];
  readonly #views: OtherViews;

  constructor(cluster: Cluster, invariants: readonly Invariant[]) {
    this.#cluster = cluster;
    this.#invariants = invariants;
    this.#views = new OtherViews(cluster);
  }

  get hasReadOthers(): boolean {
    return this.#views.wereRead;
  }

  set hasReadOthers(hasRead: boolean) {
    this.#views.wereRead = hasRead;
  }

  classOf(local: number): number {
    return this.#views.classOf(local);
  }

  judge({ step, actor, state, past }: JudgedStep<TakenStep, History>): Verdict<History, Violation> {
    const before = this.#cluster.locals.valueOf(step.before);
    const others = () => this.#views.without(actor, state);
    const violation = judgeStep(this.#invariants, { before, step, others, past });
    return { violation, history: violation === null ? historyAfter(past, step, before) : past };
  }
}

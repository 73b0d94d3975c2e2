/** Shrinks a failing run to fewer ticks, servers, clients, scheduled faults and fault classes. */

import { type FaultClass, faultClasses } from './faults.ts';
import { drawPlan, type PlanLimits } from './plan.ts';
import { simulate } from './simulation.ts';
import type { Failure } from './world.ts';

export interface FailingRun {
  readonly seed: number;
  readonly ticks: number;
  readonly limits: PlanLimits;
  readonly failure: Failure;
}

export interface SmallRun extends FailingRun {
  /** The number of runs that were needed. */
  readonly runs: number;
}

/** To find a shorter failure, the next `searchedSeeds` seeds are tried with each of these run lengths. */
const searchedTicks = [150, 300, 600, 1200];
const searchedSeeds = 200;

export class Shrinker {
  readonly #simulate: typeof simulate;
  #best: FailingRun;
  #runs = 0;
  /**
   * The remaining budget for shrinking. It is in simulated time, so the result is the same on every machine.
   */
  #ticksLeft: number;

  constructor(found: FailingRun, run = simulate, mostTicks = 4_000_000) {
    this.#simulate = run;
    this.#best = found;
    this.#ticksLeft = mostTicks;
  }

  /**
   * Returns the smallest failing run found. It violates the same check as the original, though perhaps for
   * another reason.
   */
  async shrink(): Promise<SmallRun> {
    await this.#shorten();
    await this.#search();
    let before: FailingRun;
    do {
      before = this.#best;
      await this.#shorten();
      await this.#reduce('servers');
      await this.#removeFaults();
      await this.#removeFaultClasses();
      await this.#reduce('clients');
    } while (this.#best !== before && this.#ticksLeft > 0);
    return { ...this.#best, runs: this.#runs };
  }

  /** Runs a candidate. If it violates the same check, keeps it as the best run and returns true. */
  async #stillFails(ticks: number, limits: PlanLimits, seed = this.#best.seed): Promise<boolean> {
    if (this.#ticksLeft <= 0) return false;
    this.#runs += 1;
    const outcome = await this.#simulate(drawPlan(seed, ticks, limits));
    this.#ticksLeft -= outcome.ticks;
    const { failure } = outcome;
    if (failure?.id !== this.#best.failure.id) return false;
    this.#best = { seed, ticks: Math.min(ticks, failure.atTick + 1), limits, failure };
    return true;
  }

  /**
   * Tries ever shorter runs until none fails. Cutting the run at the tick of the failure is not enough,
   * because the failure may occur in the final fault-free phase, after `ticks`.
   */
  async #shorten(): Promise<void> {
    let cut = Math.floor(this.#best.ticks / 2);
    while (cut > 5 && this.#ticksLeft > 0) {
      const failsEarlier = await this.#stillFails(this.#best.ticks - cut, this.#best.limits);
      cut = Math.floor(failsEarlier ? this.#best.ticks / 2 : cut / 2);
    }
  }

  /** Looks for another seed that fails earlier. */
  async #search(): Promise<void> {
    const { seed, limits } = this.#best;
    for (const ticks of searchedTicks) {
      for (let offset = 1; offset <= searchedSeeds; offset += 1) {
        if (ticks >= this.#best.ticks) return;
        const { only: _, ...others } = limits;
        if (await this.#stillFails(ticks, others, seed + offset)) return;
      }
    }
  }

  /**
   * Removes scheduled faults with delta debugging: first halves, then quarters, and finally single faults.
   */
  async #removeFaults(): Promise<void> {
    const { length } = this.#kept();
    for (let size = Math.ceil(length / 2); size >= 1; size = Math.floor(size / 2)) {
      for (let from = 0; from < this.#kept().length && this.#ticksLeft > 0; ) {
        const numbers = this.#kept();
        const only = [...numbers.slice(0, from), ...numbers.slice(from + size)];
        if (!(await this.#stillFails(this.#best.ticks, { ...this.#best.limits, only }))) from += size;
      }
    }
  }

  #kept(): readonly number[] {
    const { seed, ticks, limits } = this.#best;
    return drawPlan(seed, ticks, limits).schedule.map(({ number }) => number);
  }

  async #removeFaultClasses(): Promise<void> {
    for (const name of faultClasses) {
      const without: readonly FaultClass[] = this.#best.limits.without ?? [];
      if (!without.includes(name))
        await this.#stillFails(this.#best.ticks, { ...this.#best.limits, without: [...without, name] });
    }
  }

  async #reduce(what: 'servers' | 'clients'): Promise<void> {
    const { seed, ticks, limits } = this.#best;
    const plan = drawPlan(seed, ticks, limits);
    for (let count = 1; count < plan[what]; count += 1)
      if (await this.#stillFails(ticks, { ...limits, [what]: count })) return;
  }
}

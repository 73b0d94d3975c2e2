/** Counts the steps and the time of a search, and ends it when a limit is reached. */
import type { Limit, Limits } from './verdict.ts';

/** Reading the clock costs more than a search step, so it is read only once per this many steps. */
const STEPS_PER_CLOCK_READ = 4096;

export const DEFAULT_MILLISECONDS = 60_000;
const DEFAULT_BYTES = 2 ** 30;

export class Budget {
  readonly bytes: number;
  readonly #deadline: number;
  readonly #stepLimit: number;
  readonly #report: (steps: number) => void;
  #steps = 0;
  #exhausted: Limit | undefined;

  /** `report` is called with the number of steps whenever the clock is read. */
  constructor(limits: Limits, report: (steps: number) => void = () => {}) {
    this.bytes = limits.bytes ?? DEFAULT_BYTES;
    this.#deadline = performance.now() + (limits.milliseconds ?? DEFAULT_MILLISECONDS);
    this.#stepLimit = limits.steps ?? Number.POSITIVE_INFINITY;
    this.#report = report;
  }

  get steps(): number {
    return this.#steps;
  }

  get isTimeUp(): boolean {
    return performance.now() >= this.#deadline;
  }

  /** The limit that was reached. A search that reaches a limit ends without a verdict. */
  get exhausted(): Limit | undefined {
    return this.#exhausted;
  }

  exhaust(limit: Limit): void {
    this.#exhausted ??= limit;
  }

  countStep(): void {
    this.#steps += 1;
    if (this.#steps > this.#stepLimit) this.exhaust('steps');
    if (this.#steps % STEPS_PER_CLOCK_READ !== 0) return;
    this.#report(this.#steps);
    if (this.isTimeUp) this.exhaust('time');
  }

  /** Creates a child budget of at most `steps` steps. `addStepsOf` charges its steps to this budget. */
  child(steps: number): Budget {
    const left = Math.min(steps, this.#stepLimit - this.#steps);
    const milliseconds = this.#deadline - performance.now();
    const before = this.#steps;
    const report = (childSteps: number) => this.#report(before + childSteps);
    const child = new Budget({ steps: left, milliseconds, bytes: this.bytes }, report);
    if (this.isTimeUp) child.exhaust('time');
    return child;
  }

  addStepsOf(child: Budget): void {
    this.#steps += child.steps;
  }
}

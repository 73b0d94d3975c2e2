/** Reports once that a quota is nearly reached, and once that it is reached. */

import type { ReportProblem } from '../raft/node-problem.ts';

const NEARLY_FULL_SHARE = 0.8;
/** The size must fall by this share of the quota before a level is reported again, so that it cannot flap. */
const MARGIN_SHARE = 0.05;

export class QuotaAlarm {
  readonly #subject: string;
  readonly #nextStep: string;
  readonly #onProblem: ReportProblem;
  #level: 'low' | 'storeNearlyFull' | 'storeFull' = 'low';

  /** `subject` is a plural, as in 'The tables on h1'. */
  constructor(subject: string, nextStep: string, onProblem: ReportProblem) {
    this.#subject = subject;
    this.#nextStep = nextStep;
    this.#onProblem = onProblem;
  }

  observe(usedBytes: number, quotaBytes: number, isFull: boolean): void {
    const share = usedBytes / quotaBytes;
    if (!isFull && share < 1 - MARGIN_SHARE && this.#level === 'storeFull') this.#level = 'storeNearlyFull';
    if (!isFull && share < NEARLY_FULL_SHARE - MARGIN_SHARE) this.#level = 'low';
    const hasRisen = isFull
      ? this.#level !== 'storeFull'
      : share >= NEARLY_FULL_SHARE && this.#level === 'low';
    if (!hasRisen) return;
    this.#level = isFull ? 'storeFull' : 'storeNearlyFull';
    const detail =
      `${this.#subject} use ${usedBytes} bytes, ${Math.floor(100 * share)}% of their quota of ` +
      `${quotaBytes}. Writes that add data ${isFull ? 'are' : 'will soon be'} refused. ${this.#nextStep}`;
    this.#onProblem({ kind: this.#level, peer: null, detail });
  }
}

/** The phases of a run with tables, and the violations that they find. */

import { setTimeout as pause } from 'node:timers/promises';
import { RETRY_TIMEOUT_MS, reportedTo } from '../eventually.ts';

/** The timeout of one phase. It exceeds PATIENCE_MS, so that a failing call reports its own error first. */
const STEP_MS = 3 * RETRY_TIMEOUT_MS;

export class RunSteps {
  readonly violations: string[] = [];
  readonly #printProgress: (line: string) => void;

  constructor(printProgress: (line: string) => void) {
    this.#printProgress = printProgress;
  }

  /**
   * Runs one phase, unless a violation was already found. Table calls have no timeout here, so a phase that
   * hangs is reported as a violation.
   */
  async step(title: string, work: () => Promise<unknown>): Promise<void> {
    if (this.violations.length > 0) return;
    this.#printProgress(`${title}.`);
    const done = new AbortController();
    const late = pause(STEP_MS, undefined, { signal: done.signal }).then(
      () => this.violate(`${title} took more than ${STEP_MS} ms.`),
      () => undefined,
    );
    await Promise.race([work().catch(reportedTo(this.violate)), late]).finally(() => done.abort());
  }

  readonly violate = (message: string): void => {
    if (this.violations.includes(message)) return;
    this.violations.push(message);
    this.#printProgress(`VIOLATION: ${message}`);
  };
}

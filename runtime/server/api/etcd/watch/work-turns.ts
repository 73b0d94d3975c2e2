/**
 * Shares the event loop among watch streams. One put can produce events for thousands of streams, so the work
 * runs in time slices, between which heartbeats and other calls are served.
 */
import { defined } from '../../../../base/assert.ts';
import { WorkMeter } from '../../../../store/work-meter.ts';

/** About 5 ms of work. */
const UNITS_PER_TURN = 5000;

type Job = () => void;

export class WorkTurns {
  /** Jobs must charge their work to this meter, and return when it is spent. */
  readonly meter = new WorkMeter(UNITS_PER_TURN);
  #waiting: Job[] = [];
  #isScheduled = false;

  /** Queues the job for a later event loop iteration. */
  add(job: Job): void {
    this.#waiting.push(job);
    this.#schedule();
  }

  #schedule(): void {
    if (this.#isScheduled || this.#waiting.length === 0) return;
    this.#isScheduled = true;
    setImmediate(() => this.#work());
  }

  #work(): void {
    this.#isScheduled = false;
    this.meter.refill();
    const jobs = this.#waiting;
    this.#waiting = [];
    let done = 0;
    while (done < jobs.length && !this.meter.isSpent) defined(jobs[done++])();
    if (done < jobs.length) this.#waiting = [...jobs.slice(done), ...this.#waiting];
    this.#schedule();
  }
}

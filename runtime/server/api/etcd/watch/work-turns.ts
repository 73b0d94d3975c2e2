/**
 * Shares the event loop among watch streams. One put can produce events for thousands of streams, so the work
 * runs in time slices, between which heartbeats and other calls are served.
 */
import { defined } from '../../../../base/assert.ts';
import { WorkMeter } from '../../../../store/work-meter.ts';

/** About 5 ms of work. */
const UNITS_PER_TURN = 5000;

type Job = () => void;

/** Whether a stream waits to read a large revision, or has begun to. */
export type LargeRead = 'waiting' | 'begun';

export class WorkTurns {
  /** Jobs must charge their work to this meter, and return when it is spent. */
  readonly meter = new WorkMeter(UNITS_PER_TURN);
  #waiting: Job[] = [];
  /** Large revisions are read one at a time. If their streams took turns, all would hold a copy at once. */
  readonly #largeReads: Job[] = [];
  #isScheduled = false;

  /** Queues the job for a later event loop iteration. */
  add(job: Job, largeRead?: LargeRead): void {
    if (largeRead === 'begun') this.#largeReads.unshift(job);
    else (largeRead === 'waiting' ? this.#largeReads : this.#waiting).push(job);
    this.#schedule();
  }

  #schedule(): void {
    if (this.#isScheduled || this.#waiting.length + this.#largeReads.length === 0) return;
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
    // It has a slice of its own, so that neither kind of work delays the other.
    this.meter.refill();
    this.#largeReads.shift()?.();
    this.#schedule();
  }
}

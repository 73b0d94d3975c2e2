/**
 * A process that can be paused. Its tasks are queued, and run in order when it resumes, but after the tasks
 * that become due in that very tick.
 */

import type { Task, TaskOwner, Timeline } from './simulated-time.ts';

export class PausableProcess implements TaskOwner {
  readonly #timeline: Timeline;
  #pausedUntilTick = 0;
  #backlog: Task[] = [];

  constructor(timeline: Timeline) {
    this.#timeline = timeline;
  }

  get isPaused(): boolean {
    return this.#pausedUntilTick > this.#timeline.tick;
  }

  pause(ticks: number): void {
    this.#pausedUntilTick = Math.max(this.#pausedUntilTick, this.#timeline.tick + ticks);
    this.#timeline.at(this.#pausedUntilTick, null, () => this.#resume());
  }

  /** Ends every pause. The waiting tasks run now, in order. */
  resumeNow(): void {
    this.#pausedUntilTick = 0;
    this.#resume();
  }

  mayRun(task: Task): boolean {
    if (!this.isPaused) return true;
    this.#backlog.push(task);
    return false;
  }

  /** Called when the process has ended. */
  protected dropBacklog(): void {
    this.#backlog = [];
  }

  #resume(): void {
    if (this.isPaused) return;
    for (const task of this.#backlog) this.#timeline.again(task);
    this.#backlog = [];
  }
}

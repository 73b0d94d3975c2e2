/** Simulated time. The order of tasks depends only on the order in which they were scheduled. */

/** The owner of a task, such as a server. */
export interface TaskOwner {
  /** Returns false if the task must not run now. The owner has then postponed it, or dropped it. */
  mayRun(task: Task): boolean;
}

export interface Task {
  readonly owner: TaskOwner | null;
  run(): void;
}

/**
 * After each round of due tasks, the timeline awaits this many microtasks (hops), so that promises can
 * settle. Completing a node's turn, a write or a request takes one hop.
 */
const usualHops = 2;
/**
 * The number of hops after `settleLonger`. Starting or stopping a node takes four hops. Anything that needs
 * more completes a round later, still deterministically.
 */
const mostHops = 6;

/** Awaiting one shared promise takes as many microtasks as awaiting a new one, without an allocation. */
const settled = Promise.resolve();

/**
 * Calls `resolve` once the microtask queue is empty, which is when a `nextTick` scheduled from a microtask
 * runs.
 */
const afterMicrotasks = (resolve: (_: unknown) => void) => queueMicrotask(() => process.nextTick(resolve));

/** The maximum number of rounds in one tick. Exceeding it counts as a livelock. */
const mostRounds = 1000;

export class Timeline {
  /** One tick is a millisecond of a clock without drift and jumps. */
  tick = 0;
  /** True if each round waits for chains of promises of any length, as Node.js does. That takes longer. */
  settlesAllPromises = false;
  readonly #buckets: (Task[] | undefined)[] = [];
  #deferred: Task[] = [];
  #due: Task[] = [];
  #done = 0;
  #hops = usualHops;

  /** Schedules a task. Tasks of the same tick run in the order of these calls. */
  at(tick: number, owner: TaskOwner | null, run: () => void): void {
    const task = { owner, run };
    if (tick <= this.tick) {
      this.#due.push(task);
      return;
    }
    const bucket = this.#buckets[tick];
    if (bucket === undefined) this.#buckets[tick] = [task];
    else bucket.push(task);
  }

  after(ticks: number, owner: TaskOwner | null, run: () => void): void {
    this.at(this.tick + ticks, owner, run);
  }

  /** With an owner, it does not resolve while that process is paused, and never after its crash. */
  sleep(ticks: number, owner: TaskOwner | null = null): Promise<void> {
    return new Promise((resolve) => this.after(ticks, owner, resolve));
  }

  /** Runs the task after all tasks that are due now. */
  defer(owner: TaskOwner | null, run: () => void): void {
    this.#deferred.push({ owner, run });
  }

  /**
   * Makes the current round wait for `mostHops`. Call it before work with a long promise chain, such as
   * starting or stopping a node.
   */
  settleLonger(): void {
    this.#hops = mostHops;
  }

  /** Requeues a task that its owner had postponed. */
  again(task: Task): void {
    this.#due.push(task);
  }

  /** True if the current tick has no task left. Then no promise can have settled either. */
  get isIdle(): boolean {
    return this.#due.length === 0 && this.#deferred.length === 0;
  }

  /**
   * Runs all tasks of the current tick. If `eagerly`, a server runs its deferred work after each event
   * instead of once per tick. Returns false if the tasks never end.
   */
  async finishTick(eagerly: boolean, isOver: () => boolean): Promise<boolean> {
    const settlesEachTask = eagerly && this.settlesAllPromises;
    for (let round = 0; round < mostRounds; round += 1) {
      while (this.#done < this.#due.length && !isOver()) {
        const task = this.#due[this.#done] as Task;
        this.#done += 1;
        runTask(task);
        if (eagerly) this.#runDeferred();
        if (settlesEachTask) await new Promise(afterMicrotasks);
      }
      this.#runDeferred();
      for (let hop = 0; hop < this.#hops; hop += 1) await settled;
      if (this.settlesAllPromises) await new Promise(afterMicrotasks);
      this.#hops = usualHops;
      if (isOver() || this.#hasRunAll) return true;
    }
    return false;
  }

  nextTick(): void {
    this.tick += 1;
    this.#due = this.#buckets[this.tick] ?? [];
    this.#buckets[this.tick] = undefined;
    this.#done = 0;
  }

  get #hasRunAll(): boolean {
    return this.#done === this.#due.length && this.#deferred.length === 0;
  }

  #runDeferred(): void {
    while (this.#deferred.length > 0) {
      const tasks = this.#deferred;
      this.#deferred = [];
      for (const task of tasks) runTask(task);
    }
  }
}

function runTask(task: Task): void {
  if (task.owner === null || task.owner.mayRun(task)) task.run();
}

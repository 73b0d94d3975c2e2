/// <reference lib="esnext.disposable" preserve="true" />
/** Claims the due tasks of one chart, and runs them. Any number of workers can run, on members or clients. */

import { inspect, types } from 'node:util';
import { NodeStoppedError, type RunningTimer } from '../index.ts';
import { addressIn, idIn, taskIdIn } from './addresses.ts';
import { checkOptions } from './check-options.ts';
import type { Committer, LocalWorker } from './committer.ts';
import type { Message, Work } from './draft.ts';
import { type ActorEnvironment, pause } from './environment.ts';
import { functionFor, type Outcome } from './interpreter.ts';
import { type ClaimedTask, type Lease, NEVER, PAGE_ITEMS, POLL_MS } from './store.ts';
import { decode, encode } from './values.ts';

export interface WorkerOptions {
  /** The most promises and actions that this worker runs at once: 1 to 1,000. Default: 100. */
  readonly concurrency?: number;
  /** After this time without a renewal, other workers take over its tasks. Default: 10,000. */
  readonly leaseMs?: number;
  /** A task whose lease has expired this often waits for `resume` or `skip`. Default: 5. */
  readonly maxCrashes?: number;
  /** Called for each failure that the chart does not get, with the actor's id, if any. Default: a warning. */
  readonly onError?: (error: unknown, id?: string) => void;
}

export interface ActorWorker {
  /**
   * Stops claiming tasks, and waits for the running ones. After `timeoutMs` (default: 10,000) it aborts their
   * signals, and hands them to other workers.
   */
  close(options?: { readonly timeoutMs?: number }): Promise<void>;
  /** The same as close(), for `await using`. */
  [Symbol.asyncDispose](): Promise<void>;
}

interface Run extends ClaimedTask {
  readonly controller: AbortController;
  /** The pause after its first failure. With NEVER, it waits for `resume` or `skip`. */
  backoffMs: number;
}

const FIRST_BACKOFF_MS = 1000;
const MAX_BACKOFF_MS = 3_600_000;
const MAX_TIMER_MS = 2 ** 31 - 1;
const MAX_WAKES = 100;
const MAX_PROBLEM_LENGTH = 1000;

export class Worker implements ActorWorker, LocalWorker {
  readonly #committer: Committer;
  readonly #environment: ActorEnvironment;
  readonly #options: Required<WorkerOptions>;
  readonly #lease: Lease;
  /** The tasks whose leases it renews, each with the promise of its end. */
  readonly #runs = new Map<Run, Promise<void>>();
  /** Those of them whose promise or actions are running, by key. */
  readonly #executing = new Map<string, Run>();
  /** How many more tasks it can take. */
  readonly #room: Record<'wake' | 'work', number>;
  readonly #closing = new AbortController();
  #renewal: RunningTimer | undefined;
  readonly #serving: Promise<void>;
  /** Whether due tasks are waiting for room. New tasks must then queue behind them. */
  readonly #hasBacklog = { wake: false, work: false };
  #isRenewing = false;
  poll = () => {};

  constructor(committer: Committer, options: WorkerOptions) {
    const ranges = { concurrency: [1, 1000], leaseMs: [100, MAX_TIMER_MS], maxCrashes: [1] } as const;
    checkOptions('work', options, { ...ranges, onError: 'function' });
    const warn = (error: unknown, id = '') => console.warn(`${committer.name}/${id} failed:`, error);
    const { concurrency = 100, leaseMs = 10_000, maxCrashes = 5, onError = warn } = options;
    this.#committer = committer;
    this.#environment = committer.chart.environment;
    this.#options = { concurrency, leaseMs, maxCrashes, onError };
    this.#lease = { owner: this.#environment.randomBytes(9).toString('base64url'), leaseMs };
    this.#room = { wake: MAX_WAKES, work: concurrency };
    this.#scheduleRenewal();
    committer.workers.add(this);
    this.#serving = this.#serve();
    void this.#listen();
  }

  async close(options: { readonly timeoutMs?: number } = {}): Promise<void> {
    checkOptions('close', options, { timeoutMs: [0, MAX_TIMER_MS] });
    this.#closing.abort();
    this.#committer.workers.delete(this);
    this.poll();
    const abortAll = () => {
      for (const { controller } of this.#runs.keys()) controller.abort();
    };
    const timer = this.#environment.clock.startTimer(options.timeoutMs ?? 10_000, abortAll);
    await this.#serving;
    while (this.#runs.size > 0) await Promise.all(this.#runs.values());
    timer.cancel();
    this.#renewal?.cancel();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  reserve(wanted: number): (Lease & { count: number }) | undefined {
    const count = this.#hasBacklog.work ? 0 : Math.min(wanted, this.#room.work);
    this.#room.work -= count;
    return count === 0 ? undefined : { count, ...this.#lease };
  }

  accept(reserved: number, tasks: readonly ClaimedTask[], lane: 'wake' | 'work' = 'work'): void {
    // After a stall, a worker may claim a task that it is still running.
    const fresh = tasks.filter(({ key }) => !this.#executing.has(key));
    this.#room[lane] += reserved - fresh.length;
    for (const task of fresh) {
      const run = { controller: new AbortController(), backoffMs: FIRST_BACKOFF_MS, ...task };
      const ended = this.#run(run, lane).finally(() => this.#runs.delete(run));
      this.#runs.set(run, ended);
    }
    if (fresh.length < reserved && this.#hasBacklog[lane]) this.poll();
  }

  cancel(key: string): void {
    this.#executing.get(key)?.controller.abort();
  }

  isRunning(address: string): boolean {
    return [...this.#runs.keys()].some(({ key }) => key.startsWith(address) && addressIn(key) === address);
  }

  async #listen(): Promise<void> {
    const { store, name: key } = this.#committer;
    try {
      for await (const _ of store.state.signals.watch({ key, signal: this.#closing.signal })) this.poll();
    } catch (error) {
      // The worker still finds its tasks by polling.
      return this.#report(error);
    }
    // The node or client was closed.
    if (!this.#closing.signal.aborted) await this.close({ timeoutMs: 0 });
  }

  async #serve(): Promise<void> {
    while (!this.#closing.signal.aborted) {
      // A poll during the claim counts too, because its task may have come too late for the query.
      const polled = new Promise<void>((resolve) => {
        this.poll = resolve;
      });
      const waitMs = await this.#claimDueTasks().catch((error) => this.#backOff(error, this.#closing.signal));
      if (!waitMs) continue;
      const timer = this.#environment.clock.startTimer(waitMs, this.poll);
      await polled;
      timer.cancel();
    }
  }

  /** Asks before it claims, so an idle worker writes nothing to the log. Returns how long it may wait. */
  async #claimDueTasks(): Promise<number> {
    const { store, name: chart } = this.#committer;
    const dueInMs = await store.queries.dueInMs(chart);
    if (dueInMs.expiry <= 0) await store.commands.expire(chart);
    let waitMs = Math.min(POLL_MS, dueInMs.expiry);
    for (const lane of ['wake', 'work'] as const) {
      const limit = this.#closing.signal.aborted ? 0 : this.#room[lane];
      this.#hasBacklog[lane] = dueInMs[lane] <= 0 && limit === 0;
      if (this.#hasBacklog[lane]) continue;
      waitMs = Math.min(waitMs, dueInMs[lane]);
      if (dueInMs[lane] > 0) continue;
      const request = { ...this.#lease, chart, lane, limit, maxCrashes: this.#options.maxCrashes };
      let tasks: readonly ClaimedTask[] = [];
      this.#room[lane] = 0;
      try {
        tasks = await store.commands.claim(request);
      } finally {
        this.#hasBacklog[lane] = tasks.length === limit;
        this.accept(limit, tasks, lane);
      }
    }
    return Math.max(0, waitMs);
  }

  async #renew(): Promise<void> {
    if (this.#isRenewing) return;
    this.#isRenewing = true;
    const { renew } = this.#committer.store;
    for (const all = [...this.#runs.keys()]; all.length > 0; ) {
      const runs = all.splice(0, PAGE_ITEMS);
      const keys = runs.map(({ key }) => key);
      const lost = (await renew({ keys, ...this.#lease }).catch((error) => this.#report(error))) ?? [];
      // A task that was lost may have been claimed again meanwhile.
      for (const key of lost) if (runs.includes(this.#executing.get(key) as Run)) this.cancel(key);
    }
    this.#isRenewing = false;
  }

  /** Never rejects. */
  async #run(run: Run, lane: 'wake' | 'work'): Promise<void> {
    if (this.#closing.signal.aborted) run.controller.abort();
    const next = await (lane === 'wake' ? this.#wake(run) : this.#execute(run)).then(
      (message) => () => lane === 'work' && this.#finish(run, message),
      (error) => () => this.#release(run, error),
    );
    // The room is free before the result is committed, so that the same command can claim the next task.
    this.#room[lane] += 1;
    if (this.#hasBacklog[lane]) this.poll();
    await next();
  }

  async #wake({ key, controller }: Run): Promise<undefined> {
    // Even if nothing is due, as after the edit of a delay, the commit schedules the next wake task.
    do controller.signal.throwIfAborted();
    while (await this.#committer.change(addressIn(key), (draft, { nowMs }) => draft.pending(nowMs)?.()));
  }

  /** Resolves with the message for the actor, if there is one. Rejects at once if the run is aborted. */
  #execute(run: Run): Promise<string | undefined> {
    this.#executing.set(run.key, run);
    return new Promise<string | undefined>((resolve, reject) => {
      run.controller.signal.addEventListener('abort', reject);
      this.#perform(run, run.controller.signal).then(resolve, reject);
    }).finally(() => this.#executing.delete(run.key));
  }

  async #perform(run: Run, signal: AbortSignal): Promise<string | undefined> {
    signal.throwIfAborted();
    const { machine, retries } = this.#committer.chart;
    const task = taskIdIn(run.key);
    const work = decode<Work>(run.work as string);
    if ('actions' in work) {
      for (const [index, call] of work.actions.entries()) {
        signal.throwIfAborted();
        await functionFor(machine, call, `${task}-${index}`)(signal);
      }
      return undefined;
    }
    const create = functionFor(machine, work.promise, task);
    let outcome: Outcome;
    try {
      outcome = { status: 'done', output: await create(signal) };
    } catch (error) {
      const policy = retries?.[work.promise.source.at(-1) as string] ?? { attempts: 1 };
      run.backoffMs = policy.delayMs ?? FIRST_BACKOFF_MS;
      if (run.failures + 1 < (policy.attempts ?? Number.POSITIVE_INFINITY)) throw error;
      return encodeRejection(task, error);
    }
    // The effect has happened. If its result cannot be stored, another run would only repeat it.
    run.backoffMs = NEVER;
    return encode('event', { task, outcome } satisfies Message);
  }

  /** Keeps the result through an outage, so that the effect is not repeated. */
  async #finish({ key, controller: { signal } }: Run, message: string | undefined): Promise<void> {
    // After any error, the result waits in the mailbox. If the chart is at fault, the wake task reports that.
    if (message && (await this.#committer.deliver(addressIn(key), message).catch(() => false))) return;
    do {
      try {
        return await this.#committer.store.commands.finish({ key, message });
      } catch (error) {
        await this.#backOff(error, signal, key);
      }
    } while (!signal.aborted);
  }

  /** Gives the task back: at once after an abort, and otherwise with a backoff. */
  async #release({ key, failures, backoffMs, controller }: Run, error: unknown): Promise<void> {
    const isAborted = controller.signal.aborted;
    // Unless the worker is closing, the task was cancelled, or another worker has it.
    if (isAborted && !this.#closing.signal.aborted) return;
    if (!isAborted) this.#report(error, key);
    const maxMs = backoffMs === NEVER ? NEVER : MAX_BACKOFF_MS;
    const delayMs = Math.min(backoffMs * 2 ** Math.min(failures, 32), maxMs);
    const failure = isAborted ? undefined : { delayMs, problem: describe(error) };
    const release = { key, owner: this.#lease.owner, failure };
    await this.#committer.store.commands.release(release).catch((cause) => this.#report(cause, key));
  }

  #scheduleRenewal(): void {
    this.#renewal = this.#environment.clock.startTimer(this.#lease.leaseMs / 4, () => {
      this.#scheduleRenewal();
      void this.#renew();
    });
  }

  async #backOff(error: unknown, signal: AbortSignal, key?: string): Promise<void> {
    this.#report(error, key);
    await pause(this.#environment, POLL_MS, signal);
  }

  #report(error: unknown, key?: string): void {
    if (error instanceof NodeStoppedError) return;
    // In a microtask, so that a callback that throws does not leave a task half done.
    queueMicrotask(() => this.#options.onError(error, key && idIn(addressIn(key))));
  }
}

/** An error that cannot be stored must still reach the chart, or its promise would run again without end. */
export function encodeRejection(task: string, error: unknown): string {
  try {
    return encode('event', { task, outcome: { status: 'error', error } } satisfies Message);
  } catch {
    return encodeRejection(task, new Error(describe(error)));
  }
}

const describe = (error: unknown): string =>
  (types.isNativeError(error) ? String(error) : inspect(error)).slice(0, MAX_PROBLEM_LENGTH);

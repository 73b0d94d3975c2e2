/**
 * Runs queries in time slices of a few milliseconds, shared by all of them. Between slices the server handles
 * votes, heartbeats and commands.
 */

import type { LogIndex } from '../../../generated/vocabulary.ts';
import { QueryFailedError } from '../../base/errors.ts';
import { formatThrown } from '../../base/format-value.ts';
import { kindOf } from '../../base/value-kinds.ts';
import type { Clock } from '../clock/clock.ts';
import { isSlicedWork, type SlicedWork, type StateMachine } from '../state-machine.ts';
import { quietly } from './guarded-snapshots.ts';
import { toResult } from './machine-result.ts';
import type { MachineWatch } from './machine-watch.ts';
import { shouldReadClock, TurnBudget } from './turn-budget.ts';

export interface QueryRunnerDependencies {
  readonly stateMachine: StateMachine;
  readonly clock: Clock;
  readonly watch: MachineWatch;
  /** True while a command is partly applied. No query starts meanwhile. */
  readonly isMidCommand: () => boolean;
}

/** The members of a client request that the query runner uses. */
export interface QueryRequest {
  readonly payload: Uint8Array;
  readonly isSettled: boolean;
  startQuery(): void;
  dropIfCancelled?(): void;
  succeed(result: Uint8Array, index: LogIndex): void;
  fail(error: QueryFailedError): void;
}

interface Query {
  readonly request: QueryRequest;
  /** The read index: the result must reflect the log up to here. */
  readonly index: LogIndex;
}

interface RunningQuery extends Query {
  readonly work: SlicedWork;
}

export class QueryRunner {
  readonly #dependencies: QueryRunnerDependencies;
  readonly #budget: TurnBudget;
  /** Queries that have not started, oldest first, beginning at `nextWaiting`. */
  #waiting: Query[] = [];
  #nextWaiting = 0;
  /** Sliced queries in progress, served round-robin. */
  #running: RunningQuery[] = [];
  #isRunning = false;
  #isScheduled = false;
  readonly #next = () => {
    this.#isScheduled = false;
    this.#budget.begin();
    this.advance();
  };

  constructor(dependencies: QueryRunnerDependencies) {
    this.#dependencies = dependencies;
    this.#budget = new TurnBudget(dependencies.clock);
  }

  /** Queues a query whose read index has been applied. `advance` runs it. */
  add(request: QueryRequest, index: LogIndex): void {
    request.startQuery();
    this.#waiting.push({ request, index });
  }

  /** Call this at the start of each event loop turn. */
  beginTurn(): void {
    this.#budget.begin();
  }

  /** Call this after each step, never within one. Reschedules itself if one slice is not enough. */
  advance(): void {
    if (this.#isScheduled || this.#isRunning || !this.#hasWork()) return;
    if (!this.#budget.isSpent()) this.#runSlice();
    if (!this.#hasWork()) return;
    this.#isScheduled = true;
    this.#dependencies.clock.defer(this.#next);
  }

  /** Drops all queries. The caller must fail their requests. */
  stop(): void {
    const begun = this.#running;
    this.#waiting = [];
    this.#nextWaiting = 0;
    this.#running = [];
    for (const { work } of begun) quietly(() => work.abandon());
  }

  #hasWork(): boolean {
    return (
      this.#running.length > 0 ||
      (this.#nextWaiting < this.#waiting.length && !this.#dependencies.isMidCommand())
    );
  }

  #runSlice(): void {
    const { clock, watch } = this.#dependencies;
    const beganMs = this.#budget.lastReadMs;
    this.#isRunning = true;
    let count = 0;
    do {
      count += 1;
      if (!this.#dependencies.isMidCommand()) this.#beginOldest();
      this.#workOnNext();
    } while (
      this.#hasWork() &&
      !((this.#running.length > 0 || shouldReadClock(count)) && this.#budget.isSpent())
    );
    this.#isRunning = false;
    watch.note(clock.nowMs() - beganMs, () => (count === 1 ? 'a query' : `${count} queries or query slices`));
  }

  #beginOldest(): void {
    const query = this.#waiting[this.#nextWaiting];
    if (query === undefined) return;
    this.#nextWaiting += 1;
    if (this.#nextWaiting === this.#waiting.length) {
      this.#waiting = [];
      this.#nextWaiting = 0;
    }
    query.request.dropIfCancelled?.();
    if (query.request.isSettled) return;
    const { stateMachine } = this.#dependencies;
    const { payload } = query.request;
    try {
      if (stateMachine.queryInSlices === undefined) return this.#respond(query, stateMachine.query(payload));
      const begun = stateMachine.queryInSlices(payload);
      if (isSlicedWork(begun)) this.#running.push({ ...query, work: begun });
      else this.#respond(query, begun);
    } catch (cause) {
      failQuery(query, cause);
    }
  }

  #respond({ request, index }: Query, returned: unknown): void {
    const bytes = toResult(returned, this.#dependencies.stateMachine);
    if (bytes !== null) request.succeed(bytes, index);
    else request.fail(new QueryFailedError(`returned ${kindOf(returned)}, not a Uint8Array`));
  }

  /** Runs one slice of the query that has waited longest. */
  #workOnNext(): void {
    const query = this.#running.shift();
    if (query === undefined) return;
    const { request, work } = query;
    request.dropIfCancelled?.();
    // The request may have failed meanwhile: at its deadline, or because the node has stopped.
    if (!request.isSettled) {
      try {
        const result = work.next();
        if (result !== null) return this.#respond(query, result);
      } catch (cause) {
        failQuery(query, cause);
      }
    }
    if (request.isSettled) quietly(() => work.abandon());
    else this.#running.push(query);
  }
}

function failQuery({ request }: Query, cause: unknown): void {
  request.fail(new QueryFailedError(`has thrown ${formatThrown(cause)}`, cause));
}

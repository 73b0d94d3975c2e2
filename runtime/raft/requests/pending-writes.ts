/**
 * The writes that a program has made through one node, thread, host or client, from the public method until
 * they settle. A lock's release and a close wait for them, because the program may not.
 */

import { assert } from '../../base/assert.ts';
import { inCallersContext } from '../../base/async-context.ts';
import { NodeStoppedError } from '../../base/errors.ts';
import { type JobOutcome, outcomeOf } from '../leadership/job-run.ts';

type Job = (lock: { isHeld(): boolean } | null) => unknown;

/** The writes that were made between two marks. They share their callbacks, which keeps a burst cheap. */
interface Span {
  /** The mark before its writes. */
  readonly mark: number;
  readonly ended: Promise<void>;
  count: number;
  pass<Result>(result: Result): Result;
  fail(error: unknown): never;
}

/** Lower than the mark of any job. */
const BEFORE_ALL = -1;

export class PendingWrites {
  /** The windows in which calls wait to be sent. */
  readonly queues = new Set<{ refuseWaiting(error: Error): void }>();
  readonly #spans = new Set<Span>();
  #current: Span | undefined;
  #mark = 0;
  #waitCount = 0;

  /** Settles like `write`. Every public method that writes calls this before it first waits. */
  track<Result>(write: Promise<Result>): Promise<Result> {
    this.#current ??= this.#openSpan(this.#mark);
    return join(this.#current, write);
  }

  /** Like `track`, but no lock waits for the write. */
  trackForClose<Result>(write: Promise<Result>): Promise<Result> {
    return join(this.#openSpan(BEFORE_ALL), write);
  }

  /** Returns a number that separates the writes so far from later ones. */
  mark(): number {
    this.#current = undefined;
    this.#mark += 1;
    return this.#mark;
  }

  /** Whether a write between these marks is pending. */
  hasAny(to: number, from = BEFORE_ALL): boolean {
    return this.#between(from, to).length > 0;
  }

  /** Resolves when the writes between these marks have ended. Never rejects. */
  async ended(to = this.mark(), from = BEFORE_ALL): Promise<void> {
    this.#waitCount += 1;
    await Promise.all(this.#between(from, to).map(({ ended }) => ended));
    this.#waitCount -= 1;
  }

  /**
   * Calls `request` with a job that keeps its lock until the writes that were made meanwhile have ended. If
   * the lock is lost after `job` has ended, the call still settles like `job`, or else a job that is done
   * would be run again.
   */
  async underLock(job: (lock: never) => unknown, request: (job: Job) => Promise<unknown>): Promise<unknown> {
    let done: JobOutcome | undefined;
    const run = inCallersContext(job);
    const settle = (outcome: JobOutcome) =>
      'error' in outcome ? Promise.reject(outcome.error) : outcome.result;
    const longer: Job = async (lock) => {
      const from = this.mark();
      const outcome = await outcomeOf(() => run(lock as never));
      const to = this.mark();
      if (!this.hasAny(to, from) || lock?.isHeld() !== true) return settle(outcome);
      done = outcome;
      // If a close runs out of time, the lock expires, instead of being released ahead of these writes.
      await this.ended(to, from);
      assert(!this.hasAny(to, from), 'a lock is released only after the writes of its job have ended');
      return settle(outcome);
    };
    try {
      return await request(longer);
    } catch (error) {
      return await settle(done ?? { error });
    }
  }

  /** If a lock or a close waits for writes, rejects the calls that have not been sent. */
  refuseBacklog(): void {
    if (this.#waitCount === 0) return;
    const message = 'Nothing was changed: the node or client was closed while the call waited to be sent.';
    const error = new NodeStoppedError(message, { outcome: 'refused' });
    for (const queue of this.queues) queue.refuseWaiting(error);
  }

  #between(from: number, to: number): readonly Span[] {
    return [...this.#spans].filter(({ mark }) => from <= mark && mark < to);
  }

  #openSpan(mark: number): Span {
    let onEnded = () => {};
    const ended = new Promise<void>((resolve) => {
      onEnded = resolve;
    });
    const pass = <Result>(result: Result) => {
      span.count -= 1;
      if (span.count > 0) return result;
      if (this.#current === span) this.#current = undefined;
      this.#spans.delete(span);
      onEnded();
      return result;
    };
    const fail = (error: unknown) => {
      throw pass(error);
    };
    const span: Span = { mark, ended, count: 0, pass, fail };
    this.#spans.add(span);
    return span;
  }
}

function join<Result>(span: Span, write: Promise<Result>): Promise<Result> {
  span.count += 1;
  return write.then(span.pass, span.fail);
}

/**
 * Keeps the writes of one process to a key in order, with one command in flight for each key. A second one
 * would overtake the first whenever that is sent again: to a new leader, another member or another shard.
 */

import { defined } from '../base/assert.ts';
import { ignoreRejection } from '../raft/effects/machine-result.ts';
import type { Abort } from './abort.ts';
import { type CallWindows, endOfBurstMs, isOutage, refusalAfter } from './call-window.ts';

/** A call that waits for those before it on its key. */
export interface QueuedCall {
  /** Executes the call. Consecutive calls that have the same runner may share a command. */
  readonly runner: Runner<never>;
  /** The size that counts against the limits of the process while the call waits, if any does. */
  readonly bytes?: number | undefined;
  readonly abort: Abort | undefined;
  readonly calledMs: number;
  readonly reject: (error: unknown) => void;
  /** True if it must be sent alone, because the error of a shared command may be due to another call. */
  isAlone?: boolean;
}

export interface Runner<Call extends QueuedCall> {
  readonly maxCalls: number;
  /** Settles the calls, or puts them back into the queue. Never rejects. */
  run(calls: Call[], queue: KeyQueue): Promise<void>;
}

/** The calls that wait for one key. */
export class KeyQueue {
  readonly windows: CallWindows;
  /** Settles a compare-and-set that has succeeded. It is called after the next command. */
  settleWinner: (() => void) | undefined;
  /** The time of the first conflict since an update last succeeded. */
  conflictMs: number | undefined;
  /** The waiting calls, in order. None of them has had an effect. */
  #waiting: QueuedCall[] = [];

  constructor(windows: CallWindows) {
    this.windows = windows;
  }

  get next(): QueuedCall | undefined {
    return this.#waiting[0];
  }

  /** Returns false if it has rejected the call for the limits of the process. */
  add(call: QueuedCall): boolean {
    const isAdmitted = this.#admit(call);
    if (isAdmitted) this.#waiting.push(call);
    return isAdmitted;
  }

  /** Returns calls that have had no effect to the front of the queue. */
  putBack(calls: readonly QueuedCall[]): void {
    if (calls.length > 0) this.#waiting = calls.filter((call) => this.#admit(call)).concat(this.#waiting);
  }

  /** Like `putBack`, and each call then gets a command of its own. */
  separate(calls: readonly QueuedCall[]): void {
    for (const call of calls) call.isAlone = true;
    this.putBack(calls);
  }

  /** Rejects the waiting calls that were made up to this time. */
  refuse(error: Error, untilMs = Number.POSITIVE_INFINITY): void {
    for (const { reject } of this.#take(({ calledMs }) => calledMs <= untilMs)) reject(error);
  }

  /** Rejects the calls that have waited through an outage. They would otherwise time out one by one. */
  refuseAfter(error: unknown, sentMs: number): void {
    if (isOutage(error)) this.refuse(refusalAfter(error), endOfBurstMs(sentMs, this.windows.clock.nowMs()));
  }

  /** Runs the calls in order, and calls `onEmpty` in the same step in which it finds no more. */
  async runAll(onEmpty: () => void): Promise<void> {
    for (let first = this.next; first !== undefined; first = this.next) {
      const { runner } = first;
      const limit = first.isAlone ? 1 : runner.maxCalls;
      // They are taken before any read, which must reflect every change acknowledged before their calls.
      const calls = this.#take((call, position) => position < limit && call.runner === runner);
      const { settleWinner } = this;
      this.settleWinner = undefined;
      if (calls.length > 0) await runner.run(calls as never[], this);
      if (settleWinner !== undefined) this.windows.clock.defer(settleWinner);
    }
    this.settleWinner?.();
    onEmpty();
  }

  /** Counts a waiting call against the limits of the process, or rejects it. */
  #admit({ bytes, reject }: QueuedCall): boolean {
    const full = bytes === undefined ? null : this.windows.admit(bytes);
    if (full !== null) reject(full);
    return full === null;
  }

  /** Removes the first calls that fit, and returns those that are not aborted. */
  #take(fits: (call: QueuedCall, position: number) => boolean): QueuedCall[] {
    const end = this.#waiting.findIndex((call, position) => !fits(call, position));
    const calls = this.#waiting.splice(0, end < 0 ? this.#waiting.length : end);
    for (const { bytes } of calls) if (bytes !== undefined) this.windows.release(bytes);
    return calls.filter(({ abort }) => abort?.aborted !== true);
  }
}

/** A command that has its keys to itself until its response. */
interface KeyHolder<Result> {
  /** When it was sent, or else when it was called. */
  sentMs: number;
  readonly response: Promise<Result>;
}

/** Stands for a command with several keys in the queue of one of them. */
interface Claim extends QueuedCall {
  /** Tells the command that it has this key. */
  readonly grant: () => KeyHolder<unknown>;
}

const claimRunner: Runner<Claim> = {
  maxCalls: 1,
  async run([claim], queue) {
    const holder = defined(claim).grant();
    await holder.response.catch((error) => queue.refuseAfter(error, holder.sentMs));
  },
};

export class KeyQueues {
  readonly windows: CallWindows;
  /** The queue of each key that has a call in progress. It is null until another call has had to wait. */
  readonly #queues = new Map<string, KeyQueue | null>();

  /** The waiting calls count against the limits of `windows`, and a close that runs out of time ends them. */
  constructor(windows: CallWindows) {
    this.windows = windows;
    windows.writes.queues.add(this);
  }

  isBusy(key: string): boolean {
    return this.#queues.has(key);
  }

  /** Runs the call after all earlier ones of the key. Returns false if it is rejected at once. */
  enqueue<Call extends QueuedCall>(key: string, call: Call): boolean {
    const known = this.#queues.get(key);
    const queue = known ?? new KeyQueue(this.windows);
    this.#queues.set(key, queue);
    // The calls that the program makes before it next waits run together.
    if (known === undefined) void Promise.resolve().then(() => this.#runWaiting(key));
    return queue.add(call);
  }

  /**
   * Settles like the response, and makes later calls of the key wait for it. The key must not be busy. Most
   * writes of an import are the only one of their key, and this way they allocate no queue.
   */
  async hold<Result>(key: string, holder: KeyHolder<Result>): Promise<Result> {
    this.#queues.set(key, null);
    try {
      return await holder.response;
    } catch (error) {
      this.#queues.get(key)?.refuseAfter(error, holder.sentMs);
      throw error;
    } finally {
      this.#runWaiting(key);
    }
  }

  /**
   * Sends a command after all earlier calls of its keys, which are distinct, and before all later ones. Two
   * such commands cannot wait for each other, because each enters all its queues in one step.
   */
  sendInTurn<Result>(
    keys: readonly string[],
    { bytes, abort }: { readonly bytes: number; readonly abort: Abort | undefined },
    send: () => Promise<Result>,
  ): Promise<Result> {
    const { clock } = this.windows;
    const calledMs = clock.nowMs();
    const [busy, idle] = [keys.filter((key) => this.isBusy(key)), keys.filter((key) => !this.isBusy(key))];
    const response = new Promise<Result>((resolve, reject) => {
      abort?.whenAborted(reject);
      if (busy.length === 0) return void send().then(resolve, reject);
      // A claim that is refused or aborted is never granted, so the command is then not sent.
      let missingCount = busy.length;
      const grant = () => {
        missingCount -= 1;
        if (missingCount > 0) return holder;
        holder.sentMs = clock.nowMs();
        send().then(resolve, reject);
        return holder;
      };
      const claim = { runner: claimRunner, abort, calledMs, reject, grant };
      // Only the first claim counts against the limits. If it is refused, no other may keep the command.
      const [first, ...others] = busy;
      if (this.enqueue(defined(first), { ...claim, bytes }))
        for (const key of others) this.enqueue(key, claim);
    });
    const holder = { sentMs: calledMs, response };
    for (const key of idle) ignoreRejection(this.hold(key, holder));
    return response;
  }

  /** Ends the calls that have not begun. */
  refuseWaiting(error: Error): void {
    for (const queue of this.#queues.values()) queue?.refuse(error);
  }

  #runWaiting(key: string): void {
    const queue = this.#queues.get(key);
    if (queue == null) this.#queues.delete(key);
    else void queue.runAll(() => this.#queues.delete(key));
  }
}

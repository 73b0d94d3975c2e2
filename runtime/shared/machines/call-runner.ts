/** Runs the functions of typed machines on a member, and reports those that block its event loop. */

import type { Clock } from '../../raft/clock/clock.ts';
import { CommandRefusedError, type RefusalDetails } from '../../raft/errors.ts';
import type { ReportProblem } from '../../raft/node-problem.ts';
import type { CallRequest } from '../../store/requests.ts';
import type { Effect } from './change-entry.ts';
import { type CallContext, type Handler, runHandler } from './machine-handler.ts';
import { encodePlain } from './plain-json.ts';
import { StateDraft, type StoredState } from './state-draft.ts';

/** A function that takes this long delays heartbeats, which are due every 50 ms by default. */
const SLOW_CALL_MS = 20;
const REPORT_INTERVAL_MS = 60_000;

/** What the caller gets. A released client ignores the last two fields, and throws CommandRefusedError. */
export interface Refusal extends RefusalDetails {
  /** The leader, if it lacks the command. */
  readonly lacking?: string;
  /** True if the call was given up, because its result was lost twice. */
  readonly isAbandoned?: boolean;
}

export const NO_SPACE: Effect = { outcome: 'noSpace', value: new Uint8Array(0), writes: [] };

export function refusedWith(refusal: Refusal): Effect {
  return { outcome: 'refused', value: encodePlain(refusal, 'The refusal'), writes: [] };
}

export class CallRunner {
  /** How many functions have been slow so far. */
  slowCalls = 0;
  readonly #clock: Pick<Clock, 'nowMs'>;
  readonly #onProblem: ReportProblem;
  /** The latest report about each function. */
  readonly #reported = new Map<Handler, { readonly atMs: number; readonly tookMs: number }>();

  constructor(clock: Pick<Clock, 'nowMs'>, onProblem: ReportProblem) {
    this.#clock = clock;
    this.#onProblem = onProblem;
  }

  /** Changes nothing. */
  run(handler: Handler, state: StoredState, call: CallRequest, context: CallContext): Effect {
    const draft = new StateDraft(state, handler.kind === 'command' ? 'write' : 'read');
    try {
      const value = this.time(handler, () => runHandler(handler, draft, call.argument, context));
      // Logged calls are replayed by this rule, so it must not change. A leader asks `StoreQuota` instead.
      if (call.isStoreFull && draft.growthBytes > 0) return NO_SPACE;
      const writes = [...draft.changes].sort(([one], [other]) => (one < other ? -1 : 1));
      return { outcome: 'done', value, writes };
    } catch (cause) {
      if (!(cause instanceof CommandRefusedError)) throw cause;
      return refusedWith({ reason: cause.reason, code: cause.code });
    }
  }

  /** Measures the function or the schema of a handler. */
  time<Result>(handler: Handler, run: () => Result): Result {
    const beganMs = this.#clock.nowMs();
    try {
      return run();
    } finally {
      const tookMs = this.#clock.nowMs() - beganMs;
      if (tookMs >= SLOW_CALL_MS) this.#noteSlowCall(handler, beganMs, tookMs);
    }
  }

  /** Reports each function once a minute. A short pause must not hide a much longer one that follows it. */
  #noteSlowCall(handler: Handler, atMs: number, tookMs: number): void {
    this.slowCalls += 1;
    const last = this.#reported.get(handler);
    if (last !== undefined && atMs - last.atMs < REPORT_INTERVAL_MS && tookMs < 2 * last.tookMs) return;
    this.#reported.set(handler, { atMs, tookMs });
    const detail =
      `The ${handler.kind} ${handler.fullName} blocked the event loop for ${Math.round(tookMs)} ms. Heartbeats and ` +
      'clients wait meanwhile, and a leader that is silent for too long is replaced. Let it do less at a time, for ' +
      'example with entries({ limit }). If it is already fast, the process had to wait for a CPU.';
    this.#onProblem({ kind: 'slowStateMachine', peer: null, detail });
  }
}

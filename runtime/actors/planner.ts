/**
 * Decides which of the calls that wait for an actor go into the next commit, and computes it. It does no I/O.
 */

import type { AnyMachineSnapshot } from 'xstate';
import { defined } from '../base/assert.ts';
import { ActorFinishedError, ActorStuckError, ChartChangedError, NoSuchActorError } from './actor-errors.ts';
import type { Call } from './call-queues.ts';
import type { Chart } from './chart.ts';
import { Draft } from './draft.ts';
import { RECENT_KEYS } from './event-keys.ts';
import type { Change, View } from './store.ts';

/** An event or a result. Without a `message`, it only has the actor take the steps that are due. */
export type Delivery = {
  readonly message?: string | undefined;
  /** The digest of its key. */
  readonly key?: string | undefined;
  /** Set once the store has found the key among the actor's older ones. */
  isRepeated?: boolean;
  /** The fields of the event that are not in the message, because they cannot be copied. */
  readonly lent?: (() => object) | undefined;
};
/** It may be called several times, each time with a new draft. It returns false to commit nothing. */
export type Edit = (draft: Draft, view: View) => boolean;
export type Request = Delivery | { readonly edit: Edit; readonly guess?: View };

/** `isDue` says that the actor has a message or timer to process. */
export type Done = {
  readonly draft: Draft;
  readonly snapshot?: AnyMachineSnapshot | undefined;
  readonly isDue: boolean;
};
export type ActorCall = Call<Request, Done>;
type DeliveryCall = Call<Delivery, Done>;

/** What to commit, if anything, and the calls that this completes: none if it delivers a message or timer. */
export interface Plan {
  readonly draft: Draft;
  readonly change: Change | undefined;
  readonly calls: readonly (readonly [ActorCall, AnyMachineSnapshot?])[];
}

/** The most events in one commit. Their keys all fit into the record, so only those of earlier ones move. */
export const MAX_SHARED_EVENTS = RECENT_KEYS;

const isRetry = ({ keys }: Draft, { key, isRepeated }: Delivery) =>
  key !== undefined && (isRepeated === true || keys.isRecent(key));

/** Throws the error of the first call. */
export function planFor(chart: Chart, address: string, view: View, queue: readonly ActorCall[]): Plan {
  const first = defined(queue[0]);
  if ('edit' in first.request) {
    const draft = new Draft(chart, address, view);
    return {
      draft,
      change: first.request.edit(draft, view) ? draft.toChange() : undefined,
      calls: [[first]],
    };
  }
  let draft = new Draft(chart, address, view);
  const before = planBefore(address, draft, view, first);
  if (before !== undefined) return before;
  // Unless the read shows what was due before the first call, the store checks that on the leader's clock.
  // After one such attempt the call goes without the check, which on a busy actor could fail every time.
  const isGuess = view.isGuess === true || !first.isDated;
  // A message or timer has become due since the first call read the actor. That call may go before it, but
  // later calls may have been made after it, and must not overtake it.
  const isAlone = first.isAlone || draft.pending(view.nowMs) !== undefined;
  const calls = callsToShare(queue.slice(0, isAlone ? 1 : MAX_SHARED_EVENTS), isGuess);
  // A draft cannot be used after it has thrown. So start again with fewer events: those before the faulty one
  // are committed, and that one fails only its own call, once it is first in the queue.
  for (let count = calls.length; ; draft = new Draft(chart, address, view)) {
    const delivered: [ActorCall, AnyMachineSnapshot][] = [];
    try {
      const change = deliverAll(draft, calls.slice(0, count), delivered);
      return { draft, change: change && { ...change, isGuess }, calls: delivered };
    } catch (error) {
      if (delivered.length === 0 || count === 1) throw error;
      count = delivered.length < count ? delivered.length : count >> 1;
    }
  }
}

/** The calls at the head of the queue that can go into one commit. `isGuess` is that of its `Change`. */
function callsToShare(queue: readonly ActorCall[], isGuess: boolean): DeliveryCall[] {
  const calls: DeliveryCall[] = [];
  for (const call of queue) {
    // An edit needs a commit of its own.
    if (!isDelivery(call)) break;
    // The read may have missed a message or timer that was due before this call was made. The call could
    // overtake it, unless the change is a guess, which the store rejects if anything is due.
    if (!call.isDated && !isGuess) break;
    if (!call.hasEnded) calls.push(call);
  }
  return calls;
}

const isDelivery = (call: ActorCall): call is DeliveryCall => !('edit' in call.request);

/**
 * The plan that replaces the first call's delivery, if any: no change if its key shows that it is a retry, or
 * else the step for a message or timer that is due before it.
 */
function planBefore(address: string, draft: Draft, view: View, first: ActorCall): Plan | undefined {
  const { record, nowMs, problem, isParked, isGuess } = view;
  if (record === undefined) throw new NoSuchActorError(address);
  if (isRetry(draft, first.request as Delivery)) return { draft, change: undefined, calls: [[first]] };
  if (record.isFinished) throw new ActorFinishedError('send to', address);
  // Workers have died repeatedly on the actor's next message or timer, and have given up. This call would
  // have to deliver that first, which could kill this process too.
  if (isParked) throw new ActorStuckError(address, problem);
  if (!isGuess && first.isDated) first.readMs ??= nowMs;
  const step = draft.pending(first.readMs ?? nowMs);
  try {
    step?.();
    return step && { draft, change: draft.toChange(), calls: [] };
  } catch (error) {
    throw error instanceof ChartChangedError ? error : new ActorStuckError(address, error);
  }
}

/** Adds each call to `delivered` once its step has succeeded. It may stop before the last. */
function deliverAll(
  draft: Draft,
  calls: readonly DeliveryCall[],
  delivered: [ActorCall, AnyMachineSnapshot][],
): Change | undefined {
  let hasStepped = false;
  for (const call of calls) {
    const { message, key, lent } = call.request;
    if (hasStepped && (message === undefined || !draft.prepareNext())) break;
    if (message !== undefined && !isRetry(draft, call.request)) {
      draft.deliver(message, key, lent?.());
      hasStepped = true;
    }
    delivered.push([call, draft.snapshot]);
  }
  return hasStepped ? draft.toChange() : undefined;
}

/**
 * Decides which of the calls that wait for an actor go into the next commit, and computes it. It does no I/O.
 */

import type { AnyMachineSnapshot } from 'xstate';
import { ActorFinishedError, ActorStuckError, ChartChangedError, NoSuchActorError } from './actor-errors.ts';
import type { Call } from './call-queues.ts';
import type { Chart } from './chart.ts';
import { Draft } from './draft.ts';
import type { Change, View } from './store.ts';

/** An event or a result. Without a `message`, it only has the actor take the steps that are due. */
export type Delivery = {
  readonly message?: string | undefined;
  readonly key?: string | undefined;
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

/**
 * What to commit, if anything, and the calls that this ends. It ends none if it is for a message or timer.
 */
export interface Plan {
  readonly draft: Draft;
  readonly change: Change | undefined;
  readonly calls: readonly (readonly [ActorCall, AnyMachineSnapshot?])[];
}

/** An actor remembers this many keys, which must cover all events whose commit has an unknown outcome. */
export const MAX_SHARED_EVENTS = 100;

/** Throws the error of the first call. */
export function planFor(chart: Chart, address: string, view: View, queue: readonly ActorCall[]): Plan {
  const first = queue[0] as ActorCall;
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
  // A later call may have been made after a message or timer that the first one need not wait for.
  const isAlone = first.isAlone || draft.pending(view.nowMs) !== undefined;
  const firstCalls = queue.slice(0, isAlone ? 1 : MAX_SHARED_EVENTS);
  const end = firstCalls.findIndex(({ request }) => 'edit' in request);
  const calls = firstCalls.slice(0, end < 0 ? undefined : end).filter(({ hasEnded }) => !hasEnded);
  // A draft is spoilt once it has thrown. So try fewer events, until the one that is at fault comes first.
  for (let count = calls.length; ; draft = new Draft(chart, address, view)) {
    const delivered: [ActorCall, AnyMachineSnapshot][] = [];
    try {
      return { draft, change: deliverAll(draft, calls.slice(0, count), delivered), calls: delivered };
    } catch (error) {
      if (delivered.length === 0 || count === 1) throw error;
      count = delivered.length < count ? delivered.length : count >> 1;
    }
  }
}

/** Returns what must happen instead of a delivery: nothing if it is a repetition, or the step that is due. */
function planBefore(address: string, draft: Draft, view: View, first: ActorCall): Plan | undefined {
  const { record, nowMs, problem, isParked, isGuess } = view;
  if (record === undefined) throw new NoSuchActorError(address);
  if (draft.hasKey((first.request as Delivery).key)) return { draft, change: undefined, calls: [[first]] };
  if (record.isFinished) throw new ActorFinishedError('send to', address);
  // The event that has killed the workers would kill this process too.
  if (isParked) throw new ActorStuckError(address, problem);
  if (!isGuess) first.readMs ??= nowMs;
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
  calls: readonly ActorCall[],
  delivered: [ActorCall, AnyMachineSnapshot][],
): Change | undefined {
  let hasStepped = false;
  for (const call of calls) {
    const { message, key, lent } = call.request as Delivery;
    if (hasStepped && (message === undefined || !draft.prepareNext())) break;
    if (message !== undefined && !draft.hasKey(key)) {
      draft.deliver(message, key, lent?.());
      hasStepped = true;
    }
    delivered.push([call, draft.snapshot]);
  }
  return hasStepped ? draft.toChange() : undefined;
}

/**
 * Actions that run within their step. In XState, what a synchronous action throws ends its machine, and goes
 * to the parent's `onError`. After the commit it would be too late: the parent could have taken `onDone`.
 */

import { types } from 'node:util';
import { isPromise } from '../member/machines/machine-handler.ts';

/**
 * The functions that have returned a promise although they are not declared `async`. Only a call shows that.
 * It is kept here, so that a worker of this process can await it instead of repeating it.
 */
const earlyCalls = new WeakMap<object, { readonly key: string; readonly promise: Promise<unknown> } | null>();

export const maybeSynchronous = (action: object): boolean =>
  !types.isAsyncFunction(action) && !earlyCalls.has(action);

/** Returns false if the action has turned out to be asynchronous. It must then be stored like any other. */
export function runInStep(action: object, key: string, call: () => unknown): boolean {
  const result = call();
  if (!isPromise(result)) return true;
  const promise = Promise.resolve(result);
  // A worker reports the failure, or retries the action.
  promise.catch(() => {});
  earlyCalls.set(action, { key, promise });
  return false;
}

/** The promise of the call with this key, if a step has made it and no worker has taken it yet. */
export function takeEarlyCall(action: object, key: string): Promise<unknown> | undefined {
  const early = earlyCalls.get(action);
  if (early?.key !== key) return undefined;
  earlyCalls.set(action, null);
  return early.promise;
}

/**
 * Calls the function of a promise or an action. A worker does that after the commit, with one exception: what
 * a synchronous action throws must reach an `onError` within the step, before the parent can take `onDone`.
 */

import { isPromise } from '../member/machines/machine-handler.ts';
import { absentSystem, Reference } from './reference.ts';
import type { ActionCall, PromiseCall } from './stored-actor.ts';
import { withStoredClasses } from './stored-classes.ts';

export type Effect = (scope: object, params: unknown) => unknown;

/** `key` becomes `self.sessionId`. */
export function callEffect(
  effect: Effect,
  call: PromiseCall | ActionCall,
  key: string,
  signal: AbortSignal,
): unknown {
  const self = Object.assign(new Reference(call.self.address, call.self.path), { sessionId: key });
  const scope = { signal, system: absentSystem, emit: () => {}, ...call, self };
  return withStoredClasses(() => effect(scope, 'params' in call ? call.params : undefined), {
    isStrict: false,
  });
}

/**
 * The actions that have returned a promise although they are not declared `async`. Only a call shows that.
 */
const asynchronous = new WeakSet<Effect>();
/** Those promises by their keys, so that a worker of this process awaits them instead of calling again. */
const earlyCalls = new Map<string, Promise<unknown>>();
/** A process without a worker never takes one. */
const MAX_EARLY_CALLS = 1000;

/** Returns false if the action is asynchronous. It must then be stored, like any other. */
export function runInStep(action: Effect, call: ActionCall, key: string): boolean {
  if (asynchronous.has(action) || earlyCalls.has(key)) return false;
  const result = callEffect(action, call, key, new AbortController().signal);
  if (!isPromise(result)) return true;
  if (!throwsBeforeItReturns(action)) asynchronous.add(action);
  const promise = Promise.resolve(result);
  // A worker reports the failure, or retries the action.
  promise.catch(() => {});
  earlyCalls.set(key, promise);
  if (earlyCalls.size > MAX_EARLY_CALLS) takeEarlyCall(earlyCalls.keys().next().value as string);
  return false;
}

/** As in `{ if (isDeclined) throw error; return audit(); }`. An arrow without braces has no own `throw`. */
function throwsBeforeItReturns(action: Effect): boolean {
  const source = String(action);
  return source.endsWith('}') && /\b(throw|return)\b/.exec(source)?.[1] === 'throw';
}

export function takeEarlyCall(key: string): Promise<unknown> | undefined {
  const promise = earlyCalls.get(key);
  earlyCalls.delete(key);
  return promise;
}

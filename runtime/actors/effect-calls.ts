/**
 * Calls the function of a promise or an action. A worker does that after the commit, with one exception: what
 * a synchronous action throws must reach an `onError` within the step, before the parent can take `onDone`.
 */

import { types } from 'node:util';
import { isPromise } from '../member/machines/machine-handler.ts';
import { absentSystem, Reference } from './reference.ts';
import type { ActionCall, PromiseCall } from './stored-actor.ts';
import { withStoredClasses } from './stored-classes.ts';

export type Effect = (scope: object, params: unknown) => unknown;

/** `key` describes `self.sessionId`. */
export function callEffect(
  effect: Effect,
  call: PromiseCall | ActionCall,
  key: PropertyDescriptor,
  signal: AbortSignal,
): unknown {
  const self = Object.defineProperty(new Reference(call.self.address, call.self.path), 'sessionId', key);
  const scope = { signal, system: absentSystem, emit: () => {}, ...call, self };
  return withStoredClasses(() => effect(scope, 'params' in call ? call.params : undefined), {
    isStrict: false,
  });
}

/**
 * The actions that have returned a promise although they are not declared `async`. Only a call shows that.
 */
const asynchronous = new WeakSet<Effect>();

export const maybeSynchronous = (action: Effect): boolean =>
  !types.isAsyncFunction(action) && !asynchronous.has(action);

/**
 * Throws what the action throws. Unless it `isDone`, it must be stored like any other. Only a committed
 * action has an idempotency key, so one that asks for its key is interrupted there, before its effect.
 */
export function runInStep(action: Effect, call: ActionCall): { isDone: boolean; early?: Promise<boolean> } {
  let needsKey = false;
  const get = () => {
    needsKey = true;
    throw new Error('This action has no sessionId within its step. It runs again after the commit.');
  };
  let result: unknown;
  try {
    result = callEffect(action, call, { get }, new AbortController().signal);
  } catch (error) {
    if (!needsKey) throw error;
  }
  if (!isPromise(result)) return { isDone: !needsKey };
  if (!throwsBeforeItReturns(action)) asynchronous.add(action);
  const early = Promise.resolve(result).then(
    () => !needsKey,
    () => false,
  );
  return { isDone: false, early };
}

/** As in `{ if (isDeclined) throw error; return audit(); }`. An arrow without braces has no own `throw`. */
function throwsBeforeItReturns(action: Effect): boolean {
  const source = String(action);
  return source.endsWith('}') && /\b(throw|return)\b/.exec(source)?.[1] === 'throw';
}

/**
 * By the key of a stored action, whether the call that its step has made succeeds. A worker of this process
 * then does not repeat it. The key is a digest of the action's data, so a call with other data is not found.
 */
const earlyCalls = new Map<string, Promise<boolean>>();
/** A process without a worker never takes one. */
const MAX_EARLY_CALLS = 1000;

export function keepEarlyCall(key: string, early: Promise<boolean>): void {
  earlyCalls.set(key, early);
  if (earlyCalls.size > MAX_EARLY_CALLS) takeEarlyCall(earlyCalls.keys().next().value as string);
}

export function takeEarlyCall(key: string): Promise<boolean> | undefined {
  const early = earlyCalls.get(key);
  earlyCalls.delete(key);
  return early;
}

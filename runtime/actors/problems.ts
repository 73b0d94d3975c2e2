/** What has failed in an actor. This module needs no XState, so that an operator's command can use it. */

import { addressIn, errorKey, idIn, isWakeKey } from './addresses.ts';
import type { Listed } from './store.ts';

export interface ActorProblem {
  readonly id: string;
  /**
   * `event` is a timer, message or result, and blocks the actor. `task` is a promise, an action, or a message
   * that the chart does not know. `error` has ended the actor. `mail` waits for an actor that is not running.
   */
  readonly kind: 'event' | 'task' | 'error' | 'mail';
  readonly message: string;
  /** For a task: the name of the promise or action, or the type of the message. */
  readonly name?: string | undefined;
  /** How often workers have tried. */
  readonly attempts: number;
  /** The time until the next attempt. Undefined if there is none without `resume`. */
  readonly retryInMs?: number | undefined;
}

export function problemOf({
  key,
  text = '',
  name,
  attempts = 0,
  retryInMs,
  lacksReceiver,
}: Listed): ActorProblem {
  const address = addressIn(key);
  const kind = lacksReceiver
    ? 'mail'
    : isWakeKey(key)
      ? 'event'
      : key === errorKey(address)
        ? 'error'
        : 'task';
  return { id: idIn(address), kind, message: text, name, attempts, retryInMs };
}

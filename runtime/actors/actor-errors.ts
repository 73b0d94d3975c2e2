/** The errors of durable actors. */

import { RaftError } from '../base/errors.ts';

/** XState rethrows the error of a guard as one that has only its message, so `isRefusal` looks for that. */
let latestRefusal: string | undefined;

/** The chart, or a value, cannot outlive its process. */
export class NotDurableError extends RaftError {
  /** @internal */
  static override readonly hasLines = true;
  override readonly name = 'NotDurableError';
  override readonly outcome = 'refused';

  constructor(...parameters: ConstructorParameters<typeof RaftError>) {
    super(...parameters);
    latestRefusal = this.message;
  }
}

/** The stored actor does not fit the chart that this process has. */
export class ChartChangedError extends RaftError {
  override readonly name = 'ChartChangedError';
  override readonly outcome = 'refused';
}

/**
 * Whether raftchart has refused something that XState would have done, perhaps as the cause of this error.
 * Such an error must not reach an `onError`, which would take it for a failure of the effect.
 */
export function isRefusal(error: unknown, depth = 5): boolean {
  if (error instanceof NotDurableError || error instanceof ChartChangedError) return true;
  const [message, cause] = ['message', 'cause'].map(
    (key) => Object.getOwnPropertyDescriptor(Object(error), key)?.value,
  );
  if (latestRefusal !== undefined && typeof message === 'string' && message.includes(latestRefusal))
    return true;
  return cause !== undefined && depth > 0 && isRefusal(cause, depth - 1);
}

/** No actor has this id. */
export class NoSuchActorError extends RaftError {
  override readonly name = 'NoSuchActorError';
  constructor(address: string) {
    const why = 'it was not started, or has finished and was deleted after retainMs';
    super(`Cannot find ${address}: ${why}. Check the id, or call start().`, { outcome: 'refused' });
  }
}

/** The actor has finished, so it takes no events and reaches no other state. */
export class ActorFinishedError extends RaftError {
  override readonly name = 'ActorFinishedError';
  constructor(action: string, address: string) {
    const advice = 'Read its result with getSnapshot(), or start an actor with another id.';
    super(`Cannot ${action} ${address}: it has finished. ${advice}`, { outcome: 'refused' });
  }
}

/** The chart fails on an earlier timer, message or result, which later events must not overtake. */
export class ActorStuckError extends RaftError {
  override readonly name = 'ActorStuckError';
  constructor(address: string, cause: unknown) {
    super(
      `Cannot send to ${address}: it is stuck at an earlier event (${String(cause)}). Deploy a fix and call resume(), or call skip() or stop().`,
      { cause, outcome: 'refused' },
    );
  }
}

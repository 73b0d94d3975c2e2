/** With `save`, the code of a promise, a callback or an observable waits for the steps that concern it. */

import type { AnyActorLogic, AnyActorScope, EventObject, Snapshot } from 'xstate';
import * as xstate from 'xstate';
import { SETTLED } from './child-logic.ts';
import type { LiveActor, SavedSteps } from './saved-steps.ts';

/** The event by which the machines learn of the next snapshot of work. */
const CHANGED = 'raftchart.changed';

/** True for the events by which XState tells a promise or an observable of its own outcome. */
const isOutcome = ({ type }: EventObject) => /^xstate\.(promise|observable)\./.test(type) || type === SETTLED;

/** Only its code tells the logic of `fromPromise` from that of `fromCallback`. */
const promiseStart = String(xstate.fromPromise(async () => {}).start);

/** XState would not abort a promise that settles while its stop waits, although the chart gets no result. */
function withSignal(logic: AnyActorLogic, signal: AbortSignal): AnyActorLogic {
  if (String(logic.start) !== promiseStart) return logic;
  const create = logic.config as (given: object) => Promise<unknown>;
  return { ...logic, start: xstate.fromPromise((given) => create({ ...given, signal })).start as never };
}

/** Runs code of the work, and returns its next snapshot. */
type Call = (snapshot: Snapshot<unknown>) => Snapshot<unknown>;

/**
 * Splits a promise, a callback or an observable in two. For the machines, it starts and stops at once. Its
 * code gets the same calls in the same order, but each only after its step is saved.
 */
export function holdWork(actor: LiveActor, steps: SavedSteps): void {
  const controller = new AbortController();
  const logic = withSignal(actor.logic, controller.signal);
  const [send, shown, latest] = [actor._send, actor.getSnapshot, actor.getLatest as () => Snapshot<unknown>];
  const calls: Call[] = [];
  let scope: AnyActorScope;
  /** The snapshot that the code has reached. Undefined until the step of its start is saved. */
  let actual: Snapshot<unknown> | undefined;

  const run = (code: Call, before: Snapshot<unknown>) => {
    try {
      actual = code(before);
    } catch (error) {
      actual = { ...before, status: 'error', output: undefined, error };
    }
    if (actual === before) return;
    if (latest().status === 'active') send({ type: CHANGED, actual } as EventObject);
    // The chart has left this child. It would fail for want of an `onError`, or blame the next child.
    else if (actual.status === 'error') console.error(`The stopped actor '${actor.id}' threw:`, actual.error);
  };
  // The calls take turns, as in a mailbox, because an observable may give values while it starts.
  const runCalls = () => {
    for (; calls[0] !== undefined; calls.shift()) if (actual?.status === 'active') run(calls[0], actual);
  };
  const call = (code: Call) => {
    if (calls.push(code) === 1 && actual !== undefined) runCalls();
  };
  const deliver = (event: EventObject) => call((snapshot) => logic.transition(snapshot, event, scope));

  // A stopped callback cannot send. But in XState it would have responded to this call before its stop.
  const inCall = () => (calls.length > 0 && !steps.isInStep ? actual : undefined);
  actor.getSnapshot = () => inCall() ?? shown();
  actor.getLatest = () => inCall() ?? latest();
  actor._send = (event) => (isOutcome(event) ? deliver(event) : send(event));
  // Code outside a step knows only saved steps, so its event precedes all that waits, such as the stop. The
  // snapshot is copied because XState notifies observers of every event.
  actor.send = (event) =>
    steps.isInStep ? send(event) : call((snapshot) => ({ ...logic.transition(snapshot, event, scope) }));
  actor.logic = Object.assign(Object.create(logic), {
    start(snapshot, given) {
      scope = given;
      steps.hold(() => {
        actual = snapshot;
        calls.unshift(() => logic.start?.(snapshot, scope) ?? snapshot);
        runCalls();
      });
    },
    transition(snapshot, event) {
      if (event.type === CHANGED) return event.actual;
      const isCleanup = event.type === 'xstate.stop';
      steps.hold(() => deliver(event), { isCleanup });
      if (isCleanup) steps.hold(() => controller.abort(), { isCleanup });
      return isCleanup ? { ...snapshot, status: 'stopped' } : snapshot;
    },
  } satisfies Partial<AnyActorLogic>);
}

/** The `actors` option of `createActor`. */

import type { AnyActorLogic, AnyActorRef, AnyEventObject, AnyStateMachine, AnyStateNode } from 'xstate';
import * as xstate from 'xstate';
import type { Receiver } from './chart.ts';

/** The connection from an invoked actor to the actor that started it. */
export interface Port extends Receiver {
  /** Calls `listen` for each event that the chart sends to the invoked actor. */
  receive(listen: (event: never) => void): void;
  /** Aborted if the chart stops the invoked actor before it has a result. */
  readonly signal: AbortSignal;
}

/** Implements an invoked actor. Returns a promise of its result, or a function that stops it. */
export type Work = (input: never, actor: Port) => Promise<unknown> | (() => void) | void;

/** Plain functions, or any logic of XState, such as `fromPromise(…)` or a machine. */
export type Actors = Readonly<Record<string, Work | { readonly transition: unknown }>>;

/** Like `provide`, which does not reach logic that is written inline. */
export function withActors(machine: AnyStateMachine, given: Actors = {}): AnyStateMachine {
  const actors = new Map(Object.entries(given).map(([name, work]) => [name, logicOf(work)]));
  if (actors.size === 0) return machine;
  const configOf = ({ config, invoke, states }: AnyStateNode): object => ({
    ...config,
    invoke: [config.invoke ?? []].flat().map((written, position) => {
      const logic = typeof written.src === 'string' ? undefined : actors.get(invoke[position]?.id ?? '');
      return { ...written, src: logic ?? written.src };
    }),
    states: Object.fromEntries(Object.entries(states).map(([key, child]) => [key, configOf(child)])),
  });
  const { implementations: own, root } = machine;
  const implementations = { ...own, actors: { ...own.actors, ...Object.fromEntries(actors) } };
  return xstate.createMachine(configOf(root) as never, implementations as never);
}

/** XState's private method through which every event passes. `source` is undefined for `actor.send()`. */
export interface Relaying {
  _relay(source: AnyActorRef | undefined, target: AnyActorRef, event: AnyEventObject): void;
}

/** The event by which a plain function's actor learns that its promise has settled. */
export const SETTLED = 'raftchart.settled';

/** Only its result tells whether a plain function is a promise, so each runs as a callback that can end. */
function logicOf(work: Actors[string]): AnyActorLogic {
  if (typeof work !== 'function') return work as AnyActorLogic;
  const callback: AnyActorLogic = xstate.fromCallback<AnyEventObject>(
    ({ input, self, system, sendBack, receive }) => {
      const controller = new AbortController();
      let isSettled = false;
      const settle = (outcome: object) => {
        isSettled = true;
        // As a promise does. The event has a source, so it is dropped if the chart has stopped this actor.
        (system as unknown as Relaying)._relay(self, self, { type: SETTLED, outcome });
      };
      const send = (event: object) => isSettled || sendBack(event as never);
      const result = work(input as never, { send, receive: receive as never, signal: controller.signal });
      if (result && typeof result !== 'function')
        Promise.resolve(result).then(
          (output) => settle({ status: 'done', output }),
          (error) => settle({ status: 'error', error }),
        );
      return () => {
        controller.abort();
        if (typeof result === 'function') result();
      };
    },
  );
  return {
    ...callback,
    transition: (snapshot, event, scope) =>
      event.type === SETTLED
        ? { ...snapshot, ...event.outcome }
        : callback.transition(snapshot, event, scope),
  };
}

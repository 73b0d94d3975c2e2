/** The `actors` option of `createActor`. */

import type { AnyActorLogic, AnyStateMachine, AnyStateNode } from 'xstate';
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

/** Only its result tells whether a plain function is a promise or a callback, so each runs as a callback. */
function logicOf(work: Actors[string]): AnyActorLogic {
  if (typeof work !== 'function') return work as AnyActorLogic;
  return xstate.fromCallback(({ input, self, sendBack, receive }) => {
    const controller = new AbortController();
    let hasEnded = false;
    const end = (kind: 'done' | 'error', result: object) => {
      hasEnded = true;
      sendBack({ type: `xstate.${kind}.actor.${self.id}`, ...result, actorId: self.id });
    };
    const result = work(input as never, {
      send: (event) => hasEnded || sendBack(event as never),
      receive: (listen) => receive((event) => hasEnded || listen(event as never)),
      signal: controller.signal,
    });
    if (result && typeof result !== 'function')
      Promise.resolve(result).then(
        (output) => end('done', { output }),
        (error) => end('error', { error }),
      );
    return () => {
      if (!hasEnded) controller.abort();
      if (typeof result === 'function') result();
    };
  });
}

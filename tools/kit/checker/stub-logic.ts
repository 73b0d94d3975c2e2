/** Replaces the logic of promises, callbacks and observables, so that it never runs. */

import type { AnyActorLogic, AnyStateMachine, EventObject } from 'xstate';
import { reportImpurity } from './sandbox.ts';

/** A 'reducer' is made by `fromTransition`. It is pure, and runs like a machine. */
export type LogicKind = 'machine' | 'reducer' | 'promise' | 'observable' | 'callback';

/** Uses duck typing, because the project may have its own copy of XState. Null for custom logic. */
export function kindOf(logic: AnyActorLogic): LogicKind | null {
  if (isMachine(logic)) return 'machine';
  if (logic.start === undefined) return typeof logic.config === 'function' ? 'reducer' : null;
  // XState does not tag its logic, so only the code tells the kinds apart.
  const code = String(logic.transition);
  if (/promise.resolve/i.test(code)) return 'promise';
  if (/observable.complete/i.test(code)) return 'observable';
  return code.includes('receivers') ? 'callback' : null;
}

export const isMachine = (logic: unknown): logic is AnyStateMachine =>
  typeof logic === 'object' && logic !== null && 'getStateNodeById' in logic;

/** The event with which the model checker settles a stub, or gives it its next value. */
export const changeOfStub = (change: object): EventObject => ({ type: 'xstate.stub', change }) as EventObject;

/** The input of a stub is not kept, because it would multiply the states. */
export const withoutInput = <Snapshot extends object>(snapshot: Snapshot): Snapshot =>
  Object.defineProperty(snapshot, 'input', {
    get: () =>
      reportImpurity(
        'reads the `input` in the snapshot of a child, which is not modelled',
        'Store that value in the context, and read it there.',
      ),
  });

export const stubLogic: AnyActorLogic = {
  getInitialSnapshot: () => withoutInput({ status: 'active', output: undefined, error: undefined }),
  getPersistedSnapshot: (snapshot) => snapshot,
  transition(snapshot, event) {
    if (event.type === 'xstate.stop') return { ...snapshot, status: 'stopped' };
    return event.type === 'xstate.stub' ? withoutInput({ ...snapshot, ...event.change }) : snapshot;
  },
};

/** An actor scope for stepping through a chart: XState reports the actions, but they are not executed. */

import type { AnyActorScope, AnyStateMachine, ExecutableActionObject, InspectionEvent } from 'xstate';
import { createEmptyActor } from 'xstate/actors';

export interface ScopeListeners {
  readonly onAction: (action: ExecutableActionObject) => void;
  readonly onInspection: (inspected: InspectionEvent) => void;
}

/** A step with more microsteps is assumed to be an infinite loop of eventless transitions. */
const MAX_MICROSTEPS = 1000;

/** Makes XState throw on an infinite loop instead of hanging. */
export function limitMicrosteps(machine: AnyStateMachine): void {
  machine.options = { ...machine.options, maxIterations: MAX_MICROSTEPS };
}

export function recordingScope(machine: AnyStateMachine, listeners: ScopeListeners): AnyActorScope {
  const self = createEmptyActor();
  self.system.inspect(listeners.onInspection);
  return {
    self,
    system: self.system,
    id: machine.id,
    sessionId: machine.id,
    logger: () => {},
    defer: () => {},
    emit: () => {},
    stopChild: () => {},
    actionExecutor: listeners.onAction,
  };
}

/** The generated core as a value, so that tools can wrap it. */

import type { Server, StepEffects, Timeout } from '../../generated/server/role.ts';
import { start, step } from '../../generated/server/step.ts';
import type { ServerEvent, ServerState } from '../../generated/vocabulary.ts';

/**
 * The `start` and `step` functions of the generated code. A tracer or a simulator passes a node its own core,
 * which calls them and records their input and output. It may wrap `effects`.
 */
export interface ServerCore {
  /** Called each time a server starts, with the state loaded from its disk. */
  start(state: ServerState, effects: StepEffects): Server;
  /** Called once per event. `server` is the object that `start` returned; `step` mutates it in place. */
  step(server: Server, event: ServerEvent | Timeout, effects: StepEffects): void;
  /** Called before `start` if the server belongs to a group of a host. A wrapper must forward the call. */
  setGroup?(name: string): void;
}

export const generatedCore: ServerCore = { start, step };

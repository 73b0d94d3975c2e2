/** The generated core as a value, so that tools can wrap it. */

import type { Server, StepEffects, Timeout } from '../../generated/server/role.ts';
import { start, step } from '../../generated/server/step.ts';
import type { ServerEvent, ServerState } from '../../generated/vocabulary.ts';

/**
 * The functions `start` and `step` of the generated code. A tracer or a simulator gives a node its own core,
 * which calls these functions and records their input and output. It may wrap `effects`.
 */
export interface ServerCore {
  /** Called once per start of a server, with the state on its disk. */
  start(state: ServerState, effects: StepEffects): Server;
  /** Called once per event. `server` is the object that `start` has returned; `step` changes it in place. */
  step(server: Server, event: ServerEvent | Timeout, effects: StepEffects): void;
  /** Called before `start` if the server is in a group of a host. A core that wraps another one passes it on. */
  setGroup?(name: string): void;
}

export const generatedCore: ServerCore = { start, step };

/** Observes a scenario, and provides the core of each server. */

import { generatedCore, type ServerCore } from '../../../runtime/raft/server-core.ts';
import type { Refinement } from '../../../spec/proof/refinement.ts';
import type { Violation } from '../../../spec/properties/invariants.ts';
import type { Configuration, NodeId } from '../../../spec/vocabulary.ts';
import type { InFlight } from './scenario-network.ts';

export interface ScenarioObserver {
  /** Checks each step against the proved model. The inspector does without it, and need not load it. */
  refinementOf?(first: Configuration): Refinement;
  /** Called for each server, and again if a server is added to replace another. */
  coreOf(id: NodeId): ServerCore;
  onLost(one: InFlight, why: string): void;
  /**
   * Called for the first broken internal invariant and for the first safety violation (see
   * `Invariant.isHarm`). May throw to end the scenario.
   */
  onViolation(violation: Violation, isSafetyViolation: boolean): void;
}

/** A scenario has violated a safety property. */
export class SafetyViolationError extends Error {
  override readonly name = 'SafetyViolationError';
}

/** A safety violation ends the scenario. A broken internal invariant only adds a line to the transcript. */
export const defaultObserver: ScenarioObserver = {
  coreOf: () => generatedCore,
  onLost: () => undefined,
  onViolation({ id, name, server, seen }, isSafetyViolation) {
    if (isSafetyViolation)
      throw new SafetyViolationError(`${id} (${name}) is violated by ${server}: ${seen}`);
  },
};

/** Assembles the model of a system for the model checker. */

import { Actions } from '../explore/actions.ts';
import { DeadMessages } from '../explore/dead-messages.ts';
import { Judgement } from '../explore/judgement.ts';
import type { SearchModel } from '../explore/successors.ts';
import type { Clock } from './clock.ts';
import { FairRuns } from './fair-run.ts';
import type { OutsideEvents } from './outside-events.ts';
import type { System } from './system.ts';
import { SystemBehaviour, type SystemStep } from './system-behaviour.ts';
import { AsymmetryError, SystemJudge, type SystemViolation } from './system-judge.ts';
import { type SystemSpace, systemSpace } from './system-space.ts';

export interface Assumptions {
  readonly outside: OutsideEvents;
  /** The actors that are excluded from symmetry reduction. */
  readonly named: ReadonlySet<string>;
  readonly clock: Clock | null;
}

export interface SystemModel extends SearchModel<SystemStep, SystemViolation> {
  readonly space: SystemSpace;
  readonly behaviour: SystemBehaviour;
  readonly judge: SystemJudge;
}

export function knowledgeOf(given: System, assumptions: Assumptions) {
  const { outside, named, clock } = assumptions;
  const space = systemSpace(given, outside, named);
  const behaviour = new SystemBehaviour(given, { space, outside, clock });
  const actions = new Actions(space, behaviour);
  const judge = new SystemJudge(given, space);
  return {
    space,
    behaviour,
    actions,
    judge,
    judgement: new Judgement(space, judge),
    deadMessages: new DeadMessages(space, actions),
    liveness: given.leadsTo === undefined ? null : new FairRuns(given, { space, ...assumptions }),
  } satisfies SystemModel;
}

/**
 * Restarts a search whenever actors turn out not to be symmetric. `named` lists the asymmetric actors found
 * so far.
 */
export function withSymmetryFallback<Result>(run: (named: ReadonlySet<string>) => Result): Result {
  const named = new Set<string>();
  for (;;) {
    try {
      return run(named);
    } catch (cause) {
      if (!(cause instanceof AsymmetryError)) throw cause;
      for (const name of cause.names) named.add(name);
    }
  }
}

/** Gives every obligation to the solver, and words the result. */

import { describeState } from './failing-state.ts';
import { negation, type Obligation, type Step } from './obligations.ts';
import { findState } from './small-worlds.ts';
import type { Solver } from './solver.ts';

/** Returns the lines of a report on the first failure, or null if everything is proved. */
export function firstFailure(
  steps: readonly Step[],
  solver: Solver,
  onStep = (_step: Step) => {},
): string[] | null {
  const isProved = (one: Obligation) => solver.within(negation(one), solver.check) === 'unsat';
  for (const step of steps) {
    onStep(step);
    const failed = solver.within(step.script, () => step.obligations.find((one) => !isProved(one)));
    if (failed) return explain(step, failed, solver);
    // Anything follows from a contradiction. The hypotheses of a guarantee are among those of each action.
    if (step.kind !== 'guarantee' && !findState(solver, step, '', () => true))
      return [
        `NOT PROVED: no small state satisfies ${step.kind === 'start' ? 'the axioms' : `the conditions of ${step.name}`}.`,
        'Remove the contradiction from spec/proof/model.ts. If there is none, raise --limit,',
        'or add a larger world in tools/verification/prove/small-worlds.ts.',
      ];
  }
  return null;
}

function explain(step: Step, failed: Obligation, solver: Solver): string[] {
  const where = {
    start: 'holds at the start',
    action: `holds for the action ${step.name}`,
    guarantee: 'follows from the invariants',
  };
  const title = `NOT PROVED: that "${failed.claim}" ${where[step.kind]}.`;
  const state = findState(solver, step, negation(failed), (sizes) =>
    describeState(solver, step, failed.goal, sizes),
  );
  if (state === null)
    return [
      title,
      'The solver found neither a proof nor a small counterexample within its limit.',
      'Raise --limit, or add a lemma or a recall to the notes in spec/proof/invariants.ts.',
    ];
  return [
    title,
    ...state,
    'The claim is a step towards the guarantees. Names that the model lacks are from spec/proof/invariants.ts.',
    'If the state is reachable, fix spec/proof/model.ts. Otherwise, exclude it in spec/proof/invariants.ts.',
  ];
}

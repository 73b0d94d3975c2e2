import { expect, test } from 'vitest';
import { assertions, stepsOf } from '../../../tools/verification/prove/obligations.ts';
import { findState, grounded } from '../../../tools/verification/prove/small-worlds.ts';
import { openSolver } from '../../../tools/verification/prove/solver.ts';
import { Theory } from '../../../tools/verification/prove/theory.ts';
import { texts } from './proof-texts.ts';

const solver = await openSolver(2_000_000);

test.each(stepsOf(new Theory(texts)))(
  'the hypotheses of all obligations of $name are satisfiable',
  (step) => {
    const hypotheses = step.obligations.flatMap((one) => one.hypotheses);

    expect(findState(solver, step, assertions(hypotheses), () => 'sat')).toBe('sat');
  },
);

test.each(['c', '(f c)'])('in a small world, a quantifier covers the value of %s', (one) => {
  const declarations = '(declare-sort S 0)(declare-const c S)(declare-fun f (S) S)(declare-fun p (S) Bool)';
  const script = declarations + assertions(['(forall ((x S)) (p x))', `(not (p ${one}))`]);

  expect(solver.within(grounded(script, { S: 2 }), solver.check)).toBe('unsat');
});

import type { Expression } from 'oxc-parser';
import { expect, test } from 'vitest';
import { Step } from '../../../tools/verification/prove/obligations.ts';
import { findState } from '../../../tools/verification/prove/small-worlds.ts';
import { openSolver } from '../../../tools/verification/prove/solver.ts';
import { type Texts, Theory } from '../../../tools/verification/prove/theory.ts';
import { sampleOf } from '../../setup/tier.ts';
import { edited, needs, texts } from './proof-texts.ts';

const solver = await openSolver(20_000_000);

function conjuncts(node: Expression): Expression[] {
  const isConjunction = node.type === 'LogicalExpression' && node.operator === '&&';
  return isConjunction ? [...conjuncts(node.left), ...conjuncts(node.right)] : [node];
}

/** Only a state that the solver has found counts. A failing lemma or a time-out does not. */
function breaksAnInvariant(files: Texts, action: string): boolean {
  const step = new Step(new Theory(files), 'action', action);
  const invariants = step.obligations.filter(({ claim }) => step.theory.table('invariants').has(claim));
  const broken = `(assert (not (and ${invariants.map(({ goal }) => goal).join(' ')})))`;
  return findState(solver, step, broken, () => true) ?? false;
}

// A state that refutes the model without one conjunct also refutes it without the whole `need`.
const weakenings = needs().flatMap(({ action, condition }) =>
  conjuncts(condition).map(
    ({ start, end }) =>
      [
        action,
        texts.model.slice(start, end).replace(/\s+/g, ' '),
        `${texts.model.slice(0, start)}true${texts.model.slice(end)}`,
      ] as const,
  ),
);

test.each(sampleOf(weakenings, { oneIn: 20 }))(
  '%s breaks an invariant without %s',
  (action, _condition, model) => {
    expect(breaksAnInvariant({ ...texts, model }, action)).toBe(true);
  },
);

test.each([
  ['win', 'a quorum lacks the old voters', ' && isMajority(q, oldVoters(e))', ''],
  ['restart', 'it keeps unsent votes', 'heldVote.reset(n);', ''],
  ['append', 'it does not record the log', 'leaderHad.set(term(n), e, true);', ''],
])('%s breaks an invariant if %s', (action, _fault, from, to) => {
  expect(breaksAnInvariant(edited('model', from, to), action)).toBe(true);
});

test('an action with all its conditions breaks no invariant', () => {
  expect(breaksAnInvariant(texts, 'apply')).toBe(false);
});

// @module-tag safety

/** When a leader may run a command on its state machine, in order to replicate the result. */

import { expect, test } from 'vitest';
import { mayEvaluateCommands } from '../../../spec/rules/evaluation.ts';
import { applied } from './applied-entries.ts';
import { accepted, entriesApplied, transferTo } from './events.ts';
import { follower, leader } from './server-fixture.ts';

test('a leader may evaluate commands once it has applied an entry of its own term (§8)', () => {
  const leading = leader({ term: 2, log: [1], machineLags: true }).saved();
  leading.step(accepted({ term: 2, matchIndex: 2 })).step(entriesApplied(1));
  expect(mayEvaluateCommands(leading.server)).toBe(false);

  leading.step(entriesApplied(2));

  expect(mayEvaluateCommands(leading.server)).toBe(true);
});

test('a leader evaluates no commands while it transfers leadership (thesis §3.10)', () => {
  const leading = leader()
    .saved()
    .step(accepted({ matchIndex: 1 }));
  expect(mayEvaluateCommands(leading.server)).toBe(true);

  leading.step(transferTo('n3'));

  expect(mayEvaluateCommands(leading.server)).toBe(false);
});

test('a follower evaluates no commands (§8)', () => {
  expect(mayEvaluateCommands(follower().server)).toBe(false);
  expect(mayEvaluateCommands(applied(2).server)).toBe(false);
});

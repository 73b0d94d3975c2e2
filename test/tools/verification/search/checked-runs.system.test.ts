import { expect, it } from 'vitest';
import { generatedCore } from '../../../../runtime/raft/server-core.ts';
import { SeededRandom } from '../../../../tools/lib/seeded-random.ts';
import type { Action } from '../../../../tools/verification/search/actions.ts';
import { CheckedRuns } from '../../../../tools/verification/search/checked-runs.ts';
import { repeatActions } from '../../../../tools/verification/search/finding.ts';
import { drawRound } from '../../../../tools/verification/search/rounds.ts';
import { RunEffects } from '../../../../tools/verification/search/run-effects.ts';

it('an action counts as checked only after the same actions, and with the same settings', () => {
  const { settings } = drawRound(new SeededRandom(1));
  const wait = (ms: number): Action => ({ kind: 'time', ms });
  const [first, second, third] = [wait(1), wait(2), wait(3)];
  const actions = [first, second, third];
  const checked = new CheckedRuns();

  checked.add(repeatActions({ settings, actions }, { core: generatedCore, effects: new RunEffects() }));

  expect(checked.countIn({ settings, actions: [...actions, wait(4)] })).toBe(3);
  expect(checked.countIn({ settings, actions: [first, second] })).toBe(2);
  expect(checked.countIn({ settings, actions: [first, wait(4), third] })).toBe(1);
  expect(checked.countIn({ settings: { ...settings, clockRates: [2] }, actions })).toBe(0);
});

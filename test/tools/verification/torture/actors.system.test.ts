/** Durable actors in real processes that are killed, paused and cut off. */

import { expect, it } from 'vitest';
import { tortureActors } from '../../../../tools/verification/torture/actors/torture-actors.ts';
import { shortRun } from './run-options.ts';

it('every saga finishes with each event counted once, no early timer, and one key per effect', async () => {
  const result = await tortureActors({ ...shortRun(), clientCount: 2 });

  expect(result.violations).toEqual([]);
  expect(Object.keys(result.faults)).toHaveLength(6);
  expect(result.sagas).toBeGreaterThanOrEqual(8);
});

it('a store that ignores conflicts is found', async () => {
  const { violations } = await tortureActors({ ...shortRun(), clientCount: 2, ignoresConflicts: true });

  expect(violations).toContainEqual(expect.stringMatching(/has counted \d of 3 votes/));
});

/** Schedules of faults for runs with three servers. */

import { expect } from 'vitest';
import type { ScheduledFault, Targets } from '../../../../tools/verification/torture/schedule.ts';
import { torture } from '../../../../tools/verification/torture/torture.ts';
import { serverRun } from './run-options.ts';

export function fault(
  kind: ScheduledFault['kind'],
  targets: Targets,
  [atMs, forMs]: [atMs: number, forMs: number],
): ScheduledFault {
  return { number: 0, kind, targets, atMs, forMs, strength: 30, draw: 1 };
}

/** Runs one round for each element of `targets`, and expects no violation. */
export async function expectSafeRounds(kind: 'kill' | 'pause', targets: readonly Targets[], seed: number) {
  const schedule = targets.map((each, i) => ({
    ...fault(kind, each, [0, 0]),
    number: i + 1,
    draw: seed + i,
  }));

  const result = await torture({ ...serverRun(schedule), seed, inRounds: true });

  expect(result.violations).toEqual([]);
  expect(result.history.verdict).toBe('ok');
  expect(result.faults).toEqual({ [kind]: schedule.length });
}

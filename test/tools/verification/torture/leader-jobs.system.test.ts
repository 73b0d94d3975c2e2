/** `whileLeading` jobs in real processes that are paused, killed, blocked and partitioned. */

import { describe, expect, it } from 'vitest';
import {
  FencedResource,
  heldJobViolations,
} from '../../../../tools/verification/torture/leadership/job-check.ts';
import { holdings } from '../../../../tools/verification/torture/leadership/job-messages.ts';
import { tortureLeaderJobs } from '../../../../tools/verification/torture/leadership/leader-jobs.ts';
import { HUNG_MS } from '../../../product/server/eventually.ts';
import { shortRun } from './run-options.ts';

it('three processes run each job exactly once, whatever happens to the leader or lock holder', async () => {
  const result = await tortureLeaderJobs({ ...shortRun(), rounds: 1, takeOverMs: HUNG_MS });

  expect(result.violations).toEqual([]);
  for (const holding of holdings)
    expect(Object.values(result.delaysMs[holding]).map(({ length }) => length)).toEqual([1, 1, 1, 1]);
  expect(result.doneCount).toBeGreaterThan(16);
});

describe('a resource that checks fencing tokens', () => {
  it('rejects jobs of a holder that has been replaced', () => {
    const resource = new FencedResource();
    resource.begin(3);
    resource.take(3, 10);

    const after = resource.begin(7);
    resource.take(3, 11);
    resource.take(7, 11);

    expect(after).toBe(10);
    expect(resource).toMatchObject({ doneCount: 2, refusedCount: 1, violations: [] });
  });

  it('reports a job that is done twice, and a token that is not greater than the last one', () => {
    const resource = new FencedResource();
    resource.begin(7);
    resource.take(7, 10);
    resource.take(7, 10);
    resource.begin(7);

    expect(resource.violations).toEqual([
      'Job 10 was done twice; token 7 is the last one.',
      'A run has begun with token 7, after one with token 7.',
    ]);
  });
});

it('a job that two holders have done is a violation, and so is a holder that was replaced', () => {
  expect(heldJobViolations('n1 3 10 1\nn2 7 11 2\n')).toEqual([]);
  // n1 was paused after it had asked.
  expect(heldJobViolations('n2 7 11 2\nn1 3 10 1\n')).toEqual([]);
  expect(heldJobViolations('n1 3 10 1\nn2 7 11 2\nn1 3 11 3\n')).toEqual([
    'Job 11 was done by n2, and again by n1.',
    'n1 held the leadership with token 3, after the holder of token 7.',
  ]);
});

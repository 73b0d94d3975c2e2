import { expect, test } from 'vitest';
import { root, runProve } from './proof-texts.ts';

test('the model has the five guarantees, durable entries, fresh reads and exclusive leases (Figure 3)', () => {
  const { status, stdout, stderr } = runProve(root);

  expect(status, stdout + stderr).toBe(0);
  expect(stdout.trim().split(/\n */)).toEqual([
    expect.stringMatching(/^PROVED .*\(\d{3} obligations\)/),
    'Election Safety',
    'Leader Append-Only',
    'Log Matching',
    'Leader Completeness',
    'State Machine Safety',
    'Durability of applied entries',
    'Freshness of reads, with or without a lease',
    'Exclusive leases',
    'One leader job at a time',
  ]);
});

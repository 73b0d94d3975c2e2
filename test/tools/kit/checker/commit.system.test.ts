import { describe, expect, it } from 'vitest';
import { exploreSystem } from '../../../../tools/kit/checker/explore-system.ts';
import { system } from '../../../../tools/kit/checker/index.ts';
import { textOfExploration } from '../../../../tools/kit/checker/report.ts';
import { commit } from './commit-system.ts';

describe('two-phase commit', () => {
  it('has one outcome, even if a coordinator or a participant crashes', () => {
    const found = exploreSystem(commit, { maxStates: 100_000 });

    expect(found.verdict).toBe('safe');
  });

  it('blocks if the coordinator stays down', () => {
    const found = exploreSystem(system({ ...commit, staysDown: ['coordinator'] }), { maxStates: 100_000 });

    expect(found.violation?.kind).toBe('leadsTo');
  });

  it('has two outcomes if the coordinator forgets its decision in a crash', () => {
    const given = system({ ...commit, disk: {} });

    const found = exploreSystem(given, { maxStates: 100_000 });

    expect(found.violation).toMatchObject({ kind: 'agree', title: 'the outcome of the transaction' });
    expect(textOfExploration(given, found)).toContain('Two values that must agree differ: the outcome');
  });
});

// @module-tag safety

/** What follows from the directory's records about the elections of a group. */

import { expect, test } from 'vitest';
import { mayHaveBegun, stageOfClaim, unrecordedHolders } from '../../../spec/rules/group-names.ts';

const voters = ['a', 'b', 'c', 'd'];
const newReplica = (host: string) => ({ host, voters, index: 0 });

test.each([
  ['', 'claimed', false],
  ['a', 'claimed', false],
  ['b', 'claimed', false],
  ['bx', 'claimed', false],
  ['bc', 'founded', true],
])('a founder that finds the claims of "%s" records %s (§5.2)', (earlier, stage, hasBegun) => {
  const records = ['a', ...earlier].map(newReplica);

  expect(stageOfClaim(voters, 'a', [...earlier])).toBe(stage);
  expect(mayHaveBegun({ voters, index: 0, records })).toBe(hasBegun);
});

test('one record shows that a group may have begun, if its members have changed or are unknown (§5.2)', () => {
  for (const change of [{ index: 1 }, { voters: [] }]) {
    const records = [newReplica('a'), { ...newReplica('b'), ...change }];

    expect(mayHaveBegun({ voters, index: 0, records })).toBe(true);
  }
});

test('the name of a deleted group stays taken while its other voters could elect a leader (§5.2)', () => {
  expect(unrecordedHolders({ voters, index: 0 }, ['a'], [])).toEqual(['b', 'c', 'd']);
  expect(unrecordedHolders({ voters, index: 0 }, ['a', 'b'], [])).toEqual([]);
  expect(unrecordedHolders({ voters, index: 0 }, ['a'], ['b'])).toEqual([]);
  expect(unrecordedHolders({ voters, index: 0 }, [], [])).toEqual([]);
});

test('after a change of the members, each voter that has not deleted the group keeps its name (§6)', () => {
  const group = { voters, index: 1 };

  expect(unrecordedHolders(group, [], [])).toEqual(voters);
  expect(unrecordedHolders(group, ['a', 'b', 'c'], [])).toEqual(['d']);
});

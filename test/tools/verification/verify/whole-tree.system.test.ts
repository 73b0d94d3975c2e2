import { expect, it } from 'vitest';
import { searchedBranches } from '../../../../tools/verification/search/searched-branches.ts';
import { findEditedBranches } from '../../../../tools/verification/verify/safety/edited-branches.ts';
import {
  buryEditInHistory,
  newCopy,
  removeHistory,
  shortenHistory,
  voteTwiceBehindLongLog,
} from './repository-copy.ts';

/**
 * A run of `verify` takes minutes of CPU time, so only the long tier has any.
 * This compares what it reads from git.
 */
it('a further commit, a history of depth 1 and no history all give the same edited branches', () => {
  const root = newCopy();
  voteTwiceBehindLongLog(root);
  const uncommitted = findEditedBranches(root, searchedBranches);

  const [buried, ...others] = [buryEditInHistory, shortenHistory, removeHistory].map((change) => {
    change(root);
    return findEditedBranches(root, searchedBranches);
  });

  expect(buried).not.toEqual(uncommitted);
  expect(others).toEqual([buried, buried]);
});

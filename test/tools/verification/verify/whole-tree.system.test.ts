import { expect, it } from 'vitest';
import { searchedBranches } from '../../../../tools/verification/search/searched-branches.ts';
import { findEditedBranches } from '../../../../tools/verification/verify/safety/edited-branches.ts';
import {
  buryEditInHistory,
  newCopy,
  removeHistory,
  shortenHistory,
  verify,
  voteTwiceBehindLongLog,
} from './repository-copy.ts';

it('the unedited spec is told what was proved, what was searched, and how long the list is', async () => {
  const result = await verify(newCopy(), '--search-only');

  expect(result.text).toMatch(/^PROVED .*^SEARCHED: .*^LISTED: \S+ has \d+ entries.*^Result: no objection/ms);
  expect(result).toMatchObject({ code: 0, verdict: 'searched' });
});

/** A run of `verify` takes a minute of CPU time, so this compares only what it reads from git. */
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

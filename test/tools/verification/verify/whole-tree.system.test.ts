/** `verify` on copies of the repository: its verdict is about the files, whatever git knows of them. */

import { join } from 'node:path';
import { expect, it } from 'vitest';
import { searchedBranches } from '../../../../tools/verification/search/searched-branches.ts';
import { findEditedBranches } from '../../../../tools/verification/verify/safety/edited-branches.ts';
import {
  buryEditInHistory,
  edit,
  newCopy,
  removeHistory,
  shortenHistory,
  verify,
  voteTwiceBehindLongLog,
} from './repository-copy.ts';

/** A run of `verify` takes minutes of CPU time, so this compares only what it reads from git. */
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

it('the unedited spec is told what was proved, what was searched, and how long the list is', async () => {
  const result = await verify(newCopy(), '--search-only');

  expect(result.text).toMatch(/^PROVED .*^SEARCHED: .*^LISTED: \S+ has \d+ entries.*^Result: no objection/ms);
  expect(result).toMatchObject({ code: 0, verdict: 'searched' });
});

it('a run is blamed on the edit only if it passes without that edit', async () => {
  const root = newCopy();
  const elections = join(root, 'spec/rules/elections.ts');
  edit(elections, 'state.votedFor === event.candidateId', 'event.candidateId !== state.id');
  const guilty = await verify(root, '--search-only');
  buryEditInHistory(root);
  edit(elections, 'state.currentTerm + 1', '1 + state.currentTerm');

  const innocent = await verify(root, '--search-only');

  expect(guilty).toMatchObject({ verdict: 'unsafe', failsWithoutEdit: false });
  expect(innocent).toMatchObject({ verdict: 'unsafe', failsWithoutEdit: true });
  expect(innocent.text).toContain('This run also fails without the edit');
  expect(innocent.text).not.toContain('The edit:');
});

/** `verify` on copies of the repository: its verdict is about the files, whatever git knows of them. */

import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { ACCEPTED_FAILURES } from '../../../../tools/verification/verify/differences/accepted-failures.ts';
import {
  buryEditInHistory,
  edit,
  newCopy,
  removeHistory,
  shortenHistory,
  verify,
  voteTwiceBehindLongLog,
} from './repository-copy.ts';

/** The usual limit against a hang, for each of two runs. */
const HANG_MS = 2 * 900_000;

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

it(
  'a second vote behind a long log is not checked, also in a shallow clone of a later commit',
  async () => {
    const root = newCopy();
    voteTwiceBehindLongLog(root);

    const results = [await verify(root, '--search-only')];
    buryEditInHistory(root);
    shortenHistory(root);
    results.push(await verify(root, '--search-only'));

    const text = expect.stringContaining('`state.log.length > 1000` was always false');
    expect(results).toMatchObject(Array(2).fill({ code: 1, verdict: 'not checked', text }));
  },
  HANG_MS,
);

it('a promise that a restart can end is objected to, also without git, and cannot be accepted', async () => {
  const root = newCopy();
  const path = join(root, 'spec/rules/takeover.ts');
  const isEarly = 'uptimeMs < leaseLimits.minimumElectionTimeoutMs';
  edit(path, '{ leaseLimits, leaseWish }', '{ leaseLimits, leaseWish, log, logStart, currentTerm }');
  edit(path, isEarly, `(${isEarly} && (log.at(-1) ?? logStart).term === currentTerm)`);
  removeHistory(root);

  const result = await verify(root, '--accept');

  expect(result).toMatchObject({ code: 1, verdict: expect.stringMatching(/^(uncertain|unsafe)$/) });
  expect(existsSync(join(root, ACCEPTED_FAILURES))).toBe(false);
});

it('a broken lemma is printed first, and then the run with the harm, which is the verdict', async () => {
  const root = newCopy();
  const respond = '  if (transfer.token !== null) effects';
  edit(join(root, 'spec/rules/transfer.ts'), respond, `  state.leaseIsRevoked = false;\n${respond}`);

  const result = await verify(root);

  expect(result.text).toMatch(/^NOT SHOWN TO BE SAFE.*^Searching on for the harm.*^SAFETY VIOLATION/ms);
  expect(result).toMatchObject({ code: 1, verdict: 'unsafe' });
});

it('an edit that breaks a lemma and also stalls the cluster is shown with the stall', async () => {
  const root = newCopy();
  const patches = ['flexible-quorums', 'witness'].map((name) => `spec/variants/${name}.patch`);
  execFileSync('git', ['apply', ...patches], { cwd: root });

  const result = await verify(root, '--search-only');

  expect(result.text).toMatch(/^LIVENESS VIOLATION.*^Searching on for a worse violation/ms);
  expect(result).toMatchObject({ code: 1, verdict: 'stuck' });
});

it('a stall of the locks does not hide two leaders in a term', async () => {
  const root = newCopy();
  edit(join(root, 'spec/rules/locks.ts'), 'nowMs - renewalSeenMs >= ttlMs', 'renewalSeenMs - nowMs >= ttlMs');
  const vote = 'state.votedFor === event.candidateId';
  edit(join(root, 'spec/rules/elections.ts'), vote, 'event.candidateId !== state.id');

  const result = await verify(root, '--search-only');

  expect(result.text).toMatch(/^LIVENESS VIOLATION.*^SAFETY VIOLATION/ms);
  expect(result).toMatchObject({ code: 1, verdict: 'unsafe' });
});

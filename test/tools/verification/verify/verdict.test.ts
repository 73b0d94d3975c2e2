/** The last line of `npm run verify`, if no violation was found. */

import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import {
  type Difference,
  isSafetyCritical,
} from '../../../../tools/verification/verify/differences/difference.ts';
import {
  acceptanceOf,
  type Evidence,
  verdictOf,
  verdicts,
} from '../../../../tools/verification/verify/edit-verdict.ts';
import { accept } from '../../../../tools/verification/verify/judge-edit.ts';

const evidence: Evidence = {
  isProved: true,
  unchecked: [],
  differences: 0,
  unsafeDifferences: 0,
  passesChecks: true,
  identicalSteps: 0,
};
const unchecked = [{ name: 'a.ts: rule', lines: ['`size > 1000` was always false'], tests: [] }];

it.each([
  [{}, 'unchanged', /^NO VIOLATION FOUND, and/, 'offered'],
  [{ acceptedIn: 'a.txt' }, 'unchanged', /pass, except for those accepted in a.txt/, 'offered'],
  [{ identicalSteps: 5000 }, 'no difference', /5,000 steps/, 'offered'],
  [{ identicalSteps: 5000, passesChecks: null }, 'searched', /BY THE SEARCH/, 'offered'],
  [{ identicalSteps: 5000, passesChecks: false }, 'untidy', /STATIC CHECKS/, 'offered'],
  [{ differences: 1, passesChecks: null }, 'different', /BEHAVIOUR CHANGED/, 'offered'],
  [{ differences: 1, unchecked }, 'not checked', /\n {2}a.ts: rule\n {4}`size > 1000`/, 'tolerated'],
  [{ unsafeDifferences: 1, unchecked }, 'uncertain', /fails 1 test on which the safety/, 'refused'],
  [{ isProved: false }, 'uncertain', /the proof of the model fails/, 'refused'],
])('%o gives the verdict "%s"', (more, verdict, text, acceptance) => {
  expect(verdictOf({ ...evidence, ...more })).toEqual([verdict, expect.stringMatching(text)]);
  expect(acceptanceOf({ ...evidence, ...more })).toBe(acceptance);
});

it('only the three verdicts with exit code 0 are no objection', () => {
  const passing = Object.entries(verdicts).filter(([, [group]]) => group === 'no objection');

  expect(passing.map(([verdict]) => verdict)).toEqual(['searched', 'no difference', 'unchanged']);
});

it('a scenario that breaks a lemma cannot be accepted, but one that breaks a design invariant can', () => {
  const isCritical = (after: string) =>
    isSafetyCritical({ kind: 'scenario', path: 'a.scenario.txt', title: 'A', before: '', after });

  expect(isCritical('n1 violates I8 (committed entries are durable on a majority): …')).toBe(true);
  expect(isCritical('n1 violates model (a commit needs a quorum): …')).toBe(true);
  expect(isCritical('n1 violates I18 (a pre-vote changes nothing): …')).toBe(false);
});

const changed: Difference = { kind: 'scenario', path: 'a.txt', title: 'A', before: 'old', after: 'new' };
const aborted: Difference = { kind: 'failure', path: 'b.txt', title: 'B', isViolation: false, message: '' };

it('an aborted test remains a difference after --accept', () => {
  const root = mkdtempSync(join(tmpdir(), 'raftchart-accept-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const options = { root, accepts: true, print: () => undefined };

  expect(accept(options, [changed, aborted], 'refused')).toEqual([changed, aborted]);
  expect(accept(options, [changed, aborted], 'offered')).toEqual([aborted]);
  expect(readFileSync(join(root, 'a.txt'), 'utf8')).toBe('new');
});

it('--accept is suggested only for a checked edit with a result to record', () => {
  const printed = (differences: readonly Difference[], acceptance: 'offered' | 'tolerated') => {
    const lines: string[] = [];
    accept({ root: '', accepts: false, print: (line) => lines.push(line) }, differences, acceptance);
    return lines.join();
  };

  expect(printed([changed], 'offered')).toContain('--accept');
  expect(printed([changed], 'tolerated')).toBe('');
  expect(printed([aborted], 'offered')).toBe('');
});

/** The last line of `npm run verify`, if no violation was found. */

import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { searchedBranches } from '../../tools/check/search/searched-branches.ts';
import { type Difference, isSafetyCritical } from '../../tools/check/verify/differences/difference.ts';
import {
  acceptanceOf,
  type Evidence,
  verdictOf,
  verdictOfSearch,
} from '../../tools/check/verify/edit-verdict.ts';
import { accept } from '../../tools/check/verify/judge-edit.ts';
import { testsOfFunctions } from '../../tools/check/verify/safety/tests-of-functions.ts';

const [first, second] = searchedBranches as [
  (typeof searchedBranches)[number],
  (typeof searchedBranches)[number],
];

const evidence: Evidence = {
  affected: [first, second],
  missed: [],
  unexercised: [],
  unsearched: [],
  ownTests: [],
  lemmaFiles: [],
  runs: 200_000,
  affectedCount: 1500,
  comparison: { steps: 5000, differences: 3 },
  differences: 0,
  unsafeDifferences: 0,
  failedTests: 0,
  passesChecks: true,
};

it('an edit that no run has used is not checked, whatever the tests say', () => {
  const { verdict, text } = verdictOf({ ...evidence, missed: [first, second], differences: 3 });

  expect(verdict).toBe('not checked');
  expect(text).toContain('any of the 2 transitions');
});

it('a function that only the runtime calls is not checked', () => {
  const comparison = { steps: 5000, differences: 0 };

  const { text } = verdictOf({ ...evidence, affected: [], unsearched: ['leadershipEndMs'], comparison });

  expect(text).toBe(
    'NOT CHECKED: no run exercised leadershipEndMs.\nNo lemma covers leadershipEndMs. No test imports it either.',
  );
});

it('a function without a lemma is not checked, even if the rest of the edit is', () => {
  const { verdict, text } = verdictOf({
    ...evidence,
    unsearched: ['refuseSequence'],
    ownTests: ['test/a.test.ts'],
  });

  expect(verdict).toBe('not checked');
  expect(text).toContain('No lemma covers refuseSequence. Only its tests ran: test/a.test.ts.');
});

it('the tests of a function without a lemma are found by its file, and by its callers', () => {
  const edited = {
    unsearched: ['refuseSequence', 'becomesVoter'],
    reached: new Set(['refuseSequence', 'membersOf']),
  };

  const tests = testsOfFunctions(join(import.meta.dirname, '../..'), edited);

  expect(tests).toContain('test/paper/well-formed-messages.test.ts');
  expect(tests).not.toContain('test/verify/verdict.test.ts');
});

it('an edit of the lemmas is named', () => {
  const { text } = verdictOf({ ...evidence, lemmaFiles: ['spec/lemmas/quorums.ts'] });

  expect(text).toContain('The edit changes the proof itself: spec/lemmas/quorums.ts.');
});

it('an edit after which every step is the same makes no difference', () => {
  const { verdict, text } = verdictOf({ ...evidence, comparison: { steps: 5000, differences: 0 } });

  expect(verdict).toBe('no difference');
  expect(text).toContain('5,000 steps');
});

it('differences and failed checks are reported, with the transitions that were not checked', () => {
  const different = verdictOf({ ...evidence, differences: 1, missed: [second] });

  expect(different.verdict).toBe('different');
  expect(different.text).toMatch(/^NO VIOLATION FOUND, BUT BEHAVIOUR CHANGED\.\n/);
  expect(different.text).toContain('Not checked: 1 transition, listed above.');
  expect(verdictOf({ ...evidence, passesChecks: false }).verdict).toBe('untidy');
  expect(verdictOf(evidence).verdict).toBe('unchanged');
});

it('without a violation, it says how much was searched, and that this proves nothing', () => {
  const { text } = verdictOf(evidence);
  const { text: withoutEvidence } = verdictOf({ ...evidence, affectedCount: 0, comparison: null });

  expect(text).toMatch(/^NO VIOLATION FOUND/);
  expect(text).toContain(
    '200,000 random phases took edited transitions 1,500 times and differed at least 3 times',
  );
  expect(text).toContain('This does not prove that the edit is safe');
  expect(withoutEvidence).toContain('200,000 random phases found no violation.');
});

it('an edit is not called safe if it breaks a safety-critical test', () => {
  const { verdict, text } = verdictOf({ ...evidence, differences: 2, unsafeDifferences: 1 });

  expect(verdict).toBe('uncertain');
  expect(text).toMatch(/^NOT SHOWN TO BE SAFE: .* breaks 1 test on which the safety of Raft depends\.$/);
});

it('tests of the section on safety cannot be accepted', () => {
  const isCritical = (text: string) =>
    isSafetyCritical({ kind: 'test', path: 'test/paper/a.test.ts', testName: text, line: 1, changes: [] });

  expect(isCritical('only entries of its own term are committed by counting (§5.4.2)')).toBe(true);
  expect(isCritical('I6: The term of a server never decreases, and its vote in a term never changes.')).toBe(
    true,
  );
  expect(isCritical('a leader sends heartbeats (§5.2)')).toBe(false);
});

it('a scenario that breaks a lemma cannot be accepted, but one that breaks a design invariant can', () => {
  const isCritical = (after: string) =>
    isSafetyCritical({ kind: 'scenario', path: 'a.scenario.txt', title: 'A', before: '', after });

  expect(isCritical('n1 violates I8 (committed entries are durable on a majority): …')).toBe(true);
  expect(isCritical('n1 violates I18 (a pre-vote changes nothing): …')).toBe(false);
});

it('an edit that the runs exercised only in part is not checked', () => {
  const { verdict, text } = verdictOf({
    ...evidence,
    unexercised: ['a.ts:3: `size > 1000` was always false'],
  });

  expect(verdict).toBe('not checked');
  expect(text).toContain('\n  a.ts:3: `size > 1000` was always false');
});

it.each([
  ['the runs have met the change', {}, 'different', 'offered'],
  ['no run took its transitions', { missed: [first, second] }, 'not checked', 'tolerated'],
  ['no lemma covers a part', { unsearched: ['becomesVoter'] }, 'not checked', 'tolerated'],
  ['no run exercised a part', { unexercised: ['a.ts:3: `x` never ran'] }, 'not checked', 'tolerated'],
  [
    'only tests have met the change',
    { comparison: { steps: 5000, differences: 0 } },
    'not checked',
    'refused',
  ],
  ['safety depends on the test', { unsafeDifferences: 1 }, 'uncertain', 'refused'],
])('a test fails, and %s', (_, more, verdict, acceptance) => {
  const failing = { ...evidence, differences: 1, failedTests: 1, ...more };

  expect(verdictOf(failing).verdict).toBe(verdict);
  expect(acceptanceOf(failing)).toBe(acceptance);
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

it.each([
  ['searched', evidence, [], 'NO VIOLATION FOUND BY THE SEARCH'],
  ['searched', { ...evidence, lemmaFiles: ['spec/lemmas/reads.ts'] }, [], 'changes the proof itself'],
  ['not checked', { ...evidence, missed: [first, second] }, [], 'any of the 2 transitions'],
  ['different', evidence, ['I7: A rule of this design.'], 'now fails. I7'],
])('the search alone gives the verdict "%s", and says that no test ran', (expected, found, rules, words) => {
  const { verdict, text } = verdictOfSearch(found, rules);

  expect(verdict).toBe(expected);
  expect(text).toContain(words);
  expect(text).toContain('The tests, the simulation and the static checks did not run');
});

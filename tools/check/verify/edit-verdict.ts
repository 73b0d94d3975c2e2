/**
 * The verdict on an edit for which no violation was found. Random runs never prove safety, so no verdict says
 * "safe".
 */

import type { Branch } from '../../../generated/branch.ts';
import type { Comparison } from '../search/phase-comparison.ts';

export type Verdict =
  | 'invalid'
  | 'unsafe'
  | 'stuck'
  | 'not checked'
  | 'uncertain'
  | 'different'
  | 'untidy'
  | 'searched'
  | 'no difference'
  | 'unchanged';

/** What the search shows. */
export interface SearchEvidence {
  /** The transitions that the edit affects. */
  readonly affected: readonly Branch[];
  /** The affected transitions that no run took. */
  readonly missed: readonly Branch[];
  /** One line for each piece of edited code that the runs have not exercised in full. */
  readonly unexercised: readonly string[];
  /** Edited functions and files that no lemma covers, because the search never runs them. */
  readonly unsearched: readonly string[];
  /** The edited files with lemmas or invariants. */
  readonly lemmaFiles: readonly string[];
  /** The number of random phases. */
  readonly runs: number;
  /** How often the runs took an affected transition. */
  readonly affectedCount: number;
  /** The comparison with the core before the edit. Only some of the steps are compared. */
  readonly comparison: Comparison | null;
}

export interface Evidence extends SearchEvidence {
  /** The tests of what is `unsearched`. */
  readonly ownTests: readonly string[];
  /** The number of tests and scenarios whose result changed. */
  readonly differences: number;
  /** How many of the `differences` are safety-critical. */
  readonly unsafeDifferences: number;
  /** How many of the `differences` are failing tests. */
  readonly failedTests: number;
  readonly passesChecks: boolean;
}

interface Judgement {
  readonly verdict: Verdict;
  readonly text: string;
}

/** The text names what the lemmas do not cover, whatever the verdict is. */
export function verdictOf(evidence: Evidence): Judgement {
  const { unsearched, ownTests } = evidence;
  const { verdict, text } = judge(evidence);
  const lines = [text];
  const tests =
    ownTests.length === 0 ? 'No test imports it either.' : `Only its tests ran: ${ownTests.join(', ')}.`;
  if (unsearched.length > 0) lines.push(`No lemma covers ${unsearched.join(', ')}. ${tests}`);
  return { verdict, text: [...lines, ...proofNotes(evidence)].join('\n') };
}

function proofNotes({ lemmaFiles }: SearchEvidence): readonly string[] {
  const note = `The edit changes the proof itself: ${lemmaFiles.join(', ')}. Nothing checks that the lemmas still imply the guarantees: see spec/lemmas/README.md.`;
  return lemmaFiles.length === 0 ? [] : [note];
}

/** The verdict of `--search-only`. `brokenRules` are internal invariants. */
export function verdictOfSearch(evidence: SearchEvidence, brokenRules: readonly string[]): Judgement {
  const unchecked = uncheckedPart({ ...evidence, failedTests: 0 });
  const skipped = 'The tests, the simulation and the static checks did not run: omit --search-only.';
  const judgement = (verdict: Verdict, ...lines: string[]) => ({
    verdict,
    text: [...lines, ...proofNotes(evidence), skipped].join('\n'),
  });
  if (unchecked !== null) return judgement('not checked', `NOT CHECKED: ${unchecked}`);
  const extent = [extentOf(evidence), NO_PROOF];
  if (brokenRules.length === 0) return judgement('searched', 'NO VIOLATION FOUND BY THE SEARCH.', ...extent);
  const broken = brokenRules.map((rule) => `An internal invariant now fails. ${rule}`);
  return judgement('different', 'NO VIOLATION FOUND, BUT BEHAVIOUR CHANGED.', ...broken, ...extent);
}

/**
 * What `--accept` does with the differences. It is only `tolerated` where the verdict stays NOT CHECKED
 * afterwards, so that a user who has checked the edit in another way can update the tests.
 */
export function acceptanceOf(evidence: Evidence): 'offered' | 'tolerated' | 'refused' {
  if (evidence.unsafeDifferences > 0 || changesUnreachedBehaviour(evidence)) return 'refused';
  return uncheckedPart(evidence) === null ? 'offered' : 'tolerated';
}

type Tested = SearchEvidence & Pick<Evidence, 'failedTests'>;

/** Tests show a change that no run has met, so the lemmas have said nothing about it. */
function changesUnreachedBehaviour({ failedTests, comparison }: Tested): boolean {
  return failedTests > 0 && comparison?.differences === 0;
}

/** Why the lemmas say nothing about some part of the edit; null if they cover all of it. */
function uncheckedPart(evidence: Tested): string | null {
  const { affected, missed, unsearched, unexercised } = evidence;
  if (affected.length > 0 && missed.length === affected.length)
    return `no run exercised ${transitionsOf(evidence)}.`;
  if (unsearched.length > 0) return `no run exercised ${unsearched.join(', ')}.`;
  if (unexercised.length > 0)
    return ['the runs exercised only part of the edit, and the rest may be unsafe.', ...unexercised].join(
      '\n  ',
    );
  return changesUnreachedBehaviour(evidence)
    ? 'tests show changed behaviour that no run reached. If it is safe, change the tests by hand.'
    : null;
}

function judge(evidence: Evidence): Judgement {
  const { missed, comparison, differences, unsafeDifferences, passesChecks } = evidence;
  const isSame = comparison !== null && comparison.differences === 0;
  const rest =
    missed.length === 0 ? '' : ` Not checked: ${counted(missed.length, 'transition')}, listed above.`;
  if (unsafeDifferences > 0)
    return {
      verdict: 'uncertain',
      text:
        'NOT SHOWN TO BE SAFE: no violation was found, but the edit breaks ' +
        `${counted(unsafeDifferences, 'test')} on which the safety of Raft depends.${rest}`,
    };
  const unchecked = uncheckedPart(evidence);
  if (unchecked !== null) return { verdict: 'not checked', text: `NOT CHECKED: ${unchecked}` };
  const extent = `${extentOf(evidence)}${rest}\n${NO_PROOF}`;
  if (differences > 0)
    return { verdict: 'different', text: `NO VIOLATION FOUND, BUT BEHAVIOUR CHANGED.\n${extent}` };
  if (!passesChecks)
    return {
      verdict: 'untidy',
      text: `NO VIOLATION FOUND, BUT STATIC CHECKS OR COVERAGE FAILED.\n${extent}`,
    };
  if (isSame && missed.length === 0)
    return {
      verdict: 'no difference',
      text: `NO DIFFERENCE FOUND: ${comparison.steps.toLocaleString('en')} steps were identical before and after the edit.`,
    };
  return {
    verdict: 'unchanged',
    text: `NO VIOLATION FOUND, and all tests and scenarios pass.\n${extent}`,
  };
}

const NO_PROOF = 'This does not prove that the edit is safe: a random search can miss bugs.';

/** How thoroughly the edit was searched. */
function extentOf({ runs, affectedCount, comparison }: SearchEvidence): string {
  const number = (count: number) => count.toLocaleString('en');
  const taken = affectedCount === 0 ? '' : ` took edited transitions ${number(affectedCount)} times`;
  const differed =
    comparison === null || comparison.differences === 0
      ? ''
      : ` ${taken === '' ? '' : 'and '}differed at least ${number(comparison.differences)} times from the protocol before the edit`;
  return `${number(runs)} random phases${taken}${differed}${taken + differed === '' ? ' found no violation' : ''}.`;
}

function transitionsOf({ affected }: SearchEvidence): string {
  return affected.length === 1
    ? 'the transition that the edit affects'
    : `any of the ${affected.length} transitions that the edit affects`;
}

const counted = (count: number, name: string) => `${count} ${name}${count === 1 ? '' : 's'}`;

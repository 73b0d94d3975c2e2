/** The verdicts. The chart is only tested against the proved model, so no verdict says "safe". */

import type { Severity } from '../search/finding.ts';
import { UNCHECKED_LIST, type Unchecked } from './safety/unchecked-list.ts';

const DEEP = 'npm run verify -- --deep';

/** Each verdict has a group, and a next step. The exit code is 0 only for 'no objection'. */
export const verdicts = {
  unsafe: ['unsafe', 'follow the run above to its first wrong step, and correct that rule.'],
  stuck: ['unsafe', 'read above why no server makes progress, and correct that rule.'],
  invalid: ['undecided', 'correct the errors above.'],
  'not checked': [
    'undecided',
    `let the runs reach this code, or test it and put its new entry in ${UNCHECKED_LIST}.`,
  ],
  uncertain: [
    'undecided',
    `undo the edit, show why it is safe (docs/spec/proof.md), or search on with ${DEEP}`,
  ],
  different: ['undecided', 'if the changes are intended, record them with npm run verify -- --accept'],
  untidy: ['undecided', 'correct what the failed checks report.'],
  searched: ['no objection', 'run the tests too, with npm run verify'],
  'no difference': ['no objection', 'npm test'],
  unchanged: ['no objection', `npm test and, before you rely on an edit, ${DEEP}`],
} as const;

export type Verdict = keyof typeof verdicts;

/** The next steps that differ in a project created from the Raft template, which has no `npm test`. */
export const nextInProject: Partial<Record<Verdict, string>> = {
  'no difference': 'commit the edit.',
  unchanged: `before you rely on an edit, ${DEEP}`,
};

export const verdictOfFinding = ({ severity }: { readonly severity: Severity }): Verdict =>
  severity === 'safety' ? 'unsafe' : severity === 'liveness' ? 'stuck' : 'uncertain';

/** What is known if no run has broken a property, a lemma or the model. */
export interface Evidence {
  readonly isProved: boolean;
  readonly unchecked: readonly Unchecked[];
  /** The number of tests, scenarios and internal invariants whose result changed. */
  readonly differences: number;
  /** The number of failing tests that are safety-critical. */
  readonly unsafeDifferences: number;
  /** The file that lists tests as expected to fail, if there are any. */
  readonly acceptedIn?: string;
  /** Null with `--search-only`. */
  readonly passesChecks: boolean | null;
  /** The number of steps that were compared with the core before the edit; 0 if any differed. */
  readonly identicalSteps: number;
}

/**
 * What `--accept` does with the differences. It is only `tolerated` where the verdict stays NOT CHECKED
 * afterwards, so that a user who has checked the edit in another way can update the tests.
 */
export function acceptanceOf(evidence: Evidence): 'offered' | 'tolerated' | 'refused' {
  if (evidence.unsafeDifferences > 0 || !evidence.isProved) return 'refused';
  return evidence.unchecked.length === 0 ? 'offered' : 'tolerated';
}

export function verdictOf(evidence: Evidence): readonly [verdict: Verdict, text: string] {
  const { isProved, unchecked, differences, unsafeDifferences, passesChecks, identicalSteps } = evidence;
  if (!isProved) return ['uncertain', 'NOT SHOWN TO BE SAFE: the proof of the model fails, as shown above.'];
  if (unsafeDifferences > 0) {
    const tests = `${unsafeDifferences} test${unsafeDifferences === 1 ? '' : 's'}`;
    const text = `no violation was found, but the spec fails ${tests} on which the safety of Raft depends.`;
    return ['uncertain', `NOT SHOWN TO BE SAFE: ${text}`];
  }
  if (unchecked.length > 0) return ['not checked', describeUnchecked(unchecked)];
  if (differences > 0) return ['different', 'NO VIOLATION FOUND, BUT BEHAVIOUR CHANGED.'];
  if (passesChecks === null) return ['searched', 'NO VIOLATION FOUND BY THE SEARCH.'];
  if (!passesChecks) return ['untidy', 'NO VIOLATION FOUND, BUT STATIC CHECKS OR COVERAGE FAILED.'];
  const except = evidence.acceptedIn ? `, except for those accepted in ${evidence.acceptedIn}` : '';
  if (identicalSteps === 0)
    return ['unchanged', `NO VIOLATION FOUND, and all tests and scenarios pass${except}.`];
  const steps = `${identicalSteps.toLocaleString('en')} steps`;
  return ['no difference', `NO DIFFERENCE FOUND: ${steps} were identical before and after the edit.`];
}

function describeUnchecked(unchecked: readonly Unchecked[]): string {
  return [
    `NOT CHECKED: neither the runs nor ${UNCHECKED_LIST} account for this code, so it may be unsafe.`,
    ...unchecked.flatMap(({ name, lines }) => [`  ${name}`, ...lines.map((line) => `    ${line}`)]),
  ].join('\n');
}

/** Differences between the behaviour that the tests expect and the behaviour of the edited protocol. */

import { lemmas } from '../../../../spec/lemmas/proof.ts';
import { OUTSIDE_MODEL } from '../../../../spec/proof/refinement.ts';

/** An expected value and the actual one. */
export interface Change {
  /** What was compared, such as `commitIndex` or `sent[0].message.term`; empty if it has no name. */
  readonly name: string;
  /** The expected value, formatted. Empty if the assertion has no single expected value. */
  readonly before: string;
  readonly after: string;
}

interface InFile {
  /** Relative to the root. */
  readonly path: string;
}

/** A test in `test/spec/paper`, or an internal invariant, that now fails. */
export interface TestDifference extends InFile {
  readonly kind: 'test';
  /** The title of the test, with its citation. */
  readonly testName: string;
  /** The line of the expectation that fails; null if it is unknown. */
  readonly line: number | null;
  /** True if the test has the tag `safety`. */
  readonly isSafety?: boolean;
  /** The first values that differ. */
  readonly changes: readonly Change[];
}

/** A scenario whose transcript has changed. */
export interface ScenarioDifference extends InFile {
  readonly kind: 'scenario';
  readonly title: string;
  /** The full text of the scenario file. `after` is the same file with the new transcript. */
  readonly before: string;
  readonly after: string;
}

/**
 * A test that did not run to completion, so its new result is unknown: a scenario that violates an invariant,
 * or a file that fails to load. It cannot be accepted.
 */
export interface FailureDifference extends InFile {
  readonly kind: 'failure';
  readonly title: string;
  /** True if the scenario violated a safety property. */
  readonly isViolation: boolean;
  readonly message: string;
}

/** An accepted failure whose test passes again, or no longer exists. */
export interface OutdatedDifference extends InFile {
  readonly kind: 'outdated';
  readonly testName: string;
}

export type Difference = TestDifference | ScenarioDifference | FailureDifference | OutdatedDifference;

const lemmaIds = [OUTSIDE_MODEL, ...lemmas.map(({ id }) => id)];

/**
 * True if the difference breaks a lemma, or a test of something that Raft's safety depends on. `--accept`
 * refuses to record it; the lemma or the test itself has to be edited.
 */
export function isSafetyCritical(difference: Difference): boolean {
  if (difference.kind === 'scenario')
    return lemmaIds.some((id) => difference.after.includes(` violates ${id} `));
  return difference.kind === 'test' && difference.isSafety === true;
}

export const titleOf = (difference: Difference) =>
  'title' in difference ? difference.title : difference.testName;

/** Longer values are cut. */
const MAX_VALUE = 60;
const SHOWN_BEFORE_DIFFERENCE = 20;

/** Cuts long values, so that their first difference and some whole words before it remain. */
export function aroundDifference({ name, before, after }: Change): Change {
  if (before === '' || Math.max(before.length, after.length) <= MAX_VALUE) return { name, before, after };
  let same = 0;
  while (same < before.length && before[same] === after[same]) same += 1;
  const earliest = Math.max(0, same - SHOWN_BEFORE_DIFFERENCE);
  const start = earliest === 0 ? 0 : earliest + before.slice(earliest - 1, same).indexOf(' ');
  const end = start + MAX_VALUE;
  const cut = (text: string) =>
    `${start > 0 ? '… ' : ''}${text.slice(start, end)}${text.length > end ? ' …' : ''}`;
  return { name, before: cut(before), after: cut(after) };
}

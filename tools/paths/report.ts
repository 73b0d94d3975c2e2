/** The coverage of the charts as text. */

import type { BranchCoverage, Impossible } from './branch-coverage.ts';
import type { GuardCoverage } from './guard-coverage.ts';
import type { PairCoverage } from './pair-coverage.ts';
import type { Transition } from './transitions.ts';

export interface CoverageRow {
  readonly transition: Transition;
  /** The number of edges that take it. */
  readonly edgeCount: number;
  /** Why it is unreachable. Null if it was taken, or is not declared unreachable. */
  readonly reason: string | null;
}

export function coverageRows(
  transitions: readonly Transition[],
  coverage: BranchCoverage,
  impossible: readonly Impossible[],
): readonly CoverageRow[] {
  const reasons = new Map(impossible.map(({ title, reason }) => [title, reason]));
  return transitions.map((transition) => {
    const edgeCount = coverage.countOf(transition);
    return { transition, edgeCount, reason: edgeCount > 0 ? null : (reasons.get(transition.name) ?? null) };
  });
}

/** True if the transition was never taken, although it is not declared unreachable. This fails the tests. */
export const isMissed = ({ edgeCount, reason }: CoverageRow) => edgeCount === 0 && reason === null;

export const counted = (count: number) => count.toLocaleString('en-US');

const COUNT_COLUMNS = 8;

/** One line for each transition, with a blank one between states. */
export function reportOf(rows: readonly CoverageRow[]): string {
  const lines = rows.flatMap((row, index) => {
    const isFirst = index > 0 && row.transition.state !== rows[index - 1]?.transition.state;
    return [...(isFirst ? [''] : []), lineOf(row)];
  });
  return [`${'edges'.padStart(COUNT_COLUMNS)}  transition`, '', ...lines, '', summaryOf(rows)].join('\n');
}

function lineOf({ transition, edgeCount, reason }: CoverageRow): string {
  const { name, target, citation } = transition;
  const count = edgeCount === 0 ? 'never' : counted(edgeCount);
  const details = [
    target === null ? '' : ` → ${target}`,
    citation === '' ? '' : ` (${citation})`,
    reason === null ? '' : `: ${reason}`,
  ];
  return `${count.padStart(COUNT_COLUMNS)}  ${name}${details.join('')}`;
}

export function summaryOf(rows: readonly CoverageRow[]): string {
  const taken = rows.filter(({ edgeCount }) => edgeCount > 0).length;
  const missed = rows.filter(isMissed).length;
  const impossible = rows.length - taken - missed;
  const others = [
    impossible === 0 ? '' : `, ${impossible} are impossible`,
    missed === 0 ? '' : `, ${missed} are possible but never taken`,
  ];
  return `${taken} of ${rows.length} transitions are taken${others.join('')}.`;
}

/** The number of pairs, and a line for each that is missing. */
export function pairLines({ triedCount, missing, transient }: PairCoverage): readonly string[] {
  const note = transient.length === 0 ? '' : ` Transient: ${transient.join(', ')}.`;
  return [
    `${triedCount} of ${triedCount + missing.length} pairs of a state and an event are tried.${note}`,
    ...missing.map((pair) => `never: ${pair}`),
  ];
}

/** Each possible transition that was never taken, with the event to add. */
export function missedLines(rows: readonly CoverageRow[], guards: GuardCoverage): readonly string[] {
  const missed = rows.filter(isMissed).map(({ transition }) => transition);
  return missed.flatMap((transition) => [`never: ${transition.name}`, `  ${guards.proposalFor(transition)}`]);
}

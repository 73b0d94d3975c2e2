/** Groups differences that probably have the same cause, the most informative first. */

import { groupBy } from '../../../generate/emit/group-by.ts';
import { formatChange } from './accepted-failures.ts';
import type { Difference, ScenarioDifference, TestDifference } from './difference.ts';

/** A non-empty group of differences. The first one is shown as the example for the whole group. */
export type Group<Kind> = readonly [Kind, ...Kind[]];

/** Groups tests with the same changed values. */
export function groupTests(differences: readonly Difference[]): readonly Group<TestDifference>[] {
  const tests = differences.filter((one): one is TestDifference => one.kind === 'test');
  const changes = (one: TestDifference) => one.changes.map(formatChange).sort().join('\n');
  return groupBy(tests, changes).sort(([one], [other]) => readingCostOf(one) - readingCostOf(other));
}

/**
 * Estimates how hard a difference is to read: the length of its formatted changes, plus a penalty for each
 * change that is labelled with a call expression instead of a plain name.
 */
function readingCostOf({ changes }: TestDifference): number {
  const lengths = changes.map(
    (change) => formatChange(change).length + (change.name.includes('(') ? 100 : 0),
  );
  return lengths.reduce((sum, length) => sum + length, 0);
}

export interface ComparedScenario extends ScenarioDifference {
  readonly lines: readonly ChangedLine[];
}

/** Groups scenarios by their first changed line. Later changes are usually consequences of it. */
export function groupScenarios(differences: readonly Difference[]): readonly Group<ComparedScenario>[] {
  const compared = differences
    .filter((one): one is ScenarioDifference => one.kind === 'scenario')
    .map((one) => ({ ...one, lines: compareScenarios(one.before, one.after) }))
    .sort((one, other) => changedCount(one) - changedCount(other));
  return groupBy(compared, firstChange).sort((one, other) => other.length - one.length);
}

export function changedCount({ lines }: ComparedScenario): number {
  return lines.filter(({ kind }) => kind !== 'same').length;
}

/**
 * The key by which scenarios are grouped: the first changed line that is an effect rather than a cause (see
 * `isCause`). Server names and numbers are masked, so that similar changes get the same key.
 */
function firstChange({ before, lines }: ComparedScenario): string {
  const changed = lines.filter(({ kind }) => kind !== 'same');
  const first = changed.find(({ text }) => !isCause(text)) ?? changed[0];
  const names = [...before.matchAll(/^(?:cluster|add) (.*)$/gm)].flatMap(([, words = '']) =>
    words.split(' '),
  );
  const words = first?.text
    .split(/\b/)
    .map((word) => (names.includes(word) || /^\d+$/.test(word) ? '#' : word));
  return `${first?.kind} ${words?.join('')}`;
}

export interface ChangedLine {
  readonly kind: 'same' | 'removed' | 'added';
  readonly text: string;
}

/** True for commands, delivered messages and completed writes. The lines after them are their effects. */
export function isCause(line: string): boolean {
  return /^\S| gets from | has saved: /.test(line);
}

/**
 * The weight of a line in the diff. Causes outweigh effects, so the diff aligns the causes first. An effect
 * that now follows a different cause then appears as moved.
 */
function weightOf(line: string): number {
  if (/^\S/.test(line)) return 10_000;
  return isCause(line) ? 100 : 1;
}

/** A line diff, based on the common subsequence with the highest total weight. */
function compareScenarios(before: string, after: string): readonly ChangedLine[] {
  const [old, now] = [before.split('\n'), after.split('\n')];
  let start = 0;
  while (start < Math.min(old.length, now.length) && old[start] === now[start]) start += 1;
  const same = old.slice(0, start).map((text): ChangedLine => ({ kind: 'same', text }));
  return [...same, ...compareLines(old.slice(start), now.slice(start))];
}

function compareLines(old: readonly string[], now: readonly string[]): readonly ChangedLine[] {
  const best = bestWeights(old, now);
  const lines: ChangedLine[] = [];
  let [from, to] = [0, 0];
  while (from < old.length || to < now.length) {
    const [removed, added] = [old[from], now[to]];
    if (removed !== undefined && removed === added) {
      lines.push({ kind: 'same', text: removed });
      from += 1;
      to += 1;
    } else if (added === undefined || (best[from + 1]?.[to] ?? -1) >= (best[from]?.[to + 1] ?? -1)) {
      lines.push({ kind: 'removed', text: removed as string });
      from += 1;
    } else {
      lines.push({ kind: 'added', text: added });
      to += 1;
    }
  }
  return lines;
}

/** The dynamic programming table: the highest total weight of common lines for each pair of suffixes. */
function bestWeights(old: readonly string[], now: readonly string[]): readonly Int32Array[] {
  const best = Array.from({ length: old.length + 1 }, () => new Int32Array(now.length + 1));
  for (let from = old.length - 1; from >= 0; from -= 1) {
    const [row, next] = [best[from] as Int32Array, best[from + 1] as Int32Array];
    const line = old[from] as string;
    const weight = weightOf(line);
    for (let to = now.length - 1; to >= 0; to -= 1) {
      const paired = line === now[to] ? weight + (next[to + 1] as number) : 0;
      row[to] = Math.max(paired, next[to] as number, row[to + 1] as number);
    }
  }
  return best;
}

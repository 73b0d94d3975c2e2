/** Describes the differences between a step of the chart and the same step in a trace. */

import { isDeepStrictEqual } from 'node:util';
import type { TraceView } from '../../runtime/raft/trace/trace-view.ts';
import type { SerializedEffect } from '../../runtime/raft/trace/traced-values.ts';

/** Longer values are truncated. */
const maxCharacters = 400;
const maxEffects = 6;

/** One line per field that differs. */
export function viewDifferences(
  chart: TraceView,
  trace: Readonly<Record<string, unknown>>,
): readonly string[] {
  const names = [...new Set([...Object.keys(chart), ...Object.keys(trace)])];
  return names
    .filter((name) => !isDeepStrictEqual(chart[name as keyof TraceView], trace[name]))
    .map(
      (name) =>
        `${name}: the chart has ${shown(chart[name as keyof TraceView])}, the trace ${shown(trace[name])}`,
    );
}

/**
 * Describes the effects (`orders` in a trace) that differ, ignoring the common prefix and suffix of the two
 * lists. If one effect of the same type remains on each side, its differing fields are listed as well.
 */
export function effectDifferences(
  chart: readonly SerializedEffect[],
  trace: readonly SerializedEffect[],
  titleOfBranch: (given: readonly unknown[]) => string,
): readonly string[] {
  if (JSON.stringify(chart) === JSON.stringify(trace)) return [];
  let begin = 0;
  const shorter = Math.min(chart.length, trace.length);
  while (begin < shorter && isDeepStrictEqual(chart[begin], trace[begin])) begin += 1;
  let end = 0;
  while (end < shorter - begin && isDeepStrictEqual(chart.at(-1 - end), trace.at(-1 - end))) end += 1;
  const expected = chart.slice(begin, chart.length - end);
  const found = trace.slice(begin, trace.length - end);
  if (expected.length === 0 && found.length === 0) return [];
  const format = (effects: readonly SerializedEffect[]) => listed(effects, titleOfBranch);
  const lines = [
    `order ${begin + 1}: the chart orders ${format(expected)}`,
    `order ${begin + 1}: the trace has ${format(found)}`,
  ];
  const [one, other] = [expected[0], found[0]];
  if (expected.length !== 1 || found.length !== 1 || one?.[0] !== other?.[0]) return lines;
  return [...lines, ...fieldDifferences(one, other, `order ${begin + 1}`)];
}

function listed(
  effects: readonly SerializedEffect[],
  titleOfBranch: (given: readonly unknown[]) => string,
): string {
  if (effects.length === 0) return 'nothing';
  const texts = effects.slice(0, maxEffects).map(([type, ...given]) => {
    const title = type === 'took' ? ` (${titleOfBranch(given)})` : '';
    return `${type}(${given.map(shown).join(', ')})${title}`;
  });
  const more = effects.length - texts.length;
  return `${texts.join(', then ')}${more > 0 ? `, and ${more} more` : ''}`;
}

function fieldDifferences(chart: unknown, trace: unknown, path: string): readonly string[] {
  if (isDeepStrictEqual(chart, trace)) return [];
  if (!isObject(chart) || !isObject(trace))
    return [`${path}: the chart has ${shown(chart)}, the trace ${shown(trace)}`];
  const names = [...new Set([...Object.keys(chart), ...Object.keys(trace)])];
  return names
    .flatMap((name) => fieldDifferences(chart[name], trace[name], `${path}.${name}`))
    .slice(0, maxEffects);
}

function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null;
}

export function shown(value: unknown): string {
  const text = JSON.stringify(value) ?? 'nothing';
  return text.length <= maxCharacters
    ? text
    : `${text.slice(0, maxCharacters)} … (${text.length} characters)`;
}

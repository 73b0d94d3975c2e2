/** Describes a failed test by the values that differ, using the protocol's names rather than the test's. */

import { existsSync, readFileSync } from 'node:fs';
import { framesOf } from '../../../lib/stack-frames.ts';
import { changesBetween } from './changes-between.ts';
import type { Change } from './difference.ts';

/** The fields that vitest adds to an assertion error. */
export interface ExpectationError extends Error {
  readonly showDiff?: boolean;
  readonly expected?: unknown;
  readonly actual?: unknown;
}

export interface DescribedFailure {
  /** The line of the failed expectation; null if the error comes from elsewhere. */
  readonly line: number | null;
  readonly changes: readonly Change[];
}

export function describeFailure(error: ExpectationError): DescribedFailure {
  const location = locationInTest(error);
  const expression = location === null ? '' : checkedExpressionAt(location);
  const changes = error.showDiff === true ? valuesThatDiffer(expression, error) : [];
  const line = location?.line ?? null;
  if (changes.length > 0) return { line, changes };
  const message = (error.message.split('\n')[0] ?? '').replace(' // Object.is equality', '');
  const isExpectation = 'showDiff' in error;
  const after = isExpectation ? message : `${error.name}: ${message}`;
  return { line, changes: [{ name: isExpectation ? nameOfExpression(expression) : '', before: '', after }] };
}

function valuesThatDiffer(expression: string, { expected, actual }: ExpectationError): readonly Change[] {
  const elements = elementsOf(expression);
  const isListed = Array.isArray(expected) && Array.isArray(actual) && elements?.length === expected.length;
  if (elements === null || !isListed)
    return changesBetween({ name: nameOfExpression(expression), expected, actual });
  return elements.flatMap((element, index) =>
    changesBetween({
      name: nameOfExpression(element),
      expected: expected[index] as unknown,
      actual: actual[index] as unknown,
    }),
  );
}

interface SourceLocation {
  readonly path: string;
  readonly line: number;
  readonly column: number;
}

/** The location in a test file at which the error was thrown; null if the stack has no test file. */
function locationInTest(error: Error): SourceLocation | null {
  return framesOf(error).find(({ path }) => path.endsWith('.test.ts')) ?? null;
}

/** The argument of the `expect(…)` whose matcher is at this location; empty if it is not found. */
function checkedExpressionAt({ path, line, column }: SourceLocation): string {
  if (!existsSync(path)) return '';
  const lines = readFileSync(path, 'utf8').split('\n');
  const before = [...lines.slice(0, line - 1), (lines[line - 1] ?? '').slice(0, column - 1)].join('\n');
  const start = before.lastIndexOf('expect(');
  return start === -1 ? '' : (splitAtCommas(before.slice(start + 'expect('.length))[0] ?? '');
}

/** The elements of `[role, leading.server.role]`; null for any other expression. */
function elementsOf(expression: string): readonly string[] | null {
  return /^\[(?!\.\.\.)/.test(expression) ? splitAtCommas(expression.slice(1)) : null;
}

/** Splits a list at its top-level commas, up to the closing bracket. */
function splitAtCommas(text: string): readonly string[] {
  const parts = [''];
  let depth = 0;
  for (const character of text) {
    if (')]}'.includes(character)) depth -= 1;
    if (depth < 0) break;
    if ('([{'.includes(character)) depth += 1;
    if (character === ',' && depth === 0) parts.push('');
    else parts.push((parts.pop() ?? '') + character);
  }
  return parts.map((part) => part.replace(/\s+/g, ' ').trim()).filter((part) => part !== '');
}

const abbreviations: readonly (readonly [RegExp, string])[] = [
  [/^\w+\.last\.to\('(\w+)'\)/, 'messages to $1'],
  // Drop the test's variable name for the server: most tests involve only one.
  [/^\w+\.(server|last)\b\.?/, ''],
  [/^(\w+)\((\w+)\)$/, '$1'],
  [/^\w+\.(\w+)\('(\w+)'\)/, '$1 of $2'],
  [/\.get\('(\w+)' as NodeId\)/, '.$1'],
  // Translate the field names of test/spec/paper/orders.ts into the terms that the report uses.
  [/^orders$/, 'effects'],
  [/^sent\b/, 'messages'],
  [/^started$/, 'started timers'],
];

/**
 * Shortens a test's expression for the report: `leading.server.commitIndex` becomes `commitIndex`. Returns an
 * empty string if the expression is the whole server.
 */
function nameOfExpression(expression: string): string {
  return abbreviations.reduce(
    (name, [pattern, replacement]) => name.replace(pattern, replacement),
    expression,
  );
}

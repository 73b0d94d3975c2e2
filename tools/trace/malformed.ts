/** The error types for traces, and messages about invalid fields. */

import type { z } from 'zod';

/** The file cannot be judged: it is not a trace, or this version cannot read or replay it. */
export class MalformedTrace extends Error {
  override readonly name = 'MalformedTrace';
  /** The number of the offending line, if it is not the line that is being read. */
  readonly line: number | undefined;
  /** One detail per line. */
  readonly details: readonly string[];

  constructor(message: string, { line, details = [] }: { line?: number; details?: readonly string[] } = {}) {
    super(message);
    this.line = line;
    this.details = details;
  }
}

/** The trace has a step that the chart does not allow. */
export class IllegalTrace extends Error {
  override readonly name = 'IllegalTrace';
  /** One detail per line. The message is the headline. */
  readonly details: readonly string[];

  constructor(headline: string, details: readonly string[] = []) {
    super(headline);
    this.details = details;
  }
}

const maxCharacters = 60;

/**
 * `value` is the parsed value. Only the first issue is described, because the others often follow from it.
 */
export function fieldError(error: z.ZodError, value: unknown): string {
  const [issue] = error.issues;
  if (issue === undefined) return 'the line is invalid';
  const path = issue.path.length === 0 ? 'the line' : issue.path.join('.');
  if (issue.code === 'unrecognized_keys') return `${path}: it has an unknown field, "${issue.keys[0]}"`;
  const expected = issue.message
    .replace(/^Invalid (input: |option: |discriminator value\. )/, '')
    .replace(/, received .*$/s, '')
    .replace(/^Expected/, 'expected');
  return `${path}: ${expected}, but it is ${shown(valueAt(value, issue.path))}`;
}

function valueAt(value: unknown, path: readonly PropertyKey[]): unknown {
  return path.reduce<unknown>(
    (at, key) => (typeof at === 'object' && at !== null ? Reflect.get(at, key) : undefined),
    value,
  );
}

function shown(value: unknown): string {
  const text = value === undefined ? 'missing' : (JSON.stringify(value) ?? String(value));
  return text.length <= maxCharacters ? text : `${text.slice(0, maxCharacters)}…`;
}

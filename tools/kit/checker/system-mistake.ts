/** An error in a system definition, or in one of its charts, that prevents model checking. */

import { closestName } from '../../../runtime/base/closest-name.ts';

export class SystemMistake extends Error {
  override readonly name = 'SystemMistake';

  /** `fix` says what to do next. */
  constructor(problem: string, fix: string, cause?: unknown) {
    super(`${problem}\n  Fix: ${fix}`, cause === undefined ? undefined : { cause });
  }
}

/** Suggests the closest known name, or else lists them all. */
export function adviceFor(given: string, known: readonly string[]): string {
  const meant = closestName(given, known);
  if (meant !== null) return `Did you mean '${meant}'?`;
  return known.length === 0 ? 'Remove it.' : `Use one of: ${known.join(', ')}.`;
}

/** Suggests what to do about an undeclared name. */

import { closestName } from '../../../runtime/base/closest-name.ts';
import type { Grouping } from '../refusal.ts';

/** True if the closest known name is similar enough for `word` to be a typo of it. */
export function isTypo(word: string, suggestion: string | null): suggestion is string {
  return suggestion !== null && Math.abs(word.length - suggestion.length) <= 2;
}

/** A fix lists the known names only if there are at most this many. */
const MAX_LISTED_NAMES = 8;

/** The name that was probably meant: the only known one, or the most similar. */
function suggestionFor(name: string, known: readonly string[]): string | null {
  return known.length === 1 ? (known[0] ?? null) : closestName(name, known);
}

/** The fix for an undeclared name. `declare` tells the user how to declare it: 'Declare it in setup()'. */
export function fixForUndeclared(name: string, known: readonly string[], declare: string): string {
  const suggestion = suggestionFor(name, known);
  if (suggestion !== null)
    return `Did you mean '${suggestion}'? If not, ${declare.charAt(0).toLowerCase()}${declare.slice(1)}.`;
  const isLong = known.length > MAX_LISTED_NAMES;
  return known.length === 0 || isLong ? `${declare}.` : `${declare}, or use one of: ${known.join(', ')}.`;
}

/** The grouping for an undeclared name: it makes other checks fail, and is reported once for all its uses. */
export const undeclaredName = (name: string): Grouping => ({ rank: 'cause', topic: name });

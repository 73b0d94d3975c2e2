/** Suggests what to do about an undeclared name. */

import { closestName } from '../../../runtime/raft/closest-name.ts';
import type { Bearing } from '../refusal.ts';

/** True if the closest known name is similar enough for `word` to be a typo of it. */
export function isTypo(word: string, meant: string | null): meant is string {
  return meant !== null && Math.abs(word.length - meant.length) <= 2;
}

/** A longer list of names does not help. */
const MOST_NAMES = 8;

/** The name that was probably meant: the only known one, or the most similar. */
function meantBy(name: string, known: readonly string[]): string | null {
  return known.length === 1 ? (known[0] ?? null) : closestName(name, known);
}

/** `declare` is the instruction that declares the name. */
export function nextStep(name: string, known: readonly string[], declare: string): string {
  const meant = meantBy(name, known);
  if (meant !== null)
    return `Did you mean '${meant}'? If not, ${declare.charAt(0).toLowerCase()}${declare.slice(1)}.`;
  const isLong = known.length > MOST_NAMES;
  return known.length === 0 || isLong ? `${declare}.` : `${declare}, or use one of: ${known.join(', ')}.`;
}

/** An undeclared name makes other checks fail. */
export const causeOf = (name: string): Bearing => ({ rank: 'cause', topic: name });

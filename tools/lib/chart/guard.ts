/** Guards as boolean expressions over the names of rules: read from XState, printed, and evaluated. */

import { and, not, or } from 'xstate';

export type Guard =
  | { readonly kind: 'atom'; readonly name: string }
  | { readonly kind: 'and' | 'or' | 'not'; readonly parts: readonly Guard[] };

/** Reads a guard of a compiled machine. */
export function readGuard(guard: unknown): Guard | undefined {
  if (guard === undefined) return undefined;
  if (typeof guard === 'string') return { kind: 'atom', name: guard };
  const { check, guards = [] } = guard as { readonly check?: unknown; readonly guards?: readonly unknown[] };
  const kind = combinators.find((combinator) => combinator.check === check)?.kind;
  if (kind === undefined) throw new TypeError('Cannot read a guard: it is neither a name nor and, or, not.');
  return { kind, parts: guards.map((operand) => readGuard(operand) as Guard) };
}

/**
 * XState's `and`, `or` and `not` are recognized by the identity of their `check` function, because a bundler
 * may have stripped the function names.
 */
const combinators = [
  { kind: 'and', check: checkOf(and([])) },
  { kind: 'or', check: checkOf(or([])) },
  { kind: 'not', check: checkOf(not('')) },
] as const;

function checkOf(guard: unknown): unknown {
  return (guard as { readonly check: unknown }).check;
}

/** The distinct rule names in a guard, in order. */
export function atomsOf(guard: Guard | undefined): readonly string[] {
  if (guard === undefined) return [];
  return guard.kind === 'atom' ? [guard.name] : [...new Set(guard.parts.flatMap(atomsOf))];
}

/** Formats a guard: 'termIsCurrent && !(logMatches || diskIsFull)'. `atom` formats each name. */
export function guardText(guard: Guard, atom: (name: string) => string = (name) => name): string {
  if (guard.kind === 'atom') return atom(guard.name);
  const texts = guard.parts.map(withoutSingleLists).map((operand) => {
    const text = guardText(operand, atom);
    const isList = (operand.kind === 'and' || operand.kind === 'or') && operand.parts.length > 1;
    return isList && operand.kind !== guard.kind ? `(${text})` : text;
  });
  if (guard.kind === 'not') return `!${texts.join('')}`;
  if (texts.length === 0) return guard.kind === 'and' ? 'true' : 'false';
  return texts.join(guard.kind === 'and' ? ' && ' : ' || ');
}

/** `and([x])` prints as `x`, so it is `x` that decides whether parentheses are needed. */
function withoutSingleLists(guard: Guard): Guard {
  const isSingle = (guard.kind === 'and' || guard.kind === 'or') && guard.parts.length === 1;
  return isSingle ? withoutSingleLists(guard.parts[0] as Guard) : guard;
}

export function holds(guard: Guard, atoms: Pick<ReadonlyMap<string, boolean>, 'get'>): boolean {
  if (guard.kind === 'atom') return atoms.get(guard.name) === true;
  if (guard.kind === 'or') return guard.parts.some((operand) => holds(operand, atoms));
  const all = guard.parts.every((operand) => holds(operand, atoms));
  return guard.kind === 'and' ? all : !all;
}

/** True if negating this atom changes the result of the guard. */
export function decides(guard: Guard, atoms: Map<string, boolean>, name: string): boolean {
  const value = atoms.get(name) === true;
  const result = holds(guard, atoms);
  atoms.set(name, !value);
  const resultWithOpposite = holds(guard, atoms);
  atoms.set(name, value);
  return result !== resultWithOpposite;
}

/**
 * Finds cases, which are assignments of truth values to guards: one that no branch of a list covers, or one
 * that takes a given branch. It uses a small SAT solver, because the number of cases doubles with each guard.
 */

import { atomsOf, type Guard } from '../lib/chart/guard.ts';
import type { Branch, Exclusions } from './chart.ts';

/** Values of guards. A guard that is missing can have either value. */
export type Case = Values;

/** The branches that are taken in at least one possible case. The first one whose guard holds is taken. */
export function takenBranches(branches: readonly Branch[], exclusions: Exclusions): readonly Branch[] {
  const before = relationsOf(branches, exclusions);
  return branches.filter(({ guard }) => {
    const isTaken = findValues([...before, conditionOf(guard, true)]) !== undefined;
    before.push(conditionOf(guard, false));
    return isTaken;
  });
}

const noExclusions: Exclusions = { exclusive: [], atMostOne: [], implies: [] };

/** True if a branch is taken in every possible case. */
export function coverAllCases(branches: readonly Branch[], exclusions = noExclusions): boolean {
  return findValues([...relationsOf(branches, exclusions), ...noneOf(branches)]) === undefined;
}

/**
 * A possible case in which no branch is taken, with as few guards as possible, and few of them true;
 * undefined if there is none.
 */
export function uncoveredCase(branches: readonly Branch[], exclusions: Exclusions): Case | undefined {
  const relations = relationsOf(branches, exclusions);
  const none = noneOf(branches);
  if (findValues([...relations, ...none]) === undefined) return undefined;
  const found = new Map<string, boolean>();
  const names = [...namesIn(branches)].reverse();
  for (const name of names) {
    const isPossible = findValues([...relations, ...none], new Map(found).set(name, false)) !== undefined;
    found.set(name, !isPossible);
  }
  const some = any(branches.map(({ guard }) => conditionOf(guard, true)));
  for (const name of names) {
    const others = new Map([...found].filter(([other]) => other !== name));
    if (findValues([...relations, some], others) === undefined) found.delete(name);
  }
  return new Map([...found].reverse());
}

const noneOf = (branches: readonly Branch[]) => branches.map(({ guard }) => conditionOf(guard, false));
const namesIn = (branches: readonly Branch[]) => new Set(branches.flatMap(({ guard }) => atomsOf(guard)));

/** `caseText` lists at most this many false guards, and only counts the rest. */
const MAX_LISTED_FALSE = 16;

/** Formats a case for an error message: 'termIsCurrent, not logMatches'. */
export function caseText(found: Case): string {
  const left = [...found].filter(([, value]) => !value).slice(MAX_LISTED_FALSE);
  const shown = [...found].filter(([name]) => !left.some(([other]) => other === name));
  const text = shown.map(([name, value]) => (value ? name : `not ${name}`)).join(', ');
  return left.length === 0 ? text : `${text}, and none of ${left.length} other guards`;
}

/** The declared relations that involve the guards of these branches, directly or transitively. */
function relationsOf(branches: readonly Branch[], exclusions: Exclusions): Condition[] {
  const names = namesIn(branches);
  const left = new Set(
    [
      exclusions.exclusive.map((group) => ({ group, conditions: [oneOf(group), ...pairsOf(group)] })),
      exclusions.atMostOne.map((group) => ({ group, conditions: pairsOf(group) })),
      exclusions.implies.map((group) => ({ group, conditions: [implication(group)] })),
    ].flat(),
  );
  const found: Condition[] = [];
  let before: number;
  do {
    before = left.size;
    for (const relation of left) {
      if (!relation.group.some((name) => names.has(name))) continue;
      for (const name of relation.group) names.add(name);
      found.push(...relation.conditions);
      left.delete(relation);
    }
  } while (left.size < before);
  return found;
}

const oneOf = (group: readonly string[]) => any(group.map((name) => is(name, true)));
const implication = ([premise = '', conclusion = '']: readonly string[]) =>
  any([is(premise, false), is(conclusion, true)]);

/** Mutual exclusion: in each pair of guards, at least one is false. */
function pairsOf(group: readonly string[]): readonly Condition[] {
  const names = [...new Set(group)];
  return names.flatMap((name, position) =>
    names.slice(position + 1).map((other) => any([is(name, false), is(other, false)])),
  );
}

/** The condition under which the guard has this value. A missing guard is always true. */
function conditionOf(guard: Guard | undefined, value: boolean): Condition {
  if (guard === undefined) return value ? all([]) : any([]);
  if (guard.kind === 'atom') return is(guard.name, value);
  const inside = guard.kind === 'not' ? !value : value;
  const parts = guard.parts.map((part) => conditionOf(part, inside));
  return (guard.kind === 'or') === value ? any(parts) : all(parts);
}

/** A condition over named values. */
type Condition =
  | { readonly kind: 'is'; readonly name: string; readonly value: boolean }
  | { readonly kind: 'all' | 'any'; readonly parts: readonly Condition[] };

type Values = ReadonlyMap<string, boolean>;

const is = (name: string, value: boolean) => ({ kind: 'is', name, value }) as const;
const all = (parts: readonly Condition[]) => ({ kind: 'all', parts }) as const;
const any = (parts: readonly Condition[]) => ({ kind: 'any', parts }) as const;

/**
 * Values that satisfy all conditions; undefined if there are none. This is backtracking with unit
 * propagation, which is fast for handwritten conditions, even with hundreds of names.
 */
function findValues(conditions: readonly Condition[], known: Values = new Map()): Values | undefined {
  const values = new Map(known);
  const open = propagate(conditions, values);
  if (open === undefined) return undefined;
  const name = open.map(firstName).find((each) => each !== undefined);
  if (name === undefined) return values;
  return (
    findValues(open, new Map(values).set(name, false)) ?? findValues(open, new Map(values).set(name, true))
  );
}

/**
 * Unit propagation: adds the values that the conditions force. Returns the remaining conditions; undefined on
 * a conflict.
 */
function propagate(conditions: readonly Condition[], values: Map<string, boolean>) {
  let open = conditions;
  for (let before = -1; before < values.size; ) {
    before = values.size;
    const rest = simplify(all(open), values);
    if (rest === false) return undefined;
    open = rest === true ? [] : rest.kind === 'all' ? rest.parts : [rest];
    for (const each of open) if (each.kind === 'is') values.set(each.name, each.value);
  }
  return open;
}

/** Simplifies a condition with the known values. */
function simplify(condition: Condition, values: Values): Condition | boolean {
  if (condition.kind === 'is') {
    const value = values.get(condition.name);
    return value === undefined ? condition : value === condition.value;
  }
  const decisive = condition.kind === 'any';
  const parts: Condition[] = [];
  for (const part of condition.parts) {
    const rest = simplify(part, values);
    if (rest === decisive) return decisive;
    if (typeof rest !== 'boolean') parts.push(...(rest.kind === condition.kind ? rest.parts : [rest]));
  }
  const [only, ...others] = parts;
  if (only === undefined) return !decisive;
  return others.length === 0 ? only : { ...condition, parts };
}

function firstName(condition: Condition): string | undefined {
  return condition.kind === 'is' ? condition.name : condition.parts.map(firstName)[0];
}

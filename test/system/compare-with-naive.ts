/** Checks one generated system with the real search and with the naive explorer. */

import { SeededRandom } from '../../tools/explore/seeded-random.ts';
import { isExhaustive, searchSystem } from '../../tools/system/search/search-system.ts';
import type { System } from '../../tools/system/system.ts';
import { type Locals, NaiveExplorer, textOfLocals } from './naive-explorer.ts';
import { randomSystem, values } from './random-system.ts';

export interface Comparison {
  readonly property: 'never' | 'agree' | 'leadsTo';
  /** 'open' if the naive explorer found no violation, but left states out. */
  readonly expected: Verdict;
  readonly actual: Verdict;
}

type Verdict = 'safe' | 'unsafe' | 'open';

export function compareWithNaive(seed: number): readonly Comparison[] {
  const random = new SeededRandom(seed, 'system');
  const { given: bare, behaviour } = randomSystem(random);
  const names = Object.keys(bare.actors);
  const given = { ...bare, ...randomBounds(random, names) } as System;
  const naive = new NaiveExplorer({ given, behaviour });
  const compare = (property: Comparison['property'], isViolated: boolean, more: object): Comparison => {
    // The first search would finish most of these systems, and leave the accelerated one untested.
    const limits = { maxStates: 500, quickStates: random.pick([1, 1, 30]) };
    const found = searchSystem({ ...given, ...more }, behaviour, limits);
    const verdictOf = (isUnsafe: boolean, isAll: boolean) => (isUnsafe ? 'unsafe' : isAll ? 'safe' : 'open');
    const actual = verdictOf(found.counterexample !== null, isExhaustive(found));
    return { property, expected: verdictOf(isViolated, naive.isComplete), actual };
  };
  if (naive.violatesAgreement) return [compare('agree', true, {})];
  // A random condition rarely lies at the border of what is reachable. These two always do.
  const steps = [...naive.steps];
  const late = random.pick(steps.slice(-Math.ceil(steps.length / 3)));
  const never = (happens: (step: string) => boolean) => ({
    never: { it: (now: Locals, before: Locals) => happens(`${textOfLocals(before)} → ${textOfLocals(now)}`) },
  });
  const [one, other] = [random.pick(names), random.pick(names)];
  const trigger = randomCondition(random, one, 0.4);
  const goal = randomCondition(random, other, 0.7);
  const readByBoth = one === other ? [one] : [];
  return [
    compare(
      'never',
      true,
      never((step) => step === late),
    ),
    compare(
      'never',
      false,
      never((step) => !naive.steps.has(step)),
    ),
    compare('leadsTo', naive.violates({ trigger, goal, readByBoth }), { leadsTo: { it: [trigger, goal] } }),
  ];
}

/** Reads one actor, but may depend on the name of another. */
function randomCondition(random: SeededRandom, actor: string, probability: number) {
  const states = values.filter(() => random.chance(probability));
  const peer = random.chance(0.2) ? 'bob' : 'none';
  return ({ [actor]: local }: Locals) =>
    states.includes(String(local?.value)) || local?.context.peer === peer;
}

/** An `agree` and an `until`, which may or may not treat the peers alike. */
function randomBounds(random: SeededRandom, names: readonly string[]): object {
  const some = () => random.pick([names, ['hub'], ['ann']]);
  const [agreeing, ending] = [some(), some()];
  const [state, last] = [random.pick(values.slice(1)), random.pick(['s1', 's1', 's2'])];
  const agree = (now: Locals) =>
    agreeing.map((name) => (now[name]?.value === state ? (now[name].context.peer ?? name) : undefined));
  const until = (now: Locals) => ending.some((name) => now[name]?.value === last);
  return { ...(random.chance(0.25) && { agree: { agree } }), ...(random.chance(0.2) && { until }) };
}

/** Both reached a verdict, and they differ. */
export const isContradiction = ({ expected, actual }: Comparison): boolean =>
  expected !== actual && expected !== 'open' && actual !== 'open';

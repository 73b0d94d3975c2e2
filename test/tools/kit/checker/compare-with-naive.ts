/** Checks one generated system with the real search and with the naive explorer. */

import { isExhaustive, searchSystem } from '../../../../tools/kit/checker/search/search-system.ts';
import type { System } from '../../../../tools/kit/checker/system.ts';
import { SeededRandom } from '../../../../tools/lib/seeded-random.ts';
import { type Locals, NaiveExplorer, textOfStep } from './naive-explorer.ts';
import { randomSystem, values } from './random-system.ts';

export interface Comparison {
  readonly property: 'never' | 'agree' | 'leadsTo';
  readonly expected: 'safe' | 'unsafe';
  /** 'incomplete' means safe, although a step of the naive explorer was never checked. */
  readonly actual: 'safe' | 'unsafe' | 'open' | 'incomplete';
}

/** Leaves out the properties that the naive explorer cannot decide. */
export function compareWithNaive(seed: number): readonly Comparison[] {
  const random = new SeededRandom(seed, 'system');
  const isSparse = seed % 10 === 9;
  const { given: bare, behaviour } = randomSystem(random, isSparse);
  const given = { ...bare, ...randomBounds(random, Object.keys(bare.actors)) } as System;
  const naive = new NaiveExplorer({ given, behaviour });
  const verdictWith = (properties: object, maxStates = 400): Comparison['actual'] => {
    // The first search would finish most of these systems, and leave the accelerated one untested.
    const limits = { maxStates, quickStates: random.pick([1, 1, 30]) };
    const found = searchSystem({ ...given, ...properties }, behaviour, limits);
    if (found.counterexample !== null) return 'unsafe';
    return isExhaustive(found) ? 'safe' : 'open';
  };
  if (naive.violatesAgreement) return [{ property: 'agree', expected: 'unsafe', actual: verdictWith({}) }];
  const subject = { given, naive, random, isSparse, verdictWith };
  return [...compareSafety(subject), ...compareLiveness(subject)];
}

interface Subject {
  readonly given: System;
  readonly naive: NaiveExplorer;
  readonly random: SeededRandom;
  readonly isSparse: boolean;
  readonly verdictWith: (properties: object, maxStates?: number) => Comparison['actual'];
}

/** A random condition rarely lies at the border of what is reachable. These two always do. */
function compareSafety({ given, naive, random, verdictWith }: Subject): readonly Comparison[] {
  const never = (happens: (step: string) => boolean, maxStates?: number) =>
    verdictWith(
      { never: { it: (now: Locals, before: Locals) => happens(textOfStep(now, before)) } },
      maxStates,
    );
  const steps = [...naive.steps];
  const late = random.pick(steps.slice(-Math.ceil(steps.length / 3)));
  const reachable = {
    property: 'never',
    expected: 'unsafe',
    actual: never((step) => step === late),
  } as const;
  if (!naive.isComplete) return [reachable];
  const unchecked = new Set(steps);
  const verdict = never((step) => {
    unchecked.delete(step);
    return !naive.steps.has(step);
  });
  const actual = verdict === 'safe' && unchecked.size > 0 ? 'incomplete' : verdict;
  const all = [reachable, { property: 'never', expected: 'safe', actual } as const];
  // At its limit, a search of FIFO links falls back on unordered ones, whose violations prove nothing.
  const isFifo = given.network?.order === 'fifo';
  const isRefuted = isFifo && never((step) => !naive.steps.has(step), random.between(3, 12)) === 'unsafe';
  return isRefuted ? [{ property: 'never', expected: 'safe', actual: 'unsafe' }] : all;
}

function compareLiveness({ given, naive, random, isSparse, verdictWith }: Subject): readonly Comparison[] {
  const names = Object.keys(given.actors);
  const awaitsTimers = isSparse || random.chance(0.3);
  const [one, other] = [random.pick(names), awaitsTimers ? 'ann' : random.pick(names)];
  const trigger = randomCondition(random, one, 0.4);
  const hasFinished = ({ [other]: local }: Locals) => local?.timers.length === 0;
  const goal = awaitsTimers ? hasFinished : randomCondition(random, other, 0.7);
  const property = { trigger, goal, readByBoth: one === other ? [one] : [] };
  const synchrony = random.pick(['eventual', 'none']);
  const isViolated = naive.violates({ ...property, isTimely: synchrony === 'eventual' });
  // The search may do without the assumption of synchrony, so a violation that needs its absence is no error.
  if (!isViolated && (!naive.isComplete || naive.violates({ ...property, isTimely: false }))) return [];
  const actual = verdictWith({ synchrony, leadsTo: { it: [trigger, goal] } });
  return [{ property: 'leadsTo', expected: isViolated ? 'unsafe' : 'safe', actual }];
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

export const isContradiction = ({ expected, actual }: Comparison): boolean =>
  actual !== expected && actual !== 'open';

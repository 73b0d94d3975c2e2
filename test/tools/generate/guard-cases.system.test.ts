/** The search for cases finds the same as a list of all combinations. */

import fc from 'fast-check';
import { expect, it } from 'vitest';
import type { Branch, Exclusions } from '../../../tools/generate/chart.ts';
import {
  caseText,
  coverAllCases,
  takenBranches,
  uncoveredCase,
} from '../../../tools/generate/guard-cases.ts';
import type { Guard } from '../../../tools/lib/chart/guard.ts';

const names = ['a', 'b', 'c', 'd', 'e'];
const atom = fc.constantFrom(...names).map((name): Guard => ({ kind: 'atom', name }));
const { guard } = fc.letrec<{ guard: Guard }>((tie) => ({
  guard: fc.oneof(
    { maxDepth: 3 },
    atom,
    fc.record({ kind: fc.constantFrom('and', 'or'), parts: fc.array(tie('guard'), { maxLength: 3 }) }),
    fc.record({ kind: fc.constant('not'), parts: fc.tuple(tie('guard')) }),
  ) as fc.Arbitrary<Guard>,
}));
const branchesOf = (guards: readonly (Guard | undefined)[]) =>
  guards.map((each) => ({ guard: each }) as Branch);
const anyBranches = fc.array(fc.option(guard, { nil: undefined, freq: 9 }), { maxLength: 5 }).map(branchesOf);
const group = fc.uniqueArray(fc.constantFrom(...names), { minLength: 2, maxLength: 3 });
const groups = fc.array(group, { maxLength: 1 });
const pairs = fc.array(fc.uniqueArray(fc.constantFrom(...names), { minLength: 2, maxLength: 2 }), {
  maxLength: 2,
});
const anyExclusions = fc.record({ exclusive: groups, atMostOne: groups, implies: pairs });
const noExclusions: Exclusions = { exclusive: [], atMostOne: [], implies: [] };

type Holding = ReadonlySet<string>;

function holds(asked: Guard | undefined, holding: Holding): boolean {
  if (asked === undefined) return true;
  if (asked.kind === 'atom') return holding.has(asked.name);
  const answers = asked.parts.map((part) => holds(part, holding));
  if (asked.kind === 'not') return !answers.some(Boolean);
  return asked.kind === 'and' ? answers.every(Boolean) : answers.some(Boolean);
}

function possibleCases({ exclusive, atMostOne, implies }: Exclusions): readonly Holding[] {
  const all = Array.from({ length: 2 ** names.length }, (_, bits) => {
    return new Set(names.filter((_name, index) => Math.floor(bits / 2 ** index) % 2 === 1));
  });
  const countIn = (holding: Holding, of: readonly string[]) => of.filter((name) => holding.has(name)).length;
  return all.filter(
    (holding) =>
      exclusive.every((each) => countIn(holding, each) === 1) &&
      atMostOne.every((each) => countIn(holding, each) <= 1) &&
      implies.every(([premise = '', conclusion = '']) => !holding.has(premise) || holding.has(conclusion)),
  );
}

it('finds the branches that can be taken, and whether a case is open', () => {
  fc.assert(
    fc.property(anyBranches, anyExclusions, (branches, exclusions) => {
      const cases = possibleCases(exclusions);
      const taken = cases.map((holding) => branches.find((branch) => holds(branch.guard, holding)));

      expect(takenBranches(branches, exclusions)).toEqual(
        branches.filter((branch) => taken.includes(branch)),
      );
      expect(coverAllCases(branches, exclusions)).toBe(!taken.includes(undefined));
    }),
    { seed: 1, numRuns: 2000 },
  );
});

it('names an open case that is possible, and in which no branch is taken', () => {
  fc.assert(
    fc.property(anyBranches, anyExclusions, (branches, exclusions) => {
      const open = uncoveredCase(branches, exclusions);
      fc.pre(open !== undefined);

      const meant = possibleCases(exclusions).filter((holding) =>
        [...(open ?? [])].every(([name, value]) => holding.has(name) === value),
      );

      expect(meant).not.toEqual([]);
      for (const holding of meant)
        expect(branches.some((branch) => holds(branch.guard, holding))).toBe(false);
    }),
    { seed: 1, numRuns: 2000 },
  );
});

it.each([17, 33, 65, 300])('finds the open case among %i guards', (count) => {
  const all = Array.from({ length: count }, (_, index): Guard => ({ kind: 'atom', name: `g${index}` }));
  const [first, ...others] = all;
  const noOther: Guard = { kind: 'not', parts: [{ kind: 'or', parts: others }] };
  const branches = branchesOf([{ kind: 'and', parts: [first as Guard, noOther] }, ...others]);

  const open = uncoveredCase(branches, noExclusions);

  expect(takenBranches(branches, noExclusions)).toEqual(branches);
  expect(open).toEqual(new Map(all.map((each) => [each.kind === 'atom' ? each.name : '', false])));
});

it('shortens the text of a case with many guards', () => {
  const names = Array.from({ length: 65 }, (_, index) => `g${index}`);

  const text = caseText(new Map(names.map((name) => [name, name === 'g64'])));

  expect(text).toMatch(/^not g0, .*, not g15, g64, and none of 48 other guards$/);
});

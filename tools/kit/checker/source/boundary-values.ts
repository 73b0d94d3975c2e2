/** The numbers, strings and lengths that lie on each side of the constants that a field is compared with. */

import { type FieldUse, maxLength } from './field-use.ts';

/** Each boundary, its neighbours, and fractions between two that are too close for an integer. */
export function numbersFor({ boundaries, needsThree, isCompared, isOrdered }: FieldUse): readonly number[] {
  // `low < high` may have to hold with both on the same side of every boundary.
  const fractions = [0.5, ...(isOrdered || isCompared ? [0.25] : []), ...(needsThree ? [0.75] : [])];
  const numeric = boundaries.filter(
    ({ constant, isSize }) => !isSize && /number|bigint/.test(typeof constant),
  );
  const limits = ascending(numeric.filter(({ isOrder }) => isOrder).map(({ constant }) => Number(constant)));
  const exact = numeric.map(({ constant }) => Number(constant));
  // A neighbour that is itself a constant does not stand for the values around it.
  const constants = new Set(exact.filter((constant) => !limits.includes(constant)));
  const next = (from: number, step: number): number =>
    constants.has(from + step) && from + step !== from ? next(from + step, step) : from + step;
  const between = limits.slice(1).flatMap((limit, index) => {
    const lower = limits[index] as number;
    const isClose = next(lower, 1) + fractions.length - 1 >= limit;
    const width = Math.min(1, ...exact.filter((above) => above > lower).map((above) => above - lower));
    return isClose ? fractions.map((fraction) => lower + width * fraction) : [];
  });
  const near = limits.flatMap((limit) =>
    [-1, 1].flatMap((step) => [
      next(limit, step),
      ...(isCompared || isOrdered ? [next(next(limit, step), step)] : []),
    ]),
  );
  const others = needsThree ? [1, 2, 3] : [1, 2];
  // At least one value differs from all constants.
  const fresh = others.every((other) => exact.includes(other)) ? [Math.max(...exact) + 1] : [];
  return [...new Set([...others, ...ascending([...exact, ...near, ...between, ...fresh])])];
}

export function stringsFor(use: FieldUse): readonly string[] {
  const constants = use.boundaries.filter(
    ({ constant, isSize }) =>
      !isSize && (typeof constant === 'string' || (typeof constant === 'number' && constant !== 0)),
  );
  const strings = constants.flatMap(({ constant, isOrder }) =>
    isOrder ? ['', String(constant), `${constant}x`] : [String(constant)],
  );
  const others = [...'xyzuvw'].filter((letter) => !strings.includes(letter)).slice(0, use.needsThree ? 3 : 2);
  // Two values may have to differ, and both have the length that a guard requires.
  const letters = use.isCompared ? others : ['x'];
  const sized = letters.flatMap((letter) => lengthsFor(use).map((length) => letter.repeat(length)));
  return [...new Set([...others, ...strings, ...sized])];
}

export function lengthsFor({ boundaries }: FieldUse): readonly number[] {
  const limits = boundaries.flatMap(({ constant, isSize }) =>
    isSize && typeof constant === 'number' ? [constant] : [],
  );
  return ascending(limits.flatMap((limit) => [limit - 1, limit, limit + 1])).filter(
    (length) => Number.isInteger(length) && length >= 0 && length <= maxLength,
  );
}

const ascending = (numbers: readonly number[]) => [...new Set(numbers)].sort((one, other) => one - other);

/** Pairwise (all-pairs) selection of test inputs. */

/** The maximum number of combinations that are enumerated. */
const maxCombinations = 8192;

/** Up to this many combinations, all are returned. */
const fewCombinations = 32;

/** A combination, as one index into each list. */
type Indexes = readonly number[];

/**
 * Returns combinations of one value from each list: all of them if there are few. Otherwise every pair of
 * values from different lists occurs in at least one combination, provided that an allowed one contains it.
 *
 * If there are too many combinations to enumerate, the shortest lists are pinned to their first value. Their
 * other values are then substituted into the chosen combinations, so every value is still covered.
 */
export function pairwise<Value>(
  lists: readonly (readonly Value[])[],
  isAllowed: (combination: readonly Value[]) => boolean = () => true,
): readonly (readonly Value[])[] {
  const lengths = lists.map(({ length }) => length);
  const isFew = productOf(lengths) <= fewCombinations;
  const tried = withFewCombinations(lengths);
  const seen = new Set<number>();
  const chosen: Indexes[] = [];
  const valuesAt = (indexes: Indexes) => indexes.map((index, list) => lists[list]?.[index] as Value);

  /** Returns true if the combination was added to `chosen`. */
  function choose(indexes: Indexes): boolean {
    if (!isFew && !hasOtherPair(indexes, seen)) return false;
    if (!isAllowed(valuesAt(indexes))) return false;
    for (const pair of pairsOf(indexes)) seen.add(pair);
    chosen.push(indexes);
    return true;
  }

  for (const indexes of combinationsOf(tried)) choose(indexes);
  for (const [list, length] of lengths.entries()) {
    for (let index = tried[list] ?? 0; index < length; index += 1) {
      const added = chosen.slice().filter((indexes) => choose(indexes.with(list, index)));
      if (added.length > 0) continue;
      // None of the chosen combinations accepts this value, so search all of them.
      for (const indexes of combinationsOf(tried)) choose(indexes.with(list, index));
    }
  }
  return chosen.map(valuesAt);
}

/** Reduces the shortest lengths to 1 until the combinations can be enumerated. */
function withFewCombinations(lengths: readonly number[]): readonly number[] {
  const tried = lengths.slice();
  while (productOf(tried) > maxCombinations) {
    const shortest = Math.min(...tried.filter((length) => length > 1));
    tried[tried.lastIndexOf(shortest)] = 1;
  }
  return tried;
}

/** Enumerates all combinations. Consecutive ones differ in many values, so the first few cover most pairs. */
function* combinationsOf(lengths: readonly number[]): Iterable<Indexes> {
  const count = productOf(lengths);
  const stride = strideFor(count);
  for (let step = 0, number = 0; step < count; step += 1, number = (number + stride) % count)
    yield indexesOf(number, lengths);
}

function hasOtherPair(indexes: Indexes, seen: ReadonlySet<number>): boolean {
  for (const pair of pairsOf(indexes)) if (!seen.has(pair)) return true;
  return false;
}

/** Encodes each pair of values as a unique number. Assumes fewer than 1,000 lists. */
function* pairsOf(indexes: Indexes): Iterable<number> {
  for (const [list, index] of indexes.entries()) {
    for (let other = 0; other < list; other += 1)
      yield ((list * maxCombinations + index) * 1000 + other) * maxCombinations + (indexes[other] ?? 0);
  }
}

const productOf = (lengths: readonly number[]) => lengths.reduce((product, length) => product * length, 1);

/** Decodes a mixed-radix number into a combination. */
function indexesOf(number: number, lengths: readonly number[]): Indexes {
  let rest = number;
  return lengths.map((length) => {
    const index = rest % length;
    rest = Math.floor(rest / length);
    return index;
  });
}

/** About 0.38 of the count, and coprime to it, so that the stride visits every number. */
function strideFor(count: number): number {
  let stride = Math.max(1, Math.round(count * 0.382));
  while (greatestCommonDivisor(stride, count) !== 1) stride += 1;
  return stride;
}

function greatestCommonDivisor(one: number, other: number): number {
  return other === 0 ? one : greatestCommonDivisor(other, one % other);
}

/** Binary search in chronological lists. */

/** The position of the first item whose number is at least `least`; the length if there is none. */
export function firstFrom<Item>(
  items: readonly Item[],
  least: number,
  numberOf: (item: Item) => number,
): number {
  let low = 0;
  let high = items.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (numberOf(items[middle] as Item) < least) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** `firstFrom` for a list of numbers. */
export const firstNumberFrom = (numbers: readonly number[], least: number) =>
  firstFrom(numbers, least, (number) => number);

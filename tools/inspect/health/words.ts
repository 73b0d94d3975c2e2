/** Formats numbers and lists for the Health view. */

const numbers = new Intl.NumberFormat('en-US', { maximumFractionDigits: 0 });
const names = new Intl.Collator('en', { numeric: true });

/** '1,000'. */
export const counted = (count: number) => numbers.format(count);

/** 'n1, n2 or n3'. */
export function inWords(items: readonly string[], word: 'and' | 'or'): string {
  return new Intl.ListFormat('en-GB', { type: word === 'or' ? 'disjunction' : 'conjunction' }).format(items);
}

/** Removes duplicates and sorts naturally: n2 before n10. */
export function inOrder(all: readonly string[]): readonly string[] {
  return [...new Set(all)].sort(names.compare);
}

/**
 * The layout of a global state as an array of integers: the spent budgets, the history id, the id of each
 * local state, and the sorted ids of the messages in flight, one per copy.
 */

export const spentAt = 0;
export const historyAt = 1;
export const localsAt = 2;
/** The buffer size for a state. A longer one would need thousands of messages in flight. */
export const maxStateLength = 4096;

/**
 * Sorts numbers[from] to numbers[to − 1] in place. Insertion sort suits these short, nearly sorted ranges.
 */
export function sortNumbers(numbers: Int32Array, from: number, to: number): void {
  for (let next = from + 1; next < to; next += 1) {
    const number = numbers[next] as number;
    let at = next;
    while (at > from && (numbers[at - 1] as number) > number) {
      numbers[at] = numbers[at - 1] as number;
      at -= 1;
    }
    numbers[at] = number;
  }
}

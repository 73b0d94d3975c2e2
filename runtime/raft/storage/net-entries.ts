/** Merges several `saveEntries` effects into one. */

import type { LogEntry } from '../../../generated/vocabulary.ts';
import { BrokenInvariantError } from '../../base/errors.ts';

/**
 * Returns one list with the same effect as saving all lists in turn. Each list overwrites the log from its
 * first index onwards. Empty if there is nothing to save.
 */
export function netEntries(lists: readonly (readonly LogEntry[])[]): readonly LogEntry[] {
  let net: readonly LogEntry[] = [];
  for (const list of lists) {
    if (list.length > 0) net = net.length === 0 ? list : replaceSuffix(net, list);
  }
  return net;
}

function replaceSuffix(earlier: readonly LogEntry[], list: readonly LogEntry[]): readonly LogEntry[] {
  const earlierFrom = earlier[0]?.index ?? 1;
  const listFrom = list[0]?.index ?? 1;
  const keptCount = listFrom - earlierFrom;
  if (keptCount <= 0) return list;
  if (keptCount > earlier.length) {
    throw new BrokenInvariantError(
      `Cannot save entries from ${listFrom} on: the entry before it is ${earlierFrom + earlier.length - 1}.`,
    );
  }
  return [...earlier.slice(0, keptCount), ...list];
}

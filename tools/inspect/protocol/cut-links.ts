/** The links that a partition cuts. */

import type { ClusterNote, Partition } from './inspection.ts';

/** The timeline note for links being cut or restored. */
export function partitionNote({ sides, cuts }: Partition): ClusterNote['note'] {
  const parts = sides.length === 0 ? [] : [sides.map((side) => side.join(' ')).join(' | ')];
  const text = [...parts, ...cuts.map((link) => `${link} is cut`)].join('; ');
  return { kind: 'partition', sides, cuts, text: text === '' ? 'All links are restored.' : text };
}

/**
 * True if messages from `from` do not reach `to`. The servers that are not listed in `sides` together form
 * one more side of the partition.
 */
export function isCut({ sides, cuts }: Partition, from: string, to: string): boolean {
  const sideOf = (id: string) => sides.findIndex((side) => side.includes(id));
  return sideOf(from) !== sideOf(to) || cuts.includes(`${from}->${to}`);
}

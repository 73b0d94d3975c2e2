import type { Partition } from '../protocol/inspection.ts';

/**
 * True if messages from `from` do not reach `to`. The servers that are not listed in `sides` together form
 * one more side of the partition.
 */
export function isCut({ sides, cuts }: Partition, from: string, to: string): boolean {
  const sideOf = (id: string) => sides.findIndex((side) => side.includes(id));
  return sideOf(from) !== sideOf(to) || cuts.includes(`${from}->${to}`);
}

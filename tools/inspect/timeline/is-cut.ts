import type { Partition } from '../protocol/inspection.ts';

/** True if messages from `from` do not reach `to`. Servers that no side lists form a side of their own. */
export function isCut({ sides, cuts }: Partition, from: string, to: string): boolean {
  const sideOf = (id: string) => sides.findIndex((side) => side.includes(id));
  return sideOf(from) !== sideOf(to) || cuts.includes(`${from}->${to}`);
}

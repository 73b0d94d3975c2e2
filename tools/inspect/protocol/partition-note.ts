/** The timeline note for links being cut or restored. */

import type { ClusterNote, Partition } from './inspection.ts';

export function partitionNote({ sides, cuts }: Partition): ClusterNote['note'] {
  const parts = sides.length === 0 ? [] : [sides.map((side) => side.join(' ')).join(' | ')];
  const text = [...parts, ...cuts.map((link) => `${link} is cut`)].join('; ');
  return { kind: 'partition', sides, cuts, text: text === '' ? 'All links are restored.' : text };
}

/** Finds the data that only one of several backup files has. See README.md. */

import { includes, type ShardRange } from '../../tables/table-record.ts';
import { type Header, labelOf, type Mark } from './backup-headers.ts';
import { continues, markOf, markOfTable } from './lineage.ts';

/** The headers of a file, each with the key ranges that follow it. */
export type Outline = readonly {
  readonly header: Header;
  readonly sections: readonly (ShardRange & { readonly shard: number })[];
}[];

/** A group, a table, or a shard whose table is unknown. */
interface Holding {
  readonly label: string;
  readonly mark: Mark;
  readonly ranges: readonly ShardRange[];
}

/** Describes what `file` has, and none of `others` has from the same or a later point of its history. */
export function onlyIn(file: Outline, others: readonly Outline[]): readonly string[] {
  const rest = others.flatMap(holdingsOf);
  const labels = holdingsOf(file).flatMap(({ label, mark, ranges }) => {
    const copies = rest.filter((other) => other.label === label && continues(mark, other.mark));
    if (copies.length === 0) return label;
    const covered = copies.flatMap((copy) => copy.ranges);
    return ranges.every((range) => isCovered(range, covered)) ? [] : `key ranges of ${label}`;
  });
  return [...new Set(labels)];
}

function holdingsOf(file: Outline): readonly Holding[] {
  const directory = file[0] && markOf(file[0].header);
  return file.flatMap(({ header, sections }) => {
    const mark = 'group' in header ? markOf(header) : directory;
    if (mark == null || 'member' in header) return [];
    // A replica without entries has no data.
    if ('group' in header) return mark.index === 0 ? [] : { label: labelOf(header), mark, ranges: [] };
    if ('name' in header)
      return { label: labelOf(header), mark: markOfTable(header, mark), ranges: sections };
    return sections.map((section) => ({ label: `the shard ${section.shard}`, mark, ranges: [section] }));
  });
}

/** A gap can begin only at the start of the range, or at the end of one of the others. */
function isCovered(range: ShardRange, others: readonly ShardRange[]): boolean {
  return [range.start, ...others.flatMap(({ end }) => end ?? [])]
    .filter((key) => includes(range, key))
    .every((key) => others.some((other) => includes(other, key)));
}

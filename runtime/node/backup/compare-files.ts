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
  /** The name of a table. */
  readonly name?: string;
  readonly mark: Mark;
  readonly ranges: readonly ShardRange[];
}

/** Describes what `file` has, and none of `others` has from the same or a later point of its history. */
export const onlyIn = (file: Outline, others: readonly Outline[]) =>
  notContinued(holdingsOf(file), others, continues);

/** Like `onlyIn`, but leaves out what the later files show the user to have deleted. */
export function lastCopiesIn(file: Outline, later: readonly Outline[]): readonly string[] {
  const wanted = holdingsOf(file).filter((holding) => !later.some((each) => showsDeletion(each, holding)));
  // Without an id, a cluster that has begun anew looks like the old one once its log is as long.
  return notContinued(wanted, later, (old, now) => old.history !== null && continues(old, now));
}

/** That a file lacks a group is no evidence: its hosts may be lost. The directory knows all tables. */
function showsDeletion([first, ...items]: Outline, { name, mark }: Holding): boolean {
  if (first === undefined || !('member' in first.header) || mark.history === null) return false;
  const { deleted = [], directory, restoring, missing } = first.header;
  if (name === undefined) return deleted.includes(mark.history.id);
  const isLater = directory?.history?.id === mark.history.id && directory.index > mark.index;
  const isMissing = missing.some((item) => 'name' in item && item.name === name);
  const isThere = items.some(
    ({ header }) => 'name' in header && header.name === name && header.firstVersion === mark.firstVersion,
  );
  return isLater && !isThere && !isMissing && restoring?.includes(name) === false;
}

function notContinued(holdings: readonly Holding[], others: readonly Outline[], isSame: typeof continues) {
  const rest = others.flatMap(holdingsOf);
  const labels = holdings.flatMap(({ label, mark, ranges }) => {
    const copies = rest.filter((other) => other.label === label && isSame(mark, other.mark));
    if (copies.length === 0) return label;
    const covered = copies.flatMap((copy) => copy.ranges);
    return ranges.every((range) => isCovered(range, covered)) ? [] : `key ranges of ${label}`;
  });
  return [...new Set(labels)];
}

function holdingsOf(file: Outline): readonly Holding[] {
  const directory = file[0] && markOf(file[0].header);
  return file.flatMap<Holding>(({ header, sections }) => {
    const mark = 'group' in header ? markOf(header) : directory;
    if (mark == null || 'member' in header) return [];
    // A replica without entries has no data.
    if ('group' in header) return mark.index === 0 ? [] : { label: labelOf(header), mark, ranges: [] };
    if ('name' in header)
      return { label: labelOf(header), name: header.name, mark: markOfTable(header, mark), ranges: sections };
    return sections.map((section) => ({ label: `the shard ${section.shard}`, mark, ranges: [section] }));
  });
}

/** A gap can begin only at the start of the range, or at the end of one of the others. */
function isCovered(range: ShardRange, others: readonly ShardRange[]): boolean {
  return [range.start, ...others.flatMap(({ end }) => end ?? [])]
    .filter((key) => includes(range, key))
    .every((key) => others.some((other) => includes(other, key)));
}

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
export const onlyIn = (file: Outline, others: readonly Outline[]) => new LaterFiles(others).onlyIn(file);

/** Files with which an older one is compared. That usually takes no more time for many than for one. */
export class LaterFiles {
  readonly #outlines: Outline[] = [];
  /** By label, in the order in which the files were added. */
  readonly #holdings = new Map<string, Holding[]>();
  readonly #deletedHistories = new Set<string>();

  constructor(outlines: readonly Outline[] = []) {
    for (const outline of outlines) this.add(outline);
  }

  add(outline: Outline): void {
    this.#outlines.push(outline);
    for (const holding of holdingsOf(outline)) {
      const copies = this.#holdings.get(holding.label) ?? [];
      this.#holdings.set(holding.label, copies);
      copies.push(holding);
    }
    const header = outline[0]?.header;
    if (header !== undefined && 'member' in header)
      for (const id of header.deleted ?? []) this.#deletedHistories.add(id);
  }

  /** See the function `onlyIn`. */
  onlyIn(file: Outline): readonly string[] {
    return [...new Set(holdingsOf(file).flatMap((holding) => this.#lackOf(holding) ?? []))];
  }

  /** Like `onlyIn`, but leaves out what these files show the user to have deleted. */
  lastCopiesIn(file: Outline): readonly string[] {
    const labels = holdingsOf(file).flatMap((holding) => {
      const { label, name, mark } = holding;
      // Without an id, a cluster that has begun anew looks like the old one once its log is as long.
      if (mark.history === null) return label;
      // That a file lacks a group is no evidence: its hosts may be lost.
      if (name === undefined && this.#deletedHistories.has(mark.history.id)) return [];
      const lack = this.#lackOf(holding);
      return lack === null || this.#outlines.some((each) => showsDrop(each, holding)) ? [] : lack;
    });
    return [...new Set(labels)];
  }

  /** Describes the part of the holding that no file continues; null if there is none. */
  #lackOf({ label, mark, ranges }: Holding): string | null {
    let lack = label;
    const covered: ShardRange[] = [];
    for (const copy of this.#holdings.get(label) ?? []) {
      if (!continues(mark, copy.mark)) continue;
      covered.push(...copy.ranges);
      if (ranges.every((range) => isCovered(range, covered))) return null;
      lack = `key ranges of ${label}`;
    }
    return lack;
  }
}

/** Whether the holding is a table that was dropped before the file was written. The directory knows all. */
function showsDrop(outline: Outline, { name, mark }: Holding): boolean {
  const first = outline[0]?.header;
  if (first === undefined || !('member' in first) || name === undefined || mark.history === null)
    return false;
  const { directory, restoring, missing } = first;
  const isLater = directory?.history?.id === mark.history.id && directory.index > mark.index;
  const isMissing = missing.some((item) => 'name' in item && item.name === name);
  const isThere = outline.some(
    ({ header }) => 'name' in header && header.name === name && header.firstVersion === mark.firstVersion,
  );
  return isLater && !isThere && !isMissing && restoring?.includes(name) === false;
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

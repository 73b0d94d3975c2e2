/** Decides whether several files belong together, and which is the newest. */

import { defined } from '../../base/assert.ts';
import { invalidArgument } from '../../base/option-checks.ts';
import { DIRECTORY } from '../../groups/raft-host.ts';
import { descendsFrom, describeHistory, NO_ID } from '../cluster/history.ts';
import type { StoredItem } from './backup-file.ts';
import type { BackupHeader, Header, Mark } from './backup-headers.ts';
import { markOf, marksOf } from './lineage.ts';

/** The files of one backup are written one after another, but not further apart than this. */
const MAX_SPREAD_MS = 3_600_000;

/** One item for each file. */
export const firstHeaders = (items: readonly StoredItem[]): readonly StoredItem[] =>
  items.filter(({ file }, at) => file !== items[at - 1]?.file);

/** Only `tables save` names the cluster in the file of a table, or of shards. */
const isSaved = (header: Header) => ('member' in header ? header.isSaved === true : 'cluster' in header);

interface Witness extends Pick<Mark, 'history'> {
  readonly path: string;
  /** True for the replica of a stopped host, which may lack the entry with the id. */
  readonly mayLag: boolean;
}

/** Throws InvalidOptionsError if two files have the same group, or tables, of different histories. */
export function checkOneHistory(items: readonly StoredItem[]): void {
  const seen = new Map<string, readonly Witness[]>();
  for (const { file, header } of firstHeaders(items)) {
    const marks = marksOf(items.flatMap((item) => (item.file === file ? item.header : [])));
    for (const [group, { history, index }] of marks) {
      const own = { path: file.path, history, mayLag: isSaved(header) };
      // Other groups get their ids only at their first backup. A restored directory has one with its data.
      if (history === null && own.mayLag && (group !== DIRECTORY || index === 0)) continue;
      const other = seen.get(group)?.find((each) => !areOneHistory(own, each));
      if (other !== undefined)
        throw invalidArgument(
          `Cannot combine these backups: ${other.path} is from ${describeHistory(other.history)}, and ` +
            `${file.path} from ${describeHistory(history)}. Pass only the files of one backup.`,
        );
      seen.set(group, [...(seen.get(group) ?? []), own]);
    }
  }
}

/** A cluster that has been upgraded has the same history as before, although that had no id. */
function areOneHistory(one: Witness, other: Witness): boolean {
  if (one.history?.id === other.history?.id) return true;
  const [without, { history }] = one.history === null ? [one, other] : [other, one];
  const isFounded = history?.origin === 'founded';
  return without.history === null && isFounded && (without.mayLag || descendsFrom(history, NO_ID));
}

/** Describes two files of a running cluster that are not from the same backup. Null if there are none. */
export function mixtureIn(items: readonly StoredItem[]): string | null {
  const taken = firstHeaders(items).flatMap(({ header, file: { path } }) => {
    if (isSaved(header)) return [];
    if ('member' in header) return { path, atMs: header.createdMs, of: `member ${header.member}` };
    return 'name' in header ? { path, atMs: markOf(header)?.atMs ?? 0, of: `table ${header.name}` } : [];
  });
  for (const one of taken)
    for (const other of taken) {
      const isLater = one.atMs > 0 && other.atMs > one.atMs + MAX_SPREAD_MS;
      // The files of tables that earlier releases have written have no time.
      const isRepeated = one.of === other.of && (one.atMs < other.atMs || (one.atMs === 0 && one !== other));
      if (isLater || isRepeated) return `${one.path} and ${other.path} were taken at different times`;
    }
  return null;
}

/** Orders copies of a table. The directory may stand still between two of them. */
export function newestFirst(copies: readonly StoredItem<BackupHeader>[], all: readonly StoredItem[]) {
  const markOfFile = ({ file }: StoredItem) => markOf(defined(all.find((item) => item.file === file)).header);
  return copies.toSorted((one, other) => {
    const [mine, theirs] = [markOfFile(one), markOfFile(other)];
    return (theirs?.index ?? 0) - (mine?.index ?? 0) || (theirs?.atMs ?? 0) - (mine?.atMs ?? 0);
  });
}

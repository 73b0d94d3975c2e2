/** Decides whether several files belong together, and which is the newest. */

import { defined } from '../../base/assert.ts';
import { invalidArgument } from '../../base/option-checks.ts';
import { DIRECTORY, INTERNAL_PREFIX } from '../../groups/raft-host.ts';
import { descendsFrom, describeHistory, NO_ID } from '../cluster/history.ts';
import type { StoredItem } from './backup-file.ts';
import type { BackupHeader, GroupHeader, Header, Mark } from './backup-headers.ts';
import { continues, markOf, marksOf, ofLatestHistory } from './lineage.ts';

/** The files of one backup are written one after another, but not further apart than this. */
const MAX_SPREAD_MS = 3_600_000;

/** One item for each file. */
export const firstHeaders = (items: readonly StoredItem[]): readonly StoredItem[] =>
  items.filter(({ file }, at) => file !== items[at - 1]?.file);

/** Only `tables save` names the cluster in the file of a table, or of shards. */
export const isSaved = (header: Header) =>
  'member' in header ? header.isSaved === true : 'cluster' in header;

interface Witness {
  readonly path: string;
  readonly marks: ReadonlyMap<string, Mark>;
  /** True for the replicas of a stopped host, which may lack the entry with the id. */
  readonly mayLag: boolean;
}

/** Throws InvalidOptionsError if two files are of different clusters. */
export function checkOneHistory(items: readonly StoredItem[]): void {
  const witnesses = firstHeaders(items).map(({ file, header }) => {
    const marks = [...marksOf(items.flatMap((item) => (item.file === file ? item.header : [])))];
    const mayLag = isSaved(header);
    // Other groups get their ids only at their first backup. A restored directory has one with its data.
    const saysNothing = ([group, { history, index }]: [string, Mark]) =>
      history === null && mayLag && (group !== DIRECTORY || index === 0);
    return { path: file.path, marks: new Map(marks.filter((entry) => !saysNothing(entry))), mayLag };
  });
  for (const [at, one] of witnesses.entries())
    for (const other of witnesses.slice(at + 1)) checkPair(one, other);
}

function checkPair(one: Witness, other: Witness): void {
  const common = [...one.marks.keys()].filter((group) => other.marks.has(group));
  const sideOf = ({ marks, mayLag }: Witness, group: string) => ({ ...defined(marks.get(group)), mayLag });
  const fits = (group: string) => {
    const [mine, theirs] = [sideOf(one, group), sideOf(other, group)];
    return areOneHistory(mine, theirs) || follows(mine, theirs) || follows(theirs, mine);
  };
  // Once one group shows that the files are of one cluster, another may have been deleted and created again.
  const isOneCluster = common.some((group) => sideOf(one, group).history !== null && fits(group));
  const group = common.find((each) => !fits(each) && (!isOneCluster || each.startsWith(INTERNAL_PREFIX)));
  if (group === undefined) return;
  const [mine, theirs] = [one, other].map((file) => describeHistory(sideOf(file, group).history));
  throw invalidArgument(
    `Cannot combine these backups: ${one.path} is from ${mine}, and ${other.path} from ${theirs}. Pass only ` +
      'the files of one backup.',
  );
}

type Side = Mark & Pick<Witness, 'mayLag'>;

/** A kept file may precede a restore. So may the last backup, if the cluster is lost soon after that. */
const follows = (later: Side, earlier: Side) => earlier.history !== null && continues(earlier, later);

/** A cluster that has been upgraded has the same history as before, although that had no id. */
function areOneHistory(one: Side, other: Side): boolean {
  if (one.history?.id === other.history?.id) return true;
  const [without, { history }] = one.history === null ? [one, other] : [other, one];
  const isFounded = history?.origin === 'founded';
  return without.history === null && isFounded && (without.mayLag || descendsFrom(history, NO_ID));
}

/** Describes two files of a running cluster that are not from the same backup. Null if there are none. */
export function mixtureIn(items: readonly StoredItem[]): string | null {
  // A recovery takes whatever is left, of any age.
  if (firstHeaders(items).some(({ header }) => isSaved(header))) return null;
  const taken = firstHeaders(items).flatMap(({ header, file: { path } }) => {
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

/** The first header of the item's file. */
export const headerOfFile = ({ file }: Pick<StoredItem, 'file'>, all: readonly StoredItem[]) =>
  defined(all.find((item) => item.file === file)).header;

/** The copies from which each group may be restored. */
export function copiesByGroup(
  stored: readonly StoredItem[],
): ReadonlyMap<string, readonly StoredItem<GroupHeader>[]> {
  const byGroup = new Map<string, readonly StoredItem<GroupHeader>[]>();
  for (const copy of stored.filter((item): item is StoredItem<GroupHeader> => 'group' in item.header))
    byGroup.set(copy.header.group, [...(byGroup.get(copy.header.group) ?? []), copy]);
  const firsts = firstHeaders(stored);
  const ids = new Set(firsts.flatMap(({ header }) => ('member' in header ? (header.deleted ?? []) : [])));
  const wanted = [...byGroup].map(([group, copies]) => [group, withoutDeleted(copies, ids, firsts)] as const);
  return new Map(wanted.filter(([, copies]) => copies.length > 0));
}

/** Leaves out the copies of a group that was deleted, if another has its name, even one that is missing. */
function withoutDeleted(
  copies: readonly StoredItem<GroupHeader>[],
  ids: ReadonlySet<string>,
  all: readonly StoredItem[],
) {
  const deleted = copies.flatMap(({ header: { history } }) =>
    history && ids.has(history.id) ? history : [],
  );
  const others = copies.filter(
    ({ header: { history } }) =>
      !history || !deleted.some((each) => each.id === history.id || descendsFrom(each, history.id)),
  );
  const isReplaced = ({ header }: StoredItem) =>
    'member' in header &&
    deleted.some(({ id }) => header.deleted?.includes(id)) &&
    header.missing.some((item) => 'group' in item && item.group === copies[0]?.header.group);
  return others.length > 0 || all.some(isReplaced) ? others : copies;
}

/** Chooses among the copies of a group. */
export function newestCopy(copies: readonly StoredItem<GroupHeader>[], all: readonly StoredItem[]) {
  const ofCluster = ofLatestHistory(copies, (copy) => markOf(headerOfFile(copy, all)));
  const ofGroup = ofLatestHistory(ofCluster, ({ header }) => markOf(header));
  // The latest log wins, as in an election.
  ofGroup.sort(({ header: one }, { header: other }) => one.term - other.term || one.index - other.index);
  const restored = ofGroup.findLast(({ header }) => header.history?.origin === 'restored');
  if (restored === undefined) return defined(ofGroup.at(-1));
  // That has its id from the start. A copy without one precedes the restore, or was created again after it.
  const isLater = ({ header }: StoredItem<GroupHeader>) =>
    header.history === null &&
    header.index > 0 &&
    !continues(defined(markOf(header)), defined(markOf(restored.header)));
  return ofGroup.findLast(isLater) ?? restored;
}

/** Orders copies of a table. The directory may stand still between two of them. */
export function newestFirst(copies: readonly StoredItem<BackupHeader>[], all: readonly StoredItem[]) {
  const markOfFile = (item: StoredItem) => markOf(headerOfFile(item, all));
  return copies.toSorted((one, other) => {
    const [mine, theirs] = [markOfFile(one), markOfFile(other)];
    return (
      (theirs?.index ?? 0) - (mine?.index ?? 0) ||
      (theirs?.atMs ?? 0) - (mine?.atMs ?? 0) ||
      (other.header.firstVersion ?? 0) - (one.header.firstVersion ?? 0)
    );
  });
}

/** Where in which history a backup was taken, and so which files it may replace. See README.md. */

import { defined } from '../../base/assert.ts';
import { DIRECTORY, INTERNAL_PREFIX } from '../../groups/raft-host.ts';
import {
  descendsFrom,
  describeHistory,
  type History,
  leaving,
  NO_ID,
  type Point,
} from '../cluster/history.ts';
import type { BackupHeader, Header, Mark } from './backup-headers.ts';

/** Tables have the mark of the directory. A file of an earlier release tells at most its time. */
export function markOf(header: Header): Mark | null {
  if ('group' in header) return { ...header, history: header.history ?? null, atMs: 0 };
  const atMs = 'member' in header ? header.createdMs : 0;
  const { directory = { history: null, term: 0, index: 0, atMs } } = header;
  if ('name' in header && directory !== null) return { ...directory, firstVersion: header.firstVersion };
  return 'member' in header && header.cluster === undefined ? null : directory;
}

/** `directory` is the mark of the file. */
export function markOfTable({ firstVersion, restoredFrom = [] }: BackupHeader, directory: Mark): Mark {
  const { history } = directory;
  // A restored cluster may lack this table, so only its past before an upgrade counts for all tables.
  const ancestors = [...restoredFrom, ...(history?.origin === 'founded' ? history.ancestors : [])];
  return { ...directory, firstVersion, history: history && { ...history, ancestors } };
}

/** By the name of the group. The tables in a whole backup have the mark of its manifest. */
export function marksOf([first, ...rest]: readonly Header[]): ReadonlyMap<string, Mark> {
  const headers = first === undefined ? [] : [first, ...rest.filter((header) => 'group' in header)];
  return new Map(
    headers.flatMap((header) => {
      const mark = markOf(header);
      return mark === null ? [] : [['group' in header ? header.group : DIRECTORY, mark] as const];
    }),
  );
}

/** The history that no other one continues. If a group was created again, that is the youngest. */
export function latestHistory(marks: readonly (Mark | null)[]): History | null {
  const histories = marks.flatMap((mark) => mark?.history ?? []);
  // A table that was restored within its own cluster has that history among its ancestors.
  const ends = histories.filter(
    ({ id }) => !histories.some((other) => other.id !== id && descendsFrom(other, id)),
  );
  return ends.sort((one, other) => other.beganMs - one.beganMs)[0] ?? null;
}

/** Log positions can be compared only within one history. A copy without an id may be of any. */
export function ofLatestHistory<Copy>(copies: readonly Copy[], markOfCopy: (copy: Copy) => Mark | null) {
  const id = latestHistory(copies.map(markOfCopy))?.id;
  return copies.filter((copy) => (markOfCopy(copy)?.history?.id ?? id) === id);
}

/** The ancestors of a history that is restored from these marks of one group. */
export function ancestorsAfter(all: readonly Mark[]): readonly Point[] {
  const marks = ofLatestHistory(all, (mark) => mark);
  const latest = (key: 'term' | 'index' | 'atMs') => Math.max(...marks.map((mark) => mark[key]));
  const point = { term: latest('term'), index: latest('index'), atMs: latest('atMs') };
  return marks.length === 0 ? [] : leaving(latestHistory(marks), { ...point, checksum: marks[0]?.checksum });
}

/** Why a file with the headers `next` must not replace one with the headers `old`; null if it may. */
export function reasonToRefuse(old: readonly Header[], next: readonly Header[]): string | null {
  const [had, has] = [old, next].map(([first]) => subjectOf(first));
  if (had !== has) return `it has ${had}, and the new backup has ${has}`;
  const [before, now] = [marksOf(old), marksOf(next)];
  const common = [...before].filter(([group]) => now.has(group));
  if (common.length === 0 && before.size > 0) return 'it has only groups that the new backup lacks';
  const pairs = common.map(([group, mark]) => ({ group, mark, later: defined(now.get(group)) }));
  const isOurs = pairs.some(({ mark, later }) => mark.history !== null && continues(mark, later));
  const areSaved = [old, next].every(([first]) => first !== undefined && 'origin' in first);
  for (const { group, mark, later } of pairs) {
    // Once one group shows that the file is of this cluster, another may have been deleted and created again.
    if (isOurs && !group.startsWith(INTERNAL_PREFIX) && !isRelated(mark, later)) continue;
    // A recovery must not stop at the saved file of a table that was dropped since. That file is kept.
    const reason = reasonOf(areSaved ? { ...mark, firstVersion: undefined } : mark, later);
    if (reason !== null) return reason;
  }
  return null;
}

/** Whether `now` is the same group or table as `old`, at the same point or a later one. */
export const continues = (old: Mark, now: Mark) => reasonOf(old, now) === null;

function isRelated(old: Mark, { history }: Mark): boolean {
  const id = old.history?.id ?? NO_ID;
  return id === (history?.id ?? NO_ID) || descendsFrom(history, id);
}

function subjectOf(header: Header | undefined): string {
  if (header === undefined) return 'something that is no backup, or is damaged';
  if ('name' in header) return `the table ${JSON.stringify(header.name)}`;
  return 'member' in header ? 'a whole cluster' : 'the shards of a host';
}

function reasonOf(old: Mark, now: Mark): string | null {
  const id = old.history?.id ?? NO_ID;
  const isSameHistory = id === (now.history?.id ?? NO_ID);
  // The clocks of the members differ, so within one history only the log counts.
  if (isSameHistory && (old.firstVersion ?? now.firstVersion) === now.firstVersion)
    return old.index <= now.index
      ? null
      : `it is from log index ${old.index}, and this cluster is only at ${now.index}`;
  const departures = now.history?.ancestors.filter((ancestor) => ancestor.id === id) ?? [];
  if (departures.some((departure) => isUpTo(old, departure))) return null;
  if (isSameHistory) return 'it is from a table of that name which has been dropped since';
  const [theirs, ours] = [describeHistory(old.history), describeHistory(now.history)];
  return departures.length > 0
    ? `it is from a later point of ${theirs} than that from which ${ours} of this cluster continues`
    : `it is from ${theirs}, and this cluster has ${ours}`;
}

function isUpTo(old: Mark, { term, index, atMs, checksum }: Point): boolean {
  // Such a file precedes the upgrade. Among the files of that release, it is known only not to follow itself.
  if (old.checksum !== undefined) return index > 0 || old.checksum === checksum;
  return old.term <= term && old.index <= index && old.atMs <= atMs;
}

/** Compares the logs of one moment: who has an entry, and which entries a leader may overwrite. */

import type { KnownView } from '../protocol/inspection.ts';
import type { Commits, EntryPosition } from '../timeline/commits.ts';
import { completeSince } from '../timeline/complete-steps.ts';
import type { Timeline } from '../timeline/timeline.ts';
import { entryAt, type TracedEntry } from '../timeline/traced-log.ts';

/**
 * `lost`: it conflicts with a committed entry, so it never will be committed. `unknown`: its index is
 * committed, but was compacted before the trace began; or it may have been committed in a missing step.
 */
export type Fate = 'committed' | 'open' | 'lost' | 'unknown';

export function fateAt(timeline: Timeline, entry: EntryPosition, moment: number): Fate {
  const fate = recordedFateAt(timeline.commits, entry, moment);
  return fate === 'open' && mayBeCommittedUnseen(timeline, entry, moment) ? 'unknown' : fate;
}

function mayBeCommittedUnseen(timeline: Timeline, entry: EntryPosition, moment: number): boolean {
  const ids = timeline.actorsAt(moment).flatMap(({ id }) => (timeline.isServer(id) ? [id] : []));
  const viewAt = (id: string, at: number) => timeline.snapshotAt(id, at)?.view ?? null;
  const votersOf = (id: string): readonly string[] => viewAt(id, moment)?.configuration?.voters ?? [];
  const isCurrent = (id: string) => completeSince(timeline, id, moment) <= moment;
  // The leader of its term knows whether it is committed, unless a majority may have elected another one.
  const isInTerm = (id: string) => isCurrent(id) && viewAt(id, moment)?.currentTerm === entry.term;
  const leader = ids.find((id) => isInTerm(id) && viewAt(id, moment)?.role.startsWith('leader'));
  const voters = leader === undefined ? [] : votersOf(leader);
  const loyal = voters.filter((id) => isInTerm(id) && timeline.isRunningAt(id, moment));
  if (2 * loyal.length > voters.length) return false;
  // Otherwise the entry must be newer than all logs were when steps were last missing.
  return [...new Set([...ids, ...ids.flatMap(votersOf)])].some((server) => {
    if (!isCurrent(server)) return true;
    const since = Math.max(timeline.first, completeSince(timeline, server, moment));
    const isFirstStart = timeline.moment(since)?.event != null && viewAt(server, since)?.currentTerm === 0;
    const reaches = ({ lastLogTerm, currentTerm, lastLogIndex }: KnownView) =>
      ((lastLogTerm ?? currentTerm) - entry.term || lastLogIndex - entry.index) >= 0;
    return !isFirstStart && ids.flatMap((id) => viewAt(id, since) ?? []).some(reaches);
  });
}

/** The fate if no steps are missing. */
export function recordedFateAt(commits: Commits, entry: EntryPosition, moment: number): Fate {
  if ((commits.momentOf(entry, moment) ?? Number.POSITIVE_INFINITY) <= moment) return 'committed';
  // Terms never decrease along a log.
  for (const { term, firstIndex, lastIndex } of commits.rangesAt(moment)) {
    if (term < entry.term && lastIndex >= entry.index) return 'lost';
    if (term > entry.term && firstIndex <= entry.index) return 'lost';
  }
  return entry.index <= commits.indexAt(moment) ? 'unknown' : 'open';
}

const fateWords: Readonly<Record<Fate, string>> = {
  committed: 'committed',
  open: 'not committed',
  lost: 'not committed, and never will be',
  unknown: 'not known to be committed',
};

/** How to describe an entry of a log. It is alone if it is not committed, and no running server has it. */
export function markAt(timeline: Timeline, moment: number, entry: EntryPosition) {
  const fate = fateAt(timeline, entry, moment);
  const isAlone =
    fate !== 'committed' &&
    !holdersOf(timeline, moment, entry).some((id) => timeline.isRunningAt(id, moment));
  return { fate, isAlone, words: `, ${fateWords[fate]}` };
}

/**
 * Equal index and term mean equal entries. Up to its commit index, a server has exactly the committed
 * entries, also those that it has compacted. @paper §5.3, §7
 */
export function hasEntry(timeline: Timeline, moment: number, server: string, entry: EntryPosition): boolean {
  const isOpen = entry.index > (timeline.snapshotAt(server, moment)?.view?.commitIndex ?? 0);
  if (isOpen) return entryAt(timeline.logAt(server, moment), entry.index)?.term === entry.term;
  return recordedFateAt(timeline.commits, entry, moment) === 'committed';
}

/** The servers that have this entry, including those that are down. */
export const holdersOf = (timeline: Timeline, moment: number, entry: EntryPosition): readonly string[] =>
  timeline.actorsAt(moment).flatMap(({ id }) => (hasEntry(timeline, moment, id, entry) ? [id] : []));

/**
 * Describes the server's entries that the leader lacks: 'only on n2: n4 can overwrite it'. Empty if there are
 * none.
 */
export function noteOnEntries(timeline: Timeline, moment: number, server: string, leader: string): string {
  const [own, leading] = [server, leader].map((id) => timeline.snapshotAt(id, moment)?.view);
  if (own == null || leading == null || leading.currentTerm < own.currentTerm) return '';
  const isMissing = (entry: TracedEntry) =>
    !hasEntry(timeline, moment, leader, entry) &&
    recordedFateAt(timeline.commits, entry, moment) !== 'unknown';
  const missing: TracedEntry[] = [];
  for (let entry = timeline.logAt(server, moment); entry !== null && isMissing(entry); entry = entry.previous)
    missing.push(entry);
  const oldest = missing.at(-1);
  if (oldest === undefined) return '';
  // Another leader could still preserve them, unless this leader's entries at those indexes are committed.
  const verb = leading.commitIndex >= oldest.index ? 'will' : 'can';
  const them = missing.length === 1 ? 'it' : 'them';
  return [
    // Whoever has a later one of these entries also has the oldest.
    holdersOf(timeline, moment, oldest).length === 1 ? [`only on ${server}`] : [],
    leading.lastLogIndex >= oldest.index ? [`${leader} ${verb} overwrite ${them}`] : [],
  ]
    .flat()
    .join(': ');
}

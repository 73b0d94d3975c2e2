/** How long a server had heard no leader, and whether the leader stood still meanwhile. */

import type { Timeline } from '../timeline/timeline.ts';
import type { RunHistory } from './run-history.ts';

/**
 * The moment of the last message of a leader, with or without entries. A server expects none while it leads
 * or is down, so the silence begins after such a period. Null: it has heard no leader yet.
 */
export function silentSince(history: RunHistory, server: string, moment: number): number | null {
  const heard = history.contactsOf(server).findLast((contact) => contact < moment) ?? null;
  const absence = history
    .periodsOf(server)
    .findLast(
      ({ role, availability, until }) =>
        until !== null && until <= moment && (role === 'leader' || availability === 'down'),
    );
  const back = absence?.until ?? null;
  return heard === null || back === null ? (heard ?? back) : Math.max(heard, back);
}

export interface Silence {
  readonly server: string;
  readonly since: number;
  readonly until: number;
}

/** The silences after which this follower began an election, from moment `first` to `last`. */
export function silencesOf(history: RunHistory, server: string, first: number, last: number): Silence[] {
  return history.periodsOf(server).flatMap(({ role, since: until }, place, all) => {
    const before = all[place - 1];
    const hasFollowed = before?.role === 'follower' && before.availability === 'up';
    const isElection = hasFollowed && (role === 'preCandidate' || role === 'candidate');
    const since = isElection && until >= first && until <= last ? silentSince(history, server, until) : null;
    return since === null ? [] : [{ server, since, until }];
  });
}

/** The process or its machine did not run. Null: the leader worked, so its messages were late or lost. */
export function stopOfLeader(history: RunHistory, timeline: Timeline, silence: Silence): Silence | null {
  const server = history.leaderships.findLast(({ since }) => since < silence.since)?.leader ?? '';
  const since = timeline.lastChangeAt(server, silence.until);
  const until = timeline.nextChangeAfter(server, silence.until);
  if (since < 0 || until === null || timeline.availabilityAt(server, silence.until) !== 'up') return null;
  const msSince = (moment: number) => history.timeAt(silence.until) - history.timeAt(moment);
  return msSince(since) < msSince(silence.since) / 2 ? null : { server, since, until };
}

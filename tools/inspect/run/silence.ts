/** Finds out how long a server heard from no leader, and whether the leader was stalled meanwhile. */

import type { Timeline } from '../timeline/timeline.ts';
import type { RunHistory } from './run-history.ts';

/**
 * The moment since which the server has not heard from a leader. A server expects no such messages while it
 * is leader or down, so the silence begins no earlier than the end of such a period. Null if it has never
 * heard from a leader.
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

/**
 * The periods without a message from the leader that made this follower start an election between the moments
 * `first` and `last`.
 */
export function silencesOf(history: RunHistory, server: string, first: number, last: number): Silence[] {
  return history.periodsOf(server).flatMap(({ role, since: until }, position, all) => {
    const before = all[position - 1];
    const hasFollowed = before?.role === 'follower' && before.availability === 'up';
    const isElection = hasFollowed && (role === 'preCandidate' || role === 'candidate');
    const since = isElection && until >= first && until <= last ? silentSince(history, server, until) : null;
    return since === null ? [] : [{ server, since, until }];
  });
}

/**
 * The period in which the leader's process or machine was stalled. Null if the leader kept running, in which
 * case its messages were delayed or lost.
 */
export function stopOfLeader(history: RunHistory, timeline: Timeline, silence: Silence): Silence | null {
  const server = history.leaderships.findLast(({ since }) => since < silence.since)?.leader ?? '';
  const since = timeline.lastChangeAt(server, silence.until);
  const until = timeline.nextChangeAfter(server, silence.until);
  if (since < 0 || until === null || timeline.availabilityAt(server, silence.until) !== 'up') return null;
  const msSince = (moment: number) => history.timeAt(silence.until) - history.timeAt(moment);
  return msSince(since) < msSince(silence.since) / 2 ? null : { server, since, until };
}

/** The state of all servers at the shown moment, and the labels for their roles. */

import { computed } from '@preact/signals';
import type { KnownView } from '../../protocol/inspection.ts';
import { serverStatusAt } from '../../run/server-status.ts';
import type { Role } from '../../run/what-happened.ts';
import type { TracedEntry } from '../../timeline/traced-log.ts';
import { isProgram, shownMoment, timeline } from '../view-state.ts';

export interface ServerNow {
  readonly id: string;
  readonly role: Role | 'down';
  /** The role, or the state of an XState machine that is not a Raft server. */
  readonly state: string;
  readonly isPaused: boolean;
  /** False if the server has not yet started at the shown moment. */
  readonly isKnown: boolean;
  readonly term: number;
  /** Null: it has not sent its state yet, or it is not a Raft server. */
  readonly view: KnownView | null;
  /** The last entry of its log. */
  readonly last: TracedEntry | null;
  readonly lastIndex: number;
  readonly commitIndex: number;
  /** The last index that was compacted into its snapshot. */
  readonly snapshotIndex: number;
}

export const cluster = computed(() => {
  // Servers that join later get their row from the start, so that the others do not shift.
  const actors = timeline.value.actorsAt(timeline.value.last);
  const servers = actors.filter(({ id }) => !isProgram(id)).map(({ id }) => serverNow(id));
  const leaders = servers.filter(({ role }) => role === 'leader');
  return {
    moment: shownMoment.value,
    servers,
    /** The highest committed index that any server has known. */
    commitIndex: timeline.value.commits.indexAt(shownMoment.value),
    /** The last index of the longest log. */
    lastIndex: Math.max(0, ...servers.map(({ lastIndex }) => lastIndex)),
    /** The running leader of the highest term. */
    leader: leaders.sort((one, other) => other.term - one.term)[0] ?? null,
  };
});

export function serverNow(id: string): ServerNow {
  const moment = shownMoment.value;
  const { role, state, term, availability } = serverStatusAt(timeline.value, id, moment);
  const view = timeline.value.snapshotAt(id, moment)?.view ?? null;
  return {
    id,
    state,
    term,
    view,
    role: availability === 'down' ? availability : role,
    isPaused: availability === 'paused',
    isKnown: (timeline.value.actor(id)?.since ?? Number.POSITIVE_INFINITY) <= moment,
    last: timeline.value.logAt(id, moment),
    lastIndex: view?.lastLogIndex ?? 0,
    commitIndex: view?.commitIndex ?? 0,
    snapshotIndex: view?.logStart.index ?? 0,
  };
}

/** 'follower', 'learner', 'leader, paused'. */
export function roleWords(server: ServerNow): string {
  const { role, state, isPaused, isKnown } = server;
  if (!isKnown) return 'not started yet';
  if (state === '') return 'no data yet';
  if (!isPaused && timeline.value.isDisconnectedAt(server.id, shownMoment.value))
    return `last known: ${state}`;
  const membership = membershipOf(server);
  const name = role === 'preCandidate' ? 'pre-candidate' : state;
  const isLearner = membership === 'learner' && role === 'follower';
  return [isLearner ? null : name, membership, isPaused ? 'paused' : null].filter(Boolean).join(', ');
}

/**
 * The server's membership in words, such as 'learner' or 'joins'. Null for a voter that no membership change
 * is adding or removing.
 */
function membershipOf(server: ServerNow): string | null {
  const configuration = (cluster.value.leader ?? server).view?.configuration;
  if (configuration === undefined) return null;
  const { voters, oldVoters, learners } = configuration;
  const isIn = (members: readonly string[]) => members.includes(server.id);
  if (isIn(learners)) return 'learner';
  if (isIn(voters)) return oldVoters.length === 0 || isIn(oldVoters) ? null : 'joins';
  if (isIn(oldVoters)) return 'leaves';
  return voters.length === 0 ? null : 'not a member';
}

/** 'voted for n1'; for a candidate '2 of 3 votes'. */
export function voteWords({ id, role, view }: ServerNow): string {
  const { votedFor = null, votesGranted, configuration } = view ?? {};
  if ((role === 'candidate' || role === 'preCandidate') && votesGranted !== undefined)
    return `${votesGranted.length} of ${configuration?.voters.length ?? '?'} ${role === 'candidate' ? 'votes' : 'pre-votes'}`;
  if (votedFor === null) return 'no vote';
  return `voted for ${votedFor === id ? 'itself' : votedFor}`;
}

/** Real messages arrive too quickly to be seen, so each is shown for this long. */
const SHOWN_MS = 600;

/** The oldest moment whose messages are still drawn for a live cluster. */
export function firstLiveMoment(): number {
  const timeAt = (moment: number) => timeline.value.moment(moment)?.timeMs ?? 0;
  let first = shownMoment.value;
  const sinceMs = timeAt(first) - SHOWN_MS;
  while (first > timeline.value.first && timeAt(first - 1) >= sinceMs) first -= 1;
  return first;
}

/** The causal chain from a step back to the timer, client or fault that started it, and the related steps. */

import type { Timeline } from '../timeline/timeline.ts';
import type { Explainer } from './explainer.ts';

/** A chain of moments: the selected one, then its cause, then the cause of that, and so on. */
export type Path = readonly number[];

/** A longer chain adds nothing to the explanation. */
const MAX_STEPS = 12;
/** How far back to search for a fault. */
const MAX_MOMENTS_BACK = 20_000;

export function pathTo(timeline: Timeline, explainer: Explainer, moment: number): Path {
  const { snapshot = null, note = null } = timeline.moment(moment) ?? {};
  if (snapshot?.view === null) return programPath(timeline, moment);
  if (note?.kind === 'violation' && note.server !== null) {
    const step = timeline.lastChangeAt(note.server, moment);
    return step < timeline.first ? [moment] : [moment, ...pathTo(timeline, explainer, step)];
  }
  const path = [moment];
  for (const cause of explainer.causesOf(moment)) {
    if (cause.kind === 'timer') {
      const fault = faultBehind(timeline, path.at(-1) as number);
      return fault === null ? path : [...path, fault];
    }
    if (cause.moment === null || path.length === MAX_STEPS) return path;
    path.push(cause.moment);
  }
  return path;
}

/**
 * The causal chain in a program that is not a Raft server. If the trace does not record when a message was
 * sent, the sender's last step is assumed to have sent it.
 */
function programPath(timeline: Timeline, moment: number): Path {
  const path = [moment];
  for (let at = moment; path.length < MAX_STEPS; path.push(at)) {
    const { actor = null, from = null } = timeline.moment(at) ?? {};
    if (from === null || from === actor) break;
    at = sentIn(timeline, at) ?? timeline.lastChangeAt(from, at - 1);
    if (at < timeline.first) break;
  }
  return path;
}

/** The moment at which the message that arrived at `moment` was sent. Null if no earlier send is recorded. */
function sentIn(timeline: Timeline, moment: number): number | null {
  const flights = timeline.flights.seenBetween(moment, moment);
  return flights.find(({ sentIn, endedIn }) => endedIn === moment && sentIn !== moment)?.sentIn ?? null;
}

/**
 * Why a follower did not hear from its leader: the moment at which the leader crashed, paused or was cut off.
 */
function faultBehind(timeline: Timeline, moment: number): number | null {
  const { actor = null, event = null } = timeline.moment(moment) ?? {};
  if (actor === null || (event as { readonly timer?: string } | null)?.timer !== 'electionTimeout')
    return null;
  const leader = lastLeaderOf(timeline, actor, moment);
  if (leader === null) return null;
  // Only a fault that still lasts explains the timeout.
  const lasting = {
    down: !timeline.isRunningAt(leader, moment),
    pause: timeline.isPausedAt(leader, moment),
    partition: timeline.isCutAt(moment, leader, actor),
  };
  const kinds = Object.entries(lasting).flatMap(([kind, lasts]) => (lasts ? [kind] : []));
  if (kinds.length === 0) return null;
  for (let at = moment; at >= Math.max(timeline.first, moment - MAX_MOMENTS_BACK); at -= 1)
    if (kinds.includes(timeline.moment(at)?.note?.kind ?? '') && silences(timeline, at, leader, actor))
      return at;
  return null;
}

function silences(timeline: Timeline, moment: number, leader: string, follower: string): boolean {
  const note = timeline.moment(moment)?.note ?? null;
  if (note?.kind === 'down' || note?.kind === 'pause') return note.server === leader;
  return (
    note?.kind === 'partition' &&
    timeline.isCutAt(moment, leader, follower) &&
    !timeline.isCutAt(moment - 1, leader, follower)
  );
}

/**
 * The last leader that the server followed. It searches earlier steps, because a server forgets its leader
 * when it becomes a candidate.
 */
function lastLeaderOf(timeline: Timeline, server: string, moment: number): string | null {
  let at = moment;
  for (let count = 0; count < 200 && at >= timeline.first; count += 1) {
    const leader = timeline.snapshotAt(server, at)?.view?.leaderId ?? null;
    if (leader !== null && leader !== server) return leader;
    at = timeline.lastChangeAt(server, at - 1);
  }
  return null;
}

interface RelatedStep {
  readonly server: string;
  readonly moment: number;
  /** Whether it rejected a vote request. Null if the step cast no vote. */
  readonly isRejection: boolean | null;
}

/** The steps in which other servers received the latest broadcast on the path. */
export function relatedSteps(timeline: Timeline, path: Path): readonly RelatedStep[] {
  for (const moment of path) {
    const { actor = null, from = null, event = null } = timeline.moment(moment) ?? {};
    if (actor === null || from === null || !event?.type.endsWith('Request')) continue;
    const flights = timeline.flights.seenBetween(moment, moment);
    const own = flights.find((flight) => flight.endedIn === moment && flight.to === actor);
    if (own?.sentIn == null) continue;
    return timeline.flights
      .seenBetween(own.sentIn, own.sentIn)
      .filter((flight) => flight.sentIn === own.sentIn && flight.from === from && flight.to !== actor)
      .filter((flight) => flight.message.type === own.message.type && !flight.isLost)
      .flatMap(({ to, endedIn }) =>
        endedIn === null
          ? []
          : [{ server: to, moment: endedIn, isRejection: isRejectionAt(timeline, endedIn) }],
      );
  }
  return [];
}

/** Whether the step rejected a vote request. Null if it cast no vote. */
function isRejectionAt(timeline: Timeline, moment: number): boolean | null {
  const vote = timeline.moment(moment)?.facts?.vote ?? null;
  return vote === null ? null : !vote.isGranted;
}

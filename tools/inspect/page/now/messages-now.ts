/** The messages in flight at the shown moment, and how far each has come. */

import type { PlaygroundMessage } from '../../playground/playground-view.ts';
import { type BriefMessage, sentMessage } from '../../timeline/brief-message.ts';
import type { Flight } from '../../timeline/flights.ts';
import { run } from '../run-state.ts';
import { liveLeader, shownMoment, source, timeline } from '../view-state.ts';
import { firstLiveMoment } from './cluster-now.ts';

export interface MessageNow extends Pick<Flight, 'from' | 'to'> {
  readonly key: string;
  readonly message: BriefMessage;
  /** The entries that it carries: 'x=1'. */
  readonly entries: readonly string[];
  /** From 0 (sent) to 1 (arrived). */
  readonly fraction: number;
  /** The argument of `deliver`, `drop`, `duplicate`, `hold` and `release`. */
  readonly selection?: string;
  readonly isHeld?: boolean;
}

/** More messages would hide each other. */
const MAX_MESSAGES = 60;
const MAX_LIVE_MESSAGES = 24;

/** Messages to a server that is down are not drawn. */
const isAwaited = ({ to }: Pick<Flight, 'to'>) => timeline.value.isRunningAt(to, shownMoment.value);

export function messagesInFlight(): readonly MessageNow[] {
  const playground = shownMoment.value === timeline.value.last ? source.value?.playground : null;
  const all =
    playground?.inFlight.map((one) => simulatedMessage(one, playground.nowMs)) ?? recordedMessages();
  return all.filter(isAwaited).slice(-MAX_MESSAGES);
}

/** What a live cluster has just sent, except heartbeats. */
export function liveMessages(): readonly MessageNow[] {
  return run.value
    .messagesBetween(firstLiveMoment(), shownMoment.value)
    .filter(({ kind, flight }) => kind !== 'heartbeat' && isAwaited(flight) && !isCutAtOnce(flight))
    .slice(-MAX_LIVE_MESSAGES)
    .map(({ flight, entries }, index) => {
      const key = `${flight.sentIn} ${flight.to} ${flight.message.type} ${entries[0] ?? index}`;
      return { ...flight, key, entries, fraction: 0.5 };
    });
}

/** Heartbeats are too frequent to draw each: one stands for all that a follower has just received. */
export function liveHeartbeats(): readonly Flight[] {
  const received = run.value
    .messagesBetween(firstLiveMoment(), shownMoment.value)
    .flatMap(({ kind, isResponse, flight }) => (kind === 'heartbeat' && !isResponse ? [flight] : []))
    .filter(({ from, endedIn, isLost }) => from === liveLeader.value && endedIn !== null && !isLost);
  return [...new Map(received.map((flight) => [flight.to, flight])).values()];
}

const isCutAtOnce = ({ from, to, sentIn }: Flight) =>
  sentIn === null || timeline.value.isCutAt(sentIn, from, to);

function recordedMessages(): readonly MessageNow[] {
  const moment = shownMoment.value;
  const counts = new Map<string, number>();
  const countOf = (key: string) => counts.set(key, (counts.get(key) ?? 0) + 1).get(key);
  return run.value.messagesBetween(moment, moment).flatMap(({ flight, entries }) => {
    const { from, to, message, sentIn, endedIn } = flight;
    if (sentIn === null || sentIn > moment || (endedIn !== null && endedIn <= moment)) return [];
    const kind = `${from}->${to} ${message.type}`;
    const [index, twin] = [countOf(kind), countOf(`${kind} ${sentIn}`)];
    if (isCutAtOnce(flight) || (endedIn === null && isOverdue(to, sentIn))) return [];
    const fraction = endedIn === null ? 0.5 : progressOf(sentIn, endedIn);
    const selection = index === 1 ? kind : `${kind} ${index}`;
    return [{ key: `${kind} ${sentIn} ${twin}`, from, to, message, entries, fraction, selection }];
  });
}

/** A live message that has not arrived after this time counts as lost. */
const MAX_FLIGHT_MS = 1000;

const msBetween = (first: number, last: number) => run.value.timeAt(last) - run.value.timeAt(first);

/**
 * True if a live message is presumed lost, since the traces of live servers do not record losses. A message
 * to a paused server is not lost: it arrives when the server resumes.
 */
const isOverdue = (to: string, sentIn: number) =>
  source.value?.kind === 'live' &&
  !timeline.value.isPausedAt(to, shownMoment.value) &&
  msBetween(sentIn, shownMoment.value) > MAX_FLIGHT_MS;

/**
 * A message's progress along its link, from 0 to 1. A simulation has exact times. In any other run, the
 * message advances by the same distance at each moment.
 */
function progressOf(sentIn: number, endedIn: number): number {
  if (source.value?.kind !== 'simulation') return (shownMoment.value - sentIn + 1) / (endedIn - sentIn + 1);
  const wholeMs = msBetween(sentIn, endedIn);
  return wholeMs === 0 ? 0.5 : msBetween(sentIn, shownMoment.value) / wholeMs;
}

/** A message of a simulation at its present moment. Its position is exact. */
function simulatedMessage(simulated: PlaygroundMessage, nowMs: number): MessageNow {
  const { id, from, message, sentMs, arrivesMs } = simulated;
  const entries = 'entries' in message ? message.entries : [];
  return {
    ...simulated,
    key: `simulated ${id}`,
    message: sentMessage({ ...message }).brief,
    entries: entries.map((entry) => run.value.entryOf(from, entry)?.text ?? '?'),
    fraction: arrivesMs === null ? 0.5 : Math.min(1, (nowMs - sentMs) / Math.max(1, arrivesMs - sentMs)),
  };
}

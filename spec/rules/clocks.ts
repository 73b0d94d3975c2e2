/**
 * The time that a leader gives to commands moves only as far as the clocks of a majority have. Raft's safety
 * depends on no clock; a state machine with deadlines does. Each time here is an offset: a Unix time minus
 * the monotonic clock of this server, which stays the same while a clock runs well. No lemma covers these
 * rules: their tests and the simulator's runs of actors do. @paper §5.6
 */

import type { Configuration, NodeId } from '../vocabulary.ts';
import { membersOf } from './membership.ts';
import { isMajority, majorityReached } from './quorum.ts';

/** Clocks that differ by less than this agree, and a smaller jump is followed without a comparison. */
export const CLOCK_TOLERANCE_MS = 2000;

/** A voter has read its clock at some moment between the request and the arrival of its response. */
export interface ClockReading {
  readonly earliest: number;
  readonly latest: number;
}

/** The clocks of the voters that have responded to a request, including that of this server. */
export interface ClockPoll {
  readonly configuration: Configuration;
  readonly readings: ReadonlyMap<NodeId, ClockReading>;
}

/** What a server knows from its latest poll. */
export interface ClockComparison {
  /** Its own clock at that time. */
  readonly ownOffset: number;
  /** The term in which it led at that time, if it did. */
  readonly ledTerm: number | null;
}

/**
 * A clock that has drifted, or whose machine was paused, shows no jump. So a new leader compares it too,
 * before it dates a command. @paper §5.6
 */
export function mustCompareClocks(
  comparison: ClockComparison,
  ownOffset: number,
  ledTerm: number | null,
): boolean {
  return clockHasJumped(comparison, ownOffset) || (ledTerm !== null && ledTerm !== comparison.ledTerm);
}

/** @paper §5.6 */
export function clockHasJumped(comparison: ClockComparison, ownOffset: number): boolean {
  return Math.abs(ownOffset - comparison.ownOffset) > CLOCK_TOLERANCE_MS;
}

/**
 * How far a server keeps the time of its queries behind its clock. `appliedLagMs` is how old the latest
 * command was by that clock when the server applied it. A follower subtracts it, or its query could see a
 * deadline as passed that the leader's next command sees as still ahead. @paper §5.6
 */
export function queryLagMs(appliedLagMs: number, ledTerm: number | null): number {
  return ledTerm === null ? appliedLagMs : 0;
}

/** @paper §5.6 */
export function majorityHasReadClock({ configuration, readings }: ClockPoll): boolean {
  return isMajority(configuration, new Set(readings.keys()));
}

/** True if the clocks of a majority agree with this time. @paper §5.6 */
export function majorityConfirmsTime({ configuration, readings }: ClockPoll, offset: number): boolean {
  const agreeing = new Set<NodeId>();
  for (const [id, { earliest, latest }] of readings)
    if (offset >= earliest - CLOCK_TOLERANCE_MS && offset <= latest + CLOCK_TOLERANCE_MS) agreeing.add(id);
  return isMajority(configuration, agreeing);
}

/** True if all members have responded, or if a majority agrees with one of the clocks. @paper §5.6 */
export function pollIsDecided(poll: ClockPoll): boolean {
  const { configuration, readings } = poll;
  if (membersOf(configuration).every((id) => readings.has(id))) return true;
  return [...readings.values()].some(({ earliest }) => majorityConfirmsTime(poll, earliest));
}

/**
 * Between two clocks that disagree, a server keeps the time that it has. One without a time could only guess,
 * so it waits for a third clock, whose server may be starting too. @paper §5.6
 */
export function pollHasEnoughClocks(poll: ClockPoll, known: number | undefined): boolean {
  return pollIsDecided(poll) || (known !== undefined && majorityHasReadClock(poll));
}

/**
 * The time of a server after a poll. It keeps the time that it had `before`, unless the clocks of a whole
 * majority are later, or earlier. One wrong clock is never such a majority. @paper §5.6
 */
export function agreedTime(poll: ClockPoll, before: number, ownOffset: number): number {
  if (majorityConfirmsTime(poll, ownOffset)) return ownOffset;
  const { configuration, readings } = poll;
  const least = majorityReached(configuration, (id) => readings.get(id)?.earliest ?? -Infinity);
  const most = -majorityReached(configuration, (id) => -(readings.get(id)?.latest ?? Infinity));
  const agreed = Math.min(Math.max(before, least), most);
  return Math.abs(ownOffset - agreed) <= CLOCK_TOLERANCE_MS ? ownOffset : agreed;
}

/**
 * The time `before` a poll. `floor` is the time that the log has reached, or -Infinity. A server that has a
 * time keeps it, unless it is before that, as after a pause of its machine. Any other takes the median of the
 * clocks that the log allows. Of two it takes the earlier one, because the later could fire every stored
 * timer. For the same reason it continues from the log if it has read no majority. @paper §5.6
 */
export function timeBefore(poll: ClockPoll, known: number | undefined, floor: number): number {
  if (known !== undefined) return Math.max(known, floor);
  if (!majorityHasReadClock(poll) && floor > -Infinity) return floor;
  const all = [...poll.readings.values()].sort((one, other) => one.earliest - other.earliest);
  const possible = all.filter(({ latest }) => latest >= floor - CLOCK_TOLERANCE_MS);
  return possible[(possible.length - 1) >> 1]?.earliest ?? floor;
}

/**
 * False if the poll should be repeated. A server without a time that has read no majority could only
 * guess. A late response could confirm a wrong clock, or set the time back, so it is good only for
 * confirming the time that the server has. @paper §5.6
 */
export function pollIsConclusive(poll: ClockPoll, known: number | undefined, ownOffset: number): boolean {
  if (known === undefined && !majorityHasReadClock(poll)) return false;
  const isUnchanged = known !== undefined && Math.abs(ownOffset - known) <= CLOCK_TOLERANCE_MS;
  if (isUnchanged && majorityConfirmsTime(poll, ownOffset)) return true;
  return [...poll.readings.values()].every(({ earliest, latest }) => latest - earliest <= CLOCK_TOLERANCE_MS);
}

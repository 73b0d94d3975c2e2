// @module-tag safety

/** How far the clocks of the voters may move the time of commands. */

import { expect, test } from 'vitest';
import {
  agreedTime,
  type ClockPoll,
  mustCompareClocks,
  pollHasEnoughClocks,
  pollIsConclusive,
  queryLagMs,
  timeBefore,
} from '../../../spec/rules/clocks.ts';
import { simpleConfiguration } from '../../../spec/rules/membership.ts';
import type { NodeId } from '../../../spec/vocabulary.ts';

const HOUR = 3_600_000;
const ids = (count: number) => Array.from({ length: count }, (_, index) => `n${index + 1}` as NodeId);

/** The first of `voterCount` voters have responded with these times. */
function pollOf(voterCount: number, offsets: readonly number[], delayMs = 0): ClockPoll {
  const voters = ids(voterCount);
  const readings = offsets.map(
    (offset, index) => [voters[index] as NodeId, { earliest: offset - delayMs, latest: offset }] as const,
  );
  return { configuration: simpleConfiguration(voters), readings: new Map(readings) };
}

test.each([HOUR, -HOUR])('no minority that is off by %i ms moves the time (§5.6)', (wrong) => {
  for (let voterCount = 2; voterCount <= 7; voterCount += 1)
    for (let wrongCount = 1; 2 * wrongCount <= voterCount; wrongCount += 1)
      for (let responseCount = 1; responseCount <= voterCount; responseCount += 1) {
        const offsets = Array.from({ length: responseCount }, (_, index) => (index < wrongCount ? wrong : 0));

        expect(agreedTime(pollOf(voterCount, offsets), 0, wrong) + 0).toBe(0);
      }
});

test('the time moves as far as the whole of a majority has (§5.6)', () => {
  expect(agreedTime(pollOf(3, [0, HOUR, 2 * HOUR]), 0, 0)).toBe(HOUR);
  expect(agreedTime(pollOf(3, [0, -HOUR, -2 * HOUR]), 0, 0)).toBe(-HOUR);
});

test('responses that were delayed do not set the time back (§5.6)', () => {
  expect(agreedTime(pollOf(3, [HOUR, 0, 0], 5000), 0, HOUR) + 0).toBe(0);
});

test('during a change, the time follows only a majority of both configurations (§6)', () => {
  const poll = pollOf(5, [HOUR, HOUR, 0, 0, 0]);
  const configuration = { ...poll.configuration, voters: ids(3), oldVoters: ids(5).slice(2) };

  expect(agreedTime({ ...poll, configuration }, 0, HOUR) + 0).toBe(0);
});

test('a server that has just started takes the median of the clocks that the log allows (§5.6)', () => {
  expect(timeBefore(pollOf(3, [HOUR, 0, -HOUR]), undefined, -2 * HOUR)).toBe(0);
  expect(timeBefore(pollOf(3, [HOUR, 0]), undefined, -1000)).toBe(0);
  expect(timeBefore(pollOf(3, [-4000, 0]), undefined, -1000)).toBe(0);
});

test('a server without a time that has read no majority continues from the log, if it can (§5.6)', () => {
  expect(timeBefore(pollOf(3, [HOUR]), undefined, -1000)).toBe(-1000);
  expect(timeBefore(pollOf(3, [HOUR]), undefined, -Infinity)).toBe(HOUR);
});

test('no server begins with a time that the log has passed (§5.6)', () => {
  expect(timeBefore(pollOf(3, [0, 10, 20]), undefined, HOUR)).toBe(HOUR);
  expect(timeBefore(pollOf(3, [-HOUR, 0]), -HOUR, 0)).toBe(0);
});

test('only a server without a time waits for a third clock, and only if two disagree (§5.6)', () => {
  expect(pollHasEnoughClocks(pollOf(3, [0, HOUR]), undefined)).toBe(false);
  expect(pollHasEnoughClocks(pollOf(3, [0, HOUR]), 0)).toBe(true);
  expect(pollHasEnoughClocks(pollOf(3, [0, 0]), undefined)).toBe(true);
  expect(pollHasEnoughClocks(pollOf(3, [0, HOUR, -HOUR]), undefined)).toBe(true);
  expect(pollHasEnoughClocks(pollOf(3, [0]), 0)).toBe(false);
});

test('a poll is repeated after a late response, or if it gives a server no time (§5.6)', () => {
  expect(pollIsConclusive(pollOf(3, [0, 0], 1000), undefined, 0)).toBe(true);
  expect(pollIsConclusive(pollOf(3, [0, 0], 3000), undefined, 0)).toBe(false);
  expect(pollIsConclusive(pollOf(3, [0, 0], 3000), -4000, 0)).toBe(false);
  expect(pollIsConclusive(pollOf(3, [0, 0], 3000), 0, 0)).toBe(true);
  expect(pollIsConclusive(pollOf(3, [0]), undefined, 0)).toBe(false);
  expect(pollIsConclusive(pollOf(3, [0]), 0, 0)).toBe(true);
});

test('a server compares clocks again after a jump or its election, but not when it steps down (§5.6)', () => {
  const comparison = { ownOffset: 0, ledTerm: 1 };

  expect(mustCompareClocks(comparison, 1000, 1)).toBe(false);
  expect(mustCompareClocks(comparison, 0, null)).toBe(false);
  expect(mustCompareClocks(comparison, -3000, 1)).toBe(true);
  expect(mustCompareClocks(comparison, 0, 2)).toBe(true);
});

test('the queries of a follower keep behind the clock of the leader, whose own need not (§5.6)', () => {
  expect(queryLagMs(300, null)).toBe(300);
  expect(queryLagMs(300, 1)).toBe(0);
});

/** The timers of a server on a machine that is short of CPU time. */

import { expect, test, vi } from 'vitest';
import type { TimerName } from '../../../generated/server/role.ts';
import { GroupClock } from '../../../runtime/groups/group-clock.ts';
import { HostClock } from '../../../runtime/groups/host-clock.ts';
import { RecentDelay } from '../../../runtime/node/system/recent-delay.ts';
import type { Clock } from '../../../runtime/raft/clock/clock.ts';
import { VirtualClock } from '../../../runtime/raft/clock/virtual-clock.ts';
import { ChartTimers } from '../../../runtime/raft/effects/chart-timers.ts';

/** The time after which the timer expires. The delay becomes known only after the timer has started. */
function expiryMs(timer: TimerName, delayMs: number, wrap = (clock: Clock) => clock) {
  const clock = Object.assign(new VirtualClock(), { recentDelayMs: () => (clock.nowMs() > 0 ? delayMs : 0) });
  let expiredMs: number | undefined;
  const lengths = { electionTimeoutMs: 400, heartbeatIntervalMs: 50 };
  const expire = () => {
    expiredMs = clock.nowMs();
  };
  new ChartTimers(wrap(clock), () => 0.5, lengths, expire).start(timer);
  for (let step = 0; step < 500; step += 1) clock.advance(10);
  return expiredMs;
}

test.each([
  ['electionTimeout', 0, 600],
  ['electionTimeout', 40, 600],
  ['electionTimeout', 80, 1200],
  ['electionTimeout', 1000, 2400],
  ['minimumElectionTimeout', 0, 400],
  ['minimumElectionTimeout', 80, 800],
  ['heartbeatInterval', 1000, 50],
] as const)('%s, while timers are %i ms late, expires after %i ms', (timer, delayMs, expected) => {
  expect(expiryMs(timer, delayMs)).toBe(expected);
});

test('the timers of a group stretch like those of a node', () => {
  expect(expiryMs('electionTimeout', 80, (clock) => new GroupClock(new HostClock(clock)))).toBe(1200);
});

test('an alarm that is due just as its group is quiesced does not wake the group, and is not lost', () => {
  const clock = new VirtualClock();
  const group = new GroupClock(clock);
  const expired: unknown[] = [];
  const lengths = { electionTimeoutMs: 400, heartbeatIntervalMs: 50 };
  const timers = new ChartTimers(
    group,
    () => 0.5,
    lengths,
    (event) => expired.push(event),
  );
  timers.start('electionTimeout');
  clock.advance(500);
  timers.start('electionTimeout');
  const { defer } = VirtualClock.prototype;
  vi.spyOn(clock, 'defer').mockImplementationOnce((task) => {
    group.quiesce();
    defer.call(clock, task);
  });

  clock.advance(5000);

  expect([group.isQuiesced, expired]).toEqual([true, []]);
  group.wake();
  clock.advance(500);
  expect(expired).toHaveLength(1);
});

test('a late timer is remembered although the next ones are on time, and forgotten within seconds', () => {
  const delay = new RecentDelay();

  delay.observe(800, 1000);
  delay.observe(6000, 6000);

  expect([6000, 11_000].map((nowMs) => delay.at(nowMs))).toEqual([100, 50]);
  delay.observe(20_000, 3_600_000);
  expect(delay.at(3_630_000)).toBeLessThan(20);
});

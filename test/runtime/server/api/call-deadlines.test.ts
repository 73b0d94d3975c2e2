/** The deadlines of many calls share one timer. */
import { beforeEach, expect, it } from 'vitest';
import { VirtualClock } from '../../../../runtime/raft/clock/virtual-clock.ts';
import { CallDeadlines } from '../../../../runtime/server/api/http/rpc/direct-calls.ts';

let clock: VirtualClock;
let startedTimers: number;
let deadlines: CallDeadlines;
/** The time at which each call has ended. */
let ended: Map<number, number>;
beforeEach(() => {
  clock = new VirtualClock();
  startedTimers = 0;
  ended = new Map();
  deadlines = new CallDeadlines({
    nowMs: () => clock.nowMs(),
    defer: (task) => clock.defer(task),
    startTimer: (delayMs, fire) => {
      startedTimers += 1;
      return clock.startTimer(delayMs, fire);
    },
  });
});

function begin(deadlineMs: number) {
  const call = { deadlineMs, endAtDeadline: () => void ended.set(deadlineMs, clock.nowMs()) };
  deadlines.add(call);
  return call;
}

it('each call ends at its deadline, in any order', () => {
  for (const deadlineMs of [500, 20, 7000, 21, 500.5]) begin(deadlineMs);
  clock.advance(10);
  begin(15);

  clock.advance(10_000);

  expect([...ended]).toEqual([
    [15, 15],
    [20, 20],
    [21, 21],
    [500, 500],
    [500.5, 501],
    [7000, 7000],
  ]);
});

it('calls that end before their deadlines need few timers', () => {
  for (let call = 0; call < 1000; call += 1) {
    const answered = begin(clock.nowMs() + 5000);
    clock.advance(10);
    deadlines.remove(answered);
  }
  clock.advance(10_000);

  expect(ended.size).toBe(0);
  expect(startedTimers).toBeLessThan(5);
});

it('100,000 open calls from one client do not keep the server busy', () => {
  for (let call = 0; call < 100_000; call += 1) begin(1000 + call / 100);

  clock.advance(2100);

  expect(ended.size).toBe(100_000);
  expect(startedTimers).toBeLessThan(100);
});

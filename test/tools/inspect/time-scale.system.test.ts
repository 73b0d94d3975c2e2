import { expect, it } from 'vitest';
import { TimeScale } from '../../../tools/inspect/timeline/time-scale.ts';

interface At {
  readonly ms: number;
  readonly isRoutine?: boolean;
}

const scaleOf = (moments: readonly At[], isFolded = true, first = 0) =>
  new TimeScale(
    {
      first,
      last: first + moments.length - 1,
      timeMs: (moment) => moments[moment - first]?.ms ?? 0,
      isRoutine: (moment) => moments[moment - first]?.isRoutine === true,
    },
    isFolded,
  );

const every = (stepMs: number, count: number, startMs = 0) =>
  Array.from({ length: count }, (_, position) => ({ ms: startMs + position * stepMs }));

it('an election of 60 ms gets more space than an hour without an event', () => {
  const hourMs = 3_600_000;
  const scale = scaleOf([...every(4, 5), ...every(4, 16, hourMs)]);

  const quiet = scale.positionOf(5) - scale.positionOf(4);
  const election = scale.positionOf(20) - scale.positionOf(5);

  expect(election).toBe(15);
  expect(quiet).toBeLessThan(election + 1);
  expect(scale.folds).toEqual([{ from: 5, to: 4 + quiet - 1 }]);
});

it('heartbeats in a quiet period stand inside of its fold, in their order', () => {
  const heartbeats = Array.from({ length: 20 }, (_, position) => ({
    ms: 100 + position * 50,
    isRoutine: true,
  }));
  const scale = scaleOf([...every(2, 10), ...heartbeats, ...every(2, 10, 1_200)]);

  const positions = Array.from({ length: 40 }, (_, moment) => scale.positionOf(moment));

  expect(positions).toEqual(positions.toSorted((one, other) => one - other));
  expect(new Set(positions).size).toBe(40);
  expect(scale.folds.length).toBe(1);
});

it('without folding, equal times take equal space', () => {
  const scale = scaleOf([{ ms: 0 }, { ms: 10 }, { ms: 1_010 }], false);

  expect(scale.positionOf(2) / scale.positionOf(1)).toBe(101);
  expect(scale.folds).toEqual([]);
});

it('events at the same time can be distinguished', () => {
  const scale = scaleOf([{ ms: 5 }, { ms: 5 }, { ms: 5 }, { ms: 6 }]);

  const found = [0, 1, 2, 3].map((moment) => scale.closestTo(scale.positionOf(moment)));

  expect(found).toEqual([0, 1, 2, 3]);
});

it('a clock that is behind does not turn the time back', () => {
  const scale = scaleOf([{ ms: 100 }, { ms: 98 }, { ms: 104 }]);

  expect(scale.positionOf(1)).toBeGreaterThan(scale.positionOf(0));
  expect(scale.timeAt(scale.positionOf(1))).toBe(100);
});

it('times and positions correspond in both directions', () => {
  const scale = scaleOf([...every(3, 20), ...every(3, 20, 5_000)]);

  for (const timeMs of [0, 4, 30, 57, 2_000, 5_001, 5_057])
    expect(scale.timeAt(scale.positionOfTime(timeMs))).toBeCloseTo(timeMs, 6);
});

it('a run whose first moments were dropped keeps their numbers', () => {
  const scale = scaleOf(every(1, 10), true, 500);

  expect(scale.positionOf(500)).toBe(0);
  expect(scale.closestTo(scale.end)).toBe(509);
  expect(scale.positionOf(3)).toBe(0);
});

it('an empty run has a scale without moments', () => {
  const scale = scaleOf([]);

  expect([scale.end, scale.timeAt(3), scale.positionOf(0)]).toEqual([0, 0, 0]);
});

it('a growing run keeps its scale, as if it had been complete from the beginning', () => {
  const moments = Array.from({ length: 9_000 }, (_, position) => ({
    ms: position * 3 + (position % 1_000 < 10 ? 0 : Math.floor(position / 100) * 200),
    isRoutine: position % 7 > 1,
  }));
  const run = (count: number) => ({
    first: 0,
    last: count - 1,
    timeMs: (moment: number) => moments[moment]?.ms ?? 0,
    isRoutine: (moment: number) => moments[moment]?.isRoutine === true,
  });

  let grown = new TimeScale(run(4_500), true);
  for (let count = 4_501; count <= moments.length; count += 37)
    grown = new TimeScale(run(count), true, grown);
  grown = new TimeScale(run(moments.length), true, grown);

  const whole = new TimeScale(run(moments.length), true);
  expect(moments.map((_, moment) => grown.positionOf(moment))).toEqual(
    moments.map((_, moment) => whole.positionOf(moment)),
  );
  expect(grown.folds).toEqual(whole.folds);
});

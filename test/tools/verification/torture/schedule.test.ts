import { describe, expect, it } from 'vitest';
import { cutsOf, targetsOf } from '../../../../tools/verification/torture/fault-targets.ts';
import {
  drawSchedule,
  faultClasses,
  faultGroups,
  type ScheduledFault,
} from '../../../../tools/verification/torture/schedule.ts';

const TEN_MINUTES = 600_000;
const schedule = drawSchedule({ seed: 7, forMs: TEN_MINUTES, faults: faultClasses });
const names = ['n1', 'n2', 'n3', 'n4', 'n5'];

describe('a schedule', () => {
  it('depends only on the seed, the duration and the kinds of faults', () => {
    const options = { forMs: TEN_MINUTES, faults: faultClasses };

    expect(drawSchedule({ ...options, seed: 7 })).toEqual(schedule);
    expect(drawSchedule({ ...options, seed: 8 })).not.toEqual(schedule);
  });

  it('of ten minutes has every kind of fault, and all of them end in time', () => {
    expect(new Set(schedule.map(({ kind }) => kind))).toEqual(new Set(faultClasses));
    for (const { atMs, forMs } of schedule) expect(atMs + forMs).toBeLessThanOrEqual(TEN_MINUTES);
  });

  it('has only the requested kinds of faults', () => {
    const kills = drawSchedule({ seed: 7, forMs: TEN_MINUTES, faults: ['kill'] });

    expect(new Set(kills.map(({ kind }) => kind))).toEqual(new Set(['kill']));
  });

  it.each(faultGroups)('has no overlapping faults of the same group: %s, %s …', (...kinds) => {
    const group = schedule.filter(({ kind }) => kinds.includes(kind));

    group.slice(1).forEach(({ atMs }, i) => {
      const previous = group[i] as ScheduledFault;
      expect(atMs).toBeGreaterThan(previous.atMs + previous.forMs);
    });
  });

  it('has overlapping faults of different groups', () => {
    const overlaps = schedule.filter((fault, i) => {
      const next = schedule[i + 1];
      return next !== undefined && next.atMs < fault.atMs + fault.forMs;
    });

    expect(overlaps.length).toBeGreaterThan(10);
  });
});

const fault: ScheduledFault = {
  number: 1,
  kind: 'kill',
  targets: 'one',
  atMs: 0,
  forMs: 1,
  strength: 1,
  draw: 3,
};

describe('the servers that a fault targets', () => {
  it('are the leader, a minority or all, and depend only on the seed of the fault', () => {
    expect(targetsOf({ ...fault, targets: 'leader' }, names, 'n4')).toEqual(['n4']);
    expect(targetsOf({ ...fault, targets: 'leader' }, names, null)).toHaveLength(1);
    expect(targetsOf({ ...fault, kind: 'isolate-leader' }, names, 'n4')).toEqual(['n4']);
    expect(targetsOf({ ...fault, targets: 'minority' }, names, 'n4')).toHaveLength(2);
    expect(targetsOf({ ...fault, targets: 'all' }, names, 'n4')).toEqual(names);
    expect(targetsOf(fault, names, 'n4')).toEqual(targetsOf(fault, names, 'n1'));
  });

  it('neither send nor receive when the leader is isolated', () => {
    const cuts = cutsOf({ ...fault, kind: 'isolate-leader' }, names, 'n4');

    expect(cuts).toHaveLength(8);
    for (const cut of cuts) expect(cut).toContain('n4');
  });

  it('either cannot send or cannot receive when one direction is cut', () => {
    const draws = [1, 2, 3, 4, 5, 6, 7, 8];
    const directions = draws.map((draw) => {
      const cuts = cutsOf({ ...fault, kind: 'one-way', targets: 'leader', draw }, names, 'n4');
      expect(cuts).toHaveLength(4);
      return cuts.every(([from]) => from === 'n4') ? 'mute' : cuts.every(([, to]) => to === 'n4') && 'deaf';
    });

    expect(new Set(directions)).toEqual(new Set(['mute', 'deaf']));
  });

  it('keep all connections when they are the bridge between two halves', () => {
    const cuts = cutsOf({ ...fault, kind: 'bridge', targets: 'leader' }, names, 'n4');

    expect(cuts).toHaveLength(8);
    for (const cut of cuts) expect(cut).not.toContain('n4');
  });

  it('are cut off from the other side of a partition, in both directions', () => {
    const cuts = cutsOf({ ...fault, kind: 'partition' }, names, 'n4');

    expect([...new Set(cuts.map(([from]) => from))].sort()).toEqual(names);
    expect(cuts.length === 8 || cuts.length === 12).toBe(true);
    for (const [from, to] of cuts) expect(cuts).toContainEqual([to, from]);
  });
});

import { describe, expect, it } from 'vitest';
import { system } from '../../../../tools/kit/checker/index.ts';
import { textOfSimulation } from '../../../../tools/kit/checker/report.ts';
import { simulateSystem } from '../../../../tools/kit/checker/simulate-system.ts';
import { careless, lock } from './lock-system.ts';

const limits = { runs: 500, seed: 1 };

describe('random runs of a lock with leases', () => {
  it('violate nothing', () => {
    const found = simulateSystem(lock, { runs: 50, seed: 1 });

    expect(found).toMatchObject({ violation: null, runs: 50 });
    expect(found.steps).toBeGreaterThan(5_000);
  });

  it('find the missing fencing check, and the seed reproduces it', () => {
    const given = system({ ...lock, actors: { ...lock.actors, server: careless } });

    const found = simulateSystem(given, limits);
    const again = simulateSystem(given, { runs: 1, seed: found.seed ?? 0 });

    expect(found.violation?.title).toBe('a write replaces that of a newer holder');
    expect(again.run.slice(0, found.run.length)).toEqual(found.run);
    expect(textOfSimulation(given, found)).toContain(`npx raftchart simulate --seed ${found.seed}`);
  });
});

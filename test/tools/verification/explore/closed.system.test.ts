import { describe, expect, it } from 'vitest';
import { explore } from '../../../../tools/verification/explore/explore-cluster.ts';
import { presets } from '../../../../tools/verification/explore/presets.ts';
import { oneTerm, two } from './tiny-bounds.ts';

describe('the explorer closes', () => {
  it('the quick preset, with the same states each time', () => {
    const found = explore(presets.quick.bounds);

    expect(found.counterexample).toBeNull();
    expect(found).toMatchObject({ closed: true, distinct: 31_708, transitions: 220_455, depth: 22 });
  });

  it('two servers whose writes end late and are lost in a crash', () => {
    const found = explore({ ...two, slowWrites: 2 });

    expect(found.counterexample).toBeNull();
    expect(found.closed).toBe(true);
    expect(found.locals).toBeGreaterThan(explore(two).locals);
  });

  it('two servers whose state machines lag, with the same states each time (Figure 2)', () => {
    const found = explore(presets['slow-machine'].bounds);

    expect(found.counterexample).toBeNull();
    expect(found).toMatchObject({ closed: true, distinct: 18_345, transitions: 52_535, depth: 23 });
  });

  it('a server alone, which elects itself and commits', () => {
    const found = explore({
      ...oneTerm,
      servers: 1,
      voters: 1,
      term: 3,
      log: 3,
      requests: 2,
      restarts: 1,
      slowWrites: 3,
    });

    expect(found.counterexample).toBeNull();
    expect(found.closed).toBe(true);
  });

  it('a server that joins or replaces another, with the same states each time (§6)', () => {
    const found = explore(presets.replacement.bounds);

    expect(found.counterexample).toBeNull();
    expect(found).toMatchObject({ closed: true, distinct: 2197, transitions: 5660, depth: 16 });
  });

  it('a learner that receives a snapshot in chunks, with the same states each time (§7)', () => {
    const found = explore({ ...presets.newcomer.bounds, compactions: 1 });

    expect(found.counterexample).toBeNull();
    expect(found).toMatchObject({ closed: true, distinct: 38_069, transitions: 95_334, depth: 35 });
  });

  it('nothing that has more states than it may find', () => {
    const found = explore(oneTerm, { maxStates: 100 });

    expect(found.closed).toBe(false);
    expect(found.waiting).toBeGreaterThan(0);
  });
});

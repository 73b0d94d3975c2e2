/** The migration chart: every interleaving of its leaders within small bounds. */

import { describe, expect, it } from 'vitest';
import { exploreSystem } from '../../../tools/kit/checker/explore-system.ts';
import { withCrashes, withReliableNetwork, withTwoLeaders } from './migration-system.ts';

const limits = { maxStates: 200_000 };

describe('the model checker finds', () => {
  it('no violation if a deposed leader goes on while the new one cancels', () => {
    expect(exploreSystem(withTwoLeaders(), limits)).toMatchObject({ verdict: 'safe', violation: null });
  });

  it('no violation if the leader crashes at any step', () => {
    expect(exploreSystem(withCrashes(1), limits)).toMatchObject({ verdict: 'safe', violation: null });
  });

  it('that every migration ends, in spite of crashes and requests to cancel it', () => {
    expect(exploreSystem(withReliableNetwork(2), limits).verdict).toBe('safe');
  });

  it('that a migration may never end if the source refuses to seal twice', () => {
    const { violation } = exploreSystem(withReliableNetwork(1, 'the source refuses to seal twice'), limits);

    expect(JSON.stringify(violation)).toContain('the migration ends');
  });

  it.each([
    ['the leader cancels only in the directory', 'the directory names a shard that does not own the range'],
    ['the source cancels by raising its epoch', 'the owner lacks an acknowledged write'],
    [
      'the source lets a deposed leader seal after the cancellation',
      'the directory names a shard that does not own the range',
    ],
  ] as const)('that if %s, %s', (fault, property) => {
    expect(JSON.stringify(exploreSystem(withTwoLeaders(fault), limits).violation)).toContain(property);
  });
});

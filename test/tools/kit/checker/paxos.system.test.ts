import { describe, expect, it } from 'vitest';
import { exploreSystem } from '../../../../tools/kit/checker/explore-system.ts';
import { system } from '../../../../tools/kit/checker/index.ts';
import { paxos, stubborn } from './paxos-system.ts';

const limits = { maxStates: 20_000 };

describe('Paxos', () => {
  it('chooses one value, despite lost and duplicated messages', () => {
    const found = exploreSystem(system({ ...paxos, network: { duplicates: Infinity } }), limits);

    expect(found).toMatchObject({ verdict: 'safe', coverage: { untaken: [] } });
  });

  it('chooses two if a proposer ignores earlier votes', () => {
    const found = exploreSystem(system({ ...paxos, actors: { ...paxos.actors, bob: stubborn } }), limits);

    expect(found.violation).toMatchObject({ kind: 'agree' });
  });

  it('chooses two if an acceptor forgets its vote in a crash', () => {
    const verdictWith = (disk: NonNullable<typeof paxos.disk>) =>
      exploreSystem(system({ ...paxos, crashes: 1, disk }), limits).verdict;

    expect([verdictWith(paxos.disk ?? {}), verdictWith({})]).toEqual(['safe', 'unsafe']);
  });
});

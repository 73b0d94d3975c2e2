/** Chooses the servers that a leader can reach, as a bit mask. */

import type { SeededRandom } from '../../explore/seeded-random.ts';
import { indexOfServer } from './cluster-settings.ts';
import type { Run } from './run.ts';

/** A random subset of the servers, or a minimal quorum. */
export function drawConnected(run: Run, first: number, random: SeededRandom): number {
  if (random.chance(0.5)) return drawQuorum(run, first, random);
  return [...run.servers.keys()].reduce(
    (bits, server) => (random.chance(0.6) ? bits | (1 << server) : bits),
    1 << first,
  );
}

/**
 * A bit mask of the server `first` and a minimal quorum of its configuration. Minimal quorums overlap as
 * little as possible, so a bug in counting quorums is likely to produce two disjoint ones.
 */
export function drawQuorum({ servers }: Run, first: number, random: SeededRandom): number {
  const { voters, oldVoters } = (servers[first] as (typeof servers)[number]).live.configuration;
  let quorum = 1 << first;
  for (const half of [oldVoters, voters]) {
    const indexes = half.map(indexOfServer);
    const others = indexes.filter((index) => (quorum & (1 << index)) === 0);
    const known = indexes.length - others.length;
    for (let count = known; 2 * count <= indexes.length && others.length > 0; count += 1)
      quorum |= 1 << (others.splice(random.below(others.length), 1)[0] as number);
  }
  return quorum;
}

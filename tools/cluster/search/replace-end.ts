/**
 * A server leads without the last entries of another one, and replaces them. They are not committed, so this
 * is allowed, but everything that depended on them must be undone. @paper §5.3, §6
 */

import { lastIndexOf, termIn } from '../../../spec/cluster-view.ts';
import type { SeededRandom } from '../../explore/seeded-random.ts';
import { changeFor, crashFor, proposalFor } from './drawn-events.ts';
import { elect } from './elections.ts';
import { deliverAmong, drawMoment, type EventMix } from './phases.ts';
import { findWinners } from './rivals.ts';
import type { Run } from './run.ts';
import type { SearchedServer } from './searched-server.ts';

export function replaceEnd(run: Run, random: SeededRandom, { kinds }: EventMix): void {
  const longest = longestLog(run, random);
  // Perhaps its last entries were not on its disk.
  if (random.chance(0.4)) {
    const crashed = random.chance(0.5) ? longest : random.below(run.servers.length);
    run.take(crashFor({ run, server: crashed, random }));
  }
  const { live } = run.servers[longest] as SearchedServer;
  const last = lastIndexOf(live);
  const winners = findWinners(run).filter(({ log }) => termIn(log, last) !== termIn(live, last));
  if (winners.length === 0) return;
  const { candidate, supporters } = random.pick(winners);
  run.take({ kind: 'loss' });
  const connected = supporters | (1 << longest);
  if (!elect(run, { candidate, connected: supporters, random })) return;
  deliverAmong(run, connected, { random, endsWith: drawMoment(random) });
  const draw = kinds.includes('change') && random.chance(0.5) ? changeFor : proposalFor;
  run.take(draw({ run, server: candidate, random }));
  deliverAmong(run, random.chance(0.5) ? supporters : connected, { random, endsWith: drawMoment(random) });
}

/** The server with the newest last entry. */
function longestLog({ servers }: Run, random: SeededRandom): number {
  const scores = servers.map(({ live }) => {
    const last = lastIndexOf(live);
    return 100 * termIn(live, last) + last + random.fraction();
  });
  return scores.indexOf(Math.max(...scores));
}

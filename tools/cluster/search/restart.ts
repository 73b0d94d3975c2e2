/**
 * Checks that a server loses no persistent state in a restart after all its writes have completed.
 * @paper Figure 2, §7
 */

import { lastIndexOf, sameMembers, termIn } from '../../../spec/cluster-view.ts';
import type { SeededRandom } from '../../explore/seeded-random.ts';
import { snapshotFor } from './drawn-events.ts';
import type { Run } from './run.ts';
import type { SearchedServer } from './searched-server.ts';

/**
 * Restarts a random server in a copy of the run. Returns the copy if the server lost state or safety was
 * violated, and otherwise null.
 */
export function forgetfulRestart(run: Run, random: SeededRandom): Run | null {
  const server = random.below(run.servers.length);
  const copy = run.copy();
  const live = () => (copy.servers[server] as SearchedServer).live;
  if (random.chance(0.7)) copy.take(snapshotFor({ run: copy, server, random }));
  copy.take({ kind: 'work', server });
  const { isFull, orders } = (copy.servers[server] as SearchedServer).disk;
  if (copy.harm.violation !== null) return copy;
  if (isFull || orders.length > 0) return null;
  const before = live();
  copy.take({ kind: 'crash', server, keptCount: 0, keepsSnapshot: true });
  return copy.harm.violation === null && knowsTheSame(before, live()) ? null : copy;
}

type Live = SearchedServer['live'];

function knowsTheSame(one: Live, other: Live): boolean {
  const last = lastIndexOf(one);
  return (
    one.currentTerm === other.currentTerm &&
    one.votedFor === other.votedFor &&
    last === lastIndexOf(other) &&
    termIn(one, last) === termIn(other, last) &&
    sameMembers(one.configuration, other.configuration)
  );
}

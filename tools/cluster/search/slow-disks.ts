/**
 * Some disks write slowly. Votes, acknowledgements and entries wait for them, while others are elected,
 * change the members, send snapshots or restart. @paper Figure 2
 */

import type { SeededRandom } from '../../explore/seeded-random.ts';
import { slowDisk } from './actions.ts';
import { changeFor, crashFor, heartbeatFor, proposalFor, snapshotFor } from './drawn-events.ts';
import { anyLeader, elect } from './elections.ts';
import { deliverAmong, type EventMix, everyone } from './phases.ts';
import { slowDisks } from './prepared-clusters.ts';
import type { Run } from './run.ts';

/** A leader appends something, and before it is on all disks, another server wants to lead. */
export function decideDuringWrites(run: Run, random: SeededRandom, { kinds }: EventMix): void {
  const leader = anyLeader(run, random);
  if (leader === null || run.servers.length < 2) return;
  const candidate = random.pick([...run.servers.keys()].filter((server) => server !== leader));
  slowDisks(run, random, candidate);
  const others = everyone(run) & ~(1 << candidate);
  const isChange = kinds.includes('change') && random.chance(0.4);
  for (let count = random.between(1, 2); count > 0; count -= 1) {
    run.take((isChange ? changeFor : proposalFor)({ run, server: leader, random }));
    deliverAmong(run, random.chance(0.8) ? others : everyone(run), { random });
    if (random.chance(0.3)) endOneWrite(run, random);
  }
  if (random.chance(0.3)) disturb(run, leader, random);
  elect(run, { candidate, connected: everyone(run) & ~(1 << leader), random });
  if (random.chance(0.3)) endOneWrite(run, random);
}

/** Later orders of the server still wait. */
function endOneWrite(run: Run, random: SeededRandom): void {
  run.take({ kind: 'work', server: random.below(run.servers.length), slowness: slowDisk });
}

function disturb(run: Run, leader: number, random: SeededRandom): void {
  const server = random.below(run.servers.length);
  run.take(random.pick([crashFor, snapshotFor])({ run, server, random }));
  run.take(heartbeatFor({ run, server: leader, random }));
  deliverAmong(run, everyone(run), { random, most: random.below(6) });
}

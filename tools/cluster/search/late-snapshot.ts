/**
 * A follower needs a snapshot, and stores it slowly or gets only a part. Meanwhile another server leads, and
 * sends entries or a snapshot of its own. @paper §7
 */

import type { SeededRandom } from '../../explore/seeded-random.ts';
import { slowDisk, slowSnapshot } from './actions.ts';
import { changeFor, proposalFor, snapshotFor } from './drawn-events.ts';
import { elect } from './elections.ts';
import { leads } from './harm-watch.ts';
import { deliverAmong, drawMoment, type EventMix, everyone } from './phases.ts';
import type { Run } from './run.ts';

export function delaySnapshot(run: Run, random: SeededRandom, { kinds }: EventMix): void {
  const follower = random.below(run.servers.length);
  const others = [...run.servers.keys()].filter((server) => server !== follower);
  const connected = everyone(run) & ~(1 << follower);
  const leader = others.find((server) => leads((run.servers[server] as Run['servers'][number]).live));
  const first = leader ?? random.pick(others);
  if (leader === undefined && !elect(run, { candidate: first, connected, random })) return;
  const actionFor = kinds.includes('change') && random.chance(0.5) ? changeFor : proposalFor;
  for (const draw of [proposalFor, actionFor, snapshotFor]) {
    run.take(draw({ run, server: first, random }));
    deliverAmong(run, connected, { random, endsWith: draw === actionFor ? drawMoment(random) : null });
  }
  if (random.chance(0.7))
    run.take({ kind: 'slow', server: follower, parts: random.pick([slowSnapshot, slowDisk]) });
  run.take({ kind: 'loss' });
  run.take(proposalFor({ run, server: first, random }));
  deliverAmong(run, everyone(run), { random, most: random.between(4, 30) });
  run.take({ kind: 'loss' });
  const second = random.pick(others);
  if (
    second !== first &&
    elect(run, { candidate: second, connected: everyone(run) & ~(1 << first), random })
  ) {
    if (random.chance(0.3)) run.take(snapshotFor({ run, server: second, random }));
    run.take(actionFor({ run, server: second, random }));
    deliverAmong(run, everyone(run) & ~(1 << first), { random, endsWith: drawMoment(random) });
  }
  run.take({ kind: 'work', server: follower });
}

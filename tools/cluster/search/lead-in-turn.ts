/** Servers lead in turn. Each appends something that reaches only some others. @paper Figure 8 */

import type { SeededRandom } from '../../explore/seeded-random.ts';
import { type ServerAction, slowDisk } from './actions.ts';
import { drawConnected } from './connected-servers.ts';
import { changeFor, type Drawing, proposalFor, slownessFor, snapshotFor } from './drawn-events.ts';
import { type Election, elect } from './elections.ts';
import { deliverAmong, deliverLate, drawMoment, type EventMix } from './phases.ts';
import type { Run } from './run.ts';

export function leadInTurn(run: Run, random: SeededRandom, eventMix: EventMix): void {
  const servers = [...run.servers.keys()];
  const slowest = random.chance(0.3) ? random.pick(servers) : null;
  if (slowest !== null) run.take(slownessFor({ run, server: slowest, random }));
  const draw = drawerFor(eventMix, random);
  for (let period = random.between(2, 5); period > 0 && run.harm.violation === null; period -= 1) {
    if (random.chance(0.8)) run.take({ kind: 'loss' });
    if (random.chance(0.2)) deliverLate(run);
    if (slowest !== null && random.chance(0.3))
      run.take({ kind: 'work', server: slowest, slowness: slowDisk });
    const candidate = random.pick(servers);
    const connected = drawConnected(run, candidate, random);
    const endsWith = random.pick(['election', 'commit', 'change', null] as const);
    if (elect(run, { candidate, connected, random, endsWith }))
      appendSome(run, { candidate, connected, random }, draw);
  }
  // What it had begun ends late.
  if (slowest !== null) run.take({ kind: 'work', server: slowest });
}

function appendSome(run: Run, { candidate, connected, random }: Election, draw: () => Draw): void {
  for (let count = random.below(4); count > 0; count -= 1) {
    run.take(draw()({ run, server: candidate, random }));
    // A change of members also changes how many servers a commit needs.
    const reached = random.chance(0.4) ? connected : drawConnected(run, candidate, random);
    if (random.chance(0.7)) deliverAmong(run, reached, { random, endsWith: drawMoment(random) });
  }
}

type Draw = (drawing: Drawing) => ServerAction;

/** All leaders change the members, or none does. */
function drawerFor({ kinds }: EventMix, random: SeededRandom): () => Draw {
  const usual = kinds.includes('change') && random.chance(0.5) ? changeFor : proposalFor;
  const snapshots = kinds.includes('snapshot') ? 0.25 : 0;
  return () => (random.chance(snapshots) ? snapshotFor : usual);
}

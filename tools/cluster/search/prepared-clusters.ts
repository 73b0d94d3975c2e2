/**
 * Sets up the starting states of attacks. Random phases rarely combine conflicting logs, busy or full disks,
 * and snapshots that replace entries which a follower needs. @paper Figures 2, 7 and 12
 */

import type { SeededRandom } from '../../explore/seeded-random.ts';
import { slowDisk } from './actions.ts';
import { drawConnected } from './connected-servers.ts';
import { proposalFor, slownessFor, snapshotFor } from './drawn-events.ts';
import { anyLeader, elect } from './elections.ts';
import { deliverAmong, everyone } from './phases.ts';
import type { Run } from './run.ts';

export function prepare(run: Run, random: SeededRandom): void {
  if (random.chance(0.15)) compact(run, random);
  if (random.chance(0.3)) splitLogs(run, random);
  const server = random.below(run.servers.length);
  if (random.chance(0.06)) run.take({ kind: 'fullDisk', server });
  if (random.chance(0.1)) run.take(slownessFor({ run, server, random }));
  if (random.chance(0.3)) slowDisks(run, random);
  if (random.chance(0.2)) append(run, random);
}

/** Returns the leader. */
function append(run: Run, random: SeededRandom): number | null {
  const server = anyLeader(run, random);
  if (server === null) return null;
  run.take(proposalFor({ run, server, random }));
  deliverAmong(run, drawConnected(run, server, random), { random });
  return server;
}

/** The leader takes a snapshot. Some followers may need it later. */
function compact(run: Run, random: SeededRandom): void {
  const server = append(run, random);
  if (server !== null) run.take(snapshotFor({ run, server, random }));
}

/**
 * Makes logs diverge: a leader appends entries that reach few followers or none, and then another leader does
 * the same without them.
 */
function splitLogs(run: Run, random: SeededRandom): void {
  const first = anyLeader(run, random);
  if (first === null) return;
  appendAlone(run, first, random);
  const others = [...run.servers.keys()].filter((server) => server !== first);
  const candidate = others.length === 0 ? first : random.pick(others);
  const connected = everyone(run) & ~(1 << first);
  if (elect(run, { candidate, connected, random, endsWith: 'election' })) appendAlone(run, candidate, random);
}

function appendAlone(run: Run, server: number, random: SeededRandom): void {
  run.take({ kind: 'loss' });
  for (let count = random.between(1, 2); count > 0; count -= 1)
    run.take(proposalFor({ run, server, random }));
  deliverAmong(run, drawConnected(run, server, random), { random, most: random.pick([0, 0, 1, 3]) });
  run.take({ kind: 'loss' });
}

/** All but `fast` may be slow. Their writes end when an attack or a phase lets them. */
export function slowDisks(run: Run, random: SeededRandom, fast = -1): void {
  const first = random.below(run.servers.length);
  for (const server of run.servers.keys())
    if (server !== fast && (server === first || random.chance(0.3)))
      run.take({ kind: 'slow', server, parts: slowDisk });
}

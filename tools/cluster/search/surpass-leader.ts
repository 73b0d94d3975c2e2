/**
 * The server that knows most is cut off while it commits or renews its lease. Others lose what is not on
 * their disks, elect a leader and commit. Then a client reads from the first server.
 */

import type { SeededRandom } from '../../explore/seeded-random.ts';
import { slowDisk } from './actions.ts';
import { indexOfServer, nameOfServer, TIMEOUT_MS } from './cluster-settings.ts';
import { drawConnected, drawQuorum } from './connected-servers.ts';
import { changeFor, crashFor, type Drawing, heartbeatFor, proposalFor, readFor } from './drawn-events.ts';
import { elect, quorumTimer } from './elections.ts';
import { leads } from './harm-watch.ts';
import { leadAgain } from './lead-again.ts';
import { deliver, deliverAmong, deliverLate, drawMoment, type EventMix, everyone } from './phases.ts';
import type { Run } from './run.ts';

export function surpassLeader(run: Run, random: SeededRandom, eventMix: EventMix): void {
  const top = (random.chance(0.2) ? leadAgain(run, random) : null) ?? mostAdvanced(run, random);
  const others = [...run.servers.keys()].filter((server) => server !== top);
  if (others.length === 0) return;
  if (random.chance(0.6)) commitWithFew(run, { top, random, eventMix });
  if (random.chance(0.7)) run.take({ kind: 'loss' });
  const crashes = random.pick([0, 0.5, 1]);
  for (const server of others) if (random.chance(crashes)) run.take(crashFor({ run, server, random }));
  const rest = everyone(run) & ~replaceLeader(run, { top, others, random });
  run.take(readFor({ run, server: top, random }));
  // Answers from before the election may arrive only now.
  if (random.chance(0.5)) deliverTo(run, top);
  deliverAmong(run, rest, { random });
}

/** Those that are in flight, in their order. */
function deliverTo(run: Run, server: number): void {
  const name = nameOfServer(server);
  for (let count = run.messages.filter(({ to }) => to === name).length; count > 0; count -= 1)
    deliver(
      run,
      run.messages.findIndex(({ to }) => to === name),
    );
}

function mostAdvanced({ servers }: Run, random: SeededRandom): number {
  const scores = servers.map(({ live }) => 4 * live.commitIndex + (leads(live) ? 2 : 0) + random.fraction());
  return scores.indexOf(Math.max(...scores));
}

interface Attacked {
  readonly top: number;
  readonly others: readonly number[];
  readonly random: SeededRandom;
  readonly eventMix: EventMix;
}

/**
 * Only some servers still hear the first one when it commits something, or renews its lease. Some answers are
 * late.
 */
function commitWithFew(run: Run, { top, random, eventMix }: Omit<Attacked, 'others'>): void {
  const hasLeases = run.settings.limits.leaseLimits !== null;
  const drawing: Drawing = { run, server: top, random };
  const last = eventMix.kinds.includes('change') ? changeFor : proposalFor;
  const drawn = hasLeases
    ? [readFor, heartbeatFor, proposalFor, last]
    : [proposalFor, proposalFor, readFor, last];
  for (let rounds = random.pick([1, 1, 2]); rounds > 0 && run.harm.violation === null; rounds -= 1) {
    if (hasLeases) run.take({ kind: 'time', ms: random.pick([0.1, 0.3, 0.6, 0.9]) * TIMEOUT_MS });
    run.take({ ...random.pick(drawn)(drawing), slowness: random.chance(0.2) ? slowDisk : 0 });
    const connected = drawConnected(run, top, random);
    const silent = random.chance(0.3) ? connected & ~(1 << top) : 0;
    deliverAmong(run, connected, { random, silent, endsWith: drawMoment(random) });
  }
  if (random.chance(0.5)) deliverAmong(run, everyone(run), { random, silent: 1 << top });
  if (random.chance(0.5)) {
    deliverLate(run);
    deliverAmong(run, everyone(run) & ~(1 << top), { random });
  }
}

/** Returns the servers that know the new leader, as bits. The others may still follow the old one. */
function replaceLeader(run: Run, { top, others, random }: Omit<Attacked, 'eventMix'>): number {
  const target = random.pick(others);
  const candidate = random.chance(0.25) ? handOver(run, top, target) : target;
  const isSmall = random.chance(0.5);
  const connected = (isSmall ? drawQuorum(run, candidate, random) : everyone(run)) & ~(1 << top);
  const endsWith = random.chance(0.3) ? 'election' : null;
  if (!elect(run, { candidate, connected, random, endsWith })) return connected;
  // The new leader may not know yet what is committed.
  if (random.chance(0.5)) run.take(readFor({ run, server: candidate, random }));
  run.take(proposalFor({ run, server: candidate, random }));
  deliverAmong(run, connected, { random });
  return connected;
}

/**
 * The leader hands over by itself, or because a client wants it. Returns the server that was told to start an
 * election. The old leader does not hear of it.
 */
function handOver(run: Run, server: number, target: number): number {
  const event = { type: 'TransferRequested', token: 0, target: nameOfServer(target) } as const;
  const order = () => run.messages.findIndex(({ message }) => message.type === 'TimeoutNowRequest');
  if (order() < 0 && run.settings.limits.priorities?.length)
    run.take({ kind: 'timer', server, timer: quorumTimer });
  if (order() < 0) run.take({ kind: 'event', server, event });
  const sending = run.messages[order()];
  if (sending === undefined) return target;
  deliver(run, order());
  return indexOfServer(sending.to);
}

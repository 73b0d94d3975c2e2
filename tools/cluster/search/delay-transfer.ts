/**
 * A leader transfers leadership, but the target is told so late. Meanwhile the leader may have given up the
 * transfer, and renewed its lease. @thesis §3.10, §6.4.1
 */

import type { SeededRandom } from '../../explore/seeded-random.ts';
import { indexOfServer, nameOfServer, TIMEOUT_MS } from './cluster-settings.ts';
import { heartbeatFor, proposalFor, readFor } from './drawn-events.ts';
import { anyLeader, quorumTimer } from './elections.ts';
import { deliver, deliverAmong, everyone } from './phases.ts';
import type { Run } from './run.ts';

export function delayTransfer(run: Run, random: SeededRandom): void {
  const server = anyLeader(run, random);
  if (server === null) return;
  const target = beginTransfer(run, server, random);
  if (target === null) return;
  const order = { server: target, from: nameOfServer(server), type: 'TimeoutNowRequest', nth: 0 } as const;
  run.take({ ...order, kind: 'arrival', isDelayed: true });
  for (let count = random.below(5); count > 0 && run.harm.violation === null; count -= 1) {
    run.take(
      random.pick([
        heartbeatFor({ run, server, random }),
        proposalFor({ run, server, random }),
        { kind: 'time', ms: 0.3 * TIMEOUT_MS } as const,
        { kind: 'timer', server, timer: quorumTimer } as const,
      ]),
    );
    deliverAmong(run, everyone(run), { random });
  }
  while (placeOfOrder(run) < 0) if (!run.take({ kind: 'late' })) return;
  deliver(run, placeOfOrder(run));
  deliverAmong(run, everyone(run) & ~(1 << server), { random });
  run.take(readFor({ run, server, random }));
}

/** Returns the server that is told to start an election, or null. The leader may have chosen it by itself. */
function beginTransfer(run: Run, server: number, random: SeededRandom): number | null {
  const periods = run.settings.limits.priorities?.length ? 3 : 0;
  for (let count = 0; count < periods && placeOfOrder(run) < 0; count += 1) {
    run.take(heartbeatFor({ run, server, random }));
    deliverAmong(run, everyone(run), { random });
    run.take({ kind: 'timer', server, timer: quorumTimer });
  }
  const event = { type: 'TransferRequested', token: 0, target: null } as const;
  if (placeOfOrder(run) < 0) run.take({ kind: 'event', server, event });
  const sending = run.messages[placeOfOrder(run)];
  return sending === undefined ? null : indexOfServer(sending.to);
}

const placeOfOrder = ({ messages }: Run) =>
  messages.findIndex(({ message }) => message.type === 'TimeoutNowRequest');

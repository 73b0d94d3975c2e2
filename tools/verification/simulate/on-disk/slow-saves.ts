/** Makes saves slow in a healthy cluster under load, and checks that they pause nobody else. */

import { defined } from '../../../../runtime/base/assert.ts';
import { openSession } from '../../../../runtime/raft/sessions/client-session.ts';
import type { HostsPlan } from '../hosts/hosts-plan.ts';
import type { World } from '../world.ts';
import type { DiskServer } from './disk-server.ts';
import type { ListClients } from './list-clients.ts';

const SAVE_TICKS = 3000;
const PHASE_TICKS = 3 * SAVE_TICKS;
const NEAR_PAUSE_TICKS = 1000;
/**
 * On a distant link, a write waits until the leader's next heartbeat finds the save long, and for round
 * trips: two to reach the leader and let it apply its log, two for the election, and four to reach the next
 * leader, be committed and be applied.
 */
const distantPauseTicks = (roundTripTicks: number) => LONG_SAVE_TICKS + HEARTBEAT_TICKS + 8 * roundTripTicks;
const HEARTBEAT_TICKS = 60;
/** A write also waits for a save that its own member begins, until that is long. */
const LONG_SAVE_TICKS = 600;
const PROBE_TICKS = 100;

export async function saveSlowly(
  world: World<HostsPlan>,
  servers: readonly DiskServer[],
  clients: ListClients,
): Promise<void> {
  const { timeline } = world;
  const { slowSaves } = defined(world.plan.onDisk);
  const statusOf = ({ program }: DiskServer) => defined(program).member.status();
  const leader = servers.find((server) => statusOf(server).leaderId === server.id);
  if (slowSaves === null || leader === undefined) return;
  const slow = slowSaves === 'all' ? servers : [leader];
  const termBefore = statusOf(leader).currentTerm;
  const endTick = timeline.tick + PHASE_TICKS;
  const pauseTicks = Math.max(NEAR_PAUSE_TICKS, distantPauseTicks(2 * world.plan.usualDelayTicks));
  const probe = async (server: DiskServer, kind: 'write' | 'read') => {
    const program = defined(server.program);
    const opened = await program.call('open a session', () => openSession(program.member));
    if (typeof opened !== 'object') return world.fail('paused', server.id, 'No session opens.');
    for (; timeline.tick < endTick; await timeline.sleep(PROBE_TICKS)) {
      const beganTick = timeline.tick;
      const outcome = await program.call(kind, () =>
        kind === 'read'
          ? program.member.read(Buffer.of(0))
          : opened.result.propose(Buffer.from(String(++clients.writeCount))),
      );
      // A read needs the state of its own member.
      const waitedTicks = timeline.tick - Math.max(beganTick, kind === 'read' ? server.slowSaveEndTick : 0);
      const hasSavedSince = server.slowSaveEndTick - SAVE_TICKS > beganTick;
      const maxTicks = pauseTicks + (kind === 'write' && hasSavedSince ? LONG_SAVE_TICKS : 0);
      if (typeof outcome === 'object' && waitedTicks <= maxTicks) continue;
      const result = typeof outcome === 'object' ? 'done' : outcome;
      world.fail('paused', server.id, `A ${kind} has waited for ${waitedTicks} ticks, and is ${result}.`);
    }
  };
  world.note('fault', {}, `slow saves on ${slow.map(({ id }) => id)}`);
  for (const server of slow) server.saveTicks = SAVE_TICKS;
  clients.isPaused = false;
  const probes = servers.flatMap((server) => [probe(server, 'write'), probe(server, 'read')]);
  await Promise.all([clients.backUp(leader), ...probes]);
  for (const server of slow) server.saveTicks = 0;
  const elections = statusOf(leader).currentTerm - termBefore;
  const saves = servers.reduce((sum, { slowSaveCount }) => sum + slowSaveCount, 0);
  // The last transfer may precede its save.
  if (elections > saves + 1)
    world.fail('paused', null, `${saves} slow saves have caused ${elections} elections.`);
}

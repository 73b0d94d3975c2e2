/** Executes one event of one server, on a copy of its state, with the search's model of a server. */

import type { Server, StepEffects, TimerName } from '../../../generated/server/role.ts';
import {
  type BootImage,
  bootServerState,
  copyServerState,
  type NodeId,
  type ServerMessage,
} from '../../../generated/vocabulary.ts';
import type { ServerCore } from '../../../runtime/raft/server-core.ts';
import { serverTimers } from '../search/cluster-settings.ts';
import type { Sending } from '../search/invented-messages.ts';
import { RunEffects } from '../search/run-effects.ts';
import { SearchedDisk } from '../search/searched-disk.ts';
import { SearchedServer } from '../search/searched-server.ts';
import type { SnapshotWrite } from '../search/snapshot-writes.ts';
import type { Crashed, LocalDisk, LocalEvent, LocalState, LocalStep } from './local-state.ts';

/** The parameters with which a server starts, except its disk. */
export type ClusterImage = Pick<
  BootImage,
  'configuration' | 'batchLimits' | 'flowLimits' | 'compactionLimits' | 'priorities' | 'leaseLimits'
>;

/** The local state of a server that is down, and will start from what a crash has left on `disk`. */
export function unstarted(id: NodeId, image: ClusterImage, disk: SearchedDisk): LocalState {
  const { currentTerm, votedFor, snapshot } = disk.contents;
  const state = bootServerState({ id, ...image, currentTerm, votedFor, snapshot, log: disk.logAtCrash });
  return {
    running: false,
    server: { ...state, role: 'down' as Server['role'] },
    disk: dataOf(disk),
    timers: [],
    bootConfiguration: image.configuration,
  };
}

/** Returns the new local state with the effects of the event. `before` does not change. */
export function localStep(core: ServerCore, before: LocalState, localEvent: LocalEvent): LocalStep {
  if (localEvent.type === 'Crashed') return crash(before, localEvent);
  const live = copyServerState(before.server);
  const disk = copyOf(before.disk);
  const expired = localEvent.type === 'Timeout' ? localEvent.timer : null;
  // The explorer has no clock, so every running timer was started at 0.
  const timers = serverTimers.map((name) =>
    before.timers.includes(name as TimerName) && name !== expired ? 0 : -1,
  );
  const server = new SearchedServer(before, { live, disk, timers });
  const sent: Sending[] = [];
  const send = (to: NodeId, message: ServerMessage) => void sent.push({ to, message });
  let broken: string | null = null;
  const fail = (_: SearchedServer, seen: string) => {
    broken ??= seen;
  };
  const effects = new RunEffects();
  effects.begin({ send, fail, clockOf: () => 0, replaceEntries: () => {} }, server);

  try {
    if (localEvent.type === 'Restarted') core.start(live, effects as StepEffects);
    else {
      const event = eventForCore(localEvent, disk, send);
      if (typeof event === 'string') broken = event;
      else core.step(live, event, effects as StepEffects);
    }
  } catch (cause) {
    broken = `The core threw: ${cause instanceof Error ? cause.message : String(cause)}`;
  }
  disk.beginWrite();

  const running = serverTimers.filter((_, timer) => timers[timer] === 0).sort() as TimerName[];
  const after = { ...before, running: true, server: live, disk: dataOf(disk), timers: running };
  const { applied, answers, branches, touchedTimers } = effects;
  return { after, sent, applied, answers, branches, touchedTimers, broken };
}

/** Completes the write that the event stands for, if any. Returns a message if that write is invalid. */
function eventForCore(
  event: Exclude<LocalEvent, { readonly type: 'Crashed' | 'Restarted' }>,
  disk: SearchedDisk,
  send: (to: NodeId, message: ServerMessage) => void,
) {
  if (event.type === 'WriteEnded') return disk.endWrite(send);
  if (event.type !== 'SnapshotWritten') return event;
  const { mark } = disk.snapshot as SnapshotWrite;
  disk.writeSnapshot();
  return { type: 'SnapshotSaved', snapshot: mark } as const;
}

function crash(before: LocalState, { keptCount, hasSnapshot }: Crashed): LocalStep {
  const disk = copyOf(before.disk);
  const broken = disk.crash(keptCount, hasSnapshot);
  const { server, bootConfiguration: configuration } = before;
  const { batchLimits, flowLimits, compactionLimits, priorities, leaseLimits } = server;
  const image = { configuration, batchLimits, flowLimits, compactionLimits, priorities, leaseLimits };
  const after = unstarted(server.id, image, disk);
  return { after, sent: [], applied: [], answers: [], branches: [], touchedTimers: false, broken };
}

const copyOf = (data: LocalDisk) => Object.assign(new SearchedDisk(), data).copy();

/**
 * Puts the current write into a normal form, so that states with the same future are equal: its last ballot,
 * which is the only one that storage writes, then its other records, then the messages that wait for it.
 */
function dataOf({ contents, orders, underWay, snapshot }: SearchedDisk): LocalDisk {
  const batch = orders.slice(0, underWay);
  const records = [
    ...batch.filter(({ kind }) => kind === 'ballot').slice(-1),
    ...batch.filter(({ kind }) => kind === 'entry' || kind === 'logStart'),
  ];
  const messages = batch.filter(({ kind }) => kind === 'message');
  return {
    contents,
    orders: [...records, ...messages, ...orders.slice(underWay)],
    underWay: records.length,
    snapshot,
  };
}

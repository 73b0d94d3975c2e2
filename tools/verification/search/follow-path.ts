/**
 * Leads one server of a cluster along a path of the model-based tests. The path's own messages are made up,
 * and may be lies that no cluster survives, so the server gets similar ones that its peers have really sent.
 */

import type { ServerMessage } from '../../../generated/vocabulary.ts';
import type { SeededRandom } from '../../lib/seeded-random.ts';
import type { CoreStep } from '../../paths/server/core-paths.ts';
import { type Action, type Slowness, slowDisk, slowMachine, slowSnapshot } from './actions.ts';
import type { Run } from './cluster-run.ts';
import { nameOfServer, serverTimers } from './cluster-settings.ts';
import { type Drawing, drawAction } from './drawn-events.ts';
import { arrivalOf, deliver } from './phases.ts';

/** The kinds of drawn-events.ts. An event that an edit has added is a kind of its own. */
const kinds: Readonly<Record<string, string>> = {
  ClientProposal: 'proposal',
  ClientRead: 'read',
  ReconfigurationRequested: 'change',
  TransferRequested: 'transfer',
  DiskFilled: 'disk',
  DiskFreed: 'disk',
  CompactionRequested: 'snapshot',
  ElectionRequested: 'election',
  HeartbeatRequested: 'heartbeat',
  PeerUnreachable: 'retry',
  FollowerTimeout: 'retry',
  PeerGone: 'hint',
};

const mayComeAnyTime = [
  'MachineLagChanged',
  'SaveStageChanged',
  'CampaignBarred',
  'CampaignAllowed',
  'RestoreProgressed',
];

/** A server restarts and takes the whole path, or joins it at a step that begins in its present role. */
export function followPath(run: Run, random: SeededRandom, path: readonly CoreStep[]): void {
  const joints = path.flatMap(({ role }, from) =>
    run.servers.flatMap(({ live }, server) => (live.role === role ? { server, from } : [])),
  );
  const restarts = joints.length === 0 || random.chance(0.25);
  const { server, from } = restarts
    ? { server: random.below(run.servers.length), from: 0 }
    : random.pick(joints);
  const drawing = { run, server, random };
  // In a path, no work completes unless a step says so.
  const slowness = random.pick([0, slowMachine, slowDisk | slowMachine | slowSnapshot]);
  const take = (action: Action | null) => action && run.safety.violation === null && run.take(action);
  if (restarts) take(drawAction('crash', drawing));
  for (const { event } of path.slice(from)) take(actionLike(event, drawing, slowness));
}

function actionLike(event: CoreStep['event'], drawing: Drawing, slowness: Slowness): Action | null {
  const { server } = drawing;
  if ('from' in event) return arrivalLike(event, drawing, slowness);
  if (event.type === 'Timeout')
    return { kind: 'timer', server, timer: serverTimers.indexOf(event.timer), slowness };
  if (mayComeAnyTime.includes(event.type)) return { kind: 'event', server, event, slowness };
  const drawn = drawAction(kinds[event.type] ?? event.type, drawing);
  // The other events report that the disk or the state machine has done its work.
  return drawn === null
    ? { kind: 'work', server, slowness: event.type === 'EntriesSaved' ? slowness & slowMachine : 0 }
    : { slowness, ...drawn };
}

function arrivalLike(
  wanted: ServerMessage,
  { run, server, random }: Drawing,
  slowness: Slowness,
): Action | null {
  const id = nameOfServer(server);
  // A response exists only once the request has arrived.
  if (wanted.type.endsWith('Response'))
    for (const sending of run.messages.filter(({ message }) => message.from === id))
      if (run.safety.violation === null) deliver(run, run.messages.indexOf(sending));
  const sent = run.sent.filter(({ to, message }) => to === id && message.type === wanted.type);
  if (sent.length === 0) return null;
  const recent = sent.slice(-random.pick([1, 3, sent.length]));
  return arrivalOf(run, run.sent.indexOf(random.pick(recent)), true, slowness);
}

/** Events of leadership priorities: a leader with a lower priority, and a server that receives TimeoutNow. */

import type { BootImage } from '../../../spec/boot.ts';
import { lastLogIndex } from '../../../spec/rules/log.ts';
import { configurationWith } from '../../../spec/rules/membership.ts';
import type { ServerState } from '../../../spec/state.ts';
import type { LogIndex, NodeId } from '../../../spec/vocabulary.ts';
import { allSaved, append, appendResponse, grants } from './basic-events.ts';
import type { Draft } from './event-draft.ts';
import { bootImages, voters } from './images.ts';

const [n1, n2, n3] = voters(3) as [NodeId, NodeId, NodeId];

/** A cluster of two, so that every outcome is only a few steps away. The peer has the higher priority. */
export const preferenceImages: readonly BootImage[] = bootImages(2).map((image) => ({
  ...image,
  configuration: configurationWith([n1, n2], [], []),
  priorities: [
    { id: n1, priority: 1 },
    { id: n2, priority: 2 },
  ],
}));

export function preferenceEvents(role: string, state: ServerState): readonly Draft[] {
  // Only a leader with a slow disk extends a transfer.
  const saved = { ...allSaved(state), wasSlow: true };
  if (role.startsWith('leader')) return [saved, ...leaderEvents(state)];
  if (role.startsWith('candidate')) return [saved, ...grants(state, n2)];
  const requests =
    state.currentTerm === 0 ? [] : [append(state, n2, lastLogIndex(state), []), ...nominations(state)];
  return [saved, { type: 'ElectionRequested' }, ...requests];
}

/**
 * The follower with the higher priority responds, or a client's request competes with the automatic
 * leadership transfer.
 */
function leaderEvents(state: ServerState): readonly Draft[] {
  const token = 400 + lastLogIndex(state);
  const matchIndex = state.followers.get(n2)?.matchIndex ?? 0;
  // One entry is enough to make the follower lag. With more, the graph would not get deep enough.
  const proposal: Draft = { type: 'ClientProposal', token, commands: [new Uint8Array([7])] };
  return [
    { ...appendResponse(state, n2, lastLogIndex(state)), readRound: state.readRound },
    appendResponse(state, n2, matchIndex),
    ...(state.log.length > 2 ? [] : [proposal]),
    { type: 'DiskFilled' },
    ...(state.transfer?.timeoutNowSent ? [{ type: 'HeartbeatRequested' } as const] : []),
    { type: 'TransferRequested', token, target: n2 },
    { type: 'ReconfigurationRequested', token, changes: [{ kind: 'addLearner', id: n3, address: '' }] },
  ];
}

/**
 * TimeoutNow for a transfer that a client requested (priority 0), and for automatic transfers with a low and
 * a high priority.
 */
function nominations(state: ServerState): readonly Draft[] {
  const last = Math.max(1, lastLogIndex(state)) as LogIndex;
  return [0, 1, 2].map((priority) => ({
    type: 'TimeoutNowRequest',
    from: n2,
    term: state.currentTerm,
    lastLogIndex: last,
    priority,
  }));
}

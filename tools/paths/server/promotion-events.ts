/**
 * A leader with a future voter (a learner that is promoted automatically once it has caught up), and the
 * events that can delay the promotion.
 */

import type { BootImage } from '../../../spec/boot.ts';
import { lastLogIndex } from '../../../spec/rules/log.ts';
import { configurationWith } from '../../../spec/rules/membership.ts';
import type { ServerState } from '../../../spec/state.ts';
import type { NodeId, Term } from '../../../spec/vocabulary.ts';
import { allSaved, append, appendResponse, grants } from './basic-events.ts';
import type { Draft } from './event-draft.ts';
import { bootImages, entryAt, voters } from './images.ts';

const [n1, n2, n3, n4] = voters(4) as [NodeId, NodeId, NodeId, NodeId];

/**
 * The log must not be empty. Otherwise the leader's first entry would be a configuration entry, which counts
 * as a membership change in progress.
 */
export const promotionImages: readonly BootImage[] = bootImages(2)
  .slice(0, 1)
  .map((image) => ({
    ...image,
    currentTerm: 1 as Term,
    log: [entryAt(1, 1)],
    configuration: { ...configurationWith([n1, n2], [n3], []), futureVoters: [n3] },
  }));

export function promotionEvents(role: string, state: ServerState): readonly Draft[] {
  const saved = allSaved(state);
  if (role.startsWith('leader')) return [saved, ...leaderEvents(state)];
  if (role.startsWith('candidate')) return [saved, ...grants(state, n2)];
  return [saved, { type: 'ElectionRequested' }, append(state, n2, lastLogIndex(state), [])];
}

/**
 * The learner n3 acknowledges the whole log. The voter n2 acknowledges the whole log, or nothing new. A
 * client requests a leadership transfer or another membership change.
 */
function leaderEvents(state: ServerState): readonly Draft[] {
  const token = 400 + lastLogIndex(state);
  return [
    appendResponse(state, n3, lastLogIndex(state)),
    appendResponse(state, n2, state.followers.get(n2)?.matchIndex ?? 0),
    appendResponse(state, n2, lastLogIndex(state)),
    { type: 'TransferRequested', token, target: n2 },
    { type: 'ReconfigurationRequested', token, changes: [{ kind: 'addLearner', id: n4, address: '' }] },
  ];
}

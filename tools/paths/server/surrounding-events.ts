/** A server that admission bars from campaigning, and one that holds commands after a restore. */

import type { BootImage } from '../../../spec/boot.ts';
import { lastLogIndex } from '../../../spec/rules/log.ts';
import type { ServerState } from '../../../spec/state.ts';
import type { NodeId, Term } from '../../../spec/vocabulary.ts';
import { allSaved, append, grants } from './basic-events.ts';
import type { Draft } from './event-draft.ts';
import { bootImages, entryAt } from './images.ts';

const n2 = 'n2' as NodeId;

/** A server with two peers, and the only voter. */
export const surroundedImages: readonly BootImage[] = [3, 1].map((size) => {
  const image = bootImages(size)[0] as BootImage;
  return { ...image, currentTerm: 1 as Term, compactionLimits: { ...image.compactionLimits, maxEntries: 1 } };
});

export function barEvents(role: string, state: ServerState): readonly Draft[] {
  const { campaignBar, currentTerm: term } = state;
  const toggle: Draft =
    campaignBar === null
      ? { type: 'CampaignBarred', reason: 'awaitsFounders', peers: [n2] }
      : { type: 'CampaignAllowed' };
  if (!role.startsWith('follower')) return [toggle];
  return [
    toggle,
    { type: 'ElectionRequested' },
    { ...append(state, n2, 0, [entryAt(1, 1)]), leaseWish: 'no' },
    allSaved(state),
    { type: 'TimeoutNowRequest', from: n2, term, lastLogIndex: lastLogIndex(state), priority: 0 },
    { type: 'PeerGone', peer: n2, uptimeMs: 0 },
    ...(campaignBar === null ? [] : [{ type: 'DiskFilled' } as const]),
  ];
}

export function restoreEvents(role: string, state: ServerState): readonly Draft[] {
  return [
    { type: 'RestoreProgressed', plannedVoters: 3, awaitsOtherGroups: !state.awaitsOtherGroups },
    { type: 'ClientProposal', token: 100 + lastLogIndex(state), commands: [Uint8Array.of(7)] },
    { type: 'CompactionRequested' },
    allSaved(state),
    ...(role.startsWith('candidate') ? grants(state, n2) : [{ type: 'ElectionRequested' } as const]),
  ];
}

/**
 * Events for a slow state machine, and for requests that wait for it. Other events are kept few, so that the
 * search reaches deep states.
 */

import type { BootImage } from '../../../spec/boot.ts';
import { lastLogIndex } from '../../../spec/rules/log.ts';
import type { ServerState } from '../../../spec/state.ts';
import type { LogIndex, NodeId } from '../../../spec/vocabulary.ts';
import { allSaved, append, appendResponse, grants } from './basic-events.ts';
import type { Draft, Drafts } from './event-draft.ts';
import { bootImages } from './images.ts';

const n2 = 'n2' as NodeId;

export const applicationImages: readonly BootImage[] = bootImages(3);

export function applicationEvents(role: string, state: ServerState): readonly Draft[] {
  const { readRound } = state;
  const index = lastLogIndex(state);
  const own = [allSaved(state), ...appliedEntries(state)];
  if (role.startsWith('candidate')) return [...own, ...grants(state, n2)];
  if (!role.startsWith('leader'))
    return [...own, { type: 'ElectionRequested' }, append(state, n2, index, [])];
  return [
    ...own,
    { ...appendResponse(state, n2, index), readRound },
    { type: 'ClientRead', token: 200 + index, count: 1 },
    { type: 'ClientProposal', token: 100 + index, commands: [Uint8Array.of(7), Uint8Array.of(8)] },
    { type: 'DiskFilled' },
  ];
}

/** Events for a state machine that falls behind, on this server or on a follower. */
export function readinessEvents(role: string, state: ServerState): readonly Draft[] {
  const index = lastLogIndex(state);
  const own: Draft[] = [allSaved(state), { type: 'MachineLagChanged', isBehind: !state.machineIsBehind }];
  if (!role.startsWith('leader')) return [...own, ...applicationEvents(role, state)];
  const readinesses = ['ready', 'starting', 'behind'] as const;
  return [
    ...own,
    ...readinesses.map((readiness) => ({ ...appendResponse(state, n2, index), readiness })),
    { type: 'TransferRequested', token: 400, target: n2 },
  ];
}

/** Events for a save that is short or long, with a follower that could take over. */
export function saveEvents(role: string, state: ServerState): readonly Draft[] {
  const stage = ({ none: 'short', short: 'long', long: 'none' } as const)[state.saveStage];
  const own: Draft[] = [allSaved(state), { type: 'SaveStageChanged', stage }];
  if (role.startsWith('candidate')) return [...own, ...grants(state, n2)];
  if (!role.startsWith('leader')) return [...own, { type: 'ElectionRequested' }];
  return [...own, appendResponse(state, n2, lastLogIndex(state))];
}

export const isApplying = ({ lastApplied, applyingIndex }: ServerState) => lastApplied < applyingIndex;

/** While entries are being applied, offers only the completion event, so that a graph can go deeper. */
export const finishApplyingFirst =
  (eventsIn: Drafts): Drafts =>
  (role, state) =>
    isApplying(state) ? [{ type: 'EntriesApplied', index: state.applyingIndex }] : eventsIn(role, state);

/**
 * EntriesApplied for all pending entries, for one, for none, and for an entry that was never passed to the
 * state machine.
 */
export function appliedEntries({ lastApplied, applyingIndex }: ServerState): readonly Draft[] {
  const indexes = new Set([applyingIndex, lastApplied + 1, lastApplied, applyingIndex + 1]);
  return [...indexes].map((index) => ({ type: 'EntriesApplied', index: index as LogIndex }));
}

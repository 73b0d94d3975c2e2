/** Events that take a leader through every state of the follower progress chart. */

import { delays } from '../../../generated/delays.ts';
import type { BootImage } from '../../../spec/boot.ts';
import type { FollowerTimer } from '../../../spec/followers.ts';
import { lastLogIndex } from '../../../spec/rules/log.ts';
import { simpleConfiguration } from '../../../spec/rules/membership.ts';
import type { ServerState } from '../../../spec/state.ts';
import type { LogIndex, NodeId, Term } from '../../../spec/vocabulary.ts';
import { allSaved, chunkResponse, rejectionAt, successAt } from './basic-events.ts';
import type { Draft } from './event-draft.ts';
import { entryAt, voters } from './images.ts';

const [own, other, third, learner] = voters(4) as [NodeId, NodeId, NodeId, NodeId];
const configuration = simpleConfiguration([own, other]);
const ofThree = simpleConfiguration([own, other, third]);

/** A snapshot of three chunks. */
const mark = { lastIncludedIndex: 2 as LogIndex, lastIncludedTerm: 1 as Term, configuration, bytes: 5 };

const common = {
  id: own,
  configuration,
  batchLimits: { maxBatchBytes: 100, maxBatchEntries: 1 },
  flowLimits: { maxInFlightMessages: 2, maxInFlightBytes: 100, maxUncommittedBytes: 2 },
  compactionLimits: { maxEntries: 100, maxBytes: 1000, keptEntries: 0, pieceBytes: 2 },
  currentTerm: 1 as Term,
  votedFor: null,
};

export const followerImages: readonly BootImage[] = [
  { ...common, snapshot: null, log: [entryAt(1, 1), entryAt(1, 2)] },
  { ...common, snapshot: mark, log: [entryAt(1, 3)] },
];

export const learnerImages: readonly BootImage[] = [
  { ...common, configuration: ofThree, snapshot: { ...mark, configuration: ofThree }, log: [] },
];

const followerTimers = Object.keys(delays.followerProgress) as FollowerTimer[];

/**
 * Offers only the events that win an election until the server leads, and then all events that concern the
 * follower n2.
 */
export function followerEvents(role: string, state: ServerState): readonly Draft[] {
  const { currentTerm, durableIndex } = state;
  const index = lastLogIndex(state);
  const saved = allSaved(state);
  if (role.startsWith('follower')) return [{ type: 'ElectionRequested' }];
  if (role.startsWith('candidate')) {
    const vote = { type: 'RequestVoteResponse', from: other, term: currentTerm, voteGranted: true } as const;
    return [saved, vote];
  }
  if (!role.startsWith('leader')) return [];
  return [
    ...(durableIndex < index ? [saved] : []),
    { type: 'ClientProposal', token: 100 + index, commands: [Uint8Array.of(7)] },
    { type: 'HeartbeatRequested' },
    { type: 'CompactionRequested' },
    ...(state.takingSnapshot === null ? [] : [snapshotSaved(state)]),
    ...followerTimers.map((timer) => ({ type: 'FollowerTimeout', id: other, timer }) as const),
    ...responses(state),
    ...chunkResponses(state),
  ];
}

/**
 * Three servers, where n3 needs a snapshot and n2 suffices for a quorum. A learner joins, and reads are
 * confirmed. The events are kept few, so that the search reaches deep states.
 */
export function learnerEvents(role: string, state: ServerState): readonly Draft[] {
  if (!role.startsWith('leader')) return followerEvents(role, state);
  const { readRound, durableIndex } = state;
  const index = lastLogIndex(state);
  return [
    ...(durableIndex < index ? [allSaved(state)] : []),
    { type: 'EntriesApplied', index: state.applyingIndex },
    { ...successAt(state, other, index), readRound },
    rejectionAt(state, third, index - 1, 1),
    { type: 'ClientRead', token: 200, count: 1 },
    {
      type: 'ReconfigurationRequested',
      token: 300,
      changes: [{ kind: 'addLearner', id: learner, address: '' }],
    },
    { type: 'CompactionRequested' },
    ...(state.takingSnapshot === null ? [] : [snapshotSaved(state)]),
  ];
}

function snapshotSaved({ takingSnapshot, currentTerm }: ServerState): Draft {
  const lastIncludedIndex = takingSnapshot as LogIndex;
  return { type: 'SnapshotSaved', snapshot: { ...mark, lastIncludedIndex, lastIncludedTerm: currentTerm } };
}

function responses(state: ServerState): readonly Draft[] {
  const progress = state.followers.get(other);
  if (progress === undefined) return [];
  const { nextIndex, matchIndex } = progress;
  return [
    ...Array.from({ length: lastLogIndex(state) + 2 }, (_, index) => successAt(state, other, index)),
    { ...successAt(state, other, matchIndex), isExpress: true },
    ...[matchIndex, nextIndex - 1, nextIndex].flatMap((prevLogIndex) =>
      [0, 1, nextIndex - 1].map((conflictIndex) => rejectionAt(state, other, prevLogIndex, conflictIndex)),
    ),
  ];
}

function chunkResponses(state: ServerState): readonly Draft[] {
  const index = state.snapshot?.lastIncludedIndex ?? 2;
  return [
    ...[0, 2, 5].map((offset) => chunkResponse(state, other, index, offset)),
    chunkResponse(state, other, 1, 2),
    { ...chunkResponse(state, other, index, 5), installed: true },
    { ...chunkResponse(state, other, lastLogIndex(state) + 9, 5), installed: true },
  ];
}

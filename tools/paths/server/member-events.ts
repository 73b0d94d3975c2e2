/** Events of membership changes and leadership transfers. */

import type { BootImage } from '../../../spec/boot.ts';
import type { MemberChange } from '../../../spec/events.ts';
import { lastLogIndex } from '../../../spec/rules/log.ts';
import { configurationWith } from '../../../spec/rules/membership.ts';
import type { ServerState } from '../../../spec/state.ts';
import type { Configuration, LogEntry, LogIndex, NodeId, Term } from '../../../spec/vocabulary.ts';
import { append, basicEvents } from './basic-events.ts';
import type { Draft } from './event-draft.ts';
import { entryAt, imageWith, roomyLimits, voters } from './images.ts';
import { nonMember, termsAround } from './vote-events.ts';

const [n1, n2, n3, n4] = voters(4) as [NodeId, NodeId, NodeId, NodeId];

const of = (voting: readonly NodeId[], learners: readonly NodeId[] = []) =>
  configurationWith(voting, learners, []);

/** n4 replaces n3. */
const joint: Configuration = {
  ...configurationWith([n1, n2, n3, n4], [], []),
  voters: [n1, n2, n4],
  oldVoters: [n1, n2, n3],
};

function configurationAt(term: number, index: number, configuration: Configuration): LogEntry {
  const position = { term: term as Term, index: index as LogIndex };
  return { ...position, kind: 'configuration', configuration, command: new Uint8Array(0) };
}

function image(currentTerm: number, configuration: Configuration, log: readonly LogEntry[]): BootImage {
  return imageWith({ configuration, flowLimits: roomyLimits, currentTerm: currentTerm as Term, log });
}

/**
 * The server boots as the only voter with a learner, where changes complete fastest; as one of two voters; in
 * a joint configuration; during its own removal; or as a learner.
 */
export const memberImages: readonly BootImage[] = [
  image(0, of([n1], [n2]), []),
  image(1, of([n1, n2]), []),
  image(1, of([n1, n2, n3]), [configurationAt(1, 1, joint)]),
  image(1, of([n1, n2, n3]), [entryAt(1, 1), configurationAt(1, 2, of([n2]))]),
  image(1, of([n2, n3], [n1]), [entryAt(1, 1)]),
];

export function memberEvents(role: string, state: ServerState): readonly Draft[] {
  return [
    ...basicEvents(role, state),
    ...changes(state),
    ...transfers(state),
    ...timeoutNowRequests(state),
    ...(role.startsWith('leader') ? [] : newMembers(state)),
    { type: 'HeartbeatRequested' },
  ];
}

const changeLists: readonly (readonly [MemberChange['kind'], NodeId][])[] = [
  [['addLearner', n4]],
  [['addFutureVoter', n4]],
  [['addVoter', n4]],
  [['promote', n2]],
  [
    ['promote', n2],
    ['remove', n1],
  ],
  [['remove', n1]],
  [['remove', nonMember]],
];

function changes(state: ServerState): readonly Draft[] {
  return changeLists.map((list) => ({
    type: 'ReconfigurationRequested',
    token: 300 + lastLogIndex(state),
    changes: list.map(([kind, id]) => ({ kind, id, address: '' })),
  }));
}

function transfers(state: ServerState): readonly Draft[] {
  const token = 400 + lastLogIndex(state);
  return [null, n2, nonMember].map((target) => ({ type: 'TransferRequested', token, target }));
}

/**
 * TimeoutNow requests in an older, the current and a newer term. The sender's log ends at the server's last
 * index, or one entry later.
 */
function timeoutNowRequests(state: ServerState): readonly Draft[] {
  const last = lastLogIndex(state);
  return termsAround(state).flatMap((term) =>
    [last, last + 1].map((lastLogIndexThere) => ({
      type: 'TimeoutNowRequest' as const,
      from: n2,
      term,
      lastLogIndex: Math.max(1, lastLogIndexThere) as LogIndex,
      priority: 0,
    })),
  );
}

/**
 * AppendEntries requests that append a configuration entry, or overwrite the last uncommitted entry and so
 * may undo a membership change.
 */
function newMembers(state: ServerState): readonly Draft[] {
  const { currentTerm, commitIndex } = state;
  if (currentTerm === 0) return [];
  const last = lastLogIndex(state);
  const from = state.leaderId ?? n2;
  const next = configurationAt(currentTerm, last + 1, last % 2 === 0 ? joint : of([n2, n3]));
  const news = [append(state, from, last, [next])];
  return last > commitIndex ? [...news, append(state, from, last - 1, [entryAt(currentTerm, last)])] : news;
}

/** Responses to client requests that this server cannot complete. @paper §8, @thesis §6.2 */

import type { Effects } from '../effects.ts';
import type {
  ClientProposal,
  ClientRead,
  ReconfigurationRequested,
  SnapshotSaved,
  TransferRequested,
} from '../events.ts';
import type { PendingProposal, ServerState } from '../state.ts';
import type { LogIndex } from '../vocabulary.ts';

type ClientRequest = ClientProposal | ClientRead | ReconfigurationRequested | TransferRequested;

/**
 * The request had no effect, so the client may safely retry on the leader. If this server's disk is full, the
 * reason is 'diskFull': a command that it forwards could not be confirmed here. @thesis §6.2
 */
export function redirectToLeader(state: ServerState, event: ClientRequest, effects: Effects): void {
  const { token, type } = event;
  const hasNoRoom = state.diskIsFull && (state.leaderId === null || type === 'ClientProposal');
  effects.answer({
    outcome: 'refused',
    token,
    count: countOf(event),
    reason: hasNoRoom ? 'diskFull' : 'notLeader',
    leaderId: state.leaderId,
  });
}

function countOf(event: ClientRequest): number {
  if (event.type === 'ClientProposal') return event.commands.length;
  return event.type === 'ClientRead' ? event.count : 1;
}

/**
 * Removes the proposals up to an index from the list, and returns them. A proposal that continues after the
 * index is split. @paper §5.3
 */
export function takeProposals({ pendingProposals }: ServerState, through: LogIndex): PendingProposal[] {
  let count = 0;
  for (const one of pendingProposals) {
    if (one.index + one.count - 1 > through) break;
    count += 1;
  }
  // Under light load, one proposal is taken at a time, and `splice` is slow for so few.
  const taken =
    count === 1 ? [pendingProposals.shift() as PendingProposal] : pendingProposals.splice(0, count);
  const [next] = pendingProposals;
  if (next === undefined || next.index > through) return taken;
  const share = through - next.index + 1;
  taken.push({ ...next, count: share });
  next.token += share;
  next.index = (next.index + share) as LogIndex;
  next.count -= share;
  return taken;
}

/**
 * The next leader decides whether these entries are committed, so their result is unknown. Entries that are
 * being applied are committed, and get their responses later, unless those would wait for a long save.
 * @paper §8
 */
export function abandonProposals(state: ServerState, _event: unknown, effects: Effects): void {
  const promised = takeProposals(state, state.saveStage === 'long' ? state.lastApplied : state.applyingIndex);
  answerUnknown(state.pendingProposals, effects);
  state.pendingProposals = promised;
}

/**
 * These commands took effect, but the state machine skips them, so their results are unknown. @paper §7, §8
 */
export function abandonProposalsInSnapshot(
  state: ServerState,
  { snapshot }: SnapshotSaved,
  effects: Effects,
): void {
  answerUnknown(takeProposals(state, snapshot.lastIncludedIndex), effects);
}

function answerUnknown(proposals: readonly PendingProposal[], effects: Effects): void {
  for (const { token, count } of proposals) effects.answer({ outcome: 'unknown', token, count });
}

/** No read was served, so the clients may safely retry on another server. @thesis §6.4 */
export function refuseReads(state: ServerState, _event: unknown, effects: Effects): void {
  for (const { token, count } of state.pendingReads)
    effects.answer({ outcome: 'refused', token, count, reason: 'notLeader', leaderId: null });
  state.pendingReads = [];
}

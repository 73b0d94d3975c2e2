/** States that differ only in the names of other servers are equivalent, so one of them is enough. */

import type { ServerState } from '../../../spec/state.ts';
import type { NodeId } from '../../../spec/vocabulary.ts';
import { show } from '../first-difference.ts';
import { othersIn } from './basic-events.ts';
import { nonMember } from './vote-events.ts';

/**
 * Returns a key that is equal for equal states. With `isReduced`, it is also equal for states that differ
 * only in the names of peers.
 */
export function keyOfServer(role: string, state: ServerState, isReduced: boolean): string {
  const seen = [...othersIn(state), nonMember].map((peer) => viewOf(state, peer));
  if (isReduced) seen.sort();
  const { currentTerm, commitIndex, lastApplied, applyingIndex, durableIndex, diskCheckIndex, readRound } =
    state;
  const log = state.log.map((entry) => `${entry.term}:${entry.kind}${entry.command.join('.')}`);
  const pending = state.pendingProposals.map(({ token, index, count }) => `${token}@${index}+${count}`);
  const reads = state.pendingReads.map(({ token, count, readIndex, round, atMs }) =>
    [token, count, readIndex, round, atMs].join(','),
  );
  const own = viewOf(state, state.id);
  const numbers = [
    currentTerm,
    commitIndex,
    lastApplied,
    applyingIndex,
    durableIndex,
    diskCheckIndex,
    readRound,
  ];
  const { receivedTransfer, transferBackoff, transferDelay } = state;
  const held = [receivedTransfer, transferBackoff, transferDelay];
  const waiting = [state.pendingChange, state.transfer, held].map((one) => JSON.stringify(one));
  const lease = [state.roundBeganMs, state.leaseIsRevoked, state.mayHaveGrantedLease];
  const rest = [keyOfSnapshots(state), ...waiting, ...lease, seen.join('/'), keyOfOthers(state, stateFields)];
  return [role, ...numbers, log, pending, reads.join(' '), own, ...rest].join('|');
}

/**
 * The fields that the key covers, directly or because they follow from other fields or from the boot image.
 */
const stateFields: ReadonlySet<string> = new Set<keyof ServerState>([
  'id',
  'batchLimits',
  'flowLimits',
  'compactionLimits',
  'priorities',
  'leaseLimits',
  'currentTerm',
  'votedFor',
  'snapshot',
  'logStart',
  'log',
  'configuration',
  'configurations',
  'takingSnapshot',
  'incomingSnapshot',
  'appliedSinceSnapshot',
  'mayHaveGrantedLease',
  'commitIndex',
  'lastApplied',
  'applyingIndex',
  'durableIndex',
  'diskIsFull',
  'leaderId',
  'receivedTransfer',
  'transferBackoff',
  'votesGranted',
  'followers',
  'recentlyActive',
  'diskCheckIndex',
  'pendingProposals',
  'uncommittedBytes',
  'pendingChange',
  'transfer',
  'transferDelay',
  'pendingReads',
  'readRound',
  'roundBeganMs',
  'leaseIsRevoked',
]);

const progressFields: ReadonlySet<string> = new Set<keyof Progress>([
  'id',
  'role',
  'nextIndex',
  'matchIndex',
  'confirmedRound',
  'session',
  'inFlight',
  'inFlightBytes',
  'snapshotIndex',
  'snapshotOffset',
  // It only grows, and no response in these graphs carries it.
  'pieceNumber',
  'catchUpTargetIndex',
  'isCaughtUp',
]);

/** Covers fields that were added to the spec, so that states that differ in them get different keys. */
function keyOfOthers(fields: object, described: ReadonlySet<string>): string {
  let key = '';
  for (const name in fields) if (!described.has(name)) key += `${name}=${show(Reflect.get(fields, name))};`;
  return key;
}

function keyOfSnapshots(state: ServerState): string {
  const { snapshot, logStart, takingSnapshot, incomingSnapshot, appliedSinceSnapshot, configurations } =
    state;
  const indexes = configurations.map(({ index }) => index).join(',');
  return JSON.stringify([
    [snapshot, logStart, takingSnapshot, incomingSnapshot, appliedSinceSnapshot, indexes],
    [state.configuration.oldVoters.length, state.configuration.learners.length, state.diskIsFull],
  ]);
}

/**
 * The peers to receive messages from. With `isReduced`, one of each set of equivalent peers. In a
 * single-server cluster, a non-member.
 */
export function relevantPeers(state: ServerState, isReduced: boolean): readonly NodeId[] {
  const peers = othersIn(state);
  if (peers.length === 0) return [nonMember];
  if (!isReduced) return peers;
  const byView = new Map<string, NodeId>();
  for (const peer of peers) if (!byView.has(viewOf(state, peer))) byView.set(viewOf(state, peer), peer);
  return [...byView.values()];
}

/** A key for everything that the server knows about a peer. */
function viewOf(state: ServerState, peer: NodeId): string {
  const { votedFor, leaderId, votesGranted, recentlyActive, followers } = state;
  const { voters, oldVoters, learners, futureVoters } = state.configuration;
  const memberships = bitsOf([voters, oldVoters, learners, futureVoters].map((list) => list.includes(peer)));
  const flags = bitsOf([
    votedFor === peer,
    leaderId === peer,
    votesGranted.has(peer),
    recentlyActive.has(peer),
  ]);
  const progress = followers.get(peer);
  return `${flags},${memberships}${progress === undefined ? '' : keyOfProgress(progress)}`;
}

const bitsOf = (flags: readonly boolean[]) => flags.reduce((bits, flag) => 2 * bits + Number(flag), 0);

type Progress = ServerState['followers'] extends ReadonlyMap<unknown, infer One> ? One : never;

function keyOfProgress(progress: Progress): string {
  const { matchIndex, nextIndex, confirmedRound, session, catchUpTargetIndex, isCaughtUp } = progress;
  const { role, inFlight, snapshotIndex, snapshotOffset } = progress;
  const catchingUp = `${session},${catchUpTargetIndex},${isCaughtUp}`;
  const sending = snapshotIndex === 0 ? '' : `s${snapshotIndex}+${snapshotOffset}`;
  const flight = inFlight.map(({ lastIndex, bytes }) => `${lastIndex}:${bytes}`);
  const others = keyOfOthers(progress, progressFields);
  return `${role}[${flight}]${matchIndex}<${nextIndex}r${confirmedRound}q${catchingUp}${sending}${others}`;
}

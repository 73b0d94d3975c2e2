/** States that differ only in the names of other servers are equivalent, so one of them is enough. */

import { membersOf } from '../../../spec/rules/membership.ts';
import type { ServerState } from '../../../spec/state.ts';
import type { NodeId } from '../../../spec/vocabulary.ts';
import { show } from '../difference.ts';
import { stranger } from './vote-events.ts';

/** Equal for equal states; with `reduced`, also for states that differ only in the names of other servers. */
export function keyOfServer(role: string, state: ServerState, isReduced: boolean): string {
  const seen = [...peersOf(state), stranger].map((peer) => viewOf(state, peer));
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

/** Fields that the key describes, or that follow from others or from the image. */
const stateFields: ReadonlySet<string> = new Set<keyof ServerState>([
  ...(['id', 'batchLimits', 'flowLimits', 'compactionLimits', 'priorities', 'leaseLimits'] as const),
  ...(['currentTerm', 'votedFor', 'snapshot', 'logStart', 'log', 'configuration', 'configurations'] as const),
  ...(['takingSnapshot', 'incomingSnapshot', 'appliedSinceSnapshot', 'mayHaveGrantedLease'] as const),
  ...(['commitIndex', 'lastApplied', 'applyingIndex', 'durableIndex', 'diskIsFull', 'leaderId'] as const),
  ...(['receivedTransfer', 'transferBackoff', 'votesGranted', 'followers', 'recentlyActive'] as const),
  ...(['diskCheckIndex', 'pendingProposals', 'uncommittedBytes', 'pendingChange', 'transfer'] as const),
  ...(['transferDelay', 'pendingReads', 'readRound', 'roundBeganMs', 'leaseIsRevoked'] as const),
]);

const progressFields: ReadonlySet<string> = new Set<keyof Progress>([
  ...(['id', 'role', 'nextIndex', 'matchIndex', 'confirmedRound', 'session', 'inFlight'] as const),
  ...(['inFlightBytes', 'snapshotIndex', 'snapshotOffset', 'catchUpTargetIndex', 'isCaughtUp'] as const),
]);

/** Fields that an edit of the specification has added: two states that differ there are told apart. */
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
 * The servers whose messages matter: with `reduced`, one of several equivalent ones; in a cluster of one, an
 * unknown server.
 */
export function peersToHear(state: ServerState, isReduced: boolean): readonly NodeId[] {
  const peers = peersOf(state);
  if (peers.length === 0) return [stranger];
  if (!isReduced) return peers;
  const byView = new Map<string, NodeId>();
  for (const peer of peers) if (!byView.has(viewOf(state, peer))) byView.set(viewOf(state, peer), peer);
  return [...byView.values()];
}

function peersOf(state: ServerState): readonly NodeId[] {
  return membersOf(state.configuration).filter((member) => member !== state.id);
}

/** The state that a server has about another one. */
function viewOf(state: ServerState, peer: NodeId): string {
  const { votedFor, leaderId, votesGranted, recentlyActive, followers } = state;
  const { voters, oldVoters, learners, futureVoters } = state.configuration;
  const places = bitsOf([voters, oldVoters, learners, futureVoters].map((list) => list.includes(peer)));
  const flags = bitsOf([
    votedFor === peer,
    leaderId === peer,
    votesGranted.has(peer),
    recentlyActive.has(peer),
  ]);
  const progress = followers.get(peer);
  return `${flags},${places}${progress === undefined ? '' : keyOfProgress(progress)}`;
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

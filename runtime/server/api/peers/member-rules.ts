/** The membership checks of etcd's `--strict-reconfig-check`, which is on by default. */
import type { ConnectError } from '@connectrpc/connect';
import { sameUrl } from '../../../node/transport/endpoint.ts';
import { etcdError } from '../etcd/etcd-errors.ts';
import type { ListedMember } from './member-list.ts';
import type { MemberChangeRequest } from './peer-queries.ts';

export interface MemberRules {
  /** Maximum number of learners. */
  readonly maxLearners: number;
}

/** Returns undefined if the change is allowed. `members` is the leader's member list. */
export function checkMemberChange(
  request: MemberChangeRequest,
  members: readonly ListedMember[],
  own: bigint,
  { maxLearners }: MemberRules,
): ConnectError | undefined {
  if (request.kind === 'add') return checkAddition(request, members, maxLearners);
  const member = members.find(({ id }) => id === request.id);
  if (member === undefined) return etcdError('memberNotFound');
  if (request.kind === 'update') return checkPeerUrl(request.peerUrl, without(members, member));
  if (request.kind === 'remove') return checkRemoval(member, members, own);
  if (!member.isLearner) return etcdError('notLearner');
  return startedMajority(votersOf(members), { members: 1, started: 1 });
}

function checkAddition(
  { isLearner, peerUrl }: Extract<MemberChangeRequest, { kind: 'add' }>,
  members: readonly ListedMember[],
  maxLearners: number,
): ConnectError | undefined {
  const voters = votersOf(members);
  // A cluster with a single voter can always add a second one.
  const isSingle = voters.length === 1 && startedOf(voters) === 1;
  const tooFew = isLearner || isSingle ? undefined : startedMajority(voters, { members: 1, started: 0 });
  if (tooFew !== undefined) return tooFew;
  // The reachable voters must stay a majority even if the new member becomes a voter and then fails.
  const reachable = voters.filter(({ isReachable }) => isReachable).length;
  if (voters.length > 1 && reachable < majorityOf(voters.length + 1)) return etcdError('unhealthy');
  const taken = checkPeerUrl(peerUrl, members);
  if (taken !== undefined) return taken;
  const learners = members.filter((member) => member.isLearner && !member.isFutureVoter);
  return isLearner && learners.length >= maxLearners ? etcdError('tooManyLearners') : undefined;
}

/** A member that is down may be removed, because the cluster does not depend on it. */
function checkRemoval(
  member: ListedMember,
  members: readonly ListedMember[],
  own: bigint,
): ConnectError | undefined {
  if (member.isLearner) return undefined;
  const voters = votersOf(members);
  const tooFew = startedMajority(without(voters, member), { members: 0, started: 0 });
  if (tooFew !== undefined || (member.id !== own && !member.isReachable)) return tooFew;
  const activeAfter = voters.filter(({ isReachable }) => isReachable).length - 1;
  return activeAfter < majorityOf(voters.length - 1) ? etcdError('unhealthy') : undefined;
}

function checkPeerUrl(peerUrl: string, others: readonly ListedMember[]): ConnectError | undefined {
  const isTaken = others.some(({ peerUrls }) => peerUrls.some((taken) => sameUrl(taken, peerUrl)));
  return isTaken ? etcdError('peerUrlExists') : undefined;
}

/**
 * Returns an error unless a majority of the voters would be started after the change. `more` gives the number
 * of voters that the change adds, and how many of those have been started.
 */
function startedMajority(
  voters: readonly ListedMember[],
  more: { readonly members: number; readonly started: number },
): ConnectError | undefined {
  const isMajority = startedOf(voters) + more.started >= majorityOf(voters.length + more.members);
  return isMajority ? undefined : etcdError('notEnoughStarted');
}

const majorityOf = (count: number) => Math.floor(count / 2) + 1;
const votersOf = (members: readonly ListedMember[]) => members.filter(({ isLearner }) => !isLearner);
const without = (members: readonly ListedMember[], member: ListedMember) =>
  members.filter(({ id }) => id !== member.id);
/**
 * Counts the members that have been started. An added member has no name until it announces itself; an
 * initial voter always has one.
 */
const startedOf = (members: readonly ListedMember[]) => members.filter(({ name }) => name !== '').length;

/** What the cards of two servers say about their relation. Both servers come to the same result. */

import type { Access, AdmissionState, Card, History, LocalFacts } from '../admission.ts';
import type { PeerMessage } from '../messages.ts';

/** Stands for the history of a cluster before it had an id. */
export const NO_ID = '';

/** What the server tells the peer that `local` is about. */
export function cardOf(state: AdmissionState, local: LocalFacts): Card {
  const { phase, history, isUnnamed, isJoiner, isRestored, isBlank } = state;
  return { ...local, phase, history, isUnnamed, isJoiner, isRestored, isBlank };
}

/** Whether the history continues the data of the one with this id. */
export function descendsFrom(history: History | null | undefined, id: string): boolean {
  return history?.ancestors.some((ancestor) => ancestor.id === id) === true;
}

/** Whether the server is a member. */
export function hasHistory({ history, isUnnamed }: Pick<Card, 'history' | 'isUnnamed'>): boolean {
  return history !== null || isUnnamed;
}

/** Its cluster continues the data of another one. */
export function isSuccessor({ history, isRestored }: Pick<Card, 'history' | 'isRestored'>): boolean {
  return history === null ? isRestored : history.origin !== 'founded';
}

/** Different initial voters could each elect a leader. An unknown plan agrees with any. */
export function plansAgree(one: Card, other: Card): boolean {
  return one.plan === '' || other.plan === '' || one.plan === other.plan;
}

/** Whether the two servers know different disks under this name. */
function disagreeOnDisk(one: Card, other: Card, name: string): boolean {
  const [first, second] = [one, other].map(({ disks }) => disks.find((disk) => disk.name === name)?.diskId);
  return ![first, second].includes(undefined) && first !== second;
}

/**
 * Whether the recorder knows another disk of the server, and has relied on it. A blank one has at most
 * counted its vote for a first leader. What it knows under a member's name may be the disk of a forgotten
 * namesake.
 */
export function hasLostDisk(server: Card, recorder: Card): boolean {
  const mayFound = !hasHistory(server) && server.phase !== 'waiting' && recorder.phase !== 'waiting';
  return (mayFound || !recorder.isBlank) && disagreeOnDisk(server, recorder, server.name);
}

/**
 * Entries with the same index and term are equal only if no wiped disk has voted for a second first leader.
 * Two majorities of the founders share a name, and a server knows the disks that its leader knew. So their
 * logs are comparable if they know some of the same names, and the same disk under each. @paper §5.2, §5.3
 */
export function haveSameElectors(one: Card, other: Card): boolean {
  const common = one.disks.filter(({ name }) => other.disks.some((disk) => disk.name === name));
  return common.length > 0 && !common.some(({ name }) => disagreeOnDisk(one, other, name));
}

/** For two members. */
export function haveSameHistory(one: Card, other: Card): boolean {
  if (one.history !== null && other.history !== null) return one.history.id === other.history.id;
  // Without this, the cluster would split while its members learn the id that an upgrade gives it.
  const named = one.history ?? other.history;
  if (named?.origin === 'restored' || (!one.isHost && !plansAgree(one, other))) return false;
  // A forced cluster lists no former member, but an earlier build may have joined it since.
  if (named?.origin === 'forced')
    return (
      descendsFrom(named, NO_ID) && (one.isUnnamed ? other : one).listsPeer && haveSameElectors(one, other)
    );
  if (named === null || descendsFrom(named, NO_ID)) return true;
  const { disks, hasLog } = one.isUnnamed ? one : other;
  // A host that runs only its own groups has no log that the id could be wrong for.
  if (!hasLog) return !disks.some(({ name }) => disagreeOnDisk(one, other, name));
  // Builds with and without ids have founded the cluster together. The first releases recorded no disks.
  return disks.length <= 1 || haveSameElectors(one, other);
}

/** Servers that are foreign to each other do not connect, and do not believe each other. */
export function areForeign(one: Card, other: Card): boolean {
  if (hasHistory(one) && hasHistory(other)) return !haveSameHistory(one, other);
  if (mayBeAdded(one, other) || mayBeAdded(other, one)) return false;
  if (isSuccessor(one) !== isSuccessor(other)) return true;
  // Hosts need not agree on their peers, unless they were restored: each group checks its own founders.
  return (!one.isHost || isSuccessor(one)) && !plansAgree(one, other);
}

/** The `peers` of a host that runs only its own groups need not be the members of any cluster. */
function expects({ listsPeer, hasLog }: Card): boolean {
  return listsPeer && hasLog;
}

/** A host can be added to a group without `joinExisting`. One that a restore lists should have the backup. */
function mayBeAdded(server: Card, peer: Card): boolean {
  if (!server.isBlank || server.isRestored) return false;
  return server.isJoiner || (server.isHost && !expects(peer));
}

/**
 * For a server without an id. A joiner has no plan, so it cannot tell its cluster from a forgotten member.
 * Only a leader sends entries.
 */
export function awaitsLeader(server: Card, member: Card): boolean {
  return hasHistory(member) && server.isJoiner && !server.hasEntries;
}

/** Whether the server belongs to the member's cluster, although it has not learned the id yet. */
export function invites(member: Card, server: Card): boolean {
  if (!hasHistory(member) || member.phase === 'forcing') return false;
  if (areForeign(member, server) || !plansAgree(member, server)) return false;
  // A wiped member has forgotten its vote and its entries.
  if (hasLostDisk(server, member)) return false;
  // A removed founder that starts with an empty directory is no longer listed.
  const belongs = server.isJoiner ? server.hasEntries : expects(member);
  // The first releases recorded no disks.
  return belongs && (!server.hasEntries || member.isUnnamed || haveSameElectors(member, server));
}

const VOTING: readonly PeerMessage['type'][] = [
  'PreVoteRequest',
  'PreVoteResponse',
  'RequestVoteRequest',
  'RequestVoteResponse',
];
const LEADING: readonly PeerMessage['type'][] = [
  'PreVoteRequest',
  'RequestVoteRequest',
  'AppendEntriesRequest',
  'InstallSnapshotRequest',
  'TimeoutNowRequest',
];

/**
 * Whether the server takes this message from a peer with this access. `isOwnGroup` is true for a group of the
 * application on a host. A server that takes no votes and no requests for them helps to elect no leader.
 */
export function takesMessage(
  state: AdmissionState,
  access: Access,
  type: PeerMessage['type'],
  isOwnGroup: boolean,
): boolean {
  const isWaiting = state.phase === 'waiting' && state.isBlank && !state.isJoiner;
  const abstains = state.phase === 'probing' || (isWaiting && (state.waitsForRestore || !isOwnGroup));
  if (abstains && VOTING.includes(type)) return false;
  return isOwnGroup || access === 'full' || (access === 'guest' && !LEADING.includes(type));
}

/** What a server says about its history in a handshake, and what its peer concludes from that. */

import { asHistory, descendsFrom, type History, NO_ID } from './history.ts';

/** Sent as JSON, from cluster version 6 on. */
export interface Standing {
  /** Null until the server has learned it. */
  readonly history: History | null;
  /** The digest of the initial voters; empty if the server does not know it. */
  readonly founders: string;
  /** True if the cluster continues the data of another: it was restored or forced. */
  readonly isSuccessor: boolean;
  /** True if the server has an empty directory, and waits for a leader to send it the data. */
  readonly isNewJoiner: boolean;
  /** True if the server has joined its cluster with an earlier release, and does not know its id yet. */
  readonly isOldJoiner: boolean;
  /** True for a host without `joinExisting` that has neither led nor followed in any group. */
  readonly isBlankHost: boolean;
  /** True if the server is a restored host, and the other one was among its `peers` at the restore. */
  readonly expectsRestore: boolean;
}

export const withoutHistory = (founders: string): Standing => ({
  history: null,
  founders,
  isSuccessor: false,
  isNewJoiner: false,
  isOldJoiner: false,
  isBlankHost: false,
  expectsRestore: false,
});

/** A handshake of an earlier cluster version has no standing, so only the founders can tell the two apart. */
export const standingIn = (sent: Standing | undefined, founders: string, own: Standing): Standing =>
  sent ?? { ...withoutHistory(founders), isSuccessor: own.isSuccessor };

/** Undefined for anything else. */
export function asStanding(value: unknown): Standing | undefined {
  const sent: Partial<Standing> = Object(value);
  if (typeof sent.founders !== 'string') return undefined;
  return { ...withoutHistory(''), ...sent, history: asHistory(sent.history) };
}

/** Why the two servers must not exchange messages, or null. Both come to the same result. */
export function conflictOf(one: Standing, other: Standing): 'otherFounders' | 'otherHistory' | null {
  const haveOtherFounders = one.founders !== '' && other.founders !== '' && one.founders !== other.founders;
  const conflict = haveOtherFounders ? 'otherFounders' : 'otherHistory';
  if (one.history !== null && other.history !== null)
    return one.history.id === other.history.id ? null : conflict;
  if (haveOtherFounders) return conflict;
  if (mayJoin(one, other) || mayJoin(other, one)) return null;
  if (predates(one, other) || predates(other, one)) return conflict;
  // A member of a successor knows so from its start. Other servers may be members that predate ids.
  return one.isSuccessor === other.isSuccessor ? null : conflict;
}

/** A host can be added to the application's groups without the option `joinExisting` of `openHost`. */
const mayJoin = (server: Standing, peer: Standing) =>
  server.isNewJoiner || (server.isBlankHost && !peer.expectsRestore);

/** Whether the server's data is older than the release that has founded the peer's history. */
const predates = (server: Standing, { history }: Standing) =>
  server.isOldJoiner && history?.origin === 'founded' && !descendsFrom(history, NO_ID);

/**
 * Whether the peer's word may stop this server. One without an id may be a founder that has lost its disk, so
 * it cannot stop a server that has one. At an earlier cluster version, peers cannot tell their ids.
 */
export function mayStop(peer: Standing | undefined, own: Standing): boolean {
  if (peer === undefined) return true;
  if (own.history !== null) return own.history.id === peer.history?.id;
  // The peer may be left from an earlier restore of the same file. Its leader would have told the id by now.
  return !own.isSuccessor || peer.history === null;
}

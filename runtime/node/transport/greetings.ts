/**
 * Judges a peer by its handshake: by its initial voters and its standing. Every peer must pass that check
 * before it sends its card, and a transport that a program has constructed sends none.
 */

import {
  type Access,
  type Card,
  descendsFrom,
  type History,
  isSuccessor,
  NO_ID,
} from '../../../generated/admission-vocabulary.ts';
import { fromJson, toJson } from '../base/json.ts';
import type { Admission } from '../cluster/admission.ts';
import { asStanding, type Standing, withoutHistory } from '../cluster/standing.ts';
import { type PeerQueryOptions, rejectionOf, sendPeerQuery } from './peer-query.ts';

export type Conflict = 'otherFounders' | 'otherHistory';

/** What a peer has said in its handshake. */
export interface Greeting {
  readonly from: string;
  /** A reply has none. */
  readonly initialVotersId?: string;
  /** Undefined if the peer has not responded, or has sent no valid one. */
  readonly standing?: Standing | undefined;
}

/** What this server says in a handshake with the peer. */
export function standingOf({ state, record, options, founders }: Admission, peer: string | null): Standing {
  const { history, isBlank } = state;
  const { start, restored } = record;
  return {
    history,
    founders,
    isSuccessor: isSuccessor(state),
    isNewJoiner: isBlank && start === 'joiner',
    isOldJoiner: history === null && start === 'upgraded' && options.hasJoined === true,
    isBlankHost: isBlank && start === 'founder' && options.hosts !== undefined,
    expectsRestore: peer !== null && restored?.hosts.includes(peer) === true,
  };
}

/** Why the handshake fails, or null. */
export function conflictWith(admission: Admission, greeting: Greeting): Conflict | null {
  return conflictOf(standingOf(admission, greeting.from), standingIn(greeting));
}

const standingIn = ({ standing, initialVotersId = '' }: Greeting) =>
  standing ?? withoutHistory(initialVotersId);

/** Both servers come to the same result. */
export function conflictOf(one: Standing, other: Standing): Conflict | null {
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

/** A foreign peer must not end the time for a rollback. A server that is blank or has an id needs none. */
export const mayLearnVersionFrom = (admission: Admission, reply: Greeting): boolean =>
  admission.state.isBlank || admission.history !== null || conflictWith(admission, reply) === null;

/** The card of a peer that has sent only a handshake. It contradicts no disk that this server knows. */
export function cardIn(admission: Admission, greeting: Greeting): Card {
  const [name, standing] = [greeting.from, standingIn(greeting)];
  return {
    ...admission.factsFor(name),
    name,
    phase: standing.history === null ? 'founding' : 'member',
    history: standing.history,
    plan: standing.founders,
    isUnnamed: false,
    isJoiner: standing.isNewJoiner,
    isRestored: standing.isSuccessor,
    isBlank: standing.isNewJoiner,
    hasEntries: false,
    hasLog: true,
    listsPeer: standing.expectsRestore,
  };
}

/**
 * The access of a peer that has passed the handshake, and has sent no card. One that says that it has no id
 * may be a founder with an empty disk, so it must not lead a member, unless that member's cluster is older
 * than ids.
 */
export function accessOf({ history }: Admission, { standing }: Greeting): Access {
  const mayLead = standing?.history !== null || history === null || descendsFrom(history, NO_ID);
  return mayLead ? 'full' : 'guest';
}

/**
 * The card by which the chart decides whether to believe such a peer. One without an id counts as one of this
 * cluster if that has none either.
 */
export function witnessIn(admission: Admission, greeting: Greeting): Card {
  const card = cardIn(admission, greeting);
  return { ...card, isUnnamed: admission.state.isUnnamed && card.history === null };
}

/** It is duplicated from the server's peer-queries.ts, whose dependencies the library must not import. */
export const HAS_BEGUN = '{"ask":"hasBegun"}';

/**
 * Whether a server that sends no card could help one of this history to elect a leader. A `raftchart serve`
 * that has not begun cannot. One that rejects the query counts, because it may only distrust this server.
 */
export async function isAlive(to: PeerQueryOptions, history: History | null): Promise<boolean> {
  try {
    const response = await sendPeerQuery(Buffer.from(HAS_BEGUN), { ...to, historyId: history?.id });
    return Buffer.from(response).toString() !== 'false';
  } catch (thrown) {
    const rejection = rejectionOf(thrown);
    return rejection !== undefined && rejection !== 'wrongCluster' && rejection !== 'otherHistory';
  }
}

/** Asks a server for its standing, and how its cluster has begun. */
export const INITIAL_VOTERS = Buffer.from(JSON.stringify({ ask: 'initialVoters' }));

export function describeBootstrap(admission: Admission, isForced: boolean): Uint8Array {
  const standing = standingOf(admission, null);
  return toJson({ ...standing, initialVoters: admission.options.log().initialVoters, isForced });
}

/** For a server that has no disk to put on a card yet. Undefined if the other one does not respond. */
export async function standingAt(to: Omit<PeerQueryOptions, 'kind'>): Promise<Standing | undefined> {
  // The query fails if the server is unreachable or rejects it.
  const response = await sendPeerQuery(INITIAL_VOTERS, { ...to, kind: 'transport' }).catch(() => '');
  return asStanding(fromJson(response));
}

/** Invariants about configurations and majorities. invariants.ts lists them. */

import {
  type Check,
  type ClusterHistory,
  entryIn,
  holds,
  isLeader,
  type ServerView,
  sameMembers,
} from './cluster-view.ts';
import { hasVote, includesMajority, votingServers } from './majorities.ts';
import type { PlacedConfiguration } from './state.ts';
import type { Configuration, LogEntry, NodeId } from './vocabulary.ts';

/** True if every majority of one configuration shares a server with every majority of the other. @paper §6 */
export function majoritiesMeet(one: Configuration, other: Configuration): boolean {
  if (haveHalfInCommon(one, other)) return true;
  const voting = votingServers(other);
  return majoritiesOf(one).every(
    (majority) => !includesMajority(other, new Set(voting.filter((voter) => !majority.has(voter)))),
  );
}

/**
 * Two majorities of the same voters always share a server. This covers consecutive configurations of joint
 * consensus.
 */
function haveHalfInCommon(one: Configuration, other: Configuration): boolean {
  const halves = [other.voters, other.oldVoters].filter((half) => half.length > 0);
  return [one.voters, one.oldVoters].some((half) => halves.some((each) => sameIds(half, each)));
}

function sameIds(one: readonly NodeId[], other: readonly NodeId[]): boolean {
  return one.length === other.length && one.every((id, place) => id === other[place]);
}

/** Returns every smallest majority, and some larger ones. */
function majoritiesOf(configuration: Configuration): readonly ReadonlySet<NodeId>[] {
  const voting = votingServers(configuration);
  const found: Set<NodeId>[] = [];
  const take = (taken: readonly NodeId[], from: number): void => {
    const majority = new Set(taken);
    if (includesMajority(configuration, majority)) {
      found.push(majority);
      return;
    }
    for (const [place, voter] of voting.entries()) if (place >= from) take([...taken, voter], place + 1);
  };
  take([], 0);
  return found;
}

/** A server without the committed entries cannot win an election or commit, whatever its configuration. */
function mayDecide({ running, state }: ServerView, committed: LogEntry | undefined): boolean {
  if (!running || state.configuration.voters.length === 0) return false;
  return committed === undefined || holds(state, committed);
}

const nameOf = ({ voters, oldVoters }: Configuration) =>
  [...(oldVoters.length === 0 ? [] : [...oldVoters, 'to']), ...voters].join(' ');

/** Includes entries that this step committed, because the next configuration may begin in the same step. */
function latestCommitted({ running, state }: ServerView, past: ClusterHistory): LogEntry | undefined {
  const known = past.committed.at(-1)?.entry;
  return running && state.commitIndex > past.committed.length
    ? (entryIn(state, state.commitIndex) ?? known)
    : known;
}

export const majoritiesIntersect: Check = (own, _before, { servers }, past) => {
  const committed = latestCommitted(own, past);
  if (!mayDecide(own, committed)) return null;
  const { configuration } = own.state;
  for (const other of servers.values()) {
    if (other.state.configuration === configuration || !mayDecide(other, committed)) continue;
    const others = other.state.configuration;
    if (!majoritiesMeet(configuration, others))
      return `Its voters are ${nameOf(configuration)}; those of ${other.state.id} are ${nameOf(others)}.`;
  }
  return null;
};

/** A membership change ends before the next one begins. @paper §6 */
export const oneChangeAtATime: Check = ({ running, state }, _before, _view, past) => {
  if (!running) return null;
  const committed = Math.max(past.committed.length, state.commitIndex);
  const open = state.configurations.filter(({ index }) => index > committed).map(({ index }) => index);
  return open.length < 2 ? null : `The configurations at ${open.join(' and ')} are not committed.`;
};

/**
 * A server uses the latest configuration in its log, even if it is not committed; and the one before it if
 * another leader replaces the end of the log. @paper §6, §7
 */
export const latestConfigurationIsUsed = ({ running, state }: ServerView): string | null => {
  const { log, snapshot, configuration, configurations, commitIndex } = state;
  if (!running) return null;
  const latest = log.findLast((entry) => entry.configuration !== null)?.configuration;
  const expected = latest ?? snapshot?.configuration;
  if (expected !== undefined && !sameMembers(expected, configuration))
    return `Its configuration is ${nameOf(configuration)}, but the latest in its log is ${nameOf(expected)}.`;
  const changes = log.filter((entry) => entry.configuration !== null);
  const wrong = changes.find(({ index }, place) => {
    const earlier = changes[place - 1];
    if (earlier === undefined || index <= commitIndex) return false;
    const restored = configurations.findLast((known) => known.index < index);
    return !sameMembers(restored?.configuration ?? null, earlier.configuration);
  });
  return wrong === undefined ? null : `Without entry ${wrong.index}, it would not use the one before.`;
};

/**
 * A leader steps down when it has applied a configuration that gives it no vote. @paper §6, @thesis §4.2.2
 */
export const leaderIsMember: Check = (own) => {
  const { id, configuration, configurations, lastApplied } = own.state;
  const { index } = configurations[configurations.length - 1] as PlacedConfiguration;
  if (!isLeader(own) || hasVote(configuration, id) || index > lastApplied) return null;
  return `It leads, but has applied a configuration without it at ${index}: ${nameOf(configuration)}.`;
};

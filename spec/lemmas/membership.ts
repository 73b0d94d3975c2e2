/**
 * The other guarantees assume that quorums overlap. Each configuration overlaps the committed one before it,
 * and a server with an older one lacks a committed entry, so it cannot be elected.
 */

import {
  type ClusterHistory,
  type ClusterView,
  entryIn,
  holds,
  isCandidate,
  type PreviousView,
  type ServerView,
  sameMembers,
} from '../properties/cluster-view.ts';
import { hasVote, votingServers } from '../properties/majorities.ts';
import type { Configuration, LogEntry, NodeId } from '../vocabulary.ts';
import { contrast, type EntryNode, sameConfiguration } from './entry-tree.ts';
import { configurationAt, type RecordedStep } from './history.ts';
import { firstOf, type Guarantee } from './lemma.ts';
import { quorumsMeet } from './quorums.ts';

export const membership: Guarantee = {
  name: 'safe membership changes',
  meaning:
    'No two groups of servers can decide independently, no server begins a campaign once it knows that ' +
    'it has no vote, and every member understands every command.',
  lemmas: [
    {
      id: 'I30',
      name: 'the latest configuration counts',
      meaning: 'A server uses the latest configuration in its log, whether it is committed or not.',
      paper: '§6',
      check: latestConfigurationIsUsed,
      checkHistory: configurationsAreThoseOfTheLog,
    },
    {
      id: 'I11',
      name: 'one change of members at a time',
      meaning: 'A membership change ends before the next one begins.',
      paper: '§6',
      check: oneChangeAtATime,
    },
    {
      id: 'I10',
      name: 'any two majorities share a server',
      meaning: 'Any two majorities of the configurations in use have a server in common.',
      paper: '§6',
      check: majoritiesIntersect,
    },
    {
      id: 'I24',
      name: 'a candidate has a vote',
      meaning: 'A server campaigns only if it is a voter, or its removal may not be committed.',
      paper: '§6, thesis §4.2',
      check: candidatesAreVoters,
    },
    {
      id: 'I48',
      name: 'all members support the cluster version',
      meaning: 'An entry that raises the cluster version keeps the members, and all of them support it.',
      paper: '§6',
      checkHistory: versionIsSupported,
    },
    {
      id: 'I49',
      name: 'a removed server starts anew',
      meaning: 'A change that removes a server does not add it again, so its old progress never counts.',
      paper: '§6',
      checkHistory: removedServersLeave,
    },
  ],
};

/**
 * A server uses the latest configuration in its log, even if it is not committed; and the one before it if
 * another leader replaces the end of the log. @paper §6, §7
 */
function latestConfigurationIsUsed({ running, state }: ServerView): string | null {
  const { log, snapshot, configuration, configurations, commitIndex } = state;
  if (!running) return null;
  const latest = log.findLast((entry) => entry.configuration !== null)?.configuration;
  const expected = latest ?? snapshot?.configuration;
  if (expected !== undefined && !sameMembers(expected, configuration))
    return `Its configuration has ${contrast(configuration, expected)}.`;
  const changes = log.filter((entry) => entry.configuration !== null);
  const wrong = changes.find(({ index }, place) => {
    const earlier = changes[place - 1];
    if (earlier === undefined || index <= commitIndex) return false;
    const restored = configurations.findLast((known) => known.index < index);
    return !sameMembers(restored?.configuration ?? null, earlier.configuration);
  });
  return wrong === undefined ? null : `Without entry ${wrong.index}, it would not use the one before.`;
}

/** Also the earlier ones, which a truncation restores and a snapshot records. */
function configurationsAreThoseOfTheLog(step: RecordedStep): string | null {
  const { state, log } = step;
  const { configurations, lastApplied } = state;
  if (!sameConfiguration(state.configuration, configurationAt(step, log)))
    return `Its configuration has ${contrast(state.configuration, configurationAt(step, log))}.`;
  const latestIndex = configurations.at(-1)?.index ?? 0;
  if (latestIndex > log.index) return `It keeps the configuration of the removed entry ${latestIndex}.`;
  for (let index: number = lastApplied; index <= log.index; index += 1) {
    const node = log.path[index] as EntryNode;
    const placed = configurations.findLast((one) => one.index <= index);
    const isInPlace =
      placed && Math.max(placed.index, lastApplied) === Math.max(node.configurationIndex, lastApplied);
    const own = `At index ${index}, its configuration`;
    if (!isInPlace)
      return `${own} is from entry ${placed?.index ?? 'none'}, but that of its log is from entry ${node.configurationIndex}.`;
    if (!sameConfiguration(placed.configuration, configurationAt(step, node)))
      return `${own} has ${contrast(placed.configuration, configurationAt(step, node))}.`;
  }
  return null;
}

/** A membership change ends before the next one begins. @paper §6 */
function oneChangeAtATime(
  { running, state }: ServerView,
  _before: PreviousView,
  _view: ClusterView,
  past: ClusterHistory,
): string | null {
  if (!running) return null;
  const committed = Math.max(past.committed.length, state.commitIndex);
  const open = state.configurations.filter(({ index }) => index > committed).map(({ index }) => index);
  return open.length < 2 ? null : `The configurations at ${open.join(' and ')} are not committed.`;
}

function majoritiesIntersect(
  own: ServerView,
  _before: PreviousView,
  { servers }: ClusterView,
  past: ClusterHistory,
): string | null {
  const committed = latestCommitted(own, past);
  if (!mayDecide(own, committed)) return null;
  const { configuration } = own.state;
  for (const other of servers.values()) {
    if (other.state.configuration === configuration || !mayDecide(other, committed)) continue;
    const others = other.state.configuration;
    if (!quorumsMeet(configuration, others))
      return `Its voters are ${nameOf(configuration)}; those of ${other.state.id} are ${nameOf(others)}.`;
  }
  return null;
}

/** A server without the committed entries cannot win an election or commit, whatever its configuration. */
function mayDecide({ running, state }: ServerView, committed: LogEntry | undefined): boolean {
  if (!running || state.configuration.voters.length === 0) return false;
  return committed === undefined || holds(state, committed);
}

/** Includes entries that this step committed, because the next configuration may begin in the same step. */
function latestCommitted({ running, state }: ServerView, past: ClusterHistory): LogEntry | undefined {
  const known = past.committed.at(-1)?.entry;
  return running && state.commitIndex > past.committed.length
    ? (entryIn(state, state.commitIndex) ?? known)
    : known;
}

const nameOf = ({ voters, oldVoters }: Configuration) =>
  [...(oldVoters.length === 0 ? [] : [...oldVoters, 'to']), ...voters].join(' ');

/**
 * Checked when a server becomes a candidate: it has a vote in the last configuration that it knows to be
 * committed, or in a later one. A snapshot that arrives afterwards may change that. The model lets any server
 * campaign, because Figure 3 holds even then. @paper §6, @thesis §4.2.2
 */
function candidatesAreVoters(own: ServerView, before: PreviousView): string | null {
  if (!isCandidate(own) || isCandidate(before)) return null;
  const { id, configurations, commitIndex } = own.state;
  const committed = configurations.findLastIndex(({ index }) => index <= commitIndex);
  const deciding = configurations.slice(Math.max(0, committed));
  return deciding.some(({ configuration }) => hasVote(configuration, id))
    ? null
    : 'It is a candidate, but has no vote.';
}

function versionIsSupported(step: RecordedStep): string | null {
  const { event, created } = step;
  return firstOf(created, (node) => {
    const { configuration, command } = node.entry as LogEntry;
    if (configuration === null || command.length === 0) return null;
    if (!sameConfiguration(configuration, configurationAt(step, node.path[node.index - 1] as EntryNode)))
      return 'It changes the members and the version in one entry.';
    const isRequested = event?.type === 'ReconfigurationRequested' && event.version === command;
    const supporters = (isRequested && event.supporters) || [];
    const members = [...votingServers(configuration), ...configuration.learners];
    const others = members.filter((id) => !supporters.includes(id));
    return others.length === 0 ? null : `It raises the version without the support of ${others.join(', ')}.`;
  });
}

function removedServersLeave({ event, own }: RecordedStep): string | null {
  if (event?.type !== 'ReconfigurationRequested') return null;
  const next = own.requests.get(event.token)?.entries[0]?.configuration;
  if (!next) return null;
  const wasMember = (id: NodeId, position: number) =>
    !event.changes.slice(0, position).some((one) => one.id === id && one.kind.startsWith('add'));
  return firstOf(event.changes.entries(), ([position, { kind, id }]) =>
    kind === 'remove' && wasMember(id, position) && (next.voters.includes(id) || next.learners.includes(id))
      ? `It accepts a change that removes ${id}, but ${id} stays a member.`
      : null,
  );
}

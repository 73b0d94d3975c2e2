/**
 * Rejects messages that no correct server sends, although each field is valid by itself. Each function
 * returns the reason, or null.
 */

import { commandBytesOf } from '../log-record.ts';
import type {
  AppendEntriesRequest,
  AppendEntriesResponse,
  InstallSnapshotRequest,
  InstallSnapshotResponse,
  PreVoteRequest,
  PreVoteResponse,
  RequestVoteRequest,
  RequestVoteResponse,
  TimeoutNowRequest,
} from '../messages.ts';
import type { Configuration, LogEntry, LogIndex, NodeId, SnapshotMetadata, Term } from '../vocabulary.ts';

/** A candidate's term is newer than every term in its log. @thesis §9.6 */
export function refusePreVoteRequest(message: PreVoteRequest): string | null {
  return refuseCandidate(message);
}

/** A granted pre-vote carries the term of the request, which is at least 1. @thesis §9.6 */
export function refusePreVoteResponse(message: PreVoteResponse): string | null {
  if (message.voteGranted && message.term === 0) return 'A vote is granted in term 0.';
  return refuseLastTerm(message.term);
}

/** A candidate asks for itself, and its term is newer than every term in its log. @paper §5.2 */
export function refuseRequestVoteRequest(message: RequestVoteRequest): string | null {
  return refuseCandidate(message);
}

/** The first election has term 1. @paper §5.1 */
export function refuseRequestVoteResponse(message: RequestVoteResponse): string | null {
  return message.term === 0 ? 'A vote is answered in term 0.' : refuseLastTerm(message.term);
}

/**
 * Entries are in order and without gaps. Their terms never decrease, and are not newer than the leader's.
 * @paper §5.3
 */
export function refuseAppendEntriesRequest(message: AppendEntriesRequest): string | null {
  const { from, leaderId, term, prevLogIndex, prevLogTerm, entries } = message;
  if (term === 0) return 'A leader has term 0.';
  if (leaderId !== from) return `${from} sent it with the leaderId ${leaderId}.`;
  if (prevLogTerm > term) return `prevLogTerm ${prevLogTerm} is newer than term ${term}.`;
  return (
    refuseLastTerm(term) ??
    refusePosition('prevLog', prevLogIndex, prevLogTerm) ??
    refuseSequence(prevLogIndex, prevLogTerm, entries, term)
  );
}

/** Only a success has a matchIndex, and only a rejection has a conflict. @paper §5.3 */
export function refuseAppendEntriesResponse(message: AppendEntriesResponse): string | null {
  const { success, term, matchIndex, conflictIndex, conflictTerm } = message;
  if (term === 0) return 'AppendEntries is answered in term 0.';
  if (success && (conflictIndex !== 0 || conflictTerm !== 0)) return 'A success names a conflict.';
  if (!success && matchIndex !== 0) return `A rejection has the matchIndex ${matchIndex}.`;
  if (conflictTerm > term) return `conflictTerm ${conflictTerm} is newer than term ${term}.`;
  if (conflictTerm !== 0 && conflictIndex === 0) return `conflictTerm ${conflictTerm} has no first index.`;
  return refuseLastTerm(term);
}

/** A chunk lies within the snapshot, and only the last one reaches its end. @paper §7, Figure 13 */
export function refuseInstallSnapshotRequest(message: InstallSnapshotRequest): string | null {
  const { from, leaderId, term, snapshot, offset, done, data } = message;
  if (term === 0) return 'A leader has term 0.';
  if (leaderId !== from) return `${from} sent it with the leaderId ${leaderId}.`;
  if (snapshot.lastIncludedTerm > term)
    return `lastIncludedTerm ${snapshot.lastIncludedTerm} is newer than term ${term}.`;
  const end = offset + data.length;
  if (end > snapshot.bytes) return `A piece ends at ${end} of ${snapshot.bytes} bytes.`;
  if (done !== (end === snapshot.bytes))
    return `A piece that ends at ${end} of ${snapshot.bytes} is ${done ? '' : 'not '}the last.`;
  return refuseLastTerm(term);
}

/** @paper §7, Figure 13 */
export function refuseInstallSnapshotResponse(message: InstallSnapshotResponse): string | null {
  return message.term === 0 ? 'InstallSnapshot is answered in term 0.' : refuseLastTerm(message.term);
}

/** Only a leader sends this, and a leader's log is never empty. @thesis §3.10 */
export function refuseTimeoutNowRequest({ term, lastLogIndex }: TimeoutNowRequest): string | null {
  if (term === 0) return 'A leader has term 0.';
  return lastLogIndex === 0 ? 'A leader has an empty log.' : refuseLastTerm(term);
}

/** A snapshot covers at least one entry, and its term is at least 1. @paper §7 */
export function refuseSnapshotMetadata(mark: SnapshotMetadata): string | null {
  if (mark.lastIncludedIndex === 0) return 'A snapshot covers no entry.';
  if (mark.lastIncludedTerm === 0) return 'A snapshot ends in term 0.';
  return refuseLastTerm(mark.lastIncludedTerm) ?? refuseConfiguration(mark.configuration);
}

/**
 * Indexes and terms begin at 1. A noop has no content, and only a configuration entry has a configuration.
 * @paper §5.3
 */
export function refuseLogEntry(entry: LogEntry): string | null {
  if (entry.index === 0) return 'No entry has index 0.';
  if (entry.term === 0) return 'No entry has term 0.';
  const { kind, configuration } = entry;
  if (kind === 'noop' && commandBytesOf(entry) > 0) return 'A noop entry has a command.';
  if (kind !== 'configuration') return configuration === null ? null : `A ${kind} entry has a configuration.`;
  return configuration === null
    ? 'A configuration entry has no configuration.'
    : refuseConfiguration(configuration);
}

/**
 * The highest terms are rejected, because a server that adopted one of them could not start another election.
 */
const FIRST_UNUSABLE_TERM = Number.MAX_SAFE_INTEGER - 1;

/** The terms of entries are not checked here: they are not newer than the term of the message. @paper §5.1 */
function refuseLastTerm(term: Term): string | null {
  return term < FIRST_UNUSABLE_TERM
    ? null
    : `Term ${term} is too high: no further election would be possible.`;
}

function refuseCandidate(message: PreVoteRequest | RequestVoteRequest): string | null {
  const { from, candidateId, term, lastLogIndex, lastLogTerm } = message;
  if (candidateId !== from) return `${from} asks for votes for ${candidateId}.`;
  if (lastLogTerm >= term) return `lastLogTerm ${lastLogTerm} is not older than term ${term}.`;
  return refuseLastTerm(term) ?? refusePosition('lastLog', lastLogIndex, lastLogTerm);
}

/** The term is 0 only at index 0, before the first entry. */
function refusePosition(name: string, index: LogIndex, term: Term): string | null {
  return (index === 0) === (term === 0) ? null : `${name}Index is ${index} and ${name}Term is ${term}.`;
}

function refuseSequence(
  prevLogIndex: LogIndex,
  prevLogTerm: Term,
  entries: readonly LogEntry[],
  leaderTerm: Term,
): string | null {
  let index: number = prevLogIndex;
  let term = prevLogTerm;
  for (const entry of entries) {
    index++;
    if (entry.index !== index) return `Entry ${entry.index} is at the position of ${index}.`;
    if (entry.term < term) return `Entry ${index} has term ${entry.term}, the one before it ${term}.`;
    term = entry.term;
  }
  return term > leaderTerm ? `An entry has term ${term}, its leader ${leaderTerm}.` : null;
}

/**
 * There is at least one voter, every server is in the right lists, and every member has an address. @paper §6
 */
function refuseConfiguration(configuration: Configuration): string | null {
  const { voters, oldVoters, learners, futureVoters, addresses } = configuration;
  const known = addresses.map(({ id }) => id);
  for (const list of [voters, oldVoters, learners, futureVoters, known]) {
    const unsorted = list.find((id, place) => place > 0 && (list[place - 1] as NodeId) >= id);
    if (unsorted !== undefined) return `In a configuration, ${unsorted} is listed twice or out of order.`;
  }
  if (voters.length === 0) return 'A configuration has no voters.';
  const voting = new Set([...voters, ...oldVoters]);
  const both = learners.find((id) => voting.has(id));
  if (both !== undefined) return `${both} is a voter and a learner.`;
  const stranger = futureVoters.find((id) => !learners.includes(id));
  if (stranger !== undefined) return `${stranger} is a future voter, but not a learner.`;
  const members = new Set([...voting, ...learners]);
  if (known.length === members.size && known.every((id) => members.has(id))) return null;
  return `A configuration has ${members.size} members, but ${known.length} addresses.`;
}

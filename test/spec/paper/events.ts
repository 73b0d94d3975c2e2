/** Events with default values. Messages come from n2. */

import type {
  ClientProposal,
  EntriesApplied,
  EntriesSaved,
  MemberChange,
  ReconfigurationRequested,
  SnapshotFailed,
  SnapshotSaved,
  TransferRequested,
} from '../../../spec/events.ts';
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
} from '../../../spec/messages.ts';
import { simpleConfiguration } from '../../../spec/rules/membership.ts';
import type {
  Configuration,
  LogEntry,
  LogIndex,
  NodeId,
  SnapshotMetadata,
  Term,
} from '../../../spec/vocabulary.ts';

/** The same fields without their brands. */
type Unbranded<Event> = {
  readonly [Field in keyof Event]: Event[Field] extends number
    ? number
    : Event[Field] extends string | undefined
      ? string
      : Event[Field];
};

type Plain<Event> = Partial<Unbranded<Event>>;

/** Every field must be given: so the compiler names the function below that lacks a new field. */
const branded = <Event>(fields: Unbranded<Event>) => fields as unknown as Event;

/** Replaced by the current session of the leader with the sender: see ServerUnderTest. */
export const presentSession = -1;

const n2 = 'n2' as NodeId;
const none = 0 as LogIndex;
const noTerm = 0 as Term;

export function requestVote(fields: Plain<RequestVoteRequest>): RequestVoteRequest {
  const defaults = {
    from: fields.from ?? n2,
    candidateId: fields.from ?? n2,
    term: 1,
    lastLogIndex: 0,
    lastLogTerm: 0,
    mayDisruptLeader: false,
  };
  return branded<RequestVoteRequest>({ type: 'RequestVoteRequest', ...defaults, ...fields });
}

export function requestVoteResponse(fields: Plain<RequestVoteResponse>): RequestVoteResponse {
  return branded<RequestVoteResponse>({
    type: 'RequestVoteResponse',
    from: n2,
    term: 1,
    voteGranted: true,
    ...fields,
  });
}

export function preVote(fields: Plain<PreVoteRequest>): PreVoteRequest {
  const defaults = {
    from: fields.from ?? n2,
    candidateId: fields.from ?? n2,
    term: 1,
    lastLogIndex: 0,
    lastLogTerm: 0,
  };
  return branded<PreVoteRequest>({ type: 'PreVoteRequest', ...defaults, ...fields });
}

export function preVoteResponse(fields: Plain<PreVoteResponse>): PreVoteResponse {
  return branded<PreVoteResponse>({
    type: 'PreVoteResponse',
    from: n2,
    term: 1,
    voteGranted: true,
    ...fields,
  });
}

export function appendEntries(fields: Plain<AppendEntriesRequest>): AppendEntriesRequest {
  const leaderId = fields.from ?? n2;
  const entries: readonly LogEntry[] = [];
  const defaults = {
    from: n2,
    leaderId,
    term: 1,
    prevLogIndex: 0,
    prevLogTerm: 0,
    entries,
    leaderCommit: 0,
    readRound: 0,
    session: 1,
  };
  return branded<AppendEntriesRequest>({ type: 'AppendEntriesRequest', ...defaults, ...fields });
}

/** A success: the follower has the leader's log up to matchIndex. */
export function accepted(fields: Plain<AppendEntriesResponse>): AppendEntriesResponse {
  const conflict = { conflictTerm: noTerm, conflictIndex: none };
  const numbers = { prevLogIndex: 0, matchIndex: 0, readRound: 0, session: presentSession };
  const defaults = { from: n2, term: 1, success: true, readiness: 'ready', ...numbers };
  return branded<AppendEntriesResponse>({
    type: 'AppendEntriesResponse',
    ...defaults,
    ...conflict,
    ...fields,
  });
}

/** A rejection: the follower has another entry at prevLogIndex, or none. */
export function rejected(fields: Plain<AppendEntriesResponse>): AppendEntriesResponse {
  return accepted({ success: false, ...fields });
}

export function entriesSaved(fields: Plain<EntriesSaved>): EntriesSaved {
  return branded<EntriesSaved>({ type: 'EntriesSaved', index: 0, term: 0, currentTerm: 0, ...fields });
}

/** The state machine has applied the log up to this index. */
export function entriesApplied(index: number): EntriesApplied {
  return { type: 'EntriesApplied', index: index as LogIndex };
}

/** Commands of one byte each. */
export function proposal(token: number, ...commands: number[]): ClientProposal {
  return { type: 'ClientProposal', token, commands: commands.map((byte) => Uint8Array.of(byte)) };
}

/** The metadata of a snapshot; by default it has 25 bytes and the voters n1 to n3. */
export function snapshotMark(
  index: number,
  term: number,
  bytes = 25,
  configuration: Configuration = simpleConfiguration(['n1', 'n2', 'n3'] as NodeId[]),
): SnapshotMetadata {
  const place = { lastIncludedIndex: index as LogIndex, lastIncludedTerm: term as Term };
  return { ...place, configuration, bytes };
}

/** A piece of 10 bytes, or the shorter last one. */
export function installSnapshot(
  snapshot: SnapshotMetadata,
  offset: number,
  fields: Plain<InstallSnapshotRequest> = {},
): InstallSnapshotRequest {
  const data = new Uint8Array(Math.max(0, Math.min(10, snapshot.bytes - offset)));
  const done = offset + data.length === snapshot.bytes;
  const leaderId = fields.from ?? n2;
  const defaults = { from: n2, leaderId, term: 1, snapshot, offset, done, readRound: 0, session: 1, data };
  return branded<InstallSnapshotRequest>({ type: 'InstallSnapshotRequest', ...defaults, ...fields });
}

/** The response of a follower that receives a snapshot. */
export function snapshotAnswer(fields: Plain<InstallSnapshotResponse>): InstallSnapshotResponse {
  const place = { lastIncludedIndex: 0, offset: 0, installed: false };
  const defaults = { from: n2, term: 1, ...place, readRound: 0, session: presentSession };
  return branded<InstallSnapshotResponse>({ type: 'InstallSnapshotResponse', ...defaults, ...fields });
}

export function timeoutNow(fields: Plain<TimeoutNowRequest>): TimeoutNowRequest {
  return branded<TimeoutNowRequest>({
    type: 'TimeoutNowRequest',
    from: n2,
    term: 1,
    lastLogIndex: 1,
    priority: 0,
    ...fields,
  });
}

export function snapshotSaved(snapshot: SnapshotMetadata): SnapshotSaved {
  return { type: 'SnapshotSaved', snapshot };
}

export function snapshotFailed(index: number): SnapshotFailed {
  return { type: 'SnapshotFailed', lastIncludedIndex: index as LogIndex };
}

export function transferTo(target: string | null, token = 1): TransferRequested {
  return { type: 'TransferRequested', token, target: target as NodeId | null };
}

/** 'addLearner n4', 'addVoter n5', 'promote n4', 'remove n1', 'update n2 elsewhere'. */
export function reconfiguration(token: number, ...changes: string[]): ReconfigurationRequested {
  return { type: 'ReconfigurationRequested', token, changes: changes.map(changeOf) };
}

function changeOf(text: string): MemberChange {
  const [kind, id, address = ''] = text.split(' ');
  return { kind: kind as MemberChange['kind'], id: id as NodeId, address };
}

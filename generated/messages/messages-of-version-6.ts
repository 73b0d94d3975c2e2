// Generated from spec/messages.ts by tools/generate.
// Do not edit: change the source and run `npm run generate`.

import type {
  AppendEntriesResponse,
  InstallSnapshotResponse,
  PeerMessage,
  Readiness,
  RequestVoteRequest,
} from '../../spec/messages.ts';
import {
  refuseAppendEntriesResponse,
  refuseInstallSnapshotResponse,
  refuseRequestVoteRequest,
} from '../../spec/rules/well-formed-messages.ts';
import type { LogIndex, NodeId, Term } from '../../spec/vocabulary.ts';
import type { ByteReader, Checksum } from './byte-reader.ts';
import type { ByteWriter } from './byte-writer.ts';
import { readPeerMessage } from './read-messages.ts';
import type { Sealer } from './sealer.ts';
import { writePeerMessage } from './write-messages.ts';

/** A value is encoded as its position. */
const APPEND_ENTRIES_RESPONSE_READINESS: readonly Readiness[] = ['ready', 'starting', 'behind'];

/** As in version 6 of the cluster. Writes nothing for a message that it does not have. */
export function writePeerMessageOf6(message: PeerMessage, writer: ByteWriter, sealer: Sealer): void {
  switch (message.type) {
    case 'RequestVoteRequest':
      writer.u8(2);
      return writeRequestVoteRequest(message, writer);
    case 'AppendEntriesResponse':
      writer.u8(5);
      return writeAppendEntriesResponse(message, writer);
    case 'InstallSnapshotResponse':
      writer.u8(7);
      return writeInstallSnapshotResponse(message, writer);
    default:
      return writePeerMessage(message, writer, sealer);
  }
}

/** As in version 6 of the cluster. Refuses a message that it does not have. */
export function readPeerMessageOf6(reader: ByteReader, checksum: Checksum): PeerMessage | null {
  switch (reader.bytes[reader.position]) {
    case 2: {
      reader.u8('type');
      const message = readRequestVoteRequest(reader);
      reader.expectEnd();
      return message;
    }
    case 5: {
      reader.u8('type');
      const message = readAppendEntriesResponse(reader);
      reader.expectEnd();
      return message;
    }
    case 7: {
      reader.u8('type');
      const message = readInstallSnapshotResponse(reader);
      reader.expectEnd();
      return message;
    }
    default:
      return readPeerMessage(reader, checksum);
  }
}

/** Sent by a candidate to get votes. */
function writeRequestVoteRequest(message: RequestVoteRequest, writer: ByteWriter): void {
  writer.text(message.from);
  writer.integer(message.term, 'RequestVoteRequest.term');
  writer.text(message.candidateId);
  writer.integer(message.lastLogIndex, 'RequestVoteRequest.lastLogIndex');
  writer.integer(message.lastLogTerm, 'RequestVoteRequest.lastLogTerm');
  writer.boolean(message.mayDisruptLeader);
}

/** Sent by a candidate to get votes. */
function readRequestVoteRequest(reader: ByteReader): RequestVoteRequest {
  const start = reader.position;
  const from = reader.text('from', 1, 64) as NodeId;
  const term = reader.integer('term') as Term;
  const candidateId = reader.text('candidateId', 1, 64) as NodeId;
  const lastLogIndex = reader.integer('lastLogIndex') as LogIndex;
  const lastLogTerm = reader.integer('lastLogTerm') as Term;
  const mayDisruptLeader = reader.boolean('mayDisruptLeader');
  const isByOperator = false as Required<RequestVoteRequest>['isByOperator'];
  const message: RequestVoteRequest = {
    type: 'RequestVoteRequest',
    from,
    term,
    candidateId,
    lastLogIndex,
    lastLogTerm,
    mayDisruptLeader,
    isByOperator,
  };
  if (reader.refusal === null) reader.refuseImpossible(start, refuseRequestVoteRequest(message));
  return message;
}

/**
 * The response to AppendEntries. Several requests may be in flight, so the response repeats prevLogIndex. A
 * rejection also tells where the logs differ.
 */
function writeAppendEntriesResponse(message: AppendEntriesResponse, writer: ByteWriter): void {
  writer.text(message.from);
  writer.integer(message.term, 'AppendEntriesResponse.term');
  writer.boolean(message.success);
  writer.integer(message.prevLogIndex, 'AppendEntriesResponse.prevLogIndex');
  writer.integer(message.matchIndex, 'AppendEntriesResponse.matchIndex');
  writer.integer(message.conflictTerm, 'AppendEntriesResponse.conflictTerm');
  writer.integer(message.conflictIndex, 'AppendEntriesResponse.conflictIndex');
  writer.integer(message.readRound, 'AppendEntriesResponse.readRound');
  writer.integer(message.session, 'AppendEntriesResponse.session');
  writer.u8(APPEND_ENTRIES_RESPONSE_READINESS.indexOf(message.readiness ?? 'ready'));
  writer.boolean(message.isExpress ?? false);
  writer.integer(message.pieceNumber ?? 0, 'AppendEntriesResponse.pieceNumber');
}

/**
 * The response to AppendEntries. Several requests may be in flight, so the response repeats prevLogIndex. A
 * rejection also tells where the logs differ.
 */
function readAppendEntriesResponse(reader: ByteReader): AppendEntriesResponse {
  const start = reader.position;
  const from = reader.text('from', 1, 64) as NodeId;
  const term = reader.integer('term') as Term;
  const success = reader.boolean('success');
  const prevLogIndex = reader.integer('prevLogIndex') as LogIndex;
  const matchIndex = reader.integer('matchIndex') as LogIndex;
  const conflictTerm = reader.integer('conflictTerm') as Term;
  const conflictIndex = reader.integer('conflictIndex') as LogIndex;
  const readRound = reader.integer('readRound');
  const session = reader.integer('session');
  const readiness = reader.oneOf('readiness', APPEND_ENTRIES_RESPONSE_READINESS);
  const isExpress = reader.boolean('isExpress');
  const pieceNumber = reader.integer('pieceNumber');
  const promiseMs = 0 as Required<AppendEntriesResponse>['promiseMs'];
  const promiseYields = false as Required<AppendEntriesResponse>['promiseYields'];
  const message: AppendEntriesResponse = {
    type: 'AppendEntriesResponse',
    from,
    term,
    success,
    prevLogIndex,
    matchIndex,
    conflictTerm,
    conflictIndex,
    readRound,
    session,
    readiness,
    isExpress,
    pieceNumber,
    promiseMs,
    promiseYields,
  };
  if (reader.refusal === null) reader.refuseImpossible(start, refuseAppendEntriesResponse(message));
  return message;
}

/** The response to InstallSnapshot. It tells which chunk the follower expects next. */
function writeInstallSnapshotResponse(message: InstallSnapshotResponse, writer: ByteWriter): void {
  writer.text(message.from);
  writer.integer(message.term, 'InstallSnapshotResponse.term');
  writer.integer(message.lastIncludedIndex, 'InstallSnapshotResponse.lastIncludedIndex');
  writer.integer(message.offset, 'InstallSnapshotResponse.offset');
  writer.boolean(message.installed);
  writer.integer(message.readRound, 'InstallSnapshotResponse.readRound');
  writer.integer(message.session, 'InstallSnapshotResponse.session');
  writer.boolean(message.allowsWindow ?? false);
}

/** The response to InstallSnapshot. It tells which chunk the follower expects next. */
function readInstallSnapshotResponse(reader: ByteReader): InstallSnapshotResponse {
  const start = reader.position;
  const from = reader.text('from', 1, 64) as NodeId;
  const term = reader.integer('term') as Term;
  const lastIncludedIndex = reader.integer('lastIncludedIndex') as LogIndex;
  const offset = reader.integer('offset');
  const installed = reader.boolean('installed');
  const readRound = reader.integer('readRound');
  const session = reader.integer('session');
  const allowsWindow = reader.boolean('allowsWindow');
  const promiseMs = 0 as Required<InstallSnapshotResponse>['promiseMs'];
  const promiseYields = false as Required<InstallSnapshotResponse>['promiseYields'];
  const message: InstallSnapshotResponse = {
    type: 'InstallSnapshotResponse',
    from,
    term,
    lastIncludedIndex,
    offset,
    installed,
    readRound,
    session,
    allowsWindow,
    promiseMs,
    promiseYields,
  };
  if (reader.refusal === null) reader.refuseImpossible(start, refuseInstallSnapshotResponse(message));
  return message;
}

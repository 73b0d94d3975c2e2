/**
 * One server of a three-server cluster with log compaction: a three-byte snapshot is due after two entries.
 */

import type { BootImage } from '../../../spec/boot.ts';
import type { InstallSnapshotRequest, InstallSnapshotResponse } from '../../../spec/messages.ts';
import { lastLogIndex, lastLogTerm } from '../../../spec/rules/log.ts';
import { simpleConfiguration } from '../../../spec/rules/membership.ts';
import type { ServerState } from '../../../spec/state.ts';
import type { LogIndex, NodeId, SnapshotMetadata, Term } from '../../../spec/vocabulary.ts';
import { append, basicEvents, chunkResponse } from './basic-events.ts';
import type { Draft } from './event-draft.ts';
import { entryAt, imageWith, roomyLimits, voters } from './images.ts';
import { nonMember, termsAround } from './vote-events.ts';

const [n1, n2, n3] = voters(3) as [NodeId, NodeId, NodeId];
const configuration = simpleConfiguration([n1, n2, n3]);

function metadataAt(index: number, term: number): SnapshotMetadata {
  return { lastIncludedIndex: index as LogIndex, lastIncludedTerm: term as Term, configuration, bytes: 3 };
}

function image(currentTerm: number, snapshot: SnapshotMetadata | null, terms: readonly number[]): BootImage {
  const after = snapshot?.lastIncludedIndex ?? 0;
  return imageWith({
    configuration,
    flowLimits: roomyLimits,
    compactionLimits: { maxEntries: 2, maxBytes: 1000, keptEntries: 1, pieceBytes: 2 },
    currentTerm: currentTerm as Term,
    snapshot,
    log: terms.map((term, position) => entryAt(term, after + position + 1)),
  });
}

export const snapshotImages: readonly BootImage[] = [
  image(1, null, []),
  image(2, null, [1, 1]),
  image(2, metadataAt(2, 1), [2]),
  image(2, metadataAt(2, 1), []),
];

export function snapshotEvents(role: string, state: ServerState): readonly Draft[] {
  return [
    ...basicEvents(role, state),
    ...compactionRequests(state),
    ...writtenSnapshots(state),
    ...chunks(role, state),
    ...(role.startsWith('leader') ? chunkResponses(state) : chunkResponses(state).slice(0, 3)),
  ];
}

/** A follower that takes a snapshot, and is then asked to drop the entries that it has kept. */
export function compactionEvents(_role: string, state: ServerState): readonly Draft[] {
  const commitAll = append(state, n2, lastLogIndex(state), []);
  return [commitAll, ...compactionRequests(state), ...writtenSnapshots(state)];
}

function compactionRequests({ snapshot }: ServerState): readonly Draft[] {
  const dropThrough = snapshot?.lastIncludedIndex ?? (1 as LogIndex);
  return [{ type: 'CompactionRequested' }, { type: 'CompactionRequested', dropThrough }];
}

/**
 * SnapshotSaved and SnapshotFailed for the snapshot that the server is taking, for the one that it is
 * receiving from the leader, and for snapshots that it does not know.
 */
function writtenSnapshots(state: ServerState): readonly Draft[] {
  const { takingSnapshot, incomingSnapshot } = state;
  const own = takingSnapshot === null ? [] : [metadataAt(takingSnapshot, lastLogTerm(state))];
  const incoming = incomingSnapshot === null ? [] : [incomingSnapshot.mark];
  const other = incoming.map((mark) => ({ ...mark, bytes: mark.bytes + 1 }));
  const marks = [...own, ...incoming, ...other, metadataAt(1, 1), metadataAt(9, 9)];
  return marks.flatMap((snapshot): Draft[] => [
    { type: 'SnapshotSaved', snapshot },
    { type: 'SnapshotFailed', lastIncludedIndex: snapshot.lastIncludedIndex },
  ]);
}

/**
 * Snapshots that end at a committed, an uncommitted, a missing or a conflicting entry, with first and later
 * chunks.
 */
function chunks(role: string, state: ServerState): readonly Draft<InstallSnapshotRequest>[] {
  const { commitIndex, currentTerm, incomingSnapshot } = state;
  const [last, lastTerm] = [lastLogIndex(state), Math.max(1, lastLogTerm(state))];
  const first = metadataAt(Math.max(1, commitIndex), 1);
  const ahead = metadataAt(last + 1, Math.max(1, currentTerm));
  const marks = role.startsWith('follower')
    ? [
        first,
        ahead,
        ...(last > commitIndex ? [metadataAt(last, lastTerm), metadataAt(last, lastTerm + 1)] : []),
      ]
    : [ahead];
  const offsets = new Set([0, 2, incomingSnapshot?.offset ?? 0]);
  const current = marks.flatMap((mark) => [...offsets].map((offset) => chunk(state, n2, mark, offset)));
  const others = termsAround(state).map((term) => ({ ...chunk(state, n2, first, 0), term }));
  const whole = chunk(state, n2, { ...ahead, bytes: 2 }, 0);
  return [whole, ...current, ...others, chunk(state, n3, ahead, 0)];
}

function chunk(
  { currentTerm }: ServerState,
  from: NodeId,
  snapshot: SnapshotMetadata,
  offset: number,
): Draft<InstallSnapshotRequest> {
  const data = new Uint8Array(Math.max(0, Math.min(2, snapshot.bytes - offset)));
  const done = offset + data.length === snapshot.bytes;
  const sender = { from, term: currentTerm, leaderId: from };
  const type = 'InstallSnapshotRequest';
  return { type, ...sender, snapshot, offset, done, readRound: 0, session: 3, data };
}

/**
 * InstallSnapshot responses: one each in an older, the current and a newer term; then some that ask for
 * another chunk or report the snapshot as installed, in the current replication session and in another.
 */
function chunkResponses(state: ServerState): readonly Draft<InstallSnapshotResponse>[] {
  const index = state.snapshot?.lastIncludedIndex ?? 1;
  const from = n2;
  const chunkRequest = chunkResponse(state, from, index, 2);
  const installed = { ...chunkResponse(state, from, index, 3), installed: true };
  return [
    ...termsAround(state).map((term) => ({ ...chunkRequest, term })),
    chunkResponse(state, from, index, 0),
    chunkResponse(state, from, index, 3),
    chunkResponse(state, from, index + 1, 2),
    installed,
    { ...installed, term: (state.currentTerm - 1) as Term },
    { ...installed, lastIncludedIndex: (lastLogIndex(state) + 1) as LogIndex },
    { ...installed, session: installed.session + 1 },
    { ...chunkRequest, session: chunkRequest.session + 1 },
    chunkResponse(state, nonMember, index, 2),
  ];
}

/** Messages of every type, for the codec, the transport and the fuzzer. */

import { messageTypes } from '../../../generated/event-fields.ts';
import {
  bootServerState,
  type LogIndex,
  type NodeId,
  type PeerMessage,
  type SnapshotMetadata,
  simpleConfiguration,
  type Term,
} from '../../../generated/vocabulary.ts';
import { sampleEvents } from './sample-events.ts';

/** The sender of all sample messages. */
export const sampleSender = 'n1' as NodeId;

const receiver = 'größe' as NodeId;
const servers = [sampleSender, receiver];

/** The index and the term are above 255, so that their encoding takes more than one byte. */
const snapshot: SnapshotMetadata = {
  lastIncludedIndex: 300 as LogIndex,
  lastIncludedTerm: 299 as Term,
  configuration: simpleConfiguration(servers),
  bytes: 5,
};

const state = bootServerState({
  id: receiver,
  configuration: snapshot.configuration,
  batchLimits: { maxBatchBytes: 1, maxBatchEntries: 1 },
  flowLimits: { maxInFlightMessages: 1, maxInFlightBytes: 1, maxUncommittedBytes: 1 },
  compactionLimits: { maxEntries: 1, maxBytes: 1, keptEntries: 0, pieceBytes: 1 },
  currentTerm: 301 as Term,
  votedFor: null,
  snapshot,
  log: [],
});

const lengthOf = (message: PeerMessage) => JSON.stringify(message).length;

/** The shortest and the longest message of each type. */
export const sampleMessages: readonly PeerMessage[] = messageTypes.flatMap((type) => {
  const samples = sampleEvents(type as PeerMessage['type'], { state, servers });
  const byLength = samples.toSorted((one, other) => lengthOf(one) - lengthOf(other));
  return [...byLength.slice(0, 1), ...byLength.slice(-1)];
});

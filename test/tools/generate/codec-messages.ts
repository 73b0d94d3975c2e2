/** Arbitrary well-formed messages, for tests of the codec, the transport and the storage. */

import fc from 'fast-check';
import { eventFields, type Fields, type FieldType, messageTypes } from '../../../generated/event-fields.ts';
import type { PeerMessage } from '../../../spec/messages.ts';
import type { Configuration, LogEntry, LogIndex, NodeId, Term } from '../../../spec/vocabulary.ts';

const LARGEST = 2 ** 53 - 1;
/** Messages with the two higher terms are refused. */
const LARGEST_TERM = LARGEST - 2;

export const nodeId = fc
  .string({ unit: 'binary', minLength: 1, maxLength: 16 })
  .map((text) => text as NodeId);
const count = fc.oneof(fc.nat({ max: 300 }), fc.nat({ max: 2 ** 40 }), fc.maxSafeNat());
const index = count.map((value) => value as LogIndex);
const term = fc
  .oneof(fc.integer({ min: 1, max: 5 }), fc.integer({ min: 1, max: LARGEST_TERM }))
  .map((value) => value as Term);
const payload = fc.uint8Array({ maxLength: 400 });

/** A position in a log whose terms are below `below`: both numbers are 0, or none. */
function position(below: number): fc.Arbitrary<{ index: LogIndex; term: Term }> {
  const nothing = fc.constant({ index: 0 as LogIndex, term: 0 as Term });
  if (below <= 1) return nothing;
  const something = fc.record({
    index: fc.integer({ min: 1, max: 2 ** 40 }).map((value) => value as LogIndex),
    term: fc.integer({ min: 1, max: below - 1 }).map((value) => value as Term),
  });
  return fc.oneof(nothing, something);
}

const noBytes = new Uint8Array(0);

/** Different names of at most 64 characters, sorted. */
const names = (min: number) =>
  fc.uniqueArray(nodeId, { minLength: min, maxLength: 5 }).map((ids) => ids.sort());

export const configuration: fc.Arbitrary<Configuration> = fc
  .tuple(names(1), names(0), names(0), fc.string({ maxLength: 20 }))
  .map(([voters, oldVoters, others, address]) => {
    const learners = others.filter((id) => !voters.includes(id) && !oldVoters.includes(id));
    const members = [...new Set([...voters, ...oldVoters, ...learners])].sort();
    const futureVoters = learners.filter((_, position) => position % 2 === 1);
    return { voters, oldVoters, learners, futureVoters, addresses: members.map((id) => ({ id, address })) };
  });

const entryContent = fc.oneof(
  fc.constant({ kind: 'noop' as const, configuration: null, command: noBytes }),
  fc.record({ kind: fc.constant('command' as const), configuration: fc.constant(null), command: payload }),
  fc.record({ kind: fc.constant('configuration' as const), configuration, command: fc.constant(noBytes) }),
);

export const logEntry: fc.Arbitrary<LogEntry> = fc
  .tuple(term, fc.integer({ min: 1, max: LARGEST }), entryContent)
  .map(([entryTerm, entryIndex, content]) => ({
    term: entryTerm,
    index: entryIndex as LogIndex,
    ...content,
  }));

/** Values of the types that are not plain in themselves. */
const values: Readonly<Record<string, fc.Arbitrary<unknown>>> = {
  NodeId: nodeId,
  Term: term,
  LogIndex: index,
  LogEntry: logEntry,
  Configuration: configuration,
};

function arbitraryOf(type: FieldType): fc.Arbitrary<unknown> {
  const named = 'name' in type && type.name !== undefined ? values[type.name] : undefined;
  if (named !== undefined) return named;
  switch (type.kind) {
    case 'boolean':
      return fc.boolean();
    case 'number':
      return fc.maxSafeNat();
    case 'string':
      return fc.string({ maxLength: 20 });
    case 'bytes':
      return payload;
    case 'choice':
      return fc.constantFrom(...type.values);
    case 'list':
      return fc.array(arbitraryOf(type.item), { maxLength: 5 });
    case 'nullable':
    case 'optional':
      return fc.option(arbitraryOf(type.item));
    case 'record':
      return fieldsOf(type.fields);
  }
}

const fieldsOf = (fields: Fields): fc.Arbitrary<object> =>
  fc.record(Object.fromEntries(Object.entries(fields).map(([name, type]) => [name, arbitraryOf(type)])));

const candidacy = fc.tuple(nodeId, term).chain(([from, asked]) =>
  position(asked).map((last) => ({
    from,
    term: asked,
    candidateId: from,
    lastLogIndex: last.index,
    lastLogTerm: last.term,
  })),
);

const appendedEntries = fc
  .tuple(nodeId, term, fc.array(entryContent, { maxLength: 6 }))
  .chain(([from, leaderTerm, contents]) =>
    position(leaderTerm + 1).map((prev) => ({
      from,
      term: leaderTerm,
      leaderId: from,
      prevLogIndex: prev.index,
      prevLogTerm: prev.term,
      entries: contents.map((content, position) => ({
        term: leaderTerm,
        index: (prev.index + 1 + position) as LogIndex,
        ...content,
      })),
    })),
  );

const successOrConflict = fc.oneof(
  index.map((matchIndex) => ({ success: true, matchIndex, conflictTerm: 0, conflictIndex: 0 })),
  index.map((conflictIndex) => ({ success: false, matchIndex: 0, conflictTerm: 0, conflictIndex })),
);

const pieceOfSnapshot = fc
  .record({
    from: nodeId,
    term,
    configuration,
    lastIncludedIndex: fc.integer({ min: 1, max: LARGEST }),
    offset: fc.nat({ max: 2 ** 40 }),
    rest: fc.oneof(fc.constant(0), fc.nat({ max: 2 ** 40 })),
    data: payload,
  })
  .map(({ configuration: members, lastIncludedIndex, rest, ...fields }) => ({
    ...fields,
    leaderId: fields.from,
    snapshot: {
      lastIncludedIndex,
      lastIncludedTerm: fields.term,
      configuration: members,
      bytes: fields.offset + fields.data.length + rest,
    },
    done: rest === 0,
  }));

/** The fields whose values depend on each other. All others can have any value of their type. */
const relatedFields: Readonly<Record<string, fc.Arbitrary<object>>> = {
  PreVoteRequest: candidacy,
  RequestVoteRequest: candidacy,
  AppendEntriesRequest: appendedEntries,
  AppendEntriesResponse: successOrConflict,
  InstallSnapshotRequest: pieceOfSnapshot,
  TimeoutNowRequest: fc.record({ lastLogIndex: fc.integer({ min: 1, max: LARGEST }) }),
};

/** Every kind of message between servers. */
export const peerMessage: fc.Arbitrary<PeerMessage> = fc.oneof(
  ...messageTypes.map((type) =>
    fc
      .tuple(fieldsOf(eventFields[type] ?? {}), relatedFields[type] ?? fc.constant({}))
      .map(([fields, related]) => ({ type, ...fields, ...related }) as unknown as PeerMessage),
  ),
);

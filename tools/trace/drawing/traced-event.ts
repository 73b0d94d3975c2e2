/** Formats the events and messages of a trace for a diagram. */

import { z } from 'zod';
import type { ServerEvent } from '../../../generated/vocabulary.ts';
import { formatEvent } from '../format-message.ts';
import { fieldError, MalformedTrace } from '../malformed.ts';
import { entryCountOf, keyOf, type TracedMessage } from '../message-key.ts';

const count = z.number();
const name = z.string();
const entries = z
  .array(z.looseObject({ log: z.tuple([count, count]).optional() }))
  .transform((items) => ({ length: entryCountOf(items) }));
const snapshot = z.object({ lastIncludedIndex: count, lastIncludedTerm: count, bytes: count });
const message = { from: name, term: count };
const candidacy = { ...message, lastLogIndex: count, lastLogTerm: count };
const vote = { ...message, voteGranted: z.boolean() };
const token = { token: count };

const shapes: Readonly<Record<string, z.ZodType>> = {
  PreVoteRequest: z.looseObject(candidacy),
  RequestVoteRequest: z.looseObject(candidacy),
  PreVoteResponse: z.looseObject(vote),
  RequestVoteResponse: z.looseObject(vote),
  AppendEntriesRequest: z.looseObject({
    ...message,
    session: count,
    prevLogIndex: count,
    prevLogTerm: count,
    entries,
    leaderCommit: count,
  }),
  AppendEntriesResponse: z.looseObject({
    ...message,
    session: count,
    success: z.boolean(),
    prevLogIndex: count,
    matchIndex: count,
    conflictIndex: count,
    conflictTerm: count,
  }),
  InstallSnapshotRequest: z.looseObject({
    ...message,
    session: count,
    snapshot,
    offset: count,
    data: z.unknown(),
  }),
  InstallSnapshotResponse: z.looseObject({
    ...message,
    session: count,
    lastIncludedIndex: count,
    installed: z.boolean(),
    offset: count,
  }),
  TimeoutNowRequest: z.looseObject({ ...message, lastLogIndex: count }),
  Timeout: z.looseObject({ timer: name }),
  FollowerTimeout: z.looseObject({ timer: name, id: name }),
  EntriesSaved: z.looseObject({ index: count, term: count, currentTerm: count }),
  EntriesApplied: z.looseObject({ index: count }),
  ClientProposal: z.looseObject({ ...token, commands: z.array(z.unknown()) }),
  ClientRead: z.looseObject({ ...token, count }),
  ReconfigurationRequested: z.looseObject({ ...token, changes: z.array(z.object({ kind: name, id: name })) }),
  TransferRequested: z.looseObject({ ...token, target: name.nullable() }),
  SnapshotSaved: z.looseObject({ snapshot }),
  SnapshotFailed: z.looseObject({ lastIncludedIndex: count }),
};
/** An event that needs no particular fields, or an unknown one from another spec. */
const otherEvent = z.looseObject({ type: name });

export interface EventDescription {
  readonly type: string;
  /** The sender. Null if the event is not a message. */
  readonly from: string | null;
  readonly text: string;
  /** The key of a message is the same when it is sent and when it arrives. */
  readonly key: string;
}

/**
 * `byteCountOf` returns the number of snapshot bytes in a message. It is needed because the receiver's trace
 * has the bytes themselves, but the sender's has only their count. Throws MalformedTrace.
 */
export function describeEvent(value: unknown, byteCountOf: (data: unknown) => number): EventDescription {
  const { type } = read(otherEvent, value, 'event');
  const shape = Object.hasOwn(shapes, type) ? (shapes[type] as z.ZodType) : otherEvent;
  const fields = read(shape, value, type) as { readonly from?: unknown; readonly data?: unknown };
  const chunk = type === 'InstallSnapshotRequest' ? { data: { length: byteCountOf(fields.data) } } : {};
  const event = { ...fields, type, ...chunk } as unknown as ServerEvent;
  const from = typeof fields.from === 'string' ? fields.from : null;
  return {
    type,
    from,
    text: formatEvent(event),
    key: from === null ? '' : keyOf(value as TracedMessage),
  };
}

function read<Shape extends z.ZodType>(shape: Shape, value: unknown, what: string): z.infer<Shape> {
  const { success, data, error } = shape.safeParse(value);
  if (success) return data;
  throw new MalformedTrace(`the ${what} is incomplete (${fieldError(error, value)}).`);
}

/** Messages as they appear in traces, and the summary of them that is kept in memory. */

import { entryCountOf, keyOf, type TracedMessage } from '../../trace/message-key.ts';

/** The properties of a message that are displayed. Equal summaries share one object. */
export interface BriefMessage {
  readonly type: string;
  /** Null if the message has no term. */
  readonly term: number | null;
  readonly hasEntries: boolean;
  /** True for a vote that was not granted, and for a rejected AppendEntries. */
  readonly isRejection: boolean;
}

export interface EntryRange {
  readonly first: number;
  readonly last: number;
}

const briefs = new Map<string, BriefMessage>();

function briefOf({ type, term, entries, voteGranted, success }: TracedMessage): BriefMessage {
  const hasEntries = Array.isArray(entries) && entries.length > 0;
  const isRejection = voteGranted === false || success === false;
  const key = `${type} ${String(term)} ${hasEntries} ${isRejection}`;
  const known = briefs.get(key);
  if (known !== undefined) return known;
  const brief = { type, term: typeof term === 'number' ? term : null, hasEntries, isRejection };
  briefs.set(key, brief);
  return brief;
}

/** What the timeline keeps of a message until it arrives. */
export interface SentMessage {
  readonly brief: BriefMessage;
  /** Null if the message carries no log entries. */
  readonly entries: EntryRange | null;
  /** Identifies the message, so that its send in one trace can be matched with its arrival in another. */
  readonly key: string;
}

export function sentMessage(message: TracedMessage): SentMessage {
  return { brief: briefOf(message), entries: rangeOf(message), key: keyOf(message) };
}

/** The log indexes of the entries in a message, which follow prevLogIndex. Null if it has no entries. */
function rangeOf({ entries, prevLogIndex }: TracedMessage): EntryRange | null {
  if (!Array.isArray(entries) || entries.length === 0 || typeof prevLogIndex !== 'number') return null;
  return { first: prevLogIndex + 1, last: prevLogIndex + entryCountOf(entries) };
}

/** The record format of the shared log. Each record is the command of one entry in the host's log. */

import { ByteReader } from '../../../../generated/messages/byte-reader.ts';
import { ByteWriter } from '../../../../generated/messages/byte-writer.ts';
import {
  type LogEntry,
  type LogIndex,
  LogRecord,
  type NodeId,
  type Term,
} from '../../../../generated/vocabulary.ts';
import { defined } from '../../../base/assert.ts';
import type { EntryCodec } from '../../../raft/storage/entry-codec.ts';
import type { LogStart, SaveBatch } from '../../../raft/storage/storage.ts';

/** A kind is stored as its index in this list, so only append to it. */
const KINDS = ['opened', 'removed', 'saved', 'copied', 'listed'] as const;
const MAX_NAME_BYTES = 256;
const MAX_VOTERS = 1024;
const MAX_GROUPS = 2 ** 32;
const MAX_CHANGE_BYTES = 2 ** 20;

export type GroupRecord =
  | NewGroup
  | { readonly kind: 'removed'; readonly group: number }
  | SavedRecord
  /** Entries that compaction has copied from an older record. On replay they only fill gaps. */
  | { readonly kind: 'copied'; readonly group: number; readonly entries: SealedEntries }
  | BatchList;

/** The first record of a group. */
export interface NewGroup {
  readonly kind: 'opened';
  readonly group: number;
  readonly name: string;
  /** The group's initial voters; empty if this host joined it later. */
  readonly initialVoters: readonly string[];
}

/** The first record of a batch. It describes the previous batch, in case that one becomes unreadable. */
export interface BatchList {
  readonly kind: 'listed';
  /** Group numbers start at 1. */
  readonly group: 0;
  /** The index of the first record of the previous batch. */
  readonly first: number;
  /** The groups that had records in the previous batch. */
  readonly groups: readonly number[];
  /** Copies of the `opened` and `removed` records of the previous batch. */
  readonly changes: readonly Uint8Array[];
}

/** One `Storage.write` of a group, or part of one that was split across records. */
export interface SavedRecord extends Pick<SaveBatch, 'termAndVote' | 'logStart'> {
  readonly kind: 'saved';
  readonly group: number;
  /** Null if there are none. */
  readonly entries: SealedEntries | null;
}

/** Consecutive entries, each encoded with its checksum ("sealed"), from `start` to the end of the record. */
export interface SealedEntries {
  readonly first: number;
  readonly count: number;
  /** The byte offset of the first entry in the record. */
  readonly start: number;
}

/** The term of all records. The host's log is not replicated, so terms mean nothing in it. */
export const TERM = 1 as Term;

/**
 * All records are encoded in this one buffer, so the result of an `encode` function is valid only until the
 * next call of one. New buffers would trigger full garbage collections while a table is loaded.
 */
const writer = new ByteWriter();
const reader = new ByteReader();

/** Copies the record that was just encoded into an entry of the host's log, and releases its buffer. */
export function recordEntry(codec: EntryCodec, index: number, record: Uint8Array): LogEntry {
  const fields = { term: TERM, index: index as LogIndex, kind: 'command', configuration: null } as const;
  const sealed = new LogRecord(fields, record);
  codec.sealed(sealed);
  // A codec need not point the entry at its copy.
  const entry = sealed.sealSource === null ? new LogRecord(fields, record.slice()) : sealed;
  // Code that still uses the buffer now fails in every test, and not only if another record follows in time.
  record.fill(0xff);
  return entry;
}

export function encodeOpened({ group, name, initialVoters }: Omit<NewGroup, 'kind'>): Uint8Array {
  writeHeader('opened', group);
  writer.text(name);
  writer.integer(initialVoters.length);
  for (const voter of initialVoters) writer.text(voter);
  return writer.bytes();
}

export function encodeRemoved(group: number): Uint8Array {
  writeHeader('removed', group);
  return writer.bytes();
}

export function encodeSaved(
  codec: EntryCodec,
  group: number,
  { termAndVote, logStart, entries }: Omit<SaveBatch, 'entries'> & { readonly entries: readonly LogEntry[] },
): Uint8Array {
  writeHeader('saved', group);
  writer.boolean(termAndVote !== null);
  if (termAndVote !== null) {
    writer.integer(termAndVote.currentTerm);
    writer.boolean(termAndVote.votedFor !== null);
    if (termAndVote.votedFor !== null) writer.text(termAndVote.votedFor);
  }
  writer.boolean(logStart !== null);
  if (logStart !== null) {
    writer.integer(logStart.index);
    writer.integer(logStart.term);
    writer.boolean(logStart.keepsRest);
  }
  writer.integer(entries.length);
  if (entries.length === 0) return writer.bytes();
  writer.integer(defined(entries[0]).index);
  const copy = (source: Uint8Array, start: number, end: number) => writer.rawPart(source, start, end);
  if (codec.copySealed !== undefined) codec.copySealed(entries, copy);
  else for (const entry of entries) writer.raw(codec.sealed(entry));
  return writer.bytes();
}

/** `sealed` holds `count` encoded entries, starting with the index `first`. */
export function encodeCopied(
  group: number,
  { first, count }: Pick<SealedEntries, 'first' | 'count'>,
  sealed: Uint8Array,
): Uint8Array {
  writeHeader('copied', group);
  writer.integer(count);
  writer.integer(first);
  writer.raw(sealed);
  return writer.bytes();
}

export function encodeList({ first, groups, changes }: Omit<BatchList, 'kind' | 'group'>): Uint8Array {
  writeHeader('listed', 0);
  writer.integer(first);
  writer.integer(groups.length);
  for (const group of groups) writer.integer(group);
  writer.integer(changes.length);
  for (const change of changes) writer.blob(change);
  return writer.bytes();
}

/** Returns null if the bytes are not a valid record. The result has no view of them. */
export function decodeRecord(bytes: Uint8Array): GroupRecord | null {
  reader.open(bytes, 0, bytes.length);
  const kind = reader.oneOf('kind', KINDS);
  const group = reader.integer('group');
  const record = readContent(kind, group);
  return reader.refusal === null ? record : null;
}

function writeHeader(kind: GroupRecord['kind'], group: number): void {
  writer.reset();
  writer.u8(KINDS.indexOf(kind));
  writer.integer(group);
}

function readContent(kind: GroupRecord['kind'], group: number): GroupRecord {
  if (kind === 'opened') return { kind, group, ...readNames() };
  if (kind === 'removed') return { kind, group };
  if (kind === 'copied') return { kind, group, entries: readEntries(reader.integer('entry count')) };
  if (kind === 'listed') return readList();
  const termAndVote = reader.boolean('has vote') ? readVote() : null;
  const logStart = reader.boolean('has start') ? readStart() : null;
  const count = reader.integer('entry count');
  return { kind, group, termAndVote, logStart, entries: count === 0 ? null : readEntries(count) };
}

function readList(): BatchList {
  const first = reader.integer('first record');
  const groups = Array.from({ length: reader.itemCount('groups', MAX_GROUPS) }, () =>
    reader.integer('group'),
  );
  const count = reader.itemCount('changes', MAX_GROUPS);
  const changes = Array.from(
    { length: count },
    () => new Uint8Array(reader.blob('change', MAX_CHANGE_BYTES)),
  );
  return { kind: 'listed', group: 0, first, groups, changes };
}

function readNames(): Pick<NewGroup, 'name' | 'initialVoters'> {
  const name = reader.text('name', 1, MAX_NAME_BYTES);
  const length = reader.itemCount('voters', MAX_VOTERS);
  const initialVoters = Array.from({ length }, () => reader.text('voter', 1, MAX_NAME_BYTES));
  return { name, initialVoters };
}

function readVote(): SaveBatch['termAndVote'] {
  const currentTerm = reader.integer('term') as Term;
  const votedFor = reader.boolean('has voted') ? (reader.text('vote', 1, MAX_NAME_BYTES) as NodeId) : null;
  return { currentTerm, votedFor };
}

function readStart(): LogStart {
  const index = reader.integer('start index') as LogIndex;
  return { index, term: reader.integer('start term') as Term, keepsRest: reader.boolean('keeps rest') };
}

function readEntries(count: number): SealedEntries {
  return { count, first: reader.integer('first index'), start: reader.position };
}

/**
 * Tracks the groups of the latest batch. The next batch lists them, so that an unreadable batch damages only
 * these groups and not the whole host.
 */
export class BatchTracker {
  /** The index of the batch's first record; 0 if there has been no batch. */
  #first = 0;
  readonly #groups = new Set<number>();
  #changes: Uint8Array[] = [];

  /** Call with each record of the log, in order. */
  track(entry: LogEntry, { kind, group }: GroupRecord): void {
    if (kind === 'listed' || this.#first === 0) {
      this.#first = entry.index;
      this.#groups.clear();
      this.#changes = [];
    }
    if (kind !== 'listed') this.#groups.add(group);
    if (kind === 'opened' || kind === 'removed') this.#changes.push(entry.command);
  }

  /** The `listed` record that starts the next batch. Null if there has been no batch. */
  encode(): Uint8Array | null {
    if (this.#first === 0) return null;
    return encodeList({ first: this.#first, groups: [...this.#groups], changes: this.#changes });
  }
}

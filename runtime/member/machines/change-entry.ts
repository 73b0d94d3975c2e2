/**
 * The log entry that carries what a typed command did. `README.md` describes it. It is encoded as the call of
 * a command that cannot exist, so a build without such entries stops at it, instead of skipping it.
 */

import { SharedBuffer } from '../../base/shared-buffer.ts';
import { type CommandOutcome, OUTCOMES } from '../../calls/machines/outcomes.ts';
import { bytesOfText, keyOfText } from '../../calls/store-keys.ts';
import { hasPrefix, isForStore, withoutMark } from '../../calls/store-prefix.ts';
import { decodeCommand as decodeEnvelope } from '../../raft/sessions/envelope.ts';
import type { Call } from '../../raft/sessions/session-table.ts';
import { ByteReader, readItems } from '../../store/byte-reader.ts';
import type { ByteString } from '../../store/byte-string.ts';
import { ByteWriter } from '../../store/byte-writer.ts';
import { decodeCall, encodeRequest } from '../../store/request-encoding.ts';
import type { CallRequest } from '../../store/requests.ts';

/** Applying a command stores this record. The next change names it as its predecessor. */
export interface Progress {
  readonly nowMs: number;
  /** The term of the leader that ran the command; 0 if the log holds its call. */
  readonly term: number;
  /** Increases with every command. A leader never uses a number twice, even if its entry was not appended. */
  readonly count: number;
  /** A checksum of the writes of all calls so far; 0 unless `term` is 0. */
  readonly digest: number;
}

export interface Effect {
  readonly outcome: CommandOutcome;
  /** The result or the refusal, as JSON. */
  readonly value: Uint8Array;
  /** Sorted by key, as a restored snapshot has them. Undefined is a deletion. */
  readonly writes: readonly (readonly [ByteString, Uint8Array | undefined])[];
}

/** An effect whose result is not encoded yet. A batch encodes all of its results in one call. */
export interface Evaluated extends Omit<Effect, 'value'> {
  readonly json: string;
}

export const effectOf = ({ outcome, json, writes }: Evaluated): Effect => ({
  outcome,
  value: bytesOfText(json),
  writes,
});

export interface Change {
  /** The change applies only to the state that the function saw: after this command, and at this version. */
  readonly previous: Omit<Progress, 'nowMs'>;
  readonly version: number;
  readonly progress: Progress;
  /** The encoded effect, or its end if it is too large for one entry. */
  readonly effect: Uint8Array;
  /** The number of entries before this one that hold the start of the effect. */
  readonly partCount: number;
}

/** No command can have this name, because the full name of a command contains a dot. */
const CHANGE_NAME = keyOfText('raftchart/5');

/** The result of a change that did not apply. No result of the store is encoded like this. */
export const NO_OP: Uint8Array = Uint8Array.of(255);

export const partKey = (position: number) => keyOfText(`machines/parts/${position}`);

const writer = new ByteWriter();
const buffer = new SharedBuffer();
const nothing = new Uint8Array(0);

export function encodeEffect({ outcome, value, writes }: Effect): Uint8Array {
  writer.byte(OUTCOMES.indexOf(outcome));
  writer.value(value);
  writer.count(writes.length);
  for (const [key, written = nothing] of writes) {
    writer.key(key);
    writer.value(written);
  }
  return writer.finishIn(buffer);
}

/** The values are views of the bytes. Throws RangeError. */
export function decodeEffect(bytes: Uint8Array): Effect {
  const reader = new ByteReader(bytes);
  const outcome = OUTCOMES[reader.byte()];
  const value = reader.value();
  const writes = readItems(reader, () => {
    const [key, written] = [reader.key(), reader.value()];
    // A value is JSON, which is never empty, so an empty one can stand for a deletion.
    return [key, written.length === 0 ? undefined : written] as const;
  });
  if (outcome === undefined || !reader.isFinished) throw malformed();
  return { outcome, value, writes };
}

/** `head` is the store's prefix and the session envelope of the call. */
export function encodeChange(head: Uint8Array, change: Change): Uint8Array {
  const { previous, version, progress, effect, partCount } = change;
  writer.integer(previous.term);
  writer.integer(version);
  writer.integer(progress.term);
  writer.integer(progress.count);
  writer.byte(partCount);
  writer.value(effect);
  const call = encodeRequest({
    kind: 'call',
    name: CHANGE_NAME,
    argument: writer.finishIn(buffer),
    nowMs: progress.nowMs,
    isStoreFull: false,
    seenCount: previous.count,
    seenDigest: previous.digest,
  });
  writer.bytes(head);
  writer.bytes(call);
  return writer.finishIn(buffer);
}

/** Undefined for a real call. Throws RangeError. */
export function changeIn({ name, argument, nowMs, seenCount, seenDigest }: CallRequest): Change | undefined {
  if (name !== CHANGE_NAME) return undefined;
  const reader = new ByteReader(argument);
  const previous = { term: reader.integer(), count: seenCount, digest: seenDigest };
  const version = reader.integer();
  const progress = { nowMs, term: reader.integer(), count: reader.integer(), digest: 0 };
  const [partCount, effect] = [reader.byte(), reader.value()];
  if (!reader.isFinished) throw malformed();
  return { previous, version, progress, effect, partCount };
}

const malformed = () => new RangeError('the changes of a typed command cannot be decoded');

export const isSameCommand = (one: Change['previous'], other: Change['previous']): boolean =>
  one.term === other.term && one.count === other.count;

export interface ReceivedCall {
  /** The store's prefix and the session envelope. */
  readonly head: Uint8Array;
  readonly call: CallRequest;
  readonly inSession: Call | undefined;
}

/** Finds the call of a typed command in a proposal or a log entry. */
export function callIn(command: Uint8Array): ReceivedCall | undefined {
  if (!hasPrefix(command) || !isForStore(command)) return undefined;
  const envelope = decodeEnvelope(withoutMark(command));
  if (envelope === null || !('payload' in envelope)) return undefined;
  const call = decodeCall(envelope.payload);
  if (call === undefined) return undefined;
  const head = command.subarray(0, command.length - envelope.payload.length);
  return { head, call, inSession: envelope.kind === 'call' ? envelope : undefined };
}

/** Whether the command is a call, as opposed to a change. In the log, every replica runs it. */
export function isCall(command: Uint8Array): boolean {
  const name = callIn(command)?.call.name;
  return name !== undefined && name !== CHANGE_NAME;
}

/** Encodes the responses that the state machine returns to clients. They are never written to the log. */

import {
  type AnnouncedMember,
  type KeyValue,
  type KvAnswer,
  type OperationAnswer,
  REFUSALS,
  type TxnAnswer,
  type VersionFields,
} from './answers.ts';

import { ByteReader, readItems } from './byte-reader.ts';
import type { ByteString } from './byte-string.ts';
import { ByteWriter } from './byte-writer.ts';
import { LEASE_ANSWER, readLeaseAnswer, writeLeaseAnswer } from './lease-encoding.ts';

/** The first byte of a response. */
export const ANSWER = {
  refused: 0,
  put: 1,
  deleteRange: 2,
  range: 3,
  txn: 4,
  done: 5,
  members: 6,
  hash: 7,
  size: 8,
  alarms: 9,
  ...LEASE_ANSWER,
} as const;

/** No response to a valid request is nested more deeply. */
const MAX_DEPTH = 200;

const reused = new ByteWriter();

export function encodeAnswer(answer: KvAnswer): Uint8Array {
  writeAnswer(reused, answer);
  return reused.finish();
}

/** Decodes a response, or returns undefined if it is malformed. Its values are views of `bytes`. */
export function decodeAnswer(bytes: Uint8Array): KvAnswer | undefined {
  const reader = new ByteReader(bytes);
  const answer = readAnswer(reader, 0);
  return reader.isFinished ? answer : undefined;
}

/** The length of the response to a put without `prevKv`. */
const SHORT_PUT_BYTES = 10;
const scratch = new DataView(new ArrayBuffer(8));

/** A fast path of {@link encodeAnswer} for a put without `prevKv`. */
export function encodePutAnswer(revision: number): Uint8Array {
  const answer = new Uint8Array(SHORT_PUT_BYTES);
  answer[0] = ANSWER.put;
  scratch.setFloat64(0, revision, true);
  for (let at = 0; at < 8; at += 1) answer[at + 1] = scratch.getUint8(at);
  return answer;
}

/** Reads the revision from the response to a put without `prevKv`. Undefined for any other response. */
export function revisionOfPut(answer: Uint8Array): number | undefined {
  if (answer.length !== SHORT_PUT_BYTES || answer[0] !== ANSWER.put) return undefined;
  for (let at = 0; at < 8; at += 1) scratch.setUint8(at, answer[at + 1] as number);
  return scratch.getFloat64(0, true);
}

export function writeAnswer(writer: ByteWriter, answer: KvAnswer): void {
  switch (answer.kind) {
    case 'put':
    case 'deleteRange':
    case 'range':
    case 'txn':
      return writeOperationAnswer(writer, answer);
    case 'done':
      writer.byte(ANSWER.done);
      return writer.integer(answer.revision);
    case 'members':
      writer.byte(ANSWER.members);
      writer.integer(answer.revision);
      writer.count(answer.members.length);
      for (const { member, name, clientUrls } of answer.members) {
        writer.key(member);
        writer.key(name);
        writer.count(clientUrls.length);
        for (const url of clientUrls) writer.key(url);
      }
      return;
    case 'hash':
      writer.byte(ANSWER.hash);
      writer.integer(answer.revision);
      writer.integer(answer.hashRevision);
      writer.integer(answer.compactRevision);
      writer.integer(answer.hash);
      return writer.key(answer.next);
    case 'size':
      writer.byte(ANSWER.size);
      writer.integer(answer.revision);
      writer.integer(answer.compactRevision);
      writer.integer(answer.bytes);
      writer.integer(answer.bytesInUse);
      return writer.byte(answer.isSwept ? 1 : 0);
    case 'alarms':
      writer.byte(ANSWER.alarms);
      writer.integer(answer.revision);
      writer.count(answer.members.length);
      for (const member of answer.members) writer.int64(BigInt.asIntN(64, member));
      return;
    case 'expiryToken':
    case 'lease':
    case 'leases':
      return writeLeaseAnswer(writer, answer);
    case 'refused':
      writer.byte(ANSWER.refused);
      return writer.byte(REFUSALS.indexOf(answer.refusal));
  }
}

export function writeOperationAnswer(writer: ByteWriter, answer: OperationAnswer): void {
  switch (answer.kind) {
    case 'put':
      writer.byte(ANSWER.put);
      writer.integer(answer.revision);
      writer.byte(answer.prevKv === undefined ? 0 : 1);
      if (answer.prevKv !== undefined) writeKeyValue(writer, answer.prevKv);
      return;
    case 'deleteRange':
      writer.byte(ANSWER.deleteRange);
      writer.integer(answer.revision);
      writer.integer(answer.deleted);
      return writeKeyValues(writer, answer.prevKvs);
    case 'range':
      writer.byte(ANSWER.range);
      writer.integer(answer.revision);
      writer.integer(answer.count);
      writer.byte(answer.more ? 1 : 0);
      return writeKeyValues(writer, answer.kvs);
    case 'txn':
      writer.byte(ANSWER.txn);
      writer.integer(answer.revision);
      writer.byte(answer.succeeded ? 1 : 0);
      writer.count(answer.answers.length);
      for (const inner of answer.answers) writeOperationAnswer(writer, inner);
  }
}

function readAnswer(reader: ByteReader, depth: number): KvAnswer | undefined {
  const kind = reader.byte();
  if (kind === ANSWER.refused) {
    const refusal = REFUSALS[reader.byte()];
    return refusal === undefined ? undefined : { kind: 'refused', refusal };
  }
  const revision = reader.integer();
  switch (kind) {
    case ANSWER.put:
      return {
        kind: 'put',
        revision,
        prevKv: reader.boolean() ? readKeyValue(reader) : undefined,
      };
    case ANSWER.deleteRange:
      return { kind: 'deleteRange', revision, deleted: reader.integer(), prevKvs: readKeyValues(reader) };
    case ANSWER.range:
      return {
        kind: 'range',
        revision,
        count: reader.integer(),
        more: reader.boolean(),
        kvs: readKeyValues(reader),
      };
    case ANSWER.txn:
      return depth < MAX_DEPTH ? readTxnAnswer(reader, revision, depth) : undefined;
    case ANSWER.done:
      return { kind: 'done', revision };
    case ANSWER.members:
      return { kind: 'members', revision, members: readItems(reader, () => readMember(reader)) };
    case ANSWER.alarms:
      return {
        kind: 'alarms',
        revision,
        members: readItems(reader, () => BigInt.asUintN(64, reader.int64())),
      };
    default:
      return readLeaseAnswer(reader, kind, revision) ?? readHashOrSize(reader, kind, revision);
  }
}

function readTxnAnswer(reader: ByteReader, revision: number, depth: number): TxnAnswer | undefined {
  const succeeded = reader.boolean();
  const answers = readItems(reader, () => readAnswer(reader, depth + 1));
  return answers.every(isOperationAnswer) ? { kind: 'txn', revision, succeeded, answers } : undefined;
}

function isOperationAnswer(answer: KvAnswer | undefined): answer is OperationAnswer {
  return answer !== undefined && ['put', 'deleteRange', 'range', 'txn'].includes(answer.kind);
}

function readHashOrSize(reader: ByteReader, kind: number, revision: number): KvAnswer | undefined {
  if (kind === ANSWER.hash) {
    return {
      kind: 'hash',
      revision,
      hashRevision: reader.integer(),
      compactRevision: reader.integer(),
      hash: reader.integer(),
      next: reader.key(),
    };
  }
  if (kind !== ANSWER.size) return undefined;
  return {
    kind: 'size',
    revision,
    compactRevision: reader.integer(),
    bytes: reader.integer(),
    bytesInUse: reader.integer(),
    isSwept: reader.boolean(),
  };
}

function readMember(reader: ByteReader): AnnouncedMember {
  const [member, name] = [reader.key(), reader.key()];
  return { member, name, clientUrls: readItems(reader, () => reader.key()) };
}

function writeKeyValues(writer: ByteWriter, pairs: readonly KeyValue[]): void {
  writer.integer(pairs.length);
  for (const pair of pairs) writeKeyValue(writer, pair);
}

function readKeyValues(reader: ByteReader): KeyValue[] {
  const pairs: KeyValue[] = [];
  const count = reader.integer();
  if (count < 0) reader.reject();
  while (pairs.length < count && reader.isValid) pairs.push(readKeyValue(reader));
  return pairs;
}

function writeKeyValue(writer: ByteWriter, pair: KeyValue): void {
  writePair(writer, pair.key, pair, pair.value);
}

export function writePair(
  writer: ByteWriter,
  key: ByteString,
  version: VersionFields,
  value: Uint8Array,
): void {
  writer.key(key);
  writer.integer(version.createRevision);
  writer.integer(version.modRevision);
  writer.integer(version.version);
  writer.int64(version.lease);
  writer.value(value);
}

function readKeyValue(reader: ByteReader): KeyValue {
  return {
    key: reader.key(),
    createRevision: reader.integer(),
    modRevision: reader.integer(),
    version: reader.integer(),
    lease: reader.int64(),
    value: reader.value(),
  };
}

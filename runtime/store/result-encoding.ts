/** Encodes the results that the state machine returns to clients. They are never written to the log. */

import { ByteReader, readItems } from './byte-reader.ts';
import type { ByteString } from './byte-string.ts';
import { ByteWriter } from './byte-writer.ts';
import { LEASE_RESULT_TAG, readLeaseResult, writeLeaseResult } from './lease-encoding.ts';
import {
  type AnnouncedMember,
  type KeyValue,
  type KvResult,
  type OperationResult,
  REJECTIONS,
  type TxnResult,
  type VersionFields,
} from './results.ts';

/** The first byte of a result. */
export const RESULT_TAG = {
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
  ...LEASE_RESULT_TAG,
  call: 13,
} as const;

/** No result of a valid request is nested more deeply. */
const MAX_DEPTH = 200;

const reused = new ByteWriter();

export function encodeResult(result: KvResult): Uint8Array {
  writeResult(reused, result);
  return reused.finish();
}

/** Decodes a result, or returns undefined if it is malformed. Its values are views of `bytes`. */
export function decodeResult(bytes: Uint8Array): KvResult | undefined {
  const reader = new ByteReader(bytes);
  const result = readResult(reader, 0);
  return reader.isFinished ? result : undefined;
}

/** The length of the result of a put without `prevKv`. */
const SHORT_PUT_BYTES = 10;
/** In the result of a transaction, this flag follows the tag and the revision. */
const SUCCEEDED_AT = 9;
/** The same in the result of a call. */
const IS_REFUSED_AT = 9;
const scratch = new DataView(new ArrayBuffer(8));

/** A fast path of {@link encodeResult} for a put without `prevKv`. */
export function encodePutResult(revision: number): Uint8Array {
  const result = new Uint8Array(SHORT_PUT_BYTES);
  result[0] = RESULT_TAG.put;
  scratch.setFloat64(0, revision, true);
  for (let at = 0; at < 8; at += 1) result[at + 1] = scratch.getUint8(at);
  return result;
}

/** Reads the revision from the result of a put without `prevKv`. Undefined for any other result. */
export function revisionOfPut(result: Uint8Array): number | undefined {
  if (result.length !== SHORT_PUT_BYTES || result[0] !== RESULT_TAG.put) return undefined;
  return revisionIn(result);
}

/** The result of a transaction that has succeeded with one put without `prevKv`. */
export function encodeSwapResult(revision: number): Uint8Array {
  const answers = [{ kind: 'put', revision, prevKv: undefined }] as const;
  return encodeResult({ kind: 'txn', revision, succeeded: true, answers });
}

/** Reads the revision from the result of a transaction that has succeeded. Undefined for any other result. */
export function revisionOfSuccess(result: Uint8Array): number | undefined {
  return result[0] === RESULT_TAG.txn && result[SUCCEEDED_AT] === 1 ? revisionIn(result) : undefined;
}

/** Reads, without decoding it, whether the result at `start` refuses a call. Undefined if it answers none. */
export function callOutcomeIn(bytes: Uint8Array, start: number): 'done' | 'refused' | undefined {
  if (bytes[start] === RESULT_TAG.refused) return 'refused';
  if (bytes[start] !== RESULT_TAG.call) return undefined;
  return bytes[start + IS_REFUSED_AT] === 1 ? 'refused' : 'done';
}

function revisionIn(result: Uint8Array): number {
  for (let at = 0; at < 8; at += 1) scratch.setUint8(at, result[at + 1] as number);
  return scratch.getFloat64(0, true);
}

export function writeResult(writer: ByteWriter, result: KvResult): void {
  switch (result.kind) {
    case 'put':
    case 'deleteRange':
    case 'range':
    case 'txn':
      return writeOperationResult(writer, result);
    case 'done':
      writer.byte(RESULT_TAG.done);
      return writer.integer(result.revision);
    case 'members':
      writer.byte(RESULT_TAG.members);
      writer.integer(result.revision);
      writer.count(result.members.length);
      for (const member of result.members) writeMember(writer, member);
      return;
    case 'hash':
      writer.byte(RESULT_TAG.hash);
      writer.integer(result.revision);
      writer.integer(result.hashRevision);
      writer.integer(result.compactRevision);
      writer.integer(result.hash);
      return writer.key(result.next);
    case 'size':
      writer.byte(RESULT_TAG.size);
      writer.integer(result.revision);
      writer.integer(result.compactRevision);
      writer.integer(result.bytes);
      writer.integer(result.bytesInUse);
      return writer.byte(result.isSwept ? 1 : 0);
    case 'alarms':
      writer.byte(RESULT_TAG.alarms);
      writer.integer(result.revision);
      writer.count(result.members.length);
      for (const member of result.members) writer.int64(BigInt.asIntN(64, member));
      return;
    case 'expiryToken':
    case 'lease':
    case 'leases':
      return writeLeaseResult(writer, result);
    case 'call':
      writer.byte(RESULT_TAG.call);
      writer.integer(result.revision);
      writer.byte(result.isRefused ? 1 : 0);
      return writer.value(result.value);
    case 'refused':
      writer.byte(RESULT_TAG.refused);
      return writer.byte(REJECTIONS.indexOf(result.refusal));
  }
}

export function writeOperationResult(writer: ByteWriter, result: OperationResult): void {
  switch (result.kind) {
    case 'put':
      writer.byte(RESULT_TAG.put);
      writer.integer(result.revision);
      writer.byte(result.prevKv === undefined ? 0 : 1);
      if (result.prevKv !== undefined) writeKeyValue(writer, result.prevKv);
      return;
    case 'deleteRange':
      writer.byte(RESULT_TAG.deleteRange);
      writer.integer(result.revision);
      writer.integer(result.deleted);
      return writeKeyValues(writer, result.prevKvs);
    case 'range':
      writer.byte(RESULT_TAG.range);
      writer.integer(result.revision);
      writer.integer(result.count);
      writer.byte(result.more ? 1 : 0);
      return writeKeyValues(writer, result.kvs);
    case 'txn':
      writer.byte(RESULT_TAG.txn);
      writer.integer(result.revision);
      writer.byte(result.succeeded ? 1 : 0);
      writer.count(result.answers.length);
      for (const inner of result.answers) writeOperationResult(writer, inner);
  }
}

function readResult(reader: ByteReader, depth: number): KvResult | undefined {
  const kind = reader.byte();
  if (kind === RESULT_TAG.refused) {
    const refusal = REJECTIONS[reader.byte()];
    return refusal === undefined ? undefined : { kind: 'refused', refusal };
  }
  const revision = reader.integer();
  switch (kind) {
    case RESULT_TAG.put:
      return {
        kind: 'put',
        revision,
        prevKv: reader.boolean() ? readKeyValue(reader) : undefined,
      };
    case RESULT_TAG.deleteRange:
      return { kind: 'deleteRange', revision, deleted: reader.integer(), prevKvs: readKeyValues(reader) };
    case RESULT_TAG.range:
      return {
        kind: 'range',
        revision,
        count: reader.integer(),
        more: reader.boolean(),
        kvs: readKeyValues(reader),
      };
    case RESULT_TAG.txn:
      return depth < MAX_DEPTH ? readTxnResult(reader, revision, depth) : undefined;
    case RESULT_TAG.done:
      return { kind: 'done', revision };
    case RESULT_TAG.call:
      return { kind: 'call', revision, isRefused: reader.boolean(), value: reader.value() };
    case RESULT_TAG.members:
      return { kind: 'members', revision, members: readItems(reader, () => readMember(reader)) };
    case RESULT_TAG.alarms:
      return {
        kind: 'alarms',
        revision,
        members: readItems(reader, () => BigInt.asUintN(64, reader.int64())),
      };
    default:
      return readLeaseResult(reader, kind, revision) ?? readHashOrSize(reader, kind, revision);
  }
}

function readTxnResult(reader: ByteReader, revision: number, depth: number): TxnResult | undefined {
  const succeeded = reader.boolean();
  const answers = readItems(reader, () => readResult(reader, depth + 1));
  return answers.every(isOperationResult) ? { kind: 'txn', revision, succeeded, answers } : undefined;
}

function isOperationResult(result: KvResult | undefined): result is OperationResult {
  return result !== undefined && ['put', 'deleteRange', 'range', 'txn'].includes(result.kind);
}

function readHashOrSize(reader: ByteReader, kind: number, revision: number): KvResult | undefined {
  if (kind === RESULT_TAG.hash) {
    return {
      kind: 'hash',
      revision,
      hashRevision: reader.integer(),
      compactRevision: reader.integer(),
      hash: reader.integer(),
      next: reader.key(),
    };
  }
  if (kind !== RESULT_TAG.size) return undefined;
  return {
    kind: 'size',
    revision,
    compactRevision: reader.integer(),
    bytes: reader.integer(),
    bytesInUse: reader.integer(),
    isSwept: reader.boolean(),
  };
}

function writeMember(writer: ByteWriter, { member, name, clientUrls }: AnnouncedMember): void {
  writer.key(member);
  writer.key(name);
  writer.count(clientUrls.length);
  for (const url of clientUrls) writer.key(url);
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
  writePairHead(writer, key, version, value.length);
  writer.bytes(value);
}

/** Writes a pair without the bytes of its value, which must follow. */
export function writePairHead(
  writer: ByteWriter,
  key: ByteString,
  version: VersionFields,
  valueBytes: number,
): void {
  writer.key(key);
  writer.integer(version.createRevision);
  writer.integer(version.modRevision);
  writer.integer(version.version);
  writer.int64(version.lease);
  writer.count(valueBytes);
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

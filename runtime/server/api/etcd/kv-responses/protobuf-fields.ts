/**
 * Measures and writes protobuf fields. The output equals that of protobuf-es, which needs a message object
 * with BigInts, and a buffer for each nested message. All field numbers are below 16, so a tag is one byte.
 * Each `write…` function takes a position in a buffer with enough room, and returns the position after it.
 */

import { toBinary } from '@bufbuild/protobuf';
import type { KeyValue } from '../../../../store/results.ts';
import { type ResponseHeader, ResponseHeaderSchema } from '../../protocol/rpc_pb.ts';

/** The prefix of a message in gRPC, gRPC-web and Connect streams: one byte of flags, and the length. */
export const PREFIX_BYTES = 5;
export const MAX_HEADER_BYTES = 48;
/** An upper bound for the size of a pair as a field, without the bytes of its key and value. */
export const MAX_PAIR_OVERHEAD_BYTES = 64;

export const integerTag = (field: number): number => field << 3;
export const lengthTag = (field: number): number => (field << 3) | 2;

const HEADER_TAG = lengthTag(1);
export const REVISION_TAG = integerTag(3);
export const PairTag = {
  key: lengthTag(1),
  createRevision: integerTag(2),
  modRevision: integerTag(3),
  version: integerTag(4),
  value: lengthTag(5),
  lease: integerTag(6),
} as const;

export type PairIntegers = Omit<KeyValue, 'key' | 'value'>;

function varintBytes(value: number): number {
  let bytes = 1;
  for (let rest = value; rest >= 128; rest /= 128) bytes += 1;
  return bytes;
}

/** The size of a length-delimited field, including its tag and length. */
export const fieldBytes = (length: number): number => 1 + varintBytes(length) + length;

/** The size of an integer field, which is omitted if it is 0. */
export const integerBytes = (value: number): number => (value === 0 ? 0 : 1 + varintBytes(value));

/** A negative integer takes ten bytes, like a large unsigned one. */
function int64Bytes(value: bigint): number {
  if (value === 0n) return 0;
  if (isShort(value)) return integerBytes(Number(value));
  return 1 + Math.ceil(BigInt.asUintN(64, value).toString(2).length / 7);
}

/** The size of a KeyValue message. */
export function pairBytes(pair: PairIntegers, keyBytes: number, valueBytes: number): number {
  return (
    integerBytes(keyBytes) +
    keyBytes +
    integerBytes(pair.createRevision) +
    integerBytes(pair.modRevision) +
    integerBytes(pair.version) +
    integerBytes(valueBytes) +
    valueBytes +
    int64Bytes(pair.lease)
  );
}

/** Writes an integer from 0 to 2^53. */
function writeVarint(target: Uint8Array, start: number, value: number): number {
  let at = start;
  let rest = value;
  for (; rest >= 0x8000_0000; rest = Math.floor(rest / 0x80)) target[at++] = (rest % 0x80) | 0x80;
  for (; rest >= 0x80; rest >>>= 7) target[at++] = (rest & 0x7f) | 0x80;
  target[at] = rest;
  return at + 1;
}

/** Writes the tag and the length of a message field, which is present even if it is empty. */
export function writeLength(target: Uint8Array, at: number, tag: number, length: number): number {
  target[at] = tag;
  return writeVarint(target, at + 1, length);
}

/** Writes an integer field, or the tag and the length of a bytes field. Omits it if the number is 0. */
export function writeInteger(target: Uint8Array, at: number, tag: number, value: number): number {
  return value === 0 ? at : writeLength(target, at, tag, value);
}

export function writeInt64(target: Uint8Array, start: number, tag: number, value: bigint): number {
  if (value === 0n) return start;
  if (isShort(value)) return writeLength(target, start, tag, Number(value));
  let at = start;
  target[at++] = tag;
  let rest = BigInt.asUintN(64, value);
  for (; rest >= 128n; rest >>= 7n) target[at++] = Number(rest & 127n) | 128;
  target[at] = Number(rest);
  return at + 1;
}

/** Each operation on a BigInt allocates, so those that fit into a number are converted. */
const isShort = (value: bigint): boolean => value > 0n && value <= 0x1f_ffff_ffff_ffffn;

/** Writes the fields of a KeyValue message between its key and its value. */
export function writeRevisions(target: Uint8Array, start: number, pair: PairIntegers): number {
  let at = writeInteger(target, start, PairTag.createRevision, pair.createRevision);
  at = writeInteger(target, at, PairTag.modRevision, pair.modRevision);
  return writeInteger(target, at, PairTag.version, pair.version);
}

/** Writes a KeyValue message as a field. */
export function writePair(target: Buffer, start: number, tag: number, pair: KeyValue): number {
  const { key, value } = pair;
  let at = writeLength(target, start, tag, pairBytes(pair, key.length, value.length));
  at = writeInteger(target, at, PairTag.key, key.length);
  // For keys of the usual length, a loop is faster than the call into Node that `Buffer.write` makes.
  for (let from = 0; from < key.length; from += 1) target[at++] = key.charCodeAt(from);
  at = writeInteger(target, writeRevisions(target, at, pair), PairTag.value, value.length);
  target.set(value, at);
  return writeInt64(target, at + value.length, PairTag.lease, pair.lease);
}

/** Writes the prefix of an uncompressed message of `length` bytes. */
export function writePrefix(target: Uint8Array, at: number, length: number): number {
  target[at] = 0;
  target[at + 1] = length >>> 24;
  target[at + 2] = length >>> 16;
  target[at + 3] = length >>> 8;
  target[at + 4] = length;
  return at + PREFIX_BYTES;
}

export type HeaderIdentity = Pick<ResponseHeader, 'clusterId' | 'memberId' | 'raftTerm'>;

/** Writes the headers of one server in one term. All fields except the revision are encoded once. */
export class HeaderWriter {
  readonly #identity: HeaderIdentity;
  readonly #beforeRevision: Uint8Array;
  readonly #afterRevision: Uint8Array;

  constructor(identity: HeaderIdentity) {
    const { clusterId, memberId, raftTerm } = identity;
    const $typeName = 'etcdserverpb.ResponseHeader';
    const before = { $typeName, clusterId, memberId, revision: 0n, raftTerm: 0n } as const;
    const after = { $typeName, clusterId: 0n, memberId: 0n, revision: 0n, raftTerm } as const;
    this.#identity = identity;
    this.#beforeRevision = toBinary(ResponseHeaderSchema, before);
    this.#afterRevision = toBinary(ResponseHeaderSchema, after);
  }

  /** The header as a message object. */
  message(revision: number): ResponseHeader {
    const { clusterId, memberId, raftTerm } = this.#identity;
    const $typeName = 'etcdserverpb.ResponseHeader';
    return { $typeName, clusterId, memberId, revision: BigInt(revision), raftTerm };
  }

  /** The size of what {@link write} writes. */
  bytes(revision: number): number {
    return fieldBytes(this.#beforeRevision.length + integerBytes(revision) + this.#afterRevision.length);
  }

  /** Writes the header as the first field of a response. */
  write(target: Uint8Array, start: number, revision: number): number {
    const before = this.#beforeRevision;
    const after = this.#afterRevision;
    let at = start + 2;
    for (let from = 0; from < before.length; from += 1) target[at++] = before[from] as number;
    at = writeInteger(target, at, REVISION_TAG, revision);
    for (let from = 0; from < after.length; from += 1) target[at++] = after[from] as number;
    target[start] = HEADER_TAG;
    target[start + 1] = at - start - 2;
    return at;
  }
}

/** Writes fast-path KV responses, including the gRPC message prefix. */

import { toBinary } from '@bufbuild/protobuf';
import type { KeyRecord } from '../../../../store/key-record.ts';
import type { ShortMessage } from '../../../http2/response-sender.ts';
import { type ResponseHeader, ResponseHeaderSchema } from '../../protocol/rpc_pb.ts';
import { varintBytes } from '../kv-responses/protobuf-sizes.ts';

/** The gRPC message prefix: one byte for the compression flag (always 0 here), and four for the length. */
const PREFIX_BYTES = 5;
/** Upper bounds for the size of a header and of all integers in a response. */
const MAX_HEADER_BYTES = 48;
const MAX_INTEGER_BYTES = 80;

/** Protobuf tags: `revision` belongs to ResponseHeader, the others to the response itself. */
const Tag = { header: 0x0a, pairs: 0x12, count: 0x20, revision: 0x18 } as const;
const PairTag = {
  key: 0x0a,
  createRevision: 0x10,
  modRevision: 0x18,
  version: 0x20,
  value: 0x2a,
} as const;

/** Writes ResponseHeaders. All fields except the revision are encoded once per server and term. */
export class HeaderWriter {
  readonly #beforeRevision: Uint8Array;
  readonly #afterRevision: Uint8Array;

  constructor({
    clusterId,
    memberId,
    raftTerm,
  }: Pick<ResponseHeader, 'clusterId' | 'memberId' | 'raftTerm'>) {
    const $typeName = 'etcdserverpb.ResponseHeader';
    const before = { $typeName, clusterId, memberId, revision: 0n, raftTerm: 0n } as const;
    const after = { $typeName, clusterId: 0n, memberId: 0n, revision: 0n, raftTerm } as const;
    this.#beforeRevision = toBinary(ResponseHeaderSchema, before);
    this.#afterRevision = toBinary(ResponseHeaderSchema, after);
  }

  /** Writes the first field of a response, and returns the position after it. */
  write(target: Buffer, start: number, revision: number): number {
    const [before, after] = [this.#beforeRevision, this.#afterRevision];
    let at = start + 2;
    for (let from = 0; from < before.length; from += 1) target[at++] = before[from] as number;
    if (revision > 0) {
      target[at] = Tag.revision;
      at = writeVarint(target, at + 1, revision);
    }
    for (let from = 0; from < after.length; from += 1) target[at++] = after[from] as number;
    target[start] = Tag.header;
    target[start + 1] = at - start - 2;
    return at;
  }
}

function writePrefix(target: Buffer, start: number, end: number): number {
  target[start] = 0;
  target.writeUInt32BE(end - start - PREFIX_BYTES, start + 1);
  return end;
}

export class PutMessage implements ShortMessage {
  readonly mostBytes = PREFIX_BYTES + MAX_HEADER_BYTES;
  readonly #header: HeaderWriter;
  readonly #revision: number;

  constructor(header: HeaderWriter, revision: number) {
    this.#header = header;
    this.#revision = revision;
  }

  write(target: Buffer, at: number): number {
    return writePrefix(target, at, this.#header.write(target, at + PREFIX_BYTES, this.#revision));
  }
}

/** A key that was found, with its latest version. Its lease must be 0. */
export interface FoundPair {
  readonly record: Pick<KeyRecord, 'key' | 'createRevision' | 'modRevision' | 'version'>;
  readonly value: Uint8Array;
}

export class RangeMessage implements ShortMessage {
  readonly mostBytes: number;
  readonly #header: HeaderWriter;
  readonly #revision: number;
  readonly #pair: FoundPair | undefined;

  /** `pair` is undefined if the key does not exist. */
  constructor(header: HeaderWriter, revision: number, pair: FoundPair | undefined) {
    this.#header = header;
    this.#revision = revision;
    this.#pair = pair;
    const pairBytes = pair === undefined ? 0 : pair.record.key.length + pair.value.length + MAX_INTEGER_BYTES;
    this.mostBytes = PREFIX_BYTES + MAX_HEADER_BYTES + pairBytes;
  }

  write(target: Buffer, start: number): number {
    const at = this.#header.write(target, start + PREFIX_BYTES, this.#revision);
    if (this.#pair === undefined) return writePrefix(target, start, at);
    const end = writePair(target, at, this.#pair);
    target[end] = Tag.count;
    target[end + 1] = 1;
    return writePrefix(target, start, end + 2);
  }
}

function writePair(target: Buffer, start: number, { record, value }: FoundPair): number {
  const { key, createRevision, modRevision, version } = record;
  const integerBytes = 3 + varintBytes(createRevision) + varintBytes(modRevision) + varintBytes(version);
  const keyBytes = 1 + varintBytes(key.length) + key.length;
  const valueBytes = value.length === 0 ? 0 : 1 + varintBytes(value.length) + value.length;
  target[start] = Tag.pairs;
  let at = writeVarint(target, start + 1, keyBytes + integerBytes + valueBytes);
  target[at] = PairTag.key;
  at = writeVarint(target, at + 1, key.length);
  at += target.write(key, at, 'latin1');
  target[at] = PairTag.createRevision;
  at = writeVarint(target, at + 1, createRevision);
  target[at] = PairTag.modRevision;
  at = writeVarint(target, at + 1, modRevision);
  target[at] = PairTag.version;
  at = writeVarint(target, at + 1, version);
  if (value.length === 0) return at;
  target[at] = PairTag.value;
  at = writeVarint(target, at + 1, value.length);
  target.set(value, at);
  return at + value.length;
}

/** Returns the position after the value. */
function writeVarint(target: Uint8Array, start: number, value: number): number {
  let at = start;
  let rest = value;
  for (; rest >= 0x8000_0000; rest = Math.floor(rest / 0x80)) target[at++] = (rest % 0x80) | 0x80;
  for (; rest >= 0x80; rest >>>= 7) target[at++] = (rest & 0x7f) | 0x80;
  target[at] = rest;
  return at + 1;
}

/**
 * Parses the most frequent requests in place. Any other form or order of fields is left to the general
 * parser.
 */

import { onlyIf, onlyKey, put, range } from '../../../store/build-requests.ts';
import { type ByteString, isByteString } from '../../../store/byte-string.ts';
import type { PutBytes } from '../../../store/plain-put.ts';
import type { TxnRequest } from '../../../store/requests.ts';
import { Compare_CompareTarget as Target } from '../protocol/rpc_pb.ts';
import { integerTag, lengthTag } from './kv-responses/protobuf-fields.ts';

const [KEY, VALUE] = [lengthTag(1), lengthTag(2)];
const TxnTag = { compare: lengthTag(1), success: lengthTag(2), failure: lengthTag(3) } as const;
const CompareTag = { target: integerTag(2), key: lengthTag(3), modRevision: integerTag(6) } as const;
const OperationTag = { range: lengthTag(1), put: lengthTag(2) } as const;
/** A longer varint may exceed the safe integers. */
const MAX_REVISION_BYTES = 7;

/** The bounds of the field that `readField` last found. */
let fieldStart = 0;
let fieldEnd = 0;

/** Returns false if there is no such field at this position, or it has more than 16383 bytes. */
function readField(body: Buffer, start: number, tag: number): boolean {
  if (body[start] !== tag) return false;
  const low = body[start + 1] ?? 0x80;
  const high = low < 0x80 ? 0 : (body[start + 2] ?? 0x80);
  if (high >= 0x80) return false;
  fieldStart = start + (low < 0x80 ? 2 : 3);
  fieldEnd = fieldStart + (low & 0x7f) + high * 0x80;
  return fieldEnd <= body.length;
}

/** Returns the key if it is the request's only field, and undefined otherwise. */
export function onlyKeyIn(body: Buffer, start: number): ByteString | undefined {
  if (!readField(body, start, KEY) || fieldEnd !== body.length || fieldStart === fieldEnd) return undefined;
  return body.toString('latin1', fieldStart, fieldEnd) as ByteString;
}

/** Returns the key and the value if the request has no other fields, and undefined otherwise. */
export function onlyPutIn(body: Buffer, start: number, end = body.length): PutBytes | undefined {
  if (!readField(body, start, KEY) || fieldStart === fieldEnd) return undefined;
  const [keyStart, keyEnd] = [fieldStart, fieldEnd];
  if (!readField(body, keyEnd, VALUE) || fieldEnd !== end) return undefined;
  return { source: body, keyStart, keyEnd, valueStart: fieldStart, valueEnd: fieldEnd };
}

/**
 * Returns the transaction if it is a compare-and-swap as Kubernetes sends it: if a key has this revision, put
 * it; otherwise get it, or do nothing.
 */
export function compareAndSwapIn(body: Buffer, start: number): TxnRequest | undefined {
  if (!readField(body, start, TxnTag.compare)) return undefined;
  const compareEnd = fieldEnd;
  if (body[fieldStart] !== CompareTag.target || body[fieldStart + 1] !== Target.MOD) return undefined;
  if (!readField(body, fieldStart + 2, CompareTag.key) || body[fieldEnd] !== CompareTag.modRevision)
    return undefined;
  const key = body.toString('latin1', fieldStart, fieldEnd) as ByteString;
  const revision = revisionIn(body, fieldEnd + 1, compareEnd);
  if (revision === undefined || !readOperation(body, compareEnd, TxnTag.success, OperationTag.put))
    return undefined;
  const written = onlyPutIn(body, fieldStart, fieldEnd);
  if (written === undefined || !isByteString(body, written.keyStart, written.keyEnd, key)) return undefined;
  const hasFailure = written.valueEnd < body.length;
  if (hasFailure && !endsWithGet(body, written.valueEnd, key)) return undefined;
  return onlyIf(
    { result: 'equal', key, rangeEnd: '' as ByteString, target: 'mod', value: revision },
    put(key, body.subarray(written.valueStart, written.valueEnd)),
    hasFailure ? [range(onlyKey(key))] : [],
  );
}

/** Like `readField`, for an operation of this kind in this branch of a transaction. */
function readOperation(body: Buffer, start: number, branch: number, kind: number): boolean {
  if (!readField(body, start, branch)) return false;
  const end = fieldEnd;
  return readField(body, fieldStart, kind) && fieldEnd === end;
}

function endsWithGet(body: Buffer, start: number, key: ByteString): boolean {
  if (!readOperation(body, start, TxnTag.failure, OperationTag.range) || fieldEnd !== body.length)
    return false;
  return (
    readField(body, fieldStart, KEY) &&
    fieldEnd === body.length &&
    isByteString(body, fieldStart, fieldEnd, key)
  );
}

/** Undefined unless the bytes are exactly one varint. */
function revisionIn(body: Buffer, start: number, end: number): number | undefined {
  if (end <= start || end - start > MAX_REVISION_BYTES) return undefined;
  let revision = 0;
  for (let at = end - 1; at >= start; at -= 1) {
    const byte = body[at] ?? 0;
    const endsVarint = byte < 0x80;
    if (endsVarint !== (at === end - 1)) return undefined;
    revision = revision * 0x80 + (byte & 0x7f);
  }
  return revision;
}

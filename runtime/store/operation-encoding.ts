/**
 * Encodes operations as a kind, flags, and then the fields. The kinds are stored in the log, so never change
 * them; only add new ones.
 */
import { ByteReader } from './byte-reader.ts';
import type { ByteWriter } from './byte-writer.ts';
import type {
  Comparison,
  ComparisonResult,
  DeleteRangeRequest,
  Operation,
  PutRequest,
  RangeRequest,
  SortOrder,
  SortTarget,
  TxnRequest,
} from './requests.ts';

export const PUT = 1;
const DELETE_RANGE = 2;
const RANGE = 3;
const TXN = 4;

/** Valid requests are never nested more deeply, and the limit protects the stack from invalid ones. */
const MAX_DEPTH = 200;

const RESULTS: readonly ComparisonResult[] = ['equal', 'greater', 'less', 'notEqual'];
const TARGETS: readonly Comparison['target'][] = ['version', 'create', 'mod', 'value', 'lease'];
const SORT_ORDERS: readonly SortOrder[] = ['none', 'ascend', 'descend'];
const SORT_TARGETS: readonly SortTarget[] = ['key', 'version', 'create', 'mod', 'value'];

export function writeOperation(writer: ByteWriter, operation: Operation): void {
  if (operation.kind === 'put') writePut(writer, operation);
  else if (operation.kind === 'deleteRange') writeDeleteRange(writer, operation);
  else if (operation.kind === 'range') writeRange(writer, operation);
  else writeTxn(writer, operation);
}

/** Decodes an operation of this kind. Undefined if the bytes are not valid. */
export function readOperation(reader: ByteReader, kind: number, depth = 0): Operation | undefined {
  if (kind === PUT) return readPut(reader);
  if (kind === DELETE_RANGE) return readDeleteRange(reader);
  if (kind === RANGE) return readRange(reader);
  return kind === TXN && depth < MAX_DEPTH ? readTxn(reader, depth) : undefined;
}

/** Decodes only the comparisons of a request. It has none unless it is a transaction. */
export function comparisonsIn(request: Uint8Array): readonly Comparison[] {
  if (request[0] !== TXN) return [];
  const reader = new ByteReader(request);
  reader.byte();
  return readList(reader, () => readComparison(reader)) ?? [];
}

function writePut(writer: ByteWriter, request: PutRequest): void {
  writer.byte(PUT);
  writer.byte(flags(request.prevKv, request.ignoreValue, request.ignoreLease, request.lease !== 0n));
  writer.key(request.key);
  if (request.lease !== 0n) writer.int64(request.lease);
  writer.value(request.value);
}

function readPut(reader: ByteReader): PutRequest {
  const set = readFlags(reader, 4);
  const key = reader.key();
  const lease = (set & 8) === 0 ? 0n : reader.int64();
  if ((set & 8) !== 0 && lease === 0n) reader.reject();
  const value = reader.value();
  return {
    kind: 'put',
    key,
    value,
    lease,
    prevKv: (set & 1) !== 0,
    ignoreValue: (set & 2) !== 0,
    ignoreLease: (set & 4) !== 0,
  };
}

function writeDeleteRange(writer: ByteWriter, request: DeleteRangeRequest): void {
  writer.byte(DELETE_RANGE);
  writer.byte(flags(request.prevKv));
  writer.key(request.key);
  writer.key(request.rangeEnd);
}

function readDeleteRange(reader: ByteReader): DeleteRangeRequest {
  const set = readFlags(reader, 1);
  const key = reader.key();
  return { kind: 'deleteRange', key, rangeEnd: reader.key(), prevKv: set !== 0 };
}

function writeRange(writer: ByteWriter, request: RangeRequest): void {
  writer.byte(RANGE);
  writer.byte(flags(request.serializable, request.keysOnly, request.countOnly));
  writer.byte(SORT_ORDERS.indexOf(request.sortOrder));
  writer.byte(SORT_TARGETS.indexOf(request.sortTarget));
  writer.key(request.key);
  writer.key(request.rangeEnd);
  writer.integer(request.limit);
  writer.integer(request.revision);
  writer.integer(request.minModRevision);
  writer.integer(request.maxModRevision);
  writer.integer(request.minCreateRevision);
  writer.integer(request.maxCreateRevision);
}

function readRange(reader: ByteReader): RangeRequest | undefined {
  const set = readFlags(reader, 3);
  const sortOrder = SORT_ORDERS[reader.byte()];
  const sortTarget = SORT_TARGETS[reader.byte()];
  if (sortOrder === undefined || sortTarget === undefined) return undefined;
  return {
    kind: 'range',
    sortOrder,
    sortTarget,
    serializable: (set & 1) !== 0,
    keysOnly: (set & 2) !== 0,
    countOnly: (set & 4) !== 0,
    key: reader.key(),
    rangeEnd: reader.key(),
    limit: reader.integer(),
    revision: reader.integer(),
    minModRevision: reader.integer(),
    maxModRevision: reader.integer(),
    minCreateRevision: reader.integer(),
    maxCreateRevision: reader.integer(),
  };
}

function writeTxn(writer: ByteWriter, { comparisons, success, failure }: TxnRequest): void {
  writer.byte(TXN);
  writer.count(comparisons.length);
  for (const comparison of comparisons) writeComparison(writer, comparison);
  for (const operations of [success, failure]) {
    writer.count(operations.length);
    for (const operation of operations) writeOperation(writer, operation);
  }
}

function readTxn(reader: ByteReader, depth: number): TxnRequest | undefined {
  const comparisons = readList(reader, () => readComparison(reader));
  const inner = () => readOperation(reader, reader.byte(), depth + 1);
  const success = readList(reader, inner);
  const failure = readList(reader, inner);
  if (comparisons === undefined || success === undefined || failure === undefined) return undefined;
  return { kind: 'txn', comparisons, success, failure };
}

/** Returns undefined if any item is invalid. */
function readList<Item>(reader: ByteReader, read: () => Item | undefined): Item[] | undefined {
  const items: Item[] = [];
  for (let left = reader.length(); left > 0 && reader.isValid; left--) {
    const item = read();
    if (item === undefined) return undefined;
    items.push(item);
  }
  return items;
}

/** One bit per flag; the first flag is the lowest bit. */
function flags(...set: boolean[]): number {
  return set.reduce((bits, isSet, position) => (isSet ? bits | (1 << position) : bits), 0);
}

/** Unknown flags make the request invalid. */
function readFlags(reader: ByteReader, count: number): number {
  const set = reader.byte();
  if (set >= 1 << count) reader.reject();
  return set;
}

function writeComparison(writer: ByteWriter, comparison: Comparison): void {
  writer.byte(RESULTS.indexOf(comparison.result));
  writer.byte(TARGETS.indexOf(comparison.target));
  writer.key(comparison.key);
  writer.key(comparison.rangeEnd);
  if (comparison.target === 'value') writer.value(comparison.value);
  else if (comparison.target === 'lease') writer.int64(comparison.value);
  else writer.integer(comparison.value);
}

/** Undefined if the bytes are not a comparison. */
function readComparison(reader: ByteReader): Comparison | undefined {
  const result = RESULTS[reader.byte()];
  const target = TARGETS[reader.byte()];
  if (result === undefined || target === undefined) return undefined;
  const key = reader.key();
  const rangeEnd = reader.key();
  if (target === 'value') return { result, key, rangeEnd, target, value: reader.value() };
  if (target === 'lease') return { result, key, rangeEnd, target, value: reader.int64() };
  return { result, key, rangeEnd, target, value: reader.integer() };
}

/** Calls a key-value state machine with requests instead of bytes. */

import type { StateMachine } from '../../../runtime/raft/state-machine.ts';
import { byteString } from '../../../runtime/store/byte-string.ts';
import { encodeRequest } from '../../../runtime/store/request-encoding.ts';
import type {
  Comparison,
  DeleteRangeRequest,
  KvRequest,
  Operation,
  PutRequest,
  RangeRequest,
  TxnRequest,
} from '../../../runtime/store/requests.ts';
import { decodeResult } from '../../../runtime/store/result-encoding.ts';
import type { KvResult } from '../../../runtime/store/results.ts';

const nothing = byteString(new Uint8Array(0));

/** The bytes of a string, each unit one byte. */
export const key = (text: string) => byteString(Buffer.from(text, 'latin1'));

export function put(name: string, value = '', more: Partial<PutRequest> = {}): PutRequest {
  const plain = { lease: 0n, prevKv: false, ignoreValue: false, ignoreLease: false };
  return { kind: 'put', key: key(name), value: new TextEncoder().encode(value), ...plain, ...more };
}

export function range(name: string, more: Partial<RangeRequest> = {}): RangeRequest {
  const bounds = { minModRevision: 0, maxModRevision: 0, minCreateRevision: 0, maxCreateRevision: 0 };
  const switches = { serializable: false, keysOnly: false, countOnly: false };
  const order = { sortOrder: 'none', sortTarget: 'key' } as const;
  return {
    kind: 'range',
    key: key(name),
    rangeEnd: nothing,
    limit: 0,
    revision: 0,
    ...bounds,
    ...switches,
    ...order,
    ...more,
  };
}

export function del(name: string, more: Partial<DeleteRangeRequest> = {}): DeleteRangeRequest {
  return { kind: 'deleteRange', key: key(name), rangeEnd: nothing, prevKv: false, ...more };
}

export function txn(
  comparisons: readonly Comparison[],
  success: readonly Operation[],
  failure: readonly Operation[] = [],
): TxnRequest {
  return { kind: 'txn', comparisons, success, failure };
}

export const compact = (revision: number) => ({ kind: 'compact', revision }) as const;

export const grant = (id: bigint, ttl = 10) => ({ kind: 'grantLease', id, ttl }) as const;

export const revoke = (id: bigint, expiryToken = 0) => ({ kind: 'revokeLease', id, expiryToken }) as const;

export const leaseOf = (id: bigint) => ({ kind: 'lease', id, withKeys: true, from: nothing }) as const;

const queries: readonly string[] = [
  'range',
  'members',
  'hash',
  'size',
  'alarms',
  'defragment',
  'lease',
  'leases',
];

/** The answer with values as texts, without empty fields and zeros. */
export function ask(machine: StateMachine, request: KvRequest): unknown {
  return legible(answerTo(machine, request));
}

export function answerTo(machine: StateMachine, request: KvRequest): KvResult | undefined {
  return decodeResult(answerBytes(machine, request));
}

/** Runs queries, and applies all other requests. */
export function answerBytes(machine: StateMachine, request: KvRequest): Uint8Array {
  const bytes = encodeRequest(request);
  return queries.includes(request.kind) ? machine.query(bytes) : machine.apply(bytes);
}

/** The keys in the response to a range, in order. */
export function keysOf(machine: StateMachine, request: RangeRequest): string[] {
  const answer = decodeResult(machine.query(encodeRequest(request)));
  if (answer?.kind !== 'range') throw new Error(`The range was answered by ${answer?.kind}.`);
  return answer.kvs.map((pair) => pair.key);
}

/** Converts values to texts and refusals to their names, and omits undefined fields. */
export function legible(answer: KvResult | undefined): unknown {
  if (answer?.kind === 'refused') return answer.refusal;
  const text = JSON.stringify(answer, (_, field) => {
    if (typeof field === 'bigint') return Number(field);
    return field instanceof Uint8Array ? new TextDecoder().decode(field) : field;
  });
  return JSON.parse(text);
}

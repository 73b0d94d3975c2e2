/** A simple model of the store, to compare with: a sorted list of pairs for each revision. */

import type { ByteString } from '../../../../runtime/store/byte-string.ts';
import type {
  Comparison,
  DeleteRangeRequest,
  KeyRange,
  KvRequest,
  Operation,
  PutRequest,
  RangeRequest,
  TxnRequest,
} from '../../../../runtime/store/requests.ts';
import type { KeyValue, KvResult, OperationResult, Rejection } from '../../../../runtime/store/results.ts';

type Pairs = readonly KeyValue[];
class Refused {
  readonly refusal: Rejection;
  constructor(refusal: Rejection) {
    this.refusal = refusal;
  }
}

/** A put, or a deletion if it has no pair. */
export interface Change {
  readonly revision: number;
  readonly key: ByteString;
  readonly pair?: KeyValue;
}

export class NaiveStore {
  /** All changes, in the order of their operations. */
  readonly changes: Change[] = [];
  /** The TTL of each lease. */
  readonly leases = new Map<bigint, number>();
  compactRevision = -1;
  /** The pairs at each revision. Existing states never change. */
  #states: Pairs[] = [[], []];
  #expiryToken = 0;

  /** Executes a request completely, or not at all: every check precedes the first change. */
  execute(request: KvRequest): KvResult {
    try {
      return this.#execute(request);
    } catch (thrown) {
      if (!(thrown instanceof Refused)) throw thrown;
      return { kind: 'refused', refusal: thrown.refusal };
    }
  }

  get revision(): number {
    return this.#states.length - 1;
  }

  pairAt(key: ByteString, revision = this.revision): KeyValue | undefined {
    return this.#states[revision]?.find((pair) => pair.key === key);
  }

  addRevisions(count: number): void {
    this.#states.push(...new Array<Pairs>(count).fill(this.#now));
  }

  #execute(request: KvRequest): KvResult {
    if (request.kind === 'compact') {
      if (request.revision <= this.compactRevision) throw new Refused('compacted');
      if (request.revision > this.revision) throw new Refused('futureRevision');
      this.compactRevision = request.revision;
      return { kind: 'done', revision: this.revision };
    }
    const aboutLease = this.#lease(request);
    if (aboutLease !== undefined) return aboutLease;
    const base = this.revision;
    this.#check(request as Operation, this.#now);
    return this.#operation(request as Operation, base, this.#now);
  }

  /** Undefined if the request is not about leases. */
  #lease(request: KvRequest): KvResult | undefined {
    const { revision } = this;
    const next = '' as ByteString;
    switch (request.kind) {
      case 'grantLease':
        if (this.leases.has(request.id)) throw new Refused('leaseExists');
        this.leases.set(request.id, request.ttl);
        return { kind: 'done', revision };
      case 'revokeLease': {
        if (![0, this.#expiryToken].includes(request.expiryToken)) throw new Refused('outdatedToken');
        if (!this.leases.delete(request.id)) throw new Refused('leaseNotFound');
        this.#delete(({ lease }) => lease === request.id, revision + 1);
        return { kind: 'done', revision: this.revision };
      }
      case 'takeExpiryToken':
        this.#expiryToken += 1;
        return { kind: 'expiryToken', revision, token: this.#expiryToken };
      case 'lease': {
        const attached = this.#now.filter(({ key, lease }) => lease === request.id && key >= request.from);
        const keys = attached.map(({ key }) => key);
        return { kind: 'lease', revision, ttl: this.leases.get(request.id) ?? 0, keys, next };
      }
      case 'leases':
        return { kind: 'leases', revision, ids: [...this.leases.keys()].sort(asUnsigned), next };
      default:
        return undefined;
    }
  }

  get #now(): Pairs {
    return this.#states[this.revision] as Pairs;
  }

  /**
   * Rejects requests that are not possible in the current state. Within a transaction, this includes a
   * negative revision, and puts are checked first.
   */
  #check(request: Operation, atFirst: Pairs): void {
    const inTxn = request.kind === 'txn';
    const operations = inTxn ? chosenOperations(request, atFirst) : [request];
    for (const operation of operations)
      if (operation.kind === 'put') this.#checkPut(operation, atFirst, inTxn);
    for (const operation of operations) if (operation.kind === 'range') this.#checkRange(operation, inTxn);
  }

  #checkPut({ key, ignoreValue, ignoreLease, lease }: PutRequest, atFirst: Pairs, inTxn: boolean): void {
    const lacksKey = (ignoreValue || ignoreLease) && !atFirst.some((pair) => pair.key === key);
    const lacksLease = lease !== 0n && !this.leases.has(lease);
    if (lacksKey && (inTxn || !lacksLease)) throw new Refused('keyNotFound');
    if (lacksLease) throw new Refused('leaseNotFound');
  }

  #checkRange({ revision }: RangeRequest, inTxn: boolean): void {
    if (revision > this.revision) throw new Refused('futureRevision');
    if ((inTxn ? revision !== 0 : revision > 0) && revision < this.compactRevision)
      throw new Refused('compacted');
  }

  #operation(request: Operation, base: number, atFirst: Pairs): OperationResult {
    if (request.kind === 'put') return this.#put(request, base);
    if (request.kind === 'deleteRange') return this.#deleteRange(request, base);
    if (request.kind === 'range') return this.#range(request);
    const side = sideOf(request, atFirst);
    const answers = side.map((operation) => this.#operation(operation, base, atFirst));
    const succeeded = side === request.success;
    return { kind: 'txn', revision: this.revision, succeeded, answers };
  }

  #put(request: PutRequest, base: number): OperationResult {
    const now = this.#now;
    const old = now.find((pair) => pair.key === request.key);
    const revision = base + 1;
    const value = request.ignoreValue && old !== undefined ? old.value : request.value.slice();
    const createRevision = old?.createRevision ?? revision;
    const version = (old?.version ?? 0) + 1;
    const lease = request.ignoreLease && old !== undefined ? old.lease : request.lease;
    const pair = { key: request.key, value, createRevision, modRevision: revision, version, lease };
    this.changes.push({ revision, key: request.key, pair });
    const others = now.filter((other) => other !== old);
    this.#states[revision] = [...others, pair].sort((left, right) => (left.key < right.key ? -1 : 1));
    return { kind: 'put', revision, prevKv: request.prevKv ? old : undefined };
  }

  #deleteRange(request: DeleteRangeRequest, base: number): OperationResult {
    const found = this.#delete((pair) => means(request, pair), base + 1);
    const prevKvs = request.prevKv ? found : [];
    return { kind: 'deleteRange', revision: this.revision, deleted: found.length, prevKvs };
  }

  #delete(isDeleted: (pair: KeyValue) => boolean, revision: number): KeyValue[] {
    const found = this.#now.filter(isDeleted);
    for (const { key } of found) this.changes.push({ revision, key });
    if (found.length > 0) this.#states[revision] = this.#now.filter((pair) => !isDeleted(pair));
    return found;
  }

  #range(request: RangeRequest): OperationResult {
    const { revision } = this;
    const at = request.revision <= 0 ? revision : request.revision;
    const found = (this.#states[at] as Pairs).filter((pair) => means(request, pair));
    const count = found.length;
    if (request.countOnly) return { kind: 'range', revision, kvs: [], more: false, count };
    const within = arranged(request, found);
    const more = request.limit > 0 && within.length > request.limit;
    const page = more ? within.slice(0, request.limit) : within;
    const kvs = request.keysOnly ? page.map((pair) => ({ ...pair, value: nothing.value })) : page;
    return { kind: 'range', revision, kvs, more, count };
  }
}

/** Filters and sorts pairs that are in key order. Ties stay in that order. */
function arranged(request: RangeRequest, pairs: KeyValue[]): KeyValue[] {
  const { minModRevision, maxModRevision, minCreateRevision, maxCreateRevision, limit } = request;
  const hasBounds = minModRevision || maxModRevision || minCreateRevision || maxCreateRevision;
  // Without an order or a bound, etcd reads only one pair beyond the limit, and sorts those.
  const isCut = request.sortOrder === 'none' && !hasBounds && limit > 0;
  const sign = request.sortOrder === 'descend' ? -1 : 1;
  const rankOf = (pair: KeyValue) =>
    request.sortTarget === 'key' ? pair.key : targetsOf(pair)[request.sortTarget];
  return (isCut ? pairs.slice(0, limit + 1) : pairs)
    .filter(({ modRevision: mod }) => mod >= minModRevision && mod <= (maxModRevision || mod))
    .filter(
      ({ createRevision: create }) => create >= minCreateRevision && create <= (maxCreateRevision || create),
    )
    .sort((one, other) => sign * (Number(rankOf(one) > rankOf(other)) - Number(rankOf(one) < rankOf(other))));
}

/** The operations that will be executed, also those of nested transactions. */
function chosenOperations(request: TxnRequest, atFirst: Pairs): readonly Operation[] {
  return sideOf(request, atFirst).flatMap((operation) =>
    operation.kind === 'txn' ? chosenOperations(operation, atFirst) : [operation],
  );
}

function sideOf({ comparisons, success, failure }: TxnRequest, atFirst: Pairs): readonly Operation[] {
  return comparisons.every((comparison) => holds(comparison, atFirst)) ? success : failure;
}

const asUnsigned = (one: bigint, other: bigint) =>
  Number(BigInt.asUintN(64, one) - BigInt.asUintN(64, other));

const nothing = { modRevision: 0, createRevision: 0, version: 0, lease: 0n, value: new Uint8Array(0) };

/** What ranges sort by, and transactions compare. */
const targetsOf = (pair: Omit<KeyValue, 'key'>) => ({
  create: pair.createRevision,
  mod: pair.modRevision,
  version: pair.version,
  lease: Number(pair.lease),
  value: Buffer.from(pair.value).toString('latin1'),
});

function holds(comparison: Comparison, pairs: Pairs): boolean {
  const found: Omit<KeyValue, 'key'>[] = pairs.filter((pair) => means(comparison, pair));
  if (found.length === 0 && comparison.target === 'value') return false;
  return (found.length === 0 ? [nothing] : found).every((pair) => {
    const actual = targetsOf(pair)[comparison.target];
    const wanted =
      comparison.target === 'value'
        ? Buffer.from(comparison.value).toString('latin1')
        : Number(comparison.value);
    if (comparison.result === 'equal') return actual === wanted;
    if (comparison.result === 'notEqual') return actual !== wanted;
    return comparison.result === 'greater' ? actual > wanted : actual < wanted;
  });
}

export function means({ key, rangeEnd }: KeyRange, pair: { key: ByteString }): boolean {
  if (!rangeEnd) return pair.key === key;
  return pair.key >= key && (rangeEnd === '\0' || pair.key < rangeEnd);
}

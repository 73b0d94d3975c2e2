/** A simple model of the store, to compare with: a sorted list of pairs for each revision. */

import type { ByteString } from '../../../runtime/store/byte-string.ts';
import type {
  Comparison,
  DeleteRangeRequest,
  KeyRange,
  KvRequest,
  Operation,
  PutRequest,
  RangeRequest,
  TxnRequest,
} from '../../../runtime/store/requests.ts';
import type { KeyValue, KvResult, OperationResult, Rejection } from '../../../runtime/store/results.ts';

type Pairs = readonly KeyValue[];
class Refused {
  readonly refusal: Rejection;
  constructor(refusal: Rejection) {
    this.refusal = refusal;
  }
}

export class NaiveStore {
  /** The pairs at each revision. Existing states never change. */
  #states: Pairs[] = [[], []];
  #compacted = -1;
  readonly #leases = new Map<bigint, number>();
  #expiryToken = 0;

  /** Executes a request completely, or not at all. */
  execute(request: KvRequest): KvResult {
    const before = [...this.#states];
    try {
      return this.#execute(request);
    } catch (thrown) {
      if (!(thrown instanceof Refused)) throw thrown;
      this.#states = before;
      return { kind: 'refused', refusal: thrown.refusal };
    }
  }

  get revision(): number {
    return this.#states.length - 1;
  }

  /** The keys and all readable versions, as one string. */
  visibleHistory(revision: number): string {
    const from = Math.max(1, this.#compacted);
    return JSON.stringify(this.#states.slice(from, revision + 1), (_, field) =>
      typeof field === 'bigint' ? String(field) : field,
    );
  }

  #execute(request: KvRequest): KvResult {
    if (request.kind === 'compact') {
      if (request.revision <= this.#compacted) throw new Refused('compacted');
      if (request.revision > this.revision) throw new Refused('futureRevision');
      this.#compacted = request.revision;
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
        if (this.#leases.has(request.id)) throw new Refused('leaseExists');
        this.#leases.set(request.id, request.ttl);
        return { kind: 'done', revision };
      case 'revokeLease': {
        if (![0, this.#expiryToken].includes(request.expiryToken)) throw new Refused('outdatedToken');
        if (!this.#leases.delete(request.id)) throw new Refused('leaseNotFound');
        const kept = this.#now.filter(({ lease }) => lease !== request.id);
        if (kept.length < this.#now.length) this.#states.push(kept);
        return { kind: 'done', revision: this.revision };
      }
      case 'takeExpiryToken':
        this.#expiryToken += 1;
        return { kind: 'expiryToken', revision, token: this.#expiryToken };
      case 'lease': {
        const keys = this.#now.filter(({ lease }) => lease === request.id).map(({ key }) => key);
        return { kind: 'lease', revision, ttl: this.#leases.get(request.id) ?? 0, keys, next };
      }
      case 'leases':
        return { kind: 'leases', revision, ids: [1n, -1n].filter((id) => this.#leases.has(id)), next };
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
    const lacksLease = lease !== 0n && !this.#leases.has(lease);
    if (lacksKey && (inTxn || !lacksLease)) throw new Refused('keyNotFound');
    if (lacksLease) throw new Refused('leaseNotFound');
  }

  #checkRange({ revision }: RangeRequest, inTxn: boolean): void {
    if (revision > this.revision) throw new Refused('futureRevision');
    if ((inTxn ? revision !== 0 : revision > 0) && revision < this.#compacted) throw new Refused('compacted');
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
    const others = now.filter((other) => other !== old);
    this.#states[revision] = [...others, pair].sort((left, right) => (left.key < right.key ? -1 : 1));
    return { kind: 'put', revision, prevKv: request.prevKv ? old : undefined };
  }

  #deleteRange(request: DeleteRangeRequest, base: number): OperationResult {
    const now = this.#now;
    const found = now.filter((pair) => means(request, pair));
    if (found.length > 0) this.#states[base + 1] = now.filter((pair) => !means(request, pair));
    const prevKvs = request.prevKv ? found : [];
    return { kind: 'deleteRange', revision: this.revision, deleted: found.length, prevKvs };
  }

  #range(request: RangeRequest): OperationResult {
    const { revision } = this;
    const at = request.revision <= 0 ? revision : request.revision;
    const found = (this.#states[at] as Pairs).filter((pair) => means(request, pair));
    const count = found.length;
    if (request.countOnly) return { kind: 'range', revision, kvs: [], more: false, count };
    const within = found.filter(({ modRevision }) => modRevision >= request.minModRevision);
    const sign = request.sortOrder === 'descend' ? -1 : 1;
    if (request.sortTarget === 'mod' && request.sortOrder !== 'none') {
      within.sort((left, right) => sign * (left.modRevision - right.modRevision));
    } else if (sign < 0) {
      within.reverse();
    }
    const more = request.limit > 0 && within.length > request.limit;
    const kvs = more ? within.slice(0, request.limit) : within;
    return { kind: 'range', revision, kvs, more, count };
  }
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

const nothing = { modRevision: 0, createRevision: 0, version: 0, lease: 0n, value: new Uint8Array(0) };

function holds(comparison: Comparison, pairs: Pairs): boolean {
  const found: Omit<KeyValue, 'key'>[] = pairs.filter((pair) => means(comparison, pair));
  if (found.length === 0 && comparison.target === 'value') return false;
  return (found.length === 0 ? [nothing] : found).every((pair) => {
    const { create, mod, version, lease, value } = {
      create: pair.createRevision,
      mod: pair.modRevision,
      version: pair.version,
      lease: Number(pair.lease),
      value: Buffer.from(pair.value).toString('latin1'),
    };
    const actual = { create, mod, version, lease, value }[comparison.target];
    const wanted =
      comparison.target === 'value'
        ? Buffer.from(comparison.value).toString('latin1')
        : Number(comparison.value);
    if (comparison.result === 'equal') return actual === wanted;
    if (comparison.result === 'notEqual') return actual !== wanted;
    return comparison.result === 'greater' ? actual > wanted : actual < wanted;
  });
}

function means({ key, rangeEnd }: Partial<KeyRange> & { key: string }, pair: KeyValue): boolean {
  if (!rangeEnd) return pair.key === key;
  return pair.key >= key && (rangeEnd === '\0' || pair.key < rangeEnd);
}

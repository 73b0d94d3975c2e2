/** Executes requests on the store. */

import type { AuthState } from './auth/auth-state.ts';
import { type ByteString, compareBytes } from './byte-string.ts';
import type { KeyValueStore } from './key-value-store.ts';
import { executeLeaseRequest } from './lease-execution.ts';
import type { Announced, MachineState } from './machine-state.ts';
import { arrangeRange, endOf, fetchLimit } from './range-arrangement.ts';
import { checkRequest, takesSpace } from './request-checks.ts';
import type {
  AlarmRequest,
  AuthRequest,
  CompactRequest,
  Comparison,
  DeleteRangeRequest,
  HashRequest,
  KeyRange,
  KvRequest,
  Operation,
  PutRequest,
  RangeRequest,
  TxnRequest,
} from './requests.ts';
import type {
  AnnouncedMember,
  KeyValue,
  KvResult,
  OperationResult,
  Rejection,
  TxnResult,
  VersionFields,
} from './results.ts';
import type { ReadView } from './store-holds.ts';

/** Executes one request atomically. Hash requests are handled by `store-hash.ts`. */
export function execute(
  { store, announced, alarms, auth }: MachineState,
  request: Exclude<KvRequest, HashRequest>,
  maxOperations: number,
): KvResult {
  const refusal = checkRequest(request, maxOperations) ?? checkSpace(request, alarms);
  if (refusal !== undefined) return { kind: 'refused', refusal };
  switch (request.kind) {
    case 'put':
      store.begin();
      return executePut(store, request);
    case 'deleteRange':
      store.begin();
      return store.deleteRange(request);
    case 'range':
      return readRange(store, request);
    case 'txn':
      store.begin();
      return executeTxn(store, request);
    case 'compact':
      return compact(store, request);
    case 'size':
      return store.size();
    case 'defragment':
      store.defragment();
      return store.size();
    case 'alarm':
      return changeAlarm(store, alarms, request);
    case 'alarms':
      return { kind: 'alarms', revision: store.readView.revision, members: sorted(alarms) };
    case 'announce':
      announced.set(request.member, { name: request.name, clientUrls: request.clientUrls });
      return { kind: 'done', revision: store.revision };
    case 'auth':
      return changeAuth(store, auth, request);
    case 'members':
      return { kind: 'members', revision: store.readView.revision, members: membersOf(announced) };
    case 'call':
      return { kind: 'refused', refusal: 'malformed' };
    default:
      return executeLeaseRequest(store, request);
  }
}

function executePut(store: KeyValueStore, request: PutRequest): KvResult {
  const refusal = checkPutRequest(store, request);
  return refusal === undefined ? store.put(request) : { kind: 'refused', refusal };
}

function changeAuth(store: KeyValueStore, auth: AuthState, { change }: AuthRequest): KvResult {
  const refusal = auth.change(change);
  if (refusal !== undefined) return { kind: 'refused', refusal };
  return { kind: 'done', revision: store.revision };
}

function compact(store: KeyValueStore, { revision }: CompactRequest): KvResult {
  if (revision <= store.compactRevision) return { kind: 'refused', refusal: 'compacted' };
  if (revision > store.revision) return { kind: 'refused', refusal: 'futureRevision' };
  store.compact(revision);
  return { kind: 'done', revision: store.revision };
}

/**
 * While an alarm is active, every server rejects puts. Deletions and compactions are allowed, because they
 * free space.
 */
export function checkSpace(request: KvRequest, alarms: MachineState['alarms']): Rejection | undefined {
  return alarms.size > 0 && takesSpace(request) ? 'noSpace' : undefined;
}

function changeAlarm(store: KeyValueStore, alarms: Set<bigint>, request: AlarmRequest): KvResult {
  const { action, member } = request;
  const isAffected = action === 'activate' || alarms.has(member);
  if (action === 'activate') alarms.add(member);
  else alarms.delete(member);
  return { kind: 'alarms', revision: store.revision, members: isAffected ? [member] : [] };
}

function sorted(alarms: ReadonlySet<bigint>): bigint[] {
  return [...alarms].sort((one, other) => (one < other ? -1 : 1));
}

function membersOf(announced: Announced): AnnouncedMember[] {
  const members = [...announced].map(([member, announcement]) => ({ member, ...announcement }));
  return members.sort((left, right) => (left.member < right.member ? -1 : 1));
}

/** Reads small ranges synchronously. `sliced-range.ts` reads large ones. */
function readRange(store: KeyValueStore, request: RangeRequest): KvResult {
  const { revision } = store;
  const at = request.revision <= 0 ? revision : request.revision;
  if (at > revision) return { kind: 'refused', refusal: 'futureRevision' };
  if (at < store.compactRevision) return { kind: 'refused', refusal: 'compacted' };
  if (at < revision) return readPast(store, request, at);

  const count = store.count(request);
  if (request.countOnly) return { kind: 'range', revision, kvs: [], more: false, count };
  const found = store.pairs(store.narrowed(request), fetchLimit(request), needsValues(request));
  return { kind: 'range', revision, count, ...arrangeRange(request, found) };
}

function readPast(store: KeyValueStore, request: RangeRequest, at: number): KvResult {
  const { revision } = store;
  const found: KeyValue[] = [];
  let count = 0;
  const limit = request.countOnly ? 0 : fetchLimit(request);
  for (const key of keysWithVersions(store, request)) {
    const version = store.versionAt(key, at);
    if (version === undefined) continue;
    if (count < limit) found.push(store.pair(key, version, needsValues(request)));
    count += 1;
  }
  if (request.countOnly) return { kind: 'range', revision, kvs: [], more: false, count };
  return { kind: 'range', revision, count, ...arrangeRange(request, found) };
}

function needsValues({ keysOnly, sortTarget }: RangeRequest): boolean {
  return !keysOnly || sortTarget === 'value';
}

function keysWithVersions(store: KeyValueStore, { key, rangeEnd }: KeyRange): readonly ByteString[] {
  return rangeEnd === '' ? [key] : store.keysFrom(key, endOf(rangeEnd));
}

/** A transaction whose comparisons, including nested ones, have been evaluated. */
export interface DecidedTxn {
  readonly kind: 'decided';
  readonly succeeded: boolean;
  readonly steps: readonly Step[];
}

export type Step = RangeRequest | PutRequest | DeleteRangeRequest | DecidedTxn;

/**
 * Executes transactions as etcd does (`server/etcdserver/txn/txn.go`): first evaluates all comparisons and
 * validates all operations, and then executes the operations, which can no longer fail.
 */
function executeTxn(store: KeyValueStore, request: TxnRequest): KvResult {
  const decided = decide(store, request);
  const refusal = checkSteps(store, decided);
  if (refusal !== undefined) return { kind: 'refused', refusal };
  return executeDecided(store, decided);
}

/**
 * Validates a single put against the current store. As in etcd, a missing lease takes precedence here,
 * whereas in a transaction a missing key does.
 */
function checkPutRequest(store: KeyValueStore, put: PutRequest): Rejection | undefined {
  return checkPutLease(store, put) ?? checkPutKey(store, put);
}

function checkPutKey(store: KeyValueStore, { key, ignoreValue, ignoreLease }: PutRequest) {
  return (ignoreValue || ignoreLease) && !store.exists(key) ? 'keyNotFound' : undefined;
}

function checkPutLease({ leases }: KeyValueStore, { lease }: PutRequest) {
  return lease === 0n || leases.get(lease) !== undefined ? undefined : 'leaseNotFound';
}

function decide(store: KeyValueStore, { comparisons, success, failure }: TxnRequest): DecidedTxn {
  const succeeded = comparisons.every((comparison) => holds(store, comparison));
  const stepOf = (operation: Operation): Step =>
    operation.kind === 'txn' ? decide(store, operation) : operation;
  return { kind: 'decided', succeeded, steps: (succeeded ? success : failure).map(stepOf) };
}

function holds(store: KeyValueStore, comparison: Comparison): boolean {
  const pairs = store.pairs(comparison);
  if (pairs.length > 0) return pairs.every((pair) => comparisonHolds(comparison, pair, pair.value));
  return holdsForMissingKey(comparison);
}

/** Evaluates a comparison on a missing key: its numbers count as 0, and a value comparison never holds. */
export function holdsForMissingKey(comparison: Comparison): boolean {
  if (comparison.target === 'value') return false;
  const { value } = comparison;
  return matchesResult(comparison, value > 0 ? -1 : value < 0 ? 1 : 0);
}

/** Whether the comparison holds for this version. */
export function comparisonHolds(comparison: Comparison, version: VersionFields, value: Uint8Array): boolean {
  return matchesResult(comparison, compareTarget(comparison, version, value));
}

/** Compares the property of the version with the value: negative, zero or positive. */
function compareTarget(comparison: Comparison, pair: VersionFields, value: Uint8Array): number {
  switch (comparison.target) {
    case 'value':
      return compareBytes(value, comparison.value);
    case 'lease':
      return pair.lease < comparison.value ? -1 : pair.lease > comparison.value ? 1 : 0;
    case 'version':
      return pair.version - comparison.value;
    case 'create':
      return pair.createRevision - comparison.value;
    case 'mod':
      return pair.modRevision - comparison.value;
  }
}

function matchesResult({ result }: Comparison, order: number): boolean {
  if (result === 'equal') return order === 0;
  if (result === 'notEqual') return order !== 0;
  return result === 'greater' ? order > 0 : order < 0;
}

/**
 * Returns the reason to reject the transaction, if any. As in etcd, all puts are checked before all ranges.
 * `now` gives the readable revisions.
 */
export function checkSteps(
  store: KeyValueStore,
  decided: DecidedTxn,
  now: ReadView = store,
): Rejection | undefined {
  const checkPut = (step: Step) =>
    step.kind === 'put' ? (checkPutKey(store, step) ?? checkPutLease(store, step)) : undefined;
  const checkRange = (step: Step) => (step.kind === 'range' ? checkRangeInTxn(step, now) : undefined);
  return firstRejection(decided, checkPut) ?? firstRejection(decided, checkRange);
}

function firstRejection(
  { steps }: DecidedTxn,
  check: (step: Step) => Rejection | undefined,
): Rejection | undefined {
  for (const step of steps) {
    const rejection = step.kind === 'decided' ? firstRejection(step, check) : check(step);
    if (rejection !== undefined) return rejection;
  }
  return undefined;
}

/** Unlike a range on its own, one in a transaction does not treat a negative revision as the current one. */
function checkRangeInTxn({ revision }: RangeRequest, now: ReadView): Rejection | undefined {
  if (revision === 0) return undefined;
  if (revision > now.revision) return 'futureRevision';
  return revision < now.compactRevision ? 'compacted' : undefined;
}

/** Each operation sees the changes of earlier ones. */
function executeDecided(store: KeyValueStore, { succeeded, steps }: DecidedTxn): TxnResult {
  const answers = steps.map((step): OperationResult => {
    if (step.kind === 'decided') return executeDecided(store, step);
    if (step.kind === 'put') return store.put(step);
    if (step.kind === 'deleteRange') return store.deleteRange(step);
    return readRange(store, step) as OperationResult;
  });
  return { kind: 'txn', revision: store.revision, succeeded, answers };
}

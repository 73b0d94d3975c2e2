/** Executes requests on the store. */

import type { AuthState } from './auth/auth-state.ts';
import type { KeyValueStore } from './key-value-store.ts';
import { executeLeaseRequest } from './lease-execution.ts';
import type { Announced, MachineState } from './machine-state.ts';
import { readRange } from './range-reading.ts';
import { checkRequest, takesSpace } from './request-checks.ts';
import type {
  AlarmRequest,
  AuthRequest,
  CompactRequest,
  HashRequest,
  KvRequest,
  PutRequest,
} from './requests.ts';
import type { AnnouncedMember, KvResult, Rejection } from './results.ts';
import { checkPutRequest, executeTxn } from './txn-execution.ts';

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

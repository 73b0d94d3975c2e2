/** The calls of one admitted client. The member keeps nothing else for it, so any member can take over. */

import { NoLeaderError, QueueFullError, type RaftError, RequestTimeoutError } from '../../base/errors.ts';
import { invalidArgument } from '../../base/option-checks.ts';
import { Abort } from '../../calls/abort.ts';
import { isLockKey } from '../../calls/locks/lock-commands.ts';
import type { RaftNode } from '../../member/raft-node.ts';
import { readBatch } from '../../member/range-follower.ts';
import { checkSharedRequest } from '../../member/untrusted-requests.ts';
import type { Clock } from '../../raft/clock/clock.ts';
import { checkLimits, defaultRequestLimits, type RequestLimits } from '../../raft/requests/request-limits.ts';
import { byteString } from '../../store/byte-string.ts';
import { decodeQuery } from '../../store/request-encoding.ts';
import { encodeResult } from '../../store/result-encoding.ts';
import type { Watcher } from '../../store/watch/watchers.ts';
import { toJson } from '../base/json.ts';
import { failureToSend } from '../base/sent-errors.ts';
import { type Frame, type FrameStream, NO_CALL, SHARED_STORE } from '../clients/protocol.ts';
import { LockRequestLimit, tooManyLockRequests } from './lock-request-limit.ts';
import type { TableRelay } from './table-relay.ts';

export interface ClientLimits extends Omit<RequestLimits, 'requestTimeoutMs'> {
  /** The maximum number of locks that the client holds or awaits. */
  readonly maxLockRequests: number;
  /** The maximum number of open watches. */
  readonly maxWatches: number;
}

/** Half of what a member accepts, so that one client cannot take all of it. */
export const defaultClientLimits: ClientLimits = {
  maxOpenRequests: defaultRequestLimits.maxOpenRequests / 2,
  maxOpenBytes: defaultRequestLimits.maxOpenBytes / 2,
  maxRequestBytes: defaultRequestLimits.maxRequestBytes,
  maxLockRequests: 16_384,
  maxWatches: 1024,
};

export interface ClientCallsDependencies {
  readonly clock: Clock;
  readonly node: RaftNode;
  readonly tables: TableRelay | null;
  readonly limits: ClientLimits;
  /** The client's owner tag. */
  readonly owner: string;
  /** Shared by all clients of the port. */
  readonly totals: { calls: number; failedCalls: number };
}

/**
 * A small query can have a large response. So only this many run at a time, and none starts while the client
 * has this many bytes of responses to read. Nothing more is read from it then either.
 */
const MAX_RUNNING_READS = 64;
const MAX_UNSENT_BYTES = 8 * 1024 * 1024;
/** The two keys of a range with the longest names fit. */
const MAX_WAIT_BYTES = 8192;

/**
 * Calls that wait have limits of their own. If they counted as requests, they could crowd out the renewals of
 * the client's locks.
 */
type Budget = 'request' | 'turn' | 'changes';

interface OpenCall {
  readonly budget: Budget;
  readonly bytes: number;
  /** Ends the wait. Undefined for a request, which counts against the limits until it has completed. */
  cancel?: () => void;
  /** Lets the node drop a request that it has not yet proposed or run. */
  readonly abort: Abort;
}

export class ClientCalls {
  readonly #stream: FrameStream;
  readonly #dependencies: ClientCallsDependencies;
  readonly #lockRequests: LockRequestLimit;
  readonly #open = new Map<number, OpenCall>();
  readonly #counts: Record<Budget, number> = { request: 0, turn: 0, changes: 0 };
  #requestBytes = 0;
  /** A FIFO queue. */
  readonly #waitingReads = new Set<() => Promise<void> | void>();
  #runningReads = 0;
  /** The latest query that has found no leader or has timed out. */
  #outage: { shard: number; error: RaftError } | undefined;
  #isBackedUp = false;

  constructor(stream: FrameStream, dependencies: ClientCallsDependencies) {
    const { clock, node, limits } = dependencies;
    this.#stream = stream;
    this.#dependencies = dependencies;
    this.#lockRequests = new LockRequestLimit(node.sharedStore, clock, limits.maxLockRequests);
  }

  get count(): number {
    return this.#open.size;
  }

  /** Returns false if the frame violates the protocol. Never throws. */
  receive(frame: Frame): boolean {
    const { kind, id, payload } = frame;
    if (kind === 'cancel') {
      const cancelled = this.#open.get(id);
      cancelled?.abort.abort();
      if (cancelled?.cancel !== undefined) this.#end(id);
      return true;
    }
    const isWait = kind === 'turn' || kind === 'changes';
    const isCall = isWait || kind === 'command' || kind === 'query' || kind === 'table';
    if (!isCall || id === NO_CALL || this.#open.has(id)) return false;
    this.#dependencies.totals.calls += 1;
    const call: OpenCall = {
      budget: isWait ? kind : 'request',
      bytes: isWait ? 0 : payload.length,
      abort: new Abort(),
    };
    const rejection = this.#checkLimits(call.budget, frame);
    this.#open.set(id, call);
    this.#counts[call.budget] += 1;
    this.#requestBytes += call.bytes;
    if (rejection !== null) this.#fail(id, rejection);
    else if (kind === 'turn') this.#waitForTurn(id, call, payload);
    else if (kind === 'changes') this.#waitForChanges(id, call, payload);
    else if (kind === 'command') void this.#execute(frame);
    else this.#queueQuery(frame);
    return true;
  }

  /** Call when the number of unsent bytes has changed. */
  onUnsent(): void {
    const isBackedUp = this.#stream.unsentBytes > MAX_UNSENT_BYTES;
    if (isBackedUp === this.#isBackedUp) return;
    this.#isBackedUp = isBackedUp;
    this.#stream.setPaused(isBackedUp);
    this.#startReads();
  }

  /** Locks are not released: their holder may be alive, and continue through another member. */
  close(): void {
    this.#waitingReads.clear();
    for (const id of this.#open.keys()) this.#end(id);
  }

  #checkLimits(budget: Budget, { kind, payload }: Frame): RaftError | null {
    const { limits } = this.#dependencies;
    const count = this.#counts[budget];
    if (budget === 'request') {
      const request = { kind: kind === 'command' ? kind : 'query', payload } as const;
      return checkLimits(request, limits, { requestCount: count, byteCount: this.#requestBytes });
    }
    if (payload.length > MAX_WAIT_BYTES) return invalidCall(kind);
    if (budget === 'turn') return count < limits.maxLockRequests ? null : tooManyLockRequests(count);
    if (count < limits.maxWatches) return null;
    return new QueueFullError(
      `Cannot start another watch: this client has ${count}, which is the limit. End one, or raise ` +
        'clients.limitsPerClient.maxWatches on the members.',
    );
  }

  async #execute(frame: Frame): Promise<void> {
    const abort = this.#open.get(frame.id)?.abort;
    try {
      this.#respond(frame.id, await this.#relay(frame));
      if (this.#outage?.shard === frame.shard) this.#outage = undefined;
    } catch (error) {
      const isOutage = error instanceof RequestTimeoutError || error instanceof NoLeaderError;
      // A cancelled query of the shared store ends with a RequestTimeoutError too. That of a table goes on.
      const isCancelled = frame.shard === SHARED_STORE && abort?.aborted !== false;
      if (isOutage && frame.kind === 'query' && !isCancelled) this.#outage = { shard: frame.shard, error };
      this.#fail(frame.id, error);
    }
  }

  #relay({ kind, id, shard, payload }: Frame): Promise<Uint8Array> {
    const { node, tables, owner } = this.#dependencies;
    const storeKind = kind === 'command' ? kind : 'query';
    if (kind === 'table' || shard !== SHARED_STORE) {
      if (tables === null)
        throw invalidArgument(`Cannot use a table through ${node.id}: it is not a host. Use openHost there.`);
      return kind === 'table' ? tables.record(payload) : tables.relay(storeKind, shard, payload);
    }
    const lock = checkSharedRequest(storeKind, payload, owner);
    const relay = () => node.sharedStore.relay(storeKind, payload, this.#open.get(id)?.abort);
    return lock === null ? relay() : this.#lockRequests.run(lock, relay);
  }

  #waitForTurn(id: number, call: OpenCall, payload: Uint8Array): void {
    const key = byteString(payload);
    if (!isLockKey(key)) return this.#fail(id, invalidCall('turn'));
    call.cancel = this.#dependencies.node.locks.waitForTurn(key, () => this.#respond(id));
  }

  /** Responds with the next batch of changes after a revision. Until then, the member buffers nothing. */
  #waitForChanges(id: number, call: OpenCall, payload: Uint8Array): void {
    const { node, clock } = this.#dependencies;
    const request = decodeQuery(payload);
    if (request?.kind !== 'range' || request.key === '' || request.revision < 0)
      return this.#fail(id, invalidCall('changes'));
    const read = () => {
      if (this.#open.get(id) !== call) return;
      const response = nextChanges(watcher);
      if (response !== null) this.#respond(id, response);
      else if (!watcher.isWaiting) schedule();
    };
    // The store reports events while it applies a command, and must not be read then.
    const schedule = () => clock.defer(() => this.#open.get(id) === call && this.#queueRead(read));
    const watcher = node.sharedStore.watch(request, request.revision + 1, schedule);
    call.cancel = () => {
      watcher.close();
      this.#waitingReads.delete(read);
    };
    this.#queueRead(read);
  }

  /** If a query ahead of it times out, it fails too, instead of waiting for a timeout of its own. */
  #queueQuery(frame: Frame): void {
    const before = this.#outage;
    this.#queueRead(() => {
      const outage = this.#outage;
      const isCertain = outage !== before && outage?.shard === frame.shard && frame.kind === 'query';
      return isCertain ? this.#fail(frame.id, outage.error) : this.#execute(frame);
    });
  }

  #queueRead(read: () => Promise<void> | void): void {
    this.#waitingReads.add(read);
    this.#startReads();
  }

  #startReads(): void {
    for (const read of this.#waitingReads) {
      if (this.#runningReads >= MAX_RUNNING_READS || this.#isBackedUp) return;
      this.#waitingReads.delete(read);
      this.#runningReads += 1;
      // The slot is freed in a later turn, so that reads that complete at once cannot block the event loop.
      void Promise.resolve(read()).then(() => this.#dependencies.clock.defer(() => this.#endRead()));
    }
  }

  #endRead(): void {
    this.#runningReads -= 1;
    this.#startReads();
  }

  #respond(id: number, response?: Uint8Array): void {
    this.#end(id);
    this.#stream.send('result', id, response);
  }

  #fail(id: number, thrown: unknown): void {
    this.#dependencies.totals.failedCalls += 1;
    this.#end(id);
    this.#stream.send('error', id, toJson(failureToSend(thrown)));
  }

  #end(id: number): void {
    const call = this.#open.get(id);
    if (call === undefined) return;
    this.#open.delete(id);
    this.#counts[call.budget] -= 1;
    this.#requestBytes -= call.bytes;
    call.cancel?.();
  }
}

/** The changes as the result of a range, in which a deleted key has the version 0. Null if there are none. */
function nextChanges(watcher: Watcher): Uint8Array | null {
  const batch = readBatch(watcher);
  if (batch === undefined) return encodeResult({ kind: 'refused', refusal: 'compacted' });
  const kvs = batch.events.map(({ pair }) => pair);
  if (kvs.length === 0) return null;
  return encodeResult({ kind: 'range', revision: batch.through, kvs, more: false, count: kvs.length });
}

const invalidCall = (kind: string) =>
  invalidArgument(`Cannot accept the call "${kind}": its argument is malformed. Use raftchart/client.`);

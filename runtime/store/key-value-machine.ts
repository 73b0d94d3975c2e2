/** The state machine of the key-value store. Commands, queries and responses are bytes. */
import type { Checksum } from '../../generated/messages/byte-reader.ts';
import { crc32 } from '../base/checksum.ts';
import { atLeast, type TypesOf, validateOptions, withDefaults } from '../base/option-checks.ts';
import type { SlicedWork, SnapshotSink, SnapshotSource, StateMachine } from '../raft/state-machine.ts';
import { admittedCommand, admittedQuery, callerEnd, mayWrite, withoutCaller } from './auth/admission.ts';
import type { Access, ReadableAuth } from './auth/auth-state.ts';
import type { Caller } from './auth/caller.ts';
import { authorizeLease } from './auth/request-permissions.ts';
import { byteString } from './byte-string.ts';
import { WITH_LISTED_REVISIONS } from './command-version.ts';
import { swapOf } from './compare-and-swap.ts';
import type { ValueFiles } from './disk-values.ts';
import type { KeyValueStore, ReadableStore } from './key-value-store.ts';
import type { LeaseObserver, LeaseTable } from './lease-table.ts';
import { emptyState, type MachineState } from './machine-state.ts';
import { OlderValueMover } from './older-value-mover.ts';
import { splitPage, withinBytes } from './page-query.ts';
import { KEY_START, keyEndOfPlainPut, LENGTH_BYTES } from './plain-put.ts';
import { checkRequest, maxOperationsAt } from './request-checks.ts';
import { decodeCommand } from './request-encoding.ts';
import { checkSpace, execute } from './request-execution.ts';
import {
  DEFAULT_LIMITS,
  isSmall,
  isSmallQuery,
  type LargeRequest,
  valueBytes,
  type WorkLimits,
  workLimits,
} from './request-size.ts';
import type { HashRequest, KvCommand, KvQuery, KvRequest, PutRequest } from './requests.ts';
import { encodePutResult, encodeResult, encodeSwapResult } from './result-encoding.ts';
import type { Rejection, TxnResult } from './results.ts';
import { commandInSlices, queryInSlices, type SlicedRequest } from './sliced-request.ts';
import { KeyValueRestoration } from './snapshot-sink.ts';
import { KeyValueSnapshot } from './snapshot-source.ts';
import { StoreBuilder } from './store-builder.ts';
import { Watchers } from './watch/watchers.ts';

/**
 * How many compacted versions to free per batch of a background sweep. A batch takes one or two milliseconds.
 */
const SWEEP_BATCH = 2000;
/**
 * How many compacted versions to free with each command, so that memory stays bounded while a starting server
 * replays a long log.
 */
const SWEPT_PER_COMMAND = 16;

/** The chunk that is being filled may be almost empty. */
const MIN_GAP_BYTES = 32 * 1024;
/** The share of its space limits that a store may use until the compacted history is freed. */
const SHARE_UNTIL_SWEPT = 1.25;

/** The approximate memory overhead of a log entry, excluding its command. */
const ENTRY_BYTES = 250;

export interface KeyValueMachineOptions {
  /**
   * Schedules low-priority work, for example with `setImmediate`. Compacted versions are then freed
   * incrementally. By default they are freed synchronously, so compacting a million versions blocks the
   * server. The option affects no response except that to a size request.
   */
  readonly later?: (work: () => void) => void;
  /** CRC-32 for snapshots, for example zlib's. Default: a slower implementation with the same results. */
  readonly checksum?: Checksum;
  /**
   * The thresholds above which requests run in time slices, which does not change their responses. Default:
   * slices of about two milliseconds.
   */
  readonly limits?: Partial<WorkLimits>;
  /** The space quota on this server. Default: unlimited. */
  readonly space?: SpaceLimits;
  /** Files to which old values are spilled. Requires `later`. By default they stay in memory. */
  readonly files?: ValueFiles;
}

/** The space quota, in bytes as reported by a size request. */
export interface SpaceLimits {
  readonly bytes: number;
  /**
   * The quota for keys and version metadata. These live on the JavaScript heap, which is more limited than
   * the memory for values.
   */
  readonly indexBytes: number;
  /**
   * The limit for one response. A larger one is replaced by `answerTooLarge`, even if the command took
   * effect. Default: 1 GiB.
   */
  readonly answerBytes?: number;
}

const machineOptions: TypesOf<KeyValueMachineOptions> = {
  later: 'function',
  checksum: 'function',
  limits: { options: workLimits },
  files: 'object',
  space: {
    options: {
      bytes: atLeast(0),
      indexBytes: atLeast(0),
      answerBytes: atLeast(0),
    } satisfies TypesOf<SpaceLimits>,
  },
};

/**
 * Commands are puts, deletions, transactions, compactions, announcements, alarms, lease grants and
 * revocations, and auth changes. Queries are ranges, read-only transactions and requests about the store and
 * its leases. See `request-encoding.ts` and `result-encoding.ts` for the encodings. Invalid bytes are
 * rejected as `malformed` and change nothing. `README.md` describes the snapshot format.
 */
export class KeyValueMachine implements StateMachine {
  readonly sharesBuffers = true;
  /** The watchers on this server. */
  readonly watchers: Watchers;
  /**
   * @internal Lets this server learn the result of a transaction whose proposal has timed out. The key is the
   * `limit` of the range that is the transaction's first operation on failure.
   */
  readonly awaitedTxns = new Map<number, (result: TxnResult) => void>();
  #state = emptyState();
  readonly #later: KeyValueMachineOptions['later'];
  readonly #checksum: Checksum;
  readonly #limits: WorkLimits;
  readonly #space: SpaceLimits | undefined;
  readonly #files: ValueFiles | undefined;
  #mover: OlderValueMover | undefined;
  #onFull: (() => void) | undefined;
  #leaseObserver: LeaseObserver | undefined;
  #isSweeping = false;
  #version = 1;
  #appliedBytes = 0;
  /** The sliced command in progress, if any. */
  #unfinished: SlicedRequest | undefined;
  /** True only within `withoutHistory`. */
  #omitsHistory = false;

  constructor(options: KeyValueMachineOptions = {}) {
    validateOptions('KeyValueMachine', options, machineOptions);
    const { later, checksum = crc32, limits, space, files } = options;
    this.#later = later;
    this.#checksum = checksum;
    const { answerBytes: maxResultBytes = DEFAULT_LIMITS.maxResultBytes } = space ?? {};
    this.#limits = withDefaults({ ...DEFAULT_LIMITS, maxResultBytes }, limits);
    this.#space = space;
    this.#files = files;
    this.#useStore();
    this.watchers = new Watchers({ store: () => this.#state.store, later });
  }

  onVersion(version: number): void {
    this.#version = version;
    this.#state.store.listed.isEnabled = version >= WITH_LISTED_REVISIONS;
  }

  apply(command: Uint8Array): Uint8Array {
    this.#beginCommand(command);
    const revision = this.#putPlain(command);
    if (revision > 0) return encodePutResult(revision);
    const request = this.#admit(command);
    return typeof request === 'string' ? refused(request) : this.#applyNow(request);
  }

  applyInSlices(command: Uint8Array): Uint8Array | SlicedWork {
    this.#beginCommand(command);
    const revision = this.#putPlain(command);
    if (revision > 0) return encodePutResult(revision);
    const request = this.#admit(command);
    if (typeof request === 'string') return refused(request);
    const swap = this.awaitedTxns.size > 0 ? undefined : swapOf(this.#state, request);
    if (swap !== undefined) return this.#applySwap(swap);
    if (!isLarge(request) || isSmall(this.#state.store, request, this.#limits))
      return this.#applyNow(request);
    const rejection = checkRequest(request, this.#maxOperations) ?? checkSpace(request, this.#state.alarms);
    if (rejection !== undefined) return refused(rejection);
    // The command's buffer is valid only during this call, but later slices need its values, so decode a
    // copy.
    const own = decodeCommand(withoutCaller(command).slice()) as LargeRequest;
    this.#unfinished = commandInSlices(this.#state.store, own, this.#limits, () => {
      this.#unfinished = undefined;
      this.#endCommand(own.kind);
    });
    return this.#unfinished;
  }

  query(request: Uint8Array): Uint8Array {
    this.#finishAbandoned();
    const query = this.#admitQuery(request);
    if (typeof query === 'string') return refused(query);
    if (query.kind === 'hash' || (this.#unfinished !== undefined && isLarge(query)))
      return this.#read(query).finish();
    return this.#queryNow(query);
  }

  queryInSlices(request: Uint8Array): Uint8Array | SlicedWork {
    this.#finishAbandoned();
    const query = this.#admitQuery(request);
    if (typeof query === 'string') return refused(query);
    if (query.kind === 'hash') return this.#read(query);
    if (!isLarge(query)) return this.#queryNow(query);
    const rejection = checkRequest(query, this.#maxOperations);
    if (rejection !== undefined) return refused(rejection);
    if (this.#unfinished === undefined && isSmallQuery(this.#state.store, query, this.#limits)) {
      const result = execute(this.#state, query, this.#maxOperations);
      if (valueBytes(result) <= this.#limits.bytesAtOnce) return encodeResult(result);
    }
    return this.#read(query);
  }

  /** Versions that are compacted while the snapshot is open are freed when it is closed. */
  snapshot(): SnapshotSource {
    return this.#snapshotOf(this.#state);
  }

  /** @internal The snapshots that `take` begins have no overwritten or deleted values. */
  withoutHistory<Result>(take: () => Result): Result {
    this.#omitsHistory = true;
    try {
      return take();
    } finally {
      this.#omitsHistory = false;
    }
  }

  /**
   * Takes a snapshot in which the random `secret` replaces the token signing key, so that a reader of the
   * backup cannot forge auth tokens.
   */
  backup(secret: Uint8Array): SnapshotSource {
    const { auth } = this.#state;
    return this.#snapshotOf({
      ...this.#state,
      auth: auth.withSecret(auth.isEnabled ? secret : new Uint8Array(0)),
    });
  }

  restore(): SnapshotSink {
    const onRestored = (state: MachineState) => {
      this.#unfinished = undefined;
      state.store.writeCount = this.writeCount;
      this.#state = state;
      this.#useStore();
      this.leases.observer = this.#leaseObserver;
      this.#leaseObserver?.onRestored?.();
      this.watchers.restart();
    };
    const disk = this.#files && { files: this.#files, checksum: this.#checksum };
    return new KeyValueRestoration(this.#checksum, onRestored, (bounds) => new StoreBuilder(bounds, disk));
  }

  /** The space quota on this server, in bytes; Infinity if there is none. */
  get mostBytes(): number {
    return this.#space?.bytes ?? Number.POSITIVE_INFINITY;
  }

  /** The approximate total memory that the applied commands have occupied as log entries. */
  get appliedBytes(): number {
    return this.#appliedBytes;
  }

  /** @internal The number of puts and deletions that this server has applied since its start. */
  get writeCount(): number {
    return this.#state.store.writeCount;
  }

  /** @internal The compacted revision, if a damaged snapshot has lost some of its changes. */
  get incompleteRevision(): number | undefined {
    return this.#state.store.incompleteRevision;
  }

  /** The approximate memory of the store. */
  get storeBytes(): number {
    return this.#state.store.bytes;
  }

  /** @internal `storeBytes` without the gaps between values. */
  get bytesInUse(): number {
    return this.#state.store.bytesInUse;
  }

  /** @internal The live data: `bytesInUse` without the history. Only this counts towards `quotaBytes`. */
  get dataBytes(): number {
    return this.bytesInUse - this.historyBytes;
  }

  /** @internal Starts to close the gaps between values, if they take more than this share of the store. */
  limitGaps(share: number): void {
    const { store } = this.#state;
    if (store.bytes - store.bytesInUse <= MIN_GAP_BYTES + store.bytes * share || !store.isSwept) return;
    store.defragment();
    this.#sweep();
  }

  /** @internal The approximate memory of old versions and deleted keys. */
  get historyBytes(): number {
    return this.#state.store.historyBytes;
  }

  /** @internal The part of `storeBytes` that is on the JavaScript heap. */
  get indexBytes(): number {
    return this.#state.store.indexBytes;
  }

  /** Whether this server has space for a command of this size. */
  hasSpaceFor(bytes: number): boolean {
    if (this.#space === undefined) return true;
    const { store } = this.#state;
    // Otherwise a compaction during a backup would make no room, and a disarmed alarm would return at once.
    const share = this.#isSweeping || store.isHistoryPinned ? SHARE_UNTIL_SWEPT : 1;
    return (
      store.bytes + bytes < share * this.#space.bytes && store.indexBytes < share * this.#space.indexBytes
    );
  }

  /** The store, for the fast path of single-key reads. Undefined while a command is partly applied. */
  get readable(): ReadableStore | undefined {
    this.#finishAbandoned();
    return this.#unfinished === undefined ? this.#state.store : undefined;
  }

  /** The users and roles that this server has applied. */
  get auth(): ReadableAuth {
    return this.#state.auth;
  }

  /** Authorizes a call about a lease: the user needs access to all keys attached to it. */
  refusalOfLease(caller: Caller, access: Access, lease: bigint): Rejection | undefined {
    return authorizeLease(this.#state, caller, access, lease);
  }

  /** The current leases. Only commands change them. */
  get leases(): LeaseTable {
    return this.#state.store.leases;
  }

  /** Reports each lease grant and revocation, synchronously while its command is applied. */
  observeLeases(observer: LeaseObserver): void {
    this.#leaseObserver = observer;
    this.leases.observer = observer;
  }

  /**
   * Calls `onFull` after each put, transaction or grant that leaves the store over its quota. That happens if
   * a server with more space has accepted the command. This server cannot reject a committed command without
   * diverging, so it must raise the NOSPACE alarm instead.
   */
  whenFull(onFull: () => void): void {
    this.#onFull = onFull;
  }

  /**
   * @internal Lets a subclass execute a request of its own: a command, whose changes all get one revision, or
   * a query if `command` is null.
   */
  protected withStore<Result>(command: Uint8Array | null, run: (store: KeyValueStore) => Result): Result {
    this.#unfinished?.finish();
    if (command === null) return run(this.#state.store);
    this.#beginCommand(command);
    this.#state.store.begin();
    const response = run(this.#state.store);
    this.#endCommand('call');
    return response;
  }

  #snapshotOf(state: MachineState): SnapshotSource {
    this.#finishAbandoned();
    const onClose = () => this.#sweepReleased(state.store);
    return new KeyValueSnapshot({
      ...state,
      checksum: this.#checksum,
      omitsHistory: this.#omitsHistory,
      onClose,
    });
  }

  #useStore(): void {
    this.#state.store.listed.isEnabled = this.#version >= WITH_LISTED_REVISIONS;
    const [files, later, checksum] = [this.#files, this.#later, this.#checksum];
    if (files === undefined || later === undefined) return;
    this.#mover = new OlderValueMover(this.#state.store.olderValues, { files, checksum }, later);
    this.#mover.advance();
  }

  #beginCommand(command: Uint8Array): void {
    this.#appliedBytes += command.length + ENTRY_BYTES;
    this.#unfinished?.finish();
  }

  /** The fast path for plain puts. Returns the revision, or 0 if the command needs the general path. */
  #putPlain(command: Uint8Array): number {
    const { store, alarms, auth } = this.#state;
    const start = auth.isEnabled ? callerEnd(command) : 0;
    const keyEnd = alarms.size > 0 ? 0 : keyEndOfPlainPut(command, start);
    if (keyEnd === 0) return 0;
    const key = byteString(command, start + KEY_START, keyEnd);
    if (auth.isEnabled && !mayWrite(auth, command, key)) return 0;
    store.begin();
    const revision = store.putPlain(key, command.subarray(keyEnd + LENGTH_BYTES));
    this.#endCommand('put');
    return revision;
  }

  #applySwap({ key, value }: PutRequest): Uint8Array {
    const { store } = this.#state;
    store.begin();
    const revision = store.putPlain(key, value);
    this.#endCommand('txn');
    return encodeSwapResult(revision);
  }

  get #maxOperations(): number {
    return maxOperationsAt(this.#version);
  }

  #admit(command: Uint8Array): KvCommand | Rejection {
    return admittedCommand(this.#state, command, this.#version);
  }

  #admitQuery(request: Uint8Array): KvQuery | Rejection {
    const page = splitPage(request);
    const query = admittedQuery(this.#state, page?.query ?? request);
    if (page === undefined || typeof query === 'string') return query;
    return withinBytes(this.#state.store, query, page.maxBytes);
  }

  #applyNow(request: KvCommand): Uint8Array {
    if (request.kind === 'compact')
      this.watchers.retainHistory(request.revision, (store) => this.#sweepReleased(store));
    const executed = execute(this.#state, request, this.#maxOperations);
    const [tagged] = request.kind === 'txn' && this.awaitedTxns.size > 0 ? request.failure : [];
    if (tagged?.kind === 'range' && executed.kind === 'txn') this.awaitedTxns.get(tagged.limit)?.(executed);
    const result = encodeResult(executed);
    this.#endCommand(request.kind);
    if (request.kind === 'compact') this.#sweep();
    return result;
  }

  #queryNow(query: Exclude<KvQuery, HashRequest>): Uint8Array {
    const result = encodeResult(execute(this.#state, query, this.#maxOperations));
    if (query.kind === 'defragment') {
      this.watchers.hurry();
      this.#sweep();
    }
    return result;
  }

  /** Starts a query against the store as of the last completed command. */
  #read(query: LargeRequest | HashRequest): SlicedRequest {
    const store = this.#state.store;
    return queryInSlices(store, query, {
      ...this.#limits,
      checksum: this.#checksum,
      onEnd: () => this.#sweepReleased(store),
    });
  }

  /**
   * Finishes an abandoned command. It must take effect on every server, even if this one no longer needs the
   * response.
   */
  #finishAbandoned(): void {
    if (this.#unfinished?.isAbandoned === true) this.#unfinished.finish();
  }

  #endCommand(kind: (KvCommand | LargeRequest)['kind']): void {
    this.watchers.advance();
    this.#mover?.advance();
    if (this.#isSweeping) this.#isSweeping = !this.#state.store.sweep(SWEPT_PER_COMMAND);
    if (this.#onFull === undefined || (kind !== 'put' && kind !== 'txn' && kind !== 'grantLease')) return;
    if (!this.hasSpaceFor(0)) this.#onFull();
  }

  /** Frees versions that were compacted while a reader had them pinned. */
  #sweepReleased(store: KeyValueStore): void {
    if (store === this.#state.store && !store.isSwept) this.#sweep();
  }

  #sweep(): void {
    if (this.#later === undefined) {
      this.#state.store.sweep(Number.POSITIVE_INFINITY);
    } else if (!this.#isSweeping) {
      this.#isSweeping = true;
      this.#later(() => this.#continueSweep());
    }
  }

  #continueSweep(): void {
    this.#isSweeping = !this.#state.store.sweep(SWEEP_BATCH);
    if (this.#isSweeping) this.#later?.(() => this.#continueSweep());
  }
}

const refused = (refusal: Rejection) => encodeResult({ kind: 'refused', refusal });

function isLarge(request: KvRequest): request is LargeRequest {
  const { kind } = request;
  return kind === 'range' || kind === 'deleteRange' || kind === 'txn' || kind === 'revokeLease';
}

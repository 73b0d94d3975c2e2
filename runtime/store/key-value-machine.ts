/** The replicated key-value store. Commands, queries and answers are bytes. */
import type { Checksum } from '../../generated/messages/byte-reader.ts';
import { crc32 } from '../raft/checksum.ts';
import { atLeast, refuseOptions, type TypesOf, withDefaults } from '../raft/option-checks.ts';
import type { SlicedWork, SnapshotSink, SnapshotSource, StateMachine } from '../raft/state-machine.ts';
import { encodeAnswer, encodePutAnswer } from './answer-encoding.ts';
import type { Refusal } from './answers.ts';
import { admittedCommand, admittedQuery, withoutCaller } from './auth/admission.ts';
import type { Access, ReadableAuth } from './auth/auth-state.ts';
import type { Caller } from './auth/caller.ts';
import { callerEnd, mayWrite } from './auth/caller-of-put.ts';
import { refusalOfLease } from './auth/request-rights.ts';
import { byteString } from './byte-string.ts';
import type { ValueFiles } from './disk-values.ts';
import type { KeyValueStore, ReadableStore } from './key-value-store.ts';
import type { LeaseObserver, LeaseTable } from './lease-table.ts';
import { emptyState, type MachineState } from './machine-state.ts';
import { OlderValueMover } from './older-value-mover.ts';
import { splitPage, withinBytes } from './page-query.ts';
import { KEY_START, keyEndOfPlainPut, LENGTH_BYTES } from './plain-put.ts';
import { refusalOf } from './request-checks.ts';
import { decodeCommand } from './request-encoding.ts';
import { execute, refusalForSpace } from './request-execution.ts';
import {
  DEFAULT_LIMITS,
  isSmall,
  isSmallQuery,
  type LargeRequest,
  valueBytes,
  type WorkLimits,
  workLimits,
} from './request-size.ts';
import type { HashRequest, KvCommand, KvQuery, KvRequest } from './requests.ts';
import { commandInSlices, queryInSlices, type SlicedRequest } from './sliced-request.ts';
import { KeyValueRestoration } from './snapshot-sink.ts';
import { KeyValueSnapshot } from './snapshot-source.ts';
import { Watchers } from './watch/watchers.ts';

export { WITH_USERS } from './command-version.ts';

/** The number of compacted changes whose versions are freed at a time: one or two milliseconds. */
const SWEPT_AT_A_TIME = 2000;
/**
 * The number of compacted versions to free with each command, so that the memory stays bounded while a server
 * applies a long log at its start.
 */
const SWEPT_PER_COMMAND = 16;

/** The approximate memory of a command in the log, beside its bytes. */
const ENTRY_BYTES = 250;

export interface KeyValueMachineOptions {
  /**
   * Calls `work` soon, after more urgent work, for example with `setImmediate`. Compacted versions are then
   * freed in small steps. Default: they are freed at once, so that compacting a million versions blocks the
   * server. Only the answer about the size differs.
   */
  readonly later?: (work: () => void) => void;
  /** CRC-32 for snapshots, for example zlib's. Default: a slower implementation with the same results. */
  readonly checksum?: Checksum;
  /**
   * Limits above which requests run in slices. The answers are the same. Default: slices of about two
   * milliseconds.
   */
  readonly limits?: Partial<WorkLimits>;
  /** Limits above which the store is full on this server. Default: never full. */
  readonly space?: SpaceLimits;
  /** Files for the values of earlier versions. Needs `later`. Default: they stay in memory. */
  readonly files?: ValueFiles;
}

/** The store is full above these limits, in bytes as in the answer about the size. */
export interface SpaceLimits {
  readonly bytes: number;
  /**
   * For keys and versions without values: they are JavaScript objects, for which the engine has less memory
   * than for values.
   */
  readonly indexBytes: number;
  /**
   * For one answer. A larger one is replaced by the refusal `answerTooLarge`, even if the command took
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
 * Commands are puts, deletions, transactions, compactions, announcements, alarms, and grants and revocations
 * of leases. Queries are ranges, read-only transactions and requests about the store and its leases.
 * `request-encoding.ts` and `answer-encoding.ts` have the encodings. Invalid bytes get the refusal
 * `malformed` and change nothing. `README.md` describes the format of snapshots.
 */
export class KeyValueMachine implements StateMachine {
  readonly sharesBuffers = true;
  /** Clients that follow the changes of keys on this server. */
  readonly watchers: Watchers;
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
  /** The command that runs in slices. */
  #unfinished: SlicedRequest | undefined;

  constructor(options: KeyValueMachineOptions = {}) {
    refuseOptions('KeyValueMachine', options, machineOptions);
    const { later, checksum = crc32, limits, space, files } = options;
    this.#later = later;
    this.#checksum = checksum;
    const { answerBytes: maxAnswerBytes = DEFAULT_LIMITS.maxAnswerBytes } = space ?? {};
    this.#limits = withDefaults({ ...DEFAULT_LIMITS, maxAnswerBytes }, limits);
    this.#space = space;
    this.#files = files;
    this.#useStore();
    this.watchers = new Watchers({ store: () => this.#state.store, later });
  }

  onVersion(version: number): void {
    this.#version = version;
  }

  apply(command: Uint8Array): Uint8Array {
    this.#beginCommand(command);
    const revision = this.#putPlain(command);
    if (revision > 0) return encodePutAnswer(revision);
    const request = this.#admit(command);
    return typeof request === 'string' ? refused(request) : this.#applyNow(request);
  }

  applyInSlices(command: Uint8Array): Uint8Array | SlicedWork {
    this.#beginCommand(command);
    const revision = this.#putPlain(command);
    if (revision > 0) return encodePutAnswer(revision);
    const request = this.#admit(command);
    if (typeof request === 'string') return refused(request);
    if (!isLarge(request) || isSmall(this.#state.store, request, this.#limits))
      return this.#applyNow(request);
    const refusal = refusalOf(request) ?? refusalForSpace(request, this.#state.alarms);
    if (refusal !== undefined) return refused(refusal);
    // The command is borrowed, but its values are needed after this call.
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
    const refusal = refusalOf(query);
    if (refusal !== undefined) return refused(refusal);
    if (this.#unfinished === undefined && isSmallQuery(this.#state.store, query, this.#limits)) {
      const answer = execute(this.#state, query);
      if (valueBytes(answer) <= this.#limits.bytesAtOnce) return encodeAnswer(answer);
    }
    return this.#read(query);
  }

  /** Versions that are compacted while the snapshot is open are freed when it is closed. */
  snapshot(): SnapshotSource {
    return this.#snapshotOf(this.#state);
  }

  /**
   * A snapshot in which the random `secret` replaces the key that signs tokens, so that its holder cannot
   * forge any. The key is not simply left out, because earlier programs would restore it and sign with an
   * empty one.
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
      this.#state = state;
      this.#useStore();
      this.leases.observer = this.#leaseObserver;
      this.watchers.restart();
    };
    return new KeyValueRestoration(this.#checksum, onRestored, this.#files);
  }

  /** The size limit of the store on this server, in bytes; infinite without a limit. */
  get mostBytes(): number {
    return this.#space?.bytes ?? Number.POSITIVE_INFINITY;
  }

  /** The approximate memory that all applied commands take in the log until it is compacted. */
  get appliedBytes(): number {
    return this.#appliedBytes;
  }

  /** The approximate memory of the store. */
  get storeBytes(): number {
    return this.#state.store.bytes;
  }

  /** @internal The approximate memory of earlier versions and deleted keys. */
  get historyBytes(): number {
    return this.#state.store.historyBytes;
  }

  /** Whether this server has space for a command of this size. */
  hasSpaceFor(bytes: number): boolean {
    if (this.#space === undefined) return true;
    const { store } = this.#state;
    return store.bytes + bytes < this.#space.bytes && store.indexBytes < this.#space.indexBytes;
  }

  /** The store, for reads of single keys at once. Undefined while a command is half done. */
  get readable(): ReadableStore | undefined {
    this.#finishAbandoned();
    return this.#unfinished === undefined ? this.#state.store : undefined;
  }

  /** The users and roles that this server has applied. */
  get auth(): ReadableAuth {
    return this.#state.auth;
  }

  /** The reason for refusing a call about a lease: its user needs access to all keys of the lease. */
  refusalOfLease(caller: Caller, access: Access, lease: bigint): Refusal | undefined {
    return refusalOfLease(this.#state, caller, access, lease);
  }

  /** The present leases. Only commands change them. */
  get leases(): LeaseTable {
    return this.#state.store.leases;
  }

  /** Reports each lease that is granted or revoked by a command, while the command is applied. */
  observeLeases(observer: LeaseObserver): void {
    this.#leaseObserver = observer;
    this.leases.observer = observer;
  }

  /**
   * Calls `onFull` after each put, transaction or grant after which the store is full. Another server, which
   * may have more space, may have accepted the command. This server must then raise the alarm.
   */
  whenFull(onFull: () => void): void {
    this.#onFull = onFull;
  }

  #snapshotOf(state: MachineState): SnapshotSource {
    this.#finishAbandoned();
    const onClose = () => this.#sweepReleased(state.store);
    return new KeyValueSnapshot({ ...state, checksum: this.#checksum, onClose });
  }

  #useStore(): void {
    const [files, later, checksum] = [this.#files, this.#later, this.#checksum];
    if (files === undefined || later === undefined) return;
    this.#mover = new OlderValueMover(this.#state.store.olderValues, { files, checksum }, later);
    this.#mover.advance();
  }

  #beginCommand(command: Uint8Array): void {
    this.#appliedBytes += command.length + ENTRY_BYTES;
    this.#unfinished?.finish();
  }

  /** Most commands are plain puts. Returns the revision; 0 if the command is not one, or is refused. */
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

  #admit(command: Uint8Array): KvCommand | Refusal {
    return admittedCommand(this.#state, command, this.#version);
  }

  #admitQuery(request: Uint8Array): KvQuery | Refusal {
    const page = splitPage(request);
    const query = admittedQuery(this.#state, page?.query ?? request);
    if (page === undefined || typeof query === 'string') return query;
    return withinBytes(this.#state.store, query, page.maxBytes);
  }

  #applyNow(request: KvCommand): Uint8Array {
    const answer = encodeAnswer(execute(this.#state, request));
    this.#endCommand(request.kind);
    if (request.kind === 'compact') this.#sweep();
    return answer;
  }

  #queryNow(query: Exclude<KvQuery, HashRequest>): Uint8Array {
    const answer = encodeAnswer(execute(this.#state, query));
    if (query.kind === 'defragment') this.#sweep();
    return answer;
  }

  /** Reads the store as it is after the last finished command. */
  #read(query: LargeRequest | HashRequest): SlicedRequest {
    const store = this.#state.store;
    return queryInSlices(store, query, {
      ...this.#limits,
      checksum: this.#checksum,
      onEnd: () => this.#sweepReleased(store),
    });
  }

  /**
   * Finishes an abandoned command: it must take effect on every server, even if this one no longer needs the
   * answer.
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

  /** Frees versions that were compacted while a reader needed them. */
  #sweepReleased(store: KeyValueStore): void {
    if (store === this.#state.store && !store.isSwept) this.#sweep();
  }

  #sweep(): void {
    if (this.#later === undefined) {
      this.#state.store.sweep(Number.POSITIVE_INFINITY);
    } else if (!this.#isSweeping) {
      this.#isSweeping = true;
      this.#later(() => this.#sweepOn());
    }
  }

  #sweepOn(): void {
    this.#isSweeping = !this.#state.store.sweep(SWEPT_AT_A_TIME);
    if (this.#isSweeping) this.#later?.(() => this.#sweepOn());
  }
}

const refused = (refusal: Refusal) => encodeAnswer({ kind: 'refused', refusal });

function isLarge(request: KvRequest): request is LargeRequest {
  const { kind } = request;
  return kind === 'range' || kind === 'deleteRange' || kind === 'txn' || kind === 'revokeLease';
}

/** etcd's Maintenance service, except Downgrade. */
import { setImmediate as turn } from 'node:timers/promises';
import { create } from '@bufbuild/protobuf';
import type { ConnectError } from '@connectrpc/connect';
import {
  NotLeaderError,
  RequestTimeoutError,
  TransferRefusedError,
  UnreadableSnapshotError,
} from '../../../../base/errors.ts';
import type { HashResult, SizeResult } from '../../../../store/results.ts';
import { corruptMembersIn } from '../../../backend/corrupt-members.ts';
import * as rpc from '../../protocol/rpc_pb.ts';
import type { BackendClient, Call } from '../backend-client.ts';
import { hashInChunks } from '../corruption/hash-in-chunks.ts';
import type { ConvertSnapshot } from '../etcd-backend.ts';
import { connectErrorOf, etcdError } from '../etcd-errors.ts';
import { ETCD_VERSION, reportedBytes } from '../etcd-version.ts';
import { pause } from '../pause.ts';
import { safeInteger } from '../request-translation.ts';
import { alarmsOf, alarmText, handleAlarm, type RaisedAlarm } from './alarm-requests.ts';
import { snapshotBlobs } from './snapshot-blobs.ts';

/** How long to wait for this server to learn of the new leader. */
const TRANSFER_MS = 5000;
const TRANSFER_CHECK_MS = 10;
const DEFRAGMENT_CHECK_MS = 5;

interface StoreStatus {
  readonly size: Pick<SizeResult, 'revision' | 'bytes' | 'bytesInUse'>;
  readonly alarms: readonly RaisedAlarm[];
  readonly notes: readonly string[];
}

const unknownStore: StoreStatus = {
  size: { revision: 1, bytes: 0, bytesInUse: 0 },
  alarms: [],
  notes: ['raftchart: this server has not applied its log since it started; its revision is unknown'],
};

/** Errors are as in {@link KvService}. */
export class MaintenanceService {
  readonly #backend: BackendClient;
  readonly #convertSnapshot: ConvertSnapshot | undefined;

  constructor(backend: BackendClient, convertSnapshot?: ConvertSnapshot) {
    this.#convertSnapshot = convertSnapshot;
    this.#backend = backend;
  }

  /**
   * Responds immediately, even without a leader. Reports the revision, size and alarms of an empty store
   * until the log is replayed. No number is 0 that etcd never leaves at 0, because clients divide by them.
   */
  async status(_: rpc.StatusRequest, call: Call): Promise<rpc.StatusResponse> {
    const { size, alarms, notes } = this.#backend.status().hasRecovered
      ? await this.#store(call)
      : unknownStore;
    const { leaderId, memberId, term, commitIndex, lastApplied, members, diskIsFull } =
      this.#backend.status();
    return create(rpc.StatusResponseSchema, {
      header: this.#backend.header(size.revision),
      version: ETCD_VERSION,
      dbSize: BigInt(reportedBytes(size.bytes)),
      dbSizeInUse: BigInt(reportedBytes(size.bytesInUse)),
      dbSizeQuota: BigInt(this.#backend.quotaBytes),
      leader: leaderId ?? 0n,
      raftIndex: BigInt(commitIndex || 1),
      raftAppliedIndex: BigInt(lastApplied || 1),
      raftTerm: BigInt(term || 1),
      errors: [
        ...(leaderId === null ? [etcdError('noLeader').rawMessage] : []),
        ...notes,
        ...alarms.map(alarmText),
        ...(diskIsFull ? ['raftchart: the disk of this server is full'] : []),
      ],
      isLearner: members.some(({ id, isLearner }) => id === memberId && isLearner),
    });
  }

  async #store(call: Call): Promise<StoreStatus> {
    const size = await this.#backend.ask('size', { kind: 'size' }, call);
    const { members } = await this.#backend.readLocally('alarms', { kind: 'alarms' }, call);
    const corrupt = corruptMembersIn(await this.#backend.ask('members', { kind: 'members' }, call));
    const alarms = [...alarmsOf(rpc.AlarmType.NOSPACE, members), ...alarmsOf(rpc.AlarmType.CORRUPT, corrupt)];
    return { size, alarms, notes: [] };
  }

  /** Waits until this server sees the target as leader. */
  async moveLeader(message: rpc.MoveLeaderRequest, call: Call): Promise<rpc.MoveLeaderResponse> {
    const { targetID } = message;
    const { leaderId, memberId, members } = this.#backend.status();
    if (leaderId !== memberId) throw etcdError('notLeader');
    const target = members.find(({ id }) => id === targetID);
    if (target === undefined || target.isLearner) throw etcdError('badTransferee');
    if (targetID !== memberId) await this.#transfer(targetID, call.signal);
    return create(rpc.MoveLeaderResponseSchema);
  }

  /**
   * Streams the snapshot in chunks, yielding to the event loop in between. The snapshot contains every write
   * that this server has acknowledged. After a restart, the server needs a leader to apply those writes
   * again, so the call waits for one.
   */
  async *snapshot(_: rpc.SnapshotRequest, call: Call): AsyncGenerator<rpc.SnapshotResponse> {
    const { revision } = await this.#backend.ask('size', { kind: 'size' }, call);
    const header = this.#backend.header(revision);
    const own = () => snapshotBlobs(this.#backend.snapshot());
    const bytes = async function* () {
      for await (const { blob } of own()) yield blob;
    };
    try {
      for await (const { blob, isLast } of this.#convertSnapshot?.(bytes, call.signal) ?? own()) {
        yield create(rpc.SnapshotResponseSchema, {
          header,
          blob,
          remainingBytes: isLast ? 0n : 1n,
          version: ETCD_VERSION,
        });
      }
    } catch (thrown) {
      // Otherwise gRPC clients would get only "internal error".
      throw thrown instanceof UnreadableSnapshotError ? connectErrorOf(thrown) : thrown;
    }
  }

  async #transfer(targetID: bigint, signal: AbortSignal): Promise<void> {
    try {
      await this.#backend.transferLeadership(targetID, signal);
    } catch (thrown) {
      throw errorOfTransfer(thrown);
    }
    for (const deadlineMs = Date.now() + TRANSFER_MS; this.#backend.status().leaderId !== targetID; ) {
      if (Date.now() >= deadlineMs) throw etcdError('transferTimeout');
      await pause(TRANSFER_CHECK_MS, signal);
    }
  }

  async alarm(message: rpc.AlarmRequest, call: Call): Promise<rpc.AlarmResponse> {
    const { revision, alarms } = await handleAlarm(this.#backend, message, call);
    return create(rpc.AlarmResponseSchema, { header: this.#backend.header(revision), alarms: [...alarms] });
  }

  /** Compacts the memory that holds values, and waits until compacted history is freed. */
  async defragment(_: rpc.DefragmentRequest, call: Call): Promise<rpc.DefragmentResponse> {
    await this.#backend.ask('size', { kind: 'defragment' }, call);
    while (!(await this.#backend.ask('size', { kind: 'size' }, call)).isSwept)
      await pause(DEFRAGMENT_CHECK_MS, call.signal);
    return create(rpc.DefragmentResponseSchema);
  }

  async hash(_: rpc.HashRequest, call: Call): Promise<rpc.HashResponse> {
    const { revision, hash } = await this.#hashAt(0, call);
    return create(rpc.HashResponseSchema, { header: this.#backend.header(revision), hash });
  }

  async hashKV(message: rpc.HashKVRequest, call: Call): Promise<rpc.HashKVResponse> {
    const result = await this.#hashAt(safeInteger(message.revision), call);
    return create(rpc.HashKVResponseSchema, {
      header: this.#backend.header(result.revision),
      hash: result.hash,
      compactRevision: BigInt(result.compactRevision),
      hashRevision: BigInt(result.hashRevision),
    });
  }

  /** Never returns hash 0, which etcd's clients read as "no hash". */
  async #hashAt(revision: number, call: Call): Promise<HashResult> {
    const result = await hashInChunks(revision, (page) => this.#backend.ask('hash', page, call), turn);
    return result.hash === 0 ? { ...result, hash: 1 } : result;
  }
}

function errorOfTransfer(thrown: unknown): ConnectError {
  const reason = thrown instanceof TransferRefusedError ? thrown.reason : undefined;
  if (thrown instanceof NotLeaderError || reason === 'notLeader') return etcdError('notLeader', thrown);
  if (reason === 'unfitTarget') return etcdError('badTransferee', thrown);
  const isLate = thrown instanceof RequestTimeoutError || reason === 'targetLags';
  return isLate ? etcdError('transferTimeout', thrown) : connectErrorOf(thrown);
}

/** etcd's Election service. */
import { create } from '@bufbuild/protobuf';
import { deletion, onlyKey } from '../../../../store/build-requests.ts';
import { type ByteString, bytesOf } from '../../../../store/byte-string.ts';
import type { KeyRange } from '../../../../store/requests.ts';
import type { KeyValue, RangeResult } from '../../../../store/results.ts';
import * as rpc from '../../protocol/election_pb.ts';
import { type BackendClient, type Call, unlessAborted } from '../backend-client.ts';
import type { KeyQueue } from '../coordination/key-queue.ts';
import { firstInQueue, ifCreatedAt, putWithLease, queueRange } from '../coordination/queue-requests.ts';
import { etcdError, rethrowWithoutCode } from '../etcd-errors.ts';
import { keyOf, safeInteger } from '../request-translation.ts';
import type { WatchService } from '../watch/watch-service.ts';
import { keyValueMessage } from '../watch/watch-translation.ts';

/** The key and value of a leader, and the revision at which they were read. */
interface Leader {
  readonly pair: KeyValue;
  readonly revision: number;
}

/** Errors are as in {@link KvService}. */
export class ElectionService {
  readonly #backend: BackendClient;
  readonly #queue: KeyQueue;
  readonly #watch: WatchService;

  constructor(backend: BackendClient, queue: KeyQueue, watch: WatchService) {
    this.#backend = backend;
    this.#queue = queue;
    this.#watch = watch;
  }

  /** Waits until the caller is the leader. On failure, the caller's key is removed from the queue. */
  async campaign(message: rpc.CampaignRequest, call: Call): Promise<rpc.CampaignResponse> {
    const { name, value } = message;
    const caller = { name: keyOf(name), lease: message.lease, value };
    const queued = await this.#queue.untilFirst(caller, call).catch(rethrowWithoutCode);
    const { key, lease, createRevision } = queued;
    return create(rpc.CampaignResponseSchema, {
      header: this.#backend.header(queued.joinRevision),
      leader: { name, key: bytesOf(key), rev: BigInt(createRevision), lease },
    });
  }

  async proclaim(message: rpc.ProclaimRequest, call: Call): Promise<rpc.ProclaimResponse> {
    const { key, createRevision, lease } = leaderKeyOf(message);
    const put = putWithLease(key, message.value, lease);
    const request = ifCreatedAt({ key, createRevision }, put);
    const { succeeded, revision } = await this.#backend.ask('txn', request, call).catch(rethrowWithoutCode);
    if (!succeeded) throw etcdError('notElected');
    return create(rpc.ProclaimResponseSchema, { header: this.#backend.header(revision) });
  }

  /** Succeeds even if the caller is not the leader. */
  async resign(message: rpc.ResignRequest, call: Call): Promise<rpc.ResignResponse> {
    const leader = leaderKeyOf(message);
    const request = ifCreatedAt(leader, deletion(leader.key));
    const { revision } = await this.#backend.ask('txn', request, call).catch(rethrowWithoutCode);
    return create(rpc.ResignResponseSchema, { header: this.#backend.header(revision) });
  }

  async leader({ name }: rpc.LeaderRequest, call: Call): Promise<rpc.LeaderResponse> {
    const result = await this.#firstIn(keyOf(name), call);
    const [pair] = result.kvs;
    if (pair === undefined) throw etcdError('noneElected');
    return this.#response({ pair, revision: result.revision });
  }

  /** Yields each leader and its values. A value may be skipped if it has already been superseded. */
  async *observe({ name }: rpc.LeaderRequest, call: Call): AsyncGenerator<rpc.LeaderResponse> {
    await unlessAborted(this.#watch.untilCaughtUp(), call.signal);
    let last: KeyValue | undefined;
    for (;;) {
      const { kvs, revision } = await this.#firstIn(keyOf(name), call);
      const [pair] = kvs;
      const leader =
        pair === undefined
          ? await this.#firstPut(queueRange(keyOf(name)), revision, call)
          : { pair, revision };
      if (leader === undefined) continue;
      // After a compaction, the leader may be the same. A new leader's value may predate the last one.
      if (leader.pair.key !== last?.key || leader.pair.modRevision !== last.modRevision)
        yield this.#response(leader);
      last = leader.pair;
      for await (const next of this.#changesOf(leader, call)) {
        yield this.#response(next);
        last = next.pair;
      }
    }
  }

  #firstIn(name: ByteString, call: Call): Promise<RangeResult> {
    return this.#backend.ask('range', firstInQueue(name), call).catch(rethrowWithoutCode);
  }

  /**
   * Waits for the first put in `range` after `revision`. Resolves with undefined if that history has been
   * compacted.
   */
  async #firstPut(range: KeyRange, revision: number, call: Call): Promise<Leader | undefined> {
    const watched = { ...range, prevKv: false, withoutPuts: false, withoutDeletions: true };
    for await (const { events, isCanceled } of this.#watch.follow([watched], revision + 1, call)) {
      const [event] = events;
      if (event !== undefined) return { pair: event.pair, revision: event.pair.modRevision };
      if (isCanceled) break;
    }
    return undefined;
  }

  /** Yields each new value of the leader's key. Ends when the key is deleted or the history is compacted. */
  async *#changesOf({ pair, revision }: Leader, call: Call): AsyncGenerator<Leader> {
    const watched = { ...onlyKey(pair.key), prevKv: false, withoutPuts: false, withoutDeletions: false };
    for await (const result of this.#watch.follow([watched], revision + 1, call)) {
      for (const { kind, pair } of result.events) {
        if (kind === 'delete') return;
        yield { pair, revision: result.revision };
      }
      if (result.isCanceled) return;
    }
  }

  #response({ pair, revision }: Leader): rpc.LeaderResponse {
    const header = this.#backend.header(revision);
    return create(rpc.LeaderResponseSchema, { header, kv: keyValueMessage(pair) });
  }
}

interface LeaderKey {
  readonly key: ByteString;
  readonly createRevision: number;
  readonly lease: bigint;
}

function leaderKeyOf({ leader }: rpc.ProclaimRequest | rpc.ResignRequest): LeaderKey {
  if (leader === undefined) throw etcdError('leaderMissing');
  return { key: keyOf(leader.key), createRevision: safeInteger(leader.rev), lease: leader.lease };
}

/** etcd's Lock service. */
import { create } from '@bufbuild/protobuf';
import { deletion } from '../../../../store/build-requests.ts';
import { bytesOf } from '../../../../store/byte-string.ts';
import * as rpc from '../../protocol/lock_pb.ts';
import type { BackendClient, Call } from '../backend-client.ts';
import type { KeyQueue } from '../coordination/key-queue.ts';
import { rethrowWithoutCode } from '../etcd-errors.ts';
import { keyOf } from '../request-translation.ts';

const NOTHING = new Uint8Array(0);

/** Errors are as in {@link KvService}. */
export class LockService {
  readonly #backend: BackendClient;
  readonly #queue: KeyQueue;

  constructor(backend: BackendClient, queue: KeyQueue) {
    this.#backend = backend;
    this.#queue = queue;
  }

  /** Waits until the caller holds the lock. On failure, the caller's key is removed from the queue. */
  async lock({ name, lease }: rpc.LockRequest, call: Call): Promise<rpc.LockResponse> {
    const caller = { name: keyOf(name), lease, value: NOTHING };
    const { key, firstRevision } = await this.#queue.untilFirst(caller, call).catch(rethrowWithoutCode);
    return create(rpc.LockResponseSchema, { header: this.#backend.header(firstRevision), key: bytesOf(key) });
  }

  /** Succeeds even if the key does not exist. */
  async unlock({ key }: rpc.UnlockRequest, call: Call): Promise<rpc.UnlockResponse> {
    const request = deletion(keyOf(key));
    const { revision } = await this.#backend.ask('deleteRange', request, call).catch(rethrowWithoutCode);
    return create(rpc.UnlockResponseSchema, { header: this.#backend.header(revision) });
  }
}

/** The requests that Kubernetes sends: conditional updates, lists in pages, and watches. */

import { setTimeout as pause } from 'node:timers/promises';
import type { MessageInitShape } from '@bufbuild/protobuf';
import { BinaryReader } from '@bufbuild/protobuf/wire';
import {
  Compare_CompareTarget,
  KV,
  type WatchCreateRequestSchema,
  WatchRequestSchema,
  WatchResponseSchema,
} from '../../runtime/server/api/protocol/rpc_pb.ts';
import { type GrpcCaller, grpcMessage, putKeys } from './grpc-caller.ts';
import type { Send } from './load.ts';

export const OBJECT_BYTES = 2048;
export const PAGE_KEYS = 500;
/** Longer than any lag that the benchmark has shown. */
const DELIVERY_TIMEOUT_MS = 120_000;

/** The keys under a prefix that ends with a slash. */
export class Collection {
  readonly size: number;
  readonly range: { readonly key: Buffer; readonly rangeEnd: Buffer };
  readonly #prefix: string;

  constructor(prefix: string, size: number) {
    this.size = size;
    this.range = { key: Buffer.from(prefix), rangeEnd: Buffer.from(`${prefix.slice(0, -1)}0`) };
    this.#prefix = prefix;
  }

  keyOf(position: number): Buffer {
    return Buffer.from(this.#prefix + String(position).padStart(7, '0'));
  }

  /** Creates the keys if they are missing. Returns the revision of each. */
  async fill(caller: GrpcCaller): Promise<bigint[]> {
    for (;;) {
      const { kvs } = await caller.request(KV.method.range, { ...this.range, keysOnly: true });
      if (kvs.length === this.size) return kvs.map(({ modRevision }) => modRevision);
      await putKeys(caller, this.size, { nameOf: (at) => this.keyOf(at), valueBytes: OBJECT_BYTES });
    }
  }
}

const withCallback =
  (call: (client: number) => Promise<unknown>): Send =>
  (client, onResponse) =>
    void call(client).then(() => onResponse(null), onResponse);

/** Each client updates keys of its own: it compares the revision and puts the key, or else reads it. */
export async function updates(callers: readonly GrpcCaller[], objects: Collection, clients: number) {
  const revisions = await objects.fill(callers[0] as GrpcCaller);
  const positions = Array.from({ length: clients }, (_, client) => client);
  const value = Buffer.alloc(OBJECT_BYTES, 120);
  return withCallback(async (client) => {
    const at = positions[client] as number;
    positions[client] = at + clients < objects.size ? at + clients : client;
    const key = objects.keyOf(at);
    const targetUnion = { case: 'modRevision', value: revisions[at] as bigint } as const;
    const { header, succeeded } = await (callers[client % callers.length] as GrpcCaller).request(
      KV.method.txn,
      {
        compare: [{ key, target: Compare_CompareTarget.MOD, targetUnion }],
        success: [{ request: { case: 'requestPut', value: { key, value } } }],
        failure: [{ request: { case: 'requestRange', value: { key } } }],
      },
    );
    if (!succeeded) throw new Error(`The revision of ${key} has changed.`);
    revisions[at] = header?.revision ?? 0n;
  });
}

/** Each request reads one page. All pages but the first name the revision of the list. */
export async function pages(caller: GrpcCaller, objects: Collection) {
  await objects.fill(caller);
  const { header } = await caller.request(KV.method.range, { key: objects.range.key });
  let next = 0;
  return withCallback(async () => {
    const first = next;
    next = (first + PAGE_KEYS) % objects.size;
    const bytes = await caller.call(KV.method.range, {
      key: objects.keyOf(first),
      rangeEnd: objects.range.rangeEnd,
      limit: BigInt(PAGE_KEYS),
      revision: first === 0 ? 0n : (header?.revision ?? 0n),
    });
    if (bytes < PAGE_KEYS * OBJECT_BYTES) throw new Error(`A page has only ${bytes} bytes.`);
  });
}

type WatchCreate = MessageInitShape<typeof WatchCreateRequestSchema>;

/** Watchers with a stream on each connection. They count their events. */
export class Watchers {
  readonly #count: number;
  #created = 0;
  #events = 0;

  /** @param requestOf Returns the request of the watcher with this number. */
  constructor(callers: readonly GrpcCaller[], count: number, requestOf: (watcher: number) => WatchCreate) {
    this.#count = count;
    const streams = callers.slice(0, count).map((caller) => caller.open('Watch/Watch', this.#receive));
    for (let watcher = 0; watcher < count; watcher += 1) {
      const requestUnion = { case: 'createRequest', value: requestOf(watcher) } as const;
      streams[watcher % streams.length]?.write(grpcMessage(WatchRequestSchema, { requestUnion }));
    }
  }

  untilCreated(): Promise<void> {
    return until(() => this.#count - this.#created, 'watchers were not created');
  }

  /** Resolves when each watcher has received this many events, on average. */
  untilDelivered(writes: number): Promise<void> {
    return until(() => writes * this.#count - this.#events, 'watch events are missing');
  }

  /** Skips the fields, because decoding them would take CPU time away from the servers. */
  readonly #receive = (response: Buffer): void => {
    const { events, created } = WatchResponseSchema.field;
    for (const reader = new BinaryReader(response); reader.pos < reader.len; ) {
      const [field, wireType] = reader.tag();
      if (field === events.number) this.#events += 1;
      if (field === created.number) this.#created += 1;
      reader.skip(wireType);
    }
  };
}

async function until(missing: () => number, problem: string): Promise<void> {
  for (const end = performance.now() + DELIVERY_TIMEOUT_MS; missing() > 0; await pause(1))
    if (performance.now() > end) throw new Error(`${missing()} ${problem} after ${DELIVERY_TIMEOUT_MS} ms.`);
}

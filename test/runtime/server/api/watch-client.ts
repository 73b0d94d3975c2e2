/** A test client for the Watch service. */
import { type CallOptions, createClient } from '@connectrpc/connect';
import { createGrpcTransport } from '@connectrpc/connect-node';
import { onTestFinished } from 'vitest';
import type { Event } from '../../../../runtime/server/api/protocol/kv_pb.ts';
import {
  Watch,
  type WatchRequest,
  type WatchResponse,
} from '../../../../runtime/server/api/protocol/rpc_pb.ts';

type RequestUnion = WatchRequest['requestUnion'];

/** A watcher to create; keys are strings. */
export interface Create {
  readonly key: string;
  readonly rangeEnd?: string;
  readonly startRevision?: bigint;
  readonly watchId?: bigint;
  readonly prevKv?: boolean;
  readonly filters?: number[];
  readonly progressNotify?: boolean;
  readonly fragment?: boolean;
}

export class WatchClient {
  readonly #responses: AsyncIterator<WatchResponse>;
  readonly #abort = new AbortController();
  readonly #requests: unknown[] = [];
  #onRequest = () => {};

  constructor(url: string, headers: CallOptions['headers'] = {}) {
    const client = createClient(Watch, createGrpcTransport({ baseUrl: url }));
    const options = { signal: this.#abort.signal, headers };
    this.#responses = client.watch(this.#sent() as never, options)[Symbol.asyncIterator]();
  }

  create({ key, rangeEnd = '', ...more }: Create): void {
    const range = { key: Buffer.from(key), rangeEnd: Buffer.from(rangeEnd) };
    this.send({ case: 'createRequest', value: { ...range, ...more } });
  }

  send(requestUnion: { readonly case: RequestUnion['case']; readonly value: object }): void {
    this.#requests.push({ requestUnion });
    this.#onRequest();
  }

  /** Rejects with the error that ends the stream. */
  async next(): Promise<WatchResponse> {
    const { value, done } = await this.#responses.next().catch((thrown: unknown) => {
      this.abort();
      throw thrown;
    });
    if (done === true) throw new Error('The stream has ended.');
    return value;
  }

  /** The next events, as strings. Rejects if a watcher is canceled instead. */
  async events(count: number): Promise<string[]> {
    const events: Event[] = [];
    while (events.length < count) {
      const response = await this.next();
      if (response.canceled) throw new Error(`Canceled: ${JSON.stringify(shownResponse(response))}`);
      events.push(...response.events);
    }
    return events.map(shownEvent);
  }

  /** Disconnects. */
  abort(): void {
    this.#abort.abort();
  }

  async *#sent(): AsyncGenerator<unknown> {
    for (;;) {
      while (this.#requests.length > 0) yield this.#requests.shift();
      await new Promise<void>((resolve) => {
        this.#onRequest = resolve;
      });
    }
  }
}

/** Opens a stream for one test, and creates watchers. */
export function openWatch(
  url: string,
  creates: readonly Create[],
  headers?: CallOptions['headers'],
): WatchClient {
  const client = new WatchClient(url, headers);
  onTestFinished(() => client.abort());
  for (const create of creates) client.create(create);
  return client;
}

const textOf = (bytes: Uint8Array | undefined) => Buffer.from(bytes ?? []).toString();

/** Formats an event with its revision and previous value: `put a=1 @2`, `delete a @3 after 1`. */
export function shownEvent({ type, kv, prevKv }: Event): string {
  const change = type === 0 ? `put ${textOf(kv?.key)}=${textOf(kv?.value)}` : `delete ${textOf(kv?.key)}`;
  return `${change} @${kv?.modRevision}${prevKv === undefined ? '' : ` after ${textOf(prevKv.value)}`}`;
}

/** The fields of a response that are set. */
export function shownResponse(response: WatchResponse | undefined): object {
  if (response === undefined) return {};
  const { created, canceled, compactRevision, cancelReason: reason, events } = response;
  return {
    id: Number(response.watchId),
    revision: Number(response.header?.revision),
    ...(created ? { created } : {}),
    ...(canceled ? { canceled } : {}),
    ...(compactRevision === 0n ? {} : { compactRevision: Number(compactRevision) }),
    ...(reason === '' ? {} : { reason }),
    ...(events.length === 0 ? {} : { events: events.map(shownEvent) }),
  };
}

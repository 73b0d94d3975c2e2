/** Calls the servers' JSON gateways, and classifies each response by whether the call took effect. */

import { once } from 'node:events';
import http, { type IncomingMessage } from 'node:http';
import https from 'node:https';
import { text } from 'node:stream/consumers';
import { mapped, type Outcome } from '../workload/store.ts';

export interface StoredKey {
  readonly key: string;
  readonly value: string;
  /** The number of puts since the key was created. */
  readonly version: number;
  /** The revision of the last put. */
  readonly modRevision: number;
}

export interface StoreHash {
  /** Covers all keys, and their earlier versions. */
  readonly hash: number | null;
  /**
   * Two hashes are comparable only if their compact revisions are equal. 0 if the store was never compacted.
   */
  readonly compactRevision: number;
}

/** Every response has the revision of the whole store. */
export interface WithRevision {
  readonly revision: number;
}

/** The errors of etcd's servers for requests that had no effect. */
const REJECTIONS: readonly string[] = [
  'etcdserver: no leader',
  'etcdserver: too many requests',
  'etcdserver: mvcc: database space exceeded',
  'etcdserver: request is too large',
  'etcdserver: too many operations in txn request',
];

/** The errors for a client that is not authenticated, or lacks a permission. Its request had no effect. */
export const DENIAL = /authentication failed|invalid auth token|permission denied|user name is empty/;

/**
 * The credentials of the clients. All share one object, whose token is set once authentication is enabled.
 */
export interface Access {
  /** The trusted CA, and the client certificate with its key. */
  readonly tls?: { readonly ca: string; readonly cert: string; readonly key: string };
  /** The auth token of root. */
  token?: string;
  /** Called with a message if a server denies a call by root, whose auth token outlasts the run. */
  readonly onDenied?: (message: string) => void;
}

interface CallOptions {
  /** Overrides root's auth token. Null sends no token. */
  readonly token?: string | null;
  /** Overrides the timeout. */
  readonly signal?: AbortSignal;
}

/** The fields of responses that are used here. grpc-gateway leaves out empty fields. */
interface GatewayResponse {
  readonly header?: { readonly revision?: string };
  readonly kvs?: readonly GatewayPair[];
  readonly deleted?: string;
  readonly succeeded?: boolean;
  readonly prev_kvs?: readonly GatewayPair[];
  readonly message?: string;
  /** Returned by `maintenance/hashkv`. */
  readonly hash?: number;
  readonly compact_revision?: string;
}

interface GatewayPair {
  readonly key: string;
  readonly value?: string;
  readonly version: string;
  readonly mod_revision: string;
}

export class Gateway {
  readonly #agent: http.Agent;
  readonly #timeoutMs: number;
  readonly #access: Access;

  /** A call without a response after `timeoutMs` has an unknown outcome. */
  constructor(timeoutMs: number, access: Access = {}) {
    const options = { keepAlive: true, ...access.tls };
    this.#agent = access.tls === undefined ? new http.Agent(options) : new https.Agent(options);
    this.#timeoutMs = timeoutMs;
    this.#access = access;
  }

  async put(endpoint: string, key: string, value: string): Promise<Outcome<WithRevision>> {
    const outcome = await this.call(endpoint, 'kv/put', { key: base64(key), value: base64(value) });
    return mapped(outcome, (response) => ({ revision: revisionOf(response) }));
  }

  async remove(endpoint: string, key: string): Promise<Outcome<WithRevision & { readonly deleted: number }>> {
    const outcome = await this.call(endpoint, 'kv/deleterange', { key: base64(key) });
    return mapped(outcome, (response) => {
      return { revision: revisionOf(response), deleted: Number(response.deleted ?? 0) };
    });
  }

  /**
   * Puts the same value into all keys at one revision, or removes them if it is null. If `expected` is given,
   * the change is made only if the last key has that value.
   */
  async changeTogether(
    endpoint: string,
    keys: readonly string[],
    value: string | null,
    expected?: string | null,
  ): Promise<Outcome<WithRevision & { readonly succeeded: boolean }>> {
    const encoded = value === null ? null : base64(value);
    const success = keys.map(base64).map((key) => {
      return encoded === null ? { request_delete_range: { key } } : { request_put: { key, value: encoded } };
    });
    const compare = expected === undefined ? [] : [hasValue(keys.at(-1) as string, expected)];
    const outcome = await this.call(endpoint, 'kv/txn', { compare, success });
    return mapped(outcome, (response) => ({
      revision: revisionOf(response),
      succeeded: response.succeeded === true,
    }));
  }

  /** Removes all keys with a prefix at one revision, and returns them. */
  async removePrefix(
    endpoint: string,
    prefix: string,
  ): Promise<Outcome<WithRevision & { readonly removed: readonly string[] }>> {
    const outcome = await this.call(endpoint, 'kv/deleterange', { ...prefixRange(prefix), prev_kv: true });
    return mapped(outcome, (response) => {
      return {
        revision: revisionOf(response),
        removed: (response.prev_kvs ?? []).map(({ key }) => fromBase64(key)),
      };
    });
  }

  /** Compacts the store up to a revision. */
  async compact(endpoint: string, revision: number): Promise<void> {
    await this.call(endpoint, 'kv/compaction', { revision: `${revision}` });
  }

  /** A linearizable read. */
  async get(endpoint: string, key: string): Promise<Outcome<StoredKey | null>> {
    const outcome = await this.call(endpoint, 'kv/range', { key: base64(key) });
    return mapped(outcome, ({ kvs }) => (kvs?.[0] === undefined ? null : storedKey(kvs[0])));
  }

  /** Reads all keys with a prefix. A `serializable` read returns the data that this server has applied. */
  getPrefix(endpoint: string, prefix: string, serializable: boolean) {
    return this.getRange(endpoint, prefix, `${prefix}\u{7f}`, serializable);
  }

  /** Reads the keys from `from` (inclusive) to `to` (exclusive). */
  async getRange(
    endpoint: string,
    from: string,
    to: string,
    serializable: boolean,
  ): Promise<Outcome<WithRevision & { readonly stored: readonly StoredKey[] }>> {
    const outcome = await this.call(endpoint, 'kv/range', {
      key: base64(from),
      range_end: base64(to),
      serializable,
    });
    return mapped(outcome, (response) => {
      return { revision: revisionOf(response), stored: (response.kvs ?? []).map(storedKey) };
    });
  }

  /** The revision of the store. Null if the read fails. */
  async revisionAt(endpoint: string, serializable = false): Promise<number | null> {
    const outcome = await this.getPrefix(endpoint, 'nothing', serializable);
    return outcome.kind === 'ok' ? outcome.answer.revision : null;
  }

  /** The hash of all versions up to a revision, as this server has applied and compacted them. */
  async hashOf(endpoint: string, revision: number): Promise<Outcome<StoreHash>> {
    const outcome = await this.call(endpoint, 'maintenance/hashkv', { revision: `${revision}` });
    return mapped(outcome, ({ hash = null, compact_revision = 0 }) => {
      return { hash, compactRevision: Math.max(0, Number(compact_revision)) };
    });
  }

  close(): void {
    this.#agent.destroy();
  }

  /** `path` is a method under /v3, such as `kv/put`, or an absolute path, such as `/upgrade`. */
  async call<Result = GatewayResponse>(
    endpoint: string,
    path: string,
    body: object,
    options: CallOptions = {},
  ): Promise<Outcome<Result>> {
    try {
      const response = await this.#post(endpoint, path, body, options);
      const answer = JSON.parse(await text(response));
      if (response.statusCode === 200) return { kind: 'ok', answer };
      const reason: string = answer.message ?? `status ${response.statusCode}`;
      const isDenied = DENIAL.test(reason);
      if (isDenied && options.token === undefined)
        this.#access.onDenied?.(`${endpoint} denied root the call ${path}: ${reason}.`);
      return { kind: isDenied || REJECTIONS.includes(reason) ? 'refused' : 'unknown', reason };
    } catch (thrown) {
      const reason = reasonOf(thrown);
      return { kind: reason === 'ECONNREFUSED' ? 'refused' : 'unknown', reason };
    }
  }

  /**
   * Yields the responses of a stream, with backpressure. Rejects if the server returns an error, if the
   * connection breaks, or if nothing arrives within the timeout.
   */
  async *stream<Result>(
    endpoint: string,
    path: string,
    body: object,
    options: CallOptions = {},
  ): AsyncGenerator<Result> {
    const response = await this.#post(endpoint, path, body, {
      signal: new AbortController().signal,
      ...options,
    });
    for await (const line of linesOf(response.setEncoding('utf8'))) {
      const { result, error } = JSON.parse(line);
      if (result === undefined) throw new Error(error?.message ?? line);
      yield result;
    }
  }

  async #post(endpoint: string, path: string, body: object, options: CallOptions): Promise<IncomingMessage> {
    const { token = this.#access.token ?? null, signal = AbortSignal.timeout(this.#timeoutMs) } = options;
    const url = new URL(path, `${endpoint}/v3/`);
    const headers = token === null ? {} : { authorization: token };
    const { request } = url.protocol === 'https:' ? https : http;
    const call = request(url, { method: 'POST', agent: this.#agent, headers, signal });
    call.setTimeout(this.#timeoutMs, () => call.destroy(new Error(`No response for ${this.#timeoutMs} ms.`)));
    // Avoid an unhandled 'error' event. An error is reported by `once` below or, once the response has begun,
    // by reading the response.
    call.on('error', () => undefined);
    call.end(JSON.stringify(body));
    const [response] = await once(call, 'response');
    return response;
  }
}

async function* linesOf(chunks: AsyncIterable<string>): AsyncGenerator<string> {
  let parts: string[] = [];
  for await (const chunk of chunks) {
    const [first = '', ...others] = chunk.split('\n');
    parts.push(first);
    for (const other of others) {
      yield parts.join('');
      parts = [other];
    }
  }
  // If a stream fails before its first response, the error body does not end in a newline.
  if (parts.join('') !== '') yield parts.join('');
}

function hasValue(key: string, value: string | null) {
  const compared =
    value === null ? { target: 'CREATE', create_revision: '0' } : { target: 'VALUE', value: base64(value) };
  return { key: base64(key), result: 'EQUAL', ...compared };
}

const revisionOf = ({ header }: GatewayResponse) => Number(header?.revision ?? 0);

function storedKey({ key, value, version, mod_revision }: GatewayPair): StoredKey {
  return {
    key: fromBase64(key),
    value: fromBase64(value ?? ''),
    version: Number(version),
    modRevision: Number(mod_revision),
  };
}

export function reasonOf(thrown: unknown): string {
  if (!(thrown instanceof Error)) return String(thrown);
  return 'code' in thrown && typeof thrown.code === 'string' ? thrown.code : thrown.message;
}

const prefixRange = (prefix: string) => ({ key: base64(prefix), range_end: base64(`${prefix}\u{7f}`) });
export const base64 = (plain: string) => Buffer.from(plain).toString('base64');
export const fromBase64 = (encoded: string) => Buffer.from(encoded, 'base64').toString();

/** A fake of the JSON gateway of a server. It stores keys, and can be told to fail. */

import { once } from 'node:events';
import { createServer, type ServerResponse } from 'node:http';
import { text } from 'node:stream/consumers';
import { onTestFinished } from 'vitest';
import { freePortRun } from '../../../../runtime/server/command-line/start/cluster-ports.ts';

interface Pair {
  readonly value: string;
  readonly version: number;
  readonly mod_revision: number;
}

/** How the gateway fails. Null: it serves every request. */
export type Failure = 'no leader' | 'timeout' | 'closed connection' | null;

interface GatewayRequest {
  readonly key: string;
  readonly value?: string;
  readonly range_end?: string;
}

export class FakeGateway {
  endpoint = '';
  failure: Failure = null;
  /** The hash of all versions. */
  hash = 1;
  compactRevision = 0;
  onRequest: () => void = () => {};
  readonly #pairs = new Map<string, Pair>();
  #revision = 1;

  static async open(): Promise<FakeGateway> {
    const gateway = new FakeGateway();
    const server = createServer(async (request, response) => {
      const body = JSON.parse(await text(request)) as GatewayRequest;
      gateway.onRequest();
      gateway.#respond(request.url?.split('/').at(-1) ?? '', body, response);
    });
    const port = await freePortRun(1);
    server.listen(port, '127.0.0.1');
    await once(server, 'listening');
    onTestFinished(() => void server.close());
    gateway.endpoint = `http://127.0.0.1:${port}`;
    return gateway;
  }

  #respond(method: string, body: GatewayRequest, response: ServerResponse): void {
    if (this.failure === 'closed connection') {
      response.destroy();
      return;
    }
    if (this.failure === null) {
      const answer = this.#apply(method, body);
      response.end(JSON.stringify({ ...answer, header: { revision: `${this.#revision}` } }));
      return;
    }
    response.statusCode = 503;
    const message = this.failure === 'timeout' ? 'request timed out' : 'no leader';
    response.end(JSON.stringify({ message: `etcdserver: ${message}` }));
  }

  #apply(method: string, { key, value = '', range_end }: GatewayRequest): object {
    if (method === 'hashkv') return { hash: this.hash, compact_revision: `${this.compactRevision}` };
    if (range_end !== undefined)
      return { kvs: [...this.#pairs].map(([stored, pair]) => ({ key: stored, ...pair })) };
    const pair = this.#pairs.get(key);
    if (method === 'range') return pair === undefined ? {} : { kvs: [{ key, ...pair }] };
    if (method === 'deleterange' && pair === undefined) return {};
    this.#revision += 1;
    if (method === 'deleterange') return this.#pairs.delete(key) ? { deleted: '1' } : {};
    this.#pairs.set(key, { value, version: (pair?.version ?? 0) + 1, mod_revision: this.#revision });
    return {};
  }
}

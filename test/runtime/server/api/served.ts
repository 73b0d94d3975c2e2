/** An API server on a fake node, for one test. */
import { onTestFinished } from 'vitest';
import { ApiServer, type ApiServerOptions } from '../../../../runtime/server/api/api-server.ts';
import { FakeNode } from './fake-node.ts';

export interface Served {
  readonly node: FakeNode;
  readonly server: ApiServer;
  readonly url: string;
  /** The errors that were passed to `onFailure`. */
  readonly failures: unknown[];
}

export async function serve(options: Partial<ApiServerOptions> = {}): Promise<Served> {
  const node = new FakeNode();
  const failures: unknown[] = [];
  const onFailure = (error: unknown) => failures.push(error);
  const server = await ApiServer.start({ node, host: '127.0.0.1', port: 0, onFailure, ...options });
  onTestFinished(() => server.close(0));
  return { node, server, url: `http://${server.address}`, failures };
}

export const base64 = (text: string) => Buffer.from(text).toString('base64');

/** POSTs JSON. Returns the status and the body of the response. */
export async function post(url: string, body: unknown): Promise<[number, string]> {
  const text = typeof body === 'string' ? body : JSON.stringify(body);
  const response = await fetch(url, { method: 'POST', body: text });
  return [response.status, await response.text()];
}

/** A Kubernetes API server that stores its objects in a raftchart cluster. */

import { generateKeyPairSync } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { request } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import { freePortRun } from '../../../runtime/server/command-line/start/cluster-ports.ts';
import { Subprocess } from '../../../tools/lib/subprocess.ts';
import { eventually, HUNG_MS, pollPause } from './eventually.ts';

const PROGRAM = 'kube-apiserver';
const TOKEN = 'of-the-test';

export interface KubernetesObject {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly resourceVersion?: string };
}

interface Reply {
  readonly code: number;
  readonly body: string;
}

export class KubernetesServer {
  readonly #directory = mkdtempSync(join(tmpdir(), 'raftchart-kubernetes-'));
  #port = 0;
  #process: Subprocess | undefined;

  /** Resolves when it is ready. Rejects with its output if it exits first. */
  async start(endpoints: readonly string[]): Promise<void> {
    this.#port = await freePortRun(1);
    const server = new Subprocess([PROGRAM, ...this.#flags(endpoints)]);
    this.#process = server;
    await eventually(`${PROGRAM} is ready`, async () => {
      if (server.hasEnded) throw server.failure();
      return (await this.send('GET', '/readyz').catch(() => undefined))?.code === 200;
    });
  }

  async end(): Promise<void> {
    await this.#process?.end();
    rmSync(this.#directory, { recursive: true, force: true });
  }

  /** Sends a request with a body in JSON or YAML. */
  async send(method: string, path: string, body?: object | string): Promise<Reply> {
    const response = await this.#request(method, path, body);
    return { code: response.statusCode ?? 0, body: await text(response) };
  }

  /**
   * Like `send`, but retries after a server error, which an election can cause at any time. `isRepeated`
   * means that an earlier attempt may have taken effect.
   */
  async insist(
    method: string,
    path: string,
    body?: object | string,
  ): Promise<Reply & { isRepeated: boolean }> {
    const end = performance.now() + HUNG_MS;
    for (let isRepeated = false; ; isRepeated = true) {
      const reply = await this.send(method, path, body);
      if (reply.code < 500 || performance.now() > end) return { ...reply, isRepeated };
      await pollPause();
    }
  }

  /** The watch events after a resource version, as Kubernetes delivers them. */
  async *changes(path: string, resourceVersion: string): AsyncGenerator<KubernetesObject> {
    const response = await this.#request('GET', `${path}?watch=1&resourceVersion=${resourceVersion}`);
    try {
      for await (const line of createInterface({ input: response })) yield JSON.parse(line).object;
    } finally {
      response.destroy();
    }
  }

  #flags(endpoints: readonly string[]): string[] {
    const { privateKey, publicKey } = generateKeyPairSync('rsa', {
      modulusLength: 2048,
      privateKeyEncoding: { type: 'pkcs8', format: 'pem' },
      publicKeyEncoding: { type: 'spki', format: 'pem' },
    });
    const settings = {
      'etcd-servers': endpoints.join(','),
      'secure-port': `${this.#port}`,
      'bind-address': '127.0.0.1',
      'advertise-address': '127.0.0.1',
      'endpoint-reconciler-type': 'none',
      'cert-dir': this.#directory,
      'token-auth-file': this.#write('tokens.csv', `${TOKEN},tester,1,system:masters\n`),
      'service-account-issuer': 'https://kubernetes.default',
      'service-account-signing-key-file': this.#write('private.pem', privateKey),
      'service-account-key-file': this.#write('public.pem', publicKey),
    };
    return Object.entries(settings).map(([name, value]) => `--${name}=${value}`);
  }

  #request(method: string, path: string, body?: object | string): Promise<IncomingMessage> {
    const type = typeof body === 'string' ? 'application/yaml' : 'application/json';
    return new Promise((resolve, reject) => {
      const call = request(
        {
          host: '127.0.0.1',
          port: this.#port,
          path,
          method,
          ca: readFileSync(join(this.#directory, 'apiserver.crt')),
          headers: { authorization: `Bearer ${TOKEN}`, 'content-type': type },
        },
        resolve,
      );
      call.once('error', reject);
      call.end(typeof body === 'object' ? JSON.stringify(body) : body);
    });
  }

  #write(name: string, content: string): string {
    const path = join(this.#directory, name);
    writeFileSync(path, content);
    return path;
  }
}

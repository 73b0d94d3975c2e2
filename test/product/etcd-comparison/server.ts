/** One process of etcd or raftchart, and the clients that call it. Nothing here knows which of them it is. */

import { get as getPlain, type IncomingMessage } from 'node:http';
import { get as getSecure, type RequestOptions } from 'node:https';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { createClient } from '@connectrpc/connect';
import { createGrpcTransport } from '@connectrpc/connect-node';
import { Election } from '../../../runtime/server/api/protocol/election_pb.ts';
import { Lease } from '../../../runtime/server/api/protocol/lease_pb.ts';
import { Lock } from '../../../runtime/server/api/protocol/lock_pb.ts';
import { Auth, Cluster, KV, Maintenance } from '../../../runtime/server/api/protocol/rpc_pb.ts';
import { Subprocess } from '../../../tools/lib/subprocess.ts';
import { ETCD_35 } from '../../setup/programs.ts';
import { until } from './observations.ts';

export type Flags = Readonly<Record<string, string>>;

export const argumentsOf = (flags: Flags) =>
  Object.entries(flags).map(([name, value]) => `--${name}=${value}`);

/** Resolves with stdout. Rejects with the line that etcd's tools print for an error, or else with stderr. */
export async function run(command: readonly string[], input = ''): Promise<string> {
  const tool = new Subprocess(command, { env: { PATH: process.env.PATH } });
  tool.child.stdin?.end(input);
  if ((await tool.ended).code === 0) return tool.stdout;
  throw new Error(/^Error: (.*)/m.exec(tool.stderr)?.[1] ?? (tool.stderr || tool.failure().message));
}

export const ETCDCTL = [join(ETCD_35, 'etcdctl'), '--dial-timeout=4m', '--command-timeout=4m'];

function clientsOf(baseUrl: string) {
  const transport = createGrpcTransport({ baseUrl });
  return {
    auth: createClient(Auth, transport),
    cluster: createClient(Cluster, transport),
    election: createClient(Election, transport),
    kv: createClient(KV, transport),
    lease: createClient(Lease, transport),
    lock: createClient(Lock, transport),
    maintenance: createClient(Maintenance, transport),
  };
}

export interface Addresses {
  readonly name: string;
  readonly url: string;
  readonly peerUrl: string;
  readonly dataDir: string;
}

export class Server implements Addresses {
  readonly name: string;
  readonly url: string;
  readonly peerUrl: string;
  readonly dataDir: string;
  /** For the next start. */
  flags: Flags = {};
  /** For {@link get}, if the client port has TLS. */
  tls: RequestOptions = {};
  api: ReturnType<typeof clientsOf>;
  readonly #command: readonly string[];
  /** Of the last start. */
  process!: Subprocess;

  constructor(command: readonly string[], { name, url, peerUrl, dataDir }: Addresses) {
    this.#command = command;
    this.name = name;
    this.url = url;
    this.peerUrl = peerUrl;
    this.dataDir = dataDir;
    this.api = clientsOf(url);
  }

  get commandLine(): readonly string[] {
    return [...this.#command, ...argumentsOf(this.flags)];
  }

  start(variables: Flags = {}): this {
    this.process = new Subprocess(this.commandLine, { env: { PATH: process.env.PATH, ...variables } });
    // The old clients may not have noticed yet that their connection is closed.
    this.api = clientsOf(this.url);
    return this;
  }

  /** Does nothing if the server was never started. */
  async stop(signal?: 'SIGTERM'): Promise<void> {
    await this.process?.end(signal);
  }

  /** Waits until the path has the status 200. Rejects with the output if the process exits first. */
  async serves(path = '/health'): Promise<this> {
    await until(`${this.name} serves ${path}`, async () => {
      if (await this.#isOk(path)) return true;
      if (this.process.isRunning) return false;
      await this.process.ended;
      throw this.process.failure();
    });
    return this;
  }

  /** Starts the process, and tells whether it becomes healthy or exits. */
  async tryStart(): Promise<'serves' | 'exits'> {
    this.start();
    await until(
      `${this.name} serves or exits`,
      async () => !this.process.isRunning || (await this.#isOk('/health')),
    );
    if (this.process.isRunning) return 'serves';
    await this.process.ended;
    return 'exits';
  }

  /** Resolves with the status and the body. */
  async get(path: string, tls = this.tls): Promise<string> {
    const get = this.url.startsWith('https:') ? getSecure : getPlain;
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      get(this.url + path, { ...tls, agent: false }, resolve).on('error', reject);
    });
    return `${response.statusCode} ${(await text(response)).trim()}`;
  }

  /** Calls the JSON gateway. */
  async post(path: string, body: object): Promise<{ status: number; body: Record<string, unknown> }> {
    const response = await fetch(`${this.url}/v3/${path}`, { method: 'POST', body: JSON.stringify(body) });
    return { status: response.status, body: (await response.json()) as Record<string, unknown> };
  }

  /** Runs etcdctl with the words of the command, which are separated by spaces. */
  etcdctl(command: string, input?: string): Promise<string> {
    return run([...ETCDCTL, `--endpoints=${this.url}`, ...command.split(' ')], input);
  }

  async id(): Promise<bigint> {
    return (await this.api.maintenance.status({})).header?.memberId ?? 0n;
  }

  #isOk(path: string): Promise<boolean> {
    return this.get(path).then(
      (response) => response.startsWith('200'),
      () => false,
    );
  }
}

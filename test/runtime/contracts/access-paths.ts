/** The kinds of process through which an application uses a cluster, each with real files and sockets. */

import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { actorStore } from '../../../runtime/actors/store.ts';
import type { Locks } from '../../../runtime/calls/locks/locks.ts';
import type { NodeWithStore } from '../../../runtime/calls/maps/shared-map.ts';
import type { NamedJobOptions } from '../../../runtime/calls/named-job.ts';
import { connectIn } from '../../../runtime/node/clients/connect.ts';
import { openHostIn } from '../../../runtime/node/open/hosts/open-host.ts';
import { openNodeIn } from '../../../runtime/node/open/open-node.ts';
import { openNodeWith } from '../../../runtime/node/thread/open-node-in-thread.ts';
import type { OpenedNode } from '../../../runtime/node/thread/opened-node.ts';
import type { LeaderJob } from '../../../runtime/raft/leadership/leader-jobs.ts';
import { freePortRun } from '../../../runtime/server/command-line/start/cluster-ports.ts';
import { repository } from '../../../tools/build/repository.ts';
import { eventually, HUNG_MS } from '../../product/server/eventually.ts';
import { type AtEnd, newDirectory } from '../../setup/new-directory.ts';
import { inventory } from '../member/machines/inventory.ts';
import { quickEnvironment } from '../node/system/quick-environment.ts';
import { NODE_THREAD } from '../node/thread/thread-nodes.ts';
import { echoMachine } from './echo-machine.ts';

export const ACCESS_PATHS = ['leader', 'follower', 'thread', 'host', 'client'] as const;
/** A client of hosts differs from another client only by its tables. */
export type AccessPath = (typeof ACCESS_PATHS)[number] | 'client of hosts';

export const isNode = (accessPath: AccessPath) => ['leader', 'follower', 'thread'].includes(accessPath);

/** Above the limit of a request, so that both can be reached. */
export const QUOTA_BYTES = 5 * 2 ** 20;
/** Three election timeouts. */
export const MIN_TTL_MS = 1200;

/** What all access paths have in common. */
export interface Process extends NodeWithStore {
  readonly locks: Pick<Locks, 'request' | 'query'>;
  whileLeading<Result>(job: LeaderJob<Result>, options: NamedJobOptions): Promise<Result | undefined>;
  close(options?: { readonly timeoutMs?: number }): Promise<void>;
}

const IDS = ['n1', 'n2', 'n3'];
const OTHERS = IDS.slice(1);
const compiled = (path: string) => pathToFileURL(join(repository, 'dist', path));

/** Three members that run the inventory, and the process under test: n1, or a client that calls itself so. */
export class Deployment {
  readonly accessPath: AccessPath;
  readonly #directory: string;
  readonly #firstPort: number;
  readonly #members = new Map<string, Process>();
  #client: Process | undefined;

  private constructor(accessPath: AccessPath, directory: string, firstPort: number) {
    this.accessPath = accessPath;
    this.#directory = directory;
    this.#firstPort = firstPort;
  }

  static async open(accessPath: AccessPath, atEnd: AtEnd): Promise<Deployment> {
    const deployment = new Deployment(accessPath, newDirectory(atEnd), await freePortRun(2 * IDS.length));
    atEnd(() => deployment.#close());
    await deployment.#open(IDS);
    if (accessPath === 'leader' || accessPath === 'follower')
      await deployment.lead(accessPath === 'leader' ? 'n1' : 'n2');
    if (accessPath.startsWith('client')) deployment.#client = deployment.#connect();
    return deployment;
  }

  /** The process under test. */
  get process(): Process {
    return this.#client ?? (this.#members.get('n1') as Process);
  }

  /** Another process of the cluster. */
  get other(): Process {
    return this.#members.get('n2') as Process;
  }

  /** Whether the process under test is the node n1. */
  get hasNode(): boolean {
    return isNode(this.accessPath);
  }

  /** Not for hosts. */
  node(id: string): OpenedNode {
    return this.#members.get(id) as unknown as OpenedNode;
  }

  /** Moves the leadership to a member. Not for hosts. */
  async lead(id: string): Promise<void> {
    await eventually(`${id} leads`, async () => {
      const { leaderId } = await this.node(id).status();
      if (leaderId === null || leaderId === id) return leaderId === id;
      // The leader may have changed meanwhile, or still be transferring.
      await Promise.allSettled([this.node(leaderId).transferLeadership(id)]);
      return false;
    });
  }

  async loseMajority(): Promise<void> {
    await Promise.all(OTHERS.map((id) => this.#members.get(id)?.close({ timeoutMs: 0 })));
  }

  regainMajority(): Promise<void> {
    return this.#open(OTHERS);
  }

  async #open(ids: readonly string[]): Promise<void> {
    await Promise.all(ids.map(async (id) => this.#members.set(id, await this.#openMember(id))));
  }

  #openMember(id: string): Promise<Process> {
    const options = {
      id,
      dataDir: join(this.#directory, id),
      clusterToken: 'access paths',
      peers: Object.fromEntries(IDS.map((peer) => [peer, this.#addressOf(peer, 'peers')])),
      clients: { listen: this.#addressOf(id, 'clients') },
      machines: [inventory, actorStore],
      quotaBytes: QUOTA_BYTES,
      onProblem: () => {},
    };
    if (this.accessPath === 'host' || this.accessPath === 'client of hosts')
      return openHostIn(quickEnvironment, options);
    if (this.accessPath !== 'thread' || id !== 'n1')
      return openNodeIn(quickEnvironment, { ...options, stateMachine: echoMachine() });
    return openNodeWith(pathToFileURL(NODE_THREAD), {
      ...options,
      machines: [compiled('test/runtime/member/machines/inventory.js'), compiled('runtime/actors/store.js')],
      stateMachine: compiled('test/runtime/contracts/echo-machine.js'),
    });
  }

  #connect(): Process {
    const endpoints = IDS.map((id) => this.#addressOf(id, 'clients'));
    return connectIn(quickEnvironment, { id: 'n1', endpoints, requestTimeoutMs: HUNG_MS });
  }

  #addressOf(id: string, port: 'peers' | 'clients'): string {
    return `127.0.0.1:${this.#firstPort + IDS.indexOf(id) + (port === 'peers' ? 0 : IDS.length)}`;
  }

  async #close(): Promise<void> {
    await this.#client?.close({ timeoutMs: 0 });
    await Promise.all([...this.#members.values()].map((member) => member.close({ timeoutMs: 0 })));
  }
}

/** A job whose runs last until the test ends them. */
export function heldJob<Given extends object>() {
  type Run = Given & { readonly end: (result?: string) => void; readonly fail: (error: unknown) => void };
  const runs: Run[] = [];
  return {
    runs,
    job: (given: Given) => new Promise<string | undefined>((end, fail) => runs.push({ ...given, end, fail })),
    run: (count = 1) => eventually(`run ${count} starts`, () => runs[count - 1]),
  };
}

/** The result or the error of a call, which may also throw at once. Never rejects. */
export async function endOf(call: () => unknown): Promise<unknown> {
  try {
    return await call();
  } catch (error) {
    return error;
  }
}

/** Resolves once this many requests wait for the lock. */
export async function untilPending({ locks }: Process, name: string, count: number): Promise<void> {
  await eventually(`${count} requests wait`, async () => (await locks.query(name)).pending.length === count);
}

export const invalid = { name: 'InvalidOptionsError' };

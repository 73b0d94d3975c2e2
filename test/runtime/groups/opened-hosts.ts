/** Hosts in this process, with real files and sockets. */

import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeAll, expect, onTestFinished } from 'vitest';
import type { NodeId } from '../../../generated/vocabulary.ts';
import type { OpenGroupOptions } from '../../../runtime/groups/group-options.ts';
import type { RaftHost } from '../../../runtime/groups/raft-host.ts';
import type { RaftNode } from '../../../runtime/member/raft-node.ts';
import { type OpenHostOptions, openHostIn } from '../../../runtime/node/open/hosts/open-host.ts';
import { freePortRun } from '../../../runtime/server/command-line/start/cluster-ports.ts';
import type { TableOptions } from '../../../runtime/tables/create-table.ts';
import { openTable, type Table } from '../../../runtime/tables/table.ts';
import { Journal } from '../../product/server/opened-nodes.ts';
import { quickEnvironment } from '../node/system/quick-environment.ts';

const NAMES = ['h1', 'h2', 'h3'] as const;
/** Opened by `join`. */
const JOINING = 'h4';
type HostName = (typeof NAMES)[number] | typeof JOINING;

/** Repeats an idempotent call until it succeeds, as it must after an election or once space is freed. */
export async function whenPossible<Result>(call: () => Promise<Result>): Promise<Result> {
  const results: Result[] = [];
  await expect.poll(async () => results.push(await call())).toBe(1);
  return results[0] as Result;
}

export class OpenedHosts {
  /** `kind: detail` of all problems. */
  readonly problems: string[] = [];
  readonly #directory = mkdtempSync(join(tmpdir(), 'raftchart-hosts-'));
  readonly #peers: Readonly<Record<string, string>>;
  readonly #joiningAddress: string;
  readonly #hosts = new Map<HostName, RaftHost>();

  readonly #options: Partial<OpenHostOptions>;

  private constructor(firstPort: number, options: Partial<OpenHostOptions> = {}) {
    this.#options = options;
    this.#peers = Object.fromEntries(NAMES.map((name, at) => [name, `127.0.0.1:${firstPort + at}`]));
    this.#joiningAddress = `127.0.0.1:${firstPort + NAMES.length}`;
  }

  /** Opens three hosts for one test. */
  static async open(): Promise<OpenedHosts> {
    const opened = new OpenedHosts(await freePortRun(NAMES.length + 1));
    onTestFinished(() => opened.#remove());
    await opened.reopen();
    // A new cluster is founded only once all its hosts have met, and the test may stop one at once.
    const haveMet = (one: HostName) =>
      NAMES.every((other) => other === one || opened.host(one).links.isReachable(other as NodeId));
    await expect.poll(() => NAMES.every(haveMet), { interval: 5 }).toBe(true);
    return opened;
  }

  /** Prepares three hosts for one test, but starts none. `start` passes them these options. */
  static async stopped(options: Partial<OpenHostOptions> = {}): Promise<OpenedHosts> {
    const opened = new OpenedHosts(await freePortRun(NAMES.length + 1), options);
    onTestFinished(() => opened.#remove());
    return opened;
  }

  /** Opens a single-host cluster for one test. It has no connection events, which would wake its groups. */
  static async alone(): Promise<RaftHost> {
    const opened = new OpenedHosts(await freePortRun(1));
    onTestFinished(() => opened.#remove());
    return await opened.start('h1', { h1: opened.#peers.h1 ?? '' });
  }

  /** Opens three hosts for all tests of a file, which must not stop them. Call it at the top of the file. */
  static forFile(): () => OpenedHosts {
    let opened: OpenedHosts;
    beforeAll(async () => {
      opened = new OpenedHosts(await freePortRun(NAMES.length + 1));
      await opened.reopen();
      return () => opened.#remove();
    });
    return () => opened;
  }

  host(name: HostName): RaftHost {
    return this.#hosts.get(name) as RaftHost;
  }

  /** Opens the group with an empty journal on all running hosts, in the order of their names. */
  group(name: string, options: OpenGroupOptions = {}): Promise<RaftNode[]> {
    const open = (host: RaftHost) => host.openGroup(name, { stateMachine: new Journal(), ...options });
    return Promise.all(NAMES.flatMap((each) => this.#hosts.get(each) ?? []).map(open));
  }

  /** Opens the table on the first three hosts. */
  async table<Value>(name: string, options: TableOptions) {
    const open = (host: HostName) => openTable<Value>(this.host(host), name, options);
    return (await Promise.all([open('h1'), open('h2'), open('h3')])) as [
      Table<Value>,
      Table<Value>,
      Table<Value>,
    ];
  }

  /** Opens a host that the others do not know, and that knows only one of them. */
  join(known: HostName): Promise<RaftHost> {
    const peers = { [known]: this.#peers[known] ?? '', [JOINING]: this.#joiningAddress };
    return this.start(JOINING, peers);
  }

  /** The `peers` of a cluster with only this host. */
  peersOf(name: HostName): Readonly<Record<string, string>> {
    return { [name]: this.#peers[name] ?? '' };
  }

  dataDirOf(name: HostName): string {
    return join(this.#directory, name);
  }

  async start(
    name: HostName,
    peers = this.#peers,
    options: Partial<OpenHostOptions> = {},
  ): Promise<RaftHost> {
    const host = await openHostIn(quickEnvironment, {
      id: name,
      joinExisting: name === JOINING,
      peers,
      dataDir: this.dataDirOf(name),
      clusterToken: 'shop',
      onProblem: ({ kind, detail }) => this.problems.push(`${kind}: ${detail}`),
      ...this.#options,
      ...options,
    });
    this.#hosts.set(name, host);
    return host;
  }

  async stop(name: HostName): Promise<void> {
    await this.#hosts.get(name)?.close();
    this.#hosts.delete(name);
  }

  async reopen(): Promise<void> {
    await Promise.all(NAMES.map((name) => this.start(name)));
  }

  async close(): Promise<void> {
    for (const name of [...this.#hosts.keys()]) await this.stop(name);
  }

  async #remove(): Promise<void> {
    await this.close();
    rmSync(this.#directory, { recursive: true, force: true });
  }

  /** Backs up the directory of a stopped host, and returns a function that restores the backup. */
  copyOf(name: HostName): () => void {
    const [directory, copy] = [join(this.#directory, name), join(this.#directory, `copy of ${name}`)];
    cpSync(directory, copy, { recursive: true });
    return () => {
      rmSync(directory, { recursive: true });
      cpSync(copy, directory, { recursive: true });
    };
  }
}

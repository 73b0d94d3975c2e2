/** Processes of `raftchart serve`, each of the previous release or of this build. */

import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, onTestFinished, vi } from 'vitest';
import { repository } from '../../../tools/build/repository.ts';
import { PROXY_PORTS } from '../../../tools/verification/torture/proxy-ports.ts';
import { unpack } from '../../runtime/node/storage/released-data.ts';
import { whenAvailable } from '../server/eventually.ts';
import { keysBelow, putForSure } from '../server/gateway-client.ts';
import { ProcessCluster } from '../server/process-cluster.ts';
import { PROGRAM, type ServerProcess } from '../server/server-process.ts';
import { type Build, loadRelease } from './released-source.ts';

const FOUNDERS = ['n1', 'n2', 'n3'];
const JOINER = 'n4';
const LINK_PRELOAD = pathToFileURL(join(repository, 'dist/tools/verification/torture/link-preload.js'));

const { binary } = await loadRelease();

interface OldData {
  readonly token: string;
  readonly kvs: readonly unknown[];
  readonly members: readonly { readonly name: string; readonly peerURLs: readonly [string] }[];
}

export class MixedServers {
  readonly processes: ProcessCluster;
  readonly #flags: readonly string[];
  /** All processes so far, including those that have ended. */
  readonly #launched: ServerProcess[] = [];
  readonly #keys: string[] = [];

  private constructor(processes: ProcessCluster, flags: readonly string[]) {
    this.processes = processes;
    this.#flags = flags;
  }

  /** n1, n2 and n3 are the founders, and n4 can be added. None runs yet. */
  static async empty(): Promise<MixedServers> {
    return new MixedServers(await ProcessCluster.prepare([...FOUNDERS, JOINER]), []);
  }

  /** The founders have directories at cluster version 1. `kvs` are their keys, which all sort before `~`. */
  static async withOldData() {
    const { processes } = await MixedServers.empty();
    const { token, kvs, members } = unpack<OldData>(4, FOUNDERS, dirname(processes.dataDirOf('n1'))).expected;
    // Other programs may listen at the addresses in the logs, so the servers dial their new ports instead.
    const ports = members.map(({ name, peerURLs }) => [
      new URL(peerURLs[0]).port,
      Number(new URL(processes.endpointOf(name)).port) + 1,
    ]);
    vi.stubEnv(PROXY_PORTS, JSON.stringify(Object.fromEntries(ports)));
    vi.stubEnv('NODE_OPTIONS', `--import=${LINK_PRELOAD}`);
    onTestFinished(() => void vi.unstubAllEnvs());
    return { servers: new MixedServers(processes, [`--initial-cluster-token=${token}`]), kvs };
  }

  get #running(): string[] {
    return this.#launched.filter(({ isRunning }) => isRunning).map(({ name }) => name);
  }

  async start(name: string, build: Build): Promise<void> {
    const { processes } = this;
    if (processes.isUp(name)) await processes.server(name).end('SIGTERM');
    processes.program = build === 'current' ? PROGRAM : binary;
    // The joiner has no token, so it asks for the cluster id in a handshake at its first cluster version.
    const server =
      name === JOINER
        ? processes.launch(name, 'existing', processes.names)
        : processes.launch(name, 'new', FOUNDERS, this.#flags);
    this.#launched.push(server);
    await server.listening();
  }

  /** Also checks that no refusal of a peer, such as `wrongVersion`, persists. */
  async expectToWork(): Promise<void> {
    const endpoints = this.#running.map((name) => this.processes.endpointOf(name));
    for (const endpoint of endpoints) {
      const key = `~${this.#keys.length}`;
      await putForSure(endpoint, key, '');
      this.#keys.push(key);
    }
    for (const endpoint of endpoints) {
      expect((await keysBelow(endpoint, '~')).map(({ key }) => key)).toEqual(this.#keys.toSorted());
      const metrics = async () => await (await fetch(`${endpoint}/metrics`)).text();
      await expect
        .poll(async () => (await metrics()).match(/^raftchart_peer_reachable\{.*\} 1$/gm))
        .toHaveLength(endpoints.length - 1);
    }
    for (const { output } of this.#launched)
      expect(output).not.toMatch(/otherHistory|otherFounders|lostData|"level":"(error|fatal)"/);
  }

  /** Waits until every running server reports these versions. `version` is the store version. */
  async expectVersions(versions: { clusterVersion: number; version?: number }): Promise<void> {
    for (const name of this.#running)
      await expect
        .poll(async () => await (await fetch(`${this.processes.endpointOf(name)}/upgrade`)).json())
        .toMatchObject(versions);
  }

  async letLead(name: string): Promise<void> {
    const { processes } = this;
    const targetID = await processes.idOf(name, name);
    await processes.until(`${name} leads`, async () => {
      const leader = await processes.leader();
      if (leader !== name) await processes.call(leader, 'maintenance/transfer-leadership', { targetID });
      return leader === name;
    });
  }

  async addUser(at: string, name: string): Promise<void> {
    const add = () => this.processes.call(at, 'auth/user/add', { name, password: 'secret' });
    // An attempt with an unknown outcome may have added the user.
    await whenAvailable(add).catch((error) => expect(String(error)).toContain('user name already exists'));
  }

  async expectUsers(users: readonly string[]): Promise<void> {
    for (const name of this.#running)
      expect(await whenAvailable(() => this.processes.call(name, 'auth/user/list', {}))).toMatchObject({
        users,
      });
  }
}

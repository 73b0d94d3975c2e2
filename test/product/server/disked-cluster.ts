/** Three server processes with disks that the test controls, and clients whose history is checked. */

import { execFileSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { expect, onTestFinished } from 'vitest';
import { Clients } from '../../../tools/verification/torture/clients.ts';
import { awaitProgress, differences } from '../../../tools/verification/torture/final-check.ts';
import { Gateway } from '../../../tools/verification/torture/gateway.ts';
import { TortureCluster } from '../../../tools/verification/torture/torture-cluster.ts';
import type { TortureServer } from '../../../tools/verification/torture/torture-server.ts';
import { newDirectory } from '../../setup/new-directory.ts';
import { eventually, HUNG_MS } from './eventually.ts';
import { PROGRAM } from './server-process.ts';

const CALL_TIMEOUT_MS = 1500;
const MAX_THINK_MS = 100;

export class DiskedCluster {
  readonly clients: Clients;
  /** Waits for each response, unlike the gateway that the load clients use. */
  readonly gateway = new Gateway(HUNG_MS);
  readonly servers: readonly TortureServer[];
  /** Messages about servers that exited although their disks worked. */
  readonly unexpectedExits: string[];
  readonly #cluster: TortureCluster;
  readonly #mounted: string[] = [];

  private constructor(cluster: TortureCluster, unexpectedExits: string[]) {
    this.#cluster = cluster;
    this.servers = cluster.servers;
    this.unexpectedExits = unexpectedExits;
    this.clients = new Clients({
      seed: 1,
      count: 6,
      endpoints: cluster.endpoints,
      timeoutMs: CALL_TIMEOUT_MS,
      maxThinkMs: MAX_THINK_MS,
      staleShare: 0,
    });
  }

  /** Creates directories and chooses ports; no server runs yet. Everything is removed after the test. */
  static async prepare(): Promise<DiskedCluster> {
    const directory = newDirectory();
    const unexpectedExits: string[] = [];
    const onUnexpectedExit = (message: string) => void unexpectedExits.push(message);
    const cluster = await TortureCluster.prepare({
      directory,
      serverCount: 3,
      traces: false,
      program: PROGRAM,
      onUnexpectedExit,
    });
    const disked = new DiskedCluster(cluster, unexpectedExits);
    onTestFinished(() => disked.#destroy());
    return disked;
  }

  /** Gives every server a disk of this size before it starts. Returns false if mounting is not allowed. */
  mountDisks(bytes: number): boolean {
    try {
      for (const { dataDir } of this.servers) {
        mkdirSync(dataDir, { recursive: true });
        const given = ['-t', 'tmpfs', '-o', `size=${bytes}`, 'none', dataDir];
        execFileSync('/bin/mount', given, { stdio: 'ignore' });
        this.#mounted.push(dataDir);
      }
      return true;
    } catch {
      return false;
    }
  }

  /** Starts all servers, and waits until each has acknowledged a put. */
  async start(): Promise<void> {
    for (const server of this.servers) server.start();
    expect(await awaitProgress(this.#cluster, this.clients, HUNG_MS)).toBeTypeOf('number');
  }

  async leader(): Promise<TortureServer> {
    return eventually('a server leads', () => this.servers.find(({ name }) => name === this.#cluster.leader));
  }

  /** The leader that the other two servers agree on, if it is one of them. */
  leaderBesides(former: TortureServer): TortureServer | undefined {
    const others = this.servers.filter((server) => server !== former);
    return others.find(({ name }) => others.every(({ leaderId }) => leaderId === name));
  }

  /** Waits until one of the other two leads, and returns it. */
  async successorOf(former: TortureServer): Promise<TortureServer> {
    return eventually(`the others than ${former.name} follow one of them`, () => this.leaderBesides(former));
  }

  /** Waits for `count` more successful client calls. */
  async progress(count: number): Promise<void> {
    const goal = this.clients.counts.ok + count;
    await eventually(`${count} more calls succeed`, () => this.clients.counts.ok >= goal);
  }

  /**
   * Ends the load and checks the cluster: a put through every server succeeds, all servers have the same data
   * with every acknowledged write, the history is linearizable, and no server has exited unexpectedly.
   */
  async expectHealed(): Promise<void> {
    const { clients, unexpectedExits } = this;
    expect(await awaitProgress(this.#cluster, clients, HUNG_MS)).toBeTypeOf('number');
    await clients.stop();
    expect(await differences(this.#cluster, clients, HUNG_MS)).toEqual([]);
    expect(clients.history.judge(HUNG_MS).verdict).toBe('ok');
    expect(unexpectedExits).toEqual([]);
  }

  async #destroy(): Promise<void> {
    await this.clients.stop();
    this.clients.gateway.close();
    this.gateway.close();
    await this.#cluster.destroy();
    for (const directory of this.#mounted) execFileSync('/bin/umount', [directory]);
  }
}

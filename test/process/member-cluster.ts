/** Server processes that are added to a cluster and removed from it through etcd's API. */

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { urlOf } from '../../runtime/node/endpoint.ts';
import { freePortRun } from '../../runtime/server/command-line/start/cluster-ports.ts';
import { type Member, membersFrom } from '../../runtime/server/command-line/start/members.ts';
import type { ServerExit } from '../../runtime/server/command-line/start/server-process.ts';
import { HUNG_MS, whenAvailable } from './eventually.ts';
import { ServerProcess } from './server-process.ts';

/** A member in the gateway's JSON format. */
export interface GatewayMember {
  readonly ID: string;
  readonly name?: string;
  readonly peerURLs: readonly string[];
  readonly isLearner?: boolean;
}

interface GatewayAnswer {
  readonly members?: readonly GatewayMember[];
  readonly member?: GatewayMember;
  readonly header?: { readonly member_id: string };
  readonly leader?: string;
  readonly message?: string;
}

/** Polling without pauses would slow the cluster down, because each response may need a majority. */
const POLL_MS = 50;

export class MemberCluster {
  readonly #directory: string;
  readonly #members: readonly Member[];
  readonly #servers = new Map<string, ServerProcess>();

  private constructor(directory: string, members: readonly Member[]) {
    this.#directory = directory;
    this.#members = members;
  }

  /** Creates a directory and chooses ports for servers of these names; nothing runs yet. */
  static async prepare(names: readonly string[]): Promise<MemberCluster> {
    const members = membersFrom(await freePortRun(2 * names.length), names);
    return new MemberCluster(await mkdtemp(join(tmpdir(), 'raftchart-members-')), members);
  }

  endpointOf(name: string): string {
    return urlOf(this.#memberOf(name).client);
  }

  peerUrlOf(name: string): string {
    return urlOf(this.#memberOf(name).peer);
  }

  isUp(name: string): boolean {
    const server = this.#servers.get(name);
    return server?.isRunning === true && server.isListening;
  }

  server(name: string): ServerProcess {
    return this.#servers.get(name) as ServerProcess;
  }

  /** Starts an initial voter, or an added server (`existing`), without waiting for it. */
  launch(
    name: string,
    clusterState: 'new' | 'existing',
    listed: readonly string[],
    flags: readonly string[] = [],
  ): ServerProcess {
    const server = new ServerProcess({
      member: this.#memberOf(name),
      listed: listed.map((other) => this.#memberOf(other)),
      directory: this.#directory,
      clusterState,
      flags,
    });
    this.#servers.set(name, server);
    return server;
  }

  dataDirOf(name: string): string {
    return join(this.#directory, name);
  }

  /** Deletes the data of a server. */
  wipe(name: string): Promise<void> {
    return rm(join(this.#directory, name), { recursive: true });
  }

  kill(name: string): Promise<ServerExit> {
    return this.server(name).end('SIGKILL');
  }

  /** Sends a request to a server. Rejects with the server's error message. */
  async call(name: string, path: string, body: unknown): Promise<GatewayAnswer> {
    const response = await fetch(`${this.endpointOf(name)}/v3/${path}`, {
      method: 'POST',
      body: JSON.stringify(body),
      signal: AbortSignal.timeout(HUNG_MS),
    });
    const answer = (await response.json()) as GatewayAnswer;
    if (!response.ok) throw new Error(`${path}: ${answer.message}`);
    return answer;
  }

  /** A linearizable read, because a follower may not have applied the latest change yet. */
  async members(at: string): Promise<readonly GatewayMember[]> {
    const list = () => this.call(at, 'cluster/member/list', { linearizable: true });
    return (await whenAvailable(list)).members ?? [];
  }

  async idOf(name: string, at: string): Promise<string> {
    const member = (await this.members(at)).find((each) => each.peerURLs.includes(this.peerUrlOf(name)));
    if (member === undefined) throw new Error(`${at} does not list ${name}.`);
    return member.ID;
  }

  /**
   * Retries until `at` lists the server. A request during an election may be lost, and a duplicate is
   * rejected.
   */
  async add(name: string, at: string): Promise<void> {
    const peerUrl = this.peerUrlOf(name);
    await this.until(`${at} lists ${name}`, async () => {
      await this.call(at, 'cluster/member/add', { peerURLs: [peerUrl] }).catch(() => undefined);
      return (await this.members(at)).some(({ peerURLs }) => peerURLs.includes(peerUrl));
    });
  }

  /** Retries until `at` no longer lists the server. */
  async remove(ID: string, at: string): Promise<void> {
    await this.until(`${at} no longer lists ${ID}`, async () => {
      await this.call(at, 'cluster/member/remove', { ID }).catch(() => undefined);
      return (await this.members(at)).every((member) => member.ID !== ID);
    });
  }

  /** Adds a server through `at`, starts it, and waits until `at` lists it as a voter. */
  async grow(name: string, at: string, listed: readonly string[]): Promise<void> {
    await this.add(name, at);
    await this.launch(name, 'existing', listed).listening();
    await this.until(`${name} votes`, async () =>
      (await this.members(at)).some((member) => member.name === name && member.isLearner !== true),
    );
  }

  /**
   * Starts a cluster that the first server leads for the whole test, however busy the machine is. Only the
   * second one has a normal election timeout, until it has been elected and has transferred leadership.
   */
  async startWithoutElections(names: readonly [string, string, ...string[]]): Promise<void> {
    const [leader, starter] = names;
    const flags = [`--election-timeout=${10 * HUNG_MS}`];
    const servers = names.map((name) => this.launch(name, 'new', names, name === starter ? [] : flags));
    await Promise.all(servers.map((server) => server.listening()));
    const targetID = await this.idOf(leader, starter);
    await this.until(`${leader} leads`, async () => {
      if (this.server(leader).leaderId === leader) return true;
      await this.call(starter, 'maintenance/transfer-leadership', { targetID });
      return false;
    });
    await this.kill(starter);
    const restarted = this.launch(starter, 'new', names, flags);
    await restarted.listening();
    await this.until(`${starter} follows ${leader}`, async () => restarted.leaderId === leader);
  }

  /** Waits for a server that reports its own leadership, and returns its name. */
  async leader(): Promise<string> {
    let leader = '';
    await this.until('a server leads', async () => {
      for (const [name, { isRunning }] of this.#servers) {
        if (!isRunning) continue;
        const { header, leader: id } = await this.call(name, 'maintenance/status', {});
        if (id !== undefined && header?.member_id === id) leader = name;
      }
      return leader !== '';
    });
    return leader;
  }

  /** Polls until the check holds. A check that rejects is retried, too. */
  async until(what: string, holds: () => Promise<boolean>): Promise<void> {
    for (const end = performance.now() + HUNG_MS; ; ) {
      if (await holds().catch(() => false)) return;
      if (performance.now() > end) throw new Error(`Waited ${HUNG_MS} ms in vain: ${what}.`);
      await pause(POLL_MS);
    }
  }

  async destroy(): Promise<void> {
    await Promise.all([...this.#servers.values()].map((server) => server.end('SIGKILL')));
    await rm(this.#directory, { recursive: true, force: true });
  }

  #memberOf(name: string): Member {
    return this.#members.find((member) => member.name === name) as Member;
  }
}

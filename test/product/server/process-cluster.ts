/**
 * Server processes with their own directories. They can be killed, paused and restarted, and added to the
 * cluster or removed from it through etcd's API.
 */

import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { hostAndPort, urlOf } from '../../../runtime/node/transport/endpoint.ts';
import { freePortRun } from '../../../runtime/server/command-line/start/cluster-ports.ts';
import { type Member, membersFrom, serverNames } from '../../../runtime/server/command-line/start/members.ts';
import type { ServerExit } from '../../../runtime/server/command-line/start/server-process.ts';
import { restoreDirectory } from '../../../runtime/server/snapshot-files/restored-directory.ts';
import { type AtEnd, newDirectory } from '../../setup/new-directory.ts';
import { eventually, HUNG_MS, whenAvailable } from './eventually.ts';
import { responseTo } from './gateway-client.ts';
import { PROGRAM, ServerProcess, TOKEN } from './server-process.ts';

/** A member in the gateway's JSON format. */
interface GatewayMember {
  readonly ID: string;
  readonly name?: string;
  readonly peerURLs: readonly string[];
  readonly isLearner?: boolean;
}

interface GatewayResponse {
  readonly members?: readonly GatewayMember[];
  readonly header?: { readonly member_id: string };
  readonly leader?: string;
}

/** Polling without pauses would slow the cluster down, because each response may need a majority. */
const POLL_MS = 50;

export class ProcessCluster {
  readonly names: readonly string[];
  /** The binary of the servers that start from now on. */
  program = PROGRAM;
  readonly #directory: string;
  readonly #servers = new Map<string, ServerProcess>();
  #members: readonly Member[] = [];

  private constructor(names: readonly string[], directory: string) {
    this.names = names;
    this.#directory = directory;
  }

  /** Creates a directory and chooses ports; nothing runs yet. Everything is removed at the end. */
  static async prepare(names = serverNames(3), atEnd: AtEnd = onTestFinished): Promise<ProcessCluster> {
    const cluster = new ProcessCluster(names, newDirectory(atEnd));
    atEnd(async () => {
      await cluster.kill(...cluster.#servers.keys());
    });
    await cluster.chooseAddresses();
    return cluster;
  }

  /** Servers that start from now on use new ports. */
  async chooseAddresses(): Promise<void> {
    this.#members = membersFrom(await freePortRun(2 * this.names.length), this.names);
  }

  get endpoints(): string[] {
    return this.names.map((name) => this.endpointOf(name));
  }

  endpointOf(name: string): string {
    return urlOf(this.#memberOf(name).client);
  }

  dataDirOf(name: string): string {
    return join(this.#directory, name);
  }

  othersThan(name: string): string[] {
    return this.names.filter((other) => other !== name);
  }

  isUp(name: string): boolean {
    const server = this.#servers.get(name);
    return server?.isRunning === true && server.isListening;
  }

  server(name: string): ServerProcess {
    const server = this.#servers.get(name);
    if (server === undefined) throw new Error(`${name} was never started.`);
    return server;
  }

  /** Starts servers, and waits until each accepts clients. */
  async start(names = this.names): Promise<void> {
    await Promise.all(names.map((name) => this.launch(name).listening()));
  }

  /**
   * Starts an initial voter, or an added server (`existing`), with `listed` as its initial cluster. Does not
   * wait for it, because it may refuse to start.
   */
  launch(
    name: string,
    clusterState: 'new' | 'existing' = 'new',
    listed = this.names,
    flags: readonly string[] = [],
  ): ServerProcess {
    if (this.#servers.get(name)?.isRunning === true) throw new Error(`${name} runs already.`);
    const server = new ServerProcess({
      member: this.#memberOf(name),
      listed: listed.map((other) => this.#memberOf(other)),
      directory: this.#directory,
      clusterState,
      flags,
      program: this.program,
    });
    this.#servers.set(name, server);
    return server;
  }

  /** Creates the data of the initial voters from a snapshot file. */
  async restore(path: string, names = this.names): Promise<void> {
    const members = new Map(names.map((name) => [name, hostAndPort(this.#memberOf(name).peer)]));
    const restoration = { path, members, token: TOKEN, skipsHashCheck: false, skippedRevisions: 0 };
    for (const name of names) await restoreDirectory({ ...restoration, name, dataDir: this.dataDirOf(name) });
  }

  /** Deletes the data of a server. */
  wipe(name: string): Promise<void> {
    return rm(this.dataDirOf(name), { recursive: true });
  }

  /** Kills the servers, and waits until they have exited. */
  kill(...names: readonly string[]): Promise<ServerExit[]> {
    return Promise.all(names.map((name) => this.server(name).end('SIGKILL')));
  }

  /** Waits until all running servers report the same leader, which must run. */
  leader(): Promise<string> {
    return eventually('all running servers report the same leader', () => {
      const running = [...this.#servers.values()].filter(({ isRunning, isPaused }) => isRunning && !isPaused);
      const named = new Set(running.map(({ leaderId }) => leaderId));
      const [leaderId] = named;
      return named.size === 1 && running.find(({ name }) => name === leaderId)?.name;
    });
  }

  /** Sends a request to a server. Rejects with the server's error message. */
  call(name: string, path: string, body: object): Promise<GatewayResponse> {
    return responseTo((gateway) => gateway.call<GatewayResponse>(this.endpointOf(name), path, body));
  }

  /** A linearizable read, because a follower may not have applied the latest change yet. */
  async members(at: string): Promise<readonly GatewayMember[]> {
    const list = () => this.call(at, 'cluster/member/list', { linearizable: true });
    return (await whenAvailable(list)).members ?? [];
  }

  async idOf(name: string, at: string): Promise<string> {
    const member = (await this.members(at)).find((each) =>
      each.peerURLs.includes(urlOf(this.#memberOf(name).peer)),
    );
    if (member === undefined) throw new Error(`${at} does not list ${name}.`);
    return member.ID;
  }

  /**
   * Retries until `at` lists the server. A request during an election may be lost, and a duplicate is
   * rejected.
   */
  async add(name: string, at: string): Promise<void> {
    const peerUrl = urlOf(this.#memberOf(name).peer);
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
    // With these timeouts a lost vote is never repeated, so the followers must have reconnected as well.
    for (const name of names)
      await this.until(`${name} is connected to all others`, async () => {
        const metrics = await (await fetch(`${this.endpointOf(name)}/metrics`)).text();
        return metrics.match(/^raftchart_peer_reachable\{.*\} 1$/gm)?.length === names.length - 1;
      });
  }

  /**
   * Waits for a server that reports its own leadership, and returns its name. Unlike `leader`, it also finds
   * an added server, which the others know only by its id.
   */
  async leaderByStatus(): Promise<string> {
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
    await eventually(what, () => holds().catch(() => false), { pollMs: POLL_MS });
  }

  #memberOf(name: string): Member {
    const member = this.#members.find((each) => each.name === name);
    if (member === undefined)
      throw new Error(`Unknown server ${name}. Choose from ${this.names.join(', ')}.`);
    return member;
  }
}

/** Three server processes with their own directories, which can be killed, paused and restarted. */

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { urlOf } from '../../runtime/node/endpoint.ts';
import { freePortRun } from '../../runtime/server/command-line/start/cluster-ports.ts';
import { type Member, membersFrom, serverNames } from '../../runtime/server/command-line/start/members.ts';
import type { ServerExit } from '../../runtime/server/command-line/start/server-process.ts';
import { eventually } from './eventually.ts';
import { ServerProcess } from './server-process.ts';

const NAMES = serverNames(3);

export class ProcessCluster {
  readonly names: readonly string[] = NAMES;
  readonly #directory: string;
  readonly #members: readonly Member[];
  readonly #servers = new Map<string, ServerProcess>();

  private constructor(directory: string, members: readonly Member[]) {
    this.#directory = directory;
    this.#members = members;
  }

  /** Creates a directory and chooses ports. Nothing runs yet, so `destroy` can always follow. */
  static async prepare(): Promise<ProcessCluster> {
    const members = membersFrom(await freePortRun(2 * NAMES.length), NAMES);
    return new ProcessCluster(await mkdtemp(join(tmpdir(), 'raftchart-process-')), members);
  }

  get endpoints(): string[] {
    return NAMES.map((name) => this.endpointOf(name));
  }

  endpointOf(name: string): string {
    return urlOf(this.#memberOf(name).client);
  }

  dataDirOf(name: string): string {
    return join(this.#directory, name);
  }

  othersThan(name: string): string[] {
    return NAMES.filter((other) => other !== name);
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
  async start(names: readonly string[] = NAMES): Promise<void> {
    await Promise.all(names.map((name) => this.launch(name).listening()));
  }

  /** Starts a server without waiting, because it may refuse to start. */
  launch(name: string): ServerProcess {
    if (this.#servers.get(name)?.isRunning === true) throw new Error(`${name} runs already.`);
    const server = new ServerProcess({
      member: this.#memberOf(name),
      listed: this.#members,
      directory: this.#directory,
    });
    this.#servers.set(name, server);
    return server;
  }

  /** Kills the servers, and waits until they have exited. */
  kill(names: readonly string[]): Promise<ServerExit[]> {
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

  async destroy(): Promise<void> {
    await Promise.all([...this.#servers.values()].map((server) => server.end('SIGKILL')));
    await rm(this.#directory, { recursive: true, force: true });
  }

  #memberOf(name: string): Member {
    const member = this.#members.find((each) => each.name === name);
    if (member === undefined) throw new Error(`Unknown server ${name}. Choose from ${NAMES.join(', ')}.`);
    return member;
  }
}

/** Runs `raftchart serve` in a separate process, which reports its address and the leader. */

import { join } from 'node:path';
import { type Member, memberFlags, toArguments } from '../../../runtime/server/command-line/start/members.ts';
import {
  ServerProcess as LocalProcess,
  type ServerExit,
} from '../../../runtime/server/command-line/start/server-process.ts';
import { eventually } from './eventually.ts';

/** The bundle from bundle-program.ts. It lies at the same directory depth as its sources. */
export const PROGRAM = join(import.meta.dirname, '../../../dist/tools/bundled/main.cjs');

export interface ServerOptions {
  readonly member: Member;
  /** The servers in `--initial-cluster`. */
  readonly listed: readonly Member[];
  /** For the data and logs of all servers. */
  readonly directory: string;
  /** Default: new. */
  readonly clusterState?: 'new' | 'existing';
  /** More flags. */
  readonly flags?: readonly string[];
  /** Default: the binary of this checkout. */
  readonly program?: string;
}

export const TOKEN = 'process-test';

export class ServerProcess extends LocalProcess {
  readonly name: string;
  #isPaused = false;

  constructor({
    member,
    listed,
    directory,
    clusterState = 'new',
    flags = [],
    program = PROGRAM,
  }: ServerOptions) {
    const ofCluster = { 'initial-cluster-state': clusterState, 'initial-cluster-token': TOKEN };
    super({
      entryPoint: program,
      flags: [...toArguments({ ...memberFlags(member, listed, directory), ...ofCluster }), ...flags],
      execArgv: [],
      logPath: join(directory, `${member.name}.log`),
    });
    this.name = member.name;
  }

  get isPaused(): boolean {
    return this.#isPaused;
  }

  /** Rejects with its output if it exits before it accepts clients. */
  async listening(): Promise<void> {
    await this.#listeningOrEnded();
    if (!this.isListening) throw new Error(`${this.name} ended before it listened:\n${this.output}`);
  }

  /** Resolves when a server that must not start has exited. Rejects if it accepts clients. */
  async failedStart(): Promise<ServerExit> {
    await this.#listeningOrEnded();
    if (this.isListening) throw new Error(`${this.name} listens, and should have refused to start.`);
    return this.ended;
  }

  pause(): void {
    this.#isPaused = true;
    this.signal('SIGSTOP');
  }

  resume(): void {
    this.#isPaused = false;
    this.signal('SIGCONT');
  }

  /** Sends the signal, and waits until the process has exited. SIGKILL also kills a paused one. */
  end(signal: 'SIGKILL' | 'SIGTERM' | 'SIGINT'): Promise<ServerExit> {
    this.signal(signal);
    return this.ended;
  }

  #listeningOrEnded(): Promise<unknown> {
    return eventually(`${this.name} listens or ends`, () => this.isListening || !this.isRunning);
  }
}

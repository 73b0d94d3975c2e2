/** A real etcd with one member, and its command-line tools. */

import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { promisify } from 'node:util';
import { onTestFinished } from 'vitest';
import { urlOf } from '../../runtime/node/endpoint.ts';
import { freePortRun } from '../../runtime/server/command-line/start/cluster-ports.ts';
import {
  type Member,
  memberFlags,
  membersFrom,
  toArguments,
} from '../../runtime/server/command-line/start/members.ts';
import { type AtEnd, newDirectory } from '../new-directory.ts';
import { isInstalled } from '../programs.ts';
import { pollPause } from './eventually.ts';

const run = async (...words: string[]) => (await promisify(execFile)('/usr/bin/env', words)).stdout;

/** Resolves with stdout. Rejects with an error that quotes stderr. */
export const etcdctl = (url: string, ...words: string[]) =>
  run('etcdctl', `--endpoints=${url}`, '--dial-timeout=4m', '--command-timeout=4m', ...words);

/** etcd 3.4 has these commands in etcdctl. */
export const etcdutl = (...words: string[]) => run(isInstalled('etcdutl') ? 'etcdutl' : 'etcdctl', ...words);

export class EtcdProcess {
  readonly url: string;
  readonly dataDir: string;
  readonly #child: ChildProcess;
  readonly #closed: Promise<unknown>;

  private constructor(flags: ReturnType<typeof memberFlags>) {
    this.url = flags['listen-client-urls'];
    this.dataDir = flags['data-dir'];
    const fast = [
      '--unsafe-no-fsync',
      '--bcrypt-cost=4',
      '--heartbeat-interval=10',
      '--election-timeout=100',
    ];
    this.#child = spawn('/usr/bin/env', ['etcd', ...toArguments(flags), ...fast], { stdio: 'ignore' });
    this.#closed = once(this.#child, 'close');
  }

  /** Starts with an empty store, or restores a snapshot first. */
  static async start(
    snapshot?: { readonly path: string },
    atEnd: AtEnd = onTestFinished,
  ): Promise<EtcdProcess> {
    const members = membersFrom(await freePortRun(2), ['default']);
    const [member] = members as [Member];
    const flags = memberFlags(member, members, newDirectory(atEnd));
    if (snapshot !== undefined) {
      const ofMember = toArguments({
        'data-dir': flags['data-dir'],
        'initial-cluster': flags['initial-cluster'],
        'initial-advertise-peer-urls': urlOf(member.peer),
      });
      await etcdutl('snapshot', 'restore', snapshot.path, ...ofMember);
    }
    const etcd = new EtcdProcess(flags);
    atEnd(() => etcd.stop('SIGKILL'));
    while (!(await etcd.#isHealthy())) await pollPause();
    return etcd;
  }

  async stop(signal: 'SIGKILL' | 'SIGTERM'): Promise<void> {
    this.#child.kill(signal);
    await this.#closed;
  }

  #isHealthy(): Promise<boolean> {
    if (this.#child.exitCode !== null) throw new Error(`etcd has exited with code ${this.#child.exitCode}.`);
    return fetch(`${this.url}/health`).then(
      ({ ok }) => ok,
      () => false,
    );
  }
}

/** A real etcd with one member, and its command-line tools. */

import { onTestFinished } from 'vitest';
import { urlOf } from '../../../runtime/node/transport/endpoint.ts';
import { freePortRun } from '../../../runtime/server/command-line/start/cluster-ports.ts';
import {
  type Member,
  memberFlags,
  membersFrom,
  toArguments,
} from '../../../runtime/server/command-line/start/members.ts';
import { Subprocess } from '../../../tools/lib/subprocess.ts';
import { type AtEnd, newDirectory } from '../../setup/new-directory.ts';
import { isInstalled } from '../../setup/programs.ts';
import { TestProcess } from '../../setup/test-process.ts';

const run = (...command: string[]) =>
  new Subprocess(command, { stdio: ['ignore', 'pipe', 'pipe'] }).succeeded();

const etcdctlAt = (url: string) => ['etcdctl', `--endpoints=${url}`];

/** Resolves with stdout. Rejects with an error that quotes the output. */
export const etcdctl = (url: string, ...words: readonly string[]) =>
  run(...etcdctlAt(url), '--dial-timeout=4m', '--command-timeout=4m', ...words);

/** For the commands that go on until they are killed, such as `watch` and `lock`. */
export const startEtcdctl = (url: string, ...words: readonly string[]) =>
  new TestProcess([...etcdctlAt(url), ...words]);

/** etcd 3.4 has these commands in etcdctl. */
export const etcdutl = (...words: string[]) => run(isInstalled('etcdutl') ? 'etcdutl' : 'etcdctl', ...words);

const FAST = ['--unsafe-no-fsync', '--bcrypt-cost=4', '--heartbeat-interval=10', '--election-timeout=100'];

export class EtcdProcess extends TestProcess {
  readonly url: string;
  readonly dataDir: string;

  private constructor(flags: ReturnType<typeof memberFlags>, atEnd: AtEnd) {
    super(['etcd', ...toArguments(flags), ...FAST], { atEnd });
    this.url = flags['listen-client-urls'];
    this.dataDir = flags['data-dir'];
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
    const etcd = new EtcdProcess(flags, atEnd);
    await etcd.serves(() => fetch(`${etcd.url}/health`).then(({ ok }) => ok));
    return etcd;
  }
}

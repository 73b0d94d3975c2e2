/** Clusters of nodes or hosts in this process, with real files, sockets and client ports. */

import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { defineMachine, map } from '../../../runtime/member/machines/define-machine.ts';
import { restoreBackup } from '../../../runtime/node/backup/restore-backup.ts';
import { type OpenHostOptions, openHostIn } from '../../../runtime/node/open/hosts/open-host.ts';
import { type OpenNodeOptions, openNodeIn } from '../../../runtime/node/open/open-node.ts';
import type { StateMachine } from '../../../runtime/raft/state-machine.ts';
import { freePortRun } from '../../../runtime/server/command-line/start/cluster-ports.ts';
import { quickEnvironment } from '../../runtime/node/system/quick-environment.ts';
import { newDirectory } from '../../setup/new-directory.ts';

export const ADMIN_SECRET = 'for operators';
export const CLIENT_SECRET = 'for clients';
/** Ports for this many members, of which the first ones found the cluster. */
const MAX_MEMBERS = 5;

export const bank = defineMachine({
  name: 'bank',
  state: { balances: map<number>() },
  commands: {
    deposit: ({ balances }, { name, amount }: { name: string; amount: number }) =>
      void balances.set(name, (balances.get(name) ?? 0) + amount),
  },
});

/** A byte-level machine that counts its commands. */
export function newCounter(): StateMachine {
  let count = 0;
  const encoded = () => Buffer.from(String(count));
  return {
    apply: () => Buffer.from(String(++count)),
    query: encoded,
    snapshot() {
      const chunks = [encoded()];
      return { next: () => chunks.shift() ?? null, close() {} };
    },
    restore() {
      const chunks: Buffer[] = [];
      return {
        write: (chunk) => void chunks.push(Buffer.from(chunk)),
        finish() {
          count = Number(Buffer.concat(chunks));
        },
        abandon() {},
      };
    },
  };
}

export class LibraryCluster {
  /** `kind: detail` of all problems. */
  readonly problems: string[] = [];
  readonly founders: readonly string[];
  readonly #directory = newDirectory();
  readonly #firstPort: number;
  readonly #ids: string[];

  private constructor(founders: readonly string[], firstPort: number) {
    this.founders = founders;
    this.#ids = [...founders];
    this.#firstPort = firstPort;
  }

  static async prepare(...founders: readonly string[]): Promise<LibraryCluster> {
    return new LibraryCluster(founders, await freePortRun(2 * MAX_MEMBERS));
  }

  /** Prepares a cluster whose members all have the backup. */
  static async restored(files: string | readonly string[], ...founders: readonly string[]) {
    const cluster = await LibraryCluster.prepare(...founders);
    for (const id of founders) await restoreBackup(files, cluster.dataDirOf(id));
    return cluster;
  }

  dataDirOf(id: string): string {
    return join(this.#directory, id);
  }

  addressOf(id: string, offset = 0): string {
    if (!this.#ids.includes(id)) this.#ids.push(id);
    return `127.0.0.1:${this.#firstPort + offset + this.#ids.indexOf(id)}`;
  }

  endpointOf(id: string): string {
    return this.addressOf(id, MAX_MEMBERS);
  }

  async node(id: string, options: Partial<OpenNodeOptions> = {}) {
    const node = await openNodeIn(quickEnvironment, { ...this.#optionsOf(id), ...options });
    onTestFinished(() => node.stop());
    return node;
  }

  async host(id: string, options: Partial<OpenHostOptions> = {}) {
    const host = await openHostIn(quickEnvironment, { ...this.#optionsOf(id), ...options });
    onTestFinished(() => host.close());
    return host;
  }

  nodes(options: () => Partial<OpenNodeOptions> = () => ({})) {
    return Promise.all(this.founders.map((id) => this.node(id, options()))).then(nonEmpty);
  }

  hosts() {
    return Promise.all(this.founders.map((id) => this.host(id))).then(nonEmpty);
  }

  #optionsOf(id: string) {
    return {
      id,
      dataDir: this.dataDirOf(id),
      clusterToken: 'shop',
      peers: Object.fromEntries([...this.founders, id].map((each) => [each, this.addressOf(each)])),
      joinExisting: !this.founders.includes(id),
      machines: [bank],
      clients: { listen: this.endpointOf(id), secrets: [CLIENT_SECRET], admin: { secrets: [ADMIN_SECRET] } },
      onProblem: ({ kind, detail }: { kind: string; detail: string }) =>
        void this.problems.push(`${kind}: ${detail}`),
      onFailure: () => undefined,
    };
  }
}

const nonEmpty = <Member>(members: Member[]) => members as [Member, ...Member[]];

export const newFile = () => join(newDirectory(), 'shop.backup');

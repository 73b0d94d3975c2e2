/** Nodes or hosts whose network, disks and clock are in memory, and which a test starts one by one. */

import { resolve } from 'node:path';
import { onTestFinished } from 'vitest';
import { openMap, type SharedMap } from '../../../../runtime/calls/maps/shared-map.ts';
import type { RaftHost } from '../../../../runtime/groups/raft-host.ts';
import type { RaftNode } from '../../../../runtime/member/raft-node.ts';
import { openHostIn } from '../../../../runtime/node/open/hosts/open-host.ts';
import { type OpenNodeOptions, openNodeIn } from '../../../../runtime/node/open/open-node.ts';
import type { Environment } from '../../../../runtime/node/system/environment.ts';
import { systemEnvironment } from '../../../../runtime/node/system/system-environment.ts';
import { MemoryFiles } from '../../../../runtime/node/testing/memory-files.ts';
import { MemorySockets } from '../../../../runtime/node/testing/memory-sockets.ts';
import { RunningClock } from '../../../../runtime/node/testing/running-clock.ts';
import type { TransportProblem } from '../../../../runtime/node/transport/transport-problem.ts';

/** With `group`, the data is in a group of the application, and the directory has only its name. */
export type MemberKind = 'node' | 'host' | 'group';

export const NAMES = ['n1', 'n2', 'n3'];

const hostOf = (id: string) => `127.0.0.${id.slice(1)}`;
export const peersOf = (ids: readonly string[], port = 2380) =>
  Object.fromEntries(ids.map((id) => [id, `${hostOf(id)}:${port}`]));

export class MemoryMembers {
  readonly clock = new RunningClock();
  readonly problems: (TransportProblem & { readonly id: string })[] = [];
  /** The ids of the members that have stopped themselves. */
  readonly failures: string[] = [];
  readonly #kind: MemberKind;
  readonly #files = new MemoryFiles();
  readonly #sockets = new MemorySockets(() => (_bytes, arrive) => this.clock.defer(arrive));
  readonly #running = new Map<string, RaftNode | RaftHost>();

  constructor(kind: MemberKind) {
    this.#kind = kind;
    onTestFinished(async () => {
      await Promise.all([...this.#running.keys()].map((dataDir) => this.stop(dataDir)));
      this.clock.stop();
    });
  }

  /** Starts a member in the directory `disk`, or restarts it. Returns its map. */
  async start(id: string, options: Partial<OpenNodeOptions> = {}, disk = id): Promise<SharedMap<number>> {
    const member = await this.#open(id, options, disk);
    return openMap(
      this.#kind === 'group' ? await (member as RaftHost).openGroup('orders') : member,
      'orders',
    );
  }

  /** Starts a host that lists these ids, or restarts it, and opens no group. */
  async host(id: string, ids: readonly string[] = NAMES, joinExisting = false): Promise<RaftHost> {
    return (await this.#open(id, { peers: peersOf(ids), joinExisting }, id)) as RaftHost;
  }

  async #open(id: string, options: Partial<OpenNodeOptions>, disk: string): Promise<RaftNode | RaftHost> {
    await this.stop(disk);
    const all = {
      id,
      dataDir: resolve('/', disk),
      clusterToken: 'shop',
      peers: peersOf(NAMES),
      onProblem: (problem: TransportProblem) => void this.problems.push({ ...problem, id }),
      onFailure: () => void this.failures.push(id),
      ...options,
    };
    const member = await (this.#kind === 'node' ? openNodeIn : openHostIn)(this.#environmentOf(id), all);
    this.#running.set(disk, member);
    return member;
  }

  node(disk: string): RaftNode {
    return this.#running.get(disk) as RaftNode;
  }

  async stop(disk: string): Promise<void> {
    await this.#running.get(disk)?.close({ timeoutMs: 0 });
    this.#running.delete(disk);
  }

  #environmentOf(id: string): Environment {
    const { clock } = this;
    const owner = { host: hostOf(id), defer: (task: () => void) => clock.defer(task), survives: () => true };
    return {
      ...systemEnvironment,
      clock,
      backgroundClock: clock,
      files: this.#files,
      lockDirectory: () => ({ release: () => undefined }),
      network: this.#sockets.networkOf(owner),
      // The addresses stand for a network.
      limits: { log: { segmentBytes: 256 * 1024 }, transport: { maxLoopbackBackoffMs: 2000 } },
    };
  }
}

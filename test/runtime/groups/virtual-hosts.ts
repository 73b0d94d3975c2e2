/** Hosts on a virtual clock, with a network and disks in memory. Time passes only in `pass` and `settle`. */

import { setImmediate as nextTurn } from 'node:timers/promises';
import type { NodeId } from '../../../generated/vocabulary.ts';
import { LabelledCodec } from '../../../runtime/groups/group-messages.ts';
import { HostClock } from '../../../runtime/groups/host-clock.ts';
import type { RaftHostDependencies } from '../../../runtime/groups/host-dependencies.ts';
import type { HostStorage } from '../../../runtime/groups/host-storage.ts';
import { HostTransport } from '../../../runtime/groups/host-transport.ts';
import type { RaftHost } from '../../../runtime/groups/raft-host.ts';
import { labelOf } from '../../../runtime/node/open/hosts/group-label.ts';
import { VirtualClock } from '../../../runtime/raft/clock/virtual-clock.ts';
import { MemoryStorage } from '../../../runtime/raft/storage/memory-storage.ts';
import { MemoryNetwork, type MemoryPacket } from '../../../runtime/raft/transport/memory-transport.ts';
import type { TableOptions } from '../../../runtime/tables/create-table.ts';
import { TableHost } from '../../../runtime/tables/host-tables.ts';
import { InternalGroups } from '../../../runtime/tables/internal-groups.ts';
import { followDirectoryMembers } from '../../../runtime/tables/shared-members.ts';
import { openTable, type Table } from '../../../runtime/tables/table.ts';
import { SeededRandom } from '../../../tools/lib/seeded-random.ts';

const STEP_MS = 10;

class VirtualHost extends TableHost {
  readonly internalGroups: InternalGroups = new InternalGroups(this);
}
/** A call that takes longer counts as one that hangs. */
const PATIENCE_MS = 120_000;

type HostOptions = Partial<
  Pick<RaftHostDependencies, 'quota' | 'lostAfterMs' | 'joinExisting' | 'onProblem'>
>;

interface MemoryDisk {
  readonly storages: MemoryStorage[];
  /** The groups that fail to open. */
  readonly failures: Map<string, Error>;
}

export class VirtualHosts {
  /** Decides which packets are dropped. Default: none. */
  isLost: (packet: MemoryPacket) => boolean = () => false;
  readonly #clock = new VirtualClock();
  readonly #network = new MemoryNetwork({
    defer: (task) => this.#clock.defer(task),
    route: (packet, deliver) => void (this.isLost(packet) || this.#clock.defer(deliver)),
  });
  /** All hosts can share it, because a label is read in the same turn in which it was decoded. */
  readonly #labels = new LabelledCodec();
  readonly #random = new SeededRandom(1, 'hosts');
  readonly #hosts = new Map<string, RaftHost>();
  readonly #disks = new Map<string, MemoryDisk>();

  constructor(names: readonly string[], options: HostOptions = {}) {
    Object.assign(this.#network, { codec: this.#labels.wrap(this.#network.codec) });
    for (const id of names) this.#hosts.set(id, this.#createHost(id, names, options));
  }

  host(name: string): RaftHost {
    return this.#hosts.get(name) as RaftHost;
  }

  /** Adds a host that knows only these of the others. */
  join(name: string, known: readonly string[]): RaftHost {
    this.#hosts.set(name, this.#createHost(name, [...known, name], { joinExisting: true }));
    return this.host(name);
  }

  /** Opens the table on all hosts. Resolves with the handle of the first one. */
  async table<Value>(name: string, options: TableOptions): Promise<Table<Value>> {
    const opening = [...this.#hosts.values()].map((host) => openTable<Value>(host, name, options));
    return (await this.settle(Promise.all(opening)))[0] as Table<Value>;
  }

  /** Cuts or heals all links of a host. */
  setLinks(name: string, change: 'cut' | 'heal'): void {
    for (const other of this.#hosts.keys()) {
      this.#network[change](name, other);
      this.#network[change](other, name);
    }
  }

  /** Applies to the groups that are open. */
  setDiskFull(name: string, isFull: boolean): void {
    for (const storage of this.#disks.get(name)?.storages ?? []) storage.isFull = isFull;
  }

  /** Makes every attempt of a host to open the group reject. */
  failOpening(name: string, group: string, error: Error): void {
    this.#disks.get(name)?.failures.set(group, error);
  }

  async pass(ms: number): Promise<void> {
    await this.settle(new Promise<void>((resolve) => this.#clock.startTimer(ms, resolve)));
  }

  /** Lets time pass until the call has settled, and then settles like it. */
  async settle<Result>(call: Promise<Result>): Promise<Result> {
    let isSettled = false;
    void Promise.allSettled([call]).then(() => {
      isSettled = true;
    });
    for (const endMs = this.#clock.nowMs() + PATIENCE_MS; !isSettled; await nextTurn()) {
      if (this.#clock.nowMs() > endMs) throw new Error('The call hangs.');
      this.#clock.advance(STEP_MS);
    }
    return await call;
  }

  #createHost(name: string, names: readonly string[], options: HostOptions): RaftHost {
    const common = {
      id: name as NodeId,
      clock: new HostClock(this.#clock),
      random: () => this.#random.fraction(),
      onProblem: () => undefined,
    };
    const transport = new HostTransport({
      ...common,
      peers: names as readonly NodeId[],
      link: this.#network.join(name),
      codec: this.#labels,
      labelOf,
      onReachable: () => undefined,
    });
    const disk: MemoryDisk = { storages: [], failures: new Map() };
    this.#disks.set(name, disk);
    const host: VirtualHost = new VirtualHost({
      ...common,
      joinExisting: false,
      ...options,
      peers: Object.fromEntries(names.map((id) => [id, `${id}:2380`])),
      backgroundClock: this.#clock,
      storage: memoryHostStorage(disk),
      transport,
      onSharedNode: (node) => void followDirectoryMembers(host, node),
    });
    void host.connect().then(() => host.internalGroups.start());
    return host;
  }
}

/** Each group can be opened only once. */
function memoryHostStorage({ storages, failures }: MemoryDisk): HostStorage {
  const voters = new Map<string, readonly string[]>();
  return {
    groupNames: () => [...voters.keys()],
    initialVotersOf: (name) => voters.get(name),
    isBlank: () => true,
    wasRemoved: () => false,
    allowReuse: () => undefined,
    storageOf: (name, initialVoters, onClosed) => {
      voters.set(name, initialVoters);
      const storage = Object.assign(new MemoryStorage(), { close: async () => onClosed() });
      if (failures.has(name)) storage.open = () => Promise.reject(failures.get(name));
      storages.push(storage);
      return storage;
    },
    remove: async (name) => void voters.delete(name),
    close: async () => undefined,
  };
}

/** One machine: its files, a clock, and a new RaftHost after each crash. */

import { createPeerCodec } from '../../../../generated/messages/peer-codec.ts';
import type { NodeId } from '../../../../generated/vocabulary.ts';
import { HostClock } from '../../../../runtime/groups/host-clock.ts';
import type { HostStorage } from '../../../../runtime/groups/host-storage.ts';
import { HostTransport } from '../../../../runtime/groups/host-transport.ts';
import {
  type OpenGroupOptions,
  RaftHost,
  type RaftHostDependencies,
  SHARED_GROUP,
} from '../../../../runtime/groups/raft-host.ts';
import type { Backup } from '../../../../runtime/node/backup/backup-contents.ts';
import { restoreGroups, restoreTables } from '../../../../runtime/node/backup/start-restored.ts';
import type { DiskRegister } from '../../../../runtime/node/disks/disk-register.ts';
import { labelOf } from '../../../../runtime/node/hosts/group-label.ts';
import { HostFiles } from '../../../../runtime/node/hosts/host-files.ts';
import { SharedLog } from '../../../../runtime/node/storage/shared-log/shared-log.ts';
import { zlibChecksum } from '../../../../runtime/node/transport/zlib-checksum.ts';
import { sealedEntryCodec } from '../../../../runtime/raft/storage/entry-codec.ts';
import type { RaftNode } from '../../../../runtime/shared/raft-node.ts';
import { HostRemovedError } from '../../../../runtime/tables/host-record.ts';
import { followDirectoryMembers } from '../../../../runtime/tables/shared-members.ts';
import { Life } from '../life.ts';
import type { Cuts } from '../partition.ts';
import { PausableProcess } from '../pausable-process.ts';
import { newMember } from '../restore-check.ts';
import { ClockFault, SimulatedClock } from '../simulated-clock.ts';
import type { World } from '../world.ts';
import { HostProgram } from './host-program.ts';
import type { HostsPlan } from './hosts-plan.ts';
import type { Replica } from './replica.ts';
import type { ShardOwners } from './shard-owners.ts';
import { DATA_DIRECTORY, SimulatedFiles } from './simulated-files.ts';
import { type LinkEnd, SimulatedLink } from './simulated-link.ts';
import type { WatchedGroups } from './watched-groups.ts';

/** The dependencies that all hosts of a run share. */
export interface HostDependencies {
  readonly world: World<HostsPlan>;
  readonly cuts: Cuts;
  readonly hosts: readonly SimulatedHost[];
  readonly groups: WatchedGroups;
  readonly owners: ShardOwners;
  /** The backup from which all hosts start, or null. */
  readonly backup: Backup | null;
}

/** The simulation does not check the identities of disks. */
const noRegister = { close: async () => undefined } as DiskRegister;

export class SimulatedHost extends PausableProcess implements LinkEnd {
  readonly number: number;
  readonly id: NodeId;
  readonly clockFault: ClockFault;
  hasPower = true;
  /** Null until the process has opened its log. */
  link: SimulatedLink | null = null;
  /** Null while the process is down. */
  program: HostProgram | null = null;
  /** The files of the latest process. Null before the first start. */
  files: SimulatedFiles | null = null;
  #groupNames: () => readonly string[] = () => [];
  readonly #dependencies: HostDependencies;
  #lives = 0;
  /** The other `peers` of a host that has joined. */
  #seeds: readonly SimulatedHost[] | null = null;
  #hasLeft = false;
  /** The backup in the data directory, until a start has used it. */
  #staged: Backup | null;

  constructor(number: number, dependencies: HostDependencies) {
    const { timeline, plan, random } = dependencies.world;
    super(timeline);
    this.number = number;
    this.id = plan.hosts[number] as NodeId;
    this.#dependencies = dependencies;
    this.#staged = dependencies.backup;
    this.clockFault = new ClockFault(1 + plan.faultRates.mostDrift * random.fork(this.id).pick([-1, 1]));
  }

  /** The replicas for which this host has data. */
  get replicas(): readonly Replica[] {
    const names = this.#groupNames();
    return this.#dependencies.groups.replicasOn(this.number).filter(({ name }) => names.includes(name));
  }

  /** Whether this host joins the cluster after its start. */
  get joinsLater(): boolean {
    const { joinTick, hosts, life } = this.#dependencies.world.plan;
    return this.number >= (life?.founders ?? hosts.length - (joinTick === null ? 0 : 1));
  }

  /** False before the host joins, and after it has left for good. */
  get isPresent(): boolean {
    return this.#hasLeft ? false : this.#seeds !== null || !this.joinsLater;
  }

  /** Starts a host that joins later. It knows only the hosts that are present now. */
  admit(): void {
    this.#seeds = this.#dependencies.hosts.filter(({ isPresent }) => isPresent);
    this.start();
  }

  /** Cuts the power for good. */
  leave(): void {
    this.#hasLeft = true;
    this.hasPower = false;
    this.crash();
  }

  start(): void {
    const { world, cuts, hosts, groups } = this.#dependencies;
    if (this.program !== null || !this.isPresent) return;
    this.#lives += 1;
    this.hasPower = true;
    const life = new Life(this.#lives, this, () => this.crash());
    const onSend = (label: number, ...sent: Parameters<SimulatedLink['send']>) =>
      groups.onSend({ host: this.number, label }, ...sent);
    const link = new SimulatedLink({ world, cuts, ends: hosts, onSend }, this, life);
    const environment = this.#environmentOf(life, link);
    const { log, storage } = this.#storageOf(life, environment.clock);
    const onSharedNode = (node: RaftNode) => void followDirectoryMembers(host, node);
    const host: RaftHost = new WatchedHost({ ...environment, storage, onSharedNode }, (name, options) =>
      this.#watched(name, options, life),
    );
    this.program = new HostProgram(world, host, life, async () => {
      await log.open().catch((cause: unknown) => {
        if (life.isAlive) world.fail('storage', this.id, `A healthy disk fails to open. ${String(cause)}`);
      });
      const backup = this.#staged;
      if (backup !== null) await restoreGroups(storage, backup, newMember(this.id, world.plan.hosts));
      if (life.isAlive) this.link = link;
      await host.connect();
      if (backup !== null)
        await restoreTables(host, backup, () => undefined).catch((cause: unknown) => {
          if (life.isAlive) world.fail('restore', this.id, String(cause));
        });
      if (life.isAlive) this.#staged = null;
      if (host.storedGroups.includes(SHARED_GROUP)) await host.sharedNode();
    });
  }

  /** Closes the host gracefully, and then ends the process. */
  async stop(): Promise<void> {
    const { program } = this;
    await program?.call('close', () => program.host.close());
    this.crash();
  }

  /** Kills the process immediately, even between two effects of one step. */
  crash(): void {
    const { program } = this;
    const { hosts, cuts, groups } = this.#dependencies;
    if (program === null) return;
    program.life.isAlive = false;
    this.program = null;
    this.link = null;
    this.dropBacklog();
    this.files?.end(this.hasPower);
    for (const replica of groups.replicasOn(this.number)) replica.end();
    for (const { number, link } of hosts)
      if (this.hasPower && cuts.isOpen(this.number, number)) link?.lose(this.id);
    program.end();
  }

  #environmentOf(life: Life, link: SimulatedLink): Omit<RaftHostDependencies, 'storage'> {
    const { world, hosts } = this.#dependencies;
    const stream = world.random.fork(`${this.id}/${life.number}`);
    const backgroundClock = new SimulatedClock(world, life, this.clockFault, stream.fork('timers'));
    const known =
      this.#seeds === null ? hosts.filter(({ joinsLater }) => !joinsLater) : [...this.#seeds, this];
    const peers = known.map(({ id }) => id);
    const common = {
      id: this.id,
      clock: new HostClock(backgroundClock),
      random: () => stream.fraction(),
      onProblem: ({ kind, detail }: { readonly kind: string; readonly detail: string }) => {
        if (kind !== 'damagedPart') world.fail('problem', this.id, detail);
      },
    };
    const onReachable = () => undefined;
    return {
      ...common,
      backgroundClock,
      clusterId: 'simulated',
      joinExisting: this.joinsLater,
      lostAfterMs: world.plan.lostAfterMs,
      peers: Object.fromEntries(peers.map((id) => [id, `${id}:2380`])),
      transport: new HostTransport({ ...common, peers, link, codec: link.labels, labelOf, onReachable }),
    };
  }

  /** Builds the storage as `openHost` does, but on simulated files. */
  #storageOf(life: Life, { turnEnd: clock }: HostClock) {
    const { world, groups, owners } = this.#dependencies;
    const files = new SimulatedFiles(
      world,
      life,
      world.random.fork(`files/${this.id}/${life.number}`),
      this.files,
    );
    const identity = { clusterId: 'simulated', nodeId: this.id };
    const location = { directory: DATA_DIRECTORY, files };
    const codec = sealedEntryCodec(createPeerCodec(zlibChecksum));
    // Synchronous writes are disabled, because the choice to use them depends on the real clock.
    const log = new SharedLog({
      ...identity,
      ...location,
      ...world.plan.logLimits,
      codec,
      clock,
      synchronousBytes: 0,
    });
    const hostFiles = new HostFiles({ ...location, identity, log }, noRegister);
    // Only a restore opens the storage of a group that is not known yet.
    const replicaOf = (name: string) => groups.named(name, []).replicas[this.number] as Replica;
    const storage: HostStorage = {
      groupNames: () => hostFiles.groupNames(),
      initialVotersOf: (name) => hostFiles.initialVotersOf(name),
      storageOf: (name, initialVoters, onClosed) => {
        const end = () => {
          if (life.isAlive) replicaOf(name).end();
          onClosed();
        };
        return replicaOf(name).open(hostFiles.storageOf(name, initialVoters, end), life);
      },
      remove: (name) => {
        if (life.isAlive) owners.checkRemoval(replicaOf(name));
        return hostFiles.remove(name);
      },
      close: () => hostFiles.close(),
    };
    this.files = files;
    this.#groupNames = storage.groupNames;
    return { log, storage };
  }

  #watched(name: string, options: OpenGroupOptions, life: Life): OpenGroupOptions {
    const { world, groups, hosts } = this.#dependencies;
    const founders = hosts.filter(({ joinsLater }) => !joinsLater).map(({ id }) => id);
    const replica = groups.named(name, options.members ?? founders).replicas[this.number] as Replica;
    const onFailure = ({ message, cause }: Error) =>
      life.isAlive &&
      !(cause instanceof HostRemovedError) &&
      world.fail('stopped', this.id, `${name}: ${message}`);
    return { ...options, ...world.plan.groupLimits, onFailure, core: replica.core() };
  }
}

type Adapt = (name: string, options: OpenGroupOptions) => OpenGroupOptions;

/** Injects the simulation's options into every group, including those of tables. */
class WatchedHost extends RaftHost {
  readonly #adapt: Adapt;

  constructor(environment: RaftHostDependencies, adapt: Adapt) {
    super(environment);
    this.#adapt = adapt;
  }

  override openOwnGroup(name: string, options: OpenGroupOptions = {}): Promise<RaftNode> {
    return super.openOwnGroup(name, this.#adapt(name, options));
  }
}

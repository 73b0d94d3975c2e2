/** One machine: its files, a clock, and a new RaftHost after each crash. */

import { createPeerCodec } from '../../../../generated/messages/peer-codec.ts';
import type { NodeId } from '../../../../generated/vocabulary.ts';
import { HostClock } from '../../../../runtime/groups/host-clock.ts';
import type { HostStorage } from '../../../../runtime/groups/host-storage.ts';
import { HostTransport } from '../../../../runtime/groups/host-transport.ts';
import { type RaftHostDependencies, type OpenGroupOptions, RaftHost } from '../../../../runtime/groups/raft-host.ts';
import type { DiskRegister } from '../../../../runtime/node/disks/disk-register.ts';
import { labelOf } from '../../../../runtime/node/hosts/group-label.ts';
import { HostFiles } from '../../../../runtime/node/hosts/host-files.ts';
import { SharedLog } from '../../../../runtime/node/storage/shared-log/shared-log.ts';
import { zlibChecksum } from '../../../../runtime/node/transport/zlib-checksum.ts';
import { sealedEntryCodec } from '../../../../runtime/raft/storage/entry-codec.ts';
import type { RaftNode } from '../../../../runtime/shared/raft-node.ts';
import { Life } from '../life.ts';
import type { Cuts } from '../partition.ts';
import { PausableProcess } from '../pausable-process.ts';
import { ClockFault, SimulatedClock } from '../simulated-clock.ts';
import type { World } from '../world.ts';
import { HostProgram } from './host-program.ts';
import type { HostsPlan } from './hosts-plan.ts';
import type { PartOwners } from './part-owners.ts';
import type { Replica } from './replica.ts';
import { DATA_DIRECTORY, SimulatedFiles } from './simulated-files.ts';
import { type LinkEnd, SimulatedLink } from './simulated-link.ts';
import type { WatchedGroups } from './watched-groups.ts';

/** The collaborators that all hosts of a run share. */
export interface HostDependencies {
  readonly world: World<HostsPlan>;
  readonly cuts: Cuts;
  readonly hosts: readonly SimulatedHost[];
  readonly groups: WatchedGroups;
  readonly owners: PartOwners;
}

/** Hosts do not compare their disks here. */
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
  /** Those of the latest process. Null before the first start. */
  files: SimulatedFiles | null = null;
  #groupNames: () => readonly string[] = () => [];
  readonly #dependencies: HostDependencies;
  #lives = 0;

  constructor(number: number, dependencies: HostDependencies) {
    const { timeline, plan, random } = dependencies.world;
    super(timeline);
    this.number = number;
    this.id = plan.hosts[number] as NodeId;
    this.#dependencies = dependencies;
    this.clockFault = new ClockFault(1 + plan.faultRates.mostDrift * random.fork(this.id).pick([-1, 1]));
  }

  /** Its copies of groups that it has data of. */
  get replicas(): readonly Replica[] {
    const names = this.#groupNames();
    return this.#dependencies.groups.replicasOn(this.number).filter(({ name }) => names.includes(name));
  }

  /** Whether the cluster runs without this host at first. */
  get joinsLater(): boolean {
    const { joinTick, hosts } = this.#dependencies.world.plan;
    return joinTick !== null && this.number === hosts.length - 1;
  }

  start(): void {
    const { world, cuts, hosts, groups } = this.#dependencies;
    const isEarly = this.joinsLater && world.timeline.tick < (world.plan.joinTick ?? 0);
    if (this.program !== null || isEarly) return;
    this.#lives += 1;
    this.hasPower = true;
    const life = new Life(this.#lives, this, () => this.crash());
    const onSend = (label: number, ...sent: Parameters<SimulatedLink['send']>) =>
      groups.noticeSend({ host: this.number, label }, ...sent);
    const link = new SimulatedLink({ world, cuts, ends: hosts, onSend }, this, life);
    const parts = this.#partsOf(life, link);
    const { log, storage } = this.#storageOf(life, parts.clock);
    const host = new WatchedHost({ ...parts, storage }, (name, options) =>
      this.#watched(name, options, life),
    );
    this.program = new HostProgram(world, host, life, async () => {
      await log.open().catch((cause: unknown) => {
        if (life.isAlive) world.fail('storage', this.id, `A healthy disk is refused. ${String(cause)}`);
      });
      if (life.isAlive) this.link = link;
      await host.connect();
    });
  }

  /** Closes the host in order, and then ends the process. */
  async stop(): Promise<void> {
    const { program } = this;
    await program?.call('close', () => program.host.close());
    this.crash();
  }

  /** Ends the process at once, also between two effects. */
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

  #partsOf(life: Life, link: SimulatedLink): Omit<RaftHostDependencies, 'storage'> {
    const { world, hosts } = this.#dependencies;
    const stream = world.random.fork(`${this.id}/${life.number}`);
    const backgroundClock = new SimulatedClock(world, life, this.clockFault, stream.fork('timers'));
    const peers = hosts.filter((host) => host === this || !host.joinsLater).map(({ id }) => id);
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
      joinExisting: this.joinsLater,
      peers: Object.fromEntries(peers.map((id) => [id, `${id}:2380`])),
      transport: new HostTransport({ ...common, peers, link, codec: link.labels, labelOf, onReachable }),
    };
  }

  /** As `openHost` makes it. */
  #storageOf(life: Life, { turnEnd: clock }: HostClock) {
    const { world, groups, owners } = this.#dependencies;
    const files = new SimulatedFiles(
      world,
      life,
      world.random.fork(`files/${this.id}/${life.number}`),
      this.files,
    );
    const identity = { clusterId: 'simulated', nodeId: this.id };
    const place = { directory: DATA_DIRECTORY, files };
    const codec = sealedEntryCodec(createPeerCodec(zlibChecksum));
    // The choice of synchronous writes depends on the real clock.
    const log = new SharedLog({
      ...identity,
      ...place,
      ...world.plan.logLimits,
      codec,
      clock,
      synchronousBytes: 0,
    });
    const shipped = new HostFiles({ ...place, identity, log }, noRegister);
    const replicaOf = (name: string) => groups.byName.get(name)?.replicas[this.number] as Replica;
    const storage: HostStorage = {
      groupNames: () => shipped.groupNames(),
      initialVotersOf: (name) => shipped.initialVotersOf(name),
      storageOf: (name, initialVoters, onClosed) => {
        const end = () => {
          if (life.isAlive) replicaOf(name).end();
          onClosed();
        };
        return replicaOf(name).open(shipped.storageOf(name, initialVoters, end), life);
      },
      remove: (name) => {
        if (life.isAlive) owners.refuteRemoval(replicaOf(name));
        return shipped.remove(name);
      },
      close: () => shipped.close(),
    };
    this.files = files;
    this.#groupNames = storage.groupNames;
    return { log, storage };
  }

  #watched(name: string, options: OpenGroupOptions, life: Life): OpenGroupOptions {
    const { world, groups, hosts } = this.#dependencies;
    const founders = hosts.filter(({ joinsLater }) => !joinsLater).map(({ id }) => id);
    const replica = groups.named(name, options.members ?? founders).replicas[this.number] as Replica;
    const onFailure = ({ message }: Error) =>
      life.isAlive && world.fail('stopped', this.id, `${name}: ${message}`);
    return { ...options, ...world.plan.groupLimits, onFailure, core: replica.core() };
  }
}

type Adapt = (name: string, options: OpenGroupOptions) => OpenGroupOptions;

/** Gives options of the simulation to each group, also to those of tables. */
class WatchedHost extends RaftHost {
  readonly #adapt: Adapt;

  constructor(parts: RaftHostDependencies, adapt: Adapt) {
    super(parts);
    this.#adapt = adapt;
  }

  override openOwnGroup(name: string, options: OpenGroupOptions = {}): Promise<RaftNode> {
    return super.openOwnGroup(name, this.#adapt(name, options));
  }
}

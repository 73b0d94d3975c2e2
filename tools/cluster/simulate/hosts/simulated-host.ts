/** One machine: the disks of its groups, a clock, and a new RaftHost after each crash. */

import type { NodeId } from '../../../../generated/vocabulary.ts';
import { HostClock } from '../../../../runtime/groups/host-clock.ts';
import type { HostStorage } from '../../../../runtime/groups/host-storage.ts';
import { HostTransport } from '../../../../runtime/groups/host-transport.ts';
import { type HostParts, type OpenGroupOptions, RaftHost } from '../../../../runtime/groups/raft-host.ts';
import { labelOf } from '../../../../runtime/node/hosts/group-label.ts';
import { InvalidOptionsError } from '../../../../runtime/raft/errors.ts';
import type { RaftNode } from '../../../../runtime/shared/raft-node.ts';
import { Life } from '../life.ts';
import type { Cuts } from '../partition.ts';
import { PausableProcess } from '../pausable-process.ts';
import { ClockFault, SimulatedClock } from '../simulated-clock.ts';
import type { World } from '../world.ts';
import { HostProgram } from './host-program.ts';
import type { HostsPlan } from './hosts-plan.ts';
import type { Replica } from './replica.ts';
import { type LinkEnd, SimulatedLink } from './simulated-link.ts';
import type { WatchedGroups } from './watched-groups.ts';

/** The collaborators that all hosts of a run share. */
export interface HostDependencies {
  readonly world: World<HostsPlan>;
  readonly cuts: Cuts;
  readonly hosts: readonly SimulatedHost[];
  readonly groups: WatchedGroups;
  /** Called before a host deletes its copy of a group. */
  readonly onRemove: (replica: Replica) => void;
}

export class SimulatedHost extends PausableProcess implements LinkEnd {
  readonly number: number;
  readonly id: NodeId;
  readonly clockFault: ClockFault;
  hasPower = true;
  /** Both are null while the process is down. */
  link: SimulatedLink | null = null;
  program: HostProgram | null = null;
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
    const all = this.#dependencies.groups.replicasOn(this.number);
    return all.filter(({ initialVoters }) => initialVoters !== undefined);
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
    this.link = new SimulatedLink({ world, cuts, ends: hosts, onSend }, this, life);
    const host = new WatchedHost(this.#partsOf(life, this.link), (name, options) =>
      this.#watched(name, options),
    );
    this.program = new HostProgram(world, host, life);
  }

  /** Ends the process at once, also between two effects. */
  crash(): void {
    const { program } = this;
    const { hosts, cuts } = this.#dependencies;
    if (program === null) return;
    program.life.isAlive = false;
    this.program = null;
    this.link = null;
    this.dropBacklog();
    for (const replica of this.replicas) replica.end();
    for (const { number, link } of hosts)
      if (this.hasPower && cuts.isOpen(this.number, number)) link?.lose(this.id);
    program.end();
  }

  #partsOf(life: Life, link: SimulatedLink): HostParts {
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
      ...{ ...common, backgroundClock, joinExisting: this.joinsLater, storage: this.#storageOf(life) },
      peers: Object.fromEntries(peers.map((id) => [id, `${id}:2380`])),
      transport: new HostTransport({ ...common, peers, link, codec: link.labels, labelOf, onReachable }),
    };
  }

  #storageOf(life: Life): HostStorage {
    const { groups, onRemove } = this.#dependencies;
    const replicaOf = (name: string) => groups.byName.get(name)?.replicas[this.number] as Replica;
    return {
      groupNames: () => this.replicas.map(({ name }) => name),
      initialVotersOf: (name) => replicaOf(name).initialVoters,
      storageOf: (name, initialVoters, onClosed) => {
        const replica = replicaOf(name);
        const storage = replica.open(life, onClosed);
        const refuse = () => Promise.reject(new InvalidOptionsError(`${name} was removed from this host.`));
        if (replica.isRemoved) return Object.assign(storage, { open: refuse });
        replica.initialVoters = initialVoters;
        return storage;
      },
      remove: async (name) => {
        if (!life.survives()) return;
        const replica = replicaOf(name);
        onRemove(replica);
        replica.isRemoved = true;
        replica.initialVoters = undefined;
      },
      close: async () => undefined,
    };
  }

  #watched(name: string, options: OpenGroupOptions): OpenGroupOptions {
    const { world, groups, hosts } = this.#dependencies;
    const founders = hosts.filter(({ joinsLater }) => !joinsLater).map(({ id }) => id);
    const replica = groups.named(name, options.members ?? founders).replicas[this.number] as Replica;
    const { compactionLimits } = world.plan;
    const onFailure = ({ message }: Error) => world.fail('stopped', this.id, `${name}: ${message}`);
    return { ...options, compactionLimits, onFailure, core: replica.core() };
  }
}

type Adapt = (name: string, options: OpenGroupOptions) => OpenGroupOptions;

/** Gives options of the simulation to each group, also to those of tables. */
class WatchedHost extends RaftHost {
  readonly #adapt: Adapt;

  constructor(parts: HostParts, adapt: Adapt) {
    super(parts);
    this.#adapt = adapt;
  }

  override openOwnGroup(name: string, options: OpenGroupOptions = {}): Promise<RaftNode> {
    return super.openOwnGroup(name, this.#adapt(name, options));
  }
}

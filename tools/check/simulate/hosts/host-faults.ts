/** Injects the scheduled faults of a run with hosts, and heals them. */

import { SHARD_GROUP_PREFIX } from '../../../../runtime/tables/host-tables.ts';
import type { HostFault } from './hosts-plan.ts';
import type { HostDependencies, SimulatedHost } from './simulated-host.ts';

/**
 * A planned crash happens after the host has performed a given number of effects, or at the latest after this
 * many ticks.
 */
const MAX_CRASH_TICKS = 100;
/** A fault that targets a migration waits for one of the next few steps, but at most MAX_WAIT_TICKS. */
const MIGRATION_STEPS = 4;
const MAX_WAIT_TICKS = 1000;

export class HostFaults {
  readonly #dependencies: HostDependencies;
  /** For each active fault, the function that heals it. */
  readonly #active = new Set<() => void>();
  /** The faults that are waiting for a migration, with the number of steps that each still skips. */
  readonly #waiting = new Map<HostFault, number>();

  constructor(dependencies: HostDependencies) {
    const { timeline, plan } = dependencies.world;
    this.#dependencies = dependencies;
    for (const fault of plan.schedule) timeline.at(fault.atTick, null, () => this.#schedule(fault));
  }

  /**
   * Called when a migration step commits, inside a step of the core. Faults that were waiting for this
   * migration step start once the core's step has ended.
   */
  onMigrationStep(): void {
    for (const [fault, steps] of this.#waiting) {
      if (steps > 0) this.#waiting.set(fault, steps - 1);
      else this.#endWait(fault, 0);
    }
  }

  #schedule(fault: HostFault): void {
    if (!fault.aimsAtHandover || this.#dependencies.world.plan.table === null) return this.begin(fault);
    this.#waiting.set(fault, fault.sides % MIGRATION_STEPS);
    this.#endWait(fault, MAX_WAIT_TICKS);
  }

  #endWait(fault: HostFault, ticks: number): void {
    const { timeline } = this.#dependencies.world;
    timeline.after(ticks, null, () => this.#waiting.delete(fault) && this.begin(this.#retarget(fault)));
  }

  begin(fault: HostFault): void {
    const { world } = this.#dependencies;
    world.note('fault', { ...fault }, `${fault.kind} of h${fault.server + 1} for ${fault.ticks} ms`);
    const undo = this.#inject(fault);
    const end = () => this.#active.delete(end) && undo();
    this.#active.add(end);
    world.timeline.after(fault.ticks, null, end);
  }

  /** Heals all faults, including the random ones, and starts all hosts. */
  heal(): void {
    const { world, hosts } = this.#dependencies;
    world.healed = true;
    this.#waiting.clear();
    for (const end of this.#active) end();
    for (const host of hosts) {
      host.resumeNow();
      host.start();
      if (host.files !== null) host.files.stalledUntilTick = 0;
    }
  }

  /** Returns the function that heals the fault. */
  #inject(fault: HostFault): () => void {
    const { world, hosts, cuts } = this.#dependencies;
    const host = hosts[fault.server] as SimulatedHost;
    switch (fault.kind) {
      case 'crash':
      case 'powerLoss':
        return this.#crash([host], fault);
      case 'crashAll':
        return this.#crash(hosts, fault);
      case 'damage':
        return this.#damage(host, fault);
      case 'partition':
        cuts.change(fault, 1);
        return () => cuts.change(fault, -1);
      case 'closedGroups':
        host.program?.closeGroups();
        return () => host.program?.openGroups();
      case 'pause':
        host.pause(fault.ticks);
        break;
      case 'lostConnection':
        host.link?.lose((hosts[fault.other] as SimulatedHost).id);
        break;
      case 'stall':
        if (host.files !== null) host.files.stalledUntilTick = world.timeline.tick + fault.ticks;
    }
    return () => undefined;
  }

  #crash(hosts: readonly SimulatedHost[], { kind, effects, ticks, sides }: HostFault): () => void {
    const { timeline } = this.#dependencies.world;
    const crashes = hosts.map((host) => {
      const { program } = host;
      if (program !== null) program.life.effectsLeft = effects;
      if (kind === 'powerLoss' || (kind === 'crashAll' && sides % 2 === 0)) host.hasPower = false;
      return () => host.program === program && host.crash();
    });
    const crashAll = () => crashes.map((crash) => crash());
    timeline.after(Math.min(ticks, MAX_CRASH_TICKS), null, crashAll);
    return () => {
      crashAll();
      for (const host of hosts) host.start();
    };
  }

  #damage(host: SimulatedHost, { effects }: HostFault): () => void {
    host.crash();
    const shards = host.replicas.filter(({ name }) => name.startsWith(SHARD_GROUP_PREFIX));
    const shard = shards.at(-1 - (effects % shards.length));
    if (shard !== undefined) shard.disk.isDamaged = true;
    return () => host.start();
  }

  /** Redirects the fault to the host that is running a migration, if there is one. */
  #retarget(fault: HostFault): HostFault {
    const { hosts, groups } = this.#dependencies;
    const [migration] = hosts
      .flatMap(({ program }) => [...(program?.records.values() ?? [])])
      .flatMap(({ underWay }) => underWay);
    const replicas = groups.byName.get(`${SHARD_GROUP_PREFIX}${migration?.from}`)?.replicas ?? [];
    const server = replicas.findIndex(({ role }) => role.startsWith('leader'));
    if (server === -1) return fault;
    return { ...fault, server, other: fault.other === server ? fault.server : fault.other };
  }
}

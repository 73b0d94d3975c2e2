/** Injects the scheduled faults of a run with hosts, and heals them. */

import { SHARED_GROUP } from '../../../../runtime/groups/raft-host.ts';
import { SHARD_GROUP_PREFIX } from '../../../../runtime/tables/host-tables.ts';
import type { HostFault } from './hosts-plan.ts';
import type { DiskError } from './simulated-files.ts';
import type { HostDependencies, SimulatedHost } from './simulated-host.ts';

/**
 * A planned crash happens after the host has performed a given number of effects, or at the latest after this
 * many ticks.
 */
const MAX_CRASH_TICKS = 100;
/** A fault that targets a migration waits for one of the next few steps, but at most MAX_WAIT_TICKS. */
const MIGRATION_STEPS = 4;
const MAX_WAIT_TICKS = 1000;

const diskErrors = { fullDisk: 'ENOSPC', noFiles: 'EMFILE', failingDisk: 'EIO' } as const;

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
    if (!fault.aimsAtHandover) return this.begin(fault);
    if (this.#dependencies.world.plan.table === null) return this.begin(this.#retarget(fault));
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
    const { world, hosts, programs } = this.#dependencies;
    world.healed = true;
    this.#waiting.clear();
    for (const end of this.#active) end();
    for (const host of hosts) {
      if (host.life !== null && programs?.cramped.has(host.life)) host.crash();
      host.resumeNow();
      host.start();
      host.drive.stalledUntilTick = Math.min(host.drive.stalledUntilTick, world.timeline.tick);
    }
  }

  /** Returns the function that heals the fault. */
  #inject(fault: HostFault): () => void {
    const { world, hosts, wires } = this.#dependencies;
    const { cuts } = wires;
    const host = hosts[fault.server] as SimulatedHost;
    const endTick = world.timeline.tick + fault.ticks;
    world.injected.add(host.id, fault.kind);
    switch (fault.kind) {
      case 'crash':
      case 'powerLoss':
        return this.#crash([host], fault);
      case 'crashAll':
        return this.#crash(hosts, fault);
      case 'damage':
        return this.#damage(host, fault);
      case 'shutdown': {
        const stopping = host.stop(fault.sides % 2 === 0);
        return () => void stopping.then(() => host.start());
      }
      case 'cutFile':
        return this.#cutFile(host, fault);
      case 'fullDisk':
      case 'noFiles':
      case 'failingDisk':
        return failDisk(host, diskErrors[fault.kind]);
      case 'wrongTime':
        return shiftTime(host, fault.sides % 2 === 0 ? fault.ticks : -fault.ticks);
      case 'partition':
        cuts.change(fault, 1);
        return () => cuts.change(fault, -1);
      case 'closedGroups':
        host.program?.closeGroups();
        return () => host.program?.openGroups();
      case 'pause':
        host.pause(fault.ticks);
        host.heldUntilTick = Math.max(host.heldUntilTick, endTick);
        break;
      case 'lostConnection':
        wires.sockets.reset(
          (...ends) => ends.includes(host.address) && ends.includes(hosts[fault.other]?.address ?? ''),
        );
        break;
      case 'stall':
        host.drive.stalledUntilTick = endTick;
    }
    return () => undefined;
  }

  #crash(hosts: readonly SimulatedHost[], { kind, effects, ticks, sides }: HostFault): () => void {
    const { timeline } = this.#dependencies.world;
    const crashes = hosts.map((host) => {
      const { life } = host;
      if (life !== null) life.effectsLeft = effects;
      if (kind === 'powerLoss' || (kind === 'crashAll' && sides % 2 === 0)) host.hasPower = false;
      return () => host.life === life && host.crash();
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

  /** An interrupted copy of the directory. Unless the member repairs the file, it is copied again. */
  #cutFile(host: SimulatedHost, { number }: HostFault): () => void {
    if (host.isCut) return () => undefined;
    const random = this.#dependencies.world.random.fork(`cut/${number}`);
    host.crash();
    const [, file] = random.pick([...host.drive.names].filter(([path]) => path.endsWith('.segment'))) ?? [];
    if (file === undefined) return () => host.start();
    const whole = file.bytes;
    const cut = Buffer.from(whole.subarray(0, random.below(whole.length)));
    file.bytes = cut;
    host.isCut = true;
    host.start();
    return () => {
      host.crash();
      if (file.bytes.length === cut.length) file.bytes = whole;
      host.isCut = false;
      host.start();
    };
  }

  /** Redirects the fault to the leader of a shard that is migrating, or else of the shared group. */
  #retarget(fault: HostFault): HostFault {
    const { hosts, groups } = this.#dependencies;
    const [migration] = hosts
      .flatMap(({ program }) => [...(program?.records.values() ?? [])])
      .flatMap(({ underWay }) => underWay);
    const replicas =
      groups.byName.get(migration ? `${SHARD_GROUP_PREFIX}${migration.from}` : SHARED_GROUP)?.replicas ?? [];
    const server = replicas.findIndex(({ role }) => role.startsWith('leader'));
    if (server === -1) return fault;
    return { ...fault, server, other: fault.other === server ? fault.server : fault.other };
  }
}

function failDisk({ drive: { errors } }: SimulatedHost, error: DiskError): () => void {
  errors.push(error);
  return () => errors.splice(errors.indexOf(error), 1);
}

function shiftTime(host: SimulatedHost, byMs: number): () => void {
  host.skewMs += byMs;
  return () => {
    host.skewMs -= byMs;
  };
}

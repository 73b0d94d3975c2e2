/** Injects the scheduled faults into a cluster, and ends each of them. */

import { pauseUnless } from './client-loops.ts';
import type { DiskFaults } from './disk-faults.ts';
import { cutsOf, targetsOf } from './fault-targets.ts';
import type { Gateway } from './gateway.ts';
import { Operator } from './operator.ts';
import { type FaultClass, faultGroups, type ScheduledFault } from './schedule.ts';
import type { TortureCluster } from './torture-cluster.ts';
import type { TortureServer } from './torture-server.ts';

/** A fault with its actual servers and start time. */
export interface InjectedFault extends ScheduledFault {
  readonly servers: readonly string[];
  /** Milliseconds since the nemesis started. */
  readonly beganMs: number;
}

interface ActiveFault {
  readonly targets: readonly TortureServer[];
  readonly end: () => Promise<void>;
}

/** Begins a fault, and returns the function that ends it. */
type Inject = (fault: ScheduledFault, targets: readonly TortureServer[]) => Promise<() => unknown>;

export class Nemesis {
  readonly injected: InjectedFault[] = [];
  readonly #cluster: TortureCluster;
  readonly #signal: AbortSignal;
  readonly #active = new Set<string>();
  readonly #inject: Readonly<Record<FaultClass, Inject>>;
  /** When the nemesis started. Scheduled times are relative to it. */
  #beganMs: number | undefined;

  constructor(cluster: TortureCluster, gateway: Gateway, signal: AbortSignal) {
    this.#cluster = cluster;
    this.#signal = signal;
    this.#inject = faultFunctions(cluster, new Operator(cluster.endpoints, gateway), signal);
  }

  /** The current faults and their servers, for the progress output. */
  get active(): string {
    return this.#active.size === 0 ? 'no fault' : [...this.#active].join(', ');
  }

  /**
   * Resolves when the last fault has ended, or soon after the abort signal. Faults that have not begun by
   * `forMs` are skipped, because a busy machine falls behind the schedule.
   */
  async run(schedule: readonly ScheduledFault[], forMs: number): Promise<void> {
    const runs = faultGroups.map(async (kinds) => {
      for (const fault of schedule.filter(({ kind }) => kinds.includes(kind))) {
        await pauseUnless(this.#signal, fault.atMs - this.#elapsedMs());
        if (this.#signal.aborted || this.#elapsedMs() > forMs) return;
        const { end } = await this.begin(fault);
        await pauseUnless(this.#signal, fault.forMs);
        await end();
      }
    });
    await Promise.all(runs);
  }

  /** Begins a fault now, whatever its scheduled time. It lasts until `end` is called. */
  async begin(fault: ScheduledFault): Promise<ActiveFault> {
    const names = targetsOf(fault, this.#cluster.names, this.#cluster.leader);
    const title = `${fault.kind} ${fault.targets === 'all' ? 'all' : names.join('+')}`;
    this.injected.push({ ...fault, servers: names, beganMs: this.#elapsedMs() });
    this.#active.add(title);
    const targets = this.#cluster.named(names);
    const heal = await this.#inject[fault.kind](fault, targets);
    const end = async () => {
      await heal();
      this.#active.delete(title);
    };
    return { targets, end };
  }

  #elapsedMs(): number {
    this.#beganMs ??= performance.now();
    return performance.now() - this.#beganMs;
  }
}

/**
 * How long before a power failure the disk starts to hold back unsynced writes. Syncs are slowed meanwhile,
 * so that some are in flight when the power fails.
 */
const BEFORE_POWER_LOSS = { milliseconds: 300, syncDelayMs: 10 } as const;

function faultFunctions(
  cluster: TortureCluster,
  operator: Operator,
  signal: AbortSignal,
): Readonly<Record<FaultClass, Inject>> {
  const { network, names, extraServer } = cluster;
  const allNames = [...names, extraServer.name];
  const kill: Inject = async (_, targets) => {
    await Promise.all(targets.map((target) => target.kill()));
    return () => {
      for (const target of targets) target.start();
    };
  };
  const cut: Inject = async (fault, [target]) => {
    network.cut(cutsOf(fault, allNames, target?.name ?? ''));
    return () => network.restore();
  };
  return {
    kill,
    'power-loss': async (fault, targets) => {
      const { milliseconds, syncDelayMs } = BEFORE_POWER_LOSS;
      for (const target of targets) target.setDiskFaults('power', { losesUnsynced: true, syncDelayMs });
      await pauseUnless(signal, milliseconds);
      const restart = await kill(fault, targets);
      for (const target of targets) target.setDiskFaults('power', {});
      return restart;
    },
    'lost-disk': replaceDisk(cluster),
    'old-disk': replaceDisk(cluster),
    pause,
    partition: cut,
    'one-way': cut,
    bridge: cut,
    'isolate-leader': cut,
    delay: async ({ strength }, targets) => {
      network.delay(
        targets.map(({ name }) => name),
        strength,
      );
      return () => network.restore();
    },
    reset: async (_, targets) => {
      network.reset(targets.map(({ name }) => name));
      return () => network.reset(targets.map(({ name }) => name));
    },
    'slow-disk': withDisk(({ strength }) => ({ syncDelayMs: strength })),
    'stalled-disk': withDisk(() => ({ isStalled: true })),
    'full-disk': withDisk(({ strength, atMs }) => ({
      roomBytes: strength,
      overwritesInPlace: atMs % 2 === 0,
    })),
    'failed-sync': withDisk(() => ({ failsSyncs: true })),
    'other-version': changeVersion,
    ...operatorFaults(cluster, operator, signal),
  };
}

function operatorFaults(cluster: TortureCluster, operator: Operator, signal: AbortSignal) {
  const { extraServer } = cluster;
  return {
    'hand-over': async (_, [target]) => {
      const leader = cluster.servers.find(({ name }) => name === cluster.leader);
      if (leader !== undefined && target !== undefined)
        await operator.transferLeadership(leader.endpoint, target.name);
      return () => undefined;
    },
    'new-member': async () => {
      if (await operator.add(extraServer.peerUrl, signal)) extraServer.start();
      return async () => {
        await operator.remove(extraServer.peerUrl, signal);
        await extraServer.discard();
      };
    },
    backup: async (_, [target]) => {
      if (target !== undefined && (await operator.backUp(target.endpoint, cluster.backupPath)))
        await cluster.checkBackup(target.name);
      return () => undefined;
    },
  } satisfies Partial<Record<FaultClass, Inject>>;
}

const pause: Inject = async (_, targets) => {
  for (const target of targets) target.pause();
  return () => {
    for (const target of targets) target.resume();
  };
};

/** The server keeps running the other version until the next such fault. */
const changeVersion: Inject = async (_, targets) => {
  for (const target of targets) await target.changeVersion();
  return () => undefined;
};

/** A server with a replaced disk does not count towards a majority, so only one is affected at a time. */
const replaceDisk =
  ({ servers }: TortureCluster): Inject =>
  async ({ kind }, [target]) => {
    const others = servers.filter((server) => server !== target);
    await target?.replaceDisk(kind === 'lost-disk' ? kind : 'old-disk', others);
    return () => target?.returnDisk();
  };

function withDisk(faultsOf: (fault: ScheduledFault) => Partial<DiskFaults>): Inject {
  return async (fault, targets) => {
    for (const target of targets) target.setDiskFaults('disk', faultsOf(fault));
    return () => {
      for (const target of targets) target.setDiskFaults('disk', {});
    };
  };
}

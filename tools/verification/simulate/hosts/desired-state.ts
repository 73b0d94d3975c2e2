/**
 * Checks that the cluster reaches the state that its operator has asked for, and that the planner is then
 * quiet. It compares with the plan of the run, and uses nothing of the planner.
 */

import { membersOf } from '../../../../generated/vocabulary.ts';
import { DIRECTORY } from '../../../../runtime/groups/raft-host.ts';
import type { Backup } from '../../../../runtime/node/backup/backup-contents.ts';
import { SHARD_GROUP_PREFIX } from '../../../../runtime/tables/host-tables.ts';
import type { ShardRecord } from '../../../../runtime/tables/table-record.ts';
import { isLeader, lastIndexOf } from '../../../../spec/properties/cluster-view.ts';
import type { Operator } from './host-operator.ts';
import type { Recovery } from './recovery.ts';
import type { Replica } from './replica.ts';
import type { HostDependencies } from './simulated-host.ts';

/** For this long, the directory's log must not grow. The planner runs every second. */
const QUIET_TICKS = 4000;

export class DesiredState {
  readonly #dependencies: HostDependencies;
  readonly #recovery: Recovery;
  readonly #operator: Operator;
  /** The backup from which this cluster has started, if any. */
  readonly #backup: Backup | null;
  #lastIndex = 0;
  #changedAtTick = 0;

  constructor(dependencies: HostDependencies, recovery: Recovery, operator: Operator, backup: Backup | null) {
    this.#dependencies = dependencies;
    this.#recovery = recovery;
    this.#operator = operator;
    this.#backup = backup;
  }

  /** Describes what is still outstanding, or returns null. Call it repeatedly. */
  missing(): string | null {
    const leader = this.#dependencies.groups.byName.get(DIRECTORY)?.replicas.find(isLeader);
    if (leader === undefined) return 'The directory has no leader.';
    const shards = this.#recovery.records.flatMap(({ parts }) => parts);
    return (
      this.#missingQuiet(leader) ??
      this.#missingVoters(leader) ??
      [...this.#recovery.latestRecords]
        .map(([name, { parts }]) => this.#missingReplicas(name, parts))
        .find(Boolean) ??
      this.#missingBalance(shards)
    );
  }

  #missingQuiet({ state }: Replica): string | null {
    const { tick } = this.#dependencies.world.timeline;
    if (lastIndexOf(state) !== this.#lastIndex) this.#changedAtTick = tick;
    this.#lastIndex = lastIndexOf(state);
    return tick - this.#changedAtTick < QUIET_TICKS ? 'The planner keeps changing the directory.' : null;
  }

  #missingVoters({ state: { configuration } }: Replica): string | null {
    const present = this.#present;
    const { voters } = configuration;
    const wanted = present.length >= 5 ? 5 : Math.min(3, present.length);
    if (voters.length !== wanted || !voters.every((host) => present.includes(host)))
      return `The directory has the voters ${voters}, but should have ${wanted} of ${present}.`;
    const { hosts, world } = this.#dependencies;
    const steps = world.plan.life?.steps ?? [];
    const removed = steps.flatMap((step) =>
      step.kind === 'retire' || step.kind === 'remove' ? [hosts[step.host]?.id] : [],
    );
    const member = membersOf(configuration).find((host) => removed.includes(host));
    return member === undefined ? null : `${member} was removed, but is still a member of the directory.`;
  }

  #missingReplicas(table: string, shards: readonly ShardRecord[]): string | null {
    // A restored table keeps its setting. `HostsBackup` has compared that with what the operator configured.
    const restored = this.#backup?.tables.find(({ header }) => header.name === table);
    const copies = Math.min(restored?.header.copies ?? this.#operator.copies, this.#present.length);
    for (const { id, members } of shards) {
      const replicas = this.#dependencies.groups.byName.get(`${SHARD_GROUP_PREFIX}${id}`)?.replicas ?? [];
      const running = replicas.filter(({ running }) => running).map((replica) => replica.id);
      if (members.length !== copies || running.length !== copies)
        return `Shard ${id} has the members ${members} and runs on ${running}, but should have ${copies} replicas.`;
    }
    return null;
  }

  #missingBalance(shards: readonly ShardRecord[]): string | null {
    const held = this.#present.map((host) => shards.filter(({ members }) => members.includes(host)).length);
    if (Math.max(...held) - Math.min(...held) > 1) return `The hosts ${this.#present} have ${held} replicas.`;
    const led = (host?: string) => shards.filter(({ members }) => members[0] === host).length;
    const uneven = shards.find(({ members }) => led(members[0]) - Math.min(...members.map(led)) > 1);
    return uneven === undefined ? null : `The leader of shard ${uneven.id} leads too many shards.`;
  }

  get #present(): readonly string[] {
    return this.#dependencies.hosts.filter(({ isPresent }) => isPresent).map(({ id }) => id);
  }
}

/**
 * Liveness checks for the time after the faults are healed. Each `missing` method describes what is still
 * outstanding, or returns null once its condition holds.
 */

import { isMajority, type NodeId } from '../../../../generated/vocabulary.ts';
import { DIRECTORY } from '../../../../runtime/groups/raft-host.ts';
import { SHARD_GROUP_PREFIX } from '../../../../runtime/tables/host-tables.ts';
import { activeShards, type TableRecord } from '../../../../runtime/tables/table-record.ts';
import { isLeader, lastIndexOf } from '../../../../spec/properties/cluster-view.ts';
import type { HostDependencies, SimulatedHost } from './simulated-host.ts';
import type { WatchedGroup } from './watched-groups.ts';

/**
 * A shard's history is limited to the smaller of this and `partBytes`, or to the size of its live rows if
 * that is larger.
 */
const HISTORY_BYTES = 8 * 1024 * 1024;
/** An allowance for the shard's state, and for memory that is allocated in chunks. */
const SPARE_BYTES = 128 * 1024;

export class Recovery {
  readonly #dependencies: HostDependencies;

  constructor(dependencies: HostDependencies) {
    this.#dependencies = dependencies;
  }

  /** All groups except retired shards. */
  get usedGroups(): readonly WatchedGroup[] {
    const { groups } = this.#dependencies;
    const shards = this.records.flatMap(activeShards).map(({ id }) => `${SHARD_GROUP_PREFIX}${id}`);
    return [...groups.byName.values()].filter(
      ({ name }) => !name.startsWith(SHARD_GROUP_PREFIX) || shards.includes(name),
    );
  }

  /**
   * Each group has a leader that a majority follows, and no other server is in the leader role. The `broken`
   * host need not follow, but must step down unless it is paused, or is the only voter.
   */
  missingLeader(broken: SimulatedHost | null): string | null {
    for (const { name, replicas } of this.usedGroups) {
      const [leader, second] = replicas.filter(
        (replica) => isLeader(replica) && !(replica.id === broken?.id && broken.isPaused),
      );
      const usable = replicas.filter(
        (each) => each.id !== broken?.id && !each.disk.isDamaged && this.#isPresent(each),
      );
      if (leader === undefined) {
        if (usable.some((replica) => canElect(replica, usable))) return `${name} has no leader.`;
        continue;
      }
      if (leader.id === broken?.id && !canElect(leader, [leader]))
        return `${leader.id} is cut off, but still acts as the leader of ${name}.`;
      if (second !== undefined) return `${leader.id} and ${second.id} both act as the leader of ${name}.`;
      const followers = replicas.filter(({ running, state }) => running && state.leaderId === leader.id);
      if (!canElect(leader, followers)) return `No majority follows ${leader.id} in ${name}.`;
    }
    return null;
  }

  /** All calls have returned, all migrations are complete, and all members have applied the whole log. */
  missingWork(): string | null {
    for (const { id, program } of this.#present) {
      const [call] = program?.openCalls ?? [];
      if (call !== undefined) return `${id} still has a pending call: ${call}.`;
      for (const [name, { version }] of this.latestRecords)
        if (program?.records.get(name)?.version !== version) return `${id} has a stale record of ${name}.`;
    }
    const [migration] = this.records.flatMap(({ underWay }) => underWay);
    if (migration !== undefined) return `A migration does not complete: ${JSON.stringify(migration)}.`;
    for (const { name, replicas } of this.usedGroups) {
      const leader = replicas.find(isLeader);
      if (leader === undefined) return `${name} has no leader.`;
      const members = replicas.filter((each) => leader.state.followers.has(each.id) && this.#isPresent(each));
      const lagging = members.find(
        ({ running, state }) => !running || state.lastApplied < lastIndexOf(leader.state),
      );
      if (lagging !== undefined) return `${lagging.id} has not applied the log of ${name}.`;
    }
    return null;
  }

  /** All groups are quiesced, except those in which a job is waiting for leadership. */
  missingQuiescence(): string | null {
    const { hosts, world } = this.#dependencies;
    // Nodes do not quiesce, and the workers of actors poll.
    if (world.plan.deploys !== null) return null;
    for (const { name, replicas } of this.usedGroups) {
      if (hosts.some(({ program }) => program?.openNodes.get(name)?.hasLeaderJobs)) continue;
      const awake = hosts.find(
        ({ number, program }) => replicas[number]?.running && !program?.host.isResting(name),
      );
      if (awake !== undefined) return `${name} is not quiesced on ${awake.id}.`;
    }
    return null;
  }

  /** The memory of each replica of a shard is bounded by its rows and by the limit for its history. */
  missingCompaction(): string | null {
    const { hosts, owners, world } = this.#dependencies;
    const historyBytes = Math.min(HISTORY_BYTES, world.plan.table?.options.partBytes ?? HISTORY_BYTES);
    for (const { name } of this.usedGroups) {
      const liveBytes = owners.liveBytesOf(name);
      if (liveBytes === undefined) continue;
      if (owners.hasStrayRows(name)) return `${name} has rows outside its key range.`;
      if (owners.isHeld(name)) continue;
      for (const { id, program } of hosts) {
        const bytes = program?.openNodes.get(name)?.sharedStore.bytes ?? 0;
        if (bytes > liveBytes + Math.max(liveBytes, historyBytes) + SPARE_BYTES)
          return `${name} takes ${bytes} bytes on ${id}, for rows of ${liveBytes} bytes.`;
      }
    }
    return null;
  }

  /** No host still has a replica of a retired shard. */
  missingRemoval(): string | null {
    const used = this.usedGroups.map(({ name }) => name);
    const kept = this.#present.flatMap(({ replicas }) => replicas).find(({ name }) => !used.includes(name));
    return kept === undefined ? null : `${kept.id} still has ${kept.name}, which is retired.`;
  }

  /** Whether the directory and all shards would keep a majority without this host. */
  toleratesLossOf(host: SimulatedHost): boolean {
    const left = this.#present.filter((other) => other !== host).map(({ id }): string => id);
    const survives = (members: readonly string[]) =>
      2 * members.filter((member) => left.includes(member)).length > members.length;
    const state = this.#dependencies.groups.byName.get(DIRECTORY)?.replicas.find(isLeader)?.state;
    if (state === undefined || state.commitIndex < lastIndexOf(state)) return false;
    const shards = this.records.flatMap(activeShards).map(({ members }) => members);
    return [state.configuration.voters, ...shards].every(survives);
  }

  /** The latest record of each table that any host has seen. */
  get records(): readonly TableRecord[] {
    return [...this.latestRecords.values()];
  }

  get latestRecords(): ReadonlyMap<string, TableRecord> {
    const all = this.#dependencies.hosts.flatMap(({ program }) => [...(program?.records ?? [])]);
    return new Map(all.sort(([, one], [, other]) => one.version - other.version));
  }

  get #present(): readonly SimulatedHost[] {
    return this.#dependencies.hosts.filter(({ isPresent }) => isPresent);
  }

  #isPresent({ id }: { readonly id: NodeId }): boolean {
    return this.#present.some((host) => host.id === id);
  }
}

function canElect({ state }: WatchedGroup['replicas'][number], voters: readonly { readonly id: NodeId }[]) {
  return (
    state.configuration.voters.length > 0 &&
    isMajority(state.configuration, new Set(voters.map(({ id }) => id)))
  );
}

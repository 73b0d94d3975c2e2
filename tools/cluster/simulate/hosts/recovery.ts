/** What must hold soon after the faults have ended. Each method says what is missing, or returns null. */

import { isMajority, type NodeId } from '../../../../generated/vocabulary.ts';
import { PART } from '../../../../runtime/tables/host-tables.ts';
import { runningParts, type TableRecord } from '../../../../runtime/tables/table-record.ts';
import { isLeader, lastIndexOf } from '../../../../spec/cluster-view.ts';
import type { HostDependencies, SimulatedHost } from './simulated-host.ts';
import type { WatchedGroup } from './watched-groups.ts';

/** The history of a shard may have this size, or `partBytes` if that is less, or the size of its rows. */
const HISTORY_BYTES = 8 * 1024 * 1024;
/** For the state of the shard, and for memory that is allocated in chunks. */
const SPARE_BYTES = 128 * 1024;

export class Recovery {
  readonly #dependencies: HostDependencies;

  constructor(dependencies: HostDependencies) {
    this.#dependencies = dependencies;
  }

  /** All groups but the parts that the table has given up. */
  get usedGroups(): readonly WatchedGroup[] {
    const { groups } = this.#dependencies;
    const record = this.#record;
    const parts = (record === undefined ? [] : runningParts(record)).map(({ id }) => `${PART}${id}`);
    return [...groups.byName.values()].filter(({ name }) => !name.startsWith(PART) || parts.includes(name));
  }

  /**
   * Each group has a leader that a majority follows, and no other server leads. A host that is
   * still broken counts only for the latter, unless it is paused.
   */
  missingLeader(broken: SimulatedHost | null): string | null {
    for (const { name, replicas } of this.usedGroups) {
      const [leader, second] = replicas.filter(
        (replica) => isLeader(replica) && !(replica.id === broken?.id && broken.isPaused),
      );
      const usable = replicas.filter(({ id, disk }) => id !== broken?.id && !disk.isDamaged);
      if (leader === undefined) {
        if (usable.some((replica) => canElect(replica, usable))) return `${name} has no leader.`;
        continue;
      }
      if (leader.id === broken?.id)
        return `${leader.id} is cut off, and takes itself for the leader of ${name}.`;
      if (second !== undefined)
        return `${leader.id} and ${second.id} take themselves for leaders of ${name}.`;
      const followers = replicas.filter(({ running, state }) => running && state.leaderId === leader.id);
      if (!canElect(leader, followers)) return `No majority follows ${leader.id} in ${name}.`;
    }
    return null;
  }

  /** All calls are answered, all handovers have ended, and all members have applied the whole log. */
  missingWork(): string | null {
    const { hosts } = this.#dependencies;
    for (const { id, program } of hosts) {
      const [call] = program?.openCalls ?? [];
      if (call !== undefined) return `${id} has not answered a call: ${call}.`;
      if (program?.record?.version !== this.#record?.version) return `${id} has an old record of the table.`;
    }
    const [handover] = this.#record?.underWay ?? [];
    if (handover !== undefined) return `A handover does not end: ${JSON.stringify(handover)}.`;
    for (const { name, replicas } of this.usedGroups) {
      const leader = replicas.find(isLeader);
      if (leader === undefined) return `${name} has no leader.`;
      const [learner] = leader.state.configuration.futureVoters;
      if (learner !== undefined) return `${learner} does not become a voter of ${name}.`;
      const members = replicas.filter(({ id }) => leader.state.followers.has(id));
      const late = members.find(
        ({ running, state }) => !running || state.lastApplied < lastIndexOf(leader.state),
      );
      if (late !== undefined) return `${late.id} has not applied the log of ${name}.`;
    }
    return null;
  }

  /** All groups rest, but those in which a job waits for leadership. */
  missingRest(): string | null {
    const { hosts } = this.#dependencies;
    for (const { name, replicas } of this.usedGroups) {
      if (hosts.some(({ program }) => program?.nodes.get(name)?.hasLeaderJobs)) continue;
      const awake = hosts.find(
        ({ number, program }) => replicas[number]?.running && !program?.host.isResting(name),
      );
      if (awake !== undefined) return `${name} does not rest on ${awake.id}.`;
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
      for (const { id, program } of hosts) {
        const bytes = program?.host.openNodes.get(name)?.sharedStore.bytes ?? 0;
        if (bytes > liveBytes + Math.max(liveBytes, historyBytes) + SPARE_BYTES)
          return `${name} takes ${bytes} bytes on ${id}, for rows of ${liveBytes} bytes.`;
      }
    }
    return null;
  }

  /** No host keeps a part that the table has given up. */
  missingRemoval(): string | null {
    const used = this.usedGroups.map(({ name }) => name);
    const kept = this.#dependencies.hosts
      .flatMap(({ replicas }) => replicas)
      .find(({ name }) => !used.includes(name));
    return kept === undefined ? null : `${kept.id} keeps ${kept.name}, which the table has given up.`;
  }

  /** The latest one that a host knows. */
  get #record(): TableRecord | undefined {
    const records = this.#dependencies.hosts.flatMap(({ program }) => program?.record ?? []);
    return records.sort((one, other) => other.version - one.version)[0];
  }
}

function canElect({ state }: WatchedGroup['replicas'][number], voters: readonly { readonly id: NodeId }[]) {
  return (
    state.configuration.voters.length > 0 &&
    isMajority(state.configuration, new Set(voters.map(({ id }) => id)))
  );
}

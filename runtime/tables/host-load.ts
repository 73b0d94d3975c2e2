/** Balances the replicas and the leaders of shards across the hosts. */

import type { ShardRecord } from './table-record.ts';

type Members = Pick<ShardRecord, 'members'>;

export class HostLoad {
  /** Per host: how many replicas it holds, and for how many shards it is the preferred leader. */
  readonly #replicaCounts: Map<string, number>;
  readonly #leaderCounts: Map<string, number>;
  readonly #isReachable: (host: string) => boolean;

  constructor(hosts: readonly string[], shards: readonly Members[], isReachable = (_: string) => true) {
    this.#isReachable = isReachable;
    this.#replicaCounts = new Map(hosts.map((host) => [host, 0]));
    this.#leaderCounts = new Map(this.#replicaCounts);
    for (const shard of shards) this.#add(shard);
  }

  /**
   * Chooses the hosts for a new shard, preferred leader first, and adds the shard to their load. Unreachable
   * hosts are used only if there are too few reachable ones.
   */
  allocate(replicas: number): readonly string[] {
    const hosts = this.#reachableFirst([...this.#replicaCounts.keys()].sort(by(this.#replicaCounts)));
    const members = this.withLeader(hosts.slice(0, replicas));
    this.#add({ members });
    return members;
  }

  /** Sorts the members so that the reachable host with the fewest leaderships comes first. */
  withLeader(members: readonly string[]): readonly string[] {
    return this.#reachableFirst([...members].sort(by(this.#leaderCounts)));
  }

  /**
   * A better member list for a shard, or null. A replica moves if its host has at least two more replicas
   * than some host outside the shard. Otherwise leadership moves if the leader has at least two more
   * leaderships than another member. No replica moves to an unreachable host: that would cost the shard its
   * fault tolerance.
   */
  rebalanced({ members }: Members): readonly string[] | null {
    const hosts = [...this.#replicaCounts.keys()].sort(by(this.#replicaCounts));
    const leastLoaded = hosts.find((host) => !members.includes(host) && this.#isReachable(host));
    const mostLoaded = hosts.findLast((host) => members.includes(host));
    if (
      leastLoaded !== undefined &&
      mostLoaded !== undefined &&
      by(this.#replicaCounts)(mostLoaded, leastLoaded) >= 2
    )
      return this.withLeader(members.map((host) => (host === mostLoaded ? leastLoaded : host)));
    const [leader] = members;
    const [next] = this.withLeader(members);
    if (leader === undefined || next === undefined) return null;
    return by(this.#leaderCounts)(leader, next) < 2 ? null : this.withLeader(members);
  }

  #reachableFirst(hosts: readonly string[]): readonly string[] {
    const rank = (host: string) => (this.#isReachable(host) ? 0 : 1);
    return [...hosts].sort((one, other) => rank(one) - rank(other));
  }

  #add({ members }: Members): void {
    for (const host of members) this.#replicaCounts.set(host, (this.#replicaCounts.get(host) ?? 0) + 1);
    const [leader] = members;
    if (leader !== undefined) this.#leaderCounts.set(leader, (this.#leaderCounts.get(leader) ?? 0) + 1);
  }
}

function by(counts: ReadonlyMap<string, number>): (one: string, other: string) => number {
  return (one, other) => (counts.get(one) ?? 0) - (counts.get(other) ?? 0);
}

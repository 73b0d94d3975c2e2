/** Chooses the hosts of shards, so that replicas and leaders are spread evenly and no host gets full. */

import { type NewShard, plannedShards } from '../table-record.ts';
import type { ClusterView } from './cluster-view.ts';

/** A repair may fill a host up to this share of its quota. A host above it gives shards away. */
const FULL_SHARE = 0.9;
/** Other moves stop earlier, so that they never make a host give a shard away again. */
const BALANCED_SHARE = 0.8;

type Counts = Map<string, number>;

/** Member lists start with the preferred leader. The counts assume that all migrations will complete. */
export class Placement {
  readonly #view: ClusterView;
  readonly #replicas: Counts = new Map();
  readonly #leaders: Counts = new Map();
  readonly #bytes: Counts = new Map();
  /** The part of `#bytes` that is in the targets of running migrations and the sources of finished ones. */
  readonly #transientBytes: Counts = new Map();

  constructor(view: ClusterView) {
    this.#view = view;
    const owners = new Set(
      [...view.desired.tables.values()].flatMap(({ parts }) => parts.map(({ id }) => id)),
    );
    for (const [host, { usedBytes, replicas }] of view.observed.reports) {
      this.#bytes.set(host, usedBytes);
      for (const { id, bytes } of replicas) if (!owners.has(id)) increase(this.#transientBytes, host, bytes);
    }
    for (const table of view.desired.tables.values()) {
      if (table.isDropped) continue;
      for (const { members } of plannedShards(table)) this.#count(members, 1);
      for (const { from, members } of table.underWay) {
        const source = table.parts.find(({ id }) => id === from);
        this.#moveBytes(source?.members ?? [], members, view.bytesOf(from));
      }
    }
  }

  /** Counts a new shard. `source` is the shard that it replaces, if any. */
  add(members: readonly string[], source?: NewShard): void {
    this.#count(members, 1);
    if (source === undefined) return;
    this.#count(source.members, -1);
    this.#moveBytes(source.members, members, this.#view.bytesOf(source.id));
  }

  /**
   * The hosts for a new shard of about this size. Hosts that are down are used only if there are
   * too few others: they catch up if they return, and are replaced otherwise.
   */
  allocate(copies: number, bytes = 0): readonly string[] {
    const view = this.#view;
    const rank = (host: string) => {
      if (view.isAvailable(host)) return this.#hasRoom(host, bytes, FULL_SHARE) ? 0 : 1;
      return view.stays(host) ? 2 : 3;
    };
    return this.withLeader(sortedBy(this.#byReplicas(view.activeHosts), rank).slice(0, copies));
  }

  /** Sorts the members so that the available host with the fewest leaderships comes first. */
  withLeader(members: readonly string[], source?: NewShard): readonly string[] {
    const led = (host: string) => count(this.#leaders, host) - (source?.members[0] === host ? 1 : 0);
    return sortedBy(sortedBy(members, led), (host) => (this.#view.isAvailable(host) ? 0 : 1));
  }

  /**
   * The hosts that give the shard `copies` healthy replicas, or as many as possible. Null if the shard is as
   * healthy as it can be made. A damaged replica is rebuilt on its host, because the new shard starts empty.
   */
  repaired(shard: NewShard, copies: number): readonly string[] | null {
    const view = this.#view;
    const { id, members } = shard;
    const liveFirst = sortedBy(this.#byReplicas(members), (host) => (view.isLive(host) ? 0 : 1));
    const kept = liveFirst.filter((host) => view.stays(host) && view.replicaState(id, host) !== 'stopped');
    const spares = this.#spareHosts(members, view.bytesOf(id), FULL_SHARE);
    const healthy = [...kept, ...spares].slice(0, copies);
    // Without a spare host, a replica keeps its place: its host may return.
    const rest = liveFirst.filter((host) => !kept.includes(host) && view.stateOf(host) !== 'removed');
    const size = Math.max(healthy.length, Math.min(copies, members.length));
    const next = [...healthy, ...rest].slice(0, size);
    const isDamaged = members.some((host) => view.isLive(host) && view.replicaState(id, host) === 'damaged');
    if ((haveSameHosts(next, members) && !isDamaged) || !view.canFormQuorum(next)) return null;
    return this.withLeader(next, shard);
  }

  /** Moves a replica off a full host. Null if no member is full, or no other host has room. */
  relieved(shard: NewShard): readonly string[] | null {
    const { id, members } = shard;
    const bytes = this.#view.bytesOf(id);
    const full = members.find((host) => this.isFull(host));
    const [spare] = this.#spareHosts(members, bytes, BALANCED_SHARE);
    if (full === undefined || spare === undefined || bytes === 0) return null;
    return this.withLeader(replaced(members, full, spare), shard);
  }

  /**
   * Moves each replica whose host has at least two more replicas than a host outside the shard, or returns
   * null. A move copies the whole shard, so it exchanges as many hosts as it can.
   */
  withEvenReplicas(shard: NewShard): readonly string[] | null {
    const spares = this.#spareHosts(shard.members, this.#view.bytesOf(shard.id), BALANCED_SHARE);
    let { members } = shard;
    for (const [at, loaded] of this.#byReplicas(shard.members).toReversed().entries()) {
      const spare = spares[at];
      if (spare === undefined || count(this.#replicas, loaded) - count(this.#replicas, spare) < 2) break;
      members = replaced(members, loaded, spare);
    }
    return members === shard.members ? null : this.withLeader(members, shard);
  }

  /** Moves the leadership if the leader has at least two more than another member, or returns null. */
  withEvenLeaders({ members }: NewShard): readonly string[] | null {
    const next = this.withLeader(members);
    return count(this.#leaders, members[0]) - count(this.#leaders, next[0]) < 2 ? null : next;
  }

  /**
   * A host that keeps a moving shard stores it twice for a while. If that counted, the host would give
   * another shard away, whose move would make the next host look full, and so on for ever.
   */
  isFull(host: string): boolean {
    return !this.#hasRoom(host, -count(this.#transientBytes, host), FULL_SHARE);
  }

  /** The available hosts outside a shard that have room for it, least loaded first. */
  #spareHosts(members: readonly string[], bytes: number, share: number): readonly string[] {
    const isSpare = (host: string) =>
      this.#view.isAvailable(host) && !members.includes(host) && this.#hasRoom(host, bytes, share);
    return this.#byReplicas(this.#view.hosts.filter(isSpare));
  }

  #hasRoom(host: string, bytes: number, share: number): boolean {
    const quotaBytes = this.#view.observed.reports.get(host)?.quotaBytes ?? Number.POSITIVE_INFINITY;
    return count(this.#bytes, host) + bytes <= share * quotaBytes;
  }

  #byReplicas(hosts: readonly string[]): readonly string[] {
    return sortedBy(hosts, (host) => count(this.#replicas, host));
  }

  #count(members: readonly string[], change: number): void {
    for (const host of members) increase(this.#replicas, host, change);
    for (const leader of members.slice(0, 1)) increase(this.#leaders, leader, change);
  }

  #moveBytes(from: readonly string[], to: readonly string[], bytes: number): void {
    for (const host of from) increase(this.#bytes, host, -bytes);
    for (const host of to) increase(this.#bytes, host, bytes);
  }
}

export function haveSameHosts(one: readonly string[], other: readonly string[]): boolean {
  return one.length === other.length && one.every((host) => other.includes(host));
}

/** A stable sort, in ascending order of `key`. */
export function sortedBy<Item>(items: readonly Item[], key: (item: Item) => number): readonly Item[] {
  return items.toSorted((one, other) => key(one) - key(other));
}

function replaced(members: readonly string[], old: string, next: string): readonly string[] {
  return members.map((host) => (host === old ? next : host));
}

function count(counts: Counts, host = ''): number {
  return counts.get(host) ?? 0;
}

function increase(counts: Counts, host: string, change: number): void {
  counts.set(host, count(counts, host) + change);
}

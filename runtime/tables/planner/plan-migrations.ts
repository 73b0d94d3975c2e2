/** Plans the repairs, splits, merges and moves of shards, in this order of urgency. */

import { minShards } from '../shard-keys.ts';
import {
  copiesOf,
  includes,
  isBusy,
  type ShardRange,
  type ShardRecord,
  type TableRecord,
} from '../table-record.ts';
import type { ClusterView, ShardAdvice } from './cluster-view.ts';
import { Placement, sortedBy } from './placement.ts';

/** Bounds the memory and the bandwidth that migrations take from the clients of a host. */
export const MAX_MIGRATIONS_PER_HOST = 2;

/** Starts a migration. */
export interface MigrationStep {
  readonly kind: 'repair' | 'split' | 'merge' | 'balance';
  readonly table: string;
  readonly from: number;
  /** The target of a merge. The other kinds have a new one. */
  readonly to?: number;
  readonly members: readonly string[];
  readonly places: ShardRange;
}

/** A shard that can be the source of a migration now. */
interface Candidate extends ShardRecord {
  readonly table: string;
  readonly record: TableRecord;
  readonly places: ShardRange;
  readonly advice: ShardAdvice | undefined;
}

export function planMigrations(view: ClusterView): readonly MigrationStep[] {
  const round = new Round(view);
  round.repair();
  round.split();
  round.merge();
  // Balancing can wait, and would take the hosts' capacity from more urgent migrations.
  if (!round.hasBacklog) round.balance();
  return round.steps;
}

class Round {
  readonly steps: MigrationStep[] = [];
  /** True if a migration had to be left for a later round. */
  hasBacklog = false;
  readonly #view: ClusterView;
  readonly #placement: Placement;
  /** The shards that are still free, in the order of their keys. */
  readonly #candidates = new Set<Candidate>();
  /** For each host, the number of migrations that fill a replica on it. */
  readonly #incoming = new Map<string, number>();

  constructor(view: ClusterView) {
    this.#view = view;
    this.#placement = new Placement(view);
    for (const [table, record] of view.desired.tables) if (!record.isDropped) this.#addTable(table, record);
  }

  /** The shard that the fewest further failures would take down comes first. */
  repair(): void {
    const view = this.#view;
    const margin = (shard: Candidate) =>
      view.liveMembers(shard).length - Math.floor(shard.members.length / 2);
    for (const shard of sortedBy([...this.#candidates], margin)) {
      const copies = view.observed.pinned.has(shard.id)
        ? shard.members.length
        : copiesOf(shard.record, shard);
      this.#move('repair', shard, this.#placement.repaired(shard, copies));
    }
  }

  split(): void {
    for (const shard of this.#candidates) {
      const { table, id: from, record, places, advice } = shard;
      const start = advice?.splitKey;
      if (start === undefined || start === places.start || !includes(places, start)) continue;
      const members = this.#placement.allocate(copiesOf(record, shard), this.#view.bytesOf(from) / 2);
      const step = { kind: 'split', table, from, members, places: { ...places, start } } as const;
      if (this.#view.canFormQuorum(members) && this.#start(step, shard)) this.#placement.add(members);
    }
  }

  /** Merges small shards into their left neighbours. */
  merge(): void {
    const small = [...this.#candidates].filter((shard) => shard.advice?.isSmall && this.#isHealthy(shard));
    for (const [at, shard] of small.entries()) {
      const { table, id: from, record, places } = shard;
      const left = small[at - 1];
      if (left?.record !== record || left.places.end !== places.start || !this.#candidates.has(left))
        continue;
      const step = { kind: 'merge', table, from, to: left.id, members: left.members, places } as const;
      if (this.#mayShrink(table, record)) this.#start(step, shard, left);
    }
  }

  balance(): void {
    const placement = this.#placement;
    const movable = () =>
      [...this.#candidates].filter(
        (shard) => this.#isHealthy(shard) && !this.#view.observed.pinned.has(shard.id),
      );
    const largestFirst = sortedBy(movable(), ({ id }) => -this.#view.bytesOf(id));
    for (const shard of largestFirst) this.#move('balance', shard, placement.relieved(shard));
    for (const shard of movable()) this.#move('balance', shard, placement.withEvenReplicas(shard));
    // Every move also chooses a leader, which may make a move for the sake of leaders unnecessary.
    if (this.#incoming.size > 0) return;
    for (const shard of movable()) this.#move('balance', shard, placement.withEvenLeaders(shard));
  }

  #addTable(table: string, record: TableRecord): void {
    const view = this.#view;
    for (const [at, shard] of record.parts.entries()) {
      if (!view.hasQuorum(shard)) continue;
      const places = { start: shard.start, end: record.parts[at + 1]?.start ?? null };
      const advice = view.adviceOn(shard.id, places.end);
      if (!isBusy(record, shard.id)) this.#candidates.add({ ...shard, table, record, places, advice });
      // A migration that cannot make progress does not count, or it would block all others.
      const migration = record.underWay.find(({ from }) => from === shard.id);
      if (migration !== undefined && !view.isStalled(migration)) this.#countIncoming(migration.members);
    }
  }

  #isHealthy(shard: Candidate): boolean {
    const live = this.#view.liveMembers(shard);
    return shard.members.every((host) => live.includes(host) && this.#view.stays(host));
  }

  #mayShrink(table: string, record: TableRecord): boolean {
    const running = record.underWay.filter(({ to }) => record.parts.some(({ id }) => id === to));
    const planned = this.steps.filter((step) => step.kind === 'merge' && step.table === table);
    const left = record.parts.length - running.length - planned.length;
    return left > minShards(record, this.#view.activeHosts.length);
  }

  #move(kind: 'repair' | 'balance', shard: Candidate, members: readonly string[] | null): void {
    const { table, id: from, places } = shard;
    if (members !== null && this.#start({ kind, table, from, members, places }, shard))
      this.#placement.add(members, shard);
  }

  /** Returns false if a host has no capacity. The shards then wait, and take no less urgent step either. */
  #start(step: MigrationStep, ...shards: readonly Candidate[]): boolean {
    for (const shard of shards) this.#candidates.delete(shard);
    if (step.members.some((host) => (this.#incoming.get(host) ?? 0) >= MAX_MIGRATIONS_PER_HOST)) {
      this.hasBacklog = true;
      return false;
    }
    this.#countIncoming(step.members);
    this.steps.push(step);
    return true;
  }

  #countIncoming(members: readonly string[]): void {
    for (const host of members) this.#incoming.set(host, (this.#incoming.get(host) ?? 0) + 1);
  }
}

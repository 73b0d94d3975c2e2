/** A cluster without servers, which takes the planner's steps as the real one would. */

import type { ByteString } from '../../../runtime/store/byte-string.ts';
import { type HostRecord, type HostState, withHost } from '../../../runtime/tables/host-record.ts';
import {
  ClusterView,
  type DirectoryMember,
  type HostReport,
  type ReplicaReport,
  type ShardAdvice,
} from '../../../runtime/tables/planner/cluster-view.ts';
import { plan, type Step } from '../../../runtime/tables/planner/plan.ts';
import {
  activeShards,
  addMigration,
  endMigration,
  type Migration,
  requestCancellation,
  type TableRecord,
} from '../../../runtime/tables/table-record.ts';

export const LOST_AFTER_MS = 300_000;
const MAX_ROUNDS = 500;

export class PlannedCluster {
  leader: string;
  hosts: readonly HostRecord[] = [];
  directory: readonly DirectoryMember[];
  readonly tables = new Map<string, TableRecord>();
  readonly silentMs = new Map<string, number>();
  readonly quotas = new Map<string, number>();
  /** By host: the groups that keep it from retiring. */
  readonly groups = new Map<string, readonly string[]>();
  readonly pinned = new Set<number>();
  /** By shard id. Default: 1 byte. */
  readonly bytes = new Map<number, number>();
  readonly advice = new Map<number, ShardAdvice | undefined>();
  /** By shard id and host, as '7 h1'. Default: running. */
  readonly replicaStates = new Map<string, ReplicaReport['state']>();
  /** All steps so far. */
  readonly steps: Step[] = [];
  #lastId = 0;

  /** All of these hosts vote, as the founders of a cluster do. */
  constructor(hosts: readonly string[]) {
    this.leader = hosts[0] as string;
    this.directory = hosts.map((name) => ({ name, address: `${name}:2380`, isVoter: true }));
  }

  get view(): ClusterView {
    const { leader: id, directory, silentMs, pinned } = this;
    const running = [...directory, ...this.hosts]
      .map(({ name }) => name)
      .filter((name) => !silentMs.has(name) && this.stateOf(name) !== 'removed');
    const reports = new Map(running.map((host) => [host, this.#reportOf(host)]));
    const observed = { id, lostAfterMs: LOST_AFTER_MS, directory, silentMs, reports, pinned };
    return new ClusterView({ hosts: this.hosts, tables: new Map(this.tables) }, observed);
  }

  /** The record of the table 'orders'. */
  get record(): TableRecord {
    return this.tables.get('orders') as TableRecord;
  }

  /** `shards` has the members of each shard. By default, the shards start at '', '001', '002' and so on. */
  create(name: string, shards: readonly (readonly string[])[], fields: Partial<TableRecord> = {}): void {
    const parts = shards.map((members, at) => ({
      id: ++this.#lastId,
      start: (at === 0 ? '' : String(at).padStart(3, '0')) as ByteString,
      members,
    }));
    const options = { splitBy: 'range', keepTogether: null, partBytes: 2 ** 26, copies: 3 } as const;
    this.tables.set(name, { version: 1, ...options, parts, handovers: 0, underWay: [], ...fields });
  }

  join(name: string): void {
    this.directory = [...this.directory, { name, address: `${name}:2380`, isVoter: false }];
  }

  stateOf(host: string): HostState {
    return this.hosts.find(({ name }) => name === host)?.state ?? 'active';
  }

  setState(name: string, state: HostState): void {
    this.hosts = withHost(this.hosts, { name, state });
  }

  /**
   * Plans and takes steps until nothing changes. `happens` decides whether a step succeeds, and whether a
   * migration ends in this round. `check` sees each plan. Throws if the planner never becomes quiet.
   */
  settle(happens = () => true, check: (view: ClusterView, steps: readonly Step[]) => void = () => {}): void {
    for (let round = 0; round < MAX_ROUNDS; round += 1) {
      const { view } = this;
      const steps = plan(view);
      const migrations = this.#migrationsThatCanEnd(view);
      check(view, steps);
      if (steps.length + migrations.length === 0) return;
      for (const step of steps) if (happens()) this.take(step);
      for (const [name, migration] of migrations) if (happens()) this.#end(name, migration);
    }
    throw new Error(`The planner does not become quiet: ${JSON.stringify(this.steps.slice(-4))}`);
  }

  take(step: Step): void {
    this.steps.push(step);
    switch (step.kind) {
      case 'register':
        this.hosts = withHost(this.hosts, { name: step.host, address: step.address });
        return;
      case 'remove':
        return this.setState(step.host, 'removed');
      case 'transferLeadership':
        this.leader = step.host;
        return;
      case 'reconfigure':
        for (const { kind, id: name, address = `${name}:2380` } of step.changes) {
          const others = this.directory.filter((member) => member.name !== name);
          const member = { name, address, isVoter: kind === 'promote' };
          this.directory = kind === 'remove' ? others : [...others, member];
        }
        return;
      case 'announce':
        throw new Error('These hosts report no shared group, so the planner must not wait for one.');
      case 'cancel':
        return this.#change(step.table, (record) => requestCancellation(record, step.number));
      case 'drop':
        return this.#change(step.table, (record) => ({ ...record, parts: [], underWay: [] }));
      default: {
        const { table, from, to = ++this.#lastId, members, places } = step;
        return this.#change(table, (record) => addMigration(record, { from, to, members, places }));
      }
    }
  }

  /** The source needs a quorum, and so does the target unless the migration is to be cancelled. */
  #migrationsThatCanEnd(view: ClusterView): readonly (readonly [string, Migration])[] {
    return [...this.tables].flatMap(([name, { parts, underWay, isDropped }]) =>
      underWay
        .filter(({ from }) => !isDropped && parts.some((shard) => shard.id === from && view.hasQuorum(shard)))
        .filter(
          ({ to: id, members, isCancelRequested }) => isCancelRequested || view.hasQuorum({ id, members }),
        )
        .map((migration) => [name, migration] as const),
    );
  }

  #end(name: string, { number, from, to, isCancelRequested }: Migration): void {
    if (!this.bytes.has(to)) this.bytes.set(to, this.bytes.get(from) ?? 1);
    this.#change(name, (record) =>
      endMigration(record, number, isCancelRequested ? 'cancelled' : 'completed'),
    );
  }

  #change(name: string, next: (record: TableRecord) => TableRecord): void {
    this.tables.set(name, next(this.tables.get(name) as TableRecord));
  }

  #reportOf(host: string): HostReport {
    const shards = [...this.tables.values()].flatMap(activeShards);
    const owners = new Set([...this.tables.values()].flatMap(({ parts }) => parts.map(({ id }) => id)));
    const migrations = [...this.tables.values()].flatMap(({ underWay }) => underWay);
    // A new target has received all rows of its source by the time it reports.
    const sources = new Map(migrations.filter(({ to }) => !owners.has(to)).map(({ from, to }) => [to, from]));
    const replicas = shards
      .filter(({ members }) => members.includes(host))
      .map(({ id }): ReplicaReport => {
        const advice = this.advice.get(id);
        const bytes = this.bytes.get(sources.get(id) ?? id) ?? 1;
        return {
          id,
          state: this.replicaStates.get(`${id} ${host}`) ?? 'running',
          bytes,
          ...(advice && { advice }),
        };
      });
    const usedBytes = replicas.reduce((sum, { bytes }) => sum + bytes, 0);
    const groups = this.groups.get(host) ?? [];
    const shared = { lastLogIndex: 0, voters: [], oldVoters: [] };
    const quotaBytes = this.quotas.get(host) ?? null;
    return { usedBytes, quotaBytes, isFull: false, replicas, groups, shared, problems: {} };
  }
}

/** Opens a replica of each shard of which this host is a member, and deletes those no longer in use. */

import { defined } from '../base/assert.ts';
import { InvalidOptionsError, type NodeStoppedError, type RaftError } from '../base/errors.ts';
import { INTERNAL_PREFIX, isTransientFailure, type RaftHost } from '../groups/raft-host.ts';
import type { RaftNode } from '../member/raft-node.ts';
import { DamagedStorageError } from '../raft/storage/storage-errors.ts';
import type { HostContext, OpenShard } from './host-context.ts';
import { isQuorum, type ReplicaReport } from './planner/cluster-view.ts';
import { shardCompactionLimits } from './replica-space.ts';
import { ShardAdvisor } from './shard-advice.ts';
import { runShard } from './shard-leader.ts';
import { watchState } from './shard-state.ts';
import { activeShards, isBusy, type NewShard, type TableRecord } from './table-record.ts';

/** The name of a shard's group is this prefix followed by the shard id. */
export const SHARD_GROUP_PREFIX = `${INTERNAL_PREFIX}part/`;
/** How long a shard is kept after its whole range has migrated, for hosts with a stale table record. */
const RETENTION_MS = 60_000;
/** How long a new shard may take to open and to elect its first leader. */
const FOUNDING_MS = 2000;
const REOPEN_DELAY_MS = 1000;
/** If a replica stops this often within `STOP_WINDOW_MS`, reopening it does not help, and the host fails. */
const MAX_STOPS = 3;
const STOP_WINDOW_MS = 60_000;

interface Replica extends NewShard {
  /** The name of the table. */
  readonly name: string;
  state: ReplicaReport['state'];
  /** Resolves with null unless the state is 'running'. */
  shard: Promise<OpenShard | null>;
  running?: { readonly node: RaftNode; readonly advisor: ShardAdvisor };
  /** True once no table uses the shard. Its id is never used again. */
  isRetired: boolean;
  readonly addedAtMs: number;
  /** When the replica has recently stopped itself. */
  stopsAtMs: readonly number[];
}

export class LocalReplicas {
  readonly #host: RaftHost;
  readonly #tables: HostContext;
  /** By shard id. */
  readonly #replicas = new Map<number, Replica>();
  /** By shard id: the number of writes in the last full minute, or 0 if this host is not the leader. */
  readonly #writes = new Map<number, number>();

  constructor(host: RaftHost, tables: HostContext) {
    this.#host = host;
    this.#tables = tables;
    // Shards may have been retired while this host was down. `#remove` keeps those that are still in use.
    for (const name of host.storedGroups)
      if (name.startsWith(SHARD_GROUP_PREFIX)) this.#retire(Number(name.slice(SHARD_GROUP_PREFIX.length)));
  }

  /** Null if this host has no usable replica of the shard. */
  async get(id: number): Promise<OpenShard | null> {
    return (await this.#replicas.get(id)?.shard) ?? null;
  }

  /** Call with each new record of a table. */
  follow(name: string, record: TableRecord): void {
    const own = activeShards(record).filter(({ members }) => members.includes(this.#host.id));
    for (const shard of own) if (!this.#replicas.has(shard.id)) this.#add(name, shard);
    const used = new Set(own.map(({ id }) => id));
    for (const replica of this.#replicas.values()) {
      if (replica.name !== name || replica.isRetired || used.has(replica.id)) continue;
      replica.isRetired = true;
      // A dropped table should free its memory at once, and a damaged replica serves no stale host either.
      this.#retire(replica.id, record.isDropped || replica.state === 'damaged' ? 0 : RETENTION_MS);
    }
  }

  /**
   * The groups of the shards that are in use. A shard that was added after `sinceMs` is left out while it is
   * being founded, because every split would otherwise make all of its hosts not ready at once.
   */
  dueGroups(sinceMs: number): readonly string[] {
    const fromMs = Math.max(sinceMs, this.#host.clock.nowMs() - FOUNDING_MS);
    const isFounding = ({ addedAtMs, state, running }: Replica) =>
      addedAtMs > fromMs && state === 'running' && running?.node.isStopped !== true;
    const due = [...this.#replicas.values()].filter((each) => !each.isRetired && !isFounding(each));
    return due.map(({ id }) => SHARD_GROUP_PREFIX + id);
  }

  report(): readonly ReplicaReport[] {
    const used = [...this.#replicas.values()].filter(({ isRetired }) => !isRetired);
    return used.map(({ id, state, running }) => {
      const advice = running?.advisor.advice;
      return { id, state, bytes: running?.node.sharedStore.liveBytes ?? 0, ...(advice && { advice }) };
    });
  }

  #add(name: string, { id, members }: NewShard): void {
    const start = { shard: Promise.resolve(null), addedAtMs: this.#host.clock.nowMs() };
    const replica: Replica = {
      name,
      id,
      members,
      ...start,
      state: 'running',
      isRetired: false,
      stopsAtMs: [],
    };
    this.#replicas.set(id, replica);
    this.#start(replica);
  }

  #start(replica: Replica): void {
    replica.shard = this.#open(replica).catch((cause: unknown) => this.#onOpeningFailed(replica, cause));
  }

  async #open(replica: Replica): Promise<OpenShard> {
    const { name, id, members } = replica;
    const tables = this.#tables;
    const node = await this.#host.openInternalGroup(`${SHARD_GROUP_PREFIX}${id}`, {
      members,
      priorities: { [defined(members[0])]: 1 },
      onFailure: (error: NodeStoppedError) => this.#onStopped(replica, error),
      compactionLimits: shardCompactionLimits,
    });
    // The preferred leader of a new shard campaigns at once instead of waiting for an election timeout.
    if (members[0] === this.#host.id && node.status().currentTerm === 0)
      node.trigger({ type: 'ElectionRequested' });
    const store = node.sharedStore;
    const advisor = new ShardAdvisor(id, store, this.#writes);
    replica.state = 'running';
    replica.running = { node, advisor };
    void runShard({ name, id, node, advisor, tables }).then(() => this.#writes.delete(id));
    tables.space.track(id, node, () => {
      const record = defined(tables.record(name));
      return { isMigrating: isBusy(record, id), partBytes: record.partBytes };
    });
    const client = tables.clientOf(store, replica, name);
    watchState(store, (state) => {
      client.updateState(state);
      tables.wake();
    });
    return { store, client };
  }

  async #onOpeningFailed(replica: Replica, cause: unknown): Promise<null> {
    if (cause instanceof InvalidOptionsError) {
      // This host has already removed the shard. After a restart it replays old records, which still list the
      // shard, so fetch the current ones. If these list it too, the planner rebuilds the replica.
      replica.state = 'damaged';
      // If the directory is unavailable, its watch delivers the records later.
      await this.#tables.directory.refresh(replica.name).catch(() => undefined);
    } else if (cause instanceof DamagedStorageError || isTransientFailure(cause))
      this.#recover(replica, cause);
    else if (!this.#host.isStopped) this.#host.stopWith(cause as RaftError);
    return null;
  }

  #onStopped(replica: Replica, error: NodeStoppedError): void {
    const host = this.#host;
    if (host.isStopped) return;
    const nowMs = host.clock.nowMs();
    replica.stopsAtMs = [...replica.stopsAtMs.filter((atMs) => nowMs - atMs < STOP_WINDOW_MS), nowMs];
    if (error.cause instanceof DamagedStorageError) return this.#recover(replica, error.cause);
    if (replica.stopsAtMs.length >= MAX_STOPS) return host.stopWith(error);
    const detail = `A replica of the table "${replica.name}" has stopped, and will be reopened. ${error.message}`;
    host.onProblem({ kind: 'damagedPart', peer: null, detail });
    this.#recover(replica, error.cause);
  }

  /** Takes the replica out of service. The planner replaces a damaged one, and any other is opened again. */
  #recover(replica: Replica, cause: unknown): void {
    const host = this.#host;
    const node = replica.running?.node;
    replica.state = cause instanceof DamagedStorageError ? 'damaged' : 'stopped';
    replica.shard = Promise.resolve(null);
    delete replica.running;
    if (cause instanceof DamagedStorageError)
      return host.onProblem({
        kind: 'damagedPart',
        peer: null,
        detail: this.#describeDamage(replica, cause),
      });
    host.backgroundClock.startTimer(REOPEN_DELAY_MS, async () => {
      // A node that has stopped itself still has its storage open.
      await node?.stop().catch((thrown: RaftError) => host.stopWith(thrown));
      if (!replica.isRetired && !host.isStopped) this.#start(replica);
    });
  }

  #describeDamage({ name, members }: Replica, { path, expected, actual }: DamagedStorageError): string {
    const others = members.filter((member) => member !== this.#host.id);
    const advice = isQuorum(members, others)
      ? `The replica is out of service, and will be replaced once a majority of ${members.join(', ')} is reachable. Make sure that the other hosts are running.`
      : 'The other replicas are not a majority, so the keys of this shard stay unavailable. Create tables with at least three replicas (the option copies).';
    return (
      `${this.#host.id} has a damaged replica of a shard of the table "${name}": ${path} should hold ${expected}, but it holds ` +
      `${actual}. ${advice}`
    );
  }

  /** Schedules the removal of a shard, and retries if the directory is unavailable. */
  #retire(id: number, delayMs = RETENTION_MS): void {
    const retry = () => this.#tables.isClosed || this.#retire(id);
    this.#host.backgroundClock.startTimer(delayMs, () => void this.#remove(id).catch(retry));
  }

  /** Deletes the local replica unless a table still uses the shard. */
  async #remove(id: number): Promise<void> {
    const name = `${SHARD_GROUP_PREFIX}${id}`;
    const tables = this.#tables;
    // The group may still be opening, and would then be left behind.
    await this.get(id);
    if (!this.#host.storedGroups.includes(name)) return;
    // After a restart the local records may be stale or missing, for example while this is the only host that
    // is up. Without a linearizable read of the directory, the host could delete replicas that are in use.
    await tables.directory.refresh();
    if (tables.activeShard(id) !== undefined) return;
    // A scan must not go on after its table was dropped, so its hold does not count then.
    const isDropped = tables.record(this.#replicas.get(id)?.name ?? '')?.isDropped === true;
    if (!isDropped && tables.space.isScanned(id)) return this.#retire(id);
    this.#replicas.delete(id);
    await this.#host.removeReplica(name);
  }
}

/**
 * The quota of a host. Tables are kept in memory, so a host that reaches its quota refuses writes to its
 * shards, and sets a flag in the directory so that the other hosts refuse them too. Deletions and migrations
 * are never refused. The store's own alarm would also block the seal of a migration, so it is not used.
 */

import type { NodeId } from '../../generated/vocabulary.ts';
import { NotLeaderError } from '../base/errors.ts';
import { openMap, type SharedMap } from '../calls/maps/shared-map.ts';
import type { RaftHost } from '../groups/raft-host.ts';
import { QuotaAlarm } from '../member/quota-alarm.ts';
import type { RaftNode } from '../member/raft-node.ts';
import { ReplicaSpace, type ReplicaUsage, type ShardOutlook } from './replica-space.ts';
import { NoSpaceError } from './table-errors.ts';

/** A full host accepts writes again below this share of its quota, so that the flag does not flap. */
const RESUME_SHARE = 0.9;
/**
 * Logs, old values and gaps do not count towards the quota. They may take this share on top of it, and count
 * only beyond that. The minimum does not apply to the limit of the heap.
 */
const ALLOWANCE = { share: 1 / 4, minBytes: 64 * 1024 * 1024 };
/**
 * From this share of the allowance on, nothing is kept for lagging followers or for scans. The other half
 * exceeds the margin of RESUME_SHARE, so garbage cannot keep a host full.
 */
const TIGHT_SHARE = 1 / 2;
/** How soon after a write the usage is measured. The quota can be exceeded by what is written meanwhile. */
const MEASURE_DELAY_MS = 25;
const UPKEEP_INTERVAL_MS = 1000;
/**
 * No further snapshot starts while this many bytes of them are being written. The shards of a hash table are
 * all due at once, and would otherwise need twice the disk space, and lose all that work in a crash.
 */
const CONCURRENT_SNAPSHOT_BYTES = 128 * 1024 * 1024;

export class HostSpace {
  readonly #host: RaftHost;
  readonly #directory: RaftNode;
  readonly #flags: SharedMap<true>;
  readonly #alarm: QuotaAlarm;
  /** The hosts whose flag is set, as far as this host has applied the directory's log. */
  readonly #flagged = new Set<string>();
  /** The local replicas, by shard id. */
  readonly #replicas = new Map<number, ReplicaSpace>();
  #usedBytes = 0;
  #heapBytes = 0;
  #isFull = false;
  #isTight = false;
  #isMeasureScheduled = false;
  #isPublishing = false;

  constructor(host: RaftHost, directory: RaftNode) {
    this.#host = host;
    this.#directory = directory;
    this.#flags = openMap(directory, 'full hosts');
    const nextStep = 'Delete rows, add a host, or give this one more memory and a larger quotaBytes.';
    this.#alarm = new QuotaAlarm(`The tables on ${host.id}`, nextStep, host.onProblem);
    void this.#watchFlags();
    this.#scheduleUpkeep();
  }

  /** The rows of all replicas on this host, or more if their garbage has exceeded its allowance. */
  get usedBytes(): number {
    return this.#usedBytes;
  }

  /**
   * The value of `usedBytes` at which this host is full. It is below the configured quota if the rows are so
   * small that their keys will fill the JavaScript heap first.
   */
  get quotaBytes(): number {
    const { bytes, indexBytes } = this.#host.quota;
    const heapShare = this.#heapBytes / indexBytes;
    // A few rows say nothing about the ratio of keys to values.
    return heapShare < 0.5 ? bytes : Math.min(bytes, Math.floor(this.#usedBytes / heapShare));
  }

  /** Whether writes to the shards of this host, or of another one, are refused. */
  isFull(host: string): boolean {
    if (host === this.#host.id) return this.#isFull;
    // A host that is down cannot clear its flag, and must not block the writes of the remaining majority.
    return this.#flagged.has(host) && this.#host.links.isReachable(host as NodeId);
  }

  /** Throws NoSpaceError if one of a shard's hosts is full. */
  checkSpace(members: readonly string[]): void {
    const full = members.find((member) => this.isFull(member));
    if (full !== undefined) throw new NoSpaceError(full);
  }

  /** Counts a local replica against the quota, and frees its garbage, until its node stops. */
  track(id: number, node: RaftNode, outlook: () => ShardOutlook): void {
    const onCommand = () => this.#scheduleMeasure();
    this.#replicas.set(id, new ReplicaSpace(node, this.#host.backgroundClock, onCommand, outlook));
    onCommand();
  }

  /** Whether a scan is still reading the local replica, which should therefore not be deleted yet. */
  isScanned(id: number): boolean {
    return this.#replicas.get(id)?.isScanned === true;
  }

  async #watchFlags(): Promise<void> {
    for await (const { key, value } of this.#flags.watch())
      if (value === undefined) this.#flagged.delete(key);
      else this.#flagged.add(key);
  }

  #scheduleUpkeep(): void {
    this.#host.backgroundClock.startTimer(UPKEEP_INTERVAL_MS, () => {
      if (this.#directory.isStopped) return;
      this.#measure();
      this.#freeGarbage();
      for (const host of this.#flagged) void this.#clearIfAbandoned(host);
      this.#scheduleUpkeep();
    });
  }

  #freeGarbage(): void {
    const replicas = [...this.#replicas];
    let writing = replicas.reduce((sum, [, { snapshotBytes }]) => sum + snapshotBytes, 0);
    for (const [id, replica] of replicas) {
      const before = replica.snapshotBytes;
      replica.freeGarbage(writing < CONCURRENT_SNAPSHOT_BYTES, this.#isTight);
      writing += replica.snapshotBytes - before;
      if (replica.snapshotBytes <= before) continue;
      // Move it to the end, so that a busy shard cannot keep the others from their turn.
      this.#replicas.delete(id);
      this.#replicas.set(id, replica);
    }
  }

  #scheduleMeasure(): void {
    if (this.#isMeasureScheduled) return;
    this.#isMeasureScheduled = true;
    this.#host.backgroundClock.startTimer(MEASURE_DELAY_MS, () => {
      this.#isMeasureScheduled = false;
      this.#measure();
    });
  }

  #measure(): void {
    const usages: ReplicaUsage[] = [];
    for (const [id, { usage }] of this.#replicas)
      if (usage === null) this.#replicas.delete(id);
      else usages.push(usage);
    const sum = (kind: keyof ReplicaUsage) => usages.reduce((bytes, usage) => bytes + usage[kind], 0);
    const { bytes, indexBytes } = this.#host.quota;
    const allowance = Math.max(ALLOWANCE.minBytes, bytes * ALLOWANCE.share);
    const heapAllowance = indexBytes * ALLOWANCE.share;
    this.#usedBytes = Math.max(sum('dataBytes'), Math.floor(sum('totalBytes') - allowance));
    this.#heapBytes = Math.max(sum('indexBytes'), sum('heapBytes') - heapAllowance);
    this.#isTight =
      sum('totalBytes') > bytes + TIGHT_SHARE * allowance ||
      sum('heapBytes') > indexBytes + TIGHT_SHARE * heapAllowance;
    this.#isFull = this.#usedBytes >= this.quotaBytes * (this.#isFull ? RESUME_SHARE : 1);
    this.#alarm.observe(this.#usedBytes, this.quotaBytes, this.#isFull);
    void this.#publish();
  }

  /**
   * A host cannot clear its own flag after it has restarted without opening a table. It is reachable then,
   * so the flag would block the writes to its shards for ever.
   */
  async #clearIfAbandoned(host: string): Promise<void> {
    if (host === this.#host.id || !this.isFull(host)) return;
    const isAbandoned = await this.#host.links.calls.call(host as NodeId, 'report', new Uint8Array(0)).then(
      () => false,
      (cause: unknown) => cause instanceof NotLeaderError,
    );
    // If the directory is unavailable, the next upkeep tries again.
    if (isAbandoned) await this.#flags.delete(host).catch(() => undefined);
  }

  /** Makes this host's flag match its state. After a failure, the next measurement tries again. */
  async #publish(): Promise<void> {
    const { id } = this.#host;
    if (this.#isPublishing || this.#isFull === this.#flagged.has(id)) return;
    this.#isPublishing = true;
    await (this.#isFull ? this.#flags.set(id, true) : this.#flags.delete(id)).catch(() => undefined);
    this.#isPublishing = false;
  }
}

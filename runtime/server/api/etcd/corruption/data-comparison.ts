/**
 * Detects diverged replicas. The leader asks each member for the hash of its store at one revision, and
 * raises the CORRUPT alarm after two consecutive mismatches.
 */
import type { Clock, RunningTimer } from '../../../../raft/clock/clock.ts';
import { encodeRequest } from '../../../../store/request-encoding.ts';
import { corruptAlarm, corruptMembers, UNKNOWN_MEMBER } from '../../../backend/corrupt-members.ts';
import { decodeHash, encodePeerQuery } from '../../peers/peer-queries.ts';
import { BackendClient } from '../backend-client.ts';
import type { EtcdBackend, ServedComparison, ServedNodeStatus } from '../etcd-backend.ts';
import { BackgroundHash, type DataHash } from './background-hash.ts';

export interface DataComparisonOptions {
  readonly node: EtcdBackend;
  readonly clock: Clock;
  /** Called with the ids of members when this server learns that the alarm names them. */
  readonly onCorrupt?: (members: readonly bigint[]) => void;
}

const CHECK_MS = 1000;
/** Delay before a new leader's first comparison, and before a reconnected member is compared. */
const FIRST_MS = 5000;
const MIN_INTERVAL_MS = 60_000;
/**
 * The interval between comparisons is at least this many times the duration of a hash. Hashing uses the CPU
 * for 5 % of its duration, so it takes at most 0.1 % of the CPU time overall.
 */
const DURATIONS_PER_INTERVAL = 50;
/** The leader waits for a member's hash this many times as long as its own hash took, plus `FIRST_MS`. */
const SLOWDOWN_FACTOR = 10;

export class DataComparison implements ServedComparison {
  readonly #options: DataComparisonOptions;
  readonly #hash: BackgroundHash;
  isCorrupt = false;
  comparedRevision = 0;
  #corrupt: readonly bigint[] = [];
  /** The members that were reachable at the last check. Undefined if this server was not the leader. */
  #reachable: ReadonlySet<bigint> | undefined;
  #dueMs = 0;
  /** The duration of the last hash. */
  #hashMs = 0;
  #timer: RunningTimer | undefined;
  #isStopped = false;

  constructor(options: DataComparisonOptions) {
    this.#options = options;
    const ignore = () => undefined;
    const backend = new BackendClient({ node: options.node, maxRequestBytes: 0, onFailure: ignore });
    this.#hash = new BackgroundHash(backend, options.clock);
    this.#checkRegularly();
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
  }

  #checkRegularly(): void {
    const again = () => {
      if (!this.#isStopped)
        this.#timer = this.#options.clock.startTimer(CHECK_MS, () => this.#checkRegularly());
    };
    // Without a leader, or after the node has stopped, there is nothing to compare.
    this.#check().then(again, again);
  }

  async #check(): Promise<void> {
    const { node, clock } = this.#options;
    await this.#noticeAlarms();
    const status = node.status();
    if (status.leaderId !== status.memberId) {
      this.#reachable = undefined;
      this.comparedRevision = 0;
      return;
    }
    if (this.isCorrupt) return this.#stepDown(status);
    this.#watchMembers(status);
    if (status.members.length === 1 || clock.nowMs() < this.#dueMs) return;
    await this.#compareTwice();
    this.#dueMs = clock.nowMs() + Math.max(MIN_INTERVAL_MS, DURATIONS_PER_INTERVAL * this.#hashMs);
  }

  async #noticeAlarms(): Promise<void> {
    const before = this.#corrupt;
    this.#corrupt = await corruptMembers(this.#options.node);
    this.isCorrupt = this.#corrupt.includes(this.#options.node.status().memberId);
    const added = this.#corrupt.filter((member) => !before.includes(member));
    if (added.length > 0) this.#options.onCorrupt?.(added);
  }

  /**
   * Transfers leadership away. The leader computes the results of forwarded transactions, so a corrupt server
   * must not be the leader.
   */
  async #stepDown({ members, memberId }: ServedNodeStatus): Promise<void> {
    const next = members.find(
      ({ id, isLearner, isReachable }) =>
        id !== memberId && !isLearner && isReachable && !this.#corrupt.includes(id),
    );
    if (next !== undefined) await this.#options.node.transferLeadership(next.id);
  }

  /** Schedules an early comparison when a member reconnects, because it may have restarted. */
  #watchMembers({ members }: ServedNodeStatus): void {
    const before = this.#reachable;
    const reachable = new Set(members.filter(({ isReachable }) => isReachable).map(({ id }) => id));
    const soonMs = this.#options.clock.nowMs() + FIRST_MS;
    if (before === undefined) this.#dueMs = soonMs;
    else if ([...reachable].some((id) => !before.has(id))) this.#dueMs = Math.min(this.#dueMs, soonMs);
    this.#reachable = reachable;
  }

  /** The second comparison rules out a transient cause, such as a restart. */
  async #compareTwice(): Promise<void> {
    const first = await this.#differingMembers();
    if (first.length === 0) return;
    const second = await this.#differingMembers();
    for (const member of second.filter((each) => first.includes(each) && !this.#corrupt.includes(each)))
      await this.#options.node.propose(encodeRequest(corruptAlarm(member, true)));
  }

  /** Returns the members whose hash differs from the majority's. */
  async #differingMembers(): Promise<readonly bigint[]> {
    const { node, clock } = this.#options;
    const beganAtMs = clock.nowMs();
    const own = await this.#hash.latest();
    this.#hashMs = clock.nowMs() - beganAtMs;
    if (own === undefined) return [];
    const { members, memberId } = node.status();
    const untilMs = clock.nowMs() + FIRST_MS + SLOWDOWN_FACTOR * this.#hashMs;
    const others = members.filter(({ id, isReachable }) => id !== memberId && isReachable);
    const hashes = new Map([[memberId, own.hash]]);
    const queries = others.map(async ({ id }) => {
      const found = await this.#hashOf(id, own.revision, untilMs);
      // A hash covers the history since the last compaction, so hashes are comparable only at the same
      // compact revision.
      if (found?.compactRevision === own.compactRevision) hashes.set(id, found.hash);
    });
    await Promise.all(queries);
    const differing = minorityIn(hashes, members.length);
    if (differing.length === 0 && hashes.size > 1) this.comparedRevision = own.revision;
    return differing;
  }

  /** Returns undefined if the member does not respond in time. */
  async #hashOf(member: bigint, revision: number, untilMs: number): Promise<DataHash | undefined> {
    const { node, clock } = this.#options;
    const query = encodePeerQuery({ ask: 'hash', revision });
    while (!this.#isStopped && clock.nowMs() < untilMs) {
      const result = await node.askMember(member, query).catch(() => undefined);
      const hash = result && decodeHash(result);
      if (hash !== undefined) return hash;
      await new Promise<void>((resolve) => {
        clock.startTimer(CHECK_MS, resolve);
      });
    }
    return undefined;
  }
}

/**
 * Returns the members whose hash differs from that of a majority of the whole cluster, or
 * {@link UNKNOWN_MEMBER} if the hashes differ and none has a majority.
 */
function minorityIn(hashes: ReadonlyMap<bigint, number>, memberCount: number): readonly bigint[] {
  const counts = new Map<number, number>();
  for (const hash of hashes.values()) counts.set(hash, (counts.get(hash) ?? 0) + 1);
  if (counts.size <= 1) return [];
  const [majorityHash] = [...counts].find(([, count]) => count > memberCount / 2) ?? [];
  if (majorityHash === undefined) return [UNKNOWN_MEMBER];
  return [...hashes].filter(([, hash]) => hash !== majorityHash).map(([member]) => member);
}

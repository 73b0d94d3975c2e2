/**
 * Keeps the last hour of role changes and of metrics sampled every 5 seconds, so that a dashboard can show
 * what happened before it was opened. Served at `/metrics?history`.
 */

import { defined } from '../../../../base/assert.ts';
import { estimateP99Ms, Histogram, type HistogramBuckets } from '../../../../base/histogram.ts';
import { diskSyncs } from '../../../../node/system/disk-syncs.ts';
import type { ServedNodeStatus } from '../../etcd/etcd-backend.ts';
import type { CallCounters } from './call-counters.ts';

/** The time between two samples. */
export const HISTORY_STEP_MS = 5000;
const MAX_VALUES = (60 * 60_000) / HISTORY_STEP_MS;
const MAX_ROLES = 1000;

export const WRITES = /^(Put|Txn|DeleteRange|LeaseGrant)$/;

export interface PastRole {
  readonly timeMs: number;
  /** 'leader', 'follower', 'preCandidate' or 'candidate'. */
  readonly role: string;
  readonly term: number;
  /** Ids are hexadecimal, as etcdctl prints them. Null if no leader was known. */
  readonly leaderId: string | null;
  /** The members to which this server was not connected. */
  readonly unreachable: readonly string[];
}

/** A sample covering the 5 seconds before `timeMs`. */
export interface PastValues {
  readonly timeMs: number;
  /** Writes per second. */
  readonly doneWrites: number;
  readonly failedWrites: number;
  /** p99 latency of writes; null if there were none. */
  readonly answerMs: number | null;
  readonly diskMs: number | null;
  /** CPU usage, as a fraction of one core. */
  readonly processor: number;
  /** True while the NOSPACE alarm was raised. */
  readonly isStoreFull: boolean;
}

/** Counters since the start of the process. */
interface Reading {
  readonly timeMs: number;
  readonly done: number;
  readonly failed: number;
  readonly cpuMs: number;
  readonly latencies: HistogramBuckets;
  readonly syncs: HistogramBuckets;
}

export class ServerHistory {
  readonly roles: PastRole[] = [];
  readonly values: PastValues[] = [];
  readonly #calls: CallCounters;
  #last: Reading | undefined;
  #nowMs = 0;

  constructor(calls: CallCounters) {
    this.#calls = calls;
  }

  /** Records the role if it has changed. Call it frequently. */
  noteRole({ role, term, leaderId, members }: ServedNodeStatus, timeMs: number): void {
    const now = {
      role: defined(role.split('.')[0]),
      term,
      leaderId: leaderId?.toString(16) ?? null,
      unreachable: members.filter(({ isReachable }) => !isReachable).map(({ id }) => id.toString(16)),
    };
    this.#checkClock(timeMs);
    const { timeMs: _, ...last } = this.roles.at(-1) ?? { timeMs };
    if (JSON.stringify(last) === JSON.stringify(now)) return;
    this.roles.push({ timeMs, ...now });
    if (this.roles.length > MAX_ROLES) this.roles.shift();
  }

  /** Discards the history if the wall clock was set back, because its timestamps would be out of order. */
  #checkClock(timeMs: number): void {
    if (timeMs < this.#nowMs - HISTORY_STEP_MS) {
      this.roles.length = 0;
      this.values.length = 0;
      this.#last = undefined;
    }
    this.#nowMs = timeMs;
  }

  /** True if the next sample is due. */
  isDue(timeMs: number): boolean {
    return timeMs - (this.#last?.timeMs ?? 0) >= HISTORY_STEP_MS;
  }

  noteValues(isStoreFull: boolean, timeMs: number): void {
    const now = this.#reading(timeMs);
    const before = this.#last;
    this.#last = now;
    if (before === undefined) return;
    const ms = timeMs - before.timeMs;
    this.values.push({
      timeMs,
      doneWrites: (1000 * (now.done - before.done)) / ms,
      failedWrites: (1000 * (now.failed - before.failed)) / ms,
      answerMs: estimateP99Ms(increaseOf(before.latencies, now.latencies)),
      diskMs: estimateP99Ms(increaseOf(before.syncs, now.syncs)),
      processor: (now.cpuMs - before.cpuMs) / ms,
      isStoreFull,
    });
    if (this.values.length > MAX_VALUES) this.values.shift();
  }

  #reading(timeMs: number): Reading {
    const writes = [...this.#calls.methods].filter(({ labels }) => WRITES.test(labels.grpc_method ?? ''));
    const sum = (isDone: boolean) =>
      writes
        .flatMap(({ handled }) => [...handled])
        .reduce((total, [code, count]) => ((code === 'OK') === isDone ? total + count : total), 0);
    const { user, system } = process.cpuUsage();
    return {
      timeMs,
      done: sum(true),
      failed: sum(false),
      cpuMs: (user + system) / 1000,
      latencies: Histogram.bucketsOf(writes.map(({ seconds }) => seconds)),
      syncs: Histogram.bucketsOf([diskSyncs]),
    };
  }
}

function increaseOf(before: HistogramBuckets, after: HistogramBuckets): HistogramBuckets {
  return new Map([...after].map(([bound, count]) => [bound, count - (before.get(bound) ?? 0)]));
}

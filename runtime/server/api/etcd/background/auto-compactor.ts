/**
 * Compacts the history regularly, as etcd does (`server/etcdserver/api/v3compactor`). Only the leader
 * compacts.
 */
import type { Clock, RunningTimer } from '../../../../raft/clock/clock.ts';
import { encodeRequest } from '../../../../store/request-encoding.ts';
import { decodeResult } from '../../../../store/result-encoding.ts';
import type { EtcdBackend } from '../etcd-backend.ts';

/** How much history is kept. */
export type AutoCompaction =
  | { readonly mode: 'periodic'; readonly retentionMs: number }
  | { readonly mode: 'revision'; readonly retainedRevisions: number };

export interface AutoCompactorOptions {
  readonly node: EtcdBackend;
  readonly compaction: AutoCompaction;
  readonly clock: Clock;
  /** Called with the revision after each compaction. */
  readonly onCompacted?: (revision: number) => void;
}

const HOUR_MS = 3_600_000;
const REVISION_MODE_INTERVAL_MS = 300_000;
/** How many times the current revision is sampled between two periodic compactions. */
const SAMPLES_PER_INTERVAL = 10;

export class AutoCompactor {
  readonly #options: AutoCompactorOptions;
  readonly #plan: Plan;
  #timer: RunningTimer | undefined;
  #isStopped = false;

  constructor(options: AutoCompactorOptions) {
    const { compaction, clock } = options;
    this.#options = options;
    this.#plan =
      compaction.mode === 'periodic'
        ? new PeriodicPlan(compaction.retentionMs, clock.nowMs())
        : new RevisionPlan(compaction.retainedRevisions);
    this.#compactRegularly();
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
  }

  /** Failures are retried after the next interval. */
  #compactRegularly(): void {
    const again = () => {
      if (!this.#isStopped)
        this.#timer = this.#options.clock.startTimer(this.#plan.intervalMs, () => this.#compactRegularly());
    };
    this.#compactIfDue().then(again, again);
  }

  async #compactIfDue(): Promise<void> {
    const { node, clock } = this.#options;
    const size = decodeResult(await node.readLocal(encodeRequest({ kind: 'size' })));
    if (size?.kind !== 'size') return;
    const { leaderId, memberId } = node.status();
    const revision = this.#plan.dueRevision(clock.nowMs(), size.revision);
    this.#plan.sample(size.revision);
    if (leaderId === memberId && revision !== undefined) await this.#compact(revision);
  }

  async #compact(revision: number): Promise<void> {
    const { node, clock, onCompacted } = this.#options;
    const result = decodeResult(await node.propose(encodeRequest({ kind: 'compact', revision })));
    const isDone = result?.kind === 'done';
    if (isDone) onCompacted?.(revision);
    const wasCompacted = result?.kind === 'refused' && result.refusal === 'compacted';
    if (isDone || wasCompacted) this.#plan.succeed(revision, clock.nowMs());
  }
}

interface Plan {
  /** The time between two checks. */
  readonly intervalMs: number;
  /** Returns the revision to compact to now, or undefined. */
  dueRevision(nowMs: number, currentRevision: number): number | undefined;
  sample(currentRevision: number): void;
  succeed(revision: number, nowMs: number): void;
}

/** First compacts after a full retention period, then once per period or per hour, whichever is shorter. */
class PeriodicPlan implements Plan {
  readonly intervalMs: number;
  readonly #maxSamples: number;
  readonly #shortestMs: number;
  #waitMs: number;
  #lastSuccessMs: number;
  /**
   * The sampled revisions, oldest first. Once a retention period has passed, the first sample is one
   * retention period old.
   */
  #revisions: number[] = [];

  constructor(retentionMs: number, nowMs: number) {
    this.#shortestMs = Math.min(retentionMs, HOUR_MS);
    this.intervalMs = this.#shortestMs / SAMPLES_PER_INTERVAL;
    this.#maxSamples = Math.floor(retentionMs / this.intervalMs) + 1;
    this.#waitMs = retentionMs;
    this.#lastSuccessMs = nowMs;
  }

  sample(revision: number): void {
    this.#revisions.push(revision);
    if (this.#revisions.length > this.#maxSamples) this.#revisions.shift();
  }

  dueRevision(nowMs: number): number | undefined {
    return nowMs - this.#lastSuccessMs < this.#waitMs ? undefined : this.#revisions[0];
  }

  succeed(_: number, nowMs: number): void {
    this.#waitMs = this.#shortestMs;
    this.#lastSuccessMs = nowMs;
  }
}

class RevisionPlan implements Plan {
  readonly intervalMs = REVISION_MODE_INTERVAL_MS;
  readonly #retained: number;
  #last = 0;

  constructor(retainedRevisions: number) {
    this.#retained = retainedRevisions;
  }

  sample(): void {}

  dueRevision(_: number, currentRevision: number): number | undefined {
    const revision = currentRevision - this.#retained;
    return revision <= 0 || revision === this.#last ? undefined : revision;
  }

  succeed(revision: number): void {
    this.#last = revision;
  }
}

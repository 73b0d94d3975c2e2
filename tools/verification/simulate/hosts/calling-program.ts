/** The calls of a process that uses the library, and the check of their errors. */

import {
  InvalidOptionsError,
  QueueFullError,
  RaftError,
  RequestTooLargeError,
} from '../../../../runtime/base/errors.ts';
import type { Environment } from '../../../../runtime/node/system/environment.ts';
import { DifferentPartsError, NoSpaceError } from '../../../../runtime/tables/table-errors.ts';
import { type Excuses, isExcused } from '../excuses.ts';
import type { Life } from '../life.ts';
import type { World } from '../world.ts';
import type { HostsPlan } from './hosts-plan.ts';

/** The errors that report a documented limit. */
const limitErrors = [RequestTooLargeError, InvalidOptionsError, DifferentPartsError];

/**
 * Whether a call is within the documented limits. `near` means that this depends on its encoding or on the
 * shard boundaries, so it may either succeed or be rejected.
 */
export type Fit = 'within' | 'near' | 'beyond';

/** A `refused` call never takes effect, and an `unknown` one may. */
export type CallOutcome<Result> = { readonly result: Result } | 'refused' | 'unknown';

export interface Process {
  readonly id: string;
  readonly world: World<HostsPlan>;
  readonly life: Life;
  readonly environment: Environment;
}

export class Program<Member> implements Process {
  readonly id: string;
  readonly world: World<HostsPlan>;
  readonly life: Life;
  readonly environment: Environment;
  /** What `openNode`, `openHost` or `connect` has returned. */
  readonly member: Member;
  /** True while no fault affects the calls. They must then succeed, unless they exceed a documented limit. */
  isUndisturbed = false;
  isClosing = false;
  /** The description of each pending call, keyed by the function that resolves it. */
  readonly #pending = new Map<(outcome: 'unknown') => void, string>();

  constructor({ id, world, life, environment }: Process, member: Member) {
    this.id = id;
    this.world = world;
    this.life = life;
    this.environment = environment;
    this.member = member;
  }

  /** The descriptions of the pending calls. */
  get openCalls(): readonly string[] {
    return [...this.#pending.values()];
  }

  /**
   * Makes a call in this process. Its outcome is unknown if the process dies first. `fit` says whether the
   * call is within the documented limits, and `excuses` has the errors that faults cause only in such a call.
   */
  call<Result>(
    description: string,
    make: () => Promise<Result>,
    { fit = 'within', excuses }: { fit?: Fit; excuses?: Excuses } = {},
  ): Promise<CallOutcome<Result>> {
    return new Promise((resolve) => {
      if (!this.life.isAlive) return resolve('refused');
      const { isUndisturbed } = this;
      this.#pending.set(resolve, description);
      const end = (outcome: CallOutcome<Result>, violation: string | null) => {
        if (!this.#pending.delete(resolve)) return;
        if (violation !== null) this.world.fail('answer', this.id, `${description}: ${violation}`);
        resolve(outcome);
      };
      const succeed = (result: Result) =>
        end({ result }, fit === 'beyond' ? 'It succeeded although it exceeds a limit.' : null);
      const fail = (cause: unknown) => {
        if (!(cause instanceof RaftError)) return end('unknown', String(cause));
        const isRefused = cause.outcome === 'refused' || cause instanceof InvalidOptionsError;
        const isLimit = limitErrors.some((kind) => cause instanceof kind);
        // A call that began in a quiet period may still be open when the next disturbance begins.
        const isFault = !(isUndisturbed && this.isUndisturbed) && this.#isDueToFault(cause, excuses);
        const isExpected = isFault || this.#isSmallLimit(cause) || (isLimit && fit !== 'within');
        return end(isRefused ? 'refused' : 'unknown', isExpected ? null : `No fault explains ${cause}`);
      };
      this.world.timeline.after(0, this.life, () => make().then(succeed, fail));
    });
  }

  /** Checks an error that a worker of actors reports. */
  checkReported(cause: unknown): void {
    if (this.life.isAlive && !this.#isDueToFault(cause))
      this.world.fail('answer', this.id, `No fault explains what a worker reports: ${cause}`);
  }

  /** Never resolves after a crash, and does not resolve while the process is paused. */
  sleep(ticks: number): Promise<void> {
    return this.world.timeline.sleep(ticks, this.life);
  }

  /** Called when the process has ended. */
  end(): void {
    for (const resolve of this.#pending.keys()) resolve('unknown');
    this.#pending.clear();
  }

  #isDueToFault(cause: unknown, excuses: Excuses = {}): boolean {
    const { injected, plan } = this.world;
    // This operator closes members, and replaces the cluster under its clients and its backups.
    const hasSlips = plan.slips !== undefined;
    return isExcused(cause, {
      LockLostError: true,
      NodeStoppedError: hasSlips || this.isClosing || injected.has(this.id, 'closedGroups'),
      OtherHistoryError: hasSlips,
      SessionExpiredError: hasSlips || injected.has(this.id, 'closedSession'),
      BackupFileError: hasSlips || injected.has(this.id, 'fullDisk', 'noFiles', 'failingDisk'),
      DiskFullError: injected.has(this.id, 'fullDisk', 'noFiles'),
      StorageFailedError: injected.has(this.id, 'fullDisk', 'noFiles', 'failingDisk'),
      // A call may be forwarded, so the disk and the quota of any member count.
      NoRoomError: injected.has(null, 'fullDisk', 'noFiles'),
      StoreFullError: plan.quotaBytes !== null || injected.has(null, 'smallQuota'),
      // Typed machines wait until every member has started, and has told its version.
      UnsupportedVersionError: plan.deploys !== null,
      ...excuses,
    });
  }

  /** Whether the error is due to a limit that the plan has set low. */
  #isSmallLimit(cause: RaftError): boolean {
    const { quotaBytes, groupLimits } = this.world.plan;
    // Copies that a migration has left may fill a small quota. `Promises` judges whether they do.
    if (cause instanceof NoSpaceError) return quotaBytes !== null;
    return cause instanceof QueueFullError && 'maxUncommittedBytes' in groupLimits.flowLimits;
  }
}

/**
 * Runs the chart `migration.machine.ts` and performs its effects, to migrate a key range from a source shard
 * to a target shard while clients use both. The source's leader starts it, and again after a failure.
 */

import type { StepEffects } from '../../generated/migration/role.ts';
import { start, step } from '../../generated/migration/step.ts';
import { defined } from '../base/assert.ts';
import {
  activate,
  cancel,
  deleteMigratedRows,
  type Fence,
  fence,
  hasToken,
  issueToken,
  seal,
} from './migration-commands.ts';
import { type MigratingShards, RowCopy } from './row-copy.ts';
import { initializeShard } from './shard-state.ts';
import type { ShardRange } from './table-record.ts';

type MigrationEvent = Parameters<typeof step>[1];
type MigrationOutcome = Parameters<StepEffects['recordOutcome']>[0];

const FAILED = { type: 'StepFailed' } as const;

export interface MigrationRun extends MigratingShards {
  /** The id of this host. */
  readonly host: string;
  /** The key range of the target according to the table's record; null unless the migration is a merge. */
  readonly targetRange: ShardRange | null;
  /** Resolves if the directory asks to cancel the migration. */
  readonly cancellation: Promise<unknown>;
  /** Removes the migration from the table's record. */
  readonly record: (outcome: MigrationOutcome) => Promise<unknown>;
}

/**
 * Resolves with true once the outcome is recorded, or with false if another leader has taken over. Rejects if
 * a request fails.
 */
export async function migrate(run: MigrationRun): Promise<boolean> {
  let attempt = new Attempt(run);
  let result: Promise<MigrationEvent> = Promise.resolve(FAILED);
  let failure = null as { readonly cause: unknown } | null;
  const perform = (effect: Promise<MigrationEvent>) => {
    const own = effect.catch((cause: unknown) => {
      if (result === own) failure = { cause };
      return FAILED;
    });
    result = own;
  };
  const effects: StepEffects = {
    startAttempt: () => {
      // A new object, so that a late response to an abandoned effect cannot change what this attempt knows.
      attempt = new Attempt(run);
      perform(attempt.start());
    },
    fenceTarget: () => perform(attempt.fenceTarget()),
    copyRows: () => perform(attempt.copyRows()),
    sealSource: () => perform(attempt.sealSource()),
    cancelInSource: () => perform(attempt.cancelInSource()),
    activateTarget: () => perform(attempt.activateTarget()),
    deleteRows: () => perform(attempt.deleteRows()),
    recordOutcome: (outcome) => perform(run.record(outcome).then(() => ({ type: 'OutcomeRecorded' }))),
    startTimer: () => {},
    cancelTimer: () => {},
    took: () => {},
  };
  const chart = start({ number: run.migration.number }, effects);
  let requests = [run.cancellation.then(() => ({ type: 'CancelRequested' }) as const)];
  while (chart.role !== 'ended' && chart.role !== 'failed') {
    const event = await Promise.race([...requests, result]);
    // Each event is delivered once. If the step starts no effect, only a cancellation can follow.
    if (event.type === 'CancelRequested') requests = [];
    else result = new Promise(() => {});
    step(chart, event, effects);
  }
  attempt.stopCopying();
  if (chart.role === 'failed' && failure !== null) throw failure.cause;
  return chart.role === 'ended';
}

/** The effects of the chart, and what each leaves for the next. The chart guarantees their order. */
class Attempt {
  readonly #shards: MigrationRun;
  #claim!: Fence;
  #copy: RowCopy | undefined;
  #sealedAt = 0;

  constructor(shards: MigrationRun) {
    this.#shards = shards;
  }

  async start(): Promise<MigrationEvent> {
    const { source, target, targetRange, migration, host } = this.#shards;
    const [token, before] = await Promise.all([
      issueToken(source, migration, host),
      // This may overtake the target's first leader. Without the range, no shard would ever own those keys.
      initializeShard(target, targetRange),
    ]);
    this.#claim = { token, before };
    return { type: 'AttemptStarted', targetEpoch: before.handover };
  }

  async fenceTarget(): Promise<MigrationEvent> {
    const { target, migration } = this.#shards;
    return (await fence(target, migration, this.#claim)) ? { type: 'TargetFenced' } : FAILED;
  }

  async copyRows(): Promise<MigrationEvent> {
    this.#copy = new RowCopy(this.#shards, hasToken(this.#claim));
    return (await this.#copy.catchUp()) ? { type: 'RowsCopied' } : FAILED;
  }

  async sealSource(): Promise<MigrationEvent> {
    const sealedAt = await seal(this.#shards.source, this.#shards.migration);
    if (sealedAt === null) return FAILED;
    if (sealedAt === 'cancelled') return { type: 'SourceCancelled' };
    this.#sealedAt = sealedAt;
    return { type: 'SourceSealed' };
  }

  async cancelInSource(): Promise<MigrationEvent> {
    this.stopCopying();
    const decision = await cancel(this.#shards.source, this.#shards.migration);
    if (decision === null) return FAILED;
    return { type: decision === 'sealed' ? 'SourceSealed' : 'SourceCancelled' };
  }

  async activateTarget(): Promise<MigrationEvent> {
    const { target, migration } = this.#shards;
    const last = await defined(this.#copy).drain(this.#sealedAt);
    const isActive = last !== null && (await activate(target, migration, this.#claim, last));
    return isActive ? { type: 'TargetActivated' } : FAILED;
  }

  async deleteRows(): Promise<MigrationEvent> {
    this.stopCopying();
    await deleteMigratedRows(this.#shards.source, this.#shards.migration);
    return { type: 'RowsDeleted' };
  }

  stopCopying(): void {
    this.#copy?.close();
  }
}

/**
 * One attempt of a shard's leader to migrate a key range from its shard, the source, to another one, the
 * target. Splits, merges and moves of a table's shards are all migrations.
 */

export interface MigrationState {
  /**
   * The number of the migration, from 1. It is higher than that of all earlier migrations of the table, and
   * becomes the epoch of both shards. A cancelled migration changes no epoch.
   */
  readonly number: number;
}

/** The source has issued a fencing token that is higher than those of all earlier attempts. */
export interface AttemptStarted {
  readonly type: 'AttemptStarted';
  /** The epoch of the target: the number of the last migration that changed its key range. */
  readonly targetEpoch: number;
}

/** The target accepts rows only from this attempt, and has deleted those of earlier ones. */
export interface TargetFenced {
  readonly type: 'TargetFenced';
}

/** The target lacks so few changes that clients can wait while they are copied. */
export interface RowsCopied {
  readonly type: 'RowsCopied';
}

/** The source has given up the range, now or in an earlier attempt. Its rows no longer change. */
export interface SourceSealed {
  readonly type: 'SourceSealed';
}

/** The source keeps the range, and will refuse to seal it for this migration. */
export interface SourceCancelled {
  readonly type: 'SourceCancelled';
}

/** The target has every row, and owns the range. */
export interface TargetActivated {
  readonly type: 'TargetActivated';
}

/** The source has deleted the rows of the range. */
export interface RowsDeleted {
  readonly type: 'RowsDeleted';
}

/** The directory no longer lists the migration. */
export interface OutcomeRecorded {
  readonly type: 'OutcomeRecorded';
}

/** The directory asks to cancel, which only the source can decide. Occurs at most once in an attempt. */
export interface CancelRequested {
  readonly type: 'CancelRequested';
}

/** A request has failed or was fenced out by a later attempt, or this server is no longer the leader. */
export interface StepFailed {
  readonly type: 'StepFailed';
}

export type MigrationEvent =
  | AttemptStarted
  | TargetFenced
  | RowsCopied
  | SourceSealed
  | SourceCancelled
  | TargetActivated
  | RowsDeleted
  | OutcomeRecorded
  | CancelRequested
  | StepFailed;

export type MigrationOutcome = 'completed' | 'cancelled';

/**
 * Each effect results in one event, which is StepFailed unless it is named here. An effect abandons the
 * previous one: its result is dropped, although its requests may still take effect.
 */
export interface MigrationEffects {
  /** Obtains a fencing token, and reads the target's epoch. Results in AttemptStarted. */
  startAttempt(): void;
  /** Succeeds only if the target still has that epoch, and no higher token. Results in TargetFenced. */
  fenceTarget(): void;
  /** Copies the rows, and then their changes, while the target has this token. Results in RowsCopied. */
  copyRows(): void;
  /** Gives up the range, unless the source has cancelled. Results in SourceSealed or SourceCancelled. */
  sealSource(): void;
  /** Cancels, unless the source has given up the range. Results in SourceCancelled or SourceSealed. */
  cancelInSource(): void;
  /** Copies the last changes and extends the target's range, if it has this token. Gives TargetActivated. */
  activateTarget(): void;
  /** Deletes the source's rows, if its epoch is this migration's number. Results in RowsDeleted. */
  deleteRows(): void;
  /** Updates the table's record, if it still lists the migration. Results in OutcomeRecorded. */
  recordOutcome(outcome: MigrationOutcome): void;
}

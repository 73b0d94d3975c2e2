/** The errors of raftchart, except those of the storage and of sessions. */

import type { BrokenInvariant, NodeId, Refusal } from '../../generated/vocabulary.ts';
import { formatBytes, formatThrown } from './format-value.ts';

/** 'refused': the command never takes effect, so a retry is safe. 'unknown': it may take effect. */
export type Outcome = 'refused' | 'unknown';

/**
 * The base class of all errors. `name` is a stable literal. The message says what failed, why, and what to do
 * next.
 */
export abstract class RaftError extends Error {
  abstract override readonly name: string;
  /** Set if the error is the answer to a request. */
  readonly outcome: Outcome | undefined;

  constructor(message: string, options: { readonly cause?: unknown; readonly outcome?: Outcome } = {}) {
    super(message, options.cause === undefined ? undefined : { cause: options.cause });
    this.outcome = options.outcome;
  }
}

/** This server does not lead, and does not forward the request. */
export class NotLeaderError extends RaftError {
  override readonly name = 'NotLeaderError';
  override readonly outcome = 'refused';
}

/**
 * The disk of this server is full. The command is not forwarded, because this server could not save and apply
 * it.
 */
export class NoRoomError extends RaftError {
  override readonly name = 'NoRoomError';
  constructor() {
    super(
      'Cannot take the command: the disk of this server is full. Ask another server, or make room: this ' +
        'server then continues without a restart.',
      { outcome: 'refused' },
    );
  }
}

/** The change of members was refused, and nothing was changed. `reason` says why. */
export class ReconfigurationRefusedError extends RaftError {
  override readonly name = 'ReconfigurationRefusedError';
  readonly reason: Refusal;

  constructor(reason: Refusal) {
    super(`Cannot change the members: ${refusalTexts[reason]}`, { outcome: 'refused' });
    this.reason = reason;
  }
}

/** Leadership was not transferred. `reason` says why. */
export class TransferRefusedError extends RaftError {
  override readonly name = 'TransferRefusedError';
  readonly reason: Refusal;

  constructor(reason: Refusal) {
    super(`Cannot transfer leadership: ${refusalTexts[reason]}`, { outcome: 'refused' });
    this.reason = reason;
  }
}

const refusalTexts: Readonly<Record<Refusal, string>> = {
  notLeader: 'this server no longer leads. Ask the leader.',
  diskFull: 'the disk of this server is full. Make room, then try again.',
  changeUnderWay: 'another change is not committed yet. Wait until it is, then try again.',
  termNotCommitted: 'the leader has not committed an entry of its term yet. Try again in a moment.',
  impossibleChange:
    'it adds a member that exists, names a server that is not a member, or leaves no voter. Check the members first.',
  learnerLags: 'the learner lags too far behind. Wait until it has caught up, then try again.',
  transferring: 'leadership is being transferred. Ask the next leader.',
  unfitTarget: 'the target is not a voter, or is the leader. Name another voter.',
  backlogFull: 'the leader has too many uncommitted bytes. Wait for answers, then try again.',
  targetLags: 'the target did not catch up within an election timeout. Try again, or name another voter.',
};

/** No leader could be reached before the deadline. The command was never proposed. */
export class NoLeaderError extends RaftError {
  override readonly name = 'NoLeaderError';
  override readonly outcome = 'refused';
}

/** Leadership or a connection was lost before the command was answered. The command may take effect. */
export class OutcomeUnknownError extends RaftError {
  override readonly name = 'OutcomeUnknownError';
  override readonly outcome = 'unknown';
}

/**
 * The deadline passed after the request was proposed or forwarded. A command may take effect; a query has no
 * effect.
 */
export class RequestTimeoutError extends RaftError {
  override readonly name = 'RequestTimeoutError';
  constructor(message: string, outcome: Outcome) {
    super(message, { outcome });
  }
}

/** Too many requests or bytes are open. */
export class QueueFullError extends RaftError {
  override readonly name = 'QueueFullError';
  override readonly outcome = 'refused';
}

/** A command without bytes. The log uses empty entries for other purposes. */
export class EmptyCommandError extends RaftError {
  override readonly name = 'EmptyCommandError';
  constructor() {
    super(
      'Cannot take a command of 0 bytes: an empty entry in the log is not a command. Add at least one byte.',
      {
        outcome: 'refused',
      },
    );
  }
}

/** The request is larger than the limit. */
export class RequestTooLargeError extends RaftError {
  override readonly name = 'RequestTooLargeError';
  override readonly outcome = 'refused';
}

/**
 * The command took effect, but its answer is too large to send from one server to another. The outcome is
 * 'unknown' because a retry would apply the command again.
 */
export class AnswerTooLargeError extends RaftError {
  override readonly name = 'AnswerTooLargeError';
  override readonly outcome = 'unknown';
}

/** The node was stopped, or has stopped itself; `cause` is the reason. */
export class NodeStoppedError extends RaftError {
  override readonly name = 'NodeStoppedError';
}

/** The reason with which the signal of a job is aborted when its server may no longer lead. */
export class LeadershipLostError extends RaftError {
  override readonly name = 'LeadershipLostError';
  constructor() {
    super(
      'This server may no longer lead, so another one may run the job. End it: it runs again when this server leads again.',
    );
  }
}

/** The reason with which the signal of a lock is aborted when another process may have the lock. */
export class LockLostError extends RaftError {
  override readonly name = 'LockLostError';
  constructor(lock: string, cause?: unknown) {
    super(
      `The lock "${lock}" was lost: its server could not renew it in time, so another process may have it. End the job, ` +
        'and ask for the lock again. Resources that check tokens refuse the rest of the job.',
      { cause },
    );
  }
}

/** An invariant of Raft is broken. The node has stopped. Find the reason before you start it again. */
export class BrokenInvariantError extends RaftError {
  override readonly name = 'BrokenInvariantError';
}

/** The error with which a node stops when its core has found a broken invariant. */
export function invariantError(id: NodeId, broken: BrokenInvariant): BrokenInvariantError {
  return new BrokenInvariantError(
    `Server ${id} found a broken invariant of Raft: ${broken}. Do not restart it. Keep its data directory and its log, and ` +
      'report the bug.',
  );
}

/** An option or an argument is not valid. */
export class InvalidOptionsError extends RaftError {
  override readonly name = 'InvalidOptionsError';
}

/** The position of damage in a snapshot, the expected content and the actual content. */
export interface SnapshotDamage {
  /** Bytes from the start of the snapshot. */
  readonly offset: number;
  readonly expected: string;
  readonly actual: string;
}

/** The bytes are not a complete snapshot of this state machine. The state machine keeps its state. */
export class DamagedSnapshotError extends RaftError {
  override readonly name = 'DamagedSnapshotError';
  readonly offset: number;
  readonly expected: string;
  readonly actual: string;

  constructor(
    { offset, expected, actual }: SnapshotDamage,
    advice = 'Delete this snapshot, and get a complete one from the leader.',
  ) {
    super(
      `Cannot restore the state machine from this snapshot: at byte ${offset} it should hold ${expected}, but it ` +
        `holds ${actual}. The state machine keeps its state. ${advice}`,
    );
    this.offset = offset;
    this.expected = expected;
    this.actual = actual;
  }
}

/**
 * The state machine did not answer a query. Nothing else is affected. `cause` is the thrown error, if there
 * is one.
 */
export class QueryFailedError extends RaftError {
  override readonly name = 'QueryFailedError';
  constructor(what: string, cause?: unknown) {
    super(
      `The state machine did not answer the query: it ${what}. Correct the query, or the state machine.`,
      {
        cause,
        outcome: 'refused',
      },
    );
  }
}

/**
 * The command took effect, but `apply` did not return a Uint8Array. The outcome is 'unknown' because a retry
 * would apply the command again.
 */
export class UnusableAnswerError extends RaftError {
  override readonly name = 'UnusableAnswerError';
  /** `returned`: the type of the returned value, if it is known here. */
  constructor(returned?: string) {
    const instead = returned === undefined ? '' : `, but ${returned}`;
    super(
      `The command took effect, but the state machine did not return a Uint8Array${instead}. Do not repeat the command: ` +
        'read what you need. Let apply() return its answer as bytes, at once, or nothing.',
      { outcome: 'unknown' },
    );
  }
}

export interface RefusedEntry {
  readonly index: number;
  readonly command: Uint8Array;
}

/**
 * The state machine threw an error when it applied a command. The server stops before that entry, as does
 * every server with the same code. `cause` is the thrown error.
 */
export class CommandFailedError extends RaftError {
  override readonly name = 'CommandFailedError';
  /** The index of the entry. */
  readonly index: number;

  constructor({ index, command }: RefusedEntry, cause: unknown) {
    super(
      `the state machine cannot apply the command of entry ${index}, ${formatBytes(command)}: ${formatThrown(cause)}. ` +
        'Correct the state machine on every server, then start them again: they go on with this entry.',
      { cause },
    );
    this.index = index;
  }
}

/** The state machine did not return a snapshot. The log is not compacted. */
export class SnapshotRefusedError extends RaftError {
  override readonly name = 'SnapshotRefusedError';
}

/**
 * The state machine could not restore a snapshot. Its server stops, or does not start, because the log no
 * longer has the entries that the snapshot replaces. `cause` is the thrown error.
 */
export class RestoreFailedError extends RaftError {
  override readonly name = 'RestoreFailedError';
}

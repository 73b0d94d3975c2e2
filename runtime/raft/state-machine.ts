/**
 * The contract of a replicated state machine, and of its snapshots, which replace the beginning of the log.
 */

import type { RaftError } from './errors.ts';

/**
 * A deterministic state machine: every server applies the same commands in the same order. @paper §2
 *
 * All methods are synchronous, and the node makes one call at a time. `apply` should not throw for any input:
 * every server stops before an entry whose command throws, and again after each restart, until the code is
 * corrected. If a command is not valid, return an answer that says so, in your own encoding. If a `query`
 * throws, only that query fails. docs/library/nodes.md says what a node does about a state machine that
 * breaks this contract.
 *
 * Equal sequences of commands must give equal answers and equal states on every server. Use no clock, no
 * randomness, and no iteration order that depends on anything but the commands.
 *
 * Implement both `snapshot` and `restore`, or neither. Without them the log is never compacted, and a server
 * can only catch up by applying every command since the first.
 */
export interface StateMachine {
  /**
   * True: the node copies neither commands nor answers, which saves time if there are many small ones. A
   * command is then a view of the log itself: the servers diverge if the machine changes it, keeps a
   * reference to it after it has answered, or reads other parts of its buffer. The machine must never change
   * an answer later. Default: false.
   */
  readonly sharesBuffers?: boolean;

  /**
   * Applies one committed command and returns the answer for the client.
   *
   * Called in the order of the log, exactly once per entry in the lifetime of an instance. A new instance
   * starts empty and gets the log from its beginning; after a restore it gets the entries after the snapshot.
   * Entries without a command are left out.
   *
   * The node applies many commands in slices of a few milliseconds, and answers other requests between them.
   * It cannot interrupt a command: a leader that needs an election timeout for one command loses its
   * leadership. The node reports a machine that blocks it for more than 20 ms.
   *
   * @param command Borrowed: the machine copies what it keeps, and does not change it.
   * @returns Owned by the caller. Later calls do not change it.
   */
  apply(command: Uint8Array): Uint8Array;

  /**
   * Optional: the state machines of all members support this version, so commands may use it from now on.
   * It is 1 before the first call. See `machineVersion`.
   *
   * Called between two commands, the same two on every server, and after a restore, with the version of the
   * snapshot. So `apply` may depend on the version.
   */
  onVersion?(version: number): void;

  /**
   * Optional: refuses a command before it is proposed. Called by the server that a client asks, with at least
   * one byte. The command is not in the log yet, so the answer may only depend on its bytes.
   *
   * @returns The error for the client, or null to propose the command.
   */
  proposalError?(command: Uint8Array): RaftError | null;

  /**
   * Evaluates a request on the state after the last applied command, and changes nothing.
   *
   * The caller makes sure that the state is recent enough: before a linearizable read it waits until
   * everything that was committed when the read arrived is applied. @thesis §6.4
   *
   * @param request Borrowed, as in {@link apply}.
   * @returns Owned by the caller. Later calls do not change it.
   */
  query(request: Uint8Array): Uint8Array;

  /**
   * Optional: {@link apply} for commands that may take more than a few milliseconds. If a machine has this
   * method, the node never calls `apply`.
   *
   * If it returns work, it has not changed the state yet: only {@link SlicedWork.next} does. The node answers
   * earlier commands first, and may query that state and take a snapshot of it.
   *
   * From the first `next` to the answer, no other command, query or snapshot begins. Queries in slices,
   * snapshots and sinks that began earlier continue between two calls of `next`, and a sink may begin. The
   * command does not change the results of those queries and snapshots.
   *
   * Abandoned work leaves the state half changed. The node then uses only a sink of this machine, which
   * replaces the state when it is finished.
   *
   * @returns The answer, or the work that leads to it.
   */
  applyInSlices?(command: Uint8Array): Uint8Array | SlicedWork;

  /**
   * Optional: {@link query} for requests that may take more than a few milliseconds. If a machine has this
   * method, the node never calls `query`.
   *
   * Several queries may be unfinished at a time. Meanwhile, commands are applied, and a snapshot may replace
   * the state. Neither changes the answer, which reflects the state at the time of this call.
   *
   * @returns The answer, or the work that leads to it.
   */
  queryInSlices?(request: Uint8Array): Uint8Array | SlicedWork;

  /**
   * Begins a snapshot of the state after the last applied command. @paper §7
   *
   * Returns within a bounded time, however large the state is: {@link SnapshotSource.next} does the work, and
   * commands are applied between its calls. They do not change the snapshot. Several snapshots may be open at
   * a time.
   *
   * A snapshot contains everything that determines later answers. Servers with equal states have snapshots
   * with equal bytes, however they reached that state, so that replicas can be compared.
   *
   * @returns The caller must close it: an open snapshot may keep memory that the machine would have freed.
   */
  snapshot?(): SnapshotSource;

  /**
   * Begins to restore a snapshot, which arrives in pieces. @paper §7
   *
   * The machine keeps its old state, answers queries and may apply commands until {@link
   * SnapshotSink.finish}. A sink that is neither finished nor abandoned only costs the memory of its pieces.
   * If several sinks are finished, the last one decides the state.
   */
  restore?(): SnapshotSink;
}

/** A command or a query that is answered in slices. Between them the server votes and sends heartbeats. */
export interface SlicedWork {
  /**
   * Works for one or two milliseconds.
   *
   * @returns The answer when the work is finished, otherwise null. Owned by the caller. Not called again
   *   after an answer.
   */
  next(): Uint8Array | null;

  /** Frees the resources of the work. Called instead of `next` when the answer is no longer needed. */
  abandon(): void;
}

/** Whether the returned value is work, not an answer. */
export function isSlicedWork(begun: unknown): begun is SlicedWork {
  return typeof begun === 'object' && begun !== null && 'next' in begun && typeof begun.next === 'function';
}

/** A snapshot of a state, read once from start to end. */
export interface SnapshotSource {
  /**
   * The next piece, or null after the last one, and then always null.
   *
   * Each call takes one or two milliseconds, so that the server can vote and send heartbeats in between. A
   * piece has at most about 256 KiB, and may be empty if that time was not enough for one: only null is the
   * end.
   *
   * @returns Owned by the caller. Later calls do not change it.
   */
  next(): Uint8Array | null;

  /**
   * Frees the resources of the snapshot. May be called before the end, after it, and repeatedly. Afterwards
   * `next` returns null.
   */
  close(): void;
}

/** Restores a state from the pieces of a snapshot. */
export interface SnapshotSink {
  /**
   * Takes the next bytes, in the order of the source. A piece may be cut anywhere, and may be empty.
   *
   * After it has thrown, every later `write` and `finish` throws the same error.
   *
   * @param piece Borrowed: the sink copies what it keeps, and does not change it.
   * @throws DamagedSnapshotError if the bytes are not from a snapshot of such a machine, at the latest when
   *   the damaged part is complete. The machine keeps its old state.
   */
  write(piece: Uint8Array): void;

  /**
   * Replaces the state of the machine, after the last piece was written. The machine then answers everything
   * as the machine of the snapshot would. Open snapshots of the old state do not change.
   *
   * Returns within a bounded time: {@link write} has done the work.
   *
   * @throws DamagedSnapshotError if the snapshot is not complete, and after {@link finish} or {@link
   *   abandon}. The machine keeps its state.
   */
  finish(): void;

  /** Discards the pieces: the machine keeps its old state. Without effect after `finish`. */
  abandon(): void;
}

/** Wraps the snapshot methods of a state machine and normalizes their errors. */

import type { NodeId, SnapshotMetadata } from '../../../generated/vocabulary.ts';
import {
  InvalidOptionsError,
  RaftError,
  RestoreFailedError,
  SnapshotRefusedError,
  UnreadableSnapshotError,
} from '../../base/errors.ts';
import { formatThrown } from '../../base/format-value.ts';
import { isBytes, kindOf } from '../../base/value-kinds.ts';
import type { Clock } from '../clock/clock.ts';
import type { SnapshotSink, SnapshotSource, StateMachine } from '../state-machine.ts';
import type { Storage } from '../storage/storage.ts';
import { isFullDisk } from '../storage/storage-errors.ts';
import { ignoreRejection } from './machine-result.ts';
import type { Stopwatch } from './machine-watch.ts';
import { TurnBudget } from './turn-budget.ts';

/** Larger snapshot chunks are split to this size, to keep each write short. */
const MAX_CHUNK_BYTES = 256 * 1024;

/** Begins a snapshot. This function and `next` throw only SnapshotRefusedError; `close` never throws. */
export function takeSnapshot(machine: StateMachine, watch: Stopwatch): SnapshotSource {
  const attempt = <Result>(call: string, run: () => Result): Result => {
    try {
      return watch.time(call, run);
    } catch (cause) {
      if (cause instanceof UnreadableSnapshotError) throw cause;
      throw new SnapshotRefusedError(`${call} has thrown ${formatThrown(cause)}`, { cause });
    }
  };
  const refuse = (what: string, returned: unknown): never => {
    ignoreRejection(returned);
    throw new SnapshotRefusedError(`${what}, but ${kindOf(returned)}`);
  };
  const source: unknown = attempt('snapshot()', () => machine.snapshot?.());
  if (!hasMethod(source, 'next')) return refuse('snapshot() has returned no source with next()', source);
  const readChunk = (): Uint8Array | null => {
    const chunk: unknown = attempt('next() of a snapshot', () => source.next());
    if (chunk === null || isBytes(chunk)) return chunk;
    return refuse('next() of a snapshot has returned neither a Uint8Array nor null', chunk);
  };
  let rest: Uint8Array = new Uint8Array(0);
  return {
    next: () => {
      const chunk = rest.length > 0 ? rest : readChunk();
      if (chunk === null) return null;
      rest = chunk.subarray(MAX_CHUNK_BYTES);
      return chunk.subarray(0, MAX_CHUNK_BYTES);
    },
    lendChunks: () => quietly(() => hasMethod(source, 'lendChunks') && source.lendChunks()),
    close: () => quietly(() => hasMethod(source, 'close') && source.close()),
  };
}

/**
 * Starts restoring a snapshot. This function, `write` and `finish` rethrow a RaftError such as
 * DamagedSnapshotError, and wrap any other error in RestoreFailedError; `abandon` never throws. `onLate` is
 * called if the state machine's `restore`, `write` or `finish` returned a promise that later rejects.
 */
export function beginRestore(
  machine: StateMachine,
  watch: Stopwatch,
  onLate: (cause: unknown) => void,
): SnapshotSink {
  const errorOf = (call: string, cause: unknown) =>
    cause instanceof RaftError ? cause : restoreFailed(`${call} has thrown ${formatThrown(cause)}`, cause);
  const attempt = (call: string, run: () => unknown): unknown => {
    try {
      const returned = watch.time(call, run);
      ignoreRejection(returned, (cause) => onLate(errorOf(call, cause)));
      return returned;
    } catch (cause) {
      throw errorOf(call, cause);
    }
  };
  if (machine.restore === undefined) throw restoreFailed('it has no restore()');
  const sink = attempt('restore()', () => machine.restore?.());
  if (!hasMethod(sink, 'write') || !hasMethod(sink, 'finish')) {
    throw restoreFailed(`restore() has returned no sink with write() and finish(), but ${kindOf(sink)}`);
  }
  return {
    write: (chunk) => void attempt('write() of a snapshot', () => sink.write(chunk)),
    finish: () => void attempt('finish() of a snapshot', () => sink.finish()),
    abandon: () => quietly(() => hasMethod(sink, 'abandon') && sink.abandon()),
  };
}

/** For calls that only free resources: their errors are ignored. */
export function quietly(run: () => unknown): void {
  try {
    ignoreRejection(run());
  } catch {
    // The garbage collector frees whatever the failed call did not.
  }
}

function restoreFailed(why: string, cause?: unknown): RestoreFailedError {
  const next = isFullDisk(cause) ? 'Free some disk space' : 'Fix the state machine';
  return new RestoreFailedError(
    `the state machine cannot restore a snapshot: ${why}. ${next}, then start the server again.`,
    { cause },
  );
}

function hasMethod<Name extends string>(
  value: unknown,
  name: Name,
): value is Record<Name, (...args: readonly unknown[]) => unknown> {
  return typeof value === 'object' && value !== null && typeof Reflect.get(value, name) === 'function';
}

/** The same chunk size as a leader sends. It keeps each call to the state machine short. */
const CHUNK_BYTES = 256 * 1024;

export interface RestoreDependencies {
  readonly id: NodeId;
  readonly storage: Pick<Storage, 'readSnapshot' | 'machineFiles' | 'thinBytes'>;
  readonly clock: Clock;
  readonly stateMachine: StateMachine;
}

/**
 * Restores the latest snapshot on disk. Rejects with InvalidOptionsError if the state machine has no
 * restore(), or with DamagedSnapshotError, RestoreFailedError or a storage error.
 */
export async function restoreStateMachine(
  dependencies: RestoreDependencies,
  metadata: SnapshotMetadata,
): Promise<void> {
  const { id, stateMachine } = dependencies;
  const { machineFiles, thinBytes } = dependencies.storage;
  if (stateMachine.restore === undefined) {
    throw new InvalidOptionsError(
      `Cannot start server ${id}: its disk has a snapshot, but its state machine has no restore(). Add it.`,
    );
  }
  // Slow calls are not reported here, because no peer depends on a server that is still starting.
  const watch: Stopwatch = { time: (_call, run) => run() };
  const late: unknown[] = [];
  if (machineFiles !== undefined) machineFiles.isKept = thinBytes !== undefined;
  const sink = beginRestore(stateMachine, watch, (cause) => late.push(cause));
  if (machineFiles !== undefined) machineFiles.isKept = false;
  try {
    await writeChunks(sink, dependencies, thinBytes ?? metadata.bytes);
    if (machineFiles !== undefined)
      await machineFiles.verify().catch((cause: unknown) => {
        throw restoreFailed(`verify() has thrown ${formatThrown(cause)}`, cause);
      });
    sink.finish();
    // If the sink's methods are async by mistake, their rejections arrive in the next microtask.
    await Promise.resolve();
    if (late.length > 0) throw late[0];
  } catch (cause) {
    sink.abandon();
    throw cause;
  }
}

async function writeChunks(
  sink: SnapshotSink,
  { storage, clock, stateMachine }: RestoreDependencies,
  bytes: number,
) {
  const budget = new TurnBudget(clock);
  // V8 starts a full garbage collection after every 64 MiB of new buffers, so one buffer serves all chunks.
  // A state machine that relies on the node's copies may keep its chunks, and still gets new ones.
  const buffer =
    stateMachine.sharesBuffers === true ? new Uint8Array(Math.min(bytes, CHUNK_BYTES)) : undefined;
  for (let offset = 0; offset < bytes; ) {
    const chunk = storage.readSnapshot(offset, Math.min(bytes - offset, CHUNK_BYTES), buffer);
    sink.write(chunk);
    offset += chunk.byteLength;
    if (!budget.isSpent()) continue;
    await new Promise<void>((resolve) => clock.defer(resolve));
    budget.begin();
  }
}

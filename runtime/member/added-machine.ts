/** Detects a state machine that was added later, and reads the placeholder's snapshot as data. */

import { joinBytes } from '../base/join-bytes.ts';
import { invalidArgument } from '../base/option-checks.ts';
import { isSame } from '../calls/stored-values.ts';
import { ABSENT_SNAPSHOT } from '../raft/absent-machine.ts';
import type { SnapshotSink, StateMachine } from '../raft/state-machine.ts';

type WithSnapshots = Required<Pick<StateMachine, 'snapshot' | 'restore'>>;

/** Wraps a sink of the machine. `isUnused` tells whether that still has its initial state. */
export function checkedSink(
  sink: SnapshotSink,
  machine: WithSnapshots,
  isUnused: () => boolean,
): SnapshotSink {
  let byteCount = 0;
  let isAbsent = false;
  return {
    write(chunk) {
      byteCount += chunk.length;
      isAbsent = byteCount === chunk.length && isSame(chunk, ABSENT_SNAPSHOT);
      return sink.write(chunk);
    },
    finish: () => (isAbsent && isUnused() ? finishUnchanged(sink, machine) : sink.finish()),
    abandon: () => sink.abandon(),
  };
}

/**
 * Finishes the restore, and throws InvalidOptionsError if it has changed the initial state. Nothing records
 * who wrote a snapshot, so only the machine's own snapshots can show whether it has understood this one.
 */
function finishUnchanged(sink: SnapshotSink, machine: WithSnapshots): void {
  const initial = snapshotOf(machine);
  const finished = sink.finish();
  const restored = snapshotOf(machine);
  // The same byte may be a state in the machine's own format.
  if (isSame(restored, initial) || isSame(restored, ABSENT_SNAPSHOT)) return finished;
  // Equal states need not give equal bytes. If they do not here, the difference proves nothing.
  restoreFrom(initial, machine);
  if (!isSame(snapshotOf(machine), initial)) return restoreFrom(ABSENT_SNAPSHOT, machine);
  throw invalidArgument(
    'Cannot restore the snapshot: it was taken without a state machine, and this one has read it as data. ' +
      'Let restore() read a snapshot of the single byte 0 as the initial state.',
  );
}

function snapshotOf(machine: WithSnapshots): Uint8Array {
  const source = machine.snapshot();
  const chunks: Uint8Array[] = [];
  for (let chunk = source.next(); chunk != null; chunk = source.next()) chunks.push(chunk);
  source.close?.();
  return joinBytes(chunks);
}

function restoreFrom(snapshot: Uint8Array, machine: WithSnapshots): void {
  const sink = machine.restore();
  sink.write(snapshot.slice());
  sink.finish();
}

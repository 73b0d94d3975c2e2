/** A snapshot has the state at its start, whatever happens between its chunks, and can be restored. */
import assert from 'node:assert/strict';
import type { SnapshotSink, SnapshotSource } from '../../../../runtime/raft/state-machine.ts';
import { encodeRequest } from '../../../../runtime/store/request-encoding.ts';
import type { Steps } from '../../../../runtime/store/work-meter.ts';
import { wholeOf } from '../../contracts/snapshot-pieces.ts';
import { key, range } from '../kv-driver.ts';
import { assertSameResponse, type Machine, Reference } from './reference.ts';
import type { Replica } from './replica.ts';
import { assertSameEvents } from './watchers.ts';

/** Writes a snapshot or a backup, and restores it on a new machine. Sometimes the run continues there. */
export function* saveAndRestore(replica: Replica, method: 'snapshot' | 'backup'): Steps {
  // A node takes snapshots only between commands.
  if (replica.command?.hasBegun) return;
  const open = (machine: Machine) => machine[method](Uint8Array.of(7));
  const log = [...replica.reference.log];
  replica.trace(`${method} of ${log.length} entries`);
  const bytes = yield* readChunks(replica, open(replica.machine));

  const reference = new Reference(log);
  const restored = replica.newMachine();
  restored.onVersion(reference.version);
  const sink = restored.restore();
  yield* writeChunks(replica, sink, bytes);
  sink.finish();

  assertSameHistory(restored, reference);
  assert(bytes.equals(wholeOf(open(reference.twin))), `The twin has another ${method}.`);
  assert(bytes.equals(wholeOf(restored.snapshot())), 'The restored machine has another snapshot.');
  if (method === 'backup' || !replica.random.chance(0.3)) return;
  // A restart ends all tasks, so it cannot run inside of this one.
  replica.deferred.push(() => {
    replica.trace(`restart after ${log.length} entries`);
    replica.restartOn(restored, reference);
  });
}

/** A snapshot without history has the latest values and no others, whatever happens between its chunks. */
export function* saveWithoutHistory(replica: Replica): Steps {
  if (replica.command?.hasBegun) return;
  const { machine } = replica;
  const log = [...replica.reference.log];
  replica.trace(`snapshot without history of ${log.length} entries`);
  const source = machine.withoutHistory(() => machine.snapshot());
  const bytes = yield* readChunks(replica, source);

  const reference = new Reference(log);
  const restored = replica.newMachine();
  restored.onVersion(reference.version);
  const sink = restored.restore();
  yield* writeChunks(replica, sink, bytes);
  sink.finish();

  const request = range('\0', { rangeEnd: key('\0') });
  const query = encodeRequest(request);
  assertSameResponse(restored.query(query), reference.query(request, query), 'the latest revision');
  assert.equal(restored.historyBytes, 0);
}

/** Installs the snapshot of a leader that is ahead. Unlike after a restart, all tasks continue. */
export function* installSnapshot(replica: Replica): Steps {
  for (let left = replica.random.below(8); left > 0; left--) replica.backlog.push(replica.newCommand());
  const leader = new Reference(replica.log);
  const sink = replica.machine.restore();
  yield* writeChunks(replica, sink, wholeOf(leader.twin.snapshot()));
  if (replica.reference.log.length >= leader.log.length) return sink.abandon();
  replica.trace(`install ${leader.log.length} entries`, replica.backlog);
  sink.finish();
  replica.command?.work.abandon();
  if (leader.version > replica.reference.version) replica.machine.onVersion(leader.version);
  replica.rewindTo(leader);
}

/** Compares every readable revision, and all events. */
export function assertSameHistory(machine: Machine, reference: Reference): void {
  const { model } = reference;
  for (let revision = Math.max(1, model.compactRevision); revision <= model.revision; revision++) {
    const request = range('\0', { rangeEnd: key('\0'), revision });
    const bytes = encodeRequest(request);
    assertSameResponse(machine.query(bytes), reference.query(request, bytes), `revision ${revision}`);
  }
  assertSameEvents(machine, reference);
}

function* readChunks({ random }: Replica, source: SnapshotSource): Steps<Buffer> {
  if (random.chance(0.5)) source.lendChunks?.();
  const chunks: Uint8Array[] = [];
  try {
    for (;;) {
      yield;
      const chunk = source.next();
      if (chunk === null) return Buffer.concat(chunks);
      chunks.push(chunk.slice());
    }
  } finally {
    source.close();
  }
}

/** Abandons the restore if the task is cancelled. */
function* writeChunks({ random }: Replica, sink: SnapshotSink, bytes: Uint8Array): Steps {
  const chunkBytes = random.between(1, bytes.length);
  let start = 0;
  try {
    for (; start < bytes.length; start += chunkBytes) {
      // The caller reuses the buffer, so the sink must not keep it.
      const lent = Uint8Array.from(bytes.subarray(start, start + chunkBytes));
      sink.write(lent);
      lent.fill(0xee);
      yield;
    }
  } finally {
    if (start < bytes.length) sink.abandon();
  }
}

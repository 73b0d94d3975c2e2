/** What it takes to restore a snapshot at a start. */

import { expect, it, vi } from 'vitest';
import type { NodeId } from '../../../../generated/vocabulary.ts';
import { VirtualClock } from '../../../../runtime/raft/clock/virtual-clock.ts';
import { restoreStateMachine } from '../../../../runtime/raft/effects/guarded-snapshots.ts';
import { MemoryFileSystem } from '../../../../tools/verification/fuzz/memory-file-system.ts';
import { mark, snapshotData, takeSnapshot, vote, voting } from './entries.ts';
import { storageIn } from './storage-directory.ts';

const data = snapshotData(700_000);

/** Opens a directory with a snapshot, and restores it. */
async function restored(sharesBuffers: boolean) {
  const files = new MemoryFileSystem('/data');
  const written = storageIn('/data', { files, segmentBytes: 1024 });
  await written.open();
  await written.write(voting(vote(3, 'n2'), []));
  await takeSnapshot(written, mark(20, 2), data);
  await written.close();
  const reads = vi.spyOn(files, 'readSync');
  const storage = storageIn('/data', { files, segmentBytes: 1024 });
  await storage.open();
  const chunks: Uint8Array[] = [];
  const copies: Uint8Array[] = [];
  const write = (chunk: Uint8Array) => {
    chunks.push(chunk);
    copies.push(chunk.slice());
  };
  const restore = () => ({ write, finish() {}, abandon() {} });
  const stateMachine = { sharesBuffers, apply: () => data, query: () => data, restore };
  const dependencies = { id: 'n1' as NodeId, storage, clock: new VirtualClock(), stateMachine };
  await restoreStateMachine(dependencies, { ...mark(20, 2), bytes: data.length });
  await storage.close();
  const readBytes = reads.mock.results.reduce((sum, { value }) => sum + value, 0);
  return { chunks, copies, readBytes };
}

it('a start reads the snapshot once to check it, and once to restore it', async () => {
  const { readBytes } = await restored(true);

  expect(Math.round(readBytes / data.length)).toBe(2);
});

it('a state machine that shares buffers gets all chunks in one buffer', async () => {
  const { chunks, copies } = await restored(true);

  expect(new Set(chunks.map(({ buffer }) => buffer)).size).toBe(1);
  expect(Buffer.concat(copies).equals(data)).toBe(true);
});

it('any other state machine can keep its chunks', async () => {
  const { chunks } = await restored(false);

  expect(Buffer.concat(chunks).equals(data)).toBe(true);
});

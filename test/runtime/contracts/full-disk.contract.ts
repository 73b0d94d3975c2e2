/** The contract of a storage on a full disk. */

import { beforeEach, describe, expect, it } from 'vitest';
import { BrokenInvariantError } from '../../../runtime/base/errors.ts';
import type { Storage } from '../../../runtime/raft/storage/storage.ts';
import { DiskFullError } from '../../../runtime/raft/storage/storage-errors.ts';
import {
  entries,
  legibleEntry,
  mark,
  saving,
  snapshotData,
  starting,
  takeSnapshot,
  vote,
  voting,
  wholeSnapshot,
} from '../node/storage/entries.ts';
import { digestOf, found, type SnapshotHarness } from './snapshot-harness.ts';

/** `makeHarness` returns an empty disk each time. */
export function describeFullDisk(name: string, makeHarness: () => SnapshotHarness): void {
  let harness: SnapshotHarness;
  let storage: Storage;

  const texts = (first: number, count: number, term = 1) => entries(first, count, { term }).map(legibleEntry);

  beforeEach(async () => {
    harness = makeHarness();
    storage = harness.afterCrash();
    await storage.open();
    await storage.write(voting(vote(4, 'n2'), entries(1, 12)));
  });

  describe(`${name} on a full disk`, () => {
    /** Writes entries until the disk is full. Returns the number of entries, and the rejected batch. */
    async function fill(): Promise<{ readonly count: number; readonly batch: ReturnType<typeof saving> }> {
      for (let index = 13; ; index += 3) {
        const batch = saving(entries(index, 3, { bytes: 700 }));
        const refusal = await (async () => storage.write(batch))().then(null, (cause: unknown) => cause);
        if (refusal === undefined) continue;
        expect(refusal).toBeInstanceOf(DiskFullError);
        return { count: index - 13, batch };
      }
    }

    const all = (count: number) => [...texts(1, 12), ...entries(13, count, { bytes: 700 }).map(legibleEntry)];

    it('keeps all acknowledged entries, can still save votes, and resumes when there is space', async () => {
      harness.setFull(true);
      const { count, batch } = await fill();

      await storage.write(voting(vote(7, 'n3')));
      expect(storage.hasRoom()).toBe(false);
      expect(await (async () => storage.write(batch))().then(null, String)).toMatch(
        /DiskFullError.*free some space/,
      );
      expect(await found(harness)).toMatchObject({ currentTerm: 7, votedFor: 'n3', kept: all(count) });

      harness.setFull(false);
      await storage.write(batch);
      await storage.write(saving(entries(16 + count, 1, { bytes: 700 })));
      expect(storage.hasRoom()).toBe(true);
      expect(await found(harness)).toMatchObject({ kept: all(count + 4) });
      await storage.close();
    });

    it('saves the term and vote of a batch whose entries it rejects', async () => {
      harness.setFull(true);
      const { count, batch } = await fill();

      const writing = (async () => storage.write({ ...batch, termAndVote: vote(9, null) }))();

      await expect(writing).rejects.toBeInstanceOf(DiskFullError);
      expect(await found(harness)).toMatchObject({ currentTerm: 9, votedFor: null, kept: all(count) });
      await storage.close();
    });

    it('can compact the log, because that needs no space', async () => {
      await takeSnapshot(storage, mark(9, 1), snapshotData(1000));
      harness.setFull(true);
      const { count } = await fill();

      await storage.write({ ...starting(9, 1, { keepsRest: true }), termAndVote: vote(5, null) });

      expect(await found(harness)).toMatchObject({ currentTerm: 5, upTo: 9, kept: all(count).slice(9) });
      await storage.close();
    });

    it('rejects a batch that is larger than the allocated space, and keeps no part of it', async () => {
      harness.setFull(true);
      const large = saving(entries(13, 30, { bytes: 5000 }));

      await expect((async () => storage.write(large))()).rejects.toBeInstanceOf(DiskFullError);

      expect(await found(harness)).toMatchObject({ kept: texts(1, 12) });
      harness.setFull(false);
      await storage.write(large);
      expect((await found(harness)).kept).toHaveLength(42);
      await storage.close();
    });

    it('rejects a snapshot, keeps the current one, frees the space, and accepts one later', async () => {
      await takeSnapshot(storage, mark(3, 1), snapshotData(1000));
      const writer = storage.createSnapshot(mark(9, 1));
      await writer.append(snapshotData(300_000));
      harness.setFull(true);

      const writing = (async () => {
        await writer.append(snapshotData(600_000));
        await writer.commit();
      })();

      await expect(writing).rejects.toBeInstanceOf(DiskFullError);
      expect(() => writer.append(new Uint8Array(1))).toThrow(BrokenInvariantError);
      expect(wholeSnapshot(storage).equals(snapshotData(1000))).toBe(true);
      await storage.write(voting(vote(5, null)));
      harness.setFull(false);
      await takeSnapshot(storage, mark(9, 1), snapshotData(300_000, 9));
      expect(await found(harness)).toMatchObject({ upTo: 9, data: digestOf(snapshotData(300_000, 9)) });
      await storage.close();
    });
  });
}

/** If syncs are slow, the storage does not block the event loop, takes few syncs, and reports them. */

import { resolve } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { LATEST_CLUSTER_VERSION } from '../../../../runtime/node/cluster/cluster-version.ts';
import { GroupStorage } from '../../../../runtime/node/storage/shared-log/group-storage.ts';
import { SharedLog } from '../../../../runtime/node/storage/shared-log/shared-log.ts';
import { VoteFile } from '../../../../runtime/node/storage/vote-file.ts';
import { VOTE_FILE } from '../../../../runtime/node/system/file-system.ts';
import { watchSyncs } from '../../../../runtime/node/system/slow-syncs.ts';
import { systemClock } from '../../../../runtime/node/system/system-clock.ts';
import { systemEnvironment } from '../../../../runtime/node/system/system-environment.ts';
import { VirtualClock } from '../../../../runtime/raft/clock/virtual-clock.ts';
import type { NodeProblem } from '../../../../runtime/raft/node-problem.ts';
import { DiskFullError, StorageFailedError } from '../../../../runtime/raft/storage/storage-errors.ts';
import { failure } from '../../../../tools/verification/fuzz/memory-file-system.ts';
import { entries, entry, mark, saving, starting, takeSnapshot, vote, voting } from '../storage/entries.ts';
import { MemoryDisk } from '../storage/memory-disk.ts';
import { plainEntryCodec } from '../storage/plain-entry-codec.ts';
import { imageIn, storageIn } from '../storage/storage-directory.ts';

const MIB = 1024 * 1024;
const VOTE_PATH = resolve(`/data/${VOTE_FILE}`);

/** A disk whose syncs take virtual time, or hang. */
class SlowDisk extends MemoryDisk {
  readonly clock = new VirtualClock();
  /** The paths that were synced on the event loop. */
  readonly blockingSyncs: string[] = [];
  /** The syncs in the thread pool, with the bytes that were written to the file since its last one. */
  readonly syncs: { readonly path: string; readonly bytes: number }[] = [];
  syncMs: (bytes: number) => number = () => 0;
  readonly #unsyncedBytes = new Map<number, number>();
  #beforeSync: (path: string) => Promise<void> | void = () => undefined;

  constructor() {
    super('/data');
  }

  /** Lets the `count`th sync of a file hang. Resolves when it has begun, with a function that ends it. */
  hang(file: string, count = 1): Promise<() => void> {
    let left = count;
    return new Promise((begun) => {
      this.#beforeSync = (path) => (path === file && --left === 0 ? new Promise(begun) : undefined);
    });
  }

  override writeSync(descriptor: number, bytes: Buffer, position: number): number {
    const written = super.writeSync(descriptor, bytes, position);
    this.#unsyncedBytes.set(descriptor, (this.#unsyncedBytes.get(descriptor) ?? 0) + written);
    return written;
  }

  override flushSync(descriptor: number): void {
    this.blockingSyncs.push(this.pathOf(this.fileAt(descriptor)));
    this.clock.advance(this.syncMs(0));
    super.flushSync(descriptor);
  }

  override async flush(descriptor: number): Promise<void> {
    const sync = {
      path: this.pathOf(this.fileAt(descriptor)),
      bytes: this.#unsyncedBytes.get(descriptor) ?? 0,
    };
    this.#unsyncedBytes.delete(descriptor);
    this.syncs.push(sync);
    await this.#beforeSync(sync.path);
    this.clock.advance(this.syncMs(sync.bytes));
    super.flushSync(descriptor);
  }
}

async function openedOn(disk: SlowDisk, segmentBytes = 8192) {
  const clock = { ...systemClock, nowMs: () => disk.clock.nowMs() };
  const environment = { ...systemEnvironment, clock, backgroundClock: disk.clock };
  const storage = storageIn('/data', { environment, files: disk, segmentBytes });
  await storage.open();
  onTestFinished(() => storage.close());
  disk.blockingSyncs.length = 0;
  return storage;
}

describe('the vote file', () => {
  it('is synced in the background for a vote, a compaction and a reset of the log', async () => {
    const disk = new SlowDisk();
    const storage = await openedOn(disk);

    await storage.write(voting(vote(1, 'n1')));
    for (const each of entries(1, 4)) await storage.write(saving([each]));
    await takeSnapshot(storage, mark(3, 1), new Uint8Array(10));
    await storage.write(starting(3, 1, { keepsRest: true }));
    await takeSnapshot(storage, mark(9, 1), new Uint8Array(10));
    await storage.write(starting(9, 1, { keepsRest: false }));

    expect(disk.blockingSyncs).not.toContain(VOTE_PATH);
    expect(disk.syncs.filter(({ path }) => path === VOTE_PATH)).toHaveLength(6);
  });

  it.each([1, 2])(
    'survives a power failure if the cluster version rises during sync %i of a vote',
    async (count) => {
      const disk = new SlowDisk();
      disk.remembersFlushes = true;
      const directory = resolve('/data');
      await VoteFile.create(disk, directory, { clusterId: 'orchard', nodeId: 'n1' });
      const votes = VoteFile.open(disk, directory, () => undefined);
      await votes.save(vote(1, 'n1'));
      const crashes: Map<string, Buffer>[] = [];
      disk.beforeCall = () => crashes.push(disk.filesWithoutWrittenBlocks());
      const hung = disk.hang(VOTE_PATH, count);
      const saved = votes.save(vote(2, 'n2'));
      const resume = await hung;

      votes.raiseClusterVersion(LATEST_CLUSTER_VERSION);
      resume();
      await saved;

      const reopened = (files: Map<string, Buffer>) =>
        VoteFile.open(new MemoryDisk('/data', files), directory, () => undefined);
      for (const files of crashes) expect([1, 2]).toContain(reopened(files).record.currentTerm);
      const { clusterVersion, record } = reopened(disk.flushedFiles());
      expect([clusterVersion, record.votedFor]).toEqual([LATEST_CLUSTER_VERSION, 'n2']);
    },
  );

  it('does not acknowledge a vote if the sync of a new cluster version has failed meanwhile', async () => {
    const disk = new SlowDisk();
    const storage = await openedOn(disk);
    const hung = disk.hang(VOTE_PATH, 2);
    const written = storage.write(voting(vote(1, 'n1')));
    const resume = await hung;
    vi.spyOn(disk, 'flushSync').mockImplementationOnce(() => {
      throw failure('EIO', VOTE_PATH);
    });

    storage.raiseClusterVersion(LATEST_CLUSTER_VERSION + 1);
    resume();

    await expect(written).rejects.toThrow(StorageFailedError);
  });

  it('is closed only after the vote and the entries of its batch are written', async () => {
    const disk = new SlowDisk();
    const storage = await openedOn(disk);
    const hung = disk.hang(VOTE_PATH);
    const written = storage.write(voting(vote(1, 'n1'), [entry(1, 1)]));
    const resume = await hung;

    const closed = storage.close();
    resume();
    await Promise.all([written, closed]);

    expect(await imageIn('/data', { files: disk })).toMatchObject({ votedFor: 'n1', log: [{ index: 1 }] });
  });

  it('of a group is created in the background, and so is a vote saved on a full disk', async () => {
    const disk = new SlowDisk();
    const identity = { clusterId: 'orchard', nodeId: 'n1' };
    const location = { directory: resolve('/data'), files: disk };
    const options = { ...location, ...identity, segmentBytes: 65_536, synchronousBytes: 0 };
    const log = new SharedLog({ ...options, codec: plainEntryCodec, clock: systemClock });
    await log.open();
    disk.blockingSyncs.length = 0;
    const group = new GroupStorage({ ...location, identity, log, name: 'g', initialVoters: ['n1'] });

    await group.open();
    const whileOpening = disk.blockingSyncs.splice(0);
    vi.spyOn(log, 'save').mockRejectedValue(new DiskFullError('/data', 'entries', 'ENOSPC'));
    // The first such vote opens the file.
    await group.write(voting(vote(1, 'n1')));
    disk.blockingSyncs.length = 0;
    await group.write(voting(vote(2, 'n2')));

    expect([whileOpening, disk.blockingSyncs]).toEqual([[], []]);
    expect(VoteFile.read(disk, resolve('/data/group-1')).votedFor).toBe('n2');
  });
});

it('no batch is synced on the event loop for five minutes after a slow sync of any file', async () => {
  const disk = new SlowDisk();
  const storage = await openedOn(disk, MIB);
  await storage.write(voting(vote(1, null), [entry(1, 1)]));
  // The next segment is being preallocated.
  await setImmediate();
  disk.blockingSyncs.length = 0;
  disk.syncMs = () => 150;
  await storage.write(voting(vote(2, null)));
  disk.syncMs = () => 0;

  for (const each of entries(2, 29)) {
    disk.clock.advance(10_000);
    await storage.write(saving([each]));
  }
  const meanwhile = disk.blockingSyncs.splice(0);
  disk.clock.advance(10_000);
  await storage.write(saving([entry(31, 1)]));

  expect(meanwhile).toEqual([]);
  expect(disk.blockingSyncs).toHaveLength(1);
});

describe('a large file', () => {
  const stepsOf = (disk: SlowDisk, name: string) =>
    disk.syncs.filter(({ path }) => path.includes(name)).map(({ bytes }) => bytes);

  it.each([
    { syncMs: 1, count: 16 },
    { syncMs: 600, count: 3 },
  ])('takes $count syncs of $syncMs ms if it is a segment of 4 MiB', async ({ syncMs, count }) => {
    const disk = new SlowDisk();
    disk.syncMs = () => syncMs;

    await openedOn(disk, 4 * MIB);

    expect(stepsOf(disk, 'spare-')).toHaveLength(count);
  });

  it.each([
    { syncMs: 1, count: 7 },
    { syncMs: 600, count: 3 },
  ])('takes $count syncs of $syncMs ms if it is a snapshot of 13 MiB', async ({ syncMs, count }) => {
    const disk = new SlowDisk();
    const storage = await openedOn(disk);
    disk.syncMs = () => syncMs;

    await takeSnapshot(storage, mark(1, 1), new Uint8Array(13 * MIB));

    expect(stepsOf(disk, '.snapshot')).toHaveLength(count);
  });

  it('is synced in small steps if the syncs are slow for lack of bandwidth', async () => {
    const disk = new SlowDisk();
    disk.syncMs = (bytes) => bytes / 1000;

    await openedOn(disk, 6 * MIB);

    expect(Math.max(...stepsOf(disk, 'spare-'))).toBeLessThanOrEqual(1.25 * MIB);
  });
});

describe('slowDisk', () => {
  function watched() {
    const disk = new SlowDisk();
    const problems: NodeProblem[] = [];
    const files = watchSyncs(disk, disk.clock, (problem) => problems.push(problem));
    const reports = () => problems.map(({ detail }) => /directory (.* ms)/.exec(detail)?.[1]);
    return { disk, files, file: files.open(resolve('/data/file'), 'create'), reports };
  }

  it.each(['flush', 'flushSync'] as const)(
    'reports the duration of a %s of a second or more',
    async (call) => {
      const { disk, files, file, reports } = watched();

      for (const syncMs of [999, 1200]) {
        disk.syncMs = () => syncMs;
        await files[call](file);
      }

      expect(reports().filter((text) => text?.startsWith('took'))).toEqual(['took 1200 ms']);
    },
  );

  it('is reported at most every ten seconds', () => {
    const { disk, files, file, reports } = watched();
    disk.syncMs = () => 2000;

    for (let count = 0; count < 10; count += 1) files.flushSync(file);

    expect(reports()).toHaveLength(2);
  });

  it('is reported while a sync hangs, and when that returns', async () => {
    const { disk, files, file, reports } = watched();
    const hung = disk.hang(resolve('/data/file'));
    const synced = files.flush(file);
    const resume = await hung;

    disk.clock.advance(12_500);
    const meanwhile = reports();
    resume();
    await synced;

    expect(meanwhile).toEqual(['has not returned after 1000 ms', 'has not returned after 11000 ms']);
    expect(reports().slice(2)).toEqual(['took 12500 ms']);
  });

  it('needs one timer for many syncs, and none while the disk is idle', async () => {
    const { disk, files, file } = watched();
    const startTimer = vi.spyOn(disk.clock, 'startTimer');

    for (let count = 0; count < 10; count += 1) await files.flush(file);
    disk.clock.advance(60_000);

    expect(startTimer).toHaveBeenCalledTimes(1);
  });
});

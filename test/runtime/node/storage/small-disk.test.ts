/** The storage on a disk of 1.5 MiB: a simulated one, and a mounted one where this is allowed. */

import { execFileSync } from 'node:child_process';
import { rmSync } from 'node:fs';
import { describe, expect, it, onTestFinished, type TestContext } from 'vitest';
import { nodeFileSystem } from '../../../../runtime/node/system/file-system.ts';
import { DiskFullError } from '../../../../runtime/raft/storage/storage-errors.ts';
import { newDirectory } from '../../../setup/new-directory.ts';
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
} from './entries.ts';
import { MemoryDisk } from './memory-disk.ts';
import { storageIn } from './storage-directory.ts';

const segmentBytes = 256 * 1024;

interface SmallDisk {
  readonly directory: string;
  readonly files: typeof nodeFileSystem;
}

function simulated(): SmallDisk {
  const files = new MemoryDisk('/data');
  files.capacityBytes = 1536 * 1024;
  return { directory: '/data', files };
}

function mounted({ skip }: TestContext): SmallDisk {
  const directory = newDirectory();
  try {
    execFileSync('/bin/mount', ['-t', 'tmpfs', '-o', 'size=1536k', 'none', directory], { stdio: 'ignore' });
  } catch {
    skip('this machine does not allow mounting a tmpfs');
  }
  onTestFinished(() => {
    execFileSync('/bin/umount', [directory]);
    rmSync(directory, { recursive: true, force: true });
  });
  return { directory: `${directory}/data`, files: nodeFileSystem };
}

describe.each([
  { name: 'simulated', makeDisk: simulated },
  { name: 'mounted', makeDisk: mounted },
])('a full disk ($name)', ({ makeDisk }) => {
  it('rejects entries until a snapshot replaces the log, which frees space', async (context) => {
    const { directory, files } = makeDisk(context);
    const storage = storageIn(directory, { files, segmentBytes });
    await storage.open();
    await storage.write(voting(vote(1, 'n1'), entries(1, 1)));
    let last = 1;
    const fill = async () => {
      for (;;) {
        const batch = saving(entries(last + 1, 20, { bytes: 3000 }));
        const refusal = await (async () => storage.write(batch))().then(null, (cause: unknown) => cause);
        if (refusal !== undefined) return refusal;
        last += 20;
      }
    };

    expect(await fill()).toBeInstanceOf(DiskFullError);
    const filled = last;
    await expect(takeSnapshot(storage, mark(last, 1), snapshotData(2_000_000))).rejects.toThrow(
      DiskFullError,
    );
    await takeSnapshot(storage, mark(last, 1), snapshotData(10_000));
    await storage.write(starting(last, 1, { keepsRest: true }));
    expect(await fill()).toBeInstanceOf(DiskFullError);
    await storage.write(voting(vote(8, null)));
    await storage.close();

    expect(filled).toBeGreaterThan(200);
    expect(last).toBeGreaterThan(filled + 200);
    const again = storageIn(directory, { files, segmentBytes });
    const { log, currentTerm } = await again.open();
    expect(currentTerm).toBe(8);
    expect(log.at(-1) && legibleEntry(log.at(-1) as (typeof log)[0])).toBe(
      legibleEntry(entries(last, 1, { bytes: 3000 })[0] as (typeof log)[0]),
    );
    await again.close();
  });
});

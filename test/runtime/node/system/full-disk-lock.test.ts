/**
 * A full disk has no space for a new lock file. The directory still opens, and is still locked exclusively.
 */

import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { type FileSystem, nodeFileSystem } from '../../../../runtime/node/system/file-system.ts';
import { thisProcess } from '../../../../runtime/node/system/lock/lock-holder.ts';
import { isWindows } from '../../../../runtime/node/system/windows.ts';
import { StorageLockedError } from '../../../../runtime/raft/storage/storage-errors.ts';
import { failure } from '../../../../tools/verification/fuzz/memory-file-system.ts';
import { newDirectory } from '../../../setup/new-directory.ts';
import { entries, legible, vote, voting } from '../storage/entries.ts';
import { imageIn, storageIn } from '../storage/storage-directory.ts';

function noRoom(): never {
  throw failure('ENOSPC', 'disk');
}

const withoutBlocks: FileSystem = {
  ...nodeFileSystem,
  writeSync: (file, bytes, position) =>
    position < nodeFileSystem.sizeOf(file) ? nodeFileSystem.writeSync(file, bytes, position) : noRoom(),
};
const withoutInodes: FileSystem = {
  ...nodeFileSystem,
  open: (path, mode) => (mode === 'create' ? noRoom() : nodeFileSystem.open(path, mode)),
};

async function usedDirectory(): Promise<string> {
  const directory = newDirectory();
  const storage = storageIn(directory, { segmentBytes: 65_536 });
  await storage.open();
  await storage.write(voting(vote(1, 'n1'), entries(1, 2)));
  await storage.close();
  return directory;
}

// Windows has no flock(2), and needs space for a lock file.
const itWithFlock = it.skipIf(isWindows());

describe.each([
  { lacks: 'blocks', files: withoutBlocks },
  { lacks: 'inodes', files: withoutInodes },
  { lacks: 'room for a name', files: { ...nodeFileSystem, link: noRoom } },
])('on a disk without $lacks', ({ files }) => {
  itWithFlock.each([
    { before: 'stopped', prepare: () => undefined },
    { before: 'was killed', prepare: (lock: string) => writeFileSync(lock, JSON.stringify(deadHolder)) },
    { before: 'was copied without its lock', prepare: (lock: string) => rmSync(lock) },
  ])('a server that $before starts, votes, and keeps others out', async ({ prepare }) => {
    const directory = await usedDirectory();
    prepare(join(directory, 'lock-1'));
    const storage = storageIn(directory, { files, segmentBytes: 65_536 });

    await storage.open();
    await storage.write(voting(vote(2, 'n2')));

    await expect(storageIn(directory, { files }).open()).rejects.toBeInstanceOf(StorageLockedError);
    await expect(storageIn(directory).open()).rejects.toBeInstanceOf(StorageLockedError);
    await storage.close();
    expect(legible(await imageIn(directory))).toEqual(legible({ ...vote(2, 'n2'), log: entries(1, 2) }));
  });
});

const deadHolder = { ...thisProcess(true), pid: spawnSync(process.execPath, ['--version']).pid };

itWithFlock(
  'a holder with no space for its record still excludes others, and writes the record later',
  async () => {
    const directory = await usedDirectory();
    vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
    onTestFinished(() => void vi.useRealTimers());
    const storage = storageIn(directory, { files: withoutBlocks, segmentBytes: 65_536 });
    await storage.open();
    truncateSync(join(directory, 'lock-1'));

    await expect(storageIn(directory).open()).rejects.toBeInstanceOf(StorageLockedError);
    vi.runOnlyPendingTimers();

    expect(JSON.parse(readFileSync(join(directory, 'lock-1'), 'utf8'))).toMatchObject({ pid: process.pid });
    await storage.close();
  },
);

itWithFlock(
  'a process with space backs off if one without space takes the old lock file concurrently',
  async () => {
    const directory = await usedDirectory();
    const quicker = storageIn(directory, { files: withoutInodes, segmentBytes: 65_536 });
    let winner: Promise<unknown> | null = null;
    let isFirst = true;
    const link = (from: string, to: string) => {
      // The winner removes the claim. A real winner may not have got that far yet.
      const claim = readFileSync(from);
      if (isFirst) winner = quicker.open();
      isFirst = false;
      writeFileSync(from, claim);
      nodeFileSystem.link(from, to);
    };

    const opening = storageIn(directory, { files: { ...nodeFileSystem, link } }).open();

    await expect(opening).rejects.toBeInstanceOf(StorageLockedError);
    await winner;
    expect(readdirSync(directory).filter((name) => name.startsWith('lock-'))).toEqual(['lock-1']);
    await quicker.close();
  },
);

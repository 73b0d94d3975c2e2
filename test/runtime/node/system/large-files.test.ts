/** Large files lose their names at once, and their blocks in the thread pool. */

import { spawnSync } from 'node:child_process';
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { valueFilesIn } from '../../../../runtime/node/storage/value-files.ts';
import { nodeFileSystem as files } from '../../../../runtime/node/system/file-system.ts';
import { whenFreed } from '../../../../runtime/node/system/large-files.ts';
import { optionalKoffi } from '../../../../runtime/node/system/optional-koffi.ts';
import { newDirectory } from '../../../setup/new-directory.ts';
import { entries, mark, saving, starting, takeSnapshot, vote, voting } from '../storage/entries.ts';
import { storageIn } from '../storage/storage-directory.ts';

const MIB = 1024 * 1024;

/** The calls that free blocks in the thread pool, with sizes in MiB. */
const calls: string[] = [];

beforeEach(async () => {
  await whenFreed();
  calls.length = 0;
  const { ftruncate, close } = fs;
  vi.spyOn(fs, 'openSync');
  vi.spyOn(fs, 'statfsSync');
  vi.spyOn(fs, 'ftruncate').mockImplementation(((file: number, size: number, done: fs.NoParamCallback) => {
    calls.push(`truncate to ${Math.floor(size / MIB)}`);
    ftruncate(file, size, done);
  }) as typeof ftruncate);
  vi.spyOn(fs, 'close').mockImplementation((file, done) => {
    calls.push('close');
    close(file, done);
  });
  syncBuiltinESMExports();
});

afterEach(() => {
  vi.restoreAllMocks();
  syncBuiltinESMExports();
});

/** The file is sparse, so it costs no time. */
function fileOf(mebibytes: number, path = join(newDirectory(), 'file')): string {
  fs.writeFileSync(path, '');
  fs.truncateSync(path, mebibytes * MIB);
  return path;
}

/** The number of deleted files in this directory that the process still has open, except for the lock. */
function heldIn(directory: string): number {
  return fs
    .readdirSync('/proc/self/fd')
    .map((file) => `/proc/self/fd/${file}`)
    .filter((link) => fs.lstatSync(link, { throwIfNoEntry: false }) !== undefined)
    .map((link) => fs.readlinkSync(link))
    .filter((path) => !path.includes('/claim-'))
    .filter((path) => path.startsWith(`${directory}/`) && path.endsWith(' (deleted)')).length;
}

const failing = (code: string) => () => {
  throw Object.assign(new Error(code), { code });
};

const hasLeases = process.platform === 'linux' && optionalKoffi() !== null;

describe.skipIf(!hasLeases)('freeing the blocks of files', () => {
  it('removes the names at once, and frees one file after the other in steps', async () => {
    const directory = newDirectory();
    const paths = [fileOf(20, join(directory, 'a')), fileOf(17, join(directory, 'b'))];

    for (const path of paths) files.remove(path);

    expect(fs.readdirSync(directory)).toEqual([]);
    expect(heldIn(directory)).toBe(2);
    await whenFreed();
    expect(calls).toEqual([
      'truncate to 12',
      'truncate to 4',
      'close',
      'truncate to 9',
      'truncate to 1',
      'close',
    ]);
    expect(heldIn(directory)).toBe(0);
  });

  it('closes a large value file in the thread pool, and a small one at once', async () => {
    const directory = newDirectory();
    const [large, small] = [valueFilesIn(directory).create(), valueFilesIn(directory).create()];
    large.appendSync(new Uint8Array(2 * MIB));
    small.appendSync(new Uint8Array(100));

    large.close();
    small.close();

    expect(heldIn(directory)).toBe(1);
    await whenFreed();
    expect(heldIn(directory)).toBe(0);
  });

  it('does not truncate a file that has another hard link', async () => {
    const path = fileOf(20);
    fs.linkSync(path, `${path}.link`);

    files.remove(path);
    await whenFreed();

    expect(fs.statSync(`${path}.link`).size).toBe(20 * MIB);
  });

  it('does not truncate a file that another descriptor still reads', async () => {
    const path = fileOf(20);
    const reader = fs.openSync(path, 'r');

    files.remove(path);
    await whenFreed();

    expect(fs.fstatSync(reader).size).toBe(20 * MIB);
    fs.closeSync(reader);
  });

  it('removes a file although no descriptor is left', () => {
    const path = fileOf(20);
    vi.mocked(fs.openSync).mockImplementationOnce(failing('EMFILE'));

    files.remove(path);

    expect(fs.existsSync(path)).toBe(false);
  });

  it('keeps no removed file open on NFS, where its directory could then not be removed', () => {
    const directory = newDirectory();
    vi.mocked(fs.statfsSync).mockReturnValueOnce({ ...fs.statfsSync(directory), type: 0x6969 });

    files.remove(fileOf(20, join(directory, 'a')));

    expect(heldIn(directory)).toBe(0);
  });

  it('closes a file that cannot be truncated, and goes on with the next', async () => {
    const directory = newDirectory();
    vi.mocked(fs.ftruncate).mockImplementationOnce(failing('EIO'));

    for (const name of ['a', 'b']) files.remove(fileOf(10, join(directory, name)));
    await whenFreed();

    expect(calls).toEqual(['close', 'truncate to 2', 'close']);
  });

  it('lets a write on a full disk wait for the space of a removed file', async ({ skip }) => {
    const directory = newDirectory();
    const mount = spawnSync('/bin/mount', ['-t', 'tmpfs', '-o', 'size=2m', 'none', directory]);
    if (mount.status !== 0) skip('this machine does not allow mounting a tmpfs');
    onTestFinished(() => void spawnSync('/bin/umount', [directory]));
    const file = files.open(join(directory, 'next'), 'create');
    onTestFinished(() => files.close(file));
    fs.writeFileSync(join(directory, 'old'), Buffer.alloc(2 * MIB));
    // A file of many steps goes first, so that the disk is still full when the write begins.
    files.remove(fileOf(1000));

    files.remove(join(directory, 'old'));

    expect(await files.write(file, Buffer.alloc(5), 0)).toBe(5);
  });

  it('has freed an incomplete snapshot before the storage recovers its log', async () => {
    const directory = newDirectory();
    fileOf(20, join(directory, 'snapshot.new'));
    let mostHeld = 0;
    const list = (path: string) => {
      mostHeld = Math.max(mostHeld, heldIn(directory));
      return files.list(path);
    };
    const storage = storageIn(directory, { files: { ...files, list } });

    await storage.open();
    await storage.close();

    expect(mostHeld).toBe(0);
  });

  it('has freed a replaced snapshot when the storage is closed', async () => {
    const directory = newDirectory();
    const storage = storageIn(directory);
    await storage.open();
    await takeSnapshot(storage, mark(1, 1), new Uint8Array(2 * MIB));
    await takeSnapshot(storage, mark(2, 1), new Uint8Array(10));
    // A file of many steps, so that the queue outlasts the rest of `close`.
    files.remove(fileOf(1000, join(directory, 'other')));

    await storage.close();

    expect(calls.filter((call) => call === 'close')).toHaveLength(2);
    expect(heldIn(directory)).toBe(0);
  });

  it('shrinks the segment of a large batch in steps before it is recycled', async () => {
    const storage = storageIn(newDirectory());
    await storage.open();
    await storage.write(voting(vote(1, 'n1'), entries(1, 9, { bytes: MIB })));
    await storage.write(saving(entries(10, 1, { bytes: 5000 })));
    await takeSnapshot(storage, mark(9, 1), new Uint8Array(10));

    await storage.write(starting(9, 1, { keepsRest: true }));
    await storage.write(saving(entries(11, 1, { bytes: 5000 })));
    await storage.close();

    expect(calls).toEqual(['truncate to 1']);
  });
});

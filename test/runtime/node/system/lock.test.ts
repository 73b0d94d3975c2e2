/** At most one running process can lock a directory, and a dead one never blocks it. */

import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { nodeFileSystem } from '../../../../runtime/node/system/file-system.ts';
import { isWindows } from '../../../../runtime/node/system/windows.ts';
import { StorageLockedError } from '../../../../runtime/raft/storage/storage-errors.ts';
import { STORAGE_WRITER } from '../../../../tools/build/built-program.ts';
import { newDirectory } from '../../../setup/new-directory.ts';
import { TestProcess } from '../../../setup/test-process.ts';
import { imageIn, storageIn } from '../storage/storage-directory.ts';

const lockNames = (directory: string) =>
  readdirSync(directory).filter((name) => /^(lock-[1-9]|claim-)/.test(name));

/** On Windows, `lock-0` keeps others out first. It names no holder, and cannot be deleted while it is held. */
const itWithGenerations = it.skipIf(isWindows());

describe('a directory lock', () => {
  it('keeps a second storage out, names the holder, and is free after close', async () => {
    const directory = newDirectory();
    const holder = storageIn(directory);
    await holder.open();

    const refusal = await storageIn(directory)
      .open()
      .catch((cause: unknown) => cause);

    expect(refusal).toBeInstanceOf(StorageLockedError);
    expect(refusal).toMatchObject({ pid: isWindows() ? 0 : process.pid, path: directory });
    await holder.close();
    expect((await imageIn(directory)).log).toEqual([]);
    expect(lockNames(directory)).toHaveLength(1);
  });

  it('is released although its file was deleted', async () => {
    const directory = newDirectory();
    const holder = storageIn(directory);
    await holder.open();
    for (const name of lockNames(directory)) rmSync(join(directory, name));

    await holder.close();

    expect((await imageIn(directory)).currentTerm).toBe(0);
  });

  it('admits exactly one of many processes, even after the death of a holder', async () => {
    const directory = newDirectory();
    writeFileSync(join(directory, 'lock-7'), JSON.stringify({ pid: 2 ** 22 + 1, boot: null, start: null }));
    const storages = Array.from({ length: 8 }, () => storageIn(directory));

    const outcomes = await Promise.allSettled(storages.map((storage) => storage.open()));

    expect(outcomes.filter(({ status }) => status === 'fulfilled')).toHaveLength(1);
    expect(lockNames(directory)).toEqual(['lock-8']);
    await Promise.all(storages.map((storage) => storage.close()));
  });

  itWithGenerations(
    'is reported as the cause if another storage opens the directory concurrently',
    async () => {
      const directory = newDirectory();
      let winner: Promise<unknown> | null = null;
      const quicker = storageIn(directory);
      const link = (from: string, to: string) => {
        winner ??= quicker.open();
        nodeFileSystem.link(from, to);
      };

      const opening = storageIn(directory, { files: { ...nodeFileSystem, link } }).open();

      await expect(opening).rejects.toBeInstanceOf(StorageLockedError);
      await winner;
      await quicker.close();
    },
  );

  itWithGenerations(
    'is acquired intact by a successor that opens the directory during the release',
    async () => {
      const directory = newDirectory();
      const successor = storageIn(directory);
      let opening: Promise<unknown> | null = null;
      const truncate = (path: string, byteLength: number) => {
        nodeFileSystem.truncate(path, byteLength);
        if (/lock-\d+$/.test(path)) opening ??= successor.open();
      };
      const holder = storageIn(directory, { files: { ...nodeFileSystem, truncate } });
      await holder.open();
      await holder.close();
      await opening;

      for (const name of lockNames(directory)) rmSync(join(directory, name));

      await expect(storageIn(directory).open()).rejects.toBeInstanceOf(StorageLockedError);
      await successor.close();
    },
  );

  it('is taken over if the pid of the holder now belongs to another process', async () => {
    const directory = newDirectory();
    const holder = storageIn(directory);
    await holder.open();
    const [name = ''] = lockNames(directory);
    const mark: Record<string, unknown> = JSON.parse(readFileSync(join(directory, name), 'utf8'));
    await holder.close();
    for (const older of [
      // A system without start times, such as macOS, finds that the holder does not respond.
      { ...mark, start: mark.start && '1' },
      { ...mark, boot: 'another boot' },
    ]) {
      const [current = ''] = lockNames(directory);
      writeFileSync(join(directory, current), JSON.stringify(older));

      expect((await imageIn(directory)).currentTerm).toBe(0);
    }
  });

  it('is taken over immediately from a killed process, whose acknowledged data is intact', async () => {
    const directory = newDirectory();
    const writer = new TestProcess([process.execPath, STORAGE_WRITER, directory]);
    const acknowledged = () => Number(writer.stdout.trim().split('\n').at(-1));
    await writer.until(() => acknowledged() >= 20);
    await writer.end();

    const { log, votedFor } = await imageIn(directory);

    expect(votedFor).toBe('n1');
    expect(log.length).toBeGreaterThanOrEqual(20);
    expect(log.length).toBeGreaterThanOrEqual(acknowledged());
  });
});

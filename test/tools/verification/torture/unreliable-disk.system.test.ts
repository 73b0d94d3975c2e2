/** The unreliable disk that `disk-preload` gives to a server process. */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { beforeEach, expect, it } from 'vitest';
import { DISK_PRELOAD } from '../../../../tools/build/built-program.ts';
import {
  DISK_DIRECTORY,
  DISK_FAULTS,
  type DiskFaults,
  noDiskFaults,
  writeDiskFaults,
} from '../../../../tools/verification/torture/disk-faults.ts';
import { type RealFile, UnsyncedWrites } from '../../../../tools/verification/torture/unsynced-writes.ts';
import { newDirectory } from '../../../setup/new-directory.ts';
import { TestProcess } from '../../../setup/test-process.ts';

/**
 * Writes and syncs as the storage does, with and without callbacks. Sends the result of each call to its
 * parent.
 */
const PROGRAM = `
  import * as fs from 'node:fs';
  import { promisify } from 'node:util';
  const file = fs.openSync(process.argv[2], 'r+');
  const bytes = Buffer.alloc(1024, 'x');
  const results = [];
  const attempt = async (call) => {
    try { results.push((await call()) ?? 'done'); } catch (cause) { results.push(cause.code); }
  };
  await attempt(() => fs.writeSync(file, bytes, 0, 1024, 0));
  await attempt(() => fs.fdatasyncSync(file));
  await attempt(async () => (await promisify(fs.write)(file, bytes, 0, 1024, 1024)).bytesWritten);
  await attempt(() => promisify(fs.fdatasync)(file));
  process.send(results);
  setInterval(() => {}, 1000);
`;

let directory: string;

beforeEach(() => {
  directory = newDirectory();
});

interface Run {
  /** The results of the four calls. */
  readonly results: unknown;
  /** How many of the 2048 bytes are in the file after `kill -9`. */
  readonly bytes: number;
  readonly tookMs: number;
}

async function run(faults: Partial<DiskFaults>): Promise<Run> {
  const [program, file, path] = ['program.mjs', 'file', 'faults'].map((name) => join(directory, name)) as [
    string,
    string,
    string,
  ];
  writeFileSync(program, PROGRAM);
  writeFileSync(file, Buffer.alloc(2048));
  writeDiskFaults(path, { ...noDiskFaults, ...faults });
  const beganMs = performance.now();
  const writer = new TestProcess(
    [process.execPath, `--import=${pathToFileURL(DISK_PRELOAD)}`, program, file],
    {
      stdio: ['ignore', 'pipe', 'pipe', 'ipc'],
      env: { ...process.env, [DISK_DIRECTORY]: directory, [DISK_FAULTS]: path },
    },
  );
  const results = await writer.until(() => writer.reports[0]);
  const tookMs = performance.now() - beganMs;
  await writer.end();
  return { results, bytes: readFileSync(file).filter((byte) => byte !== 0).length, tookMs };
}

it('a disk without faults saves every write', async () => {
  const { results, bytes } = await run({});

  expect({ results, bytes }).toEqual({ results: [1024, 'done', 1024, 'done'], bytes: 2048 });
});

it('a full disk writes the sectors that fit, and refuses the next write with ENOSPC', async () => {
  const { results, bytes } = await run({ roomBytes: 1000 });

  expect({ results, bytes }).toEqual({ results: [512, 'done', 'ENOSPC', 'done'], bytes: 512 });
});

it('a failed sync throws EIO, and may have saved some whole sectors', async () => {
  const { results, bytes } = await run({ losesUnsynced: true, failsSyncs: true });

  expect(results).toEqual([1024, 'EIO', 1024, 'EIO']);
  expect(bytes % 512).toBe(0);
});

it('a disk that loses unsynced writes keeps synced ones', async () => {
  const { results, bytes } = await run({ losesUnsynced: true });

  expect({ results, bytes }).toEqual({ results: [1024, 'done', 1024, 'done'], bytes: 2048 });
});

it('a lying disk reports success and saves nothing', async () => {
  const { results, bytes } = await run({ losesUnsynced: true, lies: true });

  expect({ results, bytes }).toEqual({ results: [1024, 'done', 1024, 'done'], bytes: 0 });
});

it('a slow disk delays every sync', async () => {
  expect((await run({ syncDelayMs: 200 })).tookMs).toBeGreaterThan(400);
});

const fileIn = (disk: Buffer): RealFile => ({
  write: (_, bytes, position) => void bytes.copy(disk, position),
  read: (_, byteLength, position) => Buffer.from(disk.subarray(position, position + byteLength)),
});

it('a lost block also loses its earlier content, until a sync succeeds', () => {
  const disk = Buffer.alloc(3 * 4096, 1);
  const lost = [true, false];
  const unsynced = new UnsyncedWrites(fileIn(disk), {
    savesSector: () => false,
    losesBlock: () => lost.shift() ?? false,
  });

  unsynced.add(3, Buffer.alloc(4096, 2), 512);

  expect([disk[0], disk[4095], disk[4096], disk[8192]]).toEqual([0, 0, 1, 1]);
  unsynced.save(3);
  expect([disk[0], disk[512], disk[4607], disk[4608]]).toEqual([1, 2, 2, 1]);
});

it('a sync saves all writes in order, and random sectors are saved before', () => {
  const disk = Buffer.alloc(2048);
  const saved = [true, false, false];
  const unsynced = new UnsyncedWrites(fileIn(disk), {
    savesSector: () => saved.shift() ?? false,
    losesBlock: () => false,
  });

  unsynced.add(3, Buffer.alloc(1024, 1), 256);
  expect([disk[255], disk[256], disk[511], disk[512]]).toEqual([0, 1, 1, 0]);
  unsynced.add(3, Buffer.alloc(512, 2), 512);
  unsynced.save(3);

  expect([disk[511], disk[512], disk[1023], disk[1024], disk[1279], disk[1280]]).toEqual([1, 2, 2, 1, 1, 0]);
});

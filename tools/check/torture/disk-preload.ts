/**
 * Loaded into a server with `node --import`. It replaces the functions of node:fs that the storage calls, so
 * that files in the server's data directory are on an unreliable disk. It also reports the memory that is in
 * use.
 */

import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { setTimeout as pause } from 'node:timers/promises';
import { promisify } from 'node:util';
import { DISK_DIRECTORY, DISK_FAULTS, type DiskFaults, readDiskFaults } from './disk-faults.ts';
import { measureMemory } from './process-memory.ts';
import { UnreliableDisk } from './unreliable-disk.ts';
import { UnsyncedWrites } from './unsynced-writes.ts';

const directory = process.env[DISK_DIRECTORY] ?? '';
const diskFaultsPath = process.env[DISK_FAULTS] ?? '';
const real = { ...fs };
const openHandle = fs.promises.open;
/** For `Atomics.wait`, the only way to pause a synchronous call. The value never changes. */
const neverNotified = new Int32Array(new SharedArrayBuffer(4));

/**
 * The descriptors of open files in the data directory. Other files, such as the server's output, are
 * reliable.
 */
const files = new Set<number>();

const faults = (): DiskFaults => readDiskFaults(diskFaultsPath, real.readFileSync);
const unsynced = new UnsyncedWrites(
  {
    write: (file, bytes, position) => void real.writeSync(file, bytes, 0, bytes.length, position),
    read(file, byteLength, position) {
      const bytes = Buffer.alloc(byteLength);
      return bytes.subarray(0, real.readSync(file, bytes, 0, byteLength, position));
    },
  },
  {
    savesSector: () => !faults().lies && Math.random() < 0.5,
    losesBlock: () => !faults().lies && Math.random() < 0.2,
  },
);
const disk = new UnreliableDisk(faults, unsynced);

type WriteArguments = [file: number, bytes: Buffer, offset: number, length: number, position: number];

function writeSync(...given: WriteArguments): number {
  const [file, bytes, offset, length, position] = given;
  if (!files.has(file)) return real.writeSync(...given);
  const admitted = disk.admit(length, position);
  if (!admitted.isDelayed) return real.writeSync(file, bytes, offset, admitted.length, position);
  disk.delay(file, bytes.subarray(offset, offset + admitted.length), position);
  return admitted.length;
}

type WriteCallback = (cause: Error | null, bytesWritten: number, bytes: Buffer) => void;
type WriteCall = [...WriteArguments, WriteCallback];

function write(...given: WriteCall): void {
  const [file, bytes, offset, length, position, done] = given;
  if (!files.has(file)) return void (real.write as (...call: WriteCall) => void)(...given);
  try {
    const admitted = disk.admit(length, position);
    if (!admitted.isDelayed) return real.write(file, bytes, offset, admitted.length, position, done);
    disk.delay(file, bytes.subarray(offset, offset + admitted.length), position);
    setImmediate(done, null, admitted.length, bytes);
  } catch (cause) {
    setImmediate(done, cause as Error, 0, bytes);
  }
}

/**
 * `promisify(fs.write)` resolves with an object. Node arranges that through a private symbol, so the
 * replacement needs its own promisified form.
 */
Object.defineProperty(write, promisify.custom, {
  value: (...call: WriteArguments) =>
    new Promise((resolve, reject) => {
      write(...call, (cause, bytesWritten, buffer) =>
        cause === null ? resolve({ bytesWritten, buffer }) : reject(cause),
      );
    }),
});

function syncSlowly(file: number, sync: (file: number) => void): void {
  if (!files.has(file)) return sync(file);
  const began = performance.now();
  for (let left = disk.pauseMs(0); left > 0; left = disk.pauseMs(performance.now() - began))
    Atomics.wait(neverNotified, 0, 0, left);
  if (disk.sync(file)) sync(file);
}

async function untilSynced(file: number, sync: () => Promise<void>): Promise<void> {
  const began = performance.now();
  for (let left = disk.pauseMs(0); left > 0; left = disk.pauseMs(performance.now() - began))
    await pause(left);
  if (disk.sync(file)) await sync();
}

function fdatasync(file: number, done: (cause: Error | null) => void): void {
  const sync = files.has(file) ? untilSynced(file, () => realSync(file)) : realSync(file);
  sync.then(() => done(null), done);
}

const realSync = promisify(real.fdatasync);

/**
 * Opening a file normally flushes the held-back writes. Lock files are exempt: servers open them every
 * second, so a power failure would lose almost nothing.
 */
const isLock = (path: fs.PathLike) => /lock-\d+$/.test(String(path));

function openSync(...given: Parameters<typeof fs.openSync>): number {
  if (isLock(given[0])) return real.openSync(...given);
  disk.saveAll();
  const file = real.openSync(...given);
  if (String(given[0]).startsWith(directory)) files.add(file);
  return file;
}

function closeSync(file: number): void {
  if (files.delete(file)) disk.saveAll();
  real.closeSync(file);
}

/**
 * Wraps an fs function so that held-back writes are flushed first. As long as the power is on, the function
 * must see all writes, synced or not.
 */
function afterSaving<Call extends (...given: never[]) => unknown>(call: Call): Call {
  return ((...given: Parameters<Call>) => {
    disk.saveAll();
    return call(...given);
  }) as Call;
}

Object.assign(fs, {
  writeSync,
  write,
  fdatasync,
  openSync,
  closeSync,
  fdatasyncSync: (file: number) => syncSlowly(file, real.fdatasyncSync),
  fsyncSync: (file: number) => syncSlowly(file, real.fsyncSync),
  readFileSync: afterSaving(real.readFileSync),
  renameSync: afterSaving(real.renameSync),
  linkSync: afterSaving(real.linkSync),
  unlinkSync: afterSaving(real.unlinkSync),
  truncateSync: afterSaving(real.truncateSync),
});

/** The storage opens its directory as a FileHandle to sync it. */
fs.promises.open = async (...given) => {
  const handle = await openHandle(...given);
  if (!String(given[0]).startsWith(directory)) return handle;
  const sync = handle.sync.bind(handle);
  handle.sync = () => untilSynced(handle.fd, sync);
  return handle;
};
syncBuiltinESMExports();

process.on('SIGUSR2', async () => process.send?.({ kind: 'memory', ...(await measureMemory()) }));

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
import { SECTOR_BYTES, UnsyncedWrites } from './unsynced-writes.ts';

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

/** Called on every operation, so that a change takes effect immediately. */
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

/** How often a sync on a stalled disk reads the faults again. */
const POLL_MS = 5;

/** The bytes that were written since the faults last changed. */
let written = { generation: -1, bytes: 0 };

/** An error with the properties of Node's own file errors. */
function systemError(code: 'ENOSPC' | 'EIO', text: string, syscall: string): Error {
  return Object.assign(new Error(`${code}: ${text}, ${syscall}`), { code, syscall });
}

/**
 * Returns how many bytes of a write fit on the disk, and throws ENOSPC if there is no room. A write is cut at
 * the end of a sector, because file systems allocate whole blocks. If `isDelayed`, the write is kept in
 * memory until the next sync, and the caller must not pass it to the file.
 */
function admit(...[file, bytes, offset, length, position]: WriteArguments) {
  const { generation, roomBytes, overwritesInPlace, losesUnsynced } = faults();
  if (generation !== written.generation) written = { generation, bytes: 0 };
  const isFree = overwritesInPlace && position + length <= real.fstatSync(file).size;
  const left = roomBytes === null || isFree ? length : roomBytes - written.bytes;
  const room = left >= length ? length : left - ((position + left) % SECTOR_BYTES);
  if (room <= 0 && length > 0) throw systemError('ENOSPC', 'no space left on device', 'write');
  if (!isFree) written.bytes += room;
  if (losesUnsynced) unsynced.add(file, bytes.subarray(offset, offset + room), position);
  return { length: room, isDelayed: losesUnsynced };
}

type WriteArguments = [file: number, bytes: Buffer, offset: number, length: number, position: number];

function writeSync(...given: WriteArguments): number {
  const [file, bytes, offset, length, position] = given;
  if (!files.has(file)) return real.writeSync(...given);
  const admitted = admit(file, bytes, offset, length, position);
  if (!admitted.isDelayed) return real.writeSync(file, bytes, offset, admitted.length, position);
  return admitted.length;
}

type WriteCallback = (cause: Error | null, bytesWritten: number, bytes: Buffer) => void;
type WriteCall = [...WriteArguments, WriteCallback];

function write(...given: WriteCall): void {
  const [file, bytes, offset, length, position, done] = given;
  if (!files.has(file)) return void (real.write as (...call: WriteCall) => void)(...given);
  try {
    const admitted = admit(file, bytes, offset, length, position);
    if (!admitted.isDelayed) return real.write(file, bytes, offset, admitted.length, position, done);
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

/** Yields the milliseconds that a sync must sleep, until it may proceed. */
function* pausesOfSync(): Generator<number> {
  for (const beganMs = performance.now(); ; ) {
    const { isStalled, syncDelayMs } = faults();
    const leftMs = isStalled ? POLL_MS : beganMs + syncDelayMs - performance.now();
    if (leftMs <= 0) return;
    yield leftMs;
  }
}

/** Called when the pauses are over. Returns true if the caller must sync the real file. May throw EIO. */
function saveUnsynced(file: number): boolean {
  const { failsSyncs, lies } = faults();
  if (lies) return false;
  if (failsSyncs) {
    unsynced.drop(file);
    throw systemError('EIO', 'i/o error', 'fdatasync');
  }
  unsynced.save(file);
  return true;
}

function syncSlowly(file: number, sync: (file: number) => void): void {
  if (!files.has(file)) return sync(file);
  for (const ms of pausesOfSync()) Atomics.wait(neverNotified, 0, 0, ms);
  if (saveUnsynced(file)) sync(file);
}

async function untilSynced(file: number, sync: () => Promise<void>): Promise<void> {
  for (const ms of pausesOfSync()) await pause(ms);
  if (saveUnsynced(file)) await sync();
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
  unsynced.saveAll();
  const file = real.openSync(...given);
  if (String(given[0]).startsWith(directory)) files.add(file);
  return file;
}

function closeSync(file: number): void {
  if (files.delete(file)) unsynced.saveAll();
  real.closeSync(file);
}

/** Large files are closed in the thread pool. A held-back write must not reach the descriptor's next file. */
function close(...given: Parameters<typeof fs.close>): void {
  if (files.delete(given[0])) unsynced.saveAll();
  real.close(...given);
}

/**
 * Wraps an fs function so that held-back writes are flushed first. As long as the power is on, the function
 * must see all writes, synced or not.
 */
function afterSaving<Call extends (...given: never[]) => unknown>(call: Call): Call {
  return ((...given: Parameters<Call>) => {
    unsynced.saveAll();
    return call(...given);
  }) as Call;
}

Object.assign(fs, {
  writeSync,
  write,
  fdatasync,
  openSync,
  closeSync,
  close,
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

/**
 * The shards of a backup, each held at the revision of the cut until it is copied. A held shard keeps all its
 * old values in memory. So one that changes much is copied to a temporary file at once, and then released.
 */

import { join } from 'node:path';
import { defined, rethrowIfBroken } from '../../base/assert.ts';
import type { RaftHost } from '../../groups/raft-host.ts';
import { pause } from '../../raft/clock/clock.ts';
import type { ByteString } from '../../store/byte-string.ts';
import { rowKey } from '../../tables/shard-state.ts';
import { ShardScan, type TableAccess } from '../../tables/table-scan.ts';
import { environmentOf, partsOf } from '../data-directory/member-parts.ts';
import type { BackupFile } from '../system/environment.ts';
import { BackupReader, BackupWriter, type Row, writeAt } from './backup-file.ts';
import { withRetries } from './retries.ts';

const CHECK_INTERVAL_MS = 250;
/** A shard is spooled once it has grown by both this size and this share. */
const SPOOLED_GROWTH = { bytes: 4 * 1024 * 1024, share: 1 / 4 };
/** How many shards are spooled at the same time. */
const CONCURRENT_SHARDS = 4;

type Page = () => AsyncIterable<readonly Row[]> | Iterable<readonly Row[]>;

export class HeldShard {
  readonly scan: ShardScan;
  readonly start: ByteString;
  /** The size of its store at the first check. */
  firstBytes: number | undefined;
  readonly #host: RaftHost;
  /** The pages that were read ahead, in order. */
  readonly #ahead: Page[] = [];
  /** The latest read. The backup and the spool take turns, or the pages could change places. */
  #reading: Promise<unknown> = Promise.resolve();

  constructor(host: RaftHost, scan: ShardScan) {
    this.#host = host;
    this.scan = scan;
    this.start = defined(scan.position);
  }

  /** Ends early if the revision is no longer available. */
  async *pages(): AsyncGenerator<readonly Row[], void, undefined> {
    while (this.#ahead.length > 0 || (await this.readAhead(async (rows) => () => [rows])))
      yield* defined(this.#ahead.shift())();
  }

  /** Reads the next page, and has `keep` store it. Resolves with false if no page is left. */
  readAhead(keep: (rows: readonly Row[]) => Promise<Page>): Promise<boolean> {
    const reading = this.#reading.then(async () => {
      const rows = await withRetries(this.#host.clock, () => this.scan.nextPage());
      if (rows !== null) this.#ahead.push(await keep(rows));
      if (!this.scan.isOpen) this.scan.release();
      return this.#ahead.length > 0;
    });
    this.#reading = Promise.allSettled([reading]);
    return reading;
  }
}

export class HeldShards {
  /**
   * True if the key range of a shard has changed since it was held, so that the cut lacks a revision of it.
   */
  haveMoved = false;
  readonly #host: RaftHost;
  readonly #byTable = new Map<TableAccess, readonly HeldShard[]>();
  readonly #all: HeldShard[] = [];
  readonly #spooling = new Set<HeldShard>();
  #spool: Promise<Spool> | undefined;
  /** False after `release`, and after the spool has failed. */
  #maySpool = true;

  constructor(host: RaftHost) {
    this.#host = host;
  }

  get ids(): readonly number[] {
    return this.#all.map(({ scan }) => scan.source.shard);
  }

  /** In the order of their keys. */
  of(table: TableAccess): readonly HeldShard[] {
    return defined(this.#byTable.get(table));
  }

  async hold(tables: readonly TableAccess[]): Promise<void> {
    const holdTable = async (table: TableAccess) => {
      const { parts } = table.record();
      const held = parts.map(({ start }, at) => this.#holdRange(table, start, parts[at + 1]?.start ?? null));
      this.#byTable.set(table, (await allEnded(held)).flat());
    };
    await allEnded(tables.map(holdTable));
  }

  /** Moves each shard to its latest revision. Resolves with whether none has changed. */
  async moveOn(): Promise<boolean> {
    const outcomes = await allEnded(this.#all.map(({ scan }) => scan.moveOn()));
    this.haveMoved ||= outcomes.includes('moved');
    return !outcomes.includes('changed');
  }

  /**
   * Keeps the holds alive, and spools the shards that grow, until `release`. Call it after the last `moveOn`.
   */
  async watch(): Promise<void> {
    for (let open = this.#all; open.length > 0; open = open.filter(({ scan }) => scan.isOpen)) {
      await pause(this.#host.backgroundClock, CHECK_INTERVAL_MS);
      // The copy meets the same error, and reports it.
      for (const shard of open) this.#check(shard).catch(rethrowIfBroken);
    }
  }

  async release(): Promise<void> {
    this.#maySpool = false;
    for (const { scan } of this.#all) scan.release();
    await this.#spool?.then((spool) => spool.close(), rethrowIfBroken);
  }

  /** The record may be stale, so one of its key ranges may have several shards by now. */
  async #holdRange(table: TableAccess, first: ByteString, end: ByteString | null) {
    const shards: HeldShard[] = [];
    for (let start: ByteString | null = first; start !== null && start !== end; ) {
      const shard: HeldShard = new HeldShard(this.#host, await ShardScan.hold(table, { start, end }));
      shards.push(shard);
      this.#all.push(shard);
      start = shard.scan.end;
    }
    return shards;
  }

  async #check(shard: HeldShard): Promise<void> {
    const { scan } = shard;
    scan.renewHold();
    const bytes = await scan.storedBytes();
    shard.firstBytes ??= bytes;
    const limit = Math.max(SPOOLED_GROWTH.bytes, shard.firstBytes * SPOOLED_GROWTH.share);
    if (bytes - shard.firstBytes < limit || this.#spooling.size >= CONCURRENT_SHARDS) return;
    if (this.#spooling.has(shard)) return;
    this.#spooling.add(shard);
    try {
      while (this.#maySpool && scan.isOpen) await shard.readAhead((rows) => this.#keep(rows));
    } finally {
      this.#spooling.delete(shard);
    }
  }

  async #keep(rows: readonly Row[]): Promise<Page> {
    try {
      if (this.#maySpool) this.#spool ??= Spool.open(this.#host);
      return await (await defined(this.#spool)).add(rows);
    } catch {
      // The disk is full. The shards stay held, for as long as their hosts have the memory.
      this.#maySpool = false;
      return () => [rows];
    }
  }
}

/** A file in the data directory that has no name, so that a crash leaves nothing of it. */
class Spool {
  readonly #files: readonly BackupFile[];
  readonly #writer: BackupWriter;
  readonly #reader: BackupReader;
  #size = 0;
  /** The latest write. The frames of one page must be consecutive. */
  #writing: Promise<unknown> = Promise.resolve();

  private constructor(path: string, written: BackupFile, read: BackupFile) {
    this.#files = [written, read];
    this.#reader = new BackupReader(path, read, Number.POSITIVE_INFINITY);
    this.#writer = new BackupWriter(async (bytes, offset) => {
      await writeAt(written, bytes, offset);
      this.#size = offset + bytes.length;
    });
  }

  static async open(host: RaftHost): Promise<Spool> {
    const { backupFiles, randomBytes } = environmentOf(host);
    const path = join(defined(partsOf(host)).directory.path, `backup-${randomBytes(4).toString('hex')}.part`);
    const written = await backupFiles.open(path, 'wx', 0o600);
    try {
      return new Spool(path, written, await backupFiles.open(path, 'r'));
    } catch (cause) {
      await written.close();
      throw cause;
    } finally {
      await backupFiles.rm(path, { force: true });
    }
  }

  add(rows: readonly Row[]): Promise<Page> {
    const added = this.#writing.then(async () => {
      const offset = this.#size;
      await this.#writer.addRows(rows);
      const bytes = this.#size - offset;
      return () => this.#read(offset, bytes);
    });
    this.#writing = added;
    return added;
  }

  async close(): Promise<void> {
    await Promise.all(this.#files.map((file) => file.close()));
  }

  async *#read(offset: number, bytes: number): AsyncGenerator<readonly Row[]> {
    for await (const { rows } of this.#reader.rowsOf({ offset, bytes }))
      yield rows.map(({ key, value }) => ({ key: rowKey(key), value }));
  }
}

/** Rejects only when all have ended, so that no hold is taken or moved after `release`. */
async function allEnded<Result>(work: readonly Promise<Result>[]): Promise<Result[]> {
  await Promise.allSettled(work);
  return await Promise.all(work);
}

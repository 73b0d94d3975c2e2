/** Backs up a table while clients use it. */

import {
  NoLeaderError,
  NotLeaderError,
  OutcomeUnknownError,
  QueueFullError,
  RequestTimeoutError,
} from '../../base/errors.ts';
import { formatValue } from '../../base/format-value.ts';
import { invalidArgument, type TypesOf, validateOptions } from '../../base/option-checks.ts';
import { kindOf } from '../../base/value-kinds.ts';
import type { Clock } from '../../raft/clock/clock.ts';
import { validateSignal } from '../../raft/leadership/job-arguments.ts';
import type { ByteString } from '../../store/byte-string.ts';
import { HostTables } from '../../tables/host-tables.ts';
import { Table } from '../../tables/table.ts';
import { ShardScan, type TableAccess } from '../../tables/table-scan.ts';
import { environmentOf } from '../system/system-environment.ts';
import { type BackupWriter, headerOf, writeBackup } from './backup-file.ts';
import { markOfTable } from './lineage.ts';
import { markOfTables } from './take-mark.ts';

export interface BackUpTableProgress {
  /** The keys that have been written so far, and their size in the file. */
  readonly keys: number;
  readonly bytes: number;
  /** The shards that are complete, and how many the table has now. */
  readonly parts: number;
  readonly totalParts: number;
}

export interface BackUpTableOptions {
  /** Ends the backup, which then rejects with the signal's reason. */
  readonly signal?: AbortSignal;
  /** Called after each page of up to 500 keys. */
  readonly onProgress?: (progress: BackUpTableProgress) => void;
}

const backUpTableOptions: TypesOf<BackUpTableOptions> = { signal: 'any', onProgress: 'function' };

/** How often a backup reads one shard, or a restore sends one write, before it gives up. */
export const MAX_ATTEMPTS = 5;
/** The pause after the first failure. It grows with each further one, to outlast an election. */
export const RETRY_MS = 500;

export const pause = (clock: Clock, ms: number) =>
  new Promise<void>((resolve) => clock.startTimer(ms, resolve));

/** Whether a request may succeed if it is repeated, for example after an election. */
export function isTransient(cause: unknown): boolean {
  const kinds = [NoLeaderError, NotLeaderError, OutcomeUnknownError, QueueFullError, RequestTimeoutError];
  return kinds.some((kind) => cause instanceof kind);
}

/**
 * Writes the table's options and entries to `file`, which is complete or unchanged afterwards. Each shard is
 * read at one revision, but different shards at different times. The backup has every write that was
 * acknowledged before this call.
 *
 * Rejects with BackupFileError if the file cannot be written, and with the errors of `entries`. See
 * docs/library/table-data.md.
 */
export async function backUpTable<Value>(
  table: Table<Value>,
  file: string,
  options: BackUpTableOptions = {},
): Promise<{ readonly keys: number }> {
  validateOptions('backUpTable', options, backUpTableOptions);
  validateSignal('backUpTable', options.signal);
  if (!(table instanceof Table))
    throw invalidArgument(`Cannot back up ${kindOf(table)}. Pass the result of await openTable().`);
  if (typeof file !== 'string' || file === '')
    throw invalidArgument(`Cannot write a backup to ${formatValue(file)}. Pass the path of a file.`);
  const { access, name } = table;
  const environment = environmentOf(table.host);
  const mark = await markOfTables(await HostTables.of(table.host), environment.clock.unixMs());
  const header = headerOf(name, access.record());
  const { history } = markOfTable(header, mark);
  // No file is ever kept: only one of this very table is replaced, and the new one has all key ranges.
  const { result } = await writeBackup(
    environment,
    file,
    { ...header, directory: { ...mark, history } },
    (writer) => new Backup(access, writer, environment.clock, options).run(),
  );
  return result;
}

/** Writes the sections of the table. */
export function copyTable(table: TableAccess, writer: BackupWriter, clock: Clock) {
  return new Backup(table, writer, clock, {}).run();
}

class Backup {
  readonly #table: TableAccess;
  readonly #writer: BackupWriter;
  readonly #clock: Clock;
  readonly #options: BackUpTableOptions;
  /** The totals of the complete sections. */
  #done = { keys: 0, bytes: 0 };
  /** The first shard key that is not in a complete section. Null at the end. */
  #next: ByteString | null = '' as ByteString;

  constructor(table: TableAccess, writer: BackupWriter, clock: Clock, options: BackUpTableOptions) {
    this.#table = table;
    this.#writer = writer;
    this.#clock = clock;
    this.#options = options;
  }

  async run(): Promise<{ readonly keys: number }> {
    for (let failures = 0; this.#next !== null; ) {
      try {
        await this.#copyShard(this.#next);
        failures = 0;
      } catch (cause) {
        failures += 1;
        if (failures === MAX_ATTEMPTS || !isTransient(cause)) throw cause;
        // Rows of two revisions could contain half of a `changeAll`, so the shard is read from its start.
        this.#writer.discardSection();
        await pause(this.#clock, failures * RETRY_MS);
      }
    }
    return { keys: this.#done.keys };
  }

  async #copyShard(start: ByteString): Promise<void> {
    const { signal, onProgress } = this.#options;
    signal?.throwIfAborted();
    const scan = await ShardScan.open(this.#table, { start, end: null });
    let { keys, bytes } = this.#done;
    for await (const rows of scan.pages()) {
      bytes += await this.#writer.addRows(rows);
      keys += rows.length;
      onProgress?.({ keys, bytes, ...this.#countShards(scan.position) });
      signal?.throwIfAborted();
    }
    if (!scan.isComplete) throw revisionLost();
    await this.#writer.endSection({ start, end: scan.position, ...scan.source, term: 0, index: 0 });
    this.#done = { keys, bytes };
    this.#next = scan.position;
  }

  #countShards(position: ByteString | null): Pick<BackUpTableProgress, 'parts' | 'totalParts'> {
    const { parts } = this.#table.record();
    const current = position === null ? parts.length : parts.findLastIndex(({ start }) => start <= position);
    return { parts: current, totalParts: parts.length };
  }
}

function revisionLost(): RequestTimeoutError {
  return new RequestTimeoutError(
    'Cannot back up the table: a shard changes faster than it can be read at one revision. Try again when ' +
      'there are fewer writes, or write the file to a faster disk.',
    'refused',
  );
}

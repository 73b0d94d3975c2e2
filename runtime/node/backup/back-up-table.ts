/** Backs up a table while clients use it. */

import { RequestTimeoutError } from '../../base/errors.ts';
import { formatValue } from '../../base/format-value.ts';
import { invalidArgument, type TypesOf, validateOptions } from '../../base/option-checks.ts';
import { kindOf } from '../../base/value-kinds.ts';
import { validateSignal } from '../../raft/leadership/job-arguments.ts';
import { HostTables } from '../../tables/host-tables.ts';
import { Table } from '../../tables/table.ts';
import type { ShardRange } from '../../tables/table-record.ts';
import { ShardScan, type TableAccess } from '../../tables/table-scan.ts';
import { environmentOf } from '../data-directory/member-parts.ts';
import { NO_CUT } from './backup-contents.ts';
import { BackupWriter, headerOf, type Row, replaceBackup } from './backup-file.ts';
import { Cut } from './cut.ts';
import type { HeldShard } from './held-shards.ts';
import { markOfTable } from './lineage.ts';
import { MAX_ATTEMPTS } from './retries.ts';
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

export interface BackUpTableResult {
  readonly keys: number;
  /** Empty unless the shards could not be taken at one moment. */
  readonly warnings: readonly string[];
}

/**
 * Writes the table's options and entries to `file`, which is complete or unchanged afterwards. All shards are
 * taken at one moment, so the backup has every write that was acknowledged before this call, and before any
 * write that it has.
 *
 * Rejects with BackupFileError if the file cannot be written, and with the errors of `entries`. See
 * docs/library/table-data.md.
 */
export async function backUpTable<Value>(
  table: Table<Value>,
  file: string,
  options: BackUpTableOptions = {},
): Promise<BackUpTableResult> {
  validateOptions('backUpTable', options, backUpTableOptions);
  validateSignal('backUpTable', options.signal);
  if (!(table instanceof Table))
    throw invalidArgument(`Cannot back up ${kindOf(table)}. Pass the result of await openTable().`);
  if (typeof file !== 'string' || file === '')
    throw invalidArgument(`Cannot write a backup to ${formatValue(file)}. Pass the path of a file.`);
  const { access, name, host } = table;
  const environment = environmentOf(host);
  const mark = await markOfTables(await HostTables.of(host), environment.clock.unixMs());
  const header = headerOf(name, access.record());
  const { history } = markOfTable(header, mark);
  const write = async (writer: BackupWriter, cut: Cut) => {
    await writer.begin({ ...header, directory: { ...mark, history }, isCut: cut.isConsistent });
    const { keys, isLate } = await copyTable(access, cut, writer, options);
    await writer.end();
    return { keys, warnings: cut.isConsistent && !isLate ? [] : [NO_CUT] };
  };
  const list = async () => ({ tables: [access] });
  // No file is ever kept: only one of this very table is replaced, and the new one has all key ranges.
  const { result } = await replaceBackup(environment, file, (sink) =>
    Cut.using(host, options.signal, list, (cut) => write(new BackupWriter(sink), cut)),
  );
  return result;
}

/** Writes the sections of the table. `isLate` is true if a shard had lost the revision of the cut. */
export async function copyTable(
  table: TableAccess,
  cut: Cut,
  writer: BackupWriter,
  { signal, onProgress }: BackUpTableOptions,
) {
  const shards = cut.shards.of(table);
  /** The totals of the complete sections. */
  let done = { keys: 0, bytes: 0 };
  let parts = 0;
  let isLate = false;

  /** Resolves with false if the revision was lost. Rows of two revisions could have half of a `changeAll`. */
  const copySection = async (start: ShardRange['start'], scan: ShardScan, pages: Pages, late = {}) => {
    let { keys, bytes } = done;
    for await (const rows of pages) {
      bytes += await writer.addRows(rows);
      keys += rows.length;
      onProgress?.({ keys, bytes, parts: parts + (scan.isComplete ? 1 : 0), totalParts: shards.length });
      signal?.throwIfAborted();
    }
    if (!scan.isComplete) writer.discardSection();
    else await writer.endSection({ start, end: scan.end, ...scan.source, term: 0, index: 0, ...late });
    if (scan.isComplete) done = { keys, bytes };
    return scan.isComplete;
  };

  /** The key range may belong to several shards by now. */
  const copyLate = async ({ start: first, scan: { end } }: HeldShard) => {
    isLate = true;
    for (let [start, losses]: [typeof end, number] = [first, 0]; start !== null && start !== end; ) {
      const scan = await ShardScan.open(table, { start, end });
      if (await copySection(start, scan, scan.pages(), { isLate })) start = scan.end;
      else if (++losses === MAX_ATTEMPTS) throw revisionLost();
    }
  };

  for (const shard of shards) {
    signal?.throwIfAborted();
    if (!(await copySection(shard.start, shard.scan, shard.pages()))) await copyLate(shard);
    parts += 1;
  }
  return { keys: done.keys, isLate };
}

type Pages = AsyncIterable<readonly Row[]>;

function revisionLost(): RequestTimeoutError {
  return new RequestTimeoutError(
    'Cannot back up the table: a shard changes faster than it can be read at one revision. Try again when ' +
      'there are fewer writes, or write the file to a faster disk.',
    'refused',
  );
}

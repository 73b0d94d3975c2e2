/** The backup file of a table, and the choice among overlapping sections. */

import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { BackupReader, type Section, writeBackup } from '../../../../runtime/node/backup/backup-file.ts';
import { chooseSections } from '../../../../runtime/node/backup/choose-sections.ts';
import { checkFiles } from '../../../../runtime/node/backup/restore-table.ts';
import { systemEnvironment } from '../../../../runtime/node/system/system-environment.ts';
import { defaultRequestLimits } from '../../../../runtime/raft/requests/request-limits.ts';
import type { ByteString } from '../../../../runtime/store/byte-string.ts';
import { rowKey } from '../../../../runtime/tables/shard-state.ts';
import { newDirectory } from '../../../setup/new-directory.ts';

const header = { name: 'shop', splitBy: 'range', keepTogether: null, partBytes: 4096, copies: 3 } as const;
const row = (key: string) => ({ key: rowKey(key as ByteString), value: Buffer.from('1') });

function section(
  start: string,
  end: string | null,
  [shard = 0, epoch = 0, term = 0, index = 0]: number[] = [],
): Section {
  return { start: start as ByteString, end: end as ByteString | null, shard, epoch, term, index };
}

function keysIn(path: string): Promise<readonly string[]> {
  return BackupReader.using(systemEnvironment, [path], async (readers) => {
    const keys: string[] = [];
    for (const each of (await checkFiles(readers, {})).flatMap(({ sections }) => sections))
      for await (const { rows } of each.file.rowsOf(each)) keys.push(...rows.map(({ key }) => key));
    return keys;
  });
}

async function written(directory: string): Promise<string> {
  const path = join(directory, 'backup');
  await writeBackup(systemEnvironment, path, header, async (writer) => {
    await writer.addRows(Array.from({ length: 50 }, (_, at) => row(`discarded ${at}`)));
    writer.discardSection();
    await writer.addRows([row('a'), row('b')]);
    await writer.endSection(section('', null));
  });
  return path;
}

describe('a backup file', () => {
  it('has only the rows of complete sections', async () => {
    expect(await keysIn(await written(newDirectory()))).toEqual(['a', 'b']);
  });

  it('can be read if a page has more than 16 MiB, as from a stopped host', async () => {
    const path = join(newDirectory(), 'backup');
    const value = Buffer.alloc(40_000);
    const rows = Array.from({ length: 500 }, (_, at) => ({ ...row(String(at)), value }));

    await writeBackup(systemEnvironment, path, header, async (writer) => {
      await writer.addRows(rows);
      await writer.endSection(section('', null));
    });

    expect(await keysIn(path)).toEqual(rows.map((_, at) => String(at)));
  });

  it('has room in one frame for a row that fills the largest command', async () => {
    const path = join(newDirectory(), 'backup');
    const large = { ...row('k'.repeat(1024)), value: Buffer.alloc(defaultRequestLimits.maxRequestBytes) };

    await writeBackup(systemEnvironment, path, header, async (writer) => {
      await writer.addRows([large]);
      await writer.endSection(section('', null));
    });

    expect(await keysIn(path)).toHaveLength(1);
  });

  it('is rejected if any byte is changed, missing or added', async () => {
    const path = await written(newDirectory());
    const whole = readFileSync(path);
    const damaged = [...whole.keys()].flatMap((at) => [
      whole.subarray(0, at),
      whole.map((byte, position) => (position === at ? byte ^ 1 : byte)),
    ]);

    for (const bytes of [...damaged, Buffer.concat([whole, whole])]) {
      writeFileSync(path, bytes);
      await expect(keysIn(path)).rejects.toMatchObject({ name: 'BackupFileError' });
    }
  });

  it('is left as it was if the next backup fails', async () => {
    const directory = newDirectory();
    const path = await written(directory);

    await expect(
      writeBackup(systemEnvironment, path, header, () => Promise.reject(new Error('lost'))),
    ).rejects.toThrow('lost');

    expect([readdirSync(directory), await keysIn(path)]).toEqual([['backup'], ['a', 'b']]);
  });
});

it('a key range comes from the latest log of the shard with the highest epoch, or is missing', () => {
  const beforeSplit = section('b', 'x', [1, 1, 9, 900]);
  const [target, laggingTarget] = [section('m', 'q', [2, 2, 2, 5]), section('m', 'q', [2, 2, 1, 7])];
  const behind = section('b', 'x', [1, 1, 9, 899]);

  expect(chooseSections([behind, laggingTarget, beforeSplit, target])).toEqual([
    { start: '', end: 'b', source: undefined },
    { start: 'b', end: 'm', source: beforeSplit },
    { start: 'm', end: 'q', source: target },
    { start: 'q', end: 'x', source: beforeSplit },
    { start: 'x', end: null, source: undefined },
  ]);
});

it('a seal that was never committed does not outrank a later log of the same shard', () => {
  // The deposed leader has logged the seal of migration 5. The shard went on without it, in a later term.
  const [kept, sealed] = [section('', 'm', [1, 5, 1, 10]), section('m', null, [1, 4, 1, 10])];
  const latest = section('', null, [1, 2, 2, 90]);

  expect(chooseSections([kept, sealed, latest])).toEqual([{ start: '', end: null, source: latest }]);
});

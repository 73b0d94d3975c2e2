/** The previous file at the path of a backup stays beside it if it has data that the new one lacks. */

import { readdirSync, readFileSync, renameSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { SHARED_GROUP } from '../../../../runtime/groups/raft-host.ts';
import { checkBackup } from '../../../../runtime/node/backup/backup-contents.ts';
import { writeBackup } from '../../../../runtime/node/backup/backup-file.ts';
import { keptLines } from '../../../../runtime/node/backup/kept-files.ts';
import type { BackupFiles, Environment } from '../../../../runtime/node/system/environment.ts';
import { systemEnvironment } from '../../../../runtime/node/system/system-environment.ts';
import { failure } from '../../../../runtime/node/testing/memory-files.ts';
import type { ByteString } from '../../../../runtime/store/byte-string.ts';
import { newDirectory } from '../../../setup/new-directory.ts';
import { historyOf } from './random-nights.ts';

const newPath = () => join(newDirectory(), 'shop.backup');
const filesBeside = (path: string) => readdirSync(dirname(path)).map((name) => join(dirname(path), name));
const withFiles = (changes: Partial<BackupFiles>): Environment => ({
  ...systemEnvironment,
  backupFiles: { ...systemEnvironment.backupFiles, ...changes },
});
const withoutLinks = { link: () => Promise.reject(failure('EPERM', 'link')) };

let createdMs = 0;

/** Writes the shared group and these groups, and resolves with `kept`. */
async function backUp(path: string, groups: readonly string[], environment = systemEnvironment) {
  const manifest = { member: 'h1', cluster: 'shop', createdMs: ++createdMs, missing: [], directory: null };
  const { kept } = await writeBackup(environment, path, manifest, async (writer) => {
    for (const group of [SHARED_GROUP, ...groups])
      await writer.beginItem({ group, term: 1, index: 1, voters: ['h1'], machine: '' });
  });
  return kept;
}

async function hasAudit(file: string): Promise<boolean> {
  const { items } = await checkBackup(systemEnvironment, [file]);
  return items.some(({ item }) => item === 'the group "audit"');
}

describe.each([
  ['with', {}],
  ['without', withoutLinks],
])('%s hard links', (_, changes) => {
  it('the previous file is kept once, and only if it has more', async () => {
    const [path, environment] = [newPath(), withFiles(changes)];
    await backUp(path, [], environment);
    expect(await backUp(path, ['audit'], environment)).toBeNull();
    const previous = readFileSync(path);

    const kept = await backUp(path, [], environment);

    expect(kept).toMatchObject({ only: ['the group "audit"'], deleted: [] });
    expect(await backUp(path, [], environment)).toBeNull();
    expect(filesBeside(path)).toEqual([path, kept?.file]);
    expect(readFileSync(`${kept?.file}`)).toEqual(previous);
  });

  it('a failure at any step leaves a complete file at the path, and the old data', async () => {
    for (let failing = 1, hasFailed = true; hasFailed; failing += 1) {
      const path = newPath();
      await backUp(path, ['audit']);
      let step = 0;
      const mayFail =
        <Words extends unknown[], Result>(call: (...words: Words) => Promise<Result>) =>
        (...words: Words) =>
          ++step === failing ? Promise.reject(failure('ENOSPC', path)) : call(...words);
      const { files, backupFiles } = withFiles(changes);
      const environment = {
        ...withFiles({ ...changes, open: mayFail(backupFiles.open), rename: mayFail(backupFiles.rename) }),
        files: { ...files, write: mayFail(files.write), flushDirectory: mayFail(files.flushDirectory) },
      };

      const outcome = await backUp(path, [], environment).catch((error: Error) => error.name);

      hasFailed = step >= failing;
      if (hasFailed) expect(outcome).toBe('BackupFileError');
      expect(filesBeside(path)).toContain(path);
      expect(await Promise.all(filesBeside(path).map(hasAudit))).toContain(true);
    }
  });
});

it('the name of a kept file is durable before the previous file is replaced', async () => {
  const path = newPath();
  await backUp(path, ['audit']);
  const flushed: unknown[] = [];
  const flushDirectory = async () => {
    flushed.push([await hasAudit(path), filesBeside(path).some((file) => file.includes('.kept-'))]);
  };

  await backUp(path, [], { ...systemEnvironment, files: { ...systemEnvironment.files, flushDirectory } });

  expect(flushed).toEqual([
    [true, true],
    [false, true],
  ]);
});

it('a file is kept beside the target of a symbolic link', async () => {
  const [link, target] = [newPath(), newPath()];
  symlinkSync(target, link);
  await backUp(link, ['audit']);

  const kept = await backUp(link, []);

  expect(filesBeside(target)).toEqual([target, kept?.file]);
  expect(await hasAudit(`${kept?.file}`)).toBe(true);
});

it('a file that another job has written during the comparison is compared too', async () => {
  const path = newPath();
  await backUp(path, ['trial']);
  const others = [() => backUp(path, ['trial', 'audit'])];
  const link = async (from: string, to: string) => {
    await systemEnvironment.backupFiles.link?.(from, to);
    await others.pop()?.();
  };

  const kept = await backUp(path, [], withFiles({ link }));

  expect(kept?.only).toEqual(['the group "trial"', 'the group "audit"']);
  expect(await hasAudit(`${kept?.file}`)).toBe(true);
});

it('the file of a saved table is kept if it has a key range that the new one lacks', async () => {
  const path = newPath();
  const directory = { history: null, term: 0, index: 1, atMs: 0 };
  const header = {
    name: 'a',
    splitBy: 'range',
    keepTogether: null,
    partBytes: 1,
    copies: 1,
    directory,
  } as const;
  const save = async (...ranges: string[]) => {
    const { kept } = await writeBackup(systemEnvironment, path, header, async (writer) => {
      for (const [start, end = null] of ranges as unknown as [ByteString, ByteString?][])
        await writer.endSection({ start, end, epoch: 0, shard: 0, term: 1, index: 1 });
    });
    return kept?.only;
  };
  await save('a');

  expect(await save('am', 'm')).toBeUndefined();
  expect(await save('ak', 'm')).toEqual(['key ranges of the table "a"']);
  expect(await save('ak', 'mz')).toEqual(['key ranges of the table "a"']);
});

describe('of more than three kept files', () => {
  /** Each group is in one backup, and missing from the next. Its name is its history id. */
  async function lose(path: string, groups: Iterable<string>, deleted: string[] = [], hasIds = true) {
    const write = (...own: string[]) => {
      const manifest = { member: 'h1', cluster: 'shop', createdMs, missing: [], directory: null, deleted };
      return writeBackup(systemEnvironment, path, manifest, async (writer) => {
        for (const group of [SHARED_GROUP, ...own]) {
          const history = hasIds ? historyOf(group) : null;
          await writer.beginItem({ group, term: 1, index: 1, voters: ['h1'], machine: '', history });
        }
      });
    };
    const results = [];
    for (const group of groups) {
      await write(group);
      results.push((await write()).kept);
    }
    return results;
  }

  it('one with the last copy of a lost group stays, and is named', async () => {
    const path = newPath();

    const results = await lose(path, 'abcde');

    expect(filesBeside(path)).toEqual([path, ...results.map((kept) => kept?.file)]);
    expect(keptLines(results.at(-1) ?? null)[1]).toMatch(/^RETAINED: .*kept-1-.* the group "a"/);
  });

  it('one with a deleted group is deleted, and what only it had is named', async () => {
    const path = newPath();

    const results = await lose(path, 'abcdefghijkl', [...'abcdefghijkl']);

    const files = results.map((kept) => kept?.file);
    expect(filesBeside(path)).toEqual([path, ...files.slice(-3)]);
    expect(results.at(-1)?.deleted).toEqual([{ file: files.at(-4), only: ['the group "i"'] }]);
    expect(keptLines(results.at(-1) ?? null)[1]).toMatch(/^DELETED: .* last copy of the group "i"/);
  });

  it('one whose data is in later files is deleted', async () => {
    const [, second, , , fifth] = await lose(newPath(), 'abcbd');

    expect(fifth?.deleted).toEqual([{ file: second?.file, only: [] }]);
  });

  it('one without history ids stays, because the later files may be of another cluster', async () => {
    const path = newPath();

    await lose(path, 'aaaaa', [], false);

    expect(filesBeside(path)).toHaveLength(6);
  });

  it('one that was renamed or is damaged stays', async () => {
    const path = newPath();
    const [renamed, damaged] = (await lose(path, 'ab')).map((kept) => `${kept?.file}`) as [string, string];
    renameSync(renamed, `${path}.kept-1`);
    writeFileSync(damaged, readFileSync(damaged).subarray(0, -1));

    const results = await lose(path, 'cdef', [...'abcdef']);

    expect(filesBeside(path)).toHaveLength(6);
    expect(filesBeside(path)).toEqual(expect.arrayContaining([`${path}.kept-1`, damaged]));
    expect(keptLines(results.at(-1) ?? null).at(-1)).toMatch(/^RETAINED: .*kept-2-.* damaged/);
  });
});

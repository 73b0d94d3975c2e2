/** A backup replaces only its own past, and a restore takes only files that belong together. */

import { copyFileSync, lstatSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { openMap } from '../../../runtime/calls/maps/shared-map.ts';
import type { RaftHost } from '../../../runtime/groups/raft-host.ts';
import { backUp } from '../../../runtime/node/backup/back-up.ts';
import { backUpTable } from '../../../runtime/node/backup/back-up-table.ts';
import { writeBackup } from '../../../runtime/node/backup/backup-file.ts';
import { restoreBackup } from '../../../runtime/node/backup/restore-backup.ts';
import { restoreTable } from '../../../runtime/node/backup/restore-table.ts';
import { saveTables } from '../../../runtime/node/backup/save-tables.ts';
import { systemEnvironment } from '../../../runtime/node/system/system-environment.ts';
import type { ByteString } from '../../../runtime/store/byte-string.ts';
import { dropTable } from '../../../runtime/tables/drop-table.ts';
import { openTable } from '../../../runtime/tables/table.ts';
import { whenPossible } from '../../runtime/groups/opened-hosts.ts';
import { skipIdleTime } from '../../runtime/node/system/quick-environment.ts';
import { newDirectory } from '../../setup/new-directory.ts';
import { LibraryCluster, newFile } from './library-cluster.ts';

skipIdleTime();

const ordersOf = (host: RaftHost) =>
  whenPossible(() => openTable<string>(host, 'orders', { splitBy: 'range' }));

/** One kind of data, on a cluster of one. `write` changes only that data. */
async function open(kind: 'node' | 'host' | 'table' | 'group', files: readonly string[] = []) {
  const cluster = await (files.length === 0
    ? LibraryCluster.prepare('a')
    : LibraryCluster.restored(files, 'a'));
  const onlyGroups = { machines: undefined, clients: undefined } as never;
  const host = kind === 'node' ? null : await cluster.host('a', kind === 'group' ? onlyGroups : {});
  const member = host ?? (await cluster.node('a'));
  const table = host !== null && kind !== 'group' ? await ordersOf(host) : null;
  const data = table ?? openMap<string>((await host?.openGroup('own')) ?? member, 'orders');
  const write = (value: string) => whenPossible(() => data.set('day', value));
  await whenPossible(() => data.get('day'));
  const save = (file: string) =>
    table !== null && kind === 'table' ? backUpTable(table, file) : backUp(member, file);
  return { cluster, member, data, write, save };
}

async function backedUp(kind: Parameters<typeof open>[0]) {
  const [old, file] = [await open(kind), newFile()];
  await old.write('monday');
  await old.save(file);
  return { old, file };
}

async function expectToStay(file: string, save: () => Promise<unknown>, reason: RegExp): Promise<void> {
  const before = readFileSync(file);
  await expect(save()).rejects.toMatchObject({
    name: 'BackupFileError',
    message: expect.stringMatching(reason),
  });
  expect(readFileSync(file).equals(before)).toBe(true);
}

/** Moves the wall clock forward for the rest of the test. */
function skipTime(ms: number): void {
  const { now } = Date;
  const clock = vi.spyOn(Date, 'now').mockImplementation(() => now() + ms);
  onTestFinished(() => clock.mockRestore());
}

describe.each(['node', 'host', 'table', 'group'] as const)('the backup of a %s', (kind) => {
  it('replaces an earlier one, also after two restores', async () => {
    const { old, file } = await backedUp(kind);
    await old.write('tuesday');
    await old.save(file);
    const between = newFile();
    await (await open(kind, [file])).save(between);

    await (await open(kind, [between])).save(file);

    expect(await (await open(kind, [file])).data.get('day')).toBe('tuesday');
  });

  it('does not replace that of another cluster, whose log is shorter', async () => {
    const { file } = await backedUp(kind);
    const empty = await open(kind);
    for (let count = 0; count < 20; count += 1) await empty.write('nothing');

    await expectToStay(
      file,
      () => empty.save(file),
      /it is from the history .*, and this cluster has the history/,
    );
  });

  it('does not replace one that is later than the one from which it was restored', async () => {
    const { old, file: monday } = await backedUp(kind);
    const tuesday = newFile();
    await old.write('tuesday');
    await old.save(tuesday);

    const restored = await open(kind, [monday]);

    await expectToStay(tuesday, () => restored.save(tuesday), /from a later point/);
  });
});

describe('a backup', () => {
  it('of a table goes on after restoreTable into a new cluster', async () => {
    const { file } = await backedUp('table');
    const host = await (await LibraryCluster.prepare('a')).host('a');
    await whenPossible(() => restoreTable(host, 'orders', [file]));

    expect(await backUpTable(await ordersOf(host), file)).toEqual({ keys: 1, warnings: [] });
  });

  it('of a table that was left out of a restore is not replaced by the empty one', async () => {
    const { old, file } = await backedUp('table');
    const [host, other] = [old.member as RaftHost, newFile()];
    await backUpTable(await openTable(host, 'other', { splitBy: 'range' }), other);

    const restored = await open('table', [other]);

    await expectToStay(file, () => restored.save(file), /it is from the history/);
  });

  it('of a restored table replaces the file of an earlier release, but no other such file', async () => {
    const [monday, tuesday] = [newFile(), newFile()];
    const header = {
      name: 'orders',
      splitBy: 'range',
      keepTogether: null,
      partBytes: 4096,
      copies: 1,
    } as const;
    for (const [epoch, file] of [monday, tuesday].entries())
      await writeBackup(systemEnvironment, file, header, (writer) =>
        writer.endSection({ start: '' as ByteString, end: null, epoch, shard: 0, term: 0, index: 0 }),
      );

    const restored = await open('table', [monday]);

    await expectToStay(tuesday, () => restored.save(tuesday), /from a later point/);
    await restored.save(monday);
  });

  it('of a dropped table is replaced only once that has been restored', async () => {
    const { old, file } = await backedUp('table');
    const host = old.member as RaftHost;
    await dropTable(host, 'orders');
    const empty = await ordersOf(host);

    await expectToStay(file, () => backUpTable(empty, file), /dropped since/);
    await dropTable(host, 'orders');
    await restoreTable(host, 'orders', [file]);

    expect(await backUpTable(await ordersOf(host), file)).toEqual({ keys: 1, warnings: [] });
  });

  it('goes on after forceNewCluster', async () => {
    const { old, file } = await backedUp('node');
    await old.member.close();
    const forced = await old.cluster.node('a', { forceNewCluster: true });

    await whenPossible(() => backUp(forced, file));

    expect(readFileSync(file, 'latin1')).toContain('"origin":"forced"');
  });

  it('replaces an empty file, but no other kind of file', async () => {
    const { old, file: whole } = await backedUp('host');
    const [empty, text] = [newFile(), newFile()];
    writeFileSync(empty, '');
    writeFileSync(text, 'The passwords of all servers');
    const table = await ordersOf(old.member as RaftHost);

    await old.save(empty);
    await expectToStay(text, () => old.save(text), /no backup/);
    await expectToStay(whole, () => backUpTable(table, whole), /it has a whole cluster/);
  });

  it.each([true, false])('follows symbolic links (the target exists: %s)', async (exists) => {
    const { old, file } = await backedUp('node');
    const target = newFile();
    if (exists) copyFileSync(file, target);
    const [link, second] = [join(dirname(target), 'link'), newFile()];
    symlinkSync('shop.backup', link);
    symlinkSync(link, second);
    await old.write('tuesday');

    await old.save(second);

    expect([link, second].map((path) => lstatSync(path).isSymbolicLink())).toEqual([true, true]);
    expect(await (await open('node', [target])).data.get('day')).toBe('tuesday');
  });
});

describe('a restore from several files', () => {
  it.each(['host', 'table'] as const)('refuses two nights of a %s, or else takes the newer', async (kind) => {
    const { old, file: monday } = await backedUp(kind);
    const [tuesday, cluster] = [newFile(), await LibraryCluster.prepare('a')];
    await old.write('tuesday');
    await old.save(tuesday);

    await expect(restoreBackup([monday, tuesday], newDirectory())).rejects.toThrow(/at different times/);
    await restoreBackup([monday, tuesday], cluster.dataDirOf('a'), { allowMissing: true });

    expect(await (await ordersOf(await cluster.host('a'))).get('day')).toBe('tuesday');
  });

  it('refuses files that were taken hours apart', async () => {
    const { old, file: monday } = await backedUp('host');
    const tuesday = newFile();
    skipTime(86_400_000);
    await backUpTable(await ordersOf(old.member as RaftHost), tuesday);

    await expect(restoreBackup([monday, tuesday], newDirectory())).rejects.toThrow(/at different times/);
  });

  it.each(['host', 'table', 'group'] as const)('refuses two histories of a %s', async (kind) => {
    const files = [(await backedUp(kind)).file, (await backedUp(kind)).file];

    await expect(restoreBackup(files, newDirectory(), { allowMissing: true })).rejects.toThrow(
      /is from the history/,
    );
  });

  it('refuses the saved files of a cluster without an id beside those of a restored one', async () => {
    const { file } = await backedUp('host');
    const [restored, saved] = [newFile(), newFile()];
    await (await open('host', [file])).save(restored);
    const directory = { history: null, term: 0, index: 9, atMs: 0 };
    const manifest = {
      member: 'b',
      cluster: 'shop/hosts',
      createdMs: 0,
      missing: [],
      directory,
      isSaved: true,
    };
    await writeBackup(systemEnvironment, saved, manifest, async () => {});

    await expect(restoreBackup([restored, saved], newDirectory())).rejects.toThrow(/a history without an id/);
  });

  it.each(['saved files', 'backup'])('takes a table from the %s, whichever is newer', async (newer) => {
    const { old, file } = await backedUp('host');
    const where = { dataDir: old.cluster.dataDirOf('a'), outputDir: newDirectory(), onProgress() {} };
    if (newer === 'saved files') await old.write('tuesday');
    await old.member.close();
    const { tables, groups } = await saveTables(where);
    const host = await old.cluster.host('a');
    await (await ordersOf(host)).set('day', 'tuesday');
    if (newer === 'backup') await backUp(host, file);

    const restored = await open('host', [file, ...tables.map((table) => table.file), groups?.file ?? '']);

    expect(await restored.data.get('day')).toBe('tuesday');
  });
});

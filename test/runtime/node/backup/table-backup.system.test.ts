/** Backups of running tables, restores, and recovery from the directories of stopped hosts. */

import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { OutcomeUnknownError } from '../../../../runtime/base/errors.ts';
import { SharedStore, StoreRefusal } from '../../../../runtime/calls/shared-store.ts';
import { DIRECTORY } from '../../../../runtime/groups/raft-host.ts';
import { backUpTable } from '../../../../runtime/node/backup/back-up-table.ts';
import { restoreTable } from '../../../../runtime/node/backup/restore-table.ts';
import { saveTables } from '../../../../runtime/node/backup/save-tables.ts';
import { createTable } from '../../../../runtime/tables/create-table.ts';
import { dropTable } from '../../../../runtime/tables/drop-table.ts';
import { HostTables } from '../../../../runtime/tables/host-tables.ts';
import { ClusterView } from '../../../../runtime/tables/planner/cluster-view.ts';
import { changeIf, putState } from '../../../../runtime/tables/shard-state.ts';
import { openTable, type Table } from '../../../../runtime/tables/table.ts';
import { addMigration, planMove, type TableRecord } from '../../../../runtime/tables/table-record.ts';
import { tablesStatus } from '../../../../runtime/tables/tables-status.ts';
import { newDirectory } from '../../../setup/new-directory.ts';
import { OpenedHosts, whenPossible } from '../../groups/opened-hosts.ts';
import { skipIdleTime } from '../system/quick-environment.ts';

skipIdleTime();

const sharedHosts = OpenedHosts.forFile();
const byRange = { splitBy: 'range', keepTogether: '/' } as const;

async function contentOf<Value>(table: Table<Value>): Promise<Record<string, Value>> {
  const content: Record<string, Value> = {};
  for await (const { key, value } of table.entries()) content[key] = value;
  return content;
}

/** Writes 100 keys below each prefix. */
async function fill(table: Table<unknown>, prefixes: readonly string[], value: unknown = 1): Promise<void> {
  const changes = (prefix: string) =>
    Array.from({ length: 100 }, (_, at) => ({ key: `${prefix}/${at}`, value }));
  await Promise.all(prefixes.map((prefix) => table.changeAll(changes(prefix))));
}

async function backupOf(table: Table<unknown>): Promise<string> {
  const file = join(newDirectory(), 'backup');
  await backUpTable(table, file);
  return file;
}

describe('a backup', () => {
  it.each(['range', 'hash'] as const)('restores a dropped table by %s with its options', async (splitBy) => {
    const hosts = sharedHosts();
    const options = { splitBy, keepTogether: '/', copies: 2, partBytes: 2 ** 20 };
    const [table] = await hosts.table(splitBy, options);
    await fill(table, [...'abcdefgä'], { text: 'ü\0' });
    await table.split('g/');
    const [before, file] = [await contentOf(table), await backupOf(table)];
    await expect(restoreTable(hosts.host('h2'), splitBy, [file])).rejects.toThrow('it exists');
    await dropTable(hosts.host('h1'), splitBy);
    const onProgress = vi.fn();

    const result = await restoreTable(hosts.host('h2'), splitBy, [file], { onProgress });

    const { tables } = await tablesStatus(hosts.host('h3'));
    expect(tables.find(({ name }) => name === splitBy)).toMatchObject({ copies: 2, partBytes: 2 ** 20 });
    expect(await contentOf(await openTable(hosts.host('h3'), splitBy, options))).toEqual(before);
    expect(result).toEqual({ keys: 800, missing: [] });
    const [{ phase, bytes, totalBytes }] = onProgress.mock.lastCall as [Record<string, unknown>];
    expect([phase, bytes]).toEqual(['writing', totalBytes]);
  });

  it('reads a shard again from its start if its revision is lost', async () => {
    const hosts = sharedHosts();
    const [table] = await hosts.table('lost revision', byRange);
    await fill(table, [...'abcdef']);
    const { readPage } = SharedStore.prototype;
    const spy = vi.spyOn(SharedStore.prototype, 'readPage');
    onTestFinished(() => spy.mockRestore());
    spy.mockImplementationOnce(readPage).mockImplementationOnce(async () => {
      await fill(table, [...'abcdef'], 2);
      throw new StoreRefusal('compacted');
    });

    const result = await restoreTable(hosts.host('h1'), 'reread', [await backupOf(table)]);

    const values = Object.values(await contentOf(await openTable(hosts.host('h1'), 'reread', byRange)));
    expect([result.keys, new Set(values)]).toEqual([600, new Set([2])]);
  });

  it('restores the largest value into a shard with long bounds', async () => {
    const hosts = sharedHosts();
    const [table] = await hosts.table<string>('largest', { splitBy: 'range', copies: 1 });
    const value = 'x'.repeat(4 * 2 ** 20 - 500);
    await table.set('a', value);
    await table.split('b'.repeat(1000));

    await restoreTable(hosts.host('h1'), 'largest again', [await backupOf(table)]);

    const restored = await openTable<string>(hosts.host('h1'), 'largest again', { splitBy: 'range' });
    expect((await restored.get('a'))?.length).toBe(value.length);
  });
});

describe('a restore that does not finish', () => {
  const names = async () => (await tablesStatus(sharedHosts().host('h1'))).tables.map(({ name }) => name);

  it('leaves no table if a file is damaged, or if it is aborted', async () => {
    const hosts = sharedHosts();
    const [table] = await hosts.table('source', byRange);
    await fill(table, [...'abcdef']);
    const file = await backupOf(table);
    const abort = new AbortController();
    const onProgress = ({ phase }: { phase: string }) =>
      phase === 'writing' && abort.abort(new Error('enough'));

    const aborted = restoreTable(hosts.host('h1'), 'unfinished', [file], {
      signal: abort.signal,
      onProgress,
    });
    await expect(aborted).rejects.toThrow('enough');
    await expect(restoreTable(hosts.host('h1'), 'unfinished', [file, file])).rejects.toThrow('same table');
    writeFileSync(file, readFileSync(file).subarray(0, -1));
    await expect(restoreTable(hosts.host('h1'), 'unfinished', [file])).rejects.toThrow('is damaged');

    expect(await names()).not.toContain('unfinished');
  });

  it.each([
    ['a wrong path', 'new'],
    ['a wrong path', 'dropped'],
    ['an abort', 'new'],
    ['an abort', 'dropped'],
  ])('after %s, keeps a %s name from being opened until dropTable', async (fault, state) => {
    const [hosts, name] = [sharedHosts(), `${fault} ${state}`];
    const [source] = await hosts.table(state === 'new' ? `source of ${name}` : name, byRange);
    await fill(source, [...'abcdef']);
    const file = await backupOf(source);
    await dropTable(hosts.host('h1'), name);
    const abort = new AbortController();
    const onProgress = ({ phase }: { phase: string }) => phase === 'checking' || abort.abort();

    const restore = restoreTable(hosts.host('h1'), name, [fault === 'an abort' ? file : `${file}.typo`], {
      signal: abort.signal,
      onProgress,
    });

    await expect(restore).rejects.toThrow();
    await expect(openTable(hosts.host('h2'), name, byRange)).rejects.toThrow('call dropTable');
    expect((await tablesStatus(hosts.host('h2'))).problems.join()).toContain(`"${name}" cannot be opened`);
    await dropTable(hosts.host('h3'), name);
    expect(await contentOf(await openTable(hosts.host('h2'), name, byRange))).toEqual({});
  });

  it('keeps an openTable that has begun earlier from creating the table', async () => {
    const host = await OpenedHosts.alone();
    const { directory } = await HostTables.of(host);
    vi.spyOn(directory, 'newShardIds').mockImplementationOnce(async (count) => {
      await expect(restoreTable(host, 'raced', [join(newDirectory(), 'typo')])).rejects.toThrow('ENOENT');
      return await directory.newShardIds(count);
    });

    await expect(openTable(host, 'raced', byRange)).rejects.toThrow('call dropTable');
  });

  it('rejects although its shards have lost their quorum, and so does the next one', async () => {
    const host = await OpenedHosts.alone();
    const table = await openTable(host, 'source', byRange);
    await fill(table, [...'abcdef']);
    const file = await backupOf(table);
    const hasQuorum = vi.spyOn(ClusterView.prototype, 'hasQuorum');
    onTestFinished(() => hasQuorum.mockRestore());
    const abort = new AbortController();
    const onProgress = ({ phase }: { phase: string }) => {
      if (phase !== 'writing') return;
      hasQuorum.mockReturnValue(false);
      abort.abort(new Error('enough'));
    };

    const aborted = restoreTable(host, 'stuck', [file], { signal: abort.signal, onProgress });
    await expect(aborted).rejects.toThrow('enough');
    await expect(restoreTable(host, 'stuck', [file])).rejects.toThrow('has no quorum');

    hasQuorum.mockRestore();
    expect(await restoreTable(host, 'stuck', [file])).toEqual({ keys: 600, missing: [] });
  });

  it('cannot be opened after a crash, and is replaced by the next restore', async () => {
    const hosts = sharedHosts();
    const [table] = await hosts.table('other source', byRange);
    await table.set('a', 1);
    const layout = { restoring: 'crashed', starts: [''] as never };
    await createTable(await HostTables.of(hosts.host('h1')), 'crashed', byRange, layout);
    await expect(openTable(hosts.host('h2'), 'crashed', byRange)).rejects.toThrow('interrupted');

    await restoreTable(hosts.host('h2'), 'crashed', [await backupOf(table)]);

    expect(await contentOf(await openTable(hosts.host('h3'), 'crashed', byRange))).toEqual({ a: 1 });
  });
});

describe('a restore with replace', () => {
  it('leaves the table as it is if a file is damaged', async () => {
    const [table] = await sharedHosts().table('spared', byRange);
    await table.set('a', 1);
    const file = await backupOf(table);
    writeFileSync(file, readFileSync(file).subarray(0, -1));

    await expect(restoreTable(table.host, 'spared', [file], { replace: true })).rejects.toThrow('is damaged');

    expect(await contentOf(await openTable(table.host, 'spared', byRange))).toEqual({ a: 1 });
  });

  it('lets no program create the table after any change of its record', async () => {
    const host = await OpenedHosts.alone();
    const open = () => openTable(host, 'replaced', byRange);
    await (await open()).set('a', 1);
    const file = await backupOf(await open());
    await (await open()).set('a', 2);
    await expect(restoreTable(host, 'replaced', [file])).rejects.toThrow('replace: true');
    const tables = await HostTables.of(host);
    const seen = new Set<unknown>();
    vi.spyOn(tables, 'change').mockImplementation(async (name, next) => {
      const record = await tables.directory.change(name, next);
      seen.add(
        await open().then(
          (table) => table.get('a'),
          ({ name }: Error) => name,
        ),
      );
      return record;
    });

    await restoreTable(host, 'replaced', [file], { replace: true });

    expect([...seen].filter((value) => value !== 2)).toEqual(['InvalidOptionsError', 1]);
  });
});

describe('a restore whose last write has an unknown outcome', () => {
  const lost = new OutcomeUnknownError('The leader has changed.');

  /** Fails the write that publishes the table. With `staysDown`, the cleanup after it fails too. */
  async function failingRestore({ isApplied = false, staysDown = false }) {
    const host = await OpenedHosts.alone();
    const source = await openTable(host, 'source', byRange);
    await source.set('a', 1);
    const file = await backupOf(source);
    const tables = await HostTables.of(host);
    const change = tables.change.bind(tables);
    const spy = vi.spyOn(tables, 'change').mockImplementation(async (name, next) => {
      const record = tables.record(name);
      if (record?.restoring === undefined || next(record)?.restoring !== undefined) return change(name, next);
      if (isApplied) await change(name, next);
      spy.mockImplementation(staysDown ? () => Promise.reject(lost) : change);
      throw lost;
    });
    const restore = () => restoreTable(host, 'copy', [file]);
    const content = async () => contentOf(await openTable(host, 'copy', byRange));
    return { restore, content, heal: () => spy.mockRestore() };
  }

  it('resolves if the write took effect', async () => {
    const { restore, content } = await failingRestore({ isApplied: true });

    expect(await restore()).toEqual({ keys: 1, missing: [] });

    expect(await content()).toEqual({ a: 1 });
  });

  it('drops the table if it did not', async () => {
    const { restore, content } = await failingRestore({ isApplied: false });

    await expect(restore()).rejects.toBe(lost);

    await expect(content()).rejects.toThrow('call dropTable');
  });

  it.each([true, false])('says so if it cannot find out (applied: %s)', async (isApplied) => {
    const { restore, content, heal } = await failingRestore({ isApplied, staysDown: true });

    await expect(restore()).rejects.toThrow('may be complete');
    heal();

    if (isApplied) await expect(restore()).rejects.toThrow('it exists');
    else await restore();
    expect(await content()).toEqual({ a: 1 });
  });
});

describe('the tables of stopped hosts', () => {
  async function saved(hosts: OpenedHosts, name: 'h1' | 'h2' | 'h3'): Promise<string> {
    const options = {
      dataDir: hosts.dataDirOf(name),
      outputDir: newDirectory(),
      onProgress: () => undefined,
    };
    const [table] = (await saveTables(options)).tables;
    return table?.file as string;
  }

  it('are restored from the newest replica of each key range, and gaps are reported', async () => {
    const hosts = await OpenedHosts.open();
    const [, table] = await hosts.table('shop', byRange);
    await fill(table, [...'abc'], 'stale');
    await hosts.stop('h1');
    await table.split('b');
    await table.split('c');
    await table.move('c', ['h3']);
    await fill(table, [...'abc'], 'x'.repeat(4000));
    await table.delete('b/0');
    const before = await contentOf(table);
    await expect(saved(hosts, 'h2')).rejects.toMatchObject({ name: 'StorageLockedError' });
    await hosts.close();
    const listing = () => readdirSync(hosts.dataDirOf('h2'), { recursive: true });
    const untouched = listing();
    const [one, two, three] = [await saved(hosts, 'h1'), await saved(hosts, 'h2'), await saved(hosts, 'h3')];
    const host = sharedHosts().host('h1');

    await restoreTable(host, 'recovered', [one, three, two]);
    await expect(restoreTable(host, 'partial', [two])).rejects.toThrow('from "c" to the end');
    const partial = await restoreTable(host, 'partial', [two], { allowMissing: true });

    expect(await contentOf(await openTable(host, 'recovered', byRange))).toEqual(before);
    expect(partial).toEqual({ keys: 199, missing: [{ from: 'c', to: null }] });
    expect(listing()).toEqual(untouched);
  });

  it('are saved from a host whose directory is damaged, and assigned by the files of another', async () => {
    const hosts = await OpenedHosts.open();
    const [[shop], [other]] = [await hosts.table('shop', byRange), await hosts.table('toys', byRange)];
    await whenPossible(() => shop.split('b'));
    for (const table of [shop, other]) await whenPossible(() => table.move('b', ['h1']));
    await Promise.all([fill(shop, [...'ab']), fill(other, [...'bc'], 'other')]);
    const [before, directory] = [await contentOf(shop), hosts.host('h1').openNodes.get(DIRECTORY)];
    directory?.trigger({ type: 'CompactionRequested' });
    await expect.poll(() => directory?.status().snapshotIndex).toBeGreaterThan(0);
    await hosts.close();
    const snapshots = join(hosts.dataDirOf('h1'), 'group-1');
    for (const name of readdirSync(snapshots))
      if (name.endsWith('.snapshot')) writeFileSync(join(snapshots, name), 'damaged');
    const [one, two, host] = [await saved(hosts, 'h1'), await saved(hosts, 'h2'), sharedHosts().host('h1')];

    await expect(restoreTable(host, 'assigned', [one])).rejects.toThrow('had lost the directory');
    await restoreTable(host, 'assigned', [one, two, await saved(hosts, 'h3')]);

    expect(await contentOf(await openTable(host, 'assigned', byRange))).toEqual(before);
  });

  it('include a key range that was sealed, and that no target has taken over', async () => {
    const hosts = await OpenedHosts.stopped();
    const host = await hosts.start('h1', hosts.peersOf('h1'));
    await (await openTable(host, 'shop', byRange)).set('a', 1);
    const tables = await HostTables.of(host);
    const record = tables.record('shop') as TableRecord;
    const plan = planMove(record, '' as never, { id: 99, members: ['gone'] });
    await changeIf(
      (await tables.shard(plan?.from ?? 0)).store,
      [],
      [putState({ places: null, handover: 1 })],
    );
    await tables.change('shop', (known) => (known && plan !== null ? addMigration(known, plan) : known));
    await hosts.close();

    await restoreTable(sharedHosts().host('h1'), 'sealed', [await saved(hosts, 'h1')]);

    expect(await contentOf(await openTable(sharedHosts().host('h1'), 'sealed', byRange))).toEqual({ a: 1 });
  });
});

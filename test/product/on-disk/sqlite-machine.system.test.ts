/** The SQLite machine of docs/library/sqlite keeps the contract of docs/library/on-disk.md. */

import { cpSync, readFileSync, rmSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import type { Sql } from '../../../tools/bench/sqlite-example.ts';
import { newDirectory } from '../../setup/new-directory.ts';
import { DatabaseSync, first, open, run, sqliteMachine } from './opened-machine.ts';

async function savedWith(name: string) {
  const opened = await open();
  opened.apply('openAccount', name, 1);
  await opened.machine.save(2 ** 48);
  return opened;
}

it('unsaved commands change no saved byte, and are gone after a close', async () => {
  const { machine, directory, apply, saved } = await savedWith('Ann');
  const before = saved();

  apply('openAccount', 'larger than the cache'.repeat(200_000), 1);
  const after = saved();
  await machine.close();

  expect(after.equals(before)).toBe(true);
  const { id, query } = await open(directory);
  expect(id).toBe(2 ** 48);
  expect(query()).toEqual([{ name: 'Ann' }]);
});

it('a start completes a save that was interrupted after its commit', async () => {
  const { machine, directory, apply } = await savedWith('Ann');
  const crashed = newDirectory();
  apply('openAccount', 'Barbara', 1);
  const saving = machine.save(7);
  cpSync(directory, crashed, { recursive: true });
  await saving;
  expect(readFileSync(join(crashed, 'state.sqlite')).includes('Barbara')).toBe(false);

  const { id, saved } = await open(crashed);

  expect(id).toBe(7);
  expect(saved().includes('Barbara')).toBe(true);
});

it.each(['state.sqlite', 'state.sqlite-wal'])('a save fails if %s has been deleted', async (name) => {
  const { machine, directory, apply } = await savedWith('Ann');
  apply('openAccount', 'Bob', 1);

  rmSync(join(directory, name));

  await expect(machine.save(7)).rejects.toThrow(/lacks the save|I\/O error/);
});

it('a version without a definition is refused by its number', async () => {
  const { machine } = await open();

  expect(() => machine.onVersion?.(2)).toThrow('Version 2 has no definition');
});

it('queries run throughout a save', async () => {
  const { machine, apply, query } = await open();
  apply('openAccount', 'Ann', 1);

  const saving = Promise.resolve(machine.save(1)).then(() => true);

  do expect(query()).toEqual([{ name: 'Ann' }]);
  while (!(await Promise.race([saving, new Promise(setImmediate)])));
});

it('a database with data but no save id is refused, and is not changed', async () => {
  const directory = newDirectory();
  const path = join(directory, 'state.sqlite');
  const foreign = new DatabaseSync(path);
  foreign.exec('CREATE TABLE other AS SELECT 1');
  foreign.close();
  const before = readFileSync(path);

  await expect(open(directory)).rejects.toThrow('no save id');

  expect(readFileSync(path).equals(before)).toBe(true);
});

it.each<[string, (bytes: Buffer) => Buffer]>([
  ['is empty', (bytes) => bytes.subarray(0, 0)],
  ['has one byte', () => Buffer.alloc(1)],
  ['lacks its last byte', (bytes) => bytes.subarray(0, -1)],
  ['has a damaged page', (bytes) => bytes.fill(255, bytes.length - 4096)],
])('a received file that %s is refused', async (_, damage) => {
  const { machine, query } = await savedWith('Ann');
  const sink = machine.restore();

  sink.write(damage((await savedWith('Bob')).saved()));

  await expect(sink.verify?.()).rejects.toThrow(/incomplete|damaged|malformed/);
  expect(query()).toEqual([{ name: 'Ann' }]);
});

it.each([
  [['toString']],
  [['openAccount']],
  [['openAccount', 'Ann', 1]],
  [['transfer', 'Ann', 'nobody', 1, '']],
])('the invalid command %j has an error as its result', async (request) => {
  const { apply } = await savedWith('Ann');

  expect(apply(...request)).toEqual({ error: expect.any(String) });
});

it.each(['run', 'attempt'])(
  'a full database stops the server, also if the command catches: %s',
  async (name) => {
    const { apply, connection } = await open();
    connection.exec('PRAGMA max_page_count = 10');

    // With several rows, SQLite undoes only the statement, and the transaction goes on.
    const text = "INSERT INTO accounts VALUES ('Ann', 1), (hex(zeroblob(100000)), 1)";

    expect(() => apply(name, text)).toThrow('full');
    expect(connection.isTransaction).toBe(true);
  },
);

it('an async command is refused, because its error would undo nothing', () => {
  const commands = { pay: async (sql: Sql) => sql('DELETE FROM accounts') };

  expect(() => sqliteMachine({ ...first, commands })).toThrow('pay is async');
});

it.each(['COMMIT', ' end transaction', '-- done\nCOMMIT'])(
  '%j is refused, or a start would repeat commands',
  async (text) => {
    const { machine, directory, apply } = await savedWith('Ann');
    apply('openAccount', 'Bob', 1);

    expect(apply('run', text).error).toContain('may not use transactions');

    await machine.close();
    expect((await open(directory)).query()).toEqual([{ name: 'Ann' }]);
    await expect(open(undefined, [{ ...first, schema: text }])).rejects.toThrow('may not use transactions');
  },
);

it('a start refuses a file that was committed outside a save', async () => {
  const { machine, directory, apply, connection } = await savedWith('Ann');
  apply('openAccount', 'Bob', 1);
  connection.exec('COMMIT');
  await machine.close();

  await expect(open(directory)).rejects.toThrow('no save id');
});

it('a query cannot write', async () => {
  const { query } = await savedWith('Ann');

  expect(() => query('DELETE FROM accounts')).toThrow('readonly');
});

it('nothing is applied, read or saved once the transaction is lost', async () => {
  const { machine, apply, query, connection } = await savedWith('Ann');

  connection.exec('ROLLBACK');

  expect(() => apply('openAccount', 'Bob', 1)).toThrow('has ended');
  expect(() => query()).toThrow('has ended');
  await expect(machine.save(1)).rejects.toThrow('has ended');
});

it('a second definition takes effect with its version, and migrates once', async () => {
  const tag = (sql: Sql) => sql('UPDATE accounts SET tag = ?', 42);
  const second = { ...first, schema: 'ALTER TABLE accounts ADD tag TEXT', commands: { run, tag } };
  const { machine, directory, apply, query } = await open(undefined, [first, second]);
  apply('openAccount', 'Ann', 1);
  query('SELECT * FROM accounts');
  expect(apply('tag').error).toBe('Version 1 has no procedure tag.');

  machine.onVersion?.(2);
  apply('tag');

  expect(query('SELECT * FROM accounts')).toEqual([{ name: 'Ann', balance: 1, tag: '42' }]);
  await machine.save(1);
  await machine.close();
  const restarted = await open(directory, [first, second]);
  restarted.machine.onVersion?.(2);
  expect(restarted.apply('tag')).toEqual({ value: [] });
});

it('a start refuses an edited definition, and a truncated file', async () => {
  const { machine, directory } = await savedWith('Ann');
  const bytes = machine.size();
  await machine.close();

  await expect(open(directory, [{ ...first, commands: { run } }])).rejects.toThrow(/was edited/);
  truncateSync(join(directory, 'state.sqlite'), bytes - 5);
  await expect(open(directory)).rejects.toThrow(/is incomplete/);
});

it.each(['DELETE FROM transfers; DELETE FROM accounts', 'PRAGMA foreign_keys = OFF'])(
  'a statement that SQLite would partly ignore is refused: %s',
  async (text) => {
    expect((await open()).apply('run', text)).toHaveProperty('error');
  },
);

it.each(['add 1', '["openAccount", {}, 1]'])(
  '%s is not proposed, and in a log it stops the node',
  async (text) => {
    const { machine } = await open();

    expect(machine.proposalError?.(Buffer.from(text))).toBeInstanceOf(Error);
    expect(() => machine.apply(Buffer.from(text))).toThrow();
  },
);

it('a migration that has failed can be corrected, and none can switch foreign keys off', async () => {
  const withMigration = (schema: string) => [first, { ...first, schema }];
  const { machine, directory } = await open(undefined, withMigration('DROP TABLE transferz'));
  expect(() => machine.onVersion?.(2)).toThrow(/no such table/);
  await machine.close();

  await expect(open(undefined, withMigration('PRAGMA foreign_keys = OFF'))).rejects.toThrow(/switched off/);
  await expect(open(directory, withMigration('DROP TABLE transfers'))).resolves.toMatchObject({ id: 0 });
});

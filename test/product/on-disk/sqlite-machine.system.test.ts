/** The SQLite machine of docs/library/sqlite keeps the contract of docs/library/on-disk.md. */

import { cpSync, readFileSync, rmSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { newDirectory } from '../../setup/new-directory.ts';
import { DatabaseSync, example, open } from './opened-machine.ts';

const { migrate, migrations, sql } = example;

async function savedWith(name: string) {
  const opened = await open();
  opened.openAccount(name);
  await opened.machine.save(2 ** 48);
  return opened;
}

it('unsaved commands change no saved byte, and are gone after a close', async () => {
  const { machine, directory, saved, openAccount } = await savedWith('Ann');
  const before = saved();

  openAccount('larger than the cache'.repeat(200_000));
  const after = saved();
  await machine.close();

  expect(after.equals(before)).toBe(true);
  const { id, names } = await open(directory);
  expect(id).toBe(2 ** 48);
  expect(names()).toEqual(['Ann']);
});

it('a start completes a save that was interrupted after its commit', async () => {
  const { machine, directory, openAccount } = await savedWith('Ann');
  const crashed = newDirectory();
  openAccount('Barbara');
  const saving = machine.save(7);
  cpSync(directory, crashed, { recursive: true });
  await saving;
  expect(readFileSync(join(crashed, 'state.sqlite')).includes('Barbara')).toBe(false);

  const { id, saved } = await open(crashed);

  expect(id).toBe(7);
  expect(saved().includes('Barbara')).toBe(true);
});

it.each(['state.sqlite', 'state.sqlite-wal'])('a save fails if %s has been deleted', async (name) => {
  const { machine, directory, openAccount } = await savedWith('Ann');
  openAccount('Bob');

  rmSync(join(directory, name));

  await expect(machine.save(7)).rejects.toThrow(/lacks the save|I\/O error/);
});

it('queries run throughout a save', async () => {
  const { machine, openAccount, names } = await open();
  openAccount('Ann');

  const saving = Promise.resolve(machine.save(1)).then(() => true);

  do expect(names()).toEqual(['Ann']);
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
  const { machine, names } = await savedWith('Ann');
  const sink = machine.restore();

  sink.write(damage((await savedWith('Bob')).saved()));

  await expect(sink.verify?.()).rejects.toThrow(/incomplete|damaged|malformed/);
  expect(names()).toEqual(['Ann']);
});

it.each([
  ['SELECT missing', 'no such column'],
  ["INSERT INTO accounts VALUES ('Ann', 1)", 'UNIQUE'],
  [sql`SELECT 1 FROM accounts WHERE balance > 1`.orFail('Too poor'), 'Too poor'],
  [sql`DELETE FROM accounts`.orFail('Nobody'), 'orFail needs RETURNING'],
])('a statement that fails undoes its whole command: %#', async (statement, message) => {
  const { apply, names } = await savedWith('Ann');

  expect(apply("INSERT INTO accounts VALUES ('Bob', 1)", statement).error).toContain(message);

  expect(names()).toEqual(['Ann']);
});

it('a statement that has failed runs again as if it were new', async () => {
  const { apply } = await savedWith('Ann');
  const insert = (name: string) => sql`INSERT INTO accounts VALUES (${name}, 1) RETURNING name`;
  expect(apply(insert('Ann')).error).toContain('UNIQUE');

  expect(apply(insert('Bob'))).toEqual({ rows: [[{ name: 'Bob' }]] });
});

it('a full database stops the server', async () => {
  const { connection, apply } = await open();
  connection.exec('PRAGMA max_page_count = 10');

  // With several rows, SQLite undoes only the statement, and the transaction goes on.
  const text = "INSERT INTO accounts VALUES ('Ann', 1), (hex(zeroblob(100000)), 1)";

  expect(() => apply(text)).toThrow('full');
  expect(connection.isTransaction).toBe(true);
});

it.each(['COMMIT', ' end transaction', '-- done\nCOMMIT'])(
  '%j is refused, or a start would repeat commands',
  async (text) => {
    const { machine, directory, apply, openAccount } = await savedWith('Ann');
    openAccount('Bob');

    expect(apply(text).error).toContain('may not use transactions');

    await machine.close();
    expect((await open(directory)).names()).toEqual(['Ann']);
  },
);

it('a start refuses a file that was committed outside a save', async () => {
  const { machine, directory, connection, openAccount } = await savedWith('Ann');
  openAccount('Bob');
  connection.exec('COMMIT');
  await machine.close();

  await expect(open(directory)).rejects.toThrow('no save id');
});

it('a query cannot write', async () => {
  const { query } = await savedWith('Ann');

  expect(() => query('DELETE FROM accounts')).toThrow('readonly');
});

it('nothing is applied, read or saved once the transaction is lost', async () => {
  const { machine, connection, openAccount, names } = await savedWith('Ann');

  connection.exec('ROLLBACK');

  expect(() => openAccount('Bob')).toThrow('has ended');
  expect(() => names()).toThrow('has ended');
  await expect(machine.save(1)).rejects.toThrow('has ended');
});

it('a migration runs once, also if two members ask for it, and after a restart', async () => {
  const { machine, directory, session } = await savedWith('Ann');
  const both = [...migrations, [sql`UPDATE accounts SET balance = balance + 1`]];

  await Promise.all([migrate(session, both), migrate(session, both)]);
  await machine.save(1);
  await machine.close();
  const restarted = await open(directory);
  await migrate(restarted.session, both);

  expect(restarted.query('SELECT balance FROM accounts')).toEqual([{ balance: 2 }]);
});

it('a migration that fails only with rows is undone, and can be corrected', async () => {
  const { session, query } = await savedWith('Ann');
  const ending = (last: ReturnType<typeof sql>) => [
    ...migrations,
    [sql`ALTER TABLE accounts ADD tag TEXT`, last],
  ];

  const failed = migrate(session, ending(sql`ALTER TABLE accounts ADD email TEXT NOT NULL`));

  await expect(failed).rejects.toMatchObject({ name: 'SqlError', message: expect.stringMatching(/NULL/) });
  expect(query('SELECT * FROM accounts')).toEqual([{ name: 'Ann', balance: 1 }]);
  await migrate(session, ending(sql`ALTER TABLE accounts ADD email TEXT`));
  expect(query('SELECT tag, email FROM accounts')).toEqual([{ tag: null, email: null }]);
});

const toCents = [sql`UPDATE accounts SET balance = balance * 100`];
const addTag = [sql`ALTER TABLE accounts ADD tag TEXT`];

it('a migration that is inserted before one that has run is refused, and nothing runs twice', async () => {
  const { session, query } = await savedWith('Ann');
  await migrate(session, [...migrations, toCents]);

  const inserted = migrate(session, [...migrations, addTag, toCents]);

  await expect(inserted).rejects.toThrow('Migration 2 differs');
  await migrate(session, [...migrations, toCents, addTag]);
  expect(query('SELECT balance, tag FROM accounts')).toEqual([{ balance: 100, tag: null }]);
});

it('two migrations that differ only in their values are refused before either runs', async () => {
  const { session, query } = await savedWith('Eve');
  const add = (name: string) => [sql`INSERT INTO accounts VALUES (${name}, 1)`];

  const twins = migrate(session, [...migrations, add('Ann'), add('Bob')]);

  await expect(twins).rejects.toThrow('Migration 3 has the SQL of an earlier one');
  expect(query('SELECT name FROM accounts')).toEqual([{ name: 'Eve' }]);
});

it('of two programs that append different migrations at once, one is refused', async () => {
  const { session } = await open();

  const results = await Promise.allSettled(
    [toCents, addTag].map((last) => migrate(session, [...migrations, last])),
  );

  expect(results.map(({ status }) => status).sort()).toEqual(['fulfilled', 'rejected']);
});

it('a rollback, other indentation and other values do not count as an edit of a migration', async () => {
  const { session, query } = await open();
  await migrate(session, [...migrations, [sql`INSERT INTO accounts VALUES ('Ann', ${1})`]]);

  await migrate(session, migrations);
  await migrate(session, [...migrations, [sql` INSERT INTO accounts\n  VALUES ('Ann', ${2})\n`]]);

  expect(query('SELECT balance FROM accounts')).toEqual([{ balance: 1 }]);
});

it.each(['DROP TABLE raft_migrations', 'DELETE FROM raft_migrations WHERE number = 2'])(
  'a migration that has run without a hash gets that of the next program: %s',
  async (forget) => {
    const { session, apply, query } = await savedWith('Ann');
    await migrate(session, [...migrations, addTag]);
    apply(forget);

    await migrate(session, [...migrations, toCents]);

    expect(query('SELECT balance FROM accounts')).toEqual([{ balance: 1 }]);
    await expect(migrate(session, [...migrations, addTag])).rejects.toThrow('Migration 2 differs');
  },
);

it('a start refuses a truncated file', async () => {
  const { machine, directory } = await savedWith('Ann');
  const bytes = machine.size();
  await machine.close();

  truncateSync(join(directory, 'state.sqlite'), bytes - 5);

  await expect(open(directory)).rejects.toThrow(/is incomplete/);
});

it.each(['DELETE FROM transfers; DELETE FROM accounts', 'PRAGMA foreign_keys = OFF'])(
  'a statement that SQLite would partly ignore is refused: %s',
  async (text) => {
    expect((await open()).apply(text)).toHaveProperty('error');
  },
);

it.each(['add 1', '["openAccount", "Ann", 1]', '[["SELECT ?", [{}]]]'])(
  '%s is not proposed, and in a log it stops the node',
  async (text) => {
    const { machine } = await open();

    expect(machine.proposalError?.(Buffer.from(text))).toBeInstanceOf(Error);
    expect(() => machine.apply(Buffer.from(text))).toThrow();
  },
);

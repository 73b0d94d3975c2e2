/** What the machine of docs/library/sqlite refuses, with which advice, and what it leaves as it was. */

import { spawnSync } from 'node:child_process';
import { hash } from 'node:crypto';
import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import type { Definition, Sql } from '../../../tools/bench/sqlite-example.ts';
import { newDirectory } from '../../setup/new-directory.ts';
import { DatabaseSync, decode, encode, example, first, open, run } from './opened-machine.ts';

const withSchema = (schema: string): Definition => ({ ...first, schema });

it.each([
  ['SELECT random()', 'also instead of a default or trigger'],
  ["SELECT date('NOW')", 'would read the clock or the time zone. Use a constant'],
  ['SELECT last_insert_rowid()', 'Use RETURNING'],
  ["SELECT 'a' MATCH 'b'", "FROM table('text')"],
  ['DROP TABLE Accounts', 'transfers refers to accounts'],
  ['CREATE VIRTUAL TABLE v USING fts5vocab(f, row)', 'the module fts5vocab'],
  ['CREATE VIRTUAL TABLE v USING fts4aux(f)', 'the module fts4aux'],
  ['PRAGMA foreign_keys = ON', 'foreign keys are always on'],
  ['CREATE TABLE temp.a (b)', 'a restart would lose'],
  ['SELECT * FROM raft_save', 'the word raft_save'],
  ['INSERT OR/**/rollback INTO accounts VALUES (1, 1)', 'Use ABORT'],
])('%s is refused with advice, also if the command catches it', async (text, advice) => {
  const { apply } = await open();

  expect(apply('attempt', text).error).toContain(advice);
});

it.each([
  'CREATE TABLE a (b REFERENCES a DEFERRABLE INITIALLY/**/deferred)',
  'CREATE TABLE a (b UNIQUE ON CONFLICT--\nROLLBACK)',
  'CREATE TABLE a AS SELECT random()',
  'PRAGMA synchronous = FULL',
])('the schema %j is refused at the start, also as a later migration', async (schema) => {
  const directory = newDirectory();

  await expect(open(undefined, [withSchema(schema)])).rejects.toThrow('Refused');
  await expect(open(directory, [first, withSchema(schema)])).rejects.toThrow('Refused');

  expect(readdirSync(directory).filter((name) => name.startsWith('version-'))).toEqual([]);
});

it.each([
  'fts5(name, content = accounts)',
  'fts5(name, c=f_content)',
  "fts5(name, tag UNINDEXED, content='', contentless_unindexed=1)",
  'FTS4(name, CONTENT="accounts")',
])('the full-text table %s is refused, because it lacks its own text', async (module) => {
  const { apply } = await open();
  if (module.includes('f_content')) apply('run', 'CREATE TABLE f_content (name)');

  expect(apply('attempt', `CREATE VIRTUAL TABLE f USING ${module}`).error).toContain('the content option');
  expect(apply('run', 'CREATE VIRTUAL TABLE g USING fts4(content)')).toEqual({ value: [] });
});

it.each([
  ['UPDATE accounts SET name = CURRENT_TIMESTAMP', /^Definition 2: Refused: current_timestamp/],
  ['ALTER TABLE accounts ADD COLUM tag TEXT DEFAULT;', /^Definition 2: .*syntax error/],
  ['VACUUM', /^Definition 2: cannot VACUUM/],
  ['DROP TABLE accounts; CREATE TABLE accounts (name PRIMARY KEY)', /^Definition 2: .*drop transfers, then/],
])('the migration %j fails the start, although no row shows its fault', async (schema, message) => {
  await expect(open(undefined, [first, withSchema(schema)])).rejects.toThrow(message);
});

it('a parent that is rebuilt in the advised order keeps its children', async () => {
  const tables = (suffix: string) => `
    CREATE TABLE parent${suffix} (id INTEGER PRIMARY KEY, up REFERENCES parent${suffix});
    CREATE TABLE child${suffix} (id REFERENCES parent${suffix} ON DELETE CASCADE);`;
  const rebuild = `${tables('_new')}
    INSERT INTO parent_new SELECT * FROM parent; INSERT INTO child_new SELECT * FROM child;
    DROP TABLE child; DROP TABLE parent;;
    ALTER TABLE parent_new RENAME TO parent; ALTER TABLE child_new RENAME TO child; -- Voilà.`;
  const { machine, apply, query } = await open(undefined, [tables(''), rebuild].map(withSchema));
  apply('run', 'INSERT INTO parent VALUES (1, 1)');
  apply('run', 'INSERT INTO child VALUES (1)');

  machine.onVersion?.(2);

  expect(query('SELECT * FROM child')).toEqual([{ id: 1 }]);
  expect(apply('run', 'DROP TABLE parent').error).toContain('child refers to parent');
});

it('a rehearsal accepts a migration beside old triggers and views that read the clock', async () => {
  const old = withSchema(`
    CREATE TABLE a (b, c DEFAULT CURRENT_TIME CHECK (c <= CURRENT_TIME));
    CREATE VIEW v AS SELECT random();
    CREATE TRIGGER t AFTER UPDATE ON a WHEN NEW.b BEGIN SELECT CURRENT_TIME; END`);
  const correction = withSchema('UPDATE a SET b = 0; ALTER TABLE a DROP c; DROP TRIGGER t; DROP VIEW v');

  await expect(open(undefined, [{ ...old, unchecked: true }, correction])).resolves.toMatchObject({ id: 0 });
});

it('a query sees unsaved rows, and may use random values, the clock and reports', async () => {
  const { apply, query } = await open();
  apply('openAccount', 'Ann', 1);

  const rows = query(`
    SELECT name, random() = random() AS same, length(randomblob(3)) AS bytes, typeof(julianday()) AS day,
      CURRENT_DATE > '2020' AS today, unixepoch('now', 'localtime') > 0 AS now, last_insert_rowid() AS id
    FROM accounts, pragma_page_count`);

  expect(rows).toEqual([{ name: 'Ann', same: 0, bytes: 3, day: 'real', today: 1, now: 1, id: 1 }]);
  expect(query('PRAGMA table_info(accounts)')).toHaveLength(2);
});

it.each([
  new Uint8Array(0),
  Uint8Array.of(0, 255),
  2n ** 63n - 1n,
  -(2n ** 53n),
  2 ** 53 - 1,
  0.5,
  '"$bytes',
])('%o is the same as an argument and as a result', async (value) => {
  const { apply, query } = await open();

  expect(apply('run', 'SELECT ? AS value', value).value).toEqual([{ value }]);
  expect(query('SELECT ? AS value', value)).toEqual([{ value }]);
});

it('an object that looks like encoded bytes stays an object', () => {
  const value = [{ $bytes: 'AA==' }, { $bigint: 1n, $entries: [] }, Buffer.of(1)];

  expect(decode(encode(value))).toEqual([value[0], value[1], Uint8Array.of(1)]);
});

it('a procedure cannot run a statement after it has returned', async () => {
  const leaked: Sql[] = [];
  const { apply } = await open(undefined, [{ ...first, commands: { leak: (sql) => leaked.push(sql) } }]);

  apply('leak');

  expect(() => leaked[0]?.('DELETE FROM accounts')).toThrow('has returned');
});

it('large statements keep their undo log on disk', async () => {
  const { query } = await open();

  expect(query('PRAGMA temp_store')).toEqual([{ temp_store: 0 }]);
});

it.each([
  "delete process.getBuiltinModule('node:sqlite').DatabaseSync.prototype.setAuthorizer",
  'process.getBuiltinModule = () => undefined',
])('a Node.js without the authorizer is told the version that it needs: %s', (downgrade) => {
  const program = `${downgrade}; import('./sqlite-machine.js')`;

  const { stderr } = spawnSync(process.execPath, ['-e', program], { cwd: example, encoding: 'utf8' });

  expect(stderr).toContain('Use Node.js 24.10 or later');
});

const unguarded = withSchema(`
  CREATE TABLE users (id INTEGER PRIMARY KEY, since TEXT DEFAULT CURRENT_TIMESTAMP);
  CREATE TABLE orders (amount INTEGER, user INTEGER REFERENCES users DEFERRABLE INITIALLY DEFERRED);
  CREATE TRIGGER positive BEFORE INSERT ON orders WHEN NEW.amount < 1
  BEGIN SELECT RAISE(ROLLBACK, 'no'); END`);

/** The files of the example of version 0.4.0. */
function unguardedDirectory({ isSaved }: { readonly isSaved: boolean }): string {
  const directory = newDirectory();
  const { schema, commands } = unguarded;
  writeFileSync(join(directory, `version-1-${hash('sha1', schema + Object.entries(commands).join())}`), '');
  const db = new DatabaseSync(join(directory, 'state.sqlite'));
  db.exec('PRAGMA journal_mode = WAL');
  if (isSaved) db.exec(`CREATE TABLE raft_save AS SELECT 7 AS id; ${schema}; PRAGMA user_version = 1`);
  db.close();
  return directory;
}

it.each([
  ['saved files', () => open(unguardedDirectory({ isSaved: true }), [unguarded])],
  ['files without a save', () => open(unguardedDirectory({ isSaved: false }), [unguarded])],
  ['a new member', () => open(undefined, [{ ...unguarded, unchecked: true }])],
])('a log from before the guards replays with its old results on %s', async (_, start) => {
  const { machine } = await start();
  const replay = (text: string) => decode(machine.apply(Buffer.from(JSON.stringify(['run', text]))));

  expect(replay('INSERT INTO users (id) VALUES (5)')).toEqual({ value: [] });
  expect(replay("SELECT last_insert_rowid() AS id, changes() AS count, x'07' AS bytes")).toEqual({
    value: [{ id: 5, count: 1, bytes: { 0: 7 } }],
  });
  expect(replay('INSERT INTO users VALUES (1 << 60, 0) RETURNING id').error).toContain('too large');
});

it('new commands are guarded on files from before the guards', async () => {
  const { apply } = await open(unguardedDirectory({ isSaved: true }), [unguarded]);

  expect(apply('run', 'INSERT INTO users (id) VALUES (5)').error).toContain('current_timestamp()');
});

it('a migration corrects a schema from before the guards', async () => {
  const schema = `
    ALTER TABLE users DROP since;
    DROP TRIGGER positive;
    ALTER TABLE orders RENAME TO old_orders;
    CREATE TABLE orders (amount INTEGER CHECK (amount > 0), user INTEGER REFERENCES users);
    INSERT INTO orders SELECT * FROM old_orders;
    DROP TABLE old_orders`;
  const definitions = [
    { ...unguarded, unchecked: true },
    { schema, commands: { run }, queries: { run } },
  ];
  const { machine, apply, query } = await open(unguardedDirectory({ isSaved: true }), definitions);
  apply('run', 'INSERT INTO users (id) VALUES (5)');
  apply('run', 'INSERT INTO orders VALUES (1, 5)');

  machine.onVersion?.(2);

  expect(apply('run', 'INSERT INTO orders VALUES (0, 5)').error).toContain('CHECK');
  expect(apply('run', 'INSERT INTO orders VALUES (1, 6)').error).toContain('FOREIGN KEY');
  expect(apply('run', 'SELECT random()').error).toContain('Refused');
  await machine.save(8);
  expect(query('SELECT * FROM orders')).toEqual([{ amount: 1, user: 5 }]);
});

/** What the machine of docs/library/sqlite refuses, with which advice, and what it leaves as it was. */

import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { example, exampleFolder, open } from './opened-machine.ts';

const { sql } = example;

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
  ['CREATE TABLE a (b REFERENCES a DEFERRABLE INITIALLY/**/deferred)', 'immediate constraints'],
  ['CREATE TABLE a (b UNIQUE ON CONFLICT--\nROLLBACK)', 'Use ABORT'],
  ['CREATE TABLE a AS SELECT random()', 'Use a constant'],
  ['PRAGMA synchronous = FULL', 'is not replicated'],
])('%s is refused with advice', async (text, advice) => {
  const { apply } = await open();

  expect(apply(text).error).toContain(advice);
});

it.each([
  'fts5(name, content = accounts)',
  'fts5(name, c=f_content)',
  "fts5(name, tag UNINDEXED, content='', contentless_unindexed=1)",
  'FTS4(name, CONTENT="accounts")',
])('the full-text table %s is refused, because it lacks its own text', async (module) => {
  const { apply } = await open();
  if (module.includes('f_content')) apply('CREATE TABLE f_content (name)');

  expect(apply(`CREATE VIRTUAL TABLE f USING ${module}`).error).toContain('the content option');
  expect(apply('CREATE VIRTUAL TABLE g USING fts4(content)')).toEqual({ rows: [[]] });
});

it('a parent that is rebuilt in the advised order keeps its children', async () => {
  const tables = (suffix: string) => [
    `CREATE TABLE parent${suffix} (id INTEGER PRIMARY KEY, up REFERENCES parent${suffix})`,
    `CREATE TABLE child${suffix} (id REFERENCES parent${suffix} ON DELETE CASCADE)`,
  ];
  const { apply, query } = await open();
  apply(...tables(''), 'INSERT INTO parent VALUES (1, 1)', 'INSERT INTO child VALUES (1)');

  const result = apply(
    ...tables('_new'),
    'INSERT INTO parent_new SELECT * FROM parent',
    'INSERT INTO child_new SELECT * FROM child',
    'DROP TABLE child',
    'DROP TABLE parent',
    'ALTER TABLE parent_new RENAME TO parent',
    'ALTER TABLE child_new RENAME TO child',
  );

  expect(result).toHaveProperty('rows');
  expect(query('SELECT * FROM child')).toEqual([{ id: 1 }]);
  expect(apply('DROP TABLE parent').error).toContain('child refers to parent');
});

it('a query sees unsaved rows, and may use random values, the clock and reports', async () => {
  const { openAccount, query } = await open();
  openAccount('Ann');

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
  '["bytes","AA=="]',
])('%o is the same as a value and as a result', async (value) => {
  const { apply, query } = await open();

  expect(apply(sql`SELECT ${value} AS value`).rows).toEqual([[{ value }]]);
  expect(query(sql`SELECT ${value} AS value`)).toEqual([{ value }]);
});

it.each([undefined, true, Number.NaN, {}, new Date(0)])(
  '%o is refused as a value, at the caller',
  (value) => {
    expect(() => sql`SELECT ${value}`).toThrow('A value must be');
  },
);

it('large statements keep their undo log on disk', async () => {
  const { query } = await open();

  expect(query('PRAGMA temp_store')).toEqual([{ temp_store: 0 }]);
});

it.each([
  "delete process.getBuiltinModule('node:sqlite').DatabaseSync.prototype.setAuthorizer",
  'process.getBuiltinModule = () => undefined',
])('a Node.js that is too old is told the version that it needs: %s', (downgrade) => {
  const program = `${downgrade}; import('./sqlite-machine.js')`;

  const { stderr } = spawnSync(process.execPath, ['-e', program], { cwd: exampleFolder, encoding: 'utf8' });

  expect(stderr).toContain('Use Node.js 24.16 or later');
});

const withIds = (count: number) => `SELECT * FROM (SELECT ${Array(count).fill('1 AS id')})`;

it.each(['CREATE TABLE copy AS %', '%', 'SELECT * FROM wide'])(
  'a command may not store or return six columns of one name, which SQLite names at random: %s',
  async (form) => {
    const { apply, query } = await open();
    apply(`CREATE VIEW wide AS ${withIds(6)}`);

    expect(apply(form.replace('%', withIds(6))).error).toContain('Name them with AS');

    expect(() => query('SELECT * FROM copy')).toThrow('no such table');
  },
);

it('columns of one name are accepted unless a command stores or returns a random name', async () => {
  const { apply, query } = await open();
  const times = ['00', '10', '20', '30', '40', '50'].map((minute) => `"10:${minute}"`);

  const result = apply(
    `CREATE TABLE five AS ${withIds(5)}`,
    `CREATE TABLE slots (${times})`,
    `SELECT id FROM (${withIds(6)})`,
  );

  expect(result).toEqual({ rows: [[], [], [{ id: 1 }]] });
  expect(query(withIds(6))).toMatchObject([{ id: 1 }]);
});

it('an infinite number in a result is not mistaken for NULL', async () => {
  const { apply, query } = await open();
  const text = 'SELECT 1e308 * 10 AS high, -1e308 * 10 AS low';

  const rows = [{ high: Number.POSITIVE_INFINITY, low: Number.NEGATIVE_INFINITY }];

  expect(query(text)).toEqual(rows);
  expect(apply(text)).toEqual({ rows: [rows] });
});

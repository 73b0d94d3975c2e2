/** No statement keeps the machine of docs/library/sqlite busy for ever, or stops it. */

import { expect, it, onTestFinished } from 'vitest';
import { SeededRandom } from '../../../tools/lib/seeded-random.ts';
import { byTier } from '../../setup/tier.ts';
import { DatabaseSync, open } from './opened-machine.ts';
import { loopTables, randomLoop, randomTypedUse, TYPED_TABLES } from './random-loops.ts';

const SEEDS = Array.from({ length: byTier({ system: 300, long: 5000 }) }, (_, at) => at + 1);
/** Leaves a request 5,000 steps. So a loop that is not counted can be small, and fails instead of hanging. */
const SPEND = 'SELECT raft_step(999500000)';
const TOO_MANY_STEPS = /^Refused: the request takes more than 10000000 steps\. End its recursion/;
const UNDO = 'SELECT missing';
const ENDLESS = 'WITH RECURSIVE r(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM r)';
const LARGEST = 2n ** 63n - 1n;

it('a random loop is refused if it exceeds the steps, wherever it hides', async () => {
  const { apply } = await open();
  expect(apply(...loopTables(100))).toHaveProperty('rows');

  for (const seed of SEEDS) {
    const statements = randomLoop(new SeededRandom(seed), 100);

    expect(apply(SPEND, ...statements, UNDO).error, `seed ${seed}: ${statements}`).toMatch(TOO_MANY_STEPS);
  }
});

it.each([
  'JOIN % USING (same)',
  'JOIN % ON a.same = b.same',
  'JOIN % ON a.same = (b.same)',
  'JOIN % ON b.same IN (1)',
  'NATURAL JOIN %',
])('a join is counted although a view makes its column constant: %s', async (join) => {
  const { apply } = await open();
  apply(...loopTables(100));
  const inner = '(WITH w AS MATERIALIZED (SELECT same, x AS y FROM plain) SELECT * FROM w) b';

  const { error } = apply(SPEND, `SELECT sum(a.x) FROM seen a ${join.replace('%', inner)}`, UNDO);

  expect(error).toMatch(TOO_MANY_STEPS);
});

it.each(["IN ('a', 'b')", "IN (SELECT 'a')", "LIKE 'a%'"])(
  'a view that joins with the condition %s does not depend on a column that it does not name',
  async (condition) => {
    const { apply } = await open();
    apply(
      'CREATE TABLE people (id INTEGER PRIMARY KEY, name TEXT, note TEXT)',
      'CREATE TABLE visits (person INTEGER)',
      'CREATE VIEW everybody AS SELECT * FROM people',
      `CREATE VIEW guests AS SELECT e.name FROM everybody e JOIN visits ON person = e.id WHERE e.name ${condition}`,
    );

    const { error } = apply('ALTER TABLE people DROP COLUMN note', 'SELECT * FROM guests');

    expect(error).toBeUndefined();
  },
);

it('a random loop within the steps has the rows, names and schema of a plain SQLite', async () => {
  const { apply, query } = await open();
  const plain = new DatabaseSync(':memory:');
  onTestFinished(() => plain.close());
  apply(...loopTables(3));
  plain.exec(loopTables(3).join(';'));
  const effects = [
    'SELECT * FROM sink',
    "SELECT sql FROM sqlite_schema WHERE name IN ('hiding', 't', 'copy')",
  ];
  const cleanUp = ['DROP TABLE IF EXISTS copy', 'DROP VIEW IF EXISTS hiding', 'DROP TRIGGER IF EXISTS t'];

  for (const seed of SEEDS) {
    const statements = [...randomLoop(new SeededRandom(seed), 3), ...effects, ...cleanUp];

    const rows = statements.map((text) => plain.prepare(text).all());
    expect(apply(...statements), `seed ${seed}: ${statements}`).toEqual({ rows });
  }
  expect(query('PRAGMA quick_check')).toEqual([{ quick_check: 'ok' }]);
});

it('counting changes no stored value, no name of a column, and nothing that a migration may do', async () => {
  const { apply, connection } = await open();
  const plain = new DatabaseSync(':memory:', { readBigInts: true });
  onTestFinished(() => plain.close());
  apply(...TYPED_TABLES);
  plain.exec(TYPED_TABLES.join(';'));
  const asText = (rows: unknown) =>
    JSON.stringify(rows, (_, value) => (/^(bigint|number)$/.test(typeof value) ? `#${value}` : value));

  for (const seed of SEEDS) {
    const statements = randomTypedUse(new SeededRandom(seed));
    for (const db of [plain, connection]) db.exec('SAVEPOINT seed');

    const rows = statements.map((text) => plain.prepare(text).all());
    expect(asText(apply(...statements)), `seed ${seed}: ${statements}`).toBe(asText({ rows }));

    for (const db of [plain, connection]) db.exec('ROLLBACK TO seed; RELEASE seed');
    // This empties the machine's cache of statements, which knows nothing of the savepoint.
    apply('CREATE TABLE undone (a)', UNDO);
  }
});

it.each([
  ['CREATE VIRTUAL TABLE mail USING fts5(subject, from, to)'],
  ['SELECT 1; -- done'],
  [SPEND, 'CREATE TABLE IF NOT EXISTS sink AS SELECT zeroblob(10000) FROM plain'],
  [
    'CREATE TRIGGER t INSTEAD OF UPDATE ON seen BEGIN SELECT 1; END',
    'UPDATE seen AS s SET same = 2 WHERE x IN (SELECT n FROM sink)',
  ],
  [
    'CREATE TRIGGER t BEFORE INSERT ON fuse WHEN NEW.n NOT IN (SELECT x FROM indexed_keys) ' +
      'BEGIN SELECT 1; END',
    SPEND,
    'INSERT INTO fuse SELECT x FROM plain',
  ],
  [SPEND, 'SELECT count(*) FROM plain a JOIN plain b ON b.rowid <= 40'],
  [SPEND, `SELECT count(${Array(10).fill('date(x)').join(' || ')}) FROM plain`],
])('an ordinary statement is not refused: %#', async (...statements) => {
  const { apply } = await open();
  apply(...loopTables(100));

  expect(apply(...statements)).toHaveProperty('rows');
});

it.each([
  ["WITH r(x) AS (SELECT '2020-01-01' UNION ALL SELECT date(x, '+1 day') FROM r LIMIT 1000) SELECT 0 IN r"],
  [
    'CREATE TABLE prices AS SELECT x FROM plain',
    'CREATE TRIGGER t AFTER UPDATE ON plain BEGIN SELECT 1 FROM sink LEFT JOIN prices ON x = n; END',
    'UPDATE plain SET same = 2',
  ],
])('date calls in a loop, and the rows of an automatic index, take steps: %#', async (...statements) => {
  const { apply } = await open();
  apply(...loopTables(100));

  expect(apply(SPEND, ...statements).error).toMatch(TOO_MANY_STEPS);
});

it('a migration that renames what a view needs for counting is told to create the view anew', async () => {
  const { apply } = await open();
  apply(...TYPED_TABLES, 'CREATE VIEW pairs AS SELECT count(*) FROM whole a, whole b');

  expect(apply('ALTER TABLE typed RENAME id TO n').error).toMatch(/\.id\. .* Drop the view pairs/);
  expect(apply('SELECT mistyped.id FROM typed').error).toBe('no such column: mistyped.id');
});

it('a JSON aggregate has the result and the name that it has in a plain SQLite', async () => {
  const { apply, query } = await open();
  const plain = new DatabaseSync(':memory:');
  onTestFinished(() => plain.close());
  const setup = [
    'CREATE TABLE t (id INTEGER PRIMARY KEY, v)',
    `INSERT INTO t (v) VALUES (NULL), (1), (1.0), (9e999), (${LARGEST}), ('é"' || char(0, 10)), ('[1]'), (jsonb('[2]'))`,
  ];
  apply(...setup);
  plain.exec(setup.join(';'));
  const inner = '(SELECT json_group_array(u.v) FROM t u WHERE u.id < t.id)';
  const values = ['v', "json_object('v', v)", "json_array(v) -> '$[0]'", 'json_pretty(json_array(v))', inner];
  const calls = values.flatMap((value) => [
    `json_group_array(${value})`,
    `json_group_array(ALL ${value} ORDER BY id % 2, id DESC) FILTER (WHERE id > 1)`,
    `json_group_array(${value}) OVER (ORDER BY id ROWS 2 PRECEDING)`,
    `json_array(json_group_object('k' || id, ${value}))`,
    `hex("jsonb_group_array"(${value}))`,
    `hex(json_group_object(${value}, id))`,
  ]);

  for (const text of calls.map((call) => `SELECT ${call} FROM t`))
    expect(query(text), text).toEqual(plain.prepare(text).all());
});

it.each([
  ['INSERT INTO sink SELECT pageno FROM (SELECT 1 AS pageno) JOIN dbstat USING (pageno)'],
  ['INSERT INTO bytecode VALUES (1)'],
])('a query between two runs of a command does not change its outcome: %s', async (text) => {
  const { apply, query } = await open();
  apply('CREATE TABLE sink (n)', 'CREATE TABLE bytecode (n)');
  const before = apply(text);

  query('SELECT 1');

  expect(apply(text)).toEqual(before);
});

it('a recursion without end is refused in a command and in a query, and the next one runs', async () => {
  const { apply, query, openAccount, names } = await open();
  openAccount('Ann');

  const insert = `${ENDLESS} INSERT INTO accounts SELECT i, i FROM r`;
  expect(apply(SPEND, insert).error).toMatch(TOO_MANY_STEPS);
  expect(() => query(SPEND, `${ENDLESS} SELECT max(i) FROM r`)).toThrow(TOO_MANY_STEPS);

  expect(query(`${ENDLESS} SELECT i FROM r LIMIT 1 OFFSET 9999`)).toEqual([{ i: 10_000 }]);
  expect(names()).toEqual(['Ann']);
});

it('the rows that a view rejects are counted in the inner loop of a join', async () => {
  const { apply } = await open();
  apply('CREATE TABLE n (i, j)', `${ENDLESS} INSERT INTO n SELECT i, i FROM r LIMIT 200`);
  apply('CREATE VIEW few AS SELECT * FROM n WHERE j > 199');

  const join = 'SELECT count(*) FROM n CROSS JOIN few ON abs(few.i) = abs(n.i)';
  expect(apply(SPEND, join).error).toMatch(TOO_MANY_STEPS);
});

it('triggers that fire each other are counted, although they have no loop and write no row', async () => {
  const { apply } = await open();
  const trigger = (at: number) =>
    `CREATE TRIGGER t${at} INSTEAD OF INSERT ON v BEGIN INSERT INTO v VALUES (1); END`;
  apply('CREATE VIEW v AS SELECT 1', ...Array.from({ length: 8 }, (_, at) => trigger(at)));

  expect(apply(SPEND, 'INSERT INTO v VALUES (1)').error).toMatch(TOO_MANY_STEPS);
});

it.each([
  ['INSERT INTO plain SELECT zeroblob(10000), 1 FROM plain'],
  ['CREATE TABLE copy AS SELECT zeroblob(10000) FROM plain'],
  [`${ENDLESS} INSERT INTO words SELECT printf('%10000d', i), 1 FROM r LIMIT 100`],
  ['UPDATE plain SET x = zeroblob(10000)'],
  ["SELECT length(json_group_array(printf('%10000d', x))) FROM plain"],
  ["SELECT length(json_group_object(printf('%10000d', x), 1)) FROM plain"],
  ["SELECT length(jsonb_group_object('k', printf('%10000d', x))) FROM plain"],
  [
    'CREATE TRIGGER t AFTER DELETE ON plain BEGIN INSERT INTO Sink VALUES (zeroblob(10000)); END',
    'DELETE FROM plain',
  ],
])('the bytes that a statement adds are counted: %s', async (...statements) => {
  const { apply } = await open();
  apply(...loopTables(100));

  expect(apply(SPEND, ...statements).error).toMatch(TOO_MANY_STEPS);
});

it('one pass over a table takes no steps, so that it works at any size', async () => {
  const { apply, query } = await open();
  apply(...loopTables(6000));

  apply(SPEND, 'UPDATE plain SET x = x + 1');

  expect(query(SPEND, 'SELECT max(x + 1) AS n FROM plain')).toEqual([{ n: 6002 }]);
});

it.each([
  ['SELECT length(zeroblob(1e8) || 1)', 'too big'],
  [`${ENDLESS} SELECT printf('%.*c', 1e6, 'x') FROM r LIMIT 100`, 'Read it in pages'],
  ['SELECT * FROM accounts, (accounts a JOIN accounts b)', 'a join in parentheses'],
  ['SELECT (SELECT 1 FROM accounts, (SELECT a.name)) FROM accounts a', 'cannot count the rows'],
  [
    'SELECT (WITH RECURSIVE p(x) AS (SELECT a.name UNION ALL SELECT x || x FROM p) SELECT max(x) FROM p) FROM accounts a',
    'cannot count the rows',
  ],
  ['SELECT 1 FROM accounts a, accounts b FULL JOIN transfers ON 1', 'the earlier joins need ON'],
  [`SELECT ${'('.repeat(200)}1${')'.repeat(200)}`, 'nest fewer'],
])('a statement that is too large, or cannot be counted, is refused: %#', async (text, advice) => {
  const { apply } = await open();

  expect(apply(text).error).toContain(advice);
  // An open cursor would prevent this.
  expect(apply('DROP TABLE transfers')).toEqual({ rows: [[]] });
});

it.each([
  [`INSERT OR IGNORE INTO counted VALUES (${LARGEST}, 2), (NULL, 3)`],
  [`INSERT OR IGNORE INTO counted VALUES (${LARGEST - 1n}, 1), (NULL, 1), (NULL, 1)`],
  ['UPDATE sqlite_sequence SET seq = 1e19', 'INSERT INTO counted (a) VALUES (2)'],
  [
    'CREATE TRIGGER t AFTER UPDATE ON counted BEGIN INSERT INTO counted (a) VALUES (2); END',
    `UPDATE counted SET id = ${LARGEST}`,
  ],
  ['ALTER TABLE counted RENAME TO other', `INSERT INTO other VALUES (${LARGEST}, 2), (NULL, 3)`],
])('an exhausted AUTOINCREMENT is refused, and is no full disk: %s', async (...statements) => {
  const { apply, query } = await open();
  apply('CREATE TABLE counted (id INTEGER PRIMARY KEY AUTOINCREMENT, a UNIQUE)');
  apply('INSERT INTO counted (a) VALUES (1)');

  expect(apply(...statements).error).toMatch(/^Refused: AUTOINCREMENT ends at/);

  apply('INSERT INTO counted (a) VALUES (2)');
  expect(query('SELECT id FROM counted ORDER BY id')).toEqual([{ id: 1 }, { id: 2 }]);
});

it('a statement that writes to an R-tree while it reads it is refused', async () => {
  const { apply } = await open();
  apply('CREATE VIRTUAL TABLE taxis USING rtree(id, low, high)', 'INSERT INTO taxis VALUES (1, 5, 5)');

  const { error } = apply('DELETE FROM taxis WHERE id = (SELECT id FROM taxis WHERE low >= 0 LIMIT 1)');

  expect(error).toContain('Select the ids first');
  expect(apply('DELETE FROM taxis WHERE id = 1')).toEqual({ rows: [[]] });
});

it.each(['DELETE FROM words_data', 'DROP TABLE words_content', "UPDATE sqlite_schema SET sql = ''"])(
  'a statement cannot damage the database, which would stop every member: %s',
  async (text) => {
    const { apply } = await open();
    apply(...loopTables(3));

    expect(apply(text).error).toMatch(/may not be/);
  },
);

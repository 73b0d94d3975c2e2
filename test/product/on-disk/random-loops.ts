/** Seeded SQL whose work grows much faster than its data: a loop, in a hiding place, in a statement. */

import type { SeededRandom } from '../../../tools/lib/seeded-random.ts';

/** The tables that the loops read. Each has `size` rows. */
export function loopTables(size: number): string[] {
  const numbers = JSON.stringify(Array.from({ length: size }, (_, at) => at + 1));
  return [
    'CREATE TABLE plain (x, same INTEGER DEFAULT 1)',
    'CREATE INDEX by_same ON plain (same, x)',
    'CREATE TABLE "no rowid" (x PRIMARY KEY, same DEFAULT 1) WITHOUT ROWID',
    'CREATE TABLE indexed_keys (note, same INTEGER, x PRIMARY KEY) WITHOUT ROWID',
    'CREATE INDEX keys_by_same ON indexed_keys (same)',
    'CREATE VIEW seen AS SELECT 1 AS same, x FROM plain',
    'CREATE VIRTUAL TABLE words USING fts5(x, same)',
    'CREATE TABLE list (numbers)',
    'CREATE TABLE sink (n)',
    'CREATE TABLE fuse (n)',
    `INSERT INTO list VALUES ('${numbers}')`,
    'INSERT INTO sink VALUES (0)',
    'INSERT INTO plain (x) SELECT value FROM list, json_each(numbers)',
    'INSERT INTO "no rowid" (x) SELECT x FROM plain',
    'INSERT INTO indexed_keys SELECT x, 1, x FROM plain',
    'INSERT INTO words SELECT x, 1 FROM plain',
  ];
}

const SOURCES = [
  'plain',
  'main.[plain]',
  '"no rowid"',
  'seen',
  'words',
  '(SELECT 1 AS same, x FROM plain)',
  '(SELECT DISTINCT same, x FROM plain)',
  'indexed_keys',
  '(SELECT * FROM plain UNION ALL SELECT 0, 1)',
  '(WITH w AS MATERIALIZED (SELECT * FROM plain) SELECT * FROM w)',
  '(SELECT value AS x, 1 AS same FROM list, json_each(numbers))',
];

/** Each takes about `size` squared steps, and returns one column n. @ is a source, and ^ that square. */
const LOOPS = [
  'SELECT count(*) AS n FROM @, @',
  'SELECT count(*) AS n FROM @ a CROSS JOIN @ AS b WHERE a.x + b.x < 0 OR a.x - b.x = 0.5',
  'SELECT sum(a.x) AS n FROM @ a JOIN @ b USING (same)',
  'SELECT count(*) AS n FROM @ a /* FROM ( */ INNER JOIN @ b ON a.x * b.x < 0 -- WHERE\n',
  'SELECT count(b.x) AS n FROM @ a LEFT OUTER JOIN @ b ON a.x * b.x < 0 GROUP BY a.same HAVING 1',
  'SELECT count(*) AS n FROM @ a FULL JOIN @ b ON a.x * b.x < 0 WHERE a.x IS NOT DISTINCT FROM b.x',
  "SELECT sum((SELECT count(*) FROM @ b WHERE a.x * b.x < 0 AND ') FROM' > '')) AS n FROM @ a",
  'SELECT count(*) AS n FROM @ a WHERE NOT EXISTS (SELECT 1 FROM @ b WHERE a.x * b.x < 0)',
  'SELECT max(a.x + b.x) OVER w AS n FROM @ a, @ b WINDOW w AS () ORDER BY 1 LIMIT 1',
  'SELECT count(*) AS n FROM @ a, @ b WHERE a.same = 1 AND b.same = 1 AND a.x * b.x < 0',
  'SELECT count(*) AS n FROM @ a LEFT JOIN @ b USING (same) WHERE a.x * b.x IS NULL',
  'SELECT count(*) AS n FROM @ a JOIN @ b ON a.x * b.x < 0 RIGHT JOIN list ON a.x = list.rowid',
  'SELECT count(*) AS n FROM list, json_each(numbers), json_each(numbers)',
  'WITH w AS (SELECT * FROM @), v(y) AS (SELECT x FROM @) SELECT count(*) AS n FROM w, v',
  'WITH RECURSIVE r(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM r LIMIT ^) SELECT max(i) AS n FROM r',
  'with r as (values (1) union select column1 + 1 from r where column1 < ^) select 0 in r as n',
  "WITH r(i, path) AS (SELECT 1, '' UNION ALL SELECT i + 1, path || printf('%100d', i) FROM r " +
    'WHERE i * i < 2 * ^) SELECT max(length(path)) AS n FROM r',
];

/** In these, % is a loop. */
const HIDING_PLACES = [
  '%',
  'SELECT * FROM (%)',
  'SELECT (%) AS n',
  'WITH hidden AS (%) SELECT n FROM hidden',
  'SELECT 1 AS n WHERE -1 NOT IN (%)',
  'SELECT n FROM (%) AS "a b" UNION SELECT 0',
];

/** The last statement of each runs the loop. */
const USES = [
  ['%'],
  ['SELECT (%)'],
  ['INSERT INTO sink SELECT * FROM (%) WHERE true ON CONFLICT DO NOTHING RETURNING n'],
  ['UPDATE OR IGNORE sink SET n = (%) RETURNING n'],
  ['UPDATE sink AS s SET n = found.n FROM (%) found RETURNING n'],
  ['DELETE FROM sink WHERE n IS NOT (%);'],
  ['CREATE TABLE copy AS %'],
  ['WITH first AS (%) REPLACE INTO sink (n) SELECT max(n) + 1 FROM first ORDER BY 1;'],
  ['CREATE VIEW hiding AS %', 'SELECT * FROM hiding'],
  ['CREATE TRIGGER t AFTER INSERT ON fuse BEGIN INSERT INTO sink %; END', 'INSERT INTO fuse VALUES (1)'],
  [
    'CREATE TRIGGER t BEFORE UPDATE OF n ON sink WHEN (%) > 0 BEGIN DELETE FROM fuse; END',
    'UPDATE sink SET n = 1',
  ],
];

/** Returns statements of which the last does the work. A seed gives the same ones for every `size`. */
export function randomLoop(random: SeededRandom, size: number): string[] {
  const loop = random
    .pick(LOOPS)
    .replaceAll('@', () => random.pick(SOURCES))
    .replaceAll('^', String(size * size));
  const hidden = random.pick(HIDING_PLACES).replace('%', () => loop);
  return random.pick(USES).map((text) => text.replace('%', () => hidden));
}

/** Columns of each affinity, with values that another affinity would change. */
export const TYPED_TABLES = [
  'CREATE TABLE typed (id INTEGER PRIMARY KEY, r REAL, i INTEGER, t TEXT, b, spare)',
  "INSERT INTO typed VALUES (1, 1.5, 9007199254740993, '007', '1.0', 0), (2, 3, 7, 'x', 2, 0)",
  'CREATE TABLE target (t TEXT, i INTEGER, r REAL, b, c, d, e)',
  'CREATE VIEW whole AS SELECT * FROM typed',
];

/** In these, @ is a source and ~ a column. None names the column `spare`. */
const TYPED_SOURCES = ['typed', 'whole', '(SELECT * FROM typed)', '(SELECT DISTINCT * FROM whole)'];
const TYPED_QUERIES = [
  'SELECT ~, ~ FROM @ UNION ALL SELECT ~, ~ FROM @',
  'SELECT ~, ~ FROM @ UNION SELECT ~, 0 FROM @',
  'WITH w AS (SELECT * FROM @) SELECT ~, ~ FROM w',
  'SELECT x.~, y.~ FROM @ x JOIN @ y ON x.id = y.id',
  'SELECT x.~, y.~ FROM @ x LEFT JOIN @ y USING (id)',
  'SELECT ~, (SELECT count(*) FROM @ y WHERE y.id < x.id) + 1 FROM @ x',
  'SELECT ~, (SELECT max(~) FROM @) most FROM @ WHERE id IN (SELECT id FROM @)',
  'SELECT ~, k FROM @ JOIN (SELECT 1 AS k, 0, 0, 0, 0, 0, 0, 0) ON id = k',
  'WITH r AS (SELECT * FROM @ UNION SELECT x.* FROM @ x JOIN r ON x.id = r.id + 1) SELECT ~, ~ FROM r',
];
const MIGRATIONS = ['ALTER TABLE typed DROP spare', 'ALTER TABLE typed RENAME spare TO other'];
/** In these, % is a query and ! a migration. */
const TYPED_USES = [
  ['INSERT INTO target (t, i) %'],
  ['INSERT INTO target (b, t) % RETURNING ?2 AS unbound'],
  ['INSERT INTO target SELECT 0, 0, 0, 0, 0, 0, 0 WHERE EXISTS (%)'],
  ['CREATE TABLE copy AS %', 'SELECT * FROM copy', "SELECT sql FROM sqlite_schema WHERE name = 'copy'"],
  ['CREATE VIEW kept AS %', '!', 'SELECT * FROM kept'],
  [
    'CREATE TRIGGER t AFTER INSERT ON typed BEGIN INSERT INTO target (t, b) %; END',
    '!',
    'INSERT INTO typed (id) VALUES (3)',
  ],
];

/** Returns statements that show whether counting has changed a value, a name or a dependency. */
export function randomTypedUse(random: SeededRandom): string[] {
  const query = random
    .pick(TYPED_QUERIES)
    .replaceAll('@', () => random.pick(TYPED_SOURCES))
    .replaceAll('~', () => random.pick(['r', 'i', 't', 'b']));
  const use = random.pick(TYPED_USES).map((text) => text.replace('!', random.pick(MIGRATIONS)));
  const values = 'SELECT quote(t), quote(i), quote(r), quote(b) FROM target ORDER BY 1, 2, 3, 4';
  return [...use.map((text) => text.replace('%', query)), values];
}

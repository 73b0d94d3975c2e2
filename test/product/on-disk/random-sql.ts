/** Seeded schemas and statements for SQLite. Most are ordinary; some would differ between members. */

import type { SeededRandom } from '../../../tools/lib/seeded-random.ts';

export interface Statement {
  readonly text: string;
  readonly values?: readonly unknown[];
}

/** The statements of a command, or of a query that one member alone runs. */
export interface Step {
  readonly kind: 'command' | 'query';
  readonly statements: readonly Statement[];
}

const TABLES = ['t0', 't1', 't2', 't3'];
const COLUMNS = ['a', 'b', 'c'];
const VALUES = [null, 0, 1, -7, 2.5, 2 ** 53 - 1, 2n ** 62n + 1n, '', 'ü', '12', '2024-02-29', '{"a":[1,2]}'];
const BYTES = [Uint8Array.of(0), Uint8Array.of(255, 0, 128)];
const LITERALS = ['NULL', '0', '3', '-1.5', "'x y'", "x'00ff'", "'2001-02-03 04:05'", '9007199254740993'];

/** In these templates, # is an expression. */
const EXPRESSIONS = [
  '# + #',
  '# || #',
  '# IS #',
  'coalesce(#, #)',
  'iif(#, #, #)',
  'CAST(# AS INTEGER)',
  'length(#)',
  'hex(#)',
  'typeof(#)',
  'round(#, 1)',
  'json_quote(hex(#))',
  'date(#)',
  "datetime(#, 'unixepoch', '+1 month')",
  "strftime('%Y %j', #)",
  'julianday(#)',
  "unixepoch(#, 'subsec')",
  "timediff(#, '2000-01-01')",
];
const VARYING = [
  'random()',
  'hex("RandomBlob"(4))',
  'CURRENT_TIMESTAMP',
  'last_insert_rowid()',
  'changes()',
  'total_changes()',
  'julianday()',
  "julianday('n' || 'OW')",
  "unixepoch('subsec')",
  "strftime('%f')",
  "time('now', 'subsec')",
  "datetime(CAST('now' AS BLOB), 'subsec')",
  "date('now', 'subsec')",
  "timediff('2000-01-01', 'now')",
  "datetime(0, 'unixepoch', 'localtime')",
];

/** In these, @ is a table, ~ a column, ^ a small key, and ? an argument. '; ' separates statements. */
const WRITES = [
  'INSERT INTO @ (id, a, b) VALUES (^, ?, ?)',
  'INSERT INTO @ (id, a) VALUES (^, ?) RETURNING *',
  'INSERT INTO @ (~) VALUES (?) RETURNING id',
  'INSERT OR FAIL INTO @ (id, c) VALUES (^, ?), (^, ?)',
  'REPLACE INTO @ (id, a, b, c) VALUES (^, ?, ?, ?)',
  'INSERT INTO @ (id, ~) VALUES (^, ?) ON CONFLICT DO UPDATE SET ~ = #',
  'INSERT OR IGNORE INTO @ (id, a) SELECT id + 1, # FROM @ ORDER BY id LIMIT 3',
  'INSERT INTO log SELECT ~ FROM @ WHERE id < ^ UNION ALL SELECT ~ FROM @ WHERE id < ^ RETURNING *',
  'INSERT INTO @ (a, b, c) SELECT ?, ?, ? WHERE NOT EXISTS (SELECT 1 FROM @ WHERE id = ^) RETURNING id',
  'INSERT INTO @ (id, a) SELECT id, ? FROM @ WHERE id = ^ ON CONFLICT DO UPDATE SET b = ? RETURNING b',
  'UPDATE @ SET ~ = # WHERE id % 3 = ^ % 3 RETURNING id',
  'UPDATE OR IGNORE @ SET parent = ^ WHERE id > ^',
  'DELETE FROM @ WHERE id = ^ RETURNING *',
  "INSERT INTO notes VALUES (hex(?) || ' word')",
  'DELETE FROM notes WHERE rowid = ^',
  'REPLACE INTO boxes VALUES (^, 0, ^)',
];
const READS = [
  'SELECT * FROM @ LIMIT 2',
  'SELECT # AS value FROM @ WHERE ~ IS NOT ? LIMIT 3',
  'SELECT count(*), max(~), group_concat(id) FROM @ GROUP BY typeof(~)',
  'SELECT id, rank() OVER (ORDER BY ~) FROM @ LIMIT 3',
  'SELECT x.id, y.~ FROM @ x JOIN @ y ON x.parent = y.id LIMIT 3',
  'WITH RECURSIVE n(i) AS (SELECT 1 UNION SELECT i + 1 FROM n WHERE i < ^) SELECT sum(i) FROM n',
  "SELECT key, value FROM json_each('[1, 2.5]')",
  "SELECT 'a' < 'b' COLLATE german",
  'SELECT * FROM summary LIMIT 3',
  'SELECT id FROM @ JOIN (SELECT ^ AS k, ?, ?, ?, ?, ?, ?, ?) ON id = k',
  'SELECT id FROM @ WHERE parent IN (SELECT id FROM @) ORDER BY id',
  'SELECT s.id, (SELECT count(*) FROM @ WHERE id < s.id) FROM summary s LEFT JOIN @ USING (id) ORDER BY 1',
  "SELECT rowid FROM notes('word') ORDER BY rank, rowid LIMIT 3",
  'SELECT id FROM boxes WHERE high > ^ ORDER BY id',
];
const SCHEMA_CHANGES = [
  'SELECT * FROM @ LIMIT 2; ALTER TABLE @ ADD extra^ DEFAULT 1 CHECK (id < 1e19); SELECT * FROM @ LIMIT 2',
  'ALTER TABLE @ ADD undone; SELECT * FROM t0 LIMIT 2; SELECT missing',
  'ALTER TABLE @ DROP extra^',
  'ALTER TABLE log RENAME TO moved; ALTER TABLE moved RENAME TO log',
  'CREATE INDEX IF NOT EXISTS index^ ON @ (~ DESC, date(~))',
  'DROP INDEX IF EXISTS index^',
  'DROP TABLE IF EXISTS copy; CREATE TABLE copy AS SELECT id, # AS value FROM @',
  'REINDEX',
];
/** Each does harm within its own statements, or with the ordinary ones that follow. */
const RISKY_COMMANDS = [
  'COMMIT',
  '/* done */ END',
  'SAVEPOINT command; INSERT INTO log VALUES (1); RELEASE command; RELEASE command; SELECT missing',
  'INSERT OR/**/RollBack INTO t0 (id) VALUES (1), (1)',
  'CREATE TABLE late (a REFERENCES t0 DEFERRABLE INITIALLY\nDEFERRED); INSERT INTO late VALUES (-1)',
  'PRAGMA defer_foreign_keys = ON; UPDATE @ SET parent = -1',
  'PRAGMA foreign_keys = OFF; UPDATE @ SET parent = -1',
  'PRAGMA data_version',
  'PRAGMA database_list',
  "ATTACH ':memory:' AS other; CREATE TABLE other.a (b)",
  'CREATE TEMP TABLE IF NOT EXISTS one (a); INSERT INTO one VALUES (1); SELECT count(*) FROM one',
  'CREATE TABLE IF NOT EXISTS temp.two (a); INSERT INTO two VALUES (1); SELECT count(*) FROM two',
  'SELECT count(*) FROM DBSTAT',
  'SELECT * FROM pragma_data_version',
  // One member runs a query between the two, and so has to prepare the second anew.
  ...Array(2).fill('INSERT INTO log SELECT pageno FROM (SELECT 1 AS pageno) JOIN dbstat USING (pageno)'),
  'CREATE VIRTUAL TABLE IF NOT EXISTS pages USING dbstat; SELECT count(*) FROM pages',
  "SELECT icu_load_collation('de', 'german')",
  "EXPLAIN SELECT * FROM json_each('1')",
  'DROP TABLE Raft_Save',
  'REPLACE INTO log (rowid) VALUES (9223372036854775807); INSERT INTO log VALUES (1) RETURNING rowid',
  'INSERT OR FAIL INTO log (rowid) VALUES (0x7fffffffffffffff), (NULL), (1), (1)',
  'REPLACE INTO boxes VALUES (0x7fffffffffffffff, 0, 1); INSERT INTO boxes VALUES (NULL, 0, 99)',
  'INSERT INTO log VALUES (1);INSERT INTO log VALUES (2)',
  'DELETE FROM boxes WHERE id = (SELECT id FROM boxes WHERE high > 0 LIMIT 1)',
  'CREATE TABLE spent (id INTEGER PRIMARY KEY AUTOINCREMENT); ' +
    'REPLACE INTO spent VALUES (0x7fffffffffffffff), (NULL)',
  // The first statement uses up most of the steps, so that the test is quick.
  'SELECT raft_step(999900000); ' +
    'WITH r AS (SELECT 1 UNION ALL SELECT * FROM r) INSERT INTO log SELECT * FROM r',
  'ANALYZE',
  'VACUUM',
];
const RISKY_QUERIES = [
  'DELETE FROM @',
  'PRAGMA query_only = OFF; DELETE FROM log',
  'PRAGMA reverse_unordered_selects = ON',
  'PRAGMA ignore_check_constraints = ON',
  "SELECT icu_load_collation('de', 'german')",
  'COMMIT',
  'ROLLBACK',
  'SELECT count(*) FROM DBSTAT',
];

export class RandomSql {
  readonly #random: SeededRandom;
  readonly #isRisky: boolean;

  /** Unless `isRisky`, there is no reason to refuse anything. */
  constructor(random: SeededRandom, isRisky: boolean) {
    this.#random = random;
    this.#isRisky = isRisky;
  }

  schema(): string[] {
    return [
      'CREATE TABLE log (entry)',
      ...TABLES.map((name) => this.#table(name)),
      'CREATE VIRTUAL TABLE notes USING fts5(body)',
      'CREATE VIRTUAL TABLE boxes USING rtree(id, low, high)',
      this.#fill('CREATE VIEW summary AS SELECT id, # AS value FROM @'),
      this.#fill('CREATE INDEX partial ON @ (~ COLLATE NOCASE) WHERE ~ IS NOT NULL'),
      ...['INSERT', 'UPDATE', 'DELETE'].map((event) => this.#trigger(event)),
    ];
  }

  /** Has each risky template, whatever the count, so that few seeds suffice. */
  steps(count: number): Step[] {
    const steps = Array.from({ length: count }, () => this.#ordinaryStep());
    if (!this.#isRisky) return steps;
    const uses = VARYING.flatMap((call) => [
      `SELECT ${call} AS value`,
      `DROP TABLE IF EXISTS hidden; CREATE TABLE hidden (a, b DEFAULT (${call})); ` +
        'INSERT INTO hidden (a) VALUES (1) RETURNING b',
    ]);
    for (const template of [...RISKY_COMMANDS, ...uses]) steps.push(this.#step('command', template));
    for (const template of [...RISKY_QUERIES, ...uses]) steps.push(this.#step('query', template));
    return this.#random.sample(steps);
  }

  #ordinaryStep(): Step {
    const random = this.#random;
    if (random.chance(0.1)) return this.#step('query', random.pick(READS));
    const template = () =>
      random.pick(random.chance(0.07) ? SCHEMA_CHANGES : [...WRITES, ...WRITES, ...READS]);
    const templates = Array.from({ length: random.between(1, 3) }, template);
    return this.#step('command', templates.join('; '));
  }

  #step(kind: Step['kind'], templates: string): Step {
    const value = () => this.#random.pick([...VALUES, ...BYTES]);
    const statements = templates.split('; ').map((template) => ({
      text: this.#fill(template),
      values: template.split('?').slice(1).map(value),
    }));
    return { kind, statements };
  }

  #table(name: string): string {
    const random = this.#random;
    const column = (column: string) => {
      const type = random.pick(['', 'INTEGER', 'TEXT', 'REAL', 'BLOB', 'NUMERIC', 'TEXT COLLATE NOCASE']);
      const rule = random.pick(['', '', 'UNIQUE ON CONFLICT IGNORE', `CHECK (${column} IS NOT 1)`]);
      return `${column} ${type} ${rule} DEFAULT (${this.#expression(1, LITERALS)})`;
    };
    const action = random.pick(['CASCADE', 'SET NULL', 'RESTRICT', 'NO ACTION']);
    const [key, options] = random.pick([
      ['', ''],
      ['AUTOINCREMENT', ''],
      ['', 'WITHOUT ROWID'],
    ]);
    return `CREATE TABLE ${name} (
      id INTEGER PRIMARY KEY ${key}, ${COLUMNS.map(column).join(', ')},
      parent REFERENCES ${random.pick(TABLES)} ON DELETE ${action},
      derived AS (date(a)) ${random.pick(['STORED', 'VIRTUAL'])}
    ) ${options}`;
  }

  #trigger(event: string): string {
    const row = event === 'DELETE' ? 'OLD' : 'NEW';
    const value = this.#expression(2, [`${row}.a`, `${row}.id`]);
    const raise = this.#random.pick(["ABORT, 'no'", "FAIL, 'no'", 'IGNORE']);
    return this.#fill(`CREATE TRIGGER on_${event} AFTER ${event} ON @ BEGIN
      INSERT INTO log VALUES (${value});
      SELECT RAISE(${raise}) WHERE ${row}.id = ^;
    END`);
  }

  #expression(depth: number, leaves: readonly string[]): string {
    const random = this.#random;
    if (this.#isRisky && random.chance(0.02)) return random.pick(VARYING);
    if (depth === 0 || random.chance(0.3)) return random.pick(leaves);
    return `(${random.pick(EXPRESSIONS).replaceAll('#', () => this.#expression(depth - 1, leaves))})`;
  }

  #fill(template: string): string {
    return template
      .replaceAll('@', () => this.#random.pick(TABLES))
      .replaceAll('~', () => this.#random.pick(COLUMNS))
      .replaceAll('^', () => String(this.#random.between(1, 20)))
      .replaceAll('#', () => this.#expression(2, [...COLUMNS, this.#random.pick(LITERALS)]));
  }
}

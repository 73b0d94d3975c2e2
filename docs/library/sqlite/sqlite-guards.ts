/** Runs statements, and refuses what would differ between members or after a restart. */

import type { DatabaseSync, SQLOutputValue, StatementSync } from 'node:sqlite';
import { type Statement, toJson } from './sql.js';
import { sqlite } from './sqlite-files.js';
import { Limits, unwatchTables, watchTables } from './sqlite-limits.js';
import { dryRunOf, hasStatement, withoutSteps, withSteps } from './sqlite-loops.js';

type Mode = 'command' | 'query';

/** Every member refuses the same command, so this is a result and not a fault. */
class Refusal extends Error {
  constructor(reason: string) {
    super(`Refused: ${reason}`);
  }
}

/** SQLITE_ERROR, SQLITE_TOOBIG, SQLITE_CONSTRAINT, SQLITE_MISMATCH and SQLITE_RANGE. */
const DETERMINISTIC_CODES = [1, 18, 19, 20, 25];
/** A statement has written to an R-tree while reading it. */
const SQLITE_LOCKED_VTAB = 518;

/**
 * Whether every member gets this error. The other codes tell of one member's disk, memory, locks or files.
 * An error without a code is a refusal, or is about a value that SQLite cannot take.
 */
export function isDeterministic(error: unknown): boolean {
  const { errcode, message } = Object(error);
  if (errcode === undefined) return !(error instanceof RangeError && /allocation|call stack/.test(message));
  return errcode === SQLITE_LOCKED_VTAB || DETERMINISTIC_CODES.includes(errcode & 0xff);
}

/**
 * The authorizer does not see these. ROLLBACK would undo all commands since the last save, a DEFERRED
 * constraint or a foreign key to raft_save would fail the next save, and EXPLAIN shows memory addresses.
 * An index with raft_row would pass as deterministic, and could not be checked without that function.
 * SQL has no other spelling for a word, so comments and line breaks cannot hide one.
 */
function refuseWords(text: string): void {
  const [word] = /\b(ROLLBACK|DEFERRED|EXPLAIN|raft_save|raft_row)\b/i.exec(text) ?? [];
  if (word === undefined) return;
  throw new Refusal(
    `a command may not contain the word ${word}. Use ABORT and immediate constraints. ` +
      "Reword a name or comment; pass a string as a value, or split it with '||'.",
  );
}

/** SQLite renames duplicates in a subquery to `id:1` up to `id:4`, and gives further ones random numbers. */
function refuseRandomNames(columns: readonly { name?: unknown }[]): void {
  const names = columns.map(({ name }) => String(name).toLowerCase());
  const stemOf = (name: string) => name.replace(/:\d+$/, '');
  for (const stem of names.filter((name) => name.endsWith(':4')).map(stemOf))
    if (names.filter((name) => stemOf(name) === stem).length > 5)
      throw new Refusal(`six or more columns named ${stem} would get random names. Name them with AS.`);
}

/** Has SQLite's own functions, which a connection cannot get back once it has replaced them. */
const plain = new sqlite.DatabaseSync(':memory:', { readBigInts: true });
const calculators = new Map<string, StatementSync>();

function functionsWhere(condition: string): Set<string> {
  const rows = plain.prepare(`SELECT name FROM pragma_function_list WHERE type = 's' AND ${condition}`).all();
  return new Set(rows.map(({ name }) => String(name)));
}

/** The flags are SQLITE_DETERMINISTIC and SQLITE_DIRECTONLY. */
const VARYING = functionsWhere('flags & 0x800 = 0 AND builtin');
const VARYING_IN_EXTENSIONS = functionsWhere('flags & 0x800 = 0 AND NOT builtin');
const WITH_SIDE_EFFECTS = functionsWhere('flags & 0x80000');
/** They are marked as deterministic, but read the clock or the time zone for some arguments. */
const DATES = ['date', 'time', 'datetime', 'julianday', 'unixepoch', 'strftime', 'timediff'];

/** If `isPure`, the call is in a generated column, where SQLite refuses the clock and the time zone. */
function calculate(name: string, values: SQLOutputValue[], isPure: boolean): SQLOutputValue {
  const key = `${name}_${values.length}_${isPure}`;
  let statement = calculators.get(key);
  if (statement === undefined) {
    const columns = values.map((_, at) => `a${at}`);
    const marks = values.map(() => '?');
    let text = `SELECT "${name}"(${marks}) AS result`;
    if (isPure) {
      const all = ['id INTEGER PRIMARY KEY', ...columns, `result AS (${name}(${columns})) STORED`];
      plain.exec(`CREATE TABLE IF NOT EXISTS ${key} (${all})`);
      text = `REPLACE INTO ${key} VALUES (${['1', ...marks]}) RETURNING result`;
    }
    statement = plain.prepare(text);
    calculators.set(key, statement);
  }
  return statement.all(...values)[0]?.result ?? null;
}

const USE_A_VALUE = 'Use a constant or a value from the request, also instead of a default or trigger.';

function varies(name: string): string {
  if (/^(match|bm25|highlight|snippet|offsets|matchinfo)$/.test(name))
    return `${name}() works only in a query. In a command, search FTS5 with FROM table('text'), without rank.`;
  const advice = /rowid|changes/.test(name) ? 'Use RETURNING.' : USE_A_VALUE;
  return `${name}() is not deterministic, so members could differ. ${advice}`;
}

const codes: Record<string, number> = { ...sqlite.constants };
const actions = (names: string) => new Set(names.split(' ').map((name) => codes[`SQLITE_${name}`]));
const DATA = actions('SELECT READ INSERT UPDATE DELETE FUNCTION RECURSIVE PRAGMA');
const TABLES = actions('CREATE_TABLE DROP_TABLE ALTER_TABLE CREATE_VTABLE DROP_VTABLE');
const OBJECTS = actions(
  'CREATE_INDEX DROP_INDEX REINDEX CREATE_VIEW DROP_VIEW CREATE_TRIGGER DROP_TRIGGER DROP_TEMP_TRIGGER',
);
const { SQLITE_CREATE_VTABLE, SQLITE_FUNCTION, SQLITE_INSERT, SQLITE_PRAGMA } = sqlite.constants;
const { SQLITE_CREATE_TABLE, SQLITE_DROP_TABLE } = sqlite.constants;
const { SQLITE_DENY, SQLITE_OK, SQLITE_READ, SQLITE_UPDATE } = sqlite.constants;

/** Modules that keep all their state in tables. */
const MODULES = /^(fts[345]|rtree|rtree_i32|geopoly)$/i;
/** Tables that exist without being created, and mostly describe the process or the file. */
const BUILT_IN = /^(sqlite_.*|pragma_.*|dbstat|bytecode|tables_used)$/i;
/** These are the same on all members, and ALTER TABLE, DROP TABLE or `migrate` reads them. */
const REPLICATED =
  /^(sqlite_(master|temp_master|schema|sequence|stat\d)|pragma_(quick_check|user_version))$/i;

/** What a statement is about to do, also in its views and triggers. See sqlite3_set_authorizer. */
interface Action {
  code: number;
  /** Usually a table or a PRAGMA. */
  name: string;
  /** A column, function or module, or the argument of a PRAGMA. */
  detail: string | null;
  database: string | null;
  /** False for the statements that ALTER TABLE or a virtual table prepares while it runs. */
  isPreparing: boolean;
}

function pragmaObjection({ name, detail, database, isPreparing }: Action): string | null {
  if (/^foreign_keys$/i.test(name)) return 'foreign keys are always on. Remove PRAGMA foreign_keys.';
  if (name === 'user_version' && database === null) return null;
  if (name === 'page_size' && detail === null) return null;
  if (!isPreparing && (name === 'data_version' || name === 'quick_check')) return null;
  return `PRAGMA ${name} is not replicated. Remove it, or read it in a query.`;
}

/** Each returns why an action is refused, or null. */
const objections: Record<Mode, (action: Action) => string | null> = {
  command(action) {
    const { code, name, detail, database } = action;
    if (!DATA.has(code) && !TABLES.has(code) && !OBJECTS.has(code))
      return 'a command is atomic, and may not use transactions, savepoints, ATTACH or ANALYZE. Remove that.';
    if (code === SQLITE_PRAGMA) return pragmaObjection(action);
    // Every temporary object begins as a row of the temporary schema.
    if (code === SQLITE_INSERT && database === 'temp')
      return 'a restart would lose a temporary object. Create an ordinary one, or use WITH.';
    if (code === SQLITE_READ && BUILT_IN.test(name) && !REPLICATED.test(name))
      return `the table ${name} differs between members. Read it in a query.`;
    if (code === SQLITE_CREATE_VTABLE && !MODULES.test(String(detail)))
      return `the module ${detail} is not replicated. Use an ordinary table.`;
    if (code === SQLITE_FUNCTION && VARYING_IN_EXTENSIONS.has(String(detail))) return varies(String(detail));
    return null;
  },
  /** `PRAGMA query_only` refuses writes. This refuses changes to the connection, which commands share. */
  query({ code, name, detail }) {
    const isReport = /_(x?info|list|check)$/i.test(name);
    const isSetting = detail !== null || /^(optimize|wal_checkpoint|incremental_vacuum)$/i.test(name);
    if (code === SQLITE_PRAGMA && isSetting && !isReport) return `a query may not change PRAGMA ${name}.`;
    if (code === SQLITE_FUNCTION && WITH_SIDE_EFFECTS.has(String(detail)))
      return `a query may not call ${detail}(), which has side effects.`;
    return DATA.has(code) ? null : 'a query may only read.';
  },
};

interface Prepared {
  statement: StatementSync;
  /** The tables in which it may create a rowid. */
  tables: Set<string>;
  hasColumns: boolean;
  /** Runs first, and counts the bytes that the statement will copy into a table. */
  dryRun: StatementSync | null;
}

const LARGEST_ROWID = 2n ** 63n - 1n;
const MAX_CACHED_STATEMENTS = 1000;

/** Guards a connection during `run`. In between, the machine's own statements are free. */
export class Guards {
  readonly #db: DatabaseSync;
  readonly #limits: Limits;
  /** Those of commands, by text. Only a prepare is authorized, so queries must not share them. */
  readonly #statements = new Map<string, Prepared>();
  /** By table: statements that find its largest possible rowid. */
  readonly #probes = new Map<string, StatementSync[]>();
  #mode: Mode | null = null;
  /** Not null while a statement is being prepared. */
  #tables: Set<string> | null = null;
  #hasChangedSchema = false;
  /** False between a change of the schema and the next statement of another kind. */
  #areTablesWatched = true;
  /** What the current statement does to the schema. */
  #changes: Action[] = [];
  /** SQLite itself would only say 'not authorized'. */
  #refusal: Refusal | null = null;

  constructor(db: DatabaseSync) {
    this.#db = db;
    this.#limits = new Limits(db);
    watchTables(db);
    // The authorizer is not enough: it sees no arguments, and not the functions of a saved CHECK.
    for (const name of [...VARYING, ...DATES]) {
      // An index or a generated column accepts only deterministic functions.
      const options = { deterministic: DATES.includes(name), varargs: true, useBigIntArguments: true };
      db.function(name, options, (...values) => this.#callFunction(name, values));
    }
    db.setAuthorizer((...[code, name, detail, database]) => {
      const isPreparing = this.#tables !== null;
      return this.#authorize({ code, name: name ?? '', detail, database, isPreparing });
    });
  }

  /** Returns the rows of each statement, ready for JSON. If it throws, the caller must undo them all. */
  run(mode: Mode, statements: Statement['parts'][]): unknown[][] {
    this.#mode = mode;
    this.#refusal = null;
    this.#hasChangedSchema = false;
    // If the last command has failed, undoing it has brought the triggers back.
    this.#areTablesWatched = true;
    this.#limits.beginRequest();
    try {
      const results = statements.map((parts) => this.#execute(mode, parts));
      this.#watchTables(true);
      return results;
    } catch (error) {
      if (Object(error).errcode === SQLITE_LOCKED_VTAB)
        throw new Refusal('a statement cannot write to an R-tree while it reads it. Select the ids first.');
      throw this.#refusal ?? this.#unguarded(() => this.#withAdvice(error));
    } finally {
      this.#mode = null;
    }
  }

  /** Explains a missing column that only the steps of a view or trigger name. */
  #withAdvice(error: unknown): unknown {
    const { errcode, message } = Object(error);
    const [, column] = /no such column: (.+\..+)$/.exec(message) ?? [];
    if (errcode !== 1 || column === undefined) return error;
    const isNamed = (text: string) => text.replace(/["`[\]]/g, '').includes(column);
    const objects = this.#db
      .prepare('SELECT type, name, sql FROM sqlite_schema ORDER BY name')
      .all()
      .filter(({ sql }) => isNamed(String(sql)) && !isNamed(withoutSteps(String(sql))))
      .map(({ type, name }) => `the ${type} ${name}`);
    if (objects.length === 0) return error;
    return new Error(
      `${message}. A join may need it to count its steps. Drop ${objects.join(' and ')} before you change ` +
        'what it reads, and create it anew afterwards.',
    );
  }

  #execute(mode: Mode, [text, values, failure]: Statement['parts']): unknown[] {
    this.#changes = [];
    const cached = mode === 'command' ? this.#statements.get(text) : undefined;
    const { statement, tables, hasColumns, dryRun } = cached ?? this.#prepare(mode, text);
    if (mode === 'command') this.#refuseDropOfParent();
    this.#watchTables(this.#changes.length === 0);
    // A number would be bound as REAL.
    const bound = values.map((value) => (Number.isSafeInteger(value) ? BigInt(Number(value)) : value));
    dryRun?.all(...bound);
    // Iterating is slower, but can stop before a result has filled the memory.
    const rows = hasColumns ? this.#collect(statement.iterate(...bound)) : statement.all(...bound);
    if (this.#refusal !== null) throw this.#refusal;
    if (mode === 'command') {
      this.#refuseContentOption(text);
      this.#unguarded(() => this.#refuseRandomNamesInNewTables());
      for (const table of tables) this.#unguarded(() => this.#refuseLargestRowid(table));
    }
    if (typeof failure !== 'string' || rows.length > 0) return rows;
    throw hasColumns ? new Error(failure) : new Refusal(`orFail needs RETURNING: ${text}`);
  }

  #collect(rows: ReturnType<StatementSync['iterate']>): unknown[] {
    const collected: unknown[] = [];
    try {
      for (const row of rows) collected.push(this.#rowToJson(row));
      return collected;
    } finally {
      // After an error, Node.js does not reset the statement, and would throw again at its next use.
      rows.return?.();
    }
  }

  #rowToJson(row: Record<string, SQLOutputValue>): unknown {
    this.#limits.countResult(row);
    const json: Record<string, unknown> = Object.create(null);
    for (const [name, value] of Object.entries(row)) {
      const isSafe = typeof value === 'bigint' && Number.isSafeInteger(Number(value));
      const written = name === 'sql' && typeof value === 'string' ? withoutSteps(value) : value;
      json[name] = isSafe ? Number(value) : toJson(written);
    }
    return json;
  }

  #watchTables(isWanted: boolean): void {
    if (this.#areTablesWatched === isWanted) return;
    this.#unguarded(() => (isWanted ? watchTables(this.#db) : unwatchTables(this.#db)));
    this.#areTablesWatched = isWanted;
  }

  #prepare(mode: Mode, text: string): Prepared {
    if (mode === 'command') refuseWords(text);
    const tables = new Set<string>();
    let statement = this.#prepareGuarded(text, tables);
    const { sourceSQL } = statement;
    if (hasStatement(text.slice(sourceSQL.length)))
      throw new Refusal(`pass one statement at a time: ${text}`);
    const counted = this.#unguarded(() => withSteps(sourceSQL, this.#db));
    // SQLite prepares a cached statement again after a query, under the authorizer. So it must pass now, or
    // only the members that have served a query would refuse it.
    if (counted !== sourceSQL) statement = this.#prepareGuarded(counted, tables);
    if (mode === 'command') refuseRandomNames(statement.columns());
    statement.setReadBigInts(true);
    const dryText = mode === 'command' ? this.#unguarded(() => dryRunOf(counted, this.#db)) : null;
    const dryRun = dryText === null ? null : this.#prepareGuarded(dryText, tables);
    const prepared = { statement, tables, hasColumns: statement.columns().length > 0, dryRun };
    // A change of the schema may yet be undone.
    if (mode === 'command' && !this.#hasChangedSchema) {
      if (this.#statements.size === MAX_CACHED_STATEMENTS) this.#statements.clear();
      this.#statements.set(text, prepared);
    }
    return prepared;
  }

  #prepareGuarded(text: string, tables: Set<string>): StatementSync {
    this.#tables = tables;
    try {
      return this.#db.prepare(text);
    } finally {
      this.#tables = null;
    }
  }

  #authorize(action: Action): number {
    if (this.#mode === null) return SQLITE_OK;
    const objection = objections[this.#mode](action);
    if (objection !== null) {
      this.#refusal ??= new Refusal(objection);
      return SQLITE_DENY;
    }
    if (action.code === SQLITE_INSERT || action.code === SQLITE_UPDATE) this.#tables?.add(action.name);
    if (!DATA.has(action.code)) {
      this.#changes.push(action);
      // A cached statement would keep its old columns and `tables`, except on a member that has restarted.
      this.#hasChangedSchema = true;
      this.#statements.clear();
      this.#probes.clear();
    }
    return SQLITE_OK;
  }

  /** DROP TABLE first deletes all rows, and that cascades. */
  #refuseDropOfParent(): void {
    const parent = this.#changes.find(({ code }) => code === SQLITE_DROP_TABLE)?.name;
    if (parent === undefined) return;
    const children = `
      SELECT t.name FROM sqlite_schema t, pragma_foreign_key_list(t.name) k
      WHERE t.type = 'table' AND t.name != :parent AND k."table" = :parent COLLATE NOCASE ORDER BY 1`;
    const child = this.#unguarded(() => this.#db.prepare(children).get({ parent }))?.name;
    if (child === undefined) return;
    throw new Refusal(
      `${child} refers to ${parent}, so DROP TABLE could delete or change its rows. To rebuild ${parent}, ` +
        `create ${parent}_new, and ${child}_new with REFERENCES ${parent}_new; copy both; ` +
        `drop ${child}, then ${parent}; rename both.`,
    );
  }

  /**
   * If a full-text index is out of step with text that is kept elsewhere, SQLite reports corruption, which
   * stops every member. The option has many spellings, so look at its effect: no table is created for the
   * text, except with `contentless_unindexed`.
   */
  #refuseContentOption(text: string): void {
    const table = this.#changes.find(({ code }) => code === SQLITE_CREATE_VTABLE);
    if (table === undefined || !/^fts/i.test(String(table.detail))) return;
    const isContent = ({ code, name }: Action) =>
      code === SQLITE_CREATE_TABLE && name === `${table.name}_content`;
    if (this.#changes.some(isContent) && !/contentless_u/i.test(text)) return;
    throw new Refusal(
      `the full-text table ${table.name} must keep its own text. Remove the content option. ` +
        `In its triggers, replace the 'delete' command with DELETE FROM ${table.name} ` +
        "WHERE rowid = the old row's key.",
    );
  }

  #refuseRandomNamesInNewTables(): void {
    for (const { code, name } of this.#changes)
      if (code === SQLITE_CREATE_TABLE)
        refuseRandomNames(this.#db.prepare('SELECT name FROM pragma_table_info(?)').all(name));
  }

  #callFunction(name: string, values: SQLOutputValue[]): SQLOutputValue {
    if (DATES.includes(name)) this.#limits.countDate();
    if (this.#mode !== 'command') {
      if (name !== 'changes' && name !== 'last_insert_rowid') return calculate(name, values, false);
      // These two describe this connection, and `run` reports them.
      const statement = this.#db.prepare('SELECT 1');
      statement.setReadBigInts(true);
      const { changes, lastInsertRowid } = statement.run();
      return name === 'changes' ? changes : lastInsertRowid;
    }
    try {
      if (DATES.includes(name)) return calculate(name, values, true);
    } catch (error) {
      if (!/non-deterministic/.test(String(error))) throw error;
      throw new Refusal(`${name}() would read the clock or the time zone. ${USE_A_VALUE}`);
    }
    throw new Refusal(varies(name));
  }

  /** Once a table has the largest rowid, SQLite picks the next ones at random. */
  #refuseLargestRowid(table: string): void {
    const probes = this.#probes.get(table) ?? this.#prepareProbes(table);
    if (probes.some((probe) => probe.get() !== undefined))
      throw new Refusal(`after the rowid ${LARGEST_ROWID}, the next one would be random. Use a smaller key.`);
  }

  #prepareProbes(table: string): StatementSync[] {
    // A virtual table keeps its rows in shadow tables, whose names begin with its own.
    const tables = this.#db.prepare(`
      SELECT format('"%w"', name) AS quoted FROM pragma_table_list
      WHERE type IN ('table', 'shadow') AND NOT wr
        AND (name = :table OR (type = 'shadow' AND instr(name, :table) = 1))`);
    const probes = tables
      .all({ table })
      .map(({ quoted }) => this.#db.prepare(`SELECT 1 FROM ${quoted} WHERE _rowid_ = ${LARGEST_ROWID}`));
    if (!this.#hasChangedSchema) this.#probes.set(table, probes);
    return probes;
  }

  #unguarded<Result>(inspect: () => Result): Result {
    const mode = this.#mode;
    this.#mode = null;
    try {
      return inspect();
    } finally {
      this.#mode = mode;
    }
  }
}

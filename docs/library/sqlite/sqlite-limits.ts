/** Limits the work of a request. It is counted and not timed, so that all members refuse the same ones. */

import type { DatabaseSync } from 'node:sqlite';
import { quote, stepWithBytes } from './sqlite-loops.js';

/** The log is replayed under these limits. So change them as you would upgrade SQLite: after a save. */
const MAX_STEPS = 10_000_000;
const BYTES_PER_STEP = 100;
/** A call of a date function takes about as long as this many steps. */
const STEPS_PER_DATE = 10;
/** Of the date calls between two steps, only this many count. More come from one pass over a table. */
const MAX_DATES_PER_STEP = 20;
const MAX_BYTES = 64 * 1024 * 1024;
/**
 * SQLite reports an exhausted AUTOINCREMENT as a full disk, and may undo all unsaved commands. No statement
 * can count from here to the end.
 */
const MAX_COUNTER = 2n ** 63n - 2n ** 40n;

/** A search of the text may find too much, which only costs a trigger. */
const TABLES = `
  SELECT t.name,
    s.sql LIKE '%AUTOINCREMENT%' AND 'sqlite_sequence' IN (SELECT name FROM sqlite_schema) AS hasCounter,
    EXISTS (SELECT 1 FROM sqlite_schema WHERE type = 'trigger' AND instr(lower(sql), lower(t.name)))
      AS isInTrigger
  FROM pragma_table_list t JOIN sqlite_schema s ON s.name = t.name AND s.type = 'table'
  WHERE t.type = 'table' AND t.name NOT GLOB 'sqlite_*' AND t.name != 'raft_save' ORDER BY 1`;

type Trigger = [event: 'INSERT' | 'UPDATE', condition: string, call: string];

/** Counts the bytes by which an UPDATE makes a row grow, unless they are few. */
function growthTrigger(columns: string[]): Trigger {
  const length = (row: string, column: string) => `ifnull(octet_length(${row}.${quote(column)}), 0)`;
  const growths = columns
    .slice(0, 999)
    .map((column) => `${length('NEW', column)} - ${length('OLD', column)}`);
  return ['UPDATE', `max(0, ${growths}) > ${BYTES_PER_STEP}`, `raft_step(${growths})`];
}

function counterTriggers(table: string, key: string): Trigger[] {
  const isTooLarge = `typeof(NEW.${quote(key)}) = 'integer' AND NEW.${quote(key)} > ${MAX_COUNTER}`;
  const isExhausted = `EXISTS (SELECT 1 FROM sqlite_sequence
    WHERE name = '${table.replaceAll("'", "''")}' AND CAST(seq AS INTEGER) > ${MAX_COUNTER})`;
  const advice = 'Use smaller keys, or lower the counter in sqlite_sequence.';
  const refuse = `RAISE(ABORT, 'Refused: AUTOINCREMENT ends at ${MAX_COUNTER}. ${advice}')`;
  return [
    ['INSERT', `${isTooLarge} OR ${isExhausted}`, refuse],
    ['UPDATE', isTooLarge, refuse],
  ];
}

/**
 * Creates temporary triggers for the writes that the text of a statement does not show. An INSERT gets one
 * only where it must, because that makes it much slower.
 */
export function watchTables(db: DatabaseSync): void {
  const columnsOf = db.prepare('SELECT name FROM pragma_table_info(?) ORDER BY pk DESC, cid');
  for (const [number, { name, hasCounter, isInTrigger }] of db.prepare(TABLES).all().entries()) {
    const table = String(name);
    const columns = columnsOf.all(table).map((column) => String(column.name));
    const triggers = [growthTrigger(columns)];
    if (hasCounter) triggers.push(...counterTriggers(table, String(columns[0])));
    if (isInTrigger) triggers.push(['INSERT', '1', stepWithBytes('NEW', columns)]);
    for (const [at, [event, condition, call]] of triggers.entries())
      db.exec(`CREATE TEMP TRIGGER raft_${number}_${at} BEFORE ${event} ON main.${quote(table)}
        WHEN ${condition} BEGIN SELECT ${call}; END`);
  }
}

/** The triggers name tables and columns, so they must go before the schema changes. */
export function unwatchTables(db: DatabaseSync): void {
  for (const { name } of db.prepare('SELECT name FROM sqlite_temp_schema').all())
    db.exec(`DROP TRIGGER temp.${name}`);
}

export class Limits {
  #steps = 0;
  #resultBytes = 0;
  /** The date calls since the last step. */
  #dates = 0;

  constructor(db: DatabaseSync) {
    Object(db).limits.length = MAX_BYTES;
    db.function('raft_step', { varargs: true }, (...lengths) => this.#step(lengths));
    db.function('raft_json', { useBigIntArguments: true }, (value) => {
      this.#step([Buffer.byteLength(String(value))]);
      return value;
    });
    // SQLite tests only deterministic conditions while it builds an automatic index.
    db.function('raft_row', { deterministic: true, useBigIntArguments: true }, (_rowid) => this.#step([]));
  }

  beginRequest(): void {
    this.#steps = 0;
    this.#resultBytes = 0;
    this.#dates = 0;
  }

  /** The next step pays for the call. So it is free in one pass over a table, which takes no steps. */
  countDate(): void {
    this.#dates += 1;
  }

  countResult(row: Record<string, unknown>): void {
    // Even a row of numbers, which have no length, takes memory and time.
    this.#resultBytes += 64;
    for (const name in row) this.#resultBytes += name.length + (Object(row[name]).length ?? 8);
    if (this.#resultBytes > MAX_BYTES)
      throw new Error(`Refused: the result exceeds ${MAX_BYTES} bytes. Read it in pages, with LIMIT.`);
  }

  #step(lengths: unknown[]): number {
    this.#steps += 1 + Math.min(this.#dates, MAX_DATES_PER_STEP) * STEPS_PER_DATE;
    this.#dates = 0;
    for (const bytes of lengths) if (Number(bytes) > 0) this.#steps += Number(bytes) / BYTES_PER_STEP;
    if (this.#steps <= MAX_STEPS) return 1;
    throw new Error(
      `Refused: the request takes more than ${MAX_STEPS} steps. End its recursion, give its joins a ` +
        'condition and an index, or split it into batches of rows.',
    );
  }
}

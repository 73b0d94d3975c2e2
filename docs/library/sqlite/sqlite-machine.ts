/** A SQLite database as a state machine on disk. One transaction lasts from each save to the next. */

import { hash, randomUUID } from 'node:crypto';
import fs from 'node:fs';
import { dirname, join } from 'node:path';
import type { DatabaseSync } from 'node:sqlite';
import { types } from 'node:util';
import type { DiskMachine, DiskSink, RaftError } from 'raftchart/node';
import { FileWorker, pragma, saveIdOf, sqlite, sync } from './sqlite-files.js';
import { Guards, isDeterministic, type Mode, refuseWords, type Sql, type Value } from './sqlite-guards.js';

type Procedures = Record<string, (sql: Sql, ...values: Value[]) => unknown>;
type Request = [name: string, ...values: Value[]];

export interface Definition {
  schema: string;
  commands: Procedures;
  queries: Procedures;
  /** Only for a definition that has run without sqlite-guards.ts: its log must replay as it ran then. */
  unchecked?: boolean;
}

/** JSON lacks bytes and large integers, so they become objects with one of these keys. */
const TAGS = ['$bytes', '$bigint', '$entries'];
const NEWLINE = 10;
const SYNC_BYTES = 16 * 1024 * 1024;

function tag(this: Record<string, unknown>, key: string, value: unknown): unknown {
  // For a Buffer, `value` is the result of its toJSON.
  const original = this[key];
  if (types.isUint8Array(original)) return { $bytes: Buffer.from(original).toString('base64') };
  if (typeof value === 'bigint') return { $bigint: String(value) };
  if (typeof value !== 'object' || value === null) return value;
  return TAGS.some((name) => name in value) ? { $entries: Object.entries(value) } : value;
}

function untag(_key: string, value: unknown): unknown {
  const { $bytes, $bigint, $entries } = Object(value);
  if ($bytes !== undefined) return new Uint8Array(Buffer.from($bytes, 'base64'));
  if ($bigint !== undefined) return BigInt($bigint);
  return $entries === undefined ? value : Object.fromEntries($entries);
}

/** A request is `[name, ...values]`. For the newline, see `modeOf`. */
export const encode = (value: unknown): Uint8Array => Buffer.from(`${JSON.stringify(value, tag)}\n`);

/** A result is `{ value }`, or `{ error }` if a command was refused. */
export function decode(bytes: Uint8Array) {
  const text = new TextDecoder().decode(bytes);
  // Parsing is several times slower with a reviver.
  return JSON.parse(text, text.includes('"$') ? untag : undefined);
}

function parse(request: Uint8Array): Request {
  const parts = decode(request);
  const isValue = (value: unknown) =>
    value === null || ['string', 'number', 'bigint'].includes(typeof value) || types.isUint8Array(value);
  if (Array.isArray(parts) && parts.every(isValue)) return [String(parts[0]), ...parts.slice(1)];
  throw new Error('A request is [name, ...values], with strings, numbers, bigints, bytes and null.');
}

function proposalError(command: Uint8Array): RaftError | null {
  try {
    parse(command);
    return null;
  } catch (error) {
    return error as RaftError; // The node wraps it.
  }
}

/** Takes a definition for each machine version, from 1 on. Create a new machine for each start. */
export function sqliteMachine(...definitions: Definition[]): DiskMachine {
  for (const { commands, queries } of definitions) {
    // It would go on after its result was sent, and its error would undo nothing.
    const late = [commands, queries].flatMap(Object.entries).find(([, run]) => types.isAsyncFunction(run));
    if (late !== undefined) throw new Error(`The procedure ${late[0]} is async. Make it synchronous.`);
  }
  const machine = new SqliteMachine(definitions);
  return {
    proposalError,
    open: (directory) => machine.open(directory),
    onVersion: (version) => machine.migrate(version),
    apply: (command) => machine.apply(command),
    query: (request) => machine.query(request),
    save: (id) => machine.save(id),
    size: () => machine.size(),
    read: (offset, target) => machine.read(offset, target),
    restore: () => machine.restore(),
    close: () => machine.close(),
  };
}

interface Version extends Definition {
  /** An empty file of this name records that the definition has run. Queries may change. */
  marker: string;
  /** The directory has the marker that a machine without guards writes. */
  hasRunUnguarded: boolean;
}

function versionOf(definition: Definition, number: number, files: string[]): Version {
  const { schema, commands } = definition;
  const name = `version-${number}-${hash('sha1', schema + Object.entries(commands).join())}`;
  const hasRunUnguarded = files.includes(name);
  return { ...definition, marker: hasRunUnguarded ? name : `${name}_guarded`, hasRunUnguarded };
}

/**
 * What has run without guards must replay without them, or acknowledged rows would vanish, even if nobody
 * has set `unchecked`. That is the schema, and the commands that lack the newline of `encode`.
 */
function modeOf({ unchecked, hasRunUnguarded }: Version, command?: Uint8Array): Mode {
  return unchecked || (hasRunUnguarded && command?.at(-1) !== NEWLINE) ? 'unchecked' : 'command';
}

const ERROR_WITH_ANY_DATA = /: syntax error$|^incomplete input|^unrecognized token|^cannot VACUUM/;

/** A migration that fails stops every member, so find that out at the start, on an empty database. */
function rehearse(versions: Version[]): void {
  const db = new sqlite.DatabaseSync(':memory:');
  let number = 0;
  try {
    for (const version of versions) {
      number += 1;
      if (modeOf(version) === 'command') refuseWords(version.schema);
    }
    const guards = new Guards(db);
    db.exec('BEGIN');
    for (const [at, version] of versions.entries()) {
      number = at + 1;
      // The first schema meets an empty database anyway, and may have run without a rehearsal.
      guards.isRehearsing = number > 1;
      guards.migrate(modeOf(version), version.schema);
    }
  } catch (error) {
    const { errcode, message } = Object(error);
    // Any other error of SQLite may be for lack of the real data.
    if (errcode === undefined || ERROR_WITH_ANY_DATA.test(message))
      throw new Error(`Definition ${number}: ${message}`, { cause: error });
  } finally {
    db.close();
  }
}

class SqliteMachine {
  readonly #definitions: Definition[];
  #versions: Version[] = [];
  #version = 0;
  #path = '';
  #worker: FileWorker | undefined;
  #db!: DatabaseSync;
  #guards!: Guards;
  /** For `read`. It outlives the connection, because closing it would drop SQLite's locks. */
  #file = -1;
  #isSaving = false;

  constructor(definitions: Definition[]) {
    this.#definitions = definitions;
  }

  async open(directory: string): Promise<number> {
    this.#path = join(directory, 'state.sqlite');
    this.#worker = new FileWorker();
    // A crash may have come between the commit of a save and the end of its checkpoint.
    await this.#worker.run('checkpoint', this.#path);
    const files = fs.readdirSync(directory);
    this.#versions = this.#definitions.map((definition, at) => versionOf(definition, at + 1, files));
    for (const name of files) {
      const path = join(directory, name);
      if (name.startsWith('incoming-')) fs.rmSync(path, { force: true });
      if (name.startsWith('version-') && !this.#versions.some(({ marker }) => marker === name))
        throw new Error(
          `A definition was edited or removed. Undo that, or if no result changes, delete ${path}`,
        );
    }
    const id = this.#connect();
    if (Math.max(this.#version, 1) < this.#versions.length) rehearse(this.#versions);
    this.migrate(1);
    return id;
  }

  migrate(target: number): void {
    if (target > this.#versions.length) throw new Error(`Version ${target} has no definition.`);
    for (const version of this.#versions.slice(this.#version, target)) {
      this.#guards.migrate(modeOf(version), version.schema);
      this.#version += 1;
      this.#db.exec(`PRAGMA user_version = ${this.#version}`);
    }
    for (const { marker } of this.#versions.slice(0, this.#version))
      fs.writeFileSync(join(dirname(this.#path), marker), '');
  }

  apply(command: Uint8Array): Uint8Array {
    // If this throws, the log was written for another machine.
    const request = parse(command);
    const version = this.#current();
    this.#db.exec('SAVEPOINT command');
    let result: Uint8Array;
    try {
      result = this.#call(modeOf(version, command), version.commands, request);
    } catch (error) {
      // The other members have no full disk or I/O error, so this one must stop, or it would diverge.
      if (!isDeterministic(error) || !this.#db.isTransaction) throw error;
      this.#db.exec('ROLLBACK TO command');
      result = Buffer.from(JSON.stringify({ error: error instanceof Error ? error.message : String(error) }));
    }
    this.#db.exec('RELEASE command');
    return result;
  }

  query(request: Uint8Array): Uint8Array {
    const { queries } = this.#current();
    this.#db.exec('PRAGMA query_only = ON');
    try {
      return this.#call('query', queries, parse(request));
    } finally {
      this.#db.exec('PRAGMA query_only = OFF');
    }
  }

  async save(id: number): Promise<void> {
    this.#requireTransaction();
    this.#db.exec(`UPDATE raft_save SET id = ${id}; PRAGMA application_id = ${id % 2 ** 31}; COMMIT`);
    this.#isSaving = true;
    try {
      await this.#worker?.run('checkpoint', this.#path);
    } finally {
      this.#isSaving = false;
    }
    // If a file was deleted, the checkpoint has gone elsewhere, and `read` would serve an old state.
    const header = Buffer.alloc(100);
    fs.readSync(this.#file, header, 0, header.length, 0);
    if (header.readInt32BE(68) !== id % 2 ** 31)
      throw new Error(`${this.#path} lacks the save, and may have been deleted`);
    this.#begin();
  }

  /** In WAL mode, only a checkpoint changes the database file. So between saves it is the saved state. */
  size(): number {
    return fs.fstatSync(this.#file).size;
  }

  read(offset: number, target: Uint8Array): void {
    const bytes = fs.readSync(this.#file, target, 0, target.length, offset);
    if (bytes < target.length) throw new Error(`${this.#path} is truncated.`);
  }

  restore(): DiskSink {
    const incoming = join(dirname(this.#path), `incoming-${randomUUID()}`);
    const syncs: unknown[] = [];
    let bytes = 0;
    return {
      write: (chunk) => {
        fs.appendFileSync(incoming, chunk, { mode: 0o600 });
        bytes += chunk.length;
        // One large sync at the end would stall the log on the same disk.
        if (bytes > (syncs.length + 1) * SYNC_BYTES) syncs.push(this.#worker?.run('sync', incoming));
      },
      verify: async () => {
        await Promise.all([...syncs, this.#worker?.run('verify', incoming)]);
      },
      finish: () => this.#replaceWith(incoming),
      abandon: () => fs.rm(incoming, () => {}), // If it fails, `open` removes the file.
    };
  }

  async close(): Promise<void> {
    await this.#worker?.close();
    this.#disconnect();
    if (this.#file !== -1) fs.closeSync(this.#file);
    this.#file = -1;
  }

  #call(mode: Mode, procedures: Procedures, [name, ...values]: Request): Uint8Array {
    const procedure = Object.hasOwn(procedures, name) ? procedures[name] : undefined;
    if (procedure === undefined) throw new Error(`Version ${this.#version} has no procedure ${name}.`);
    const value = this.#guards.run(mode, (sql) => procedure.call(procedures, sql, ...values));
    return Buffer.from(JSON.stringify({ value }, mode === 'unchecked' ? undefined : tag));
  }

  #current(): Version {
    this.#requireTransaction();
    const version = this.#versions[this.#version - 1];
    if (version === undefined) throw new Error(`Version ${this.#version} has no definition.`);
    return version;
  }

  /** After an I/O error, even in a query, SQLite may have undone the unsaved commands. */
  #requireTransaction(): void {
    if (!this.#isSaving && !this.#db.isTransaction)
      throw new Error(`The transaction in ${this.#path} has ended. Restart the server.`);
  }

  /** Only `save` commits a valid id. A start must refuse any other commit, or it would repeat commands. */
  #begin(): void {
    this.#db.exec(
      'BEGIN; CREATE TABLE IF NOT EXISTS raft_save AS SELECT 0 AS id; UPDATE raft_save SET id = 0',
    );
  }

  #connect(): number {
    this.#db = new sqlite.DatabaseSync(this.#path, { timeout: 5000 });
    this.#guards = new Guards(this.#db);
    this.#file = fs.openSync(this.#path, 'r');
    const id = saveIdOf(this.#db, this.#path);
    // This connection never syncs: the worker does, in its checkpoint.
    this.#db.exec('PRAGMA journal_mode = WAL; PRAGMA wal_autocheckpoint = 0; PRAGMA synchronous = OFF');
    this.#begin();
    this.#version = Number(pragma(this.#db, 'user_version'));
    return id;
  }

  #disconnect(): void {
    if (!this.#db?.isOpen) return;
    if (this.#db.isTransaction) this.#db.exec('ROLLBACK');
    // After a failed save, closing runs a checkpoint, which must sync before it deletes the WAL.
    this.#db.exec('PRAGMA synchronous = FULL');
    this.#db.close();
  }

  #replaceWith(incoming: string): void {
    this.#disconnect();
    // The old WAL goes first, so that it never meets the new file. It has no commit that could be lost.
    for (const suffix of ['-wal', '-shm']) fs.rmSync(this.#path + suffix, { force: true });
    fs.renameSync(incoming, this.#path);
    sync(dirname(this.#path));
    fs.close(this.#file); // This frees the old file, which takes a while.
    this.#file = -1;
    this.#connect();
    this.migrate(1);
  }
}

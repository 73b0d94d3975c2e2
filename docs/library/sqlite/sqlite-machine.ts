/** A SQLite database as a state machine on disk. One transaction lasts from each save to the next. */

import { randomUUID } from 'node:crypto';
import fs from 'node:fs';
import { dirname, join } from 'node:path';
import type { DatabaseSync } from 'node:sqlite';
import type { DiskMachine, DiskSink, RaftError } from 'raftchart/node';
import { fromJson, type Statement } from './sql.js';
import { FileWorker, NO_SAVE, saveIdOf, sqlite, sync } from './sqlite-files.js';
import { Guards, isDeterministic } from './sqlite-guards.js';

const SYNC_BYTES = 16 * 1024 * 1024;

function parse(request: Uint8Array): Statement['parts'][] {
  return JSON.parse(new TextDecoder().decode(request)).map((parts: unknown) => {
    const [text, values, failure] = Array.isArray(parts) ? parts : [];
    if (typeof text === 'string' && Array.isArray(values)) return [text, values.map(fromJson), failure];
    throw new Error('This is not a list of statements. Make requests with sql.ts.');
  });
}

/** Proposals are checked, so any other command was written for another machine. Skipping it would lose it. */
function parseLogged(command: Uint8Array): Statement['parts'][] {
  try {
    return parse(command);
  } catch (cause) {
    throw new Error(
      'The log has a command of another state machine. Nothing is lost: start the previous program, stop ' +
        'the writes, take a backup, and restore it for this program.',
      { cause },
    );
  }
}

const answer = (result: unknown) => Buffer.from(JSON.stringify(result));

/** Create a new one for each start. */
export class SqliteMachine implements DiskMachine {
  #path = '';
  #worker: FileWorker | undefined;
  #db!: DatabaseSync;
  #guards!: Guards;
  /** For `read`. It outlives the connection, because closing it would drop SQLite's locks. */
  #file = -1;
  #isSaving = false;

  async open(directory: string): Promise<number> {
    this.#path = join(directory, 'state.sqlite');
    this.#worker = new FileWorker();
    // A crash may have come between the commit of a save and the end of its checkpoint.
    await this.#worker.run('checkpoint', this.#path);
    for (const name of fs.readdirSync(directory))
      if (name.startsWith('incoming-')) fs.rmSync(join(directory, name), { force: true });
    return this.#connect();
  }

  proposalError(command: Uint8Array): RaftError | null {
    try {
      parse(command);
      return null;
    } catch (error) {
      return error as RaftError; // The node wraps it.
    }
  }

  apply(command: Uint8Array): Uint8Array {
    const statements = parseLogged(command);
    this.#requireTransaction();
    this.#db.exec('SAVEPOINT command');
    let result: Uint8Array;
    try {
      result = answer(this.#guards.run('command', statements));
    } catch (error) {
      // The other members have no full disk or I/O error, so this one must stop, or it would diverge.
      if (!isDeterministic(error) || !this.#db.isTransaction) throw error;
      this.#db.exec('ROLLBACK TO command');
      result = answer({ error: Object(error).message });
    }
    this.#db.exec('RELEASE command');
    return result;
  }

  query(request: Uint8Array): Uint8Array {
    this.#requireTransaction();
    this.#db.exec('PRAGMA query_only = ON');
    try {
      return answer(this.#guards.run('query', parse(request)));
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

  /** After an I/O error, even in a query, SQLite may have undone the unsaved commands. */
  #requireTransaction(): void {
    if (!this.#isSaving && !this.#db.isTransaction)
      throw new Error(`The transaction in ${this.#path} has ended. Restart the server.`);
  }

  /**
   * Marks the transaction as no save. A start must refuse any other commit, or it would repeat commands. The
   * mark is in the header, which stays in memory. A page that `save` had to replace in the WAL would make
   * its COMMIT compute the checksums of the whole WAL again, on the event loop.
   */
  #begin(): void {
    this.#db.exec(`BEGIN; PRAGMA application_id = ${NO_SAVE}`);
    this.#db.exec('CREATE TABLE IF NOT EXISTS raft_save AS SELECT 0 AS id');
  }

  #connect(): number {
    this.#db = new sqlite.DatabaseSync(this.#path, { timeout: 5000 });
    this.#file = fs.openSync(this.#path, 'r');
    const id = saveIdOf(this.#db, this.#path);
    // This connection never syncs: the worker does, in its checkpoint.
    this.#db.exec('PRAGMA journal_mode = WAL; PRAGMA wal_autocheckpoint = 0; PRAGMA synchronous = OFF');
    this.#guards = new Guards(this.#db);
    this.#begin();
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
  }
}

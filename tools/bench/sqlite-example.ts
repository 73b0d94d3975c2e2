/**
 * Loads docs/library/sqlite, so that tests and benchmarks run what users copy. It is compiled with the types
 * of a newer Node.js, and its worker thread must stay a file of its own, so no bundle may include it.
 */

import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { DiskMachine } from '../../runtime/raft/disk-machine.ts';

export type Row = Record<string, unknown>;

export interface Statement {
  readonly parts: readonly [text: string, values: readonly unknown[], failure?: string];
  orFail(message: string): Statement;
}

/** A subclass can override `apply` only if it is declared as a method. */
export interface SqliteMachine extends DiskMachine {
  apply(command: Uint8Array): Uint8Array;
}

type Writer = { propose(command: Uint8Array): Promise<Uint8Array> };
type Reader = { read(query: Uint8Array): Promise<Uint8Array> };
type Transfer = { payer: string; payee: string; amount: number; memo: string };

export interface SqliteExample {
  readonly SqliteMachine: new () => SqliteMachine;
  readonly Statement: new (text: string, values: readonly unknown[]) => Statement;
  sql(texts: TemplateStringsArray, ...values: unknown[]): Statement;
  encode(statements: readonly Statement[]): Uint8Array;
  decode(result: Uint8Array): Row[][];
  write(session: Writer, ...statements: Statement[]): Promise<Row[][]>;
  read(node: Reader, ...statements: Statement[]): Promise<Row[][]>;
  migrate(session: Writer, migrations: readonly Statement[][]): Promise<void>;
  /** The bank. */
  readonly migrations: Statement[][];
  transfer(session: Writer, transfer: Transfer): Promise<void>;
}

/** Where `npm run compile` puts the example, from the root of the repository. */
export const SQLITE_EXAMPLE = 'dist/docs/library/sqlite';

/** `folder` is the absolute path of `SQLITE_EXAMPLE`. */
export async function importSqliteExample(folder: string): Promise<SqliteExample> {
  const load = (name: string) => import(pathToFileURL(join(folder, name)).href);
  return { ...(await load('sqlite-machine.js')), ...(await load('sql.js')), ...(await load('bank.js')) };
}

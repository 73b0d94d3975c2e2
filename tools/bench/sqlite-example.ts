/**
 * Loads docs/library/sqlite, so that tests and benchmarks run what users copy. It is compiled with the types
 * of a newer Node.js, and its worker thread must stay a file of its own, so no bundle may include it.
 */

import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { DiskMachine } from '../../runtime/raft/disk-machine.ts';

export type Sql = (text: string, ...values: unknown[]) => unknown[];
type Procedures = Record<string, (sql: Sql, ...values: never[]) => unknown>;

export interface Definition {
  readonly schema: string;
  readonly commands: Procedures;
  readonly queries: Procedures;
  readonly unchecked?: boolean;
}

export interface SqliteExample {
  readonly bank: Definition;
  sqliteMachine(...definitions: Definition[]): DiskMachine;
  encode(request: readonly unknown[]): Uint8Array;
  decode(result: Uint8Array): { readonly value?: unknown; readonly error?: string };
}

/** Where `npm run compile` puts the example, from the root of the repository. */
export const SQLITE_EXAMPLE = 'dist/docs/library/sqlite';

/** `folder` is the absolute path of `SQLITE_EXAMPLE`. */
export async function importSqliteExample(folder: string): Promise<SqliteExample> {
  const load = (name: string) => import(pathToFileURL(join(folder, name)).href);
  return { ...(await load('sqlite-machine.js')), ...(await load('bank.js')) };
}

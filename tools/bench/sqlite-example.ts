/** The modules of docs/library/on-disk.md. Members import this file, so it must not load the compiler. */

import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { DiskMachine } from '../../runtime/raft/disk-machine.ts';

export type Sql = (text: string, ...values: unknown[]) => unknown[];
type Procedures = Record<string, (sql: Sql, ...values: never[]) => unknown>;

export interface Definition {
  readonly schema: string;
  readonly commands: Procedures;
  readonly queries: Procedures;
}

interface SqliteExample {
  readonly bank: Definition;
  sqliteMachine(...definitions: Definition[]): DiskMachine;
  encode(request: readonly unknown[]): Uint8Array;
  decode(result: Uint8Array): { readonly value?: unknown; readonly error?: string };
}

/** `folder` is that of `extractSqliteExample`. */
export async function importSqliteExample(folder: string): Promise<SqliteExample> {
  const load = (name: string) => import(pathToFileURL(join(folder, name)).href);
  return { ...(await load('sqlite-machine.js')), ...(await load('bank.js')) };
}

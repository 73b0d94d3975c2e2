/** The machine of docs/library/sqlite without a node. */

import { createRequire } from 'node:module';
import { join } from 'node:path';
import { onTestFinished, vi } from 'vitest';
import { defined } from '../../../runtime/base/assert.ts';
import {
  importSqliteExample,
  type Row,
  SQLITE_EXAMPLE,
  type Statement,
} from '../../../tools/bench/sqlite-example.ts';
import { repository } from '../../../tools/build/repository.ts';
import { newDirectory } from '../../setup/new-directory.ts';

export const exampleFolder = join(repository, SQLITE_EXAMPLE);
export const example = await importSqliteExample(exampleFolder);
export const { DatabaseSync } = createRequire(import.meta.url)('node:sqlite');

export type Result = { readonly rows?: Row[][]; readonly error?: string };

export const statementOf = (text: string | Statement): Statement =>
  typeof text === 'string' ? new example.Statement(text, []) : text;

export function resultOf(bytes: Uint8Array): Result {
  try {
    return { rows: example.decode(bytes) };
  } catch (error) {
    return { error: Object(error).message };
  }
}

/** An empty database gets the tables of the bank. */
export async function open(directory = newDirectory()) {
  const machine = new example.SqliteMachine();
  onTestFinished(() => machine.close());
  // The machine keeps its connection to itself, and tests need it to cause faults.
  const spy = vi.spyOn(DatabaseSync.prototype, 'setAuthorizer');
  const { contexts } = spy.mock;
  const id = await Promise.resolve(machine.open(directory)).finally(() => spy.mockRestore());
  const connection = defined(contexts[0]) as { exec(text: string): void; isTransaction: boolean };
  const session = { propose: async (command: Uint8Array) => machine.apply(command) };
  await example.migrate(session, example.migrations);
  const apply = (...statements: (string | Statement)[]) =>
    resultOf(machine.apply(example.encode(statements.map(statementOf))));
  const openAccount = (name: string) => apply(example.sql`INSERT INTO accounts VALUES (${name}, 1)`);
  const query = (...statements: (string | Statement)[]) =>
    example.decode(machine.query(example.encode(statements.map(statementOf)))).at(-1);
  const names = () => query('SELECT name FROM accounts')?.map(({ name }) => name);
  const saved = () => {
    const bytes = Buffer.alloc(machine.size());
    machine.read(0, bytes);
    return bytes;
  };
  return { machine, directory, id, connection, session, apply, openAccount, query, names, saved };
}

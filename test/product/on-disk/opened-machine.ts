/** The machine of docs/library/sqlite without a node, with procedures that run any statement. */

import { createRequire } from 'node:module';
import { join } from 'node:path';
import { onTestFinished, vi } from 'vitest';
import { defined } from '../../../runtime/base/assert.ts';
import {
  type Definition,
  importSqliteExample,
  SQLITE_EXAMPLE,
  type Sql,
} from '../../../tools/bench/sqlite-example.ts';
import { repository } from '../../../tools/build/repository.ts';
import { newDirectory } from '../../setup/new-directory.ts';

export const example = join(repository, SQLITE_EXAMPLE);
const { bank, sqliteMachine, encode, decode } = await importSqliteExample(example);

export { decode, encode, sqliteMachine };
export const { DatabaseSync } = createRequire(import.meta.url)('node:sqlite');

export const run = (sql: Sql, text: string, ...values: unknown[]) => sql(text, ...values);

function attempt(sql: Sql, text: string): unknown {
  try {
    return sql(text);
  } catch {
    return 'caught';
  }
}

export const first: Definition = { ...bank, commands: { ...bank.commands, run, attempt }, queries: { run } };

export async function open(directory = newDirectory(), definitions = [first]) {
  const machine = sqliteMachine(...definitions);
  onTestFinished(() => machine.close());
  // The machine keeps its connection to itself, and tests need it to cause faults.
  const spy = vi.spyOn(DatabaseSync.prototype, 'setAuthorizer');
  const { contexts } = spy.mock;
  const id = await Promise.resolve(machine.open(directory)).finally(() => spy.mockRestore());
  const connection = defined(contexts[0]) as { exec(text: string): void; isTransaction: boolean };
  const apply = (...request: unknown[]) => decode(machine.apply(encode(request)));
  const query = (text = 'SELECT name FROM accounts', ...values: unknown[]) =>
    decode(machine.query(encode(['run', text, ...values]))).value;
  const saved = () => {
    const bytes = Buffer.alloc(machine.size());
    machine.read(0, bytes);
    return bytes;
  };
  return { machine, directory, id, connection, apply, query, saved };
}

/** A member with the bank of docs/library/sqlite. It reports when a save or a restore begins. */

import module from 'node:module';
import {
  type ClientSession,
  onDisk,
  openNode,
  openSession,
  RaftError,
  SessionMachine,
} from '../../../runtime/entry-points/node.ts';
import { importSqliteExample } from '../../../tools/bench/sqlite-example.ts';
import type { MemberOptions } from '../../../tools/bench/with-servers.ts';
import { fail, report, serve, workerOptions } from '../../../tools/verification/torture/worker-side.ts';

const { example, ...options } = workerOptions<MemberOptions & { readonly example: string }>();
const { SqliteMachine, Statement, migrate, migrations, read, sql, transfer, write } =
  await importSqliteExample(example);

class ObservedMachine extends SqliteMachine {
  override save(id: number) {
    report({ kind: 'save' });
    return super.save(id);
  }

  override restore() {
    report({ kind: 'restore' });
    return super.restore();
  }
}

const node = await openNode({
  ...options,
  clusterToken: 'bank',
  timers: { electionTimeoutMs: 200, heartbeatIntervalMs: 25 },
  stateMachine: new SessionMachine(onDisk(new ObservedMachine(), { maxUnsavedBytes: 128 * 1024 })),
  onFailure: (reason) => fail(String(reason)),
});
// Node.js would write this cache at an exit, which a killed process never reaches.
Reflect.get(module, 'flushCompileCache')();
let session: ClientSession | undefined;

/** Whitespace after the JSON of a command. With it, a member that is down soon needs a transfer. */
const PADDING = Buffer.alloc(6000, ' ');

async function openedSession(): Promise<ClientSession> {
  session ??= await openSession(node);
  return session;
}

const calls = {
  async openAccount(name: string, balance: number) {
    const writer = await openedSession();
    await migrate(writer, migrations);
    await write(writer, sql`INSERT OR IGNORE INTO accounts VALUES (${name}, ${balance})`);
  },
  async pay(memo: string) {
    const writer = await openedSession();
    const padded = (command: Uint8Array) => writer.propose(Buffer.concat([command, PADDING]));
    await transfer({ propose: padded }, { payer: 'Ann', payee: 'Bob', amount: 1, memo });
  },
  read: async (text: string) => (await read(node, new Statement(text, [])))[0],
  status: () => node.status(),
};
export type BankCalls = typeof calls;
serve(calls, (cause) => {
  if (!(cause instanceof RaftError) || cause.name === 'QueryFailedError') throw cause;
  return { kind: 'unknown', reason: cause.message };
});

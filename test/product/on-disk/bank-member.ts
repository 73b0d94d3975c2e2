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
const { bank, sqliteMachine, encode, decode } = await importSqliteExample(example);

const machine = sqliteMachine(bank);
const observed = {
  ...machine,
  save(id: number) {
    report({ kind: 'save' });
    return machine.save(id);
  },
  restore() {
    report({ kind: 'restore' });
    return machine.restore();
  },
};
const node = await openNode({
  ...options,
  clusterToken: 'bank',
  timers: { electionTimeoutMs: 200, heartbeatIntervalMs: 25 },
  stateMachine: new SessionMachine(onDisk(observed, { maxUnsavedBytes: 128 * 1024 })),
  onFailure: (reason) => fail(String(reason)),
});
// Node.js would write this cache at an exit, which a killed process never reaches.
Reflect.get(module, 'flushCompileCache')();
let session: ClientSession | undefined;

const calls = {
  async propose(...request: unknown[]) {
    session ??= await openSession(node);
    return decode(await session.propose(encode(request)));
  },
  read: async (...request: unknown[]) => decode(await node.read(encode(request))).value,
  status: () => node.status(),
};
export type BankCalls = typeof calls;
serve(calls, (cause) => {
  if (!(cause instanceof RaftError) || cause.name === 'QueryFailedError') throw cause;
  return { kind: 'unknown', reason: cause.message };
});

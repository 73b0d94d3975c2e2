/** What a cluster on docs/library/sqlite has acknowledged stays, whatever program starts next. */

import { execFileSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { transformSync } from 'esbuild';
import { expect, it, onTestFinished } from 'vitest';
import { defined } from '../../../runtime/base/assert.ts';
import {
  backUp,
  type DiskMachine,
  onDisk,
  openNode,
  openSession,
  restoreBackup,
  SessionMachine,
} from '../../../runtime/entry-points/node.ts';
import { freePeers } from '../../../tools/bench/with-servers.ts';
import { newDirectory } from '../../setup/new-directory.ts';
import { eventually, HUNG_MS } from '../server/eventually.ts';
import { example } from './opened-machine.ts';

const { SqliteMachine, migrate, migrations, read, sql, transfer, write } = example;
const IDS = ['n1', 'n2', 'n3'];
/**
 * The example of release 0.5.0, whose log holds calls of JavaScript. A shallow clone lacks the commit.
 * Made with `git archive -9 -o sqlite-20aa0d26.tgz 20aa0d26:docs/library/sqlite`.
 */
const OLD_EXAMPLE = join(import.meta.dirname, 'fixtures/sqlite-20aa0d26.tgz');

async function importOldExample() {
  const folder = newDirectory();
  execFileSync('tar', ['-xzf', OLD_EXAMPLE, '-C', folder]);
  writeFileSync(join(folder, 'package.json'), '{ "type": "module" }');
  for (const name of ['bank', 'sqlite-files', 'sqlite-guards', 'sqlite-machine']) {
    const source = readFileSync(join(folder, `${name}.ts`), 'utf8');
    writeFileSync(join(folder, `${name}.js`), transformSync(source, { loader: 'ts' }).code);
  }
  const load = (name: string) => import(pathToFileURL(join(folder, name)).href);
  return { ...(await load('sqlite-machine.js')), ...(await load('bank.js')) };
}

/** Rejects if a member does not start, and `failure` does if one stops later. */
async function start(
  folder: string,
  peers: Record<string, string>,
  machineOf: () => DiskMachine,
  machineVersion = 1,
) {
  let onFailure: (reason: unknown) => void = () => {};
  const failure = new Promise<never>((_, reject) => {
    onFailure = reject;
  });
  failure.catch(() => {});
  const openMember = (id: string) =>
    openNode({
      id,
      peers,
      machineVersion,
      onFailure,
      dataDir: join(folder, id),
      clusterToken: 'bank',
      timers: { electionTimeoutMs: 150, heartbeatIntervalMs: 20 },
      requestLimits: { requestTimeoutMs: HUNG_MS },
      stateMachine: new SessionMachine(onDisk(machineOf())),
      onProblem: () => {},
    });
  const starts = await Promise.allSettled(IDS.map(openMember));
  const nodes = starts.flatMap((one) => (one.status === 'fulfilled' ? [one.value] : []));
  for (const one of starts) if (one.status === 'rejected') onFailure(one.reason);
  const stop = () => Promise.allSettled(nodes.map((node) => node.close()));
  onTestFinished(async () => void (await stop()));
  return { nodes, failure, stop };
}

it('rows made from the clock and an edited constant are on all members after a restart', async () => {
  const [folder, peers] = [newDirectory(), await freePeers(IDS)];
  const before = await start(folder, peers, () => new SqliteMachine());
  const session = await openSession(defined(before.nodes[0]));
  await migrate(session, [[sql`CREATE TABLE payments (id, time, amount)`]]);
  const payUpTo = (limit: number) =>
    sql`INSERT INTO payments SELECT ${randomUUID()}, ${Date.now()}, 800 WHERE 800 <= ${limit} RETURNING *`;

  const acknowledged = await write(session, payUpTo(1000));
  await before.stop();
  const { nodes } = await start(folder, peers, () => new SqliteMachine());
  await write(await openSession(defined(nodes[0])), payUpTo(500));

  expect(acknowledged.flat()).toHaveLength(1);
  for (const node of nodes) expect(await read(node, sql`SELECT * FROM payments`)).toEqual(acknowledged);
});

it('a cluster moves from the old example through a backup, and a shortcut loses nothing', async () => {
  const old = await importOldExample();
  const bank2 = { ...old.bank, schema: 'CREATE VIEW pairs AS SELECT a.name FROM accounts a, accounts b' };
  const [folder, moved, peers] = [newDirectory(), newDirectory(), await freePeers(IDS)];
  const startOld = () => start(folder, peers, () => old.sqliteMachine(old.bank, bank2), 2);
  const first = await startOld();
  const oldSession = await openSession(defined(first.nodes[0]));
  await oldSession.propose(old.encode(['openAccount', 'Ann', 100]));
  await oldSession.propose(old.encode(['openAccount', 'Bob', 0]));
  await oldSession.propose(old.encode(['transfer', 'Ann', 'Bob', 30, 'lunch']));
  await eventually('version 2', () => first.nodes.every((node) => node.status().machineVersion === 2));
  await first.stop();

  const shortcut = await start(folder, peers, () => new SqliteMachine(), 2);
  await expect(shortcut.failure).rejects.toThrow('start the previous program');
  await shortcut.stop();

  const again = await startOld();
  const backup = join(moved, 'bank.backup');
  await backUp(defined(again.nodes[0]), backup);
  await again.stop();
  for (const id of IDS) await restoreBackup(backup, join(moved, id));
  const { nodes } = await start(moved, peers, () => new SqliteMachine(), 2);
  const session = await openSession(defined(nodes[0]));
  const view = new example.Statement(bank2.schema, []);
  await migrate(session, [...migrations, [view], [sql`DROP VIEW pairs`, view]]);
  await transfer(session, { payer: 'Ann', payee: 'Bob', amount: 5, memo: 'tea' });

  for (const node of nodes) {
    const rows = await read(node, sql`SELECT balance FROM accounts ORDER BY name`, sql`PRAGMA user_version`);
    expect(rows).toEqual([[{ balance: 65 }, { balance: 35 }], [{ user_version: 3 }]]);
  }
  // With three steps left, only a view whose rows are counted is refused.
  const counted = write(session, sql`SELECT raft_step(999999600)`, sql`SELECT * FROM pairs`);
  await expect(counted).rejects.toThrow('steps');
});

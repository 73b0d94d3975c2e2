/** Creates, changes, drops and restores tables. */

import { join } from 'node:path';
import type { RaftHost } from '../../../../runtime/groups/raft-host.ts';
import { backUpTable } from '../../../../runtime/node/backup/back-up-table.ts';
import { checkBackup } from '../../../../runtime/node/backup/backup-contents.ts';
import { restoreTable } from '../../../../runtime/node/backup/restore-table.ts';
import { dropTable } from '../../../../runtime/tables/drop-table.ts';
import { openTable, type Table } from '../../../../runtime/tables/table.ts';
import { BACKUP_FOLDER } from './backup-folder.ts';
import { BackupLoad } from './backup-load.ts';
import { backUpCluster } from './backup-steps.ts';
import { newTable, type TableData } from './data-set.ts';
import { type Cluster, idsOf, type Step } from './operated-cluster.ts';
import { textOf } from './operator.ts';

const MAX_TABLES = 2;
const COPIES = [1, 2, 3, 3, 3, 3, 5];

/** Each call of the result picks a host again. */
export function onAnyHost<Result>(cluster: Cluster, call: (host: RaftHost) => Promise<Result>) {
  return () => cluster.operator.random.pick(cluster.running).call(({ host }) => call(host));
}

async function change(
  cluster: Cluster,
  { name, splitBy }: TableData,
  what: string,
  call: (table: Table<unknown>) => Promise<unknown>,
): Promise<void> {
  cluster.operator.note(what);
  await cluster.operator.insist(
    what,
    onAnyHost(cluster, (host) => openTable(host, name, { splitBy }).then(call)),
  );
}

/** A step for one of the tables, while all hosts run. */
function withTable(take: (cluster: Cluster, table: TableData) => Promise<void>): Step {
  return (cluster) => {
    const table = cluster.operator.random.pick(cluster.tables);
    return table === undefined || cluster.absent.length > 0 ? null : () => take(cluster, table);
  };
}

export const createTable: Step = (cluster) => {
  const { operator } = cluster;
  const { random } = operator;
  if (!cluster.hasQuorum || cluster.tables.length >= MAX_TABLES) return null;
  return async () => {
    const table = newTable(cluster.newName('t'), random.pick(['range', 'hash']), random.pick(COPIES));
    const options = { splitBy: table.splitBy, copies: table.copies, partBytes: random.pick([8192, 2 ** 26]) };
    operator.note(`create ${table.name} with ${JSON.stringify(options)}`);
    await operator.insist(
      `create ${table.name}`,
      onAnyHost(cluster, (host) => openTable(host, table.name, options)),
    );
    cluster.data.push(table);
  };
};

export async function drop(cluster: Cluster, table: TableData): Promise<void> {
  cluster.operator.note(`drop ${table.name}`);
  await cluster.operator.insist(
    `drop ${table.name}`,
    onAnyHost(cluster, (host) => dropTable(host, table.name)),
  );
  cluster.delete(table);
}

export async function setCopies(cluster: Cluster, table: TableData, copies: number): Promise<void> {
  table.copies = copies;
  table.isRedundant &&= copies >= 3;
  await change(cluster, table, `give ${table.name} ${copies} copies`, (each) => each.configure({ copies }));
}

const configure = withTable((cluster, table) =>
  setCopies(cluster, table, cluster.operator.random.pick(COPIES)),
);

const migrate = withTable(async (cluster, table) => {
  const { random } = cluster.operator;
  const kind = random.pick(['split', 'merge', 'move'] as const);
  const key = random.pick([...'kz']);
  const hosts = random.sample(idsOf(cluster.members), table.copies);
  await change(cluster, table, `${kind} ${table.name} at ${key}`, (each) =>
    kind === 'move' ? each.move(key, hosts) : each[kind](key),
  );
});

const backUpOneTable = withTable(async (cluster, table) => {
  const path = join(BACKUP_FOLDER, cluster.newName('table-'));
  const { environment, random } = cluster.operator;
  if (random.chance(0.3)) await cluster.awaitCalm();
  const data = [structuredClone(table)];
  const load = new BackupLoad(cluster);
  const what = `back up ${table.name} to ${path}`;
  await load.during(
    [table],
    change(cluster, table, what, (each) => backUpTable(each, path)),
  );
  const bytes = environment.files.readAll(path);
  await load.checkFile(bytes, (await checkBackup(environment, [path])).warnings);
  cluster.files.set(path, { data, generation: cluster.generation, bytes });
});

/** From a file of its own, or from one that the backup job may replace meanwhile. */
const restoreOneTable: Step = (cluster) => {
  const { operator } = cluster;
  const sources = [...cluster.files].flatMap(([path, { data }]) =>
    data.flatMap((set) => (set.kind === 'table' ? [{ path, saved: set }] : [])),
  );
  if (sources.length === 0 || cluster.absent.length > 0) return null;
  return async () => {
    const { path, saved } = operator.random.pick(sources);
    for (const table of cluster.tables) if (table.name === saved.name) await drop(cluster, table);
    const table = { ...structuredClone(saved), isRedundant: false, isRestoring: true };
    cluster.data.push(table);
    operator.note(`restore ${table.name} from ${path}`);
    const restoring = operator.attempt(onAnyHost(cluster, (host) => restoreTable(host, table.name, [path])));
    await operator.sleep(operator.random.between(1, 30));
    if (operator.random.chance(0.5)) await backUpCluster(cluster)?.();
    const outcome = await restoring;
    table.isRestoring = false;
    if (outcome instanceof Error) await restoreAgain(cluster, table, outcome);
  };
};

/** The job may have replaced the file, so the operator looks for one that has the table. */
async function restoreAgain(cluster: Cluster, table: TableData, error: Error): Promise<void> {
  const { operator } = cluster;
  operator.note(`  ${textOf(error)}`);
  const copies = [...cluster.files].flatMap(([path, { data }]) =>
    data.filter(({ label }) => label === table.label).map((saved) => ({ path, saved })),
  );
  const { path, saved } = copies.at(-1) ?? operator.fail('backup', `No file has ${table.label} any more.`);
  Object.assign(table, structuredClone(saved), { isRedundant: false });
  await operator.insist(
    `restore ${table.name} from ${path}`,
    onAnyHost(cluster, async (host) => {
      await dropTable(host, table.name);
      await restoreTable(host, table.name, [path]);
    }),
  );
}

export const tableSteps = [withTable(drop), configure, migrate, backUpOneTable, restoreOneTable];

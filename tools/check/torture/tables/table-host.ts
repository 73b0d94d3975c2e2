/** A worker process that runs one host with a table, and executes calls sent by the parent test process. */

import { setTimeout as pause } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import type { Table } from '../../../../runtime/server/index.ts';
import { HostTables } from '../../../../runtime/tables/host-tables.ts';
import { activeShards, type TableRecord } from '../../../../runtime/tables/table-record.ts';
import type { Outcome } from '../gateway.ts';
import { measureMemory } from '../process-memory.ts';
import { DELIMITER } from '../workload/registers.ts';
import { type Change, type Entry, type KeyRange, type Label, labelOf, valueWith } from '../workload/store.ts';
import { doublyOwnedKey } from './shard-owners.ts';
import type {
  LockResult,
  TableCall,
  TableReport,
  TableRequest,
  TableWorkerOptions,
} from './table-messages.ts';

const options: TableWorkerOptions = JSON.parse(process.argv[2] ?? '');
const report = (message: TableReport) => process.send?.(message);

const NAME = 'registers';
/** Small enough that the large values trigger automatic splits. */
const SHARD_BYTES = 16 * 1024 * 1024;
const tableOptions = {
  splitBy: 'range',
  keepTogether: DELIMITER,
  copies: 3,
  partBytes: SHARD_BYTES,
} as const;
const RETRY_MS = 100;

/** Exit with the parent process, so that no orphan remains. */
process.on('disconnect', () => process.exit());
if (!process.connected) process.exit();

process.on('uncaughtException', (error) => report({ kind: 'failed', reason: `${error.stack}` }));

const { library = null, lostAfterMs, restoresFrom, ...hostOptions } = options;
/** A release has only some of these exports. */
const raftchart: typeof import('../../../../runtime/server/index.ts') = await (library === null
  ? import('../../../../runtime/server/index.ts')
  : import(pathToFileURL(library).href));

const host = await raftchart.openHost({
  clusterToken: 'tortured tables',
  ...hostOptions,
  ...(library === null && lostAfterMs !== undefined && { lostAfterMs }),
  onProblem: ({ kind, detail }) => {
    if (kind === 'damagedPart') report({ kind: 'failed', reason: detail });
  },
});

/** The cluster may have no quorum yet. */
async function retried<Result>(call: () => Promise<Result>): Promise<Result> {
  for (; ; await pause(RETRY_MS)) {
    try {
      return await call();
    } catch (cause) {
      if (!(cause instanceof raftchart.RaftError)) throw cause;
    }
  }
}

/** Opening the table before the restore has begun would create an empty one. */
async function waitForRestore(file: string): Promise<void> {
  const exists = async () => (await raftchart.tablesStatus(host)).tables.some(({ name }) => name === NAME);
  const isRestorer = Object.keys(options.peers)[0] === options.id && host.groupNames.length === 0;
  if (isRestorer) await retried(() => raftchart.restoreTable(host, NAME, [file]));
  while (!(await exists())) await pause(RETRY_MS);
}

if (restoresFrom !== undefined) await waitForRestore(restoresFrom);
const table = await retried(() => raftchart.openTable<string>(host, NAME, tableOptions));

async function scan(scanned: Table<string>, range: KeyRange): Promise<readonly Entry[]> {
  const entries: Entry[] = [];
  for await (const { key, value } of scanned.entries(range)) entries.push([key, labelOf(value)]);
  return entries;
}

async function scanBackup(file: string, range: KeyRange): Promise<readonly Entry[]> {
  const name = `${NAME}, restored`;
  await raftchart.backUpTable(table, file);
  await raftchart.dropTable(host, name);
  await raftchart.restoreTable(host, name, [file]);
  const entries = await scan(await raftchart.openTable(host, name, tableOptions), range);
  await raftchart.dropTable(host, name);
  return entries;
}

async function storeToken(token: number): Promise<LockResult> {
  const tokens = raftchart.openMap<number>(host, 'tokens');
  const stored = (await tokens.get('last')) ?? 0;
  await tokens.set('last', token);
  return { token, stored };
}

/** Reads internals, so it works only with this checkout's library. */
async function inspect(op: 'sharedPlace' | 'handovers'): Promise<unknown> {
  const tables = await HostTables.of(host);
  const record = tables.record(NAME) as TableRecord;
  if (op === 'handovers') return record.underWay.length === 0 ? record.handovers : null;
  const shards = await Promise.all(activeShards(record).map(({ id }) => tables.shard(id)));
  return await doublyOwnedKey(shards.map(({ store }) => store));
}

async function change({ keys, label, expected }: Change): Promise<boolean> {
  const stored = (of: Label) => (of === null ? undefined : valueWith(of));
  const [last, value] = [keys.at(-1) as string, stored(label)];
  if (keys.length > 1) {
    const condition = (key: string) =>
      key === last && expected !== undefined ? { expected: stored(expected) } : {};
    return await table.changeAll(keys.map((key) => ({ key, value, ...condition(key) })));
  }
  if (expected !== undefined) return await table.compareAndSet(last, stored(expected), value);
  await (value === undefined ? table.delete(last) : table.set(last, value));
  return true;
}

async function execute(call: TableCall): Promise<unknown> {
  switch (call.op) {
    case 'read': {
      const value = await table.get(call.key);
      return value === undefined ? null : labelOf(value);
    }
    case 'change':
      return await change(call.change);
    case 'scan':
      return await scan(table, call.range);
    case 'scanBackup':
      return await scanBackup(call.file, call.range);
    case 'parts':
      return table.parts;
    case 'split':
      return await table.split(call.key);
    case 'merge':
      return await table.merge(call.key);
    case 'move':
      return await table.move(call.key, call.hosts);
    case 'sharedPlace':
    case 'handovers':
      return await inspect(call.op);
    case 'status':
      return await raftchart.tablesStatus(host);
    case 'retire':
      return await raftchart.retireHost(host, call.name);
    case 'remove':
      return await raftchart.removeHost(host, call.name);
    case 'backUp':
      return await raftchart.backUpTable(table, call.file);
    case 'backUpAll':
      return await raftchart.backUp(host, call.file);
    case 'lock':
      return await host.locks.request('lock', ({ token }) => storeToken(token));
    case 'memory':
      return { ...(await measureMemory()), replicas: host.groupNames.length };
    case 'close':
      return await host.close();
  }
}

/** Any error other than a RaftError is a bug. */
function outcomeOf(cause: unknown): Outcome<never> {
  if (!(cause instanceof raftchart.RaftError)) throw cause;
  const isRefused = cause.outcome === 'refused' || cause instanceof raftchart.InvalidOptionsError;
  return { kind: isRefused ? 'refused' : 'unknown', reason: `${cause}` };
}

process.on('message', async ({ id, call }: TableRequest) => {
  const outcome = await execute(call).then((answer) => ({ kind: 'ok', answer }) as const, outcomeOf);
  report({ kind: 'done', id, outcome });
});
report({ kind: 'opened' });

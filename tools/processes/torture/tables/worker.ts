/** A worker process that runs one host with a table, and executes calls sent by the parent test process. */

import { InvalidOptionsError, RaftError } from '../../../../runtime/index.ts';
import { openHost } from '../../../../runtime/node/hosts/open-host.ts';
import { HostTables } from '../../../../runtime/tables/host-tables.ts';
import { openTable } from '../../../../runtime/tables/table.ts';
import { activeShards, type TableRecord } from '../../../../runtime/tables/table-record.ts';
import type { Outcome } from '../gateway.ts';
import { measureMemory } from '../process-memory.ts';
import { DELIMITER } from '../workload/registers.ts';
import { type Change, type Entry, type Label, labelOf, valueWith } from '../workload/store.ts';
import { doublyOwnedKey } from './shard-owners.ts';
import type { TableCall, TableReport, TableRequest, TableWorkerOptions } from './worker-messages.ts';

const { id, dataDir, peers }: TableWorkerOptions = JSON.parse(process.argv[2] ?? '');
const report = (message: TableReport) => process.send?.(message);

const NAME = 'registers';
/** Small enough that the large values trigger automatic splits. */
const SHARD_BYTES = 16 * 1024 * 1024;

/** Exit with the parent process, so that no orphan remains. */
process.on('disconnect', () => process.exit());
if (!process.connected) process.exit();

process.on('uncaughtException', (error) => report({ kind: 'failed', reason: `${error.stack}` }));

const host = await openHost({
  id,
  dataDir,
  peers,
  clusterToken: 'tortured tables',
  onProblem: ({ kind, detail }) => {
    if (kind === 'damagedPart') report({ kind: 'failed', reason: detail });
  },
});

async function untilOpened() {
  for (;;) {
    try {
      return await openTable<string>(host, NAME, {
        splitBy: 'range',
        keepTogether: DELIMITER,
        copies: 3,
        partBytes: SHARD_BYTES,
      });
    } catch (cause) {
      if (!(cause instanceof RaftError)) throw cause;
    }
  }
}

const table = await untilOpened();

const tables = await HostTables.of(host);
const record = () => tables.record(NAME) as TableRecord;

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
    case 'scan': {
      const entries: Entry[] = [];
      for await (const { key, value } of table.entries(call.range)) entries.push([key, labelOf(value)]);
      return entries;
    }
    case 'parts':
      return table.parts;
    case 'split':
      return await table.split(call.key);
    case 'merge':
      return await table.merge(call.key);
    case 'move':
      return await table.move(call.key, call.hosts);
    case 'sharedPlace': {
      const parts = await Promise.all(activeShards(record()).map(({ id: part }) => tables.shard(part)));
      return await doublyOwnedKey(parts.map(({ store }) => store));
    }
    case 'handovers':
      return record().underWay.length === 0 ? record().handovers : null;
    case 'memory':
      return { ...(await measureMemory()), replicas: host.groupNames.length };
    case 'close':
      return await host.close();
  }
}

/** Any error other than a RaftError is a bug. */
function outcomeOf(cause: unknown): Outcome<never> {
  if (!(cause instanceof RaftError)) throw cause;
  const isRefused = cause.outcome === 'refused' || cause instanceof InvalidOptionsError;
  return { kind: isRefused ? 'refused' : 'unknown', reason: `${cause}` };
}

process.on('message', async ({ id, call }: TableRequest) => {
  const outcome = await execute(call).then((answer) => ({ kind: 'ok', answer }) as const, outcomeOf);
  report({ kind: 'done', id, outcome });
});
report({ kind: 'opened' });

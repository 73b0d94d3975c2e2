/** A host with a table. It carries out the calls of the checking process. */

import { RaftError } from '../../../../runtime/index.ts';
import { openHost } from '../../../../runtime/node/hosts/open-host.ts';
import { HostTables } from '../../../../runtime/tables/host-tables.ts';
import { openTable } from '../../../../runtime/tables/table.ts';
import { runningParts, type TableRecord } from '../../../../runtime/tables/table-record.ts';
import { sharedPlace } from './part-owners.ts';
import type {
  TableCall,
  TableOrder,
  TableReport,
  TableResult,
  TableWorkerOptions,
} from './worker-messages.ts';

const { id, dataDir, peers }: TableWorkerOptions = JSON.parse(process.argv[2] ?? '');
const report = (message: TableReport) => process.send?.(message);

const NAME = 'registers';

/** The checking process has ended, so this one must not remain. */
process.on('disconnect', () => process.exit());
if (!process.connected) process.exit();

const host = await openHost({ id, dataDir, peers, clusterToken: 'tortured tables' });

async function untilOpened() {
  for (;;) {
    try {
      return await openTable<number>(host, NAME, { splitBy: 'range', copies: 3 });
    } catch (cause) {
      if (!(cause instanceof RaftError)) throw cause;
    }
  }
}

const table = await untilOpened();

const tables = await HostTables.of(host);
const record = () => tables.record(NAME) as TableRecord;

async function carryOut(call: TableCall): Promise<TableResult> {
  switch (call.op) {
    case 'read':
      return (await table.get(call.key)) ?? null;
    case 'write':
      await table.set(call.key, call.value);
      return null;
    case 'cas':
      return await table.compareAndSet(call.key, call.from ?? undefined, call.to);
    case 'split':
      return await table.split(call.key);
    case 'merge':
      return await table.merge(call.key);
    case 'move':
      return await table.move(call.key, call.hosts);
    case 'sharedPlace': {
      const parts = await Promise.all(runningParts(record()).map(({ id: part }) => tables.part(part)));
      return await sharedPlace(parts.map(({ store }) => store));
    }
    case 'handovers':
      return record().underWay.length === 0 ? record().handovers : null;
  }
}

process.on('message', ({ id, call }: TableOrder) => {
  carryOut(call).then(
    (result) => report({ kind: 'done', id, result }),
    (cause: unknown) => {
      const hasNoEffect = cause instanceof RaftError && cause.outcome === 'refused';
      report({ kind: 'failed', id, hasNoEffect });
      if (!(cause instanceof RaftError)) throw cause;
    },
  );
});
report({ kind: 'opened' });

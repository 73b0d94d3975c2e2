/** The process of one host in the table benchmark. */

import { RaftError } from '../../../runtime/index.ts';
import { openHost } from '../../../runtime/node/hosts/open-host.ts';
import { openTable } from '../../../runtime/tables/table.ts';
import type { TablesHostOptions, TablesReport, TablesRequest } from './tables-messages.ts';

const options: TablesHostOptions = JSON.parse(process.argv[2] ?? '');
const report = (message: TablesReport) => process.send?.(message);
const value = 'x'.repeat(256);
const FILLED_AT_A_TIME = 100;

const host = await openHost({ ...options, clusterToken: 'bench' });
const table = await openTable<string>(host, 'bench', { splitBy: 'range' });
const keyOf = (at: number) => String(at).padStart(9, '0');

async function fill(keys: number): Promise<TablesReport> {
  const client = async (first: number) => {
    for (let at = first; at < keys; at += FILLED_AT_A_TIME) await table.set(keyOf(at), value);
  };
  await Promise.all(Array.from({ length: FILLED_AT_A_TIME }, (_, first) => client(first)));
  return { kind: 'filled' };
}

let isWriting = false;

async function write(keys: number, clients: number): Promise<TablesReport> {
  isWriting = true;
  const tookMs: number[] = [];
  let failed = 0;
  const client = async () => {
    while (isWriting) {
      const beganMs = performance.now();
      try {
        await table.set(keyOf(Math.floor(Math.random() * keys)), value);
        tookMs.push(performance.now() - beganMs);
      } catch (cause) {
        if (!(cause instanceof RaftError)) throw cause;
        failed += 1;
      }
    }
  };
  await Promise.all(Array.from({ length: clients }, client));
  return { kind: 'written', tookMs, failed };
}

async function split(at: number): Promise<TablesReport> {
  const beganMs = performance.now();
  await table.split(keyOf(at));
  return { kind: 'split', ms: performance.now() - beganMs };
}

process.on('message', async (request: TablesRequest) => {
  if (request.kind === 'fill') report(await fill(request.keys));
  else if (request.kind === 'write') report(await write(request.keys, request.clients));
  else if (request.kind === 'split') report(await split(request.at));
  else isWriting = false;
});
process.on('disconnect', () => process.exit());
report({ kind: 'opened' });

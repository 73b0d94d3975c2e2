/** The process of one host in the rows of `table-workloads.ts`. */

import { RaftError } from '../../runtime/entry-points/raftchart.ts';
import { openHost } from '../../runtime/node/open/hosts/open-host.ts';
import { openTable } from '../../runtime/tables/table.ts';
import { serve, workerOptions } from '../verification/torture/worker-side.ts';
import type { MemberOptions } from './with-servers.ts';

interface TablesHostOptions extends MemberOptions {
  readonly splitBy: 'range' | 'hash';
  readonly copies: number;
}

const { splitBy, copies, ...options } = workerOptions<TablesHostOptions>();
const FILLED_AT_A_TIME = 100;
const READ_KEYS = 1000;

const host = await openHost({ ...options, clusterToken: 'bench' });
/** The first attempts may find no leader, because a log is being replayed. */
const retried = <Result>(call: () => Promise<Result>): Promise<Result> =>
  call().catch((cause) =>
    cause instanceof RaftError && cause.outcome !== undefined ? retried(call) : Promise.reject(cause),
  );
const table = await retried(() => openTable<string>(host, 'bench', { splitBy, copies }));
const keyOf = (at: number) => String(at).padStart(9, '0');
/** The CPU time since the start of the process. */
const cpuMs = ({ user, system } = process.cpuUsage()) => (user + system) / 1000;

/** Sets each key up to `keys` once, to a string of this length. */
async function fill(keys: number, bytes: number) {
  const value = 'x'.repeat(bytes);
  const client = async (own: number) => {
    for (let at = own; at < keys; at += FILLED_AT_A_TIME) await table.set(keyOf(at), value);
  };
  await Promise.all(Array.from({ length: FILLED_AT_A_TIME }, (_, at) => client(at)));
  return { cpuMs: cpuMs() };
}

/** Reads from every shard: the keys are so many that each shard of a hash table has one. */
async function read() {
  await Promise.all(Array.from({ length: READ_KEYS }, (_, at) => retried(() => table.get(keyOf(at)))));
  return { cpuMs: cpuMs() };
}

const calls = { fill, read };
export type TablesCalls = typeof calls;
serve(calls);

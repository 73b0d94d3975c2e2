/** Measures the restart of a host that was killed right after it loaded a table. */

import { cpSync } from 'node:fs';
import { WorkerProcess } from '../verification/torture/worker-process.ts';
import { progress } from './progress.ts';
import type { TablesCalls } from './tables-host.ts';
import { freePeers, temporaryFolder, withServers } from './with-servers.ts';

/** With its key, a row has 1,000 bytes. */
const VALUE_BYTES = 989;
const KEYS_PER_MEGABYTE = 1000;

type TablesHost = WorkerProcess<object, TablesCalls>;

/**
 * Loads a host with the program at `path`, and kills it. Returns a function that measures the CPU time of a
 * restart. Each restart has its own copy of the data, because loading takes ten times as long.
 */
export async function killedHost(path: string, megabytes: number): Promise<() => Promise<number>> {
  const member = { id: 'h1', peers: await freePeers(['h1']), splitBy: 'hash', copies: 1 };
  const hostIn = (dataDir: string): [TablesHost] => [
    new WorkerProcess('h1', { path, options: { ...member, dataDir } }),
  ];
  const killed = temporaryFolder();
  progress(`loading ${megabytes} MB into one host`);
  await withServers(
    () => hostIn(killed),
    ([host]) => host.ask('fill', megabytes * KEYS_PER_MEGABYTE, VALUE_BYTES),
  );
  const copyIn = (folder: string) => {
    cpSync(killed, folder, { recursive: true });
    return hostIn(folder);
  };
  return () => withServers(copyIn, async ([host]) => (await host.ask('read')).cpuMs);
}

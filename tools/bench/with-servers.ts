/** Runs the server processes of a benchmark, and cleans up after them. */

import { mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { freePortRun } from '../../runtime/server/command-line/start/cluster-ports.ts';

/** A free loopback address for each name. */
export async function freePeers(names: readonly string[]): Promise<Record<string, string>> {
  const first = await freePortRun(names.length);
  return Object.fromEntries(names.map((name, at) => [name, `127.0.0.1:${first + at}`]));
}

/** One process, or a cluster of them. */
interface Server {
  start(): Promise<unknown>;
  /** Must send its signals before it returns, because it is also called when this process exits. */
  kill(): unknown;
}

/**
 * Starts the servers that `create` returns for a new data folder. Afterwards kills them and removes the
 * folder, even if the benchmark is interrupted.
 */
export async function withServers<const Servers extends readonly Server[], Result>(
  create: (folder: string) => Servers,
  use: (servers: Servers) => Promise<Result>,
): Promise<Result> {
  const folder = mkdtempSync(join(process.cwd(), '.bench-'));
  const servers = create(folder);
  const end = () => {
    const killed = Promise.all(servers.map((server) => server.kill()));
    // Retry, because a process that is still dying may create another file.
    rmSync(folder, { recursive: true, force: true, maxRetries: 10 });
    return killed;
  };
  process.once('exit', end);
  try {
    await Promise.all(servers.map((server) => server.start()));
    return await use(servers);
  } finally {
    process.off('exit', end);
    await end();
  }
}

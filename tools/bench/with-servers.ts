/** Runs the server processes of a benchmark, and cleans up after them. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePortRun } from '../../runtime/server/command-line/start/cluster-ports.ts';
import { WorkerProcess, type WorkerProgram } from '../verification/torture/worker-process.ts';

/** A folder for bundled programs, which is removed when this process exits. */
export function temporaryFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'raftchart-bench-'));
  process.once('exit', () => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

/** A free loopback address for each name. */
export async function freePeers(names: readonly string[]): Promise<Record<string, string>> {
  const first = await freePortRun(names.length);
  return Object.fromEntries(names.map((name, at) => [name, `127.0.0.1:${first + at}`]));
}

/** The options of `openNode` and `openHost` that differ between the members of a benchmark. */
export interface MemberOptions {
  readonly id: string;
  readonly dataDir: string;
  readonly peers: Readonly<Record<string, string>>;
}

/** Like `withServers`, for a cluster whose members all run one program. It also gets its `MemberOptions`. */
export async function withMembers<Calls, Result>(
  names: readonly string[],
  { path, options }: WorkerProgram<object>,
  use: (members: readonly WorkerProcess<object, Calls>[]) => Promise<Result>,
): Promise<Result> {
  const peers = await freePeers(names);
  const memberIn = (folder: string, id: string) =>
    new WorkerProcess<object, Calls>(id, {
      path,
      options: { ...options, id, peers, dataDir: join(folder, id) },
    });
  return await withServers((folder) => names.map((id) => memberIn(folder, id)), use);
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

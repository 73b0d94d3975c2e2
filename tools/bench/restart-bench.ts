/** Measures the restart of a server after `kill -9`: with a long log, and with many records. */

import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { RESTART_SERVER } from '../build/built-program.ts';
import { ForkedProgram } from '../lib/subprocess.ts';
import { progress } from './progress.ts';
import type { RestartOptions, RestartReport } from './restart-server.ts';

async function runServer(options: RestartOptions): Promise<RestartReport> {
  const server = new ForkedProgram<never, RestartReport & { kind: 'read' }>({
    path: RESTART_SERVER,
    options,
  });
  // The server kills itself when it has written everything.
  const exited = once(server.fork(), 'exit');
  const { kind: _, ...report } = await server.next('read');
  await exited;
  return report;
}

const ROUNDS = 3;

/** Lets a server write, and then starts it several times. Returns the report with the median CPU time. */
async function restartAfter(options: RestartOptions): Promise<RestartReport> {
  progress(`${options.workload}: writing ${options.passes * options.count} entries, and restarting`);
  await runServer(options);
  const reports: RestartReport[] = [];
  while (reports.length < ROUNDS)
    reports.push(await runServer({ ...options, passes: 0, diesAtWorst: false }));
  reports.sort((one, other) => one.processorSeconds - other.processorSeconds);
  return reports[Math.floor(ROUNDS / 2)] as RestartReport;
}

export async function benchRestart(entries: number) {
  const folder = mkdtempSync(join(process.cwd(), '.bench-'));
  const records = Math.ceil(entries / 10);
  const restartsOf = async (workload: 'machine' | 'map') => {
    const options = { dataDir: join(folder, workload), workload, count: records };
    const written = await restartAfter({ ...options, passes: 1 });
    return { written, rewritten: await restartAfter({ ...options, passes: 2, diesAtWorst: true }) };
  };
  try {
    const log = await restartAfter({
      dataDir: join(folder, 'log'),
      workload: 'commands',
      count: entries,
      passes: 1,
    });
    return { ...log, records, machine: await restartsOf('machine'), map: await restartsOf('map') };
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

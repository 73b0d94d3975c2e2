/** Measures the restart of a server with many entries of 256 bytes after its last snapshot. */

import { fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { RESTART_SERVER } from '../../build/built-program.ts';
import { progress } from './progress.ts';
import type { RestartReport } from './restart-server.ts';

async function runServer(dataDir: string, entries: number): Promise<RestartReport> {
  const server = fork(RESTART_SERVER, [dataDir, String(entries)]);
  const ended = once(server, 'exit');
  const [report] = await Promise.race([once(server, 'message'), ended]);
  await ended;
  if (typeof report === 'object' && report !== null) return report;
  throw new Error(`The server exited with code ${report} before it served a read.`);
}

const ROUNDS = 5;

/** Starts the server several times. Returns the report with the median time until a read was served. */
export async function benchRestart(entries: number): Promise<RestartReport> {
  const dataDir = mkdtempSync(join(process.cwd(), '.bench-'));
  try {
    progress(`writing ${entries} entries`);
    await runServer(dataDir, entries);
    const reports: RestartReport[] = [];
    for (let round = 1; round <= ROUNDS; round += 1) {
      progress(`start ${round} of ${ROUNDS}`);
      reports.push(await runServer(dataDir, 0));
    }
    reports.sort((one, other) => one.seconds - other.seconds);
    return reports[Math.floor(ROUNDS / 2)] as RestartReport;
  } finally {
    rmSync(dataDir, { recursive: true, force: true });
  }
}

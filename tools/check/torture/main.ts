/**
 * `npm run torture`: injects faults into real server processes, and checks the responses that clients get.
 */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { CommanderError } from 'commander';
import { reportFailure } from '../../lib/script-command.ts';
import { SeededRandom } from '../../lib/seeded-random.ts';
import { readCommandLine, repeatLine, type Settings, tortureCommand } from './command-line.ts';
import { textOfClients, tortureClients } from './connect/torture-clients.ts';
import { tortureLeaderJobs } from './leadership/leader-jobs.ts';
import {
  reportOf,
  textOfLeaderJobs,
  textOfReport,
  textOfTableLife,
  textOfTables,
  undecidedIn,
} from './report.ts';
import { drawSchedule } from './schedule.ts';
import { tableLife } from './tables/table-life.ts';
import { tortureTables } from './tables/torture-tables.ts';
import { type TortureOptions, torture, writeEvidence } from './torture.ts';

const EXIT_VIOLATION = 1;
/** The run failed, or the judge reached a limit before it could decide. */
const EXIT_UNKNOWN = 2;
const EXIT_INTERRUPTED = 130;

/**
 * The memory check runs for a tenth of the fault injection time, within 10 to 60 s. In less time, slow growth
 * would go unnoticed.
 */
const memoryCheckMsFor = (forMs: number) => Math.min(60_000, Math.max(10_000, forMs / 10));

const printProgress = (line: string) => void process.stderr.write(`${line}\n`);

function optionsOf(settings: Settings, signal: AbortSignal): TortureOptions {
  const { seed, faults } = settings;
  const forMs = settings.minutes * 60_000;
  return {
    ...settings,
    schedule: drawSchedule({ seed, forMs, faults }),
    forMs,
    minCalls: 0,
    memoryCheckMs: memoryCheckMsFor(forMs),
    directory: mkdtempSync(join(tmpdir(), 'raftchart-torture-')),
    printProgress,
    signal,
  };
}

/** The time between two jobs. Short, so that most faults begin while a job is being done. */
const JOB_MS = 100;

async function runLeaderJobs(settings: Settings, rounds: number): Promise<void> {
  const directory = mkdtempSync(join(tmpdir(), 'raftchart-leader-jobs-'));
  const result = await tortureLeaderJobs({ directory, rounds, jobMs: JOB_MS, printProgress });
  console.log(settings.json ? JSON.stringify(result) : textOfLeaderJobs(result));
  conclude(settings, directory, result.violations, 0);
}

async function runTables(settings: Settings): Promise<void> {
  const { minutes, seed, largeBytesPerSecond } = settings;
  const directory = mkdtempSync(join(tmpdir(), 'raftchart-tables-'));
  const random = new SeededRandom(seed, 'tables');
  printProgress(`seed ${seed}, in ${directory}`);
  const load = { forMs: minutes * 60_000, largeBytesPerSecond, directory, random, printProgress };
  const result = await (settings.life
    ? tableLife({ ...load, from: settings.from })
    : tortureTables({ ...load, checksMemory: true }));
  const text = 'backups' in result ? textOfTableLife(result) : textOfTables(result);
  console.log(settings.json ? JSON.stringify(result) : text);
  conclude(settings, directory, result.violations, result.data.undecided);
}

async function runClients(settings: Settings): Promise<void> {
  const { minutes, seed, clientCount, from } = settings;
  const directory = mkdtempSync(join(tmpdir(), 'raftchart-connect-'));
  const random = new SeededRandom(seed, 'connect');
  printProgress(`seed ${seed}, in ${directory}`);
  const result = await tortureClients({
    directory,
    forMs: minutes * 60_000,
    clientCount,
    from,
    random,
    printProgress,
  });
  console.log(settings.json ? JSON.stringify(result) : textOfClients(result));
  conclude(settings, directory, result.violations, 0);
}

/**
 * Sets the exit code, and removes the directory unless `--keep` was given or the run found a violation or was
 * undecided. Returns true if the directory was kept.
 */
function conclude(
  { keep }: Settings,
  directory: string,
  violations: readonly string[],
  undecided: number,
): boolean {
  const isClean = violations.length === 0 && undecided === 0;
  if (!isClean) process.exitCode = violations.length > 0 ? EXIT_VIOLATION : EXIT_UNKNOWN;
  if (keep || !isClean) printProgress(`data: ${directory}`);
  else rmSync(directory, { recursive: true, force: true });
  return keep || !isClean;
}

const command = tortureCommand();

async function main(given: readonly string[]): Promise<void> {
  const settings = readCommandLine(given, Math.floor(Math.random() * 2 ** 31), command);
  if (settings.leaderJobRounds !== null) return runLeaderJobs(settings, settings.leaderJobRounds);
  if (settings.tables) return runTables(settings);
  if (settings.connect) return runClients(settings);
  const interrupt = new AbortController();
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) {
    process.on(signal, () => {
      // The first signal ends the faults, and the run is still checked. The second one ends the process.
      if (interrupt.signal.aborted) process.exit(EXIT_INTERRUPTED);
      interrupt.abort();
    });
  }
  const options = optionsOf(settings, interrupt.signal);
  const { directory } = options;
  process.stderr.write(`${repeatLine(settings)}\n${options.schedule.length} faults, in ${directory}\n`);
  const result = await torture(options).catch((cause: unknown) => {
    throw new Error(`The run failed. The output of its servers is in ${directory}.`, { cause });
  });
  const isKept = conclude(settings, directory, result.violations, undecidedIn(result));
  if (isKept) writeEvidence(options, result);
  const report = reportOf(settings, result, isKept ? directory : null);
  console.log(settings.json ? JSON.stringify(report) : textOfReport(report));
  if (interrupt.signal.aborted) process.exitCode ??= EXIT_INTERRUPTED;
}

main(process.argv.slice(2)).catch((cause: unknown) => {
  if (cause instanceof Error && cause.cause !== undefined) console.error(cause.message, cause.cause);
  else reportFailure(command, cause);
  process.exit(cause instanceof CommanderError ? cause.exitCode && EXIT_UNKNOWN : EXIT_UNKNOWN);
});

/**
 * `npm run simulate`: runs whole clusters of the production code in simulated time, with faults derived from
 * seeds.
 */

import { writeFileSync } from 'node:fs';
import { reportFailure } from '../../lib/script-command.ts';
import { shareOf } from '../../lib/shard.ts';
import { serveTasks } from '../../lib/worker-pool.ts';
import { runBatch, runTask, type SeedResult, simulatorWith, type Task } from './batch.ts';
import { measureInjectedBugs, textOfDetections } from './bug-detection.ts';
import { readCommandLine, type Settings, simulateCommand } from './command-line.ts';
import { reportOf, textOfReport } from './report.ts';
import { Shrinker, type SmallRun } from './shrink.ts';

async function traced(settings: Settings, path: string): Promise<readonly SeedResult[]> {
  const lines: string[] = [];
  const result = await runTask(settings, settings, (line) => lines.push(line));
  writeFileSync(path, `${lines.join('\n')}\n`);
  return [result];
}

function seeds(settings: Settings): Promise<readonly SeedResult[]> {
  const { runs, seed, shard, injectedBug, json } = settings;
  const tasks = Array.from(shareOf(runs, shard), (offset) => ({ seed: seed + offset, injectedBug }));
  return runBatch(tasks, settings, (done) => {
    if (done % 100 === 0 && !json) process.stderr.write(`${done} of ${tasks.length} seeds\n`);
  });
}

async function shrunk(settings: Settings, results: readonly SeedResult[]): Promise<SmallRun | null> {
  const found = results.find(({ failure }) => failure !== null);
  if (found === undefined || found.failure === null || !settings.shrink) return null;
  const { ticks, limits } = settings;
  const run = { seed: found.seed, ticks, limits, failure: found.failure };
  return new Shrinker(run, await simulatorWith(settings.injectedBug)).shrink();
}

const command = simulateCommand();

async function main(given: readonly string[]): Promise<void> {
  const settings = readCommandLine(given, command);
  if (settings.isWorker) return serveTasks((task: Task) => runTask(task, settings));
  if (settings.measureInjectedBugs) {
    const measures = await measureInjectedBugs(settings);
    console.log(settings.json ? JSON.stringify(measures) : textOfDetections(measures));
    return;
  }
  const began = performance.now();
  const results = await (settings.trace === null ? seeds(settings) : traced(settings, settings.trace));
  const seconds = (performance.now() - began) / 1000;
  const report = reportOf(settings, results, { seconds, small: await shrunk(settings, results) });
  console.log(settings.json ? JSON.stringify(report) : textOfReport(report));
  if (report.failures.length > 0) process.exitCode = 1;
}

main(process.argv.slice(2)).catch((cause: unknown) => reportFailure(command, cause));

/** `npm run explore`: bounded model checking of a small cluster of the generated core. */

import { writeFileSync } from 'node:fs';
import { reportFailure } from '../../lib/script-command.ts';
import { exploreCommand, readCommandLine, type Settings } from './command-line.ts';
import type { Progress } from './engine/breadth-first.ts';
import { type Exploration, explore } from './explore-cluster.ts';
import { exploreAtRandom } from './explore-randomly.ts';
import { reportOf, textOfReport, textOfTrace } from './report.ts';

const command = exploreCommand();

function main(given: readonly string[]): void {
  const settings = readCommandLine(given, command);
  if (settings.random !== null) return searchAtRandom(settings, settings.random);
  const began = performance.now();
  const found = explore(settings.bounds, { ...settings, onProgress: printProgress });
  const { user, system } = process.cpuUsage();
  const effort = { seconds: (performance.now() - began) / 1000, processorSeconds: (user + system) / 1e6 };
  if (settings.json) console.log(JSON.stringify(reportOf(settings, found, effort)));
  else console.log(textOfReport(settings, found, effort));
  if (found.counterexample !== null) showTrace(settings, found);
  if (!found.closed) process.exitCode = 1;
}

function searchAtRandom({ seed, json, trace: path }: Settings, seconds: number): void {
  const { text, trace } = exploreAtRandom(seconds, seed);
  console.log(json ? JSON.stringify({ text, trace }) : text.join('\n'));
  if (trace === null) return;
  process.exitCode = 1;
  writeTrace(path ?? 'explore-trace.ndjson', trace);
}

function writeTrace(path: string, lines: readonly string[]): void {
  writeFileSync(path, lines.map((line) => `${line}\n`).join(''));
}

function printProgress({ distinct, transitions, depth, waiting }: Progress): void {
  console.error(`${distinct} states, ${waiting} waiting, ${transitions} transitions, depth ${depth}`);
}

function showTrace(settings: Settings, { counterexample, traceLines }: Exploration): void {
  const trace = counterexample?.trace ?? [];
  if (settings.trace !== null || !settings.json) {
    const path = settings.trace ?? 'explore-trace.ndjson';
    writeTrace(path, traceLines);
    if (!settings.json) console.log(`\n${textOfTrace(trace)}\n\nwritten to ${path}`);
  }
}

try {
  main(process.argv.slice(2));
} catch (cause) {
  reportFailure(command, cause);
}

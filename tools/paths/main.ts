/** `npm run paths`: shows which transitions the path tests take, and a path to each of them. */

import { writeFileSync } from 'node:fs';
import { reportFailure } from '../lib/script-command.ts';
import { pathsCommand, readCommandLine, type Settings } from './command-line.ts';
import { machines, server } from './machines.ts';
import { tryAllPairs } from './pair-coverage.ts';
import { counted, coverageRows, isMissed, missedLines, pairLines, reportOf } from './report.ts';
import { pathText, traceOf } from './server/path-steps.ts';
import { pathToTarget } from './server/path-to-target.ts';
import { serverPage } from './server/server-page.ts';
import { Survey, type TestedMachine } from './survey.ts';

const command = pathsCommand();

function main(words: readonly string[]): void {
  const settings = readCommandLine(words, command);
  if (settings.to === null) showCoverage(settings);
  else showPath(settings.to, settings.trace);
}

function showPath(to: string, file: string): void {
  const path = pathToTarget(to);
  if (path === null) {
    console.error(`No path leads to ${to} within the bounds of the graphs.`);
    process.exitCode = 1;
    return;
  }
  writeFileSync(
    file,
    traceOf(path)
      .map((line) => `${line}\n`)
      .join(''),
  );
  console.log(pathText(path));
  console.log(`\nWritten to ${file}`);
  console.log(`Draw it: npx raftchart trace ${file}`);
  console.log(`Play it: npm run inspect -- ${file}`);
}

function showCoverage({ page, inspector }: Settings): void {
  const { rows, paths } = reportOn(server);
  for (const machine of machines) if (machine !== server) reportOn(machine);
  if (page === null) return;
  writeFileSync(page, serverPage(rows, paths, inspector));
  console.log(`Written to ${page}`);
}

function reportOn<State extends object, Image>(machine: TestedMachine<State, Image>) {
  const survey = new Survey(machine);
  const paths = Array.from(survey.models(), (model) => {
    const derived = model.getShortestPaths();
    const [name, edgeCount = 0] = [...survey.edgeCounts].at(-1) ?? [];
    console.error(`${counted(edgeCount)} edges in the graph: ${name}`);
    return derived;
  }).flat();
  const transitions = machine.charts.flatMap((chart) => chart.transitions);
  const rows = coverageRows(transitions, survey.transitions, machine.impossibleTransitions ?? []);
  console.log([reportOf(rows), ...missedLines(rows, survey.guards)].join('\n'));
  let { difference } = survey;
  for (const chart of machine.charts) {
    const pairs = tryAllPairs(machine, chart, paths);
    console.log(`${chart.name}: ${pairLines(pairs).join('\n')}`);
    difference ??= pairs.difference;
    if (pairs.missing.length > 0) process.exitCode = 1;
  }
  console.log(difference === null ? '' : `\nChart and generated code differ:\n${difference}\n`);
  if (rows.some(isMissed) || difference !== null) process.exitCode = 1;
  return { rows, paths };
}

try {
  main(process.argv.slice(2));
} catch (cause) {
  reportFailure(command, cause);
}

/** `npm run paths`: shows which transitions the path tests take, and a path to each of them. */

import { writeFileSync } from 'node:fs';
import { reportFailure } from '../lib/script-command.ts';
import { pathsCommand, readCommandLine, type Settings } from './command-line.ts';
import { counted, coverageRows, isMissed, reportOf } from './report.ts';
import { impossibleTransitions } from './server/impossible.ts';
import { pathText, traceOf } from './server/path-steps.ts';
import { pathToTarget } from './server/path-to-target.ts';
import { serverTransitions } from './server/server-model.ts';
import { serverPage } from './server/server-page.ts';
import { Survey, type Surveyed } from './server/survey.ts';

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
  const survey = new Survey({ isChecking: false });
  const graphs: Surveyed[] = [];
  for (const surveyed of survey.all()) {
    graphs.push(surveyed);
    console.error(`${counted(surveyed.edgeCount)} edges in the graph: ${surveyed.graph.name}`);
  }
  const rows = coverageRows(serverTransitions, survey.transitions, impossibleTransitions);
  if (page !== null) writeFileSync(page, serverPage(rows, graphs, inspector));
  console.log(reportOf(rows));
  if (rows.some(isMissed)) process.exitCode = 1;
}

try {
  main(process.argv.slice(2));
} catch (cause) {
  reportFailure(command, cause);
}

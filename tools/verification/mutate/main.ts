/** `npm run mutate`: runs the protocol tests on mutants of the specification, and reports the survivors. */

import { fork } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { reportFailure } from '../../lib/script-command.ts';
import { runTasks, serveTasks } from '../../lib/worker-pool.ts';
import type { Overlay } from '../bugs/bundle.ts';
import { allMutants } from './all-mutants.ts';
import { mutateCommand, readCommandLine, type Settings } from './command-line.ts';
import { type Judged, judged, type LayerVerdict, titleOf } from './layer.ts';
import { LayerRunner } from './layer-runner.ts';
import type { Mutant } from './mutant.ts';
import { jsonOf, tableOfNamed, textOf, textOfNamed } from './report.ts';
import { scoreOf } from './score.ts';
import { selected } from './select-mutants.ts';

const root = resolve(import.meta.dirname, '../../..');
const command = mutateCommand();
const program = fileURLToPath(import.meta.url);
const read = (path: string) => readFileSync(join(root, path), 'utf8');

/** The argument that makes this program a worker. */
const workerFlag = '--worker';
const startWorker = () => fork(program, [workerFlag]);
/** A worker is replaced after this many tasks, because the charts that it imports are never unloaded. */
const MAX_TASKS_PER_WORKER = 200;

/** The unchanged specification must pass the tests. Otherwise a kill would mean nothing. */
async function checkOriginal(): Promise<void> {
  const verdicts = await runTasks<LayerVerdict[]>([{}], { workers: 1, startWorker });
  const failed = verdicts.flat().find(({ outcome }) => outcome !== 'passed');
  if (failed === undefined) return;
  throw new Error(`The tests fail without any mutant. Fix this failure first:\n${failed.message}`);
}

async function judgeAll({ workers }: Settings, mutants: readonly Mutant[]): Promise<readonly Judged[]> {
  await checkOriginal();
  const all: Judged[] = [];
  const onResult = (done: number, verdicts: readonly LayerVerdict[], index: number) => {
    all[index] = judged(mutants[index] as Mutant, verdicts);
    const { mutant, killer, isRefused } = all[index];
    const outcome = isRefused ? 'does not compile' : killer === null ? 'SURVIVED' : titleOf(killer.layer);
    process.stderr.write(`${done}/${mutants.length} ${outcome}: ${mutant.id}\n`);
  };
  const tasks = mutants.map(({ texts }) => texts);
  await runTasks(tasks, { workers, startWorker, maxTasksPerWorker: MAX_TASKS_PER_WORKER, onResult });
  return all;
}

async function main(words: readonly string[]): Promise<void> {
  const settings = readCommandLine(words, command);
  for (const warning of settings.warnings) console.error(warning);
  const mutants = selected(root, allMutants(root), settings);
  if (settings.list) {
    for (const { id, path, line } of mutants) console.log(`${path}:${line}  ${id}`);
    return;
  }
  if (mutants.length === 0) {
    console.log('The flags select no mutant.');
    return;
  }
  const all = await judgeAll(settings, mutants);
  const score = scoreOf(all);
  const named = all.filter(({ mutant }) => mutant.kind === 'named');
  console.log([textOf(score, read), textOfNamed(named)].join('\n'));
  if (settings.table !== null) writeFileSync(settings.table, tableOfNamed(named));
  if (settings.json !== null) writeFileSync(settings.json, JSON.stringify(jsonOf(score, all, read), null, 1));
  if (score.survivors.length > 0) process.exitCode = 1;
}

if (process.argv.includes(workerFlag)) {
  const runner = new LayerRunner(root, join(root, '.cache', 'mutate', `worker-${process.pid}`));
  serveTasks(
    (texts: Overlay) => runner.judge(texts),
    () => runner.close(),
  );
} else {
  main(process.argv.slice(2)).catch((cause: unknown) => reportFailure(command, cause));
}

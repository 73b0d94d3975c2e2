/** `npm run mutate`: runs the protocol tests on mutants of the specification, and reports the survivors. */

import { readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { reportFailure } from '../../build/script-command.ts';
import { allMutants } from './all-mutants.ts';
import { mutateCommand, readCommandLine, type Settings } from './command-line.ts';
import { type Judged, judged, titleOf } from './layer.ts';
import type { Mutant } from './mutant.ts';
import { jsonOf, tableOfNamed, textOf, textOfNamed } from './report.ts';
import { scoreOf } from './score.ts';
import { selected } from './select-mutants.ts';
import { serveTasks, WorkerPool, workerFlag } from './worker-pool.ts';

const root = resolve(import.meta.dirname, '../../..');
const command = mutateCommand();
const program = fileURLToPath(import.meta.url);
const read = (path: string) => readFileSync(join(root, path), 'utf8');

/** The unchanged specification must pass the tests. Otherwise a kill would mean nothing. */
async function checkOriginal(workers: WorkerPool): Promise<void> {
  const failed = (await workers.judge({})).find(({ outcome }) => outcome !== 'passed');
  if (failed === undefined) return;
  throw new Error(`The tests fail without any mutant. Fix this failure first:\n${failed.message}`);
}

async function judgeAll(settings: Settings, mutants: readonly Mutant[]): Promise<readonly Judged[]> {
  const workers = new WorkerPool(program, Math.min(settings.workers, mutants.length));
  try {
    await checkOriginal(workers);
    let done = 0;
    return await Promise.all(
      mutants.map(async (mutant) => {
        const result = judged(mutant, await workers.judge(mutant.texts));
        done += 1;
        const { killer, isRefused } = result;
        const outcome = isRefused ? 'does not compile' : killer === null ? 'SURVIVED' : titleOf(killer.layer);
        process.stderr.write(`${done}/${mutants.length} ${outcome}: ${mutant.id}\n`);
        return result;
      }),
    );
  } finally {
    workers.close();
  }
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

if (process.argv.includes(workerFlag)) serveTasks(root);
else {
  main(process.argv.slice(2)).catch((cause: unknown) => reportFailure(command, cause));
}

/** Surveys the graphs of all machines on several cores. */

import { availableParallelism } from 'node:os';
import { build } from 'esbuild';
import { repository } from '../../../tools/build/repository.ts';
import { Subprocess } from '../../../tools/lib/subprocess.ts';
import { machines } from '../../../tools/paths/machines.ts';
import type { SurveyedGraph } from '../../../tools/paths/survey.ts';

/** More would not help, because the largest graph has a quarter of all edges. */
const MAX_PROCESSES = 4;
const PROGRAM = '.cache/model/survey-process.mjs';

const V8_OPTIONS = [
  '--min-semi-space-size=16',
  // All cores are busy, so threads for garbage collection would only get in the way.
  '--single-threaded-gc',
  // The first states of a graph are all kept. V8 would then allocate all later ones as long-lived, too.
  '--no-allocation-site-pretenuring',
];

/** `print` gets a line for each graph. */
export async function surveyInParallel(print: (line: string) => unknown): Promise<readonly SurveyedGraph[]> {
  await build({
    absWorkingDir: repository,
    entryPoints: ['test/spec/model/survey-process.ts'],
    outfile: PROGRAM,
    bundle: true,
    platform: 'node',
    format: 'esm',
  });
  const processes = Array.from(
    { length: Math.min(MAX_PROCESSES, availableParallelism()) },
    () =>
      new Subprocess([process.execPath, ...V8_OPTIONS, PROGRAM], {
        cwd: repository,
        serialization: 'advanced',
        stdio: ['ignore', 'pipe', 'pipe', 'ipc'],
      }),
  );
  // The last graph of the server is the largest, so it starts first.
  const graphs = machines.flatMap((machine) => [...machine.graphs.slice(-1), ...machine.graphs.slice(0, -1)]);
  const waiting = graphs.values();
  const surveyed: SurveyedGraph[] = [];
  const surveyIn = async (one: Subprocess) => {
    one.child.on('message', (graph: SurveyedGraph) => surveyed.push(graph));
    for (const { name } of waiting) {
      one.child.send(name);
      const { edgeCount } = await one.until(() => surveyed.find((graph) => graph.name === name));
      await print(`${surveyed.length} of ${graphs.length} graphs: ${name}, ${edgeCount} edges`);
    }
  };
  await Promise.all(processes.map(surveyIn)).finally(() => Promise.all(processes.map((one) => one.end())));
  return surveyed;
}

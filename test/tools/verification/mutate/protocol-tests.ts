/** Runs test/spec/paper and test/spec/scenarios on edited sources. */

import { fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { repository } from '../../../../tools/build/repository.ts';
import { typedProject } from '../../../../tools/generate/spec-source.ts';
import { bundle, type Overlay } from '../../../../tools/verification/bugs/bundle.ts';
import { touchesChart, withGenerated } from '../../../../tools/verification/bugs/regenerate.ts';
import { ts } from '../../../../tools/verification/bugs/syntax.ts';
import type { Failure } from './test-runner.ts';

const TEST_RUNNER = './test/tools/verification/mutate/test-runner.ts';
/** The tests are killed after this time. The loop limit normally stops an endless loop much earlier. */
const TIMEOUT_MS = 120_000;
const MAX_MEGABYTES = 600;

const project = typedProject(repository);
project.compilerOptions.set({ noUnusedLocals: false, noUnusedParameters: false });

/**
 * Returns the first failed test, or null. Throws if the edit does not compile, because its failure would
 * then say nothing about the tests.
 */
export async function firstFailedTest(texts: Overlay): Promise<Failure | null> {
  if (touchesChart(texts)) return await runBundled(await withGenerated(texts));
  // The project holds only spec/.
  if (Object.keys(texts).every((path) => path.startsWith('spec/'))) checkTypes(texts);
  return await runBundled(texts);
}

function checkTypes(texts: Overlay): void {
  for (const [path, text] of Object.entries(texts)) {
    const file = project.getSourceFileOrThrow(join(repository, path));
    const original = file.getFullText();
    file.replaceWithText(text);
    const program = project.getProgram().compilerObject;
    const tree = file.compilerNode;
    const [first] = [...program.getSyntacticDiagnostics(tree), ...program.getSemanticDiagnostics(tree)];
    file.replaceWithText(original);
    if (first !== undefined)
      throw new Error(`${path} does not compile: ${ts.flattenDiagnosticMessageText(first.messageText, ' ')}`);
  }
}

async function runBundled(overlay: Overlay): Promise<Failure | null> {
  mkdirSync(join(repository, '.cache'), { recursive: true });
  const folder = mkdtempSync(join(repository, '.cache', 'protocol-tests-'));
  try {
    const outfile = join(folder, 'tests.mjs');
    await bundle(repository, overlay, { entry: entryModule(), alias: { vitest: TEST_RUNNER }, outfile });
    return await runProgram(outfile);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** Uses a separate process, because a bug may loop forever or exhaust the memory. */
async function runProgram(path: string): Promise<Failure | null> {
  const child = fork(path, {
    execArgv: [`--max-old-space-size=${MAX_MEGABYTES}`],
    stdio: 'ignore',
    timeout: TIMEOUT_MS,
    killSignal: 'SIGKILL',
  });
  let failure: Failure | null | undefined;
  child.once('message', (result: { failure: Failure | null }) => {
    failure = result.failure;
  });
  // Unlike 'exit', 'close' is emitted only after the last message has been delivered.
  await once(child, 'close');
  if (failure === undefined) throw new Error('The tests timed out, ran out of memory or exited early.');
  return failure;
}

function entryModule(): string {
  const files = ['test/spec/paper', 'test/spec/scenarios'].flatMap((folder) =>
    readdirSync(join(repository, folder))
      .filter((name) => name.endsWith('.test.ts'))
      .sort()
      .map((name) => `'${folder}/${name}': () => import('./${folder}/${name}'),`),
  );
  return `import { runAndReport } from '${TEST_RUNNER}';\nvoid runAndReport({ ${files.join(' ')} });\n`;
}

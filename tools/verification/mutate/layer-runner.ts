/** Runs one mutant through the layers, the cheapest first, until one of them kills it. */

import { fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { typedProject } from '../../generate/spec-source.ts';
import { bundle, type Overlay } from '../bugs/bundle.ts';
import { regenerate, touchesChart } from '../bugs/regenerate.ts';
import { type Project, ts } from '../bugs/syntax.ts';
import type { Layer, LayerVerdict } from './layer.ts';

/** The tests are killed after this time. The loop limit normally stops an endless loop much earlier. */
const TIMEOUT_MS = 120_000;
const MAX_MEGABYTES = 600;

export class LayerRunner {
  readonly #root: string;
  readonly #folder: string;
  readonly #project: Project;

  /** `folder` holds this runner's temporary files. It must be inside `root`, and must not be shared. */
  constructor(root: string, folder: string) {
    this.#root = root;
    this.#folder = folder;
    this.#project = typedProject(root);
    this.#project.compilerOptions.set({ noUnusedLocals: false, noUnusedParameters: false });
    mkdirSync(folder, { recursive: true });
  }

  /** Returns the verdicts of the layers that ran, up to the first that the mutant did not pass. */
  async judge(texts: Overlay): Promise<readonly LayerVerdict[]> {
    const began = performance.now();
    const verdict = (layer: Layer, outcome: LayerVerdict['outcome'], message = ''): LayerVerdict => ({
      layer,
      outcome,
      ms: Math.round(performance.now() - began),
      message,
    });
    if (touchesChart(texts)) {
      const regenerated = await regenerate(this.#root, texts, this.#folder);
      if ('refusal' in regenerated) return [verdict('generator', 'killed', regenerated.refusal)];
      return [verdict('generator', 'passed'), await this.#runTests(regenerated.overlay)];
    }
    // Skip the type check for named bugs that change runtime/, because it loads only spec/.
    if (Object.keys(texts).some((path) => !path.startsWith('spec/'))) return [await this.#runTests(texts)];
    const typeError = this.#firstTypeError(texts);
    if (typeError !== null) return [verdict('types', 'refused', typeError)];
    return [verdict('types', 'passed'), await this.#runTests(texts)];
  }

  close(): void {
    rmSync(this.#folder, { recursive: true, force: true });
  }

  /** Null if each changed file of the specification still compiles. Unused names are allowed. */
  #firstTypeError(texts: Overlay): string | null {
    for (const [path, text] of Object.entries(texts)) {
      const file = this.#project.getSourceFileOrThrow(join(this.#root, path));
      const original = file.getFullText();
      file.replaceWithText(text);
      const program = this.#project.getProgram().compilerObject;
      const tree = file.compilerNode;
      const [first] = [...program.getSyntacticDiagnostics(tree), ...program.getSemanticDiagnostics(tree)];
      file.replaceWithText(original);
      if (first !== undefined) return ts.flattenDiagnosticMessageText(first.messageText, ' ');
    }
    return null;
  }

  /** Uses a separate process, because a mutant may loop forever or exhaust the memory. */
  async #runTests(overlay: Overlay): Promise<LayerVerdict> {
    const outfile = join(this.#folder, 'mutant.mjs');
    const alias = { vitest: TEST_RUNNER };
    await bundle(this.#root, overlay, { entry: entryFor(this.#root), alias, outfile });
    const began = performance.now();
    const child = fork(outfile, {
      execArgv: [`--max-old-space-size=${MAX_MEGABYTES}`],
      stdio: 'ignore',
      timeout: TIMEOUT_MS,
      killSignal: 'SIGKILL',
    });
    let reported: LayerVerdict | null = null;
    child.once('message', (verdict: LayerVerdict) => {
      reported = verdict;
    });
    // Unlike 'exit', 'close' is emitted only after the last message has been delivered.
    await once(child, 'close');
    const message = child.killed
      ? `The tests did not finish within ${TIMEOUT_MS / 1000} s.`
      : 'The process ran out of memory or exited early.';
    return (
      reported ?? { layer: 'sentences', outcome: 'hung', ms: Math.round(performance.now() - began), message }
    );
  }
}

const TEST_RUNNER = './tools/verification/mutate/test-runner.ts';

/** The entry point of the bundle, which runs all files of test/spec/paper and test/spec/scenarios. */
function entryFor(root: string): string {
  const files = ['test/spec/paper', 'test/spec/scenarios'].flatMap((folder) =>
    readdirSync(join(root, folder))
      .filter((name) => name.endsWith('.test.ts'))
      .sort()
      .map((name) => `'${folder}/${name}': () => import('./${folder}/${name}'),`),
  );
  return `import { runAndReport } from '${TEST_RUNNER}';\nvoid runAndReport({ ${files.join(' ')} });\n`;
}

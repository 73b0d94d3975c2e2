/** `--watch`: after each save in spec/, runs the generator, path tests, a short search, and `verify`. */

import { randomUUID } from 'node:crypto';
import { mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { build } from 'esbuild';
import { isOutOfDate } from '../../generate/spec-digest.ts';
import { type Watch, watchSpec } from '../../generate/watch.ts';
import { isEditorFile } from '../../lib/source-file.ts';
import { bundleProgram } from '../../verification/verify/safety/search-program.ts';
import { baseOfEdit } from '../../verification/verify/safety/spec-edit.ts';
import type { SpecBuild, SpecEdit } from './edit-progress.ts';
import { GeneratorProcess, runTool } from './spec-process.ts';

type Listener = (edit: SpecEdit) => void;
type Report = (progress: Partial<SpecEdit>) => void;

const PATH_TESTS = 'tools/inspect/watch/edited-paths.ts';

export class SpecWatch {
  /** True if spec/ was edited before the start. That edit is checked at once. */
  readonly hasEarlierEdit: boolean;
  readonly #root: string;
  readonly #listeners = new Set<Listener>();
  readonly #generator: GeneratorProcess;
  readonly #watch: Watch;
  /** The sources of the last edit. Editors also write swap files, which must not restart the check. */
  #sources: Readonly<Record<string, string>>;
  #latest: SpecEdit | null = null;
  #abort = new AbortController();
  /** What the generator has written for saves that were cancelled before their report. */
  readonly #unreported = new Set<string>();
  /** Resolves when the last check has finished and its processes have exited. Never rejects. */
  #checking: Promise<unknown> = Promise.resolve();

  /** `root` contains spec/, generated/ and tools/. */
  constructor(root: string) {
    this.#root = root;
    this.hasEarlierEdit = baseOfEdit(root) === 'HEAD' || isOutOfDate(root);
    this.#sources = this.hasEarlierEdit ? {} : sourcesIn(root);
    this.#watch = this.#startWatching();
    this.#generator = new GeneratorProcess(root);
    if (this.hasEarlierEdit) return;
    // Both do work now that they would otherwise do after the first save.
    const { signal } = this.#abort;
    this.#checking = Promise.allSettled([
      this.#generator.run('warm up', signal),
      runTool(root, [PATH_TESTS], signal),
    ]);
  }

  /** Calls the listener at once with the latest edit, if there is one. Returns a function that removes it. */
  listen(listener: Listener): () => void {
    this.#listeners.add(listener);
    if (this.#latest !== null) listener(this.#latest);
    return () => this.#listeners.delete(listener);
  }

  /** Resolves when all child processes have exited. */
  async close(): Promise<void> {
    this.#watch.close();
    this.#abort.abort();
    await this.#generator.close();
    await this.#checking;
  }

  #startWatching(): Watch {
    return watchSpec(join(this.#root, 'spec'), async () => {
      // `watchSpec` calls this once before it returns, when `#generator` is not assigned yet.
      await Promise.resolve();
      try {
        this.#checkIfEdited();
      } catch (cause) {
        // A file was deleted while spec/ was being read. The deletion triggers another call.
        if ((cause as NodeJS.ErrnoException).code !== 'ENOENT') throw cause;
      }
    });
  }

  #checkIfEdited(): void {
    const sources = sourcesIn(this.#root);
    if (isDeepStrictEqual(sources, this.#sources)) return;
    this.#sources = sources;

    this.#abort.abort();
    this.#abort = new AbortController();
    const { signal } = this.#abort;
    let edit: SpecEdit = { id: randomUUID(), status: 'generating', output: '' };
    const report: Report = (progress) => {
      if (signal.aborted) return;
      edit = { ...edit, ...progress };
      this.#latest = edit;
      for (const listener of this.#listeners) listener(edit);
    };
    report({});
    // Waits for the cancelled check, so that two generators never write generated/ at the same time.
    this.#checking = this.#checking
      .then(() => this.#check(signal, report))
      .catch((cause: unknown) => report({ status: 'failed', output: String(cause) }));
  }

  async #check(signal: AbortSignal, report: Report): Promise<void> {
    const root = this.#root;
    const { isSuccess, stdout } = await this.#generator.run('generate', signal);
    const written = /^\w+ generated\/.*\n/gm;
    for (const line of stdout.match(written) ?? []) this.#unreported.add(line);
    signal.throwIfAborted();
    if (!isSuccess) return report({ status: 'invalid', output: stdout });
    const [build, pathTests, firstSearch] = await Promise.all([
      buildSpec(root),
      bundleProgram(root, PATH_TESTS),
      bundleProgram(root, 'tools/inspect/watch/first-verdict.ts'),
    ]);
    signal.throwIfAborted();
    report({
      status: 'verifying',
      output: [...this.#unreported, stdout.replace(written, '')].join(''),
      build,
    });
    this.#unreported.clear();
    const paths = runTool(root, [pathTests], signal).then(({ isSuccess, stdout, stderr }) =>
      report({ paths: isSuccess ? stdout : `✕ The path tests could not run.\n${stderr}` }),
    );
    const tasks = [paths, judge(root, firstSearch, signal, report)];
    await Promise.all(tasks).finally(() => Promise.allSettled(tasks));
  }
}

/** The verdict depends on lists such as unchecked.txt, too. */
const sourcesIn = (root: string) => ({ ...filesIn(root, 'spec', '.ts'), ...filesIn(root, 'spec', '.txt') });

async function judge(root: string, firstSearch: string, signal: AbortSignal, report: Report): Promise<void> {
  const first = await verdictFrom(root, [firstSearch], signal);
  if (first.status === 'unsafe') return report(first);
  report({ ...first, output: `${first.output}\n\nnpm run verify is running. That takes about a minute.` });
  const last = await verdictFrom(root, ['tools/verification/verify/main.ts', '--json'], signal);
  report(finalVerdict(first, last));
}

type Judged = Pick<SpecEdit, 'status' | 'output' | 'counterexample'>;

/** `verify` has other seeds, and may miss what the first search has found. */
export function finalVerdict(first: Judged, last: Judged): Judged {
  if (!['uncertain', 'stuck'].includes(first.status) || ['stuck', 'unsafe'].includes(last.status))
    return last;
  return { ...first, output: `${last.output}\n\nThe finding of the first search stands:\n\n${first.output}` };
}

async function verdictFrom(root: string, command: readonly string[], signal: AbortSignal) {
  const { stdout, stderr } = await runTool(root, command, signal);
  // Rules may write to standard output. The result is the last line.
  const result = stdout.trimEnd().split('\n').at(-1) ?? '';
  if (!result.startsWith('{')) return { status: 'failed', output: stdout + stderr };
  const { verdict, text }: { readonly verdict: string; readonly text: string } = JSON.parse(result);
  // If the trace cannot be read, the verdict is still reported: its text has the commands that reproduce the
  // violation.
  const counterexample = await counterexampleOf(root, text, signal).catch(() => null);
  return { status: verdict, output: text, counterexample };
}

async function buildSpec(root: string): Promise<SpecBuild> {
  const { outputFiles } = await build({
    absWorkingDir: root,
    entryPoints: ['tools/inspect/watch/edited-spec.ts'],
    tsconfigRaw: {},
    bundle: true,
    write: false,
    format: 'esm',
    platform: 'browser',
    target: 'es2022',
    logLevel: 'silent',
  });
  return {
    code: outputFiles[0]?.text ?? '',
    diagrams: filesIn(root, 'generated', '.svg'),
    rules: filesIn(root, 'spec/rules', '.ts'),
  };
}

/**
 * Returns the counterexample trace, which it finds through the commands that `verify` prints at the end of
 * its output. Null if the output has no counterexample.
 */
export async function counterexampleOf(
  root: string,
  output: string,
  signal: AbortSignal,
): Promise<string | null> {
  // For a violation that the simulator found, there is no trace yet, only a command that records it.
  const replay = /npm run simulate -- (.*) --trace /.exec(output)?.[1];
  if (replay !== undefined) {
    const trace = join(root, '.cache/verify/simulated.ndjson');
    mkdirSync(dirname(trace), { recursive: true });
    rmSync(trace, { force: true });
    const flags = replay.replaceAll("'", '').split(' ');
    await runTool(root, ['tools/verification/simulate/main.ts', ...flags, '--trace', trace], signal);
    return readFileSync(trace, 'utf8');
  }
  // A run with the harm follows the one that only breaks a lemma.
  const path = output.match(/(?<=npm run inspect -- ).+\.ndjson$/gm)?.at(-1);
  return path === undefined ? null : readFileSync(resolve(root, path), 'utf8');
}

/** The contents of all files with this extension below `folder`, by their path from `root`. */
export function filesIn(root: string, folder: string, extension: string): Readonly<Record<string, string>> {
  const paths = readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' })
    .map((name) => `${folder}/${name.replaceAll('\\', '/')}`)
    .filter((path) => path.endsWith(extension) && !isEditorFile(path));
  return Object.fromEntries(paths.map((path) => [path, readFileSync(join(root, path), 'utf8')]));
}

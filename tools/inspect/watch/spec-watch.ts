/** `--watch`: after each save in spec/, runs the generator, bundles the edited spec, and runs `verify`. */

import { randomUUID } from 'node:crypto';
import { mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { build } from 'esbuild';
import { type Watch, watchSpec } from '../../generate/watch.ts';
import { isEditorFile } from '../../lib/source-file.ts';
import type { SpecBuild, SpecEdit } from './edit-progress.ts';
import { runTool } from './spec-process.ts';

type Listener = (edit: SpecEdit) => void;
type Progress = Omit<SpecEdit, 'id'>;

export class SpecWatch {
  readonly #root: string;
  readonly #listeners = new Set<Listener>();
  #watch: Watch;
  /** The sources of the last edit. Editors also write swap files, which must not restart the check. */
  #sources: Readonly<Record<string, string>>;
  #latest: SpecEdit | null = null;
  #abort = new AbortController();
  /** Resolves when the last check has finished and its processes have exited. Never rejects. */
  #checking = Promise.resolve();

  /** `root` contains spec/, generated/ and tools/. */
  constructor(root: string) {
    this.#root = root;
    this.#sources = filesIn(root, 'spec', '.ts');
    this.#watch = this.#startWatching();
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
    await this.#checking;
  }

  #startWatching(): Watch {
    return watchSpec(join(this.#root, 'spec'), async () => {
      // `watchSpec` calls this once before it returns, when `#watch` is not assigned yet.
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
    const sources = filesIn(this.#root, 'spec', '.ts');
    if (isDeepStrictEqual(sources, this.#sources)) return;
    // The edit may have added or replaced folders, and each folder needs its own watcher.
    const watch = this.#startWatching();
    this.#watch.close();
    this.#watch = watch;
    this.#sources = sources;

    this.#abort.abort();
    this.#abort = new AbortController();
    const { signal } = this.#abort;
    const id = randomUUID();
    const report = (progress: Progress) => {
      if (signal.aborted) return;
      this.#latest = { id, ...progress };
      for (const listener of this.#listeners) listener(this.#latest);
    };
    report({ status: 'generating', output: '' });
    // Waits for the cancelled check, so that two generators never write generated/ at the same time.
    this.#checking = this.#checking
      .then(() => check(this.#root, signal, report))
      .catch((cause: unknown) => report({ status: 'failed', output: String(cause) }));
  }
}

async function check(root: string, signal: AbortSignal, report: (progress: Progress) => void): Promise<void> {
  // `verify` runs the generator too, but the edited chart should appear long before the verdict.
  const generated = await runTool(root, ['tools/generate/main.ts'], signal);
  if (!generated.isSuccess) return report({ status: 'invalid', output: generated.stdout + generated.stderr });
  const build = await buildSpec(root);
  report({ status: 'verifying', output: '', build });

  const { stdout, stderr } = await runTool(root, ['tools/check/verify/main.ts', '--json'], signal);
  // Rules may write to standard output. The result is the last line.
  const result = stdout.trimEnd().split('\n').at(-1) ?? '';
  if (!result.startsWith('{')) return report({ status: 'failed', output: stdout + stderr, build });
  const { verdict, text }: { readonly verdict: string; readonly text: string } = JSON.parse(result);
  // If the trace cannot be read, the verdict is still reported: its text has the commands that reproduce the
  // violation.
  const counterexample = await counterexampleOf(root, text, signal).catch(() => null);
  report({ status: verdict, output: text, build, ...(counterexample === null ? {} : { counterexample }) });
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
    await runTool(root, ['tools/check/simulate/main.ts', ...flags, '--trace', trace], signal);
    return readFileSync(trace, 'utf8');
  }
  const path = /npm run inspect -- (.+\.ndjson)$/m.exec(output)?.[1];
  return path === undefined ? null : readFileSync(resolve(root, path), 'utf8');
}

/** The contents of all files with this extension below `folder`, by their path from `root`. */
export function filesIn(root: string, folder: string, extension: string): Readonly<Record<string, string>> {
  const paths = readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' })
    .map((name) => `${folder}/${name.replaceAll('\\', '/')}`)
    .filter((path) => path.endsWith(extension) && !isEditorFile(path));
  return Object.fromEntries(paths.map((path) => [path, readFileSync(join(root, path), 'utf8')]));
}

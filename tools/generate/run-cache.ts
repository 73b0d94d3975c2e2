/**
 * Remembers the last successful run of the generator, so that a run with identical inputs can be skipped.
 * It loads nothing of the generator, because loading alone takes seconds.
 */

import { createHash } from 'node:crypto';
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  realpathSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import type { GeneratedFile } from './printer.ts';
import { differences, isSame } from './write-files.ts';

/** The result of a run whose files type-check. */
export interface CachedRun {
  readonly files: readonly GeneratedFile[];
  /** The formatted warnings, which must be fixed before a commit. Empty if there are none. */
  readonly unfinished: string;
}

interface Inputs {
  /** The hash of the paths and contents. It alone decides whether a run is skipped. */
  readonly digest: string;
  /** The change times. They reveal an edit that was made and undone during a run. */
  readonly times: string;
}

/** The inputs of the generator. Files that they refer to by relative path are inputs, too. */
const sources = [
  'spec',
  'tools/generate',
  'tools/build/strict.tsconfig.json',
  'tsconfig.json',
  'package.json',
];

/**
 * Matches any quoted relative path of a code or JSON file, not only imports. A false match at worst causes a
 * needless run.
 */
const relativePath = /(?<=['"])\.\.?\/[^'"\n]+\.(?:[cm]?[jt]sx?|json)(?=['"])/g;

/** A cache that is missing, damaged or unwritable counts as empty. */
export class RunCache {
  readonly #root: string;
  readonly #path: string;
  readonly #inputs: Inputs | null;

  /** Reads the inputs, so call it before the generator is loaded. `root` contains spec/ and tools/. */
  constructor(root: string) {
    this.#root = root;
    this.#path = join(root, '.cache/generate.txt');
    this.#inputs = orNull(() => readInputs(root));
  }

  /** Returns the cached run if its inputs are unchanged and generated/ contains exactly its files. */
  find(): CachedRun | null {
    return orNull(() => {
      const [key, json = ''] = readFileSync(this.#path, 'utf8').split('\n');
      if (this.#inputs === null || key !== keyOf(this.#inputs, json)) return null;
      const run: CachedRun = JSON.parse(json);
      return isSame(differences(join(this.#root, 'generated'), run.files)) ? run : null;
    });
  }

  /** Saves nothing if an input has changed meanwhile, because the run may have read either version. */
  save(run: CachedRun): void {
    orNull(() => {
      const inputs = readInputs(this.#root);
      if (inputs.digest !== this.#inputs?.digest || inputs.times !== this.#inputs.times) return;
      const json = JSON.stringify(run);
      mkdirSync(dirname(this.#path), { recursive: true });
      writeFileSync(this.#path, `${keyOf(inputs, json)}\n${json}`);
    });
  }
}

/** The cache key. It also hashes the cached result, so that a torn or corrupted file is a cache miss. */
function keyOf({ digest }: Inputs, json: string): string {
  return createHash('sha256').update(digest).update(json).digest('hex');
}

function readInputs(root: string): Inputs {
  const hash = createHash('sha256').update(process.version);
  const times: number[] = [];
  const seen = new Set<string>();
  const visit = (path: string): void => {
    const stats = statSync(path, { throwIfNoEntry: false });
    if (stats === undefined) return;
    const real = realpathSync.native(path);
    hash.update(`${path}\0${real}\0`);
    if (seen.has(real)) return;
    seen.add(real);
    times.push(stats.mtimeMs, stats.ctimeMs);
    if (stats.isDirectory()) return readdirSync(real).sort().map(inside(real)).forEach(visit);
    const content = readFileSync(real);
    hash.update(`${content.length}\0`).update(content);
    if (/\.[cm]?[jt]sx?$/.test(real))
      referencesIn(content.toString())
        .map(inside(dirname(real)))
        .forEach(visit);
  };
  // In a project made by the kit, spec/ is a link into a folder that has another package.json.
  const projectManifest = join(realpathSync(join(root, 'spec')), '../package.json');
  [...sources.map(inside(root)), projectManifest, ...packageManifests(root)].forEach(visit);
  return { digest: hash.digest('hex'), times: times.join() };
}

const inside = (folder: string) => (path: string) => join(folder, path);

/** An import of 'name.js' can mean name.ts. */
function referencesIn(code: string): readonly string[] {
  const paths = code.match(relativePath) ?? [];
  return [...new Set(paths.flatMap((path) => [path, path.replace(/js(x?)$/, 'ts$1')]))];
}

/** The files with the versions of the installed packages. The lock files cover nested packages. */
function packageManifests(root: string): readonly string[] {
  const folders = createRequire(join(root, 'package.json')).resolve.paths('xstate') ?? [];
  const manifestsIn = (folder: string): readonly string[] =>
    readdirSync(folder, { withFileTypes: true })
      .filter((entry) => !entry.isFile())
      .flatMap(({ name }) =>
        name.startsWith('@') ? manifestsIn(join(folder, name)) : join(folder, name, 'package.json'),
      );
  const lockFiles = ['.package-lock.json', '.pnpm/lock.yaml'];
  return folders
    .filter((folder) => existsSync(folder))
    .flatMap((folder) => [...lockFiles.map(inside(folder)), ...manifestsIn(folder)]);
}

function orNull<Result>(action: () => Result): Result | null {
  try {
    return action();
  } catch {
    return null;
  }
}

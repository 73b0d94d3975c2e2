/** Packs the package from a copy of the sources, and installs it in a separate project. */

import { execFileSync } from 'node:child_process';
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, delimiter, dirname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';

const repository = fileURLToPath(new URL('../../..', import.meta.url));
const modules = join(repository, 'node_modules');

/** Folders that a clone does not have. */
const notCloned = ['.git', '.cache', 'node_modules', 'data', 'dist'];

/** The versions of Node on this machine. CI has a new one, and the oldest that the package supports. */
export const installedNodes: readonly string[] = [
  ...new Set(
    [process.execPath, ...(process.env.PATH ?? '').split(delimiter).map((folder) => join(folder, 'node'))]
      .filter((path) => existsSync(path))
      .map((path) => realpathSync(path)),
  ),
];

/** The oldest of `installedNodes`, with its major version. */
export function oldestNode(): { readonly program: string; readonly major: number } {
  const majorOf = (program: string) => Number.parseInt(execFileSync(program, ['-v']).toString().slice(1), 10);
  return installedNodes
    .map((program) => ({ program, major: majorOf(program) }))
    .reduce((oldest, each) => (each.major < oldest.major ? each : oldest));
}

export class PackedPackage {
  readonly #folder = mkdtempSync(join(tmpdir(), 'raftchart-package-'));
  /** A project with the package and only its declared dependencies. */
  readonly project = join(this.#folder, 'project');
  /** A copy of the repository, which is compiled after `install`. */
  readonly sources = join(this.#folder, 'sources');

  constructor() {
    const folders = new Set(notCloned.map((folder) => join(repository, folder)));
    cpSync(repository, this.sources, {
      recursive: true,
      preserveTimestamps: true,
      filter: (path) => !folders.has(path),
    });
    symlinkSync(modules, join(this.sources, 'node_modules'), 'junction');
  }

  /** Runs the script that npm runs after an install in the repository. Returns the compiled folders. */
  prepareAfter(command: 'ci' | 'install'): readonly string[] {
    const { npm_package_resolved: _, ...environment } = process.env;
    const program = join(this.sources, 'tools/build/prepare.mjs');
    execFileSync(process.execPath, [program], { env: { ...environment, npm_command: command } });
    return readdirSync(this.sources).filter((name) => name === 'dist');
  }

  /** As npm does for an archive and for a dependency on a git repository. */
  install(): void {
    const packed = execFileSync('npm', ['pack', '--json', '--pack-destination', this.#folder], {
      cwd: this.sources,
      stdio: ['ignore', 'pipe', 'pipe'],
      shell: process.platform === 'win32',
    });
    const archive = /"filename":\s*"([^"]+)"/.exec(packed.toString())?.[1] ?? '';
    installArchive(this.project, join(this.#folder, archive));
    // TypeScript programs install the types of Node themselves.
    this.link('@types/node');
  }

  link(name: string, installed = name): void {
    linkPackage(this.project, name, installed);
  }

  /** Every file of the package, with its text. */
  files(): readonly { readonly path: string; readonly text: string }[] {
    const folder = join(this.project, 'node_modules/raftchart');
    return readdirSync(folder, { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map((entry) => join(entry.parentPath, entry.name))
      .map((path) => ({ path: relative(folder, path), text: readFileSync(path, 'utf8') }));
  }

  /** Runs Node in the project, and returns the output. */
  run(...words: readonly string[]): string {
    return this.runWith(process.execPath, ...words);
  }

  /** The same with another version of Node. */
  runWith(node: string, ...words: readonly string[]): string {
    return execFileSync(node, words, { cwd: this.project, encoding: 'utf8' }).trim();
  }

  remove(): void {
    rmSync(this.#folder, { recursive: true, force: true });
  }
}

/** Installs a packed package in a project, with links to its dependencies in the repository. */
export function installArchive(project: string, archive: string): void {
  const installed = join(project, 'node_modules', basename(archive).replace(/-\d.*/, ''));
  mkdirSync(installed, { recursive: true });
  execFileSync('tar', ['-xzf', archive, '--strip-components=1', '-C', installed]);
  const { dependencies } = JSON.parse(readFileSync(join(installed, 'package.json'), 'utf8'));
  for (const name of Object.keys(dependencies)) linkPackage(project, name);
}

/**
 * Installs the code and types of the compiled repository, without the time that packing takes. A link would
 * not do: through it, the compiler finds the sources, and names their types by relative paths.
 */
export function installCompiled(project: string): void {
  const installed = join(project, 'node_modules/raftchart');
  const { files, dependencies } = JSON.parse(readFileSync(join(repository, 'package.json'), 'utf8'));
  const copy = (path: string, filter = (_: string) => true) =>
    cpSync(join(repository, path), join(installed, path), { recursive: true, filter });
  copy('package.json');
  copy('dist/bundle');
  for (const path of ['dist/spec', 'dist/generated', 'dist/runtime'].filter((each) => files.includes(each)))
    copy(path, (file) => !/\.(js|map)$/.test(file));
  for (const name of Object.keys(dependencies)) linkPackage(project, name);
}

/** Adds a dependency of the repository to a project, or replaces it by another version. */
export function linkPackage(project: string, name: string, installed = name): void {
  const link = join(project, 'node_modules', name);
  mkdirSync(dirname(link), { recursive: true });
  rmSync(link, { force: true });
  symlinkSync(join(modules, installed), link, 'junction');
}

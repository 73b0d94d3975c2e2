/** Loads modules with edited sources into this process. */

import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join, posix } from 'node:path';
import { compileFunction } from 'node:vm';
import { transform } from 'esbuild';
import { repository } from '../../build/repository.ts';
import { type Overlay, preparedText } from './bundle.ts';

interface CompiledModule {
  readonly run: (module: { exports: object }, require: (name: string) => object) => void;
  /** Paths relative to the root. */
  readonly imports: readonly string[];
}

/** Modules without edits, by path. Each is compiled once, because most are the same for all bugs. */
const unedited = new Map<string, Promise<CompiledModule>>();
/**
 * The most recently compiled edit of each module. It can often be reused, because most generated files come
 * out the same for different edits of the charts.
 */
const lastEdited = new Map<string, { readonly text: string; readonly module: Promise<CompiledModule> }>();

const requirePackage = createRequire(join(repository, 'package.json'));

/** Evaluated modules, by path. */
export type LoadedModules = Map<string, { exports: object }>;

/**
 * Returns the merged exports of the entry modules. Modules that are edited, or import an edited one, are
 * evaluated anew on each call, so that no two edits share state. The other modules are cached in `kept`:
 * passing the same map again reuses code that V8 has already optimized.
 */
export async function loadEdited(
  overlay: Overlay,
  entries: readonly string[],
  kept: LoadedModules = new Map(),
): Promise<object> {
  const compiled = await compileAll(overlay, entries);
  const affected = dependentsOf(Object.keys(overlay), compiled);
  const own: LoadedModules = new Map();
  const load = (path: string): object => {
    const loaded = affected.has(path) ? own : kept;
    const known = loaded.get(path);
    if (known !== undefined) return known.exports;
    const module = { exports: {} };
    loaded.set(path, module);
    const resolve = (name: string) =>
      name.startsWith('.') ? load(pathFrom(path, name)) : requirePackage(name);
    (compiled.get(path) as CompiledModule).run(module, resolve);
    // esbuild exports getters, which are slower than values.
    module.exports = { ...module.exports };
    return module.exports;
  };
  return Object.assign({}, ...entries.map(load));
}

/** These modules and their transitive importers. */
function dependentsOf(paths: readonly string[], compiled: ReadonlyMap<string, CompiledModule>): Set<string> {
  const found = new Set(paths);
  for (const path of found)
    for (const [importer, { imports }] of compiled) if (imports.includes(path)) found.add(importer);
  return found;
}

/** Compiles the entry modules and everything that they import. */
async function compileAll(overlay: Overlay, entries: readonly string[]) {
  const compiled = new Map<string, CompiledModule>();
  const seen = new Set<string>();
  const visit = async (path: string): Promise<void> => {
    if (seen.has(path)) return;
    seen.add(path);
    const module = await compiledModule(overlay, path);
    compiled.set(path, module);
    await Promise.all(module.imports.map(visit));
  };
  await Promise.all(entries.map(visit));
  return compiled;
}

function compiledModule(overlay: Overlay, path: string): Promise<CompiledModule> {
  const edited = overlay[path];
  if (edited !== undefined) {
    const last = lastEdited.get(path);
    const module = last?.text === edited ? last.module : compile(path, edited);
    lastEdited.set(path, { text: edited, module });
    return module;
  }
  const known = unedited.get(path) ?? compile(path, readFileSync(join(repository, path), 'utf8'));
  unedited.set(path, known);
  return known;
}

async function compile(path: string, text: string): Promise<CompiledModule> {
  const { code } = await transform(preparedText(repository, path, text), {
    loader: 'ts',
    format: 'cjs',
    target: 'node20',
  });
  const run = compileFunction(code, ['module', 'require'], { filename: join(repository, path) });
  const names = [...code.matchAll(/\brequire\("(\.[^"]+)"\)/g)].map(([, name]) => name as string);
  return { run: run as CompiledModule['run'], imports: names.map((name) => pathFrom(path, name)) };
}

const pathFrom = (importer: string, name: string) => posix.join(posix.dirname(importer), name);

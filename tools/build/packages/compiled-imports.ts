/** Finds the compiled files that a program needs, and the packages that they import. */

import { existsSync, readFileSync } from 'node:fs';
import { isBuiltin } from 'node:module';
import { dirname, join, relative } from 'node:path';
import { build } from 'esbuild';

export interface CompiledImports {
  /** Relative to the given folder, including declaration files. Sorted. */
  readonly files: readonly string[];
  /** Package names, without Node's built-in modules. Sorted. */
  readonly packages: readonly string[];
}

/** Follows static imports, and dynamic ones whose target is a literal. */
export async function compiledImports(folder: string, entries: readonly string[]): Promise<CompiledImports> {
  const { metafile } = await build({
    absWorkingDir: folder,
    entryPoints: [...entries],
    bundle: true,
    write: false,
    metafile: true,
    outdir: 'unused',
    platform: 'node',
    format: 'esm',
    packages: 'external',
    logLevel: 'error',
  });
  const inputs = Object.entries(metafile.inputs);
  const external = inputs.flatMap(([, { imports }]) => imports.filter((each) => each.external === true));
  const packages = external.filter(({ path }) => !isBuiltin(path)).map(({ path }) => packageOf(path));
  const declarations = declarationsFrom(
    folder,
    inputs.map(([path]) => path.replace(/\.js$/, '.d.ts')),
  );
  return {
    files: [...new Set([...inputs.map(([path]) => path), ...declarations])].sort(),
    packages: [...new Set(packages)].sort(),
  };
}

const packageOf = (path: string): string =>
  path
    .split('/')
    .slice(0, path.startsWith('@') ? 2 : 1)
    .join('/');

/** Declarations also import type-only files, which the code does not import. */
function declarationsFrom(folder: string, paths: readonly string[]): ReadonlySet<string> {
  const found = new Set<string>();
  const pending = [...paths];
  for (let path = pending.pop(); path !== undefined; path = pending.pop()) {
    if (found.has(path) || !existsSync(join(folder, path))) continue;
    found.add(path);
    const text = readFileSync(join(folder, path), 'utf8');
    for (const [, target = ''] of text.matchAll(/(?:from |import\()["'](\.[^"']+)["']/g))
      pending.push(relative(folder, join(folder, dirname(path), target.replace(/(\.d)?\.[jt]s$/, '.d.ts'))));
  }
  return found;
}

/** Finds the tsconfig.json that says how a project resolves its imports. */

import { posix } from 'node:path';
import { ts } from 'ts-morph';

export interface Tsconfig {
  readonly path: string;
  readonly options: ts.CompilerOptions;
}

/** The nearest tsconfig.json. If that only refers to others, as Vite's does, the one that has `paths`. */
export function tsconfigOf(folder: string): Tsconfig | null {
  const find = (name: string) => ts.findConfigFile(folder, ts.sys.fileExists, name);
  const nearest = find('tsconfig.json') ?? find('jsconfig.json');
  if (nearest === undefined) return null;
  const host = { ...ts.sys, readDirectory: () => [], onUnRecoverableConfigFileDiagnostic: () => {} };
  const read = (path: string) => ts.getParsedCommandLineOfConfigFile(path, {}, host);
  const references = (read(nearest)?.projectReferences ?? []).map(ts.resolveProjectReferencePath);
  const all = [nearest, ...references].map((path) => ({ path, options: read(path)?.options ?? {} }));
  return all.find(({ options }) => options.paths !== undefined) ?? (all[0] as Tsconfig);
}

/** Returns a function that gives the specifier with which one file of the project imports another. */
export function linkerIn(folder: string): (from: string, to: string) => string {
  const extension = importExtensionIn(folder);
  return (from, to) => {
    const path = posix.relative(posix.dirname(from), to).replace(/^(?!\.\.\/)/, './');
    return extension === '.ts' ? path : path.replace(/\.tsx?$/, extension).replace(/\.([cm])ts$/, '.$1js');
  };
}

/** The extension with which the project's compiler accepts a relative import of a TypeScript file. */
function importExtensionIn(folder: string): '.ts' | '.js' | '' {
  const options = tsconfigOf(folder)?.options;
  if (!options || options.allowImportingTsExtensions || options.rewriteRelativeImportExtensions) return '.ts';
  return /^Node/.test(ts.ModuleKind[options.module ?? ts.ModuleKind.ESNext]) ? '.js' : '';
}

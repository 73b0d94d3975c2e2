/** Reads a project's spec/ with ts-morph. Packages are not read, because that takes seconds. */

import { join, relative } from 'node:path';
import { pathToFileURL } from 'node:url';
import { type Node, Project, type SourceFile, ts } from 'ts-morph';
import { calleeOf } from '../../generate/machine-calls.ts';
import {
  baseOptions,
  byPath,
  type ChartSource,
  callsIn,
  type SourceLocation,
} from '../../generate/spec-source.ts';
import { getOrInsert } from '../../lib/cache.ts';
import { sourceFilesIn } from '../../lib/source-file.ts';
import { tsconfigOf } from './tsconfig.ts';

export class ProjectSource implements ChartSource {
  readonly root: string;
  readonly chartFiles: readonly SourceFile[];
  readonly #project: Project;
  readonly #loaded = new Map<SourceFile, Promise<Readonly<Record<string, unknown>>>>();

  /** `root` is the folder that contains spec/. */
  constructor(root: string) {
    this.root = root;
    const options = { ...tsconfigOf(root)?.options, ...baseOptions };
    this.#project = new Project({
      compilerOptions: { ...baseOptions, allowJs: true },
      skipAddingFilesFromTsConfig: true,
      resolutionHost: () => ({
        resolveModuleNames: (names, from) => names.map((name) => resolve(from, name, options)),
      }),
    });
    for (const path of sourceFilesIn(join(root, 'spec'))) this.#project.addSourceFileAtPath(path);
    this.chartFiles = [...this.#project.getSourceFiles()].sort(byPath);
  }

  /** The `*.machine.ts` files. Each exports one machine. */
  get machineFiles(): readonly SourceFile[] {
    return this.chartFiles.filter((file) => file.getBaseName().endsWith('.machine.ts'));
  }

  /** Also reads a file outside spec/. */
  add(path: string): SourceFile {
    return this.#project.addSourceFileAtPath(join(this.root, path));
  }

  pathOf(file: SourceFile): string {
    return relative(this.root, file.getFilePath()).replaceAll('\\', '/');
  }

  location(node: Node): SourceLocation {
    return `${this.pathOf(node.getSourceFile())}:${node.getStartLineNumber()}`;
  }

  load(file: SourceFile): Promise<Readonly<Record<string, unknown>>> {
    return getOrInsert(this.#loaded, file, load);
  }
}

/**
 * Imports a file and returns its exports. In a project without `"type": "module"`, they are nested in the
 * default export. If a function without parameters creates the machine, it is called, and the machine is
 * returned under a name such as 'createGate()'.
 */
async function load(file: SourceFile): Promise<Readonly<Record<string, unknown>>> {
  const exported = await import(pathToFileURL(file.getFilePath()).href);
  const all: Record<string, unknown> = { ...(exported.default?.__esModule ? exported.default : exported) };
  for (const factory of file.getFunctions()) {
    const name = factory.isDefaultExport() ? 'default' : (factory.getName() ?? '');
    const make = all[name];
    const isFactory = callsIn(factory).some((call) => calleeOf(call) === 'createMachine');
    if (isFactory && factory.getParameters().length === 0 && typeof make === 'function')
      all[`${name}()`] = make();
  }
  return all;
}

/** Resolves the project's own files, also through `paths`, but no packages. */
function resolve(from: string, name: string, options: ts.CompilerOptions): ts.ResolvedModule | undefined {
  const { resolvedModule: found } = ts.resolveModuleName(name, from, options, ts.sys);
  return found?.extension === ts.Extension.Ts && !found.isExternalLibraryImport ? found : undefined;
}

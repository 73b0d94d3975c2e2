/** Reads a project's spec/ with ts-morph. Packages are not read, because that takes seconds. */

import { existsSync } from 'node:fs';
import { join, relative } from 'node:path';
import { pathToFileURL } from 'node:url';
import { type Node, Project, type SourceFile, ts } from 'ts-morph';
import { isFactory } from '../../generate/machine-calls.ts';
import { baseOptions, byPath, type ChartSource, type SourceLocation } from '../../generate/spec-source.ts';
import { getOrInsert } from '../../lib/cache.ts';
import { sourceFilesIn } from '../../lib/source-file.ts';
import { tsconfigOf } from './tsconfig.ts';

export class ProjectSource implements ChartSource {
  readonly root: string;
  /** True if the project has a system.ts. Its charts are then held to their declared types. */
  readonly isProtocol: boolean;
  readonly chartFiles: readonly SourceFile[];
  readonly #project: Project;
  readonly #loaded = new Map<SourceFile, Promise<Readonly<Record<string, unknown>>>>();

  /** `root` is the folder that contains spec/. */
  constructor(root: string) {
    this.root = root;
    this.isProtocol = existsSync(join(root, 'system.ts'));
    const options = { ...tsconfigOf(root)?.options, ...baseOptions };
    this.#project = new Project({
      compilerOptions: baseOptions,
      skipAddingFilesFromTsConfig: true,
      resolutionHost: () => ({
        resolveModuleNames: (names, from) => names.map((name) => resolve(from, name, options)),
      }),
    });
    for (const path of sourceFilesIn(join(root, 'spec'))) this.#project.addSourceFileAtPath(path);
    this.chartFiles = [...this.#project.getSourceFiles()].sort(byPath);
    // The application may change what the file of a chart exports.
    const skipped = ['**/node_modules', '**/*.test.*', '**/*.spec.*', '**/*.d.ts', 'generated'];
    for (const path of ts.sys.readDirectory(root, ['.ts', '.tsx', '.mts'], skipped, ['**/*']))
      this.#project.addSourceFileAtPath(path);
  }

  /** The `*.machine.ts` files. Each exports one machine. */
  get machineFiles(): readonly SourceFile[] {
    return this.chartFiles.filter((file) => file.getBaseName().endsWith('.machine.ts'));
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
 * returned under the empty name.
 */
async function load(file: SourceFile): Promise<Readonly<Record<string, unknown>>> {
  const exported = await import(pathToFileURL(file.getFilePath()).href);
  const all: Record<string, unknown> = { ...(exported.default as object | undefined), ...exported };
  for (const factory of file.getFunctions()) {
    const make = all[factory.getName() ?? 'default'];
    if (isFactory(factory) && typeof make === 'function') all[''] = make();
  }
  return all;
}

/** Resolves the project's own files, also through `paths`, but no packages. */
function resolve(from: string, name: string, options: ts.CompilerOptions): ts.ResolvedModule | undefined {
  const { resolvedModule: found } = ts.resolveModuleName(name, from, options, ts.sys);
  return found?.extension === ts.Extension.Ts && !found.isExternalLibraryImport ? found : undefined;
}

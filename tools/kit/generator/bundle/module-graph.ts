/** The modules of a project as JavaScript, and what each one loads. Imports of types do not count. */

import { readFileSync } from 'node:fs';
import { join, posix, relative } from 'node:path';
import { ts } from 'ts-morph';
import { baseOptions } from '../../../generate/spec-source.ts';
import { getOrInsert } from '../../../lib/cache.ts';
import { tsconfigOf } from '../tsconfig.ts';

export interface Import {
  readonly specifier: string;
  /** The offset of the specifier in the module's code. */
  readonly start: number;
  /** Relative to the project, like all paths here. Undefined for a package. */
  readonly file: string | undefined;
}

interface Module {
  readonly code: string;
  readonly imports: readonly Import[];
}

const extensions = ['.ts', '.tsx', '.mts', '.cts', '.js', '.jsx', '.mjs', '.cjs'];

export class ModuleGraph {
  readonly #folder: string;
  readonly #options: ts.CompilerOptions;
  readonly #modules = new Map<string, Module>();

  constructor(folder: string) {
    this.#folder = folder;
    this.#options = {
      ...tsconfigOf(folder)?.options,
      ...baseOptions,
      // Only the types are to be removed. The project's own tools translate the rest.
      target: ts.ScriptTarget.ESNext,
      module: ts.ModuleKind.Preserve,
      jsx: ts.JsxEmit.Preserve,
      newLine: ts.NewLineKind.LineFeed,
      allowJs: true,
      sourceMap: false,
      inlineSourceMap: false,
      rewriteRelativeImportExtensions: false,
    };
  }

  /** All source files outside spec/. */
  get otherFiles(): readonly string[] {
    const skipped = ['**/node_modules', '**/*.d.*', 'spec', 'generated', 'dist', 'build', 'stately'];
    return ts.sys
      .readDirectory(this.#folder, extensions, skipped, ['**/*'])
      .map((file) => this.#pathOf(file));
  }

  moduleOf(file: string): Module {
    return getOrInsert(this.#modules, file, () => this.#read(file));
  }

  /** These files, and all that they load. */
  reachedFrom(files: readonly string[]): readonly string[] {
    const reached = new Set(files);
    for (const from of reached)
      for (const { file } of this.moduleOf(from).imports) if (file !== undefined) reached.add(file);
    return [...reached];
  }

  /** The specifiers of the packages that these files load, directly or not. */
  packagesOf(files: readonly string[]): readonly string[] {
    const imports = this.reachedFrom(files).flatMap((file) => this.moduleOf(file).imports);
    return imports.filter(({ file }) => file === undefined).map(({ specifier }) => specifier);
  }

  #read(file: string): Module {
    const fileName = join(this.#folder, file);
    const isSource = extensions.includes(posix.extname(file)) && ts.sys.fileExists(fileName);
    // The result must not depend on what an earlier run has generated.
    if (!isSource || file.startsWith('generated/')) return { code: '', imports: [] };
    const source = readFileSync(fileName, 'utf8');
    const code = ts.transpileModule(source, { fileName, compilerOptions: this.#options }).outputText;
    const imports = ts.preProcessFile(code, true, true).importedFiles.map(({ fileName: specifier, pos }) => ({
      specifier,
      start: code.indexOf(specifier, pos),
      file: this.#resolve(file, specifier),
    }));
    return { code, imports };
  }

  #resolve(from: string, specifier: string): string | undefined {
    const found = ts.resolveModuleName(
      specifier,
      join(this.#folder, from),
      this.#options,
      ts.sys,
    ).resolvedModule;
    if (found && !found.isExternalLibraryImport && !found.extension.startsWith('.d.'))
      return this.#pathOf(found.resolvedFileName);
    return specifier.startsWith('.') ? posix.join(posix.dirname(from), specifier) : undefined;
  }

  #pathOf(file: string): string {
    return relative(this.#folder, file).replaceAll('\\', '/');
  }
}

/**
 * Reads Raft's specification with ts-morph. It loads the types of everything except the machines, because
 * XState's types take seconds. Of the machines it reads only the syntax.
 */

import { join, relative } from 'node:path';
import { pathToFileURL } from 'node:url';
import {
  type CallExpression,
  type ClassDeclaration,
  type FunctionDeclaration,
  type InterfaceDeclaration,
  Node,
  Project,
  type SourceFile,
  type Type,
  type TypeAliasDeclaration,
  ts,
  type VariableDeclaration,
} from 'ts-morph';
import { sourceFilesIn } from '../lib/source-file.ts';
import type { Importable } from './printer.ts';

export type * from 'ts-morph';
export { Node, ts };

/** A doc comment: its text, and its tags in order. */
export interface Doc {
  readonly text: string;
  readonly tags: readonly { readonly name: string; readonly text: string }[];
}

/** A source location in the form that editors understand: 'spec/rules/log.ts:12'. */
export type SourceLocation = string;

/** The options with which the generator and the kit read any source. */
export const baseOptions: ts.CompilerOptions = {
  target: ts.ScriptTarget.ES2023,
  lib: ['lib.es2023.d.ts'],
  module: ts.ModuleKind.ESNext,
  moduleResolution: ts.ModuleResolutionKind.Bundler,
  allowImportingTsExtensions: true,
  noEmit: true,
  strict: true,
  types: [],
};

/** The strict options of the repository, because generated code is type-checked with them. */
const compilerOptions: ts.CompilerOptions = {
  ...baseOptions,
  noUncheckedIndexedAccess: true,
  exactOptionalPropertyTypes: true,
  noImplicitReturns: true,
  noImplicitOverride: true,
  noFallthroughCasesInSwitch: true,
  noUnusedLocals: true,
  noUnusedParameters: true,
  verbatimModuleSyntax: true,
  isolatedModules: true,
  skipLibCheck: true,
};

/** The source files that contain charts. */
export interface ChartSource {
  /** The folder that contains spec/. */
  readonly root: string;
  /** The files that may contain a chart or a part of one, sorted by path. */
  readonly chartFiles: readonly SourceFile[];
  pathOf(file: SourceFile): string;
  location(node: Node): SourceLocation;
  load(file: SourceFile): Promise<Readonly<Record<string, unknown>>>;
}

/** A snapshot of the specification's syntax and types. Later edits are not picked up. */
export class SpecSource implements ChartSource {
  readonly root: string;
  /** The files of spec/ for which `isTyped` holds, sorted by path. */
  readonly files: readonly SourceFile[];
  /** All files of spec/machines, because a chart can import from other files of its folder. */
  readonly chartFiles: readonly SourceFile[];
  /** All functions that spec/rules exports, sorted by path. A name can occur twice. */
  readonly exportedRules: readonly FunctionDeclaration[];
  /** The functions that spec/rules exports, by name. The first one counts if a name is exported twice. */
  readonly rules: ReadonlyMap<string, FunctionDeclaration>;
  /**
   * The root from which all files except the machines were read. It differs from `root` if they are reused.
   */
  readonly #typedRoot: string;
  readonly #typed: Project;
  readonly #types: ReadonlyMap<string, InterfaceDeclaration | TypeAliasDeclaration>;

  /**
   * `root` is the folder that contains spec/ and generated/. If `others` is given, only the machines are read
   * from `root`; all other files are reused from `others`, because reading their types is slow. `edits` has
   * new contents for reused files, by path; null deletes a file. Edits modify `others` in place, so it must
   * not be used afterwards.
   */
  constructor(root: string, others?: SpecSource, edits: ReadonlyMap<string, string | null> = new Map()) {
    this.root = root;
    this.#typedRoot = others === undefined ? root : others.#typedRoot;
    this.#typed = others === undefined ? typedProject(root) : others.#typed;
    for (const [path, text] of edits)
      if (isTyped(path)) replaceFile(this.#typed, `${this.#typedRoot}/${path}`, text);
    const same = edits.size === 0 ? others : undefined;
    this.chartFiles = chartFilesIn(root);
    this.files = same?.files ?? filesBelow(this.#typed, join(this.#typedRoot, 'spec'));
    this.exportedRules = same?.exportedRules ?? this.#readRules();
    this.rules = same?.rules ?? byFirstName(this.exportedRules);
    this.#types = same === undefined ? typesIn(this.files) : same.#types;
  }

  /** Imports a machine file or the file of timers, which executes it. */
  load(file: SourceFile): Promise<Readonly<Record<string, unknown>>> {
    return import(pathToFileURL(file.getFilePath()).href);
  }

  /** The machine files, by path: each exports one machine. */
  get machineFiles(): readonly SourceFile[] {
    return this.chartFiles.filter((file) => file.getBaseName().endsWith('.machine.ts'));
  }

  /** The file that converts the server's delays to milliseconds. */
  get timersFile(): SourceFile | undefined {
    return this.files.find((file) => this.pathOf(file) === 'spec/timers.ts');
  }

  /** The exported interface or type alias with this name. */
  typeNamed(name: string): InterfaceDeclaration | TypeAliasDeclaration | undefined {
    return this.#types.get(name);
  }

  /** The exported class that implements an interface; undefined if there is none. */
  classFor(name: string): ClassDeclaration | undefined {
    const classes = this.files.flatMap((file) => file.getClasses()).filter((each) => each.isExported());
    return classes.find((each) => each.getImplements().some((type) => type.getText() === name));
  }

  /** A constant that spec/rules exports, such as an arrow function. */
  ruleConstant(name: string): VariableDeclaration | undefined {
    const files = this.files.filter((file) => this.pathOf(file).startsWith('spec/rules/'));
    return files.flatMap((file) => file.getVariableDeclaration(name) ?? []).find((each) => each.isExported());
  }

  #readRules(): readonly FunctionDeclaration[] {
    return this.files
      .filter((file) => this.pathOf(file).startsWith('spec/rules/'))
      .flatMap((file) => file.getFunctions())
      .filter((rule) => rule.getName() !== undefined && rule.isExported());
  }

  /** The name and file of a declaration, for an import. */
  importable(
    declaration: ClassDeclaration | FunctionDeclaration | InterfaceDeclaration | TypeAliasDeclaration,
  ): Importable {
    return { name: declaration.getName() ?? 'default', file: this.pathOf(declaration.getSourceFile()) };
  }

  /** Relative to the root, with forward slashes. */
  pathOf(file: SourceFile): string {
    const root = this.chartFiles.includes(file) ? this.root : this.#typedRoot;
    return relative(root, file.getFilePath()).replaceAll('\\', '/');
  }

  location(node: Node): SourceLocation {
    const file = node.getSourceFile();
    // ts-morph would count the lines again for each node.
    const { line } = file.compilerNode.getLineAndCharacterOfPosition(node.getStart());
    return `${this.pathOf(file)}:${line + 1}`;
  }
}

/** True if the generator reads the types of this file. Nothing is generated from the checkers. */
export const isTyped = (path: string) => !/^spec[\\/](machines|lemmas|proof|properties)[\\/]/.test(path);

export function typedProject(root: string): Project {
  const project = new Project({ compilerOptions, skipAddingFilesFromTsConfig: true });
  shareLibrary(project);
  for (const path of sourceFilesIn(join(root, 'spec')))
    if (isTyped(relative(root, path))) project.addSourceFileAtPath(path);
  return project;
}

const filesBelow = (project: Project, folder: string) =>
  [...(project.getDirectory(folder)?.getDescendantSourceFiles() ?? [])].sort(byPath);

/** The part of a project that parses files. ts-morph does not export its type. */
interface Parser {
  createOrUpdateSourceFile(path: string, ...others: readonly unknown[]): ts.SourceFile;
}

/** TypeScript's own declarations, such as `lib.es5.d.ts`, by path. */
const library = new Map<string, ts.SourceFile>();

/** Parses TypeScript's lib files only once, because that takes as long as everything else together. */
function shareLibrary(project: Project): void {
  const { _context } = project as unknown as {
    readonly _context: { readonly compilerFactory: { readonly documentRegistry: Parser } };
  };
  const parser = _context.compilerFactory.documentRegistry;
  const parse = parser.createOrUpdateSourceFile.bind(parser);
  parser.createOrUpdateSourceFile = (path, ...others) => {
    const file = library.get(path) ?? parse(path, ...others);
    if (path.startsWith('/node_modules/typescript/lib/')) library.set(path, file);
    return file;
  };
}

function replaceFile(project: Project, path: string, text: string | null): void {
  if (text !== null) project.createSourceFile(path, text, { overwrite: true });
  else project.getSourceFile(path)?.forget();
}

function chartFilesIn(root: string): readonly SourceFile[] {
  const project = new Project({
    compilerOptions,
    skipAddingFilesFromTsConfig: true,
    skipFileDependencyResolution: true,
    skipLoadingLibFiles: true,
  });
  for (const path of sourceFilesIn(join(root, 'spec/machines'))) project.addSourceFileAtPath(path);
  return [...project.getSourceFiles()].sort(byPath);
}

function byFirstName(rules: readonly FunctionDeclaration[]): ReadonlyMap<string, FunctionDeclaration> {
  const first = new Map<string, FunctionDeclaration>();
  for (const rule of rules) {
    const name = rule.getName() ?? '';
    if (!first.has(name)) first.set(name, rule);
  }
  return first;
}

/**
 * The exported types by name. If a name occurs twice, the first file wins, and an interface wins over an
 * alias.
 */
function typesIn(
  files: readonly SourceFile[],
): ReadonlyMap<string, InterfaceDeclaration | TypeAliasDeclaration> {
  const declared = files.flatMap((file) => [...file.getInterfaces(), ...file.getTypeAliases()]);
  const exported = declared.filter((declaration) => declaration.isExported()).reverse();
  return new Map(exported.map((declaration) => [declaration.getName(), declaration]));
}

/** The doc comment directly above any node. TypeScript itself finds them only for some kinds of nodes. */
export function docOf(node: Node): Doc {
  const comments = node.getLeadingCommentRanges().filter((range) => range.getText().startsWith('/**'));
  return parseDoc(comments.at(-1)?.getText() ?? '');
}

/** Separates the text from the tags. A tag can also follow on the same line as the text. */
function parseDoc(comment: string): Doc {
  const body = comment
    .replace(/^\/\*\*/, '')
    .replace(/\*\/$/, '')
    .split('\n')
    .map((line) => line.replace(/^\s*\*\s?/, '').trim())
    .join('\n')
    .trim();
  const [text = '', ...tagged] = body.split(/(?:^|\s)@(?=[a-z][A-Za-z]*(?:\s|$))/);
  const tags = tagged.map((tag) => {
    const [, name = '', rest = ''] = /^(\w+)\s*([\s\S]*)$/.exec(tag) ?? [];
    return { name, text: rest.trim().replace(/\s*\n\s*/g, ' ') };
  });
  return { text: text.trim(), tags };
}

/** The string literals that a type allows, or undefined if it allows anything else. */
export function stringLiterals(type: Type): readonly string[] | undefined {
  const members = type.isUnion() ? type.getUnionTypes() : [type];
  if (!members.every((member) => member.isStringLiteral())) return undefined;
  return members.map((member) => String(member.getLiteralValue()));
}

/** All functions whose names occur in a node. */
export function functionsNamedIn(node: Node): readonly FunctionDeclaration[] {
  const names = functionNamesOf(node.getSourceFile());
  // `getDescendantsOfKind` would create an object for every token.
  const identifiers = [node, ...node.forEachDescendantAsArray()].filter(Node.isIdentifier);
  return identifiers.flatMap((each) => {
    // Looking up the symbols of all identifiers would take seconds.
    if (names !== null && !names.has(each.getText())) return [];
    const symbol = each.getSymbol();
    const declarations = (symbol?.getAliasedSymbol() ?? symbol)?.getDeclarations() ?? [];
    return declarations.filter(Node.isFunctionDeclaration);
  });
}

const namesByFile = new WeakMap<ts.SourceFile, ReadonlySet<string> | null>();

/** The names by which a file may refer to functions; null: any name, because it imports a namespace. */
function functionNamesOf(file: SourceFile): ReadonlySet<string> | null {
  const known = namesByFile.get(file.compilerNode);
  if (known !== undefined) return known;
  const imports = file.getImportDeclarations().filter((each) => !each.isTypeOnly());
  const declared = file.getDescendantsOfKind(ts.SyntaxKind.FunctionDeclaration);
  const names = [
    ...declared.map((each) => each.getName() ?? ''),
    ...imports.flatMap((each) =>
      each.getNamedImports().map((one) => one.getAliasNode() ?? one.getNameNode()),
    ),
    ...imports.flatMap((each) => each.getDefaultImport() ?? []),
  ].map((name) => (typeof name === 'string' ? name : name.getText()));
  const found = imports.some((each) => each.getNamespaceImport()) ? null : new Set(names);
  namesByFile.set(file.compilerNode, found);
  return found;
}

/** The function that a call names; undefined for a method or a variable. */
export function calledFunction(call: CallExpression): FunctionDeclaration | undefined {
  const callee = call.getExpression();
  return Node.isIdentifier(callee) ? functionsNamedIn(callee)[0] : undefined;
}

/** All calls inside a node. */
export function callsIn(node: Node): readonly CallExpression[] {
  return node.getDescendantsOfKind(ts.SyntaxKind.CallExpression);
}

export function byPath(left: SourceFile, right: SourceFile): number {
  return left.getFilePath() < right.getFilePath() ? -1 : 1;
}

/**
 * Resolves the free variables of copied code: the generated file imports their declarations, or copies them.
 */

import { posix } from 'node:path';
import { type Imported, importOf, isDestructuring } from '../../generate/machine-calls.ts';
import type { Importable, Printer } from '../../generate/printer.ts';
import type { Refusals } from '../../generate/refusal.ts';
import {
  docOf,
  type EnumDeclaration,
  type Identifier,
  type ImportDeclaration,
  Node,
  type SourceFile,
} from '../../generate/spec-source.ts';
import { runsCode } from './constants.ts';
import { Copier, type Refuse, scopeOf } from './copy-code.ts';
import { docComment, layOut } from './layout.ts';
import { isReserved, quoted } from './project-chart.ts';
import type { ProjectSource } from './project-source.ts';
import { type Declaration, declarationIn, declarationOf, exportOf, statementsOf } from './reached-code.ts';

export interface OuterOptions {
  readonly source: ProjectSource;
  readonly printer: Printer;
  readonly refusals: Refusals;
  /** Returns a name that the generated file does not use yet. */
  readonly freeName: (name: string) => string;
  /** Reserves a name for an import. */
  readonly reserve: (name: string) => void;
  /** The type of the events. */
  readonly event: string;
}

export class OuterNames {
  /** The copied declarations, in dependency order. */
  readonly copies: string[] = [];
  /** The names of values in the copied code, and the declarations that were copied or imported for them. */
  readonly used: Identifier[] = [];
  readonly copied = new Set<Node>();
  readonly imported = new Set<Node | undefined>();
  /**
   * The files that XState's program would load, and the compiled chart cannot. `effectImports` finds them.
   */
  readonly unloaded = new Set<SourceFile>();
  readonly #options: OuterOptions;
  #hasAssertion = false;
  readonly #known = new Map<Declaration, string>();
  readonly #importable = new Map<SourceFile, boolean>();
  /** The globals that copied code uses. */
  readonly #globals = new Set<string>();

  constructor(options: OuterOptions) {
    this.#options = options;
  }

  /**
   * Imports or copies the declaration of an identifier, and returns its name in the generated file. Globals
   * keep their names.
   */
  use = (identifier: Identifier): string => {
    const name = identifier.getText();
    const file = identifier.getSourceFile();
    if (!isInType(identifier)) this.used.push(identifier);
    const own = declarationIn(file, name);
    if (own !== undefined) return this.#useDeclaration(own, identifier);
    const imported = importOf(file, name);
    if (imported === undefined) return this.#useGlobal(identifier);
    const from = imported.declaration.getModuleSpecifierSourceFile();
    if (from === undefined) return this.#usePackage(identifier, imported);
    if (this.canImport(from))
      return this.#import(
        { ...symbolFor(name, imported.name), file: this.#options.source.pathOf(from) },
        identifier,
      );
    const found = exportOf(from, imported.name);
    if (found !== undefined) return this.#useDeclaration(found, identifier);
    const problem = `'${name}' comes from a file that uses XState or a package, and cannot be copied.`;
    const fix = 'Import the names that are needed from the file that declares them.';
    this.refuse(identifier, { problem, fix });
    return name;
  };

  readonly refuse: Refuse = (node, { problem, fix, grouping }) =>
    this.#options.refusals.add(this.#options.source.location(node), problem, fix, grouping);

  #import(symbol: Importable, identifier: Identifier): string {
    const { printer, reserve } = this.#options;
    const name = isInType(identifier) ? printer.type(symbol) : printer.value(symbol);
    reserve(name);
    if (!isInType(identifier)) this.imported.add(declarationOf(identifier));
    return name;
  }

  #useGlobal(identifier: Identifier): string {
    const name = identifier.getText();
    if (isInType(identifier) || isReserved(name) || this.#globals.has(name)) return name;
    // If a generated declaration shadows the global, access the global through `globalThis`.
    if (this.#options.freeName(name) !== name) return `globalThis.${name}`;
    this.#globals.add(name);
    return name;
  }

  /** The function or value in the specification that a name refers to; undefined for other names. */
  definitionOf(identifier: Identifier): Node | undefined {
    const declared = scopeOf(identifier) === undefined ? declarationOf(identifier) : undefined;
    if (!Node.isVariableDeclaration(declared)) return declared;
    return isDestructuring(declared) ? undefined : declared.getInitializer();
  }

  #useDeclaration(declaration: Declaration, identifier: Identifier): string {
    const file = declaration.getSourceFile();
    const symbol = { name: declaration.getName() ?? 'unnamed', file: this.#options.source.pathOf(file) };
    const isType = isInType(identifier);
    if (isDestructuring(declaration)) {
      const name = identifier.getText();
      const problem = `'${name}' is declared by destructuring, which the compiler cannot copy.`;
      this.refuse(declaration, { problem, fix: `Give it a declaration of its own: \`const ${name} = …\`.` });
      return name;
    }
    if (declaration.isExported() && (isType || this.canImport(file))) return this.#import(symbol, identifier);
    if (!isType) this.copied.add(declaration);
    const known = this.#known.get(declaration);
    if (known !== undefined) return known;
    const isEnum = declaration.isExported() && Node.isEnumDeclaration(declaration);
    const name = this.#options.freeName(isEnum ? `${symbol.name}Members` : symbol.name);
    this.#known.set(declaration, name);
    if (isEnum) this.copies.push(enumeration(declaration, name, this.#options.printer.type(symbol)));
    else this.#copy(declaration, name);
    return name;
  }

  /**
   * Copies a declaration that cannot be imported, because it is not exported or its file depends on XState.
   */
  #copy(declaration: Declaration, name: string): void {
    const statement = Node.isVariableDeclaration(declaration)
      ? declaration.getVariableStatementOrThrow()
      : declaration;
    if (Node.isVariableStatement(statement) && statement.getDeclarationKind() !== 'const') {
      const problem = `'${declaration.getName()}' can change outside the context, so the same events could have different results.`;
      this.refuse(declaration, { problem, fix: 'Move it to the context.' });
    }
    const rename = (part: Node) => (part === declaration.getNameNode() ? name : undefined);
    const copied = new Copier(this.use, this.refuse).copy(declaration, rename);
    const text = copied.text.replace(/^export (default )?/, '');
    const comment = docComment(docOf(statement).text);
    this.copies.push(`${comment}${Node.isVariableStatement(statement) ? `const ${text};` : text}`);
  }

  /** True if generated code may import the file. Neither the file nor its imports may use XState. */
  canImport(file: SourceFile): boolean {
    const known = this.#importable.get(file);
    if (known !== undefined) return known;
    this.#importable.set(file, true);
    const canImport = importsOf(file).every((each) => {
      const from = each.getModuleSpecifierSourceFile();
      if (from !== undefined) return this.canImport(from);
      return !/^(?:xstate$|@?xstate\/)/.test(each.getModuleSpecifierValue() ?? '');
    });
    this.#importable.set(file, canImport);
    return canImport;
  }

  /** The imports of modules that the file loads for their effects, which the compiled chart needs too. */
  effectImports(file: SourceFile, seen = new Set<SourceFile>()): readonly Importable[] {
    if (seen.has(file)) return [];
    seen.add(file);
    if (!this.canImport(file)) this.unloaded.add(file);
    return importsOf(file).flatMap((each) => {
      const from = each.getModuleSpecifierSourceFile();
      const specifier = each.getModuleSpecifierValue() ?? '';
      const isBare = Node.isImportDeclaration(each) && each.getImportClause() === undefined;
      if (isBare ? /\.(?:s?css|less)$/.test(specifier) : from === undefined || !importsValue(each)) return [];
      // TypeScript does not resolve the name of a file that has no import or export.
      if (from === undefined && specifier.startsWith('.'))
        return { name: '', file: posix.join(this.#options.source.pathOf(file), '..', specifier) };
      if (from === undefined) return { name: '', file: specifier, isPackage: true };
      const inner = this.effectImports(from, seen);
      if (!this.canImport(from)) return inner;
      const hasEffect =
        isBare ||
        inner.length > 0 ||
        statementsOf(from).length > 0 ||
        from.getVariableDeclarations().some(runsCode);
      return hasEffect ? { name: '', file: this.#options.source.pathOf(from) } : [];
    });
  }

  #usePackage(identifier: Identifier, { declaration, name: imported }: Imported): string {
    const name = identifier.getText();
    const from = declaration.getModuleSpecifierValue();
    if (from === 'xstate' && imported === 'assertEvent') {
      if (!this.#hasAssertion) this.copies.push(assertionFor(name, this.#options.event));
      this.#hasAssertion = true;
      return name;
    }
    if (isInType(identifier) || from !== 'xstate')
      return this.#import({ ...symbolFor(name, imported), file: from, isPackage: true }, identifier);
    const problem = `'${name}' is from XState, on which compiled charts do not depend.`;
    const fix = 'Write it in spec/, or emit an event, and let the application handle it.';
    this.refuse(identifier, { problem, fix, grouping: { topic: `${from} ${name}` } });
    return name;
  }
}

/**
 * Copies an enum as a plain object, cast to the type of the original. A second enum declaration would not be
 * type-compatible with the one in spec/.
 */
function enumeration(declaration: EnumDeclaration, name: string, type: string): string {
  const members = declaration.getMembers().map((each) => {
    const value = each.getValue();
    return `${each.getName()}: ${typeof value === 'string' ? quoted(value) : value}`;
  });
  return layOut(`const ${name} = { ${members.join(', ')} } as unknown as typeof ${type};`, 0).join('\n');
}

/** Imports an export, or with '*' all of them, under the name that the copied code uses. */
const symbolFor = (preferred: string, name: string) =>
  name === '*' ? { name: preferred, isNamespace: true } : { name, preferred };

/** True for an identifier in a type position, including `typeof name`. */
const isInType = (identifier: Identifier) => {
  const around = identifier.getFirstAncestor(Node.isTypeNode);
  if (!Node.isExpressionWithTypeArguments(around)) return around !== undefined;
  // A class extends a value, and an interface a type.
  const clause = around.getParent();
  return !(Node.isHeritageClause(clause) && Node.isClassDeclaration(clause.getParent()));
};

/** XState's assertEvent(), which tells TypeScript the type of an event. */
const assertionFor = (name: string, event: string) => `/** Throws an error if this is another event. */
function ${name}<Type extends ${event}['type']>(
  event: ${event},
  type: Type | readonly Type[],
): asserts event is Extract<${event}, { type: Type }> {
  const expected: readonly string[] = [type].flat();
  if (!expected.includes(event.type)) throw new Error(\`Expected \${expected}, but got \${event.type}.\`);
}`;

/** The imports and re-exports that load a module. */
function importsOf(file: SourceFile) {
  const isTypeOnly = (declaration: ImportDeclaration) => {
    const named = declaration.getNamedImports();
    return declaration.isTypeOnly() || (named.length > 0 && named.every((each) => each.isTypeOnly()));
  };
  return [
    ...file.getImportDeclarations().filter((each) => !isTypeOnly(each)),
    ...file.getExportDeclarations().filter((each) => each.hasModuleSpecifier() && !each.isTypeOnly()),
  ];
}

/** False if the file uses only types of this import. TypeScript then removes it, even without `type`. */
function importsValue(declaration: Node): boolean {
  const file = declaration.getSourceFile();
  const isUse = (name: Identifier) =>
    importOf(file, name.getText())?.declaration === declaration &&
    !declaration.containsRange(name.getPos(), name.getEnd());
  const names = file.getDescendants().filter(Node.isIdentifier);
  return Node.isExportDeclaration(declaration) || names.some((name) => isUse(name) && !isInType(name));
}

/** Prints a file. Using a symbol also imports it, so emitters need no list of imports. */

import { posix } from 'node:path';
import { wrapAnsi } from 'fast-wrap-ansi';

/** A symbol of another file. */
export interface Importable {
  readonly name: string;
  /** Relative to the root of the project: 'spec/rules/log.ts', 'generated/server/role.ts'. */
  readonly file: string;
  /** The name stands for all exports of the file: `import * as name`. */
  readonly isNamespace?: boolean;
}

interface Import extends Importable {
  readonly alias: string;
  isValue: boolean;
}

/** The longest comment that fits on one line. */
const oneLine = 103;

export class Printer {
  readonly #path: string;
  readonly #source: string;
  readonly #declared: ReadonlySet<string>;
  readonly #imports = new Map<string, Import>();
  readonly #lines: string[] = [];

  /**
   * `path` is relative to generated/. `source` is the input that the file header names. `declared` are the
   * names that the file declares.
   */
  constructor(path: string, source: string, declared: Iterable<string> = []) {
    this.#path = path;
    this.#source = source;
    this.#declared = new Set(declared);
  }

  /** Imports a type and returns its name in this file. */
  type(symbol: Importable): string {
    return this.#use(symbol).alias;
  }

  /** Imports a function, class or constant and returns its name in this file. */
  value(symbol: Importable): string {
    const used = this.#use(symbol);
    used.isValue = true;
    return used.alias;
  }

  print(...lines: readonly string[]): void {
    this.#lines.push(...lines);
  }

  /** Prints a doc comment with these paragraphs. Empty ones are left out. */
  doc(...paragraphs: readonly string[]): void {
    const lines = paragraphs.filter((paragraph) => paragraph !== '').flatMap((paragraph) => fold(paragraph));
    const [first = ''] = lines;
    if (lines.length === 1 && first.length <= oneLine) this.print(`/** ${first} */`);
    else if (lines.length > 0) this.print('/**', ...lines.map((line) => ` * ${line}`), ' */');
  }

  file(): GeneratedFile {
    const files = new Set([...this.#imports.values()].map((symbol) => symbol.file));
    const imports = [...files].flatMap((file) => this.#importLines(file));
    const text = [...this.#header, '', ...imports.sort(bySpecifier), '', ...this.#lines, ''].join('\n');
    return { path: this.#path, text };
  }

  get #header(): readonly string[] {
    return [
      `// Generated from ${this.#source} by tools/generate.`,
      '// Do not edit: change the source and run `npm run generate`.',
    ];
  }

  #use(symbol: Importable): Import {
    const isOwn = symbol.file === posix.join('generated', this.#path);
    if (isOwn) return { ...symbol, alias: symbol.name, isValue: false };
    const key = `${symbol.file}#${symbol.name}`;
    let used = this.#imports.get(key);
    if (used === undefined) {
      used = { ...symbol, alias: this.#freeName(symbol.name), isValue: false };
      this.#imports.set(key, used);
    }
    return used;
  }

  /** Renames an import that has the same name as a function of this file. */
  #freeName(name: string): string {
    const taken = new Set([...this.#declared, ...[...this.#imports.values()].map((symbol) => symbol.alias)]);
    let alias = name;
    while (taken.has(alias)) alias = `${alias}OfSpec`;
    return alias;
  }

  #importLines(file: string): readonly string[] {
    const relative = posix.relative(posix.dirname(posix.join('generated', this.#path)), file);
    const all = [...this.#imports.values()].filter((symbol) => symbol.file === file);
    const specifier = relative.startsWith('.') ? relative : `./${relative}`;
    const symbols = all.filter(({ isNamespace }) => !isNamespace);
    const whole = all.filter((symbol) => !symbols.includes(symbol));
    const lines = whole.map(({ alias }) => `import * as ${alias} from '${specifier}';`);
    if (symbols.length === 0) return lines;
    const typesOnly = symbols.every((symbol) => !symbol.isValue);
    const names = symbols.map((symbol) => {
      const named = symbol.alias === symbol.name ? symbol.name : `${symbol.name} as ${symbol.alias}`;
      return symbol.isValue || typesOnly ? named : `type ${named}`;
    });
    return [
      ...lines,
      `import ${typesOnly ? 'type ' : ''}{ ${names.sort().join(', ')} } from '${specifier}';`,
    ];
  }
}

/** Sorts imports as formatters do: more distant folders first. */
function bySpecifier(one: string, other: string): number {
  const specifier = (line: string) => line.slice(line.lastIndexOf(" from '"));
  return specifier(one) < specifier(other) ? -1 : 1;
}

/** Wraps a paragraph into lines that fit the line width when prefixed with ` * `. */
export function fold(paragraph: string, width = 105): readonly string[] {
  return wrapAnsi(paragraph.replaceAll('*/', '* /').replaceAll(/\s+/g, ' '), width).split('\n');
}

/**
 * The result of an emitter. Files are written only after all of them have been formatted and type-checked.
 */
export interface GeneratedFile {
  /** Relative to generated/, with forward slashes: 'server/step.ts'. */
  readonly path: string;
  /** The complete text. It need not be formatted, because the generator formats all files at once. */
  readonly text: string;
}

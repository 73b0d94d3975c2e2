/**
 * Compiles all mutants of a machine's generated code into one program, in which a call switches each of them
 * on. A step of the unchanged code then shows which mutants would take another course.
 */

import { readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { compileFunction } from 'node:vm';
import { build, type Plugin } from 'esbuild';
import { ts } from 'ts-morph';
import { vi } from 'vitest';
import { repository } from '../../../tools/build/repository.ts';
import type { Subject } from '../../../tools/paths/lockstep.ts';
import type { TestedMachine } from '../../../tools/paths/survey.ts';

export interface Mutant {
  /** File, function, code and change, without a line number, so that it outlasts other edits. */
  readonly name: string;
  readonly line: number;
}

/** Called with a mutant's position in `mutants`, where it would differ from the original. True makes it so. */
export type IsActive = (mutant: number) => boolean;

export type MutableCode = Subject<object, unknown, object> & { readonly delays: object };

export async function compileMutants({ name, charts }: TestedMachine) {
  const mutants: Mutant[] = [];
  const imported = new Set<string>();
  const mutating: Plugin = {
    name: 'mutants',
    setup(builder) {
      builder.onResolve({ filter: /\/spec\// }, ({ path }) => {
        imported.add(path);
        return { external: true };
      });
      builder.onLoad({ filter: /[\\/]generated[\\/]/ }, ({ path }) => {
        const file = relative(join(repository, 'generated'), path).replaceAll('\\', '/');
        const source = ts.createSourceFile(file, readFileSync(path, 'utf8'), ts.ScriptTarget.Latest, true);
        const isMutated = file === 'delays.ts' || charts.some((chart) => file.startsWith(`${chart.name}/`));
        return { contents: isMutated ? withMutants(source, mutants) : source.text, loader: 'ts' };
      });
    },
  };
  const files = ['delays', `${name}/step`, ...(charts.length > 1 ? [`${name}/connect`] : [])];
  const contents = files.map((file) => `export * from './generated/${file}.ts';`).join('\n');
  const { outputFiles } = await build({
    stdin: { contents, resolveDir: repository },
    plugins: [mutating],
    bundle: true,
    write: false,
    format: 'iife',
    globalName: 'code',
  });
  const load = compileFunction(`${outputFiles[0]?.text}; return code;`, ['isActive', 'require']);
  // The chart and the mutants must share the rules, or their objects would have different classes.
  const modules = new Map<string, unknown>();
  for (const path of imported)
    modules.set(path, await vi.importActual(path.replace(/.*\/spec/, '../../../spec')));
  return {
    mutants,
    load: (isActive: IsActive): MutableCode => load(isActive, (path: string) => modules.get(path)),
  };
}

/** The text of the file with a switch for each mutant, which is added to `mutants`. */
function withMutants(file: ts.SourceFile, mutants: Mutant[]): string {
  const lines = file.text.split('\n');
  const rewrite = (node: ts.Node): string => {
    let text = '';
    let end = node.getStart();
    node.forEachChild((child) => {
      text += file.text.slice(end, child.getStart()) + rewrite(child);
      end = child.end;
    });
    return mutated(node, text + file.text.slice(end, node.end), (change) => {
      const { line } = file.getLineAndCharacterOfPosition(node.getStart());
      const name = `${file.fileName} ${placeOf(node)}: ${lines[line]?.trim()} (${change})`;
      return `isActive(${mutants.push({ name, line: line + 1 }) - 1})`;
    });
  };
  return rewrite(file);
}

/** The function that contains the node, and the first guard or the case of its branch. */
function placeOf(node: ts.Node): string {
  const owner = ts.findAncestor(node, (one) => ts.isFunctionDeclaration(one) || ts.isClassElement(one));
  const name = owner && ((owner as ts.NamedDeclaration).name?.getText() ?? 'constructor');
  const block = ts.findAncestor(node, (one) => ts.isStatement(one))?.parent;
  const branch = block && ts.isBlock(block) ? block.parent : block;
  const [, label] = /^(?:if \(\W*|case '|(?=default))([\w.]+)/.exec(branch?.getText() ?? '') ?? [];
  return `${name ?? 'module'}${label === undefined ? '' : ` under ${label}`}`;
}

/** `text` is the node with the mutants of its children. `add` returns the switch of a new mutant. */
function mutated(node: ts.Node, text: string, add: (change: string) => string): string {
  const { parent, kind } = node;
  if (parent === undefined || ts.findAncestor(node, ts.isTypeNode) !== undefined) return text;
  if (ts.isCaseClause(parent) && parent.expression === node) {
    const subject = parent.parent.parent.expression.getText();
    return `(${subject} === ${text} && ${add('deleted')} ? NaN : ${text})`;
  }
  if (isCondition(node))
    return `((${text}) ? !${add(`${node.getText()} fails`)} : ${add(`${node.getText()} holds`)})`;
  if (kind === ts.SyntaxKind.TrueKeyword || kind === ts.SyntaxKind.FalseKeyword)
    return `(${text} !== ${add('negated')})`;
  if (ts.isNumericLiteral(node)) return `(${add(`${text} plus 1`)} ? ${text} + 1 : ${text})`;
  if (ts.isStringLiteral(node) && !ts.isImportDeclaration(parent))
    return `(${add(`${text} emptied`)} ? '' : ${text})`;
  const returnsLiteral = ts.isReturnStatement(node) && /^return (true|false|'.*');$/.test(node.getText());
  const isStatement =
    ts.isExpressionStatement(node) || ts.isReturnStatement(node) || ts.isThrowStatement(node);
  return isStatement && !returnsLiteral ? `{ if (!${add('deleted')}) ${text} }` : text;
}

/** True for the condition of an `if`, or for each of its operands if it has `&&` or `||`. */
function isCondition(node: ts.Node): boolean {
  const joins = (one: ts.Node) =>
    ts.isParenthesizedExpression(one) ||
    (ts.isBinaryExpression(one) && ['&&', '||'].includes(one.operatorToken.getText()));
  if (joins(node) || !ts.isExpression(node)) return false;
  const { parent } = node;
  return ts.isIfStatement(parent) || joins(parent) || (ts.isPrefixUnaryExpression(parent) && joins(node));
}

/** Follows an expression to the calls that make its machine, through constants. */

import { type CallExpression, type ImportDeclaration, Node, type SourceFile } from './spec-source.ts';

/** The name of the called function: 'assign' for `assign(…)` and `xstate.assign(…)`; otherwise ''. */
export function calleeOf(node: Node): string {
  return Node.isCallExpression(node) ? (node.getExpression().getText().split('.').at(-1) ?? '') : '';
}

/** The expression inside casts and parentheses. */
export function unwrapped(node: Node): Node {
  const isWrapper =
    Node.isAsExpression(node) || Node.isSatisfiesExpression(node) || Node.isParenthesizedExpression(node);
  return isWrapper ? unwrapped(node.getExpression()) : node;
}

/** In `const { name } = object`, the initializer is not the value of the name. */
export const isDestructuring = (node: Node | undefined) =>
  Node.isVariableDeclaration(node) && !Node.isIdentifier(node.getNameNode());

/** The definition that a name refers to, following imports. */
function definitionOf(node: Node): Node | undefined {
  const symbol = node.getSymbol();
  const [declared] = (symbol?.getAliasedSymbol() ?? symbol)?.getDeclarations() ?? [];
  const value = Node.isVariableDeclaration(declared) ? declared.getInitializer() : declared;
  return Node.isIdentifier(value) ? definitionOf(value) : value;
}

export interface Imported {
  readonly declaration: ImportDeclaration;
  /** The name under which the imported module exports the value; '*' for a namespace import. */
  readonly name: string;
}

/** The import that gives a file this name. */
export function importOf(file: SourceFile, name: string): Imported | undefined {
  for (const declaration of file.getImportDeclarations()) {
    if (declaration.getNamespaceImport()?.getText() === name) return { declaration, name: '*' };
    if (declaration.getDefaultImport()?.getText() === name) return { declaration, name: 'default' };
    const found = declaration
      .getNamedImports()
      .find((each) => (each.getAliasNode()?.getText() ?? each.getName()) === name);
    if (found !== undefined) return { declaration, name: found.getName() };
  }
  return undefined;
}

/**
 * The calls that make the file's machine: those of `provide`, last one first, and then `createMachine`.
 * `others` are the calls to choose from if the exports do not lead to a machine.
 */
export function machineCalls(file: SourceFile, others: readonly Node[]): readonly CallExpression[] {
  for (const node of candidatesIn(file, others)) {
    const calls = callsBehind(node);
    if (calls.length > 0) return calls;
  }
  return [];
}

function* candidatesIn(file: SourceFile, others: readonly Node[]): Generator<Node | undefined> {
  // The usual export is found without the type checker, which takes long to start.
  for (const statement of file.getVariableStatements().filter((each) => each.hasExportKeyword()))
    yield* statement.getDeclarations().map((each) => each.getInitializer());
  for (const each of [...file.getExportedDeclarations().values()].flat())
    yield Node.isVariableDeclaration(each) ? each.getInitializer() : each;
  yield* others;
}

/** `path` holds the expressions that led here, so that a cycle ends. */
function callsBehind(written: Node | undefined, path: readonly Node[] = []): readonly CallExpression[] {
  const node = written && unwrapped(written);
  if (node === undefined || path.includes(node)) return [];
  const follow = (next: Node | undefined) => callsBehind(next, [node, ...path]);
  if (Node.isIdentifier(node)) return follow(definitionOf(node));
  if (!Node.isCallExpression(node)) return [];
  if (calleeOf(node) === 'createMachine') return [node];
  const called = node.getExpression();
  if (calleeOf(node) !== 'provide' || !Node.isPropertyAccessExpression(called)) return [];
  const earlier = follow(called.getExpression());
  return earlier.length === 0 ? [] : [node, ...earlier];
}

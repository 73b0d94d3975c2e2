/** Follows an expression to the calls that make its machine, through constants and functions. */

import {
  type CallExpression,
  callsIn,
  type FunctionDeclaration,
  type ImportDeclaration,
  Node,
  type SourceFile,
} from './spec-source.ts';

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
export function definitionOf(node: Node): Node | undefined {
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

/** True for a function without parameters that creates a machine. A file may export it instead. */
export const isFactory = (node: FunctionDeclaration) =>
  node.getParameters().length === 0 && callsIn(node).some((call) => calleeOf(call) === 'createMachine');

/**
 * The calls that make the file's machine: those of `provide`, last one first, and then `createMachine`.
 * `others` are the calls to choose from if the exports do not lead to a machine.
 */
export function machineCalls(file: SourceFile, others: readonly Node[]): readonly CallExpression[] {
  for (const node of candidatesIn(file, others)) {
    const calls = callsBehind(node, []);
    if (calls.length > 0) return calls;
  }
  return [];
}

function* candidatesIn(file: SourceFile, others: readonly Node[]): Generator<Node | undefined> {
  // After `machine = machine.provide(…)`, the initializer of the variable is out of date.
  yield* others.filter(isReassignment);
  // The usual export is found without the type checker, which takes long to start.
  for (const statement of file.getVariableStatements().filter((each) => each.hasExportKeyword()))
    yield* statement.getDeclarations().map((each) => each.getInitializer());
  const exported = [...file.getExportedDeclarations().values()]
    .flat()
    .map((each) => unwrapped((Node.isVariableDeclaration(each) && each.getInitializer()) || each));
  yield* exported;
  // A function that cannot be followed, such as Object.freeze(), is assumed to return its argument.
  yield* exported.filter(Node.isCallExpression).map((call) => call.getArguments()[0]);
  yield* exported.filter(Node.isFunctionDeclaration).filter(isFactory).map(returnedBy);
  yield* others;
}

function isReassignment(value: Node): boolean {
  const parent = value.getParent();
  return Node.isBinaryExpression(parent) && parent.getOperatorToken().getText() === '=';
}

/** `path` holds the expressions that led here, innermost first. */
function callsBehind(written: Node | undefined, path: readonly Node[]): readonly CallExpression[] {
  const node = written && unwrapped(written);
  if (node === undefined || path.includes(node)) return [];
  const follow = (next: Node | undefined) => callsBehind(next, [node, ...path]);
  if (Node.isIdentifier(node)) return follow(definitionOf(node));
  if (Node.isParameterDeclaration(node)) {
    const owner = node.getParent();
    const call = path
      .filter(Node.isCallExpression)
      .find((each) => definitionOf(each.getExpression()) === owner);
    const position = owner.forEachChildAsArray().filter(Node.isParameterDeclaration).indexOf(node);
    return follow(call?.getArguments()[position]);
  }
  if (!Node.isCallExpression(node)) return [];
  if (calleeOf(node) === 'createMachine') return [node];
  const called = node.getExpression();
  if (calleeOf(node) !== 'provide' || !Node.isPropertyAccessExpression(called))
    return follow(returnedBy(definitionOf(called)));
  const earlier = follow(called.getExpression());
  return earlier.length === 0 ? [] : [node, ...earlier];
}

/** The expression at the end of a function. */
function returnedBy(node: Node | undefined): Node | undefined {
  const body = Node.isBodied(node) || Node.isBodyable(node) ? node.getBody() : undefined;
  return Node.isBlock(body) ? body.getStatements().findLast(Node.isReturnStatement)?.getExpression() : body;
}

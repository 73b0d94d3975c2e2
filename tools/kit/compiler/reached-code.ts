/**
 * Follows the names in a piece of code, to find the declarations and the outside world that it depends on.
 */

import { calleeOf, importOf, unwrapped } from '../../generate/machine-calls.ts';
import { Node, type SourceFile } from '../../generate/spec-source.ts';
import { isReference, scopeOf } from './copy-code.ts';

export type Declaration = NonNullable<ReturnType<typeof declarationIn>>;

export interface Reached {
  /** The roots, and the top-level code of the project that they name, directly or not. */
  readonly code: ReadonlySet<Node>;
  /** Each use of a top-level name or a global in that code. */
  readonly names: readonly Node[];
  /** The names of globals and of packages in that code, except those of XState and those on `builtIns`. */
  readonly outside: readonly Node[];
}

/**
 * The globals that compute the same data in every process. Some members of `Date` do, and not all of `Math`.
 */
const builtIns = new Set(
  (
    'Array BigInt Boolean Infinity JSON Map Math NaN Number Object RegExp Set String isNaN parseFloat ' +
    'parseInt structuredClone undefined'
  ).split(' '),
);

/** `partsOf` returns what to follow in the place of a node, or undefined to follow all of it. */
export function reachedFrom(
  roots: readonly Node[],
  partsOf: (node: Node) => readonly Node[] | undefined = () => undefined,
): Reached {
  const code = new Set(roots);
  const outside: Node[] = [];
  const names: Node[] = [];
  const follow = (name: Node) => {
    names.push(name);
    const declared = declarationOf(name);
    const module = importOf(name.getSourceFile(), name.getText())?.declaration.getModuleSpecifierSourceFile();
    const member = name.getParent()?.getText() ?? '';
    const isBuiltIn = builtIns.has(name.getText())
      ? member !== 'Math.random'
      : /^Date\.(?:parse|UTC)$/.test(member);
    if (declared !== undefined) code.add(declared);
    else if (module !== undefined) for (const each of module.getStatements()) code.add(each);
    else if (!isBuiltIn && originOf(name) !== 'xstate') outside.push(name);
  };
  const visit = (node: Node): void => {
    if (
      Node.isImportDeclaration(node) ||
      (Node.isTypeNode(node) && !Node.isExpressionWithTypeArguments(node))
    )
      return;
    if (Node.isMetaProperty(node)) outside.push(node);
    else if (Node.isPropertyAccessExpression(node) && declarationOf(node)) follow(node);
    else if (!Node.isIdentifier(node)) (partsOf(node) ?? node.forEachChildAsArray()).forEach(visit);
    else if ((code.has(node) || isReference(node)) && scopeOf(node) === undefined) follow(node);
  };
  for (const node of code) visit(node);
  return { code, names, outside };
}

export const isMember = (node: Node) =>
  Node.isPropertyAccessExpression(node) || Node.isElementAccessExpression(node);

/** `process.env.TZ` for its `process`. */
export function chainOf(node: Node): Node {
  const parent = node.getParentOrThrow();
  return isMember(parent) || unwrapped(parent) !== parent ? chainOf(parent) : node;
}

/** True for a call of XState. `Object.assign` and `bus.emit` only have the names of its functions. */
export const isOfXState = (call: Node) =>
  /^(?:assign|emit|enqueueActions|raise|setup)[(<]/.test(call.getText()) ||
  /^(?:createMachine|createStateConfig|provide)$/.test(calleeOf(call)) ||
  /^@?xstate(?:\/|$)/.test(originOf(call.getFirstDescendant(Node.isIdentifier) ?? call));

/** The module that a name is imported from, or else the name itself. */
export const originOf = (name: Node): string =>
  importOf(name.getSourceFile(), name.getText())?.declaration.getModuleSpecifierValue() ?? name.getText();

/** What a top-level name refers to, in its own file or in another one of the project. */
export function declarationOf(name: Node): Declaration | undefined {
  if (Node.isPropertyAccessExpression(name)) {
    const space = importOf(name.getSourceFile(), name.getExpression().getText());
    const module = space?.name === '*' ? space.declaration.getModuleSpecifierSourceFile() : undefined;
    return module && exportOf(module, name.getName());
  }
  const own = declarationIn(name.getSourceFile(), name.getText());
  if (own !== undefined) return own;
  const imported = importOf(name.getSourceFile(), name.getText());
  const from = imported?.declaration.getModuleSpecifierSourceFile();
  return from && imported && exportOf(from, imported.name);
}

export function declarationIn(file: SourceFile, name: string) {
  return (
    file.getVariableDeclaration(name) ??
    file.getFunction(name) ??
    file.getClass(name) ??
    file.getEnum(name) ??
    file.getInterface(name) ??
    file.getTypeAlias(name) ??
    file.getModule(name)
  );
}

/** The declaration that a project file exports under a name, following re-exports. */
export function exportOf(file: SourceFile, name: string): Declaration | undefined {
  const [found] = file.getExportedDeclarations().get(name) ?? [];
  const isKnown =
    Node.isVariableDeclaration(found) ||
    Node.isFunctionDeclaration(found) ||
    Node.isClassDeclaration(found) ||
    Node.isEnumDeclaration(found) ||
    Node.isInterfaceDeclaration(found) ||
    Node.isTypeAliasDeclaration(found);
  return isKnown ? found : undefined;
}

/** The top-level statements that declare nothing, and so are there for their effects. */
export const statementsOf = (file: SourceFile): readonly Node[] =>
  file
    .getStatements()
    .filter(
      (each) =>
        !(
          Node.isExportable(each) ||
          Node.isImportDeclaration(each) ||
          Node.isExportDeclaration(each) ||
          Node.isExportAssignment(each)
        ),
    );

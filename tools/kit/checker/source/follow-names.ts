/** Follows names, properties and calls in a project's syntax tree. */

import { ts } from 'ts-morph';

export type FunctionNode = ts.FunctionLikeDeclaration;

export const isFunction = (node: ts.Node): node is FunctionNode => ts.isFunctionLike(node) && 'body' in node;

export const functionAround = (node: ts.Node) => ts.findAncestor(node.parent, isFunction);

/** True for syntax that does not change the value inside it. */
export const isWrapper = (node: ts.Node): node is ts.ParenthesizedExpression =>
  ts.isParenthesizedExpression(node) ||
  ts.isAssertionExpression(node) ||
  ts.isSatisfiesExpression(node) ||
  ts.isNonNullExpression(node) ||
  ts.isAwaitExpression(node);

export const unwrapped = (node: ts.Node): ts.Node => (isWrapper(node) ? unwrapped(node.expression) : node);

/** 'assign' for `assign(…)` and `enqueue.assign(…)`. Empty for any other node. */
export function calleeOf(node: ts.Node): string {
  if (!ts.isCallExpression(node) && !ts.isNewExpression(node)) return '';
  const callee = unwrapped(node.expression);
  if (ts.isPropertyAccessExpression(callee)) return callee.name.text;
  return ts.isIdentifier(callee) ? callee.text : '';
}

/** The `list` of `list.push(item)`. */
export function receiverOf(call: ts.CallExpression | ts.NewExpression): ts.Node | undefined {
  const callee = unwrapped(call.expression);
  return ts.isPropertyAccessExpression(callee) ? callee.expression : undefined;
}

export const isMember = (node: ts.Node): node is ts.ObjectLiteralElement & { name: ts.PropertyName } =>
  ts.isObjectLiteralElement(node) && node.name !== undefined && ts.isObjectLiteralExpression(node.parent);

export const isAssignment = (node: ts.Node): node is ts.BinaryExpression =>
  ts.isBinaryExpression(node) &&
  node.operatorToken.kind >= ts.SyntaxKind.FirstAssignment &&
  node.operatorToken.kind <= ts.SyntaxKind.LastAssignment;

export const isIncrement = (node: ts.Node): node is ts.PostfixUnaryExpression =>
  (ts.isPrefixUnaryExpression(node) || ts.isPostfixUnaryExpression(node)) &&
  [ts.SyntaxKind.PlusPlusToken, ts.SyntaxKind.MinusMinusToken].includes(node.operator);

export function childrenOf(node: ts.Node): readonly ts.Node[] {
  const children: ts.Node[] = [];
  node.forEachChild((child) => void children.push(child));
  return children;
}

export function descendantsOf(node: ts.Node, found: ts.Node[] = []): readonly ts.Node[] {
  found.push(node);
  node.forEachChild((child) => void descendantsOf(child, found));
  return found;
}

export const isInProject = (node: ts.Node) => !node.getSourceFile().isDeclarationFile;

const packageNamed = (specifier: ts.Node | undefined) =>
  specifier && ts.isStringLiteral(specifier) && !/^(\.|@?xstate|raftchart-kit)/.test(specifier.text)
    ? specifier.text
    : undefined;

export class Syntax {
  readonly checker: ts.TypeChecker;

  constructor(checker: ts.TypeChecker) {
    this.checker = checker;
  }

  /** Follows imports. Undefined if the name is not declared, as those of XState are not. */
  declarationOf(name: ts.Node): ts.Declaration | undefined {
    const { checker } = this;
    const symbol = ts.isShorthandPropertyAssignment(name.parent)
      ? checker.getShorthandAssignmentValueSymbol(name.parent)
      : checker.getSymbolAtLocation(name);
    const isAlias = symbol !== undefined && (symbol.flags & ts.SymbolFlags.Alias) !== 0;
    const { valueDeclaration, declarations = [] } =
      (isAlias ? checker.getAliasedSymbol(symbol) : symbol) ?? {};
    // An overloaded function has its body in its last declaration.
    return declarations.findLast((each) => isFunction(each) && each.body !== undefined) ?? valueDeclaration;
  }

  /** Follows variables and properties to the expression that gives them their value. */
  resolve(start: ts.Node): ts.Node {
    const seen = new Set([start]);
    for (const node of seen) seen.add(this.#definitionOf(node) ?? node);
    return [...seen].at(-1) as ts.Node;
  }

  /** The project's function that an expression names. */
  functionOf(node: ts.Node): FunctionNode | undefined {
    const found = this.resolve(node);
    return isFunction(found) && isInProject(found) ? found : undefined;
  }

  /** The expressions that a function of the project returns. */
  resultsOf(written: ts.Node): readonly ts.Node[] {
    const code = this.functionOf(written);
    if (code?.body === undefined) return [];
    if (!ts.isBlock(code.body)) return [code.body];
    const returns = descendantsOf(code.body).filter(ts.isReturnStatement);
    return returns.flatMap((node) => (functionAround(node) === code ? (node.expression ?? []) : []));
  }

  #definitionOf(node: ts.Node): ts.Node | undefined {
    if (isWrapper(node) || ts.isExportAssignment(node)) return node.expression;
    if (ts.isPropertyAssignment(node) || ts.isVariableDeclaration(node) || ts.isEnumMember(node))
      return node.initializer;
    if (ts.isShorthandPropertyAssignment(node)) return node.name;
    if (ts.isPropertyAccessExpression(node)) return this.declarationOf(node.name);
    return ts.isIdentifier(node) ? this.declarationOf(node) : undefined;
  }

  /**
   * The package, other than XState and the kit, whose export an expression starts with: directly, or through
   * a variable of a module, as in `const cache = new Cache()`.
   */
  packageOf(written: ts.Node, depth = 0): string | undefined {
    const node = unwrapped(written);
    if (depth > 20) return undefined;
    if (ts.isCallExpression(node) && calleeOf(node) === 'require') return packageNamed(node.arguments[0]);
    const isUse =
      ts.isCallExpression(node) || ts.isNewExpression(node) || ts.isPropertyAccessExpression(node);
    if (isUse || ts.isElementAccessExpression(node)) return this.packageOf(node.expression, depth + 1);
    if (!ts.isIdentifier(node)) return undefined;
    const own = this.codeOf(node);
    if (own === undefined) {
      const [alias] = this.checker.getSymbolAtLocation(node)?.declarations ?? [];
      return packageNamed(ts.findAncestor(alias, ts.isImportDeclaration)?.moduleSpecifier);
    }
    const isOfModule = ts.isVariableDeclaration(own) && functionAround(own) === undefined;
    return isOfModule && own.initializer ? this.packageOf(own.initializer, depth + 1) : undefined;
  }

  /** The name of a member. Undefined if it is computed at run time. */
  nameOf({ name }: { readonly name: ts.PropertyName }): string | undefined {
    if (!ts.isComputedPropertyName(name)) return name.text;
    return this.stringOf(name.expression);
  }

  stringOf(node: ts.Node | undefined): string | undefined {
    const value = node && this.resolve(node);
    return value && ts.isStringLiteralLike(value) ? value.text : undefined;
  }

  /** The members of an object literal, with spreads expanded. */
  membersOf(node: ts.Node | undefined): ReadonlyMap<string | undefined, ts.Node> {
    const object = node && this.resolve(node);
    if (object === undefined || !ts.isObjectLiteralExpression(object)) return new Map();
    return new Map(
      object.properties.flatMap((member): (readonly [string | undefined, ts.Node])[] =>
        ts.isSpreadAssignment(member)
          ? [...this.membersOf(member.expression)]
          : [[this.nameOf(member), member]],
      ),
    );
  }

  /** A member or an element. XState accepts a single item instead of an array. */
  partOf(node: ts.Node | undefined, key: string | number): ts.Node | undefined {
    if (typeof key === 'string') return this.membersOf(node).get(key);
    const list = node && this.resolve(node);
    return list && ts.isArrayLiteralExpression(list) ? list.elements[key] : node;
  }

  /** The nodes below `start`, and then, breadth first, those of the declarations that they name. */
  *reachableFrom(start: ts.Node): Generator<ts.Node> {
    const declarations = new Set([start]);
    for (const declaration of declarations) {
      for (const node of descendantsOf(declaration)) {
        yield node;
        const named = ts.isIdentifier(node) ? this.codeOf(node) : undefined;
        if (named !== undefined) declarations.add(named);
      }
    }
  }

  /** The project's code that a name refers to. Undefined for parameters, types and packages. */
  codeOf(name: ts.Identifier): ts.Node | undefined {
    const found = this.declarationOf(name);
    if (found === undefined || !isInProject(found) || ts.getNameOfDeclaration(found) === name)
      return undefined;
    // With `import * as actions`, `actions.save` names one export, and `setup({ actions })` all of them.
    if (ts.isSourceFile(found))
      return ts.isPropertyAccessExpression(name.parent) && !found.fileName.endsWith('.json')
        ? undefined
        : found;
    const whole = ts.isBindingElement(found) ? ts.walkUpBindingElementsAndPatterns(found) : found;
    const isCode = ts.isVariableDeclaration(whole) || ts.isExportAssignment(whole) || ts.isEnumMember(whole);
    const isExported = isMember(whole) && ts.isBinaryExpression(whole.parent.parent);
    return isCode || isExported || isFunction(whole) || ts.isClassLike(whole) ? whole : undefined;
  }
}

/** Methods that change their receiver. */
export const storing: ReadonlySet<string> = new Set('push unshift splice add set delete sort'.split(' '));

/** Breaks an expression down into the fields, variables and constants from which its value comes. */

import { ts } from 'ts-morph';
import {
  calleeOf,
  childrenOf,
  descendantsOf,
  functionAround,
  isAssignment,
  isFunction,
  isInProject,
  isMember,
  isWrapper,
  receiverOf,
  type Syntax,
} from './follow-names.ts';

export interface Constant {
  readonly constant: unknown;
}

/** The name of a field, the declaration of a variable, a function for its result, or a constant. */
export type Location = string | ts.Node | Constant;

/** The target of a write such as `{ [event.field]: value }`. */
export const anyField = '[any field]';

/** What has happened to a value on its way, as bits. Zero means that it was only copied. */
export const Flow = {
  /** Its length or size was taken. */
  Size: 1,
  /** It went through arithmetic, or through a function whose code is unknown. */
  Computed: 2,
  /** It has only decided a branch. */
  Control: 4,
  /** It is a field of the value. */
  Inside: 8,
  /**
   * A field of it is read. That depends on an earlier value only if the object was computed from it, as
   * `schema.safeParse(text).success` does on `text`.
   */
  IfComputed: 16,
  /** A field with a computed name is read, which may be any value inside the object. */
  AnyField: 32,
} as const;

export interface Term {
  readonly location: Location;
  readonly flow: number;
}

export const isConstant = (location: Location): location is Constant =>
  typeof location === 'object' && 'constant' in location;

/** A literal is the source of an object's identity, beside the values in it. */
export const isLiteral = (location: Location, kind: (node: ts.Node) => boolean): boolean =>
  typeof location === 'object' && !isConstant(location) && kind(location);

export const constantTerm = (constant: unknown): Term => ({ location: { constant }, flow: 0 });

/** What has happened to a value after two stages. */
export function followedBy(first: Term, second: Pick<Term, 'flow'>): Term {
  // After a branch, code computes with the outcome of the branch, not with the value.
  if (first.flow & Flow.Control) return { ...first, flow: first.flow | (second.flow & Flow.IfComputed) };
  const computes = (second.flow & Flow.Computed) !== 0;
  const isInside = (first.flow & Flow.Inside) !== 0 && (second.flow & Flow.AnyField) === 0;
  // Neither the identity nor the size of an object depends on its fields.
  const isLost = isInside && !computes && second.flow & (Flow.Control | Flow.Size);
  const isMet = first.flow & Flow.Computed && !isInside;
  const condition = isLost || (second.flow & Flow.IfComputed && !isMet) ? Flow.IfComputed : 0;
  const flow =
    (computes || !isInside ? first.flow & ~Flow.Inside : first.flow) |
    (second.flow & ~Flow.IfComputed) |
    condition;
  return { ...first, flow };
}

export const withFlow = (terms: readonly Term[], flow: number): readonly Term[] =>
  terms.map((term) => followedBy(term, { flow }));

export const isComparison = (node: ts.Node): node is ts.BinaryExpression =>
  ts.isBinaryExpression(node) && /^([=!]==?|[<>]=?)$/.test(node.operatorToken.getText());

/** The `value` of `typeof value`, `Array.isArray(value)` and `value instanceof Error`. */
export function typeTestedBy(node: ts.Node): ts.Node | undefined {
  if (ts.isTypeOfExpression(node)) return node.expression;
  if (ts.isCallExpression(node) && calleeOf(node) === 'isArray') return node.arguments[0];
  const isTest = ts.isBinaryExpression(node) && node.operatorToken.kind === ts.SyntaxKind.InstanceOfKeyword;
  return isTest && node.right.getText() === 'Error' ? node.left : undefined;
}

/** Calls whose result differs from run to run. */
export function isNondeterministic(node: ts.Node): boolean {
  if (ts.isNewExpression(node)) return calleeOf(node) === 'Date' && (node.arguments?.length ?? 0) === 0;
  if (!ts.isCallExpression(node)) return false;
  return /^(Date\.now|performance\.now|Math\.random|(\w+\.)?(randomUUID|uuid(v4)?|v4|nanoid|ulid))$/i.test(
    node.expression.getText(),
  );
}

const isFieldOfClass = (declared: ts.Node | undefined) =>
  declared !== undefined &&
  isInProject(declared) &&
  !ts.isMethodDeclaration(declared) &&
  (ts.isParameter(declared) || ts.isClassLike(declared.parent ?? declared));

/** XState's functions that only store or pass on their arguments. */
const passedOnBy: ReadonlySet<string> = new Set(
  `assign emit raise sendParent enqueueActions log assertEvent setup extend createMachine provide createAction
  createStateConfig sendTo spawn spawnChild stateIn`.split(/\s+/),
);

/** Methods that return items of their receiver, and methods that return those of their callback. */
const selecting = /^(filter|find|findLast|concat|flat|values|reverse|toReversed|with|pop|shift)$/;
const mapping = /^(map|flatMap|reduce|and|or|not|freeze|structuredClone)$/;
const testing = /^(some|every|includes|has|matches|hasTag|Boolean|isArray|check)$/;
const withCallback = /^(filter|find|findLast|map|flatMap|reduce|some|every)$/;

export class Terms {
  readonly #syntax: Syntax;

  constructor(syntax: Syntax) {
    this.#syntax = syntax;
  }

  /** True for a getter of a package, such as `store.getState()`. No argument explains its result. */
  readsForeignState(node: ts.Node): boolean {
    if (!ts.isCallExpression(node) || !/^(get|is|has|read)([A-Z]|$)/.test(calleeOf(node))) return false;
    if (this.#syntax.functionOf(node.expression) !== undefined) return false;
    if (node.arguments.length > 0) return this.#looksUp(node);
    const root = node.getFirstToken() as ts.Node;
    if (!ts.isIdentifier(root)) return false;
    const owner = this.#syntax.declarationOf(root);
    if (owner === undefined || !isInProject(owner)) return true;
    const value = this.#syntax.resolve(owner);
    const isMade = ts.isCallExpression(value) || this.#syntax.packageOf(value) !== undefined;
    return isMade && functionAround(value) !== functionAround(node);
  }

  /** True for `isEnabled('beta')` and `cache.has(id)`, whose arguments are keys, not the data itself. */
  #looksUp(call: ts.CallExpression): boolean {
    // `dayjs(context.due).get('day')` reads an object that was made from the step's own data.
    const isChained = descendantsOf(call.expression).some(ts.isCallExpression);
    if (isChained || this.#syntax.packageOf(call) === undefined) return false;
    if (call.arguments.every((argument) => this.#constantOf(argument, 0) !== undefined)) return true;
    const isByKey = call.arguments.length === 1 && /^(get|has|getItem|getQueryData)$/.test(calleeOf(call));
    return isByKey && receiverOf(call) !== undefined;
  }

  of(node: ts.Node | undefined): readonly Term[] {
    if (node === undefined) return [];
    const constant = this.#constantOf(node, 0);
    if (constant !== undefined) return [{ location: constant, flow: 0 }];
    if (isWrapper(node)) return this.of(node.expression);
    if (ts.isSpreadElement(node)) return this.ofItems(node.expression);
    const itself = { location: node, flow: 0 };
    if (isFunction(node) || isNondeterministic(node)) return [itself];
    if (this.readsForeignState(node)) return withFlow([itself], Flow.Computed);
    if (isMember(node)) return this.ofMember(node);
    if (ts.isIdentifier(node)) return this.#ofName(node);
    if (ts.isPropertyAccessExpression(node) || ts.isElementAccessExpression(node))
      return this.#ofAccess(node);
    if (ts.isCallExpression(node) || ts.isNewExpression(node)) return this.#ofCall(node);
    if (ts.isArrayLiteralExpression(node)) return [itself, ...this.#ofAll(node.elements)];
    if (ts.isObjectLiteralExpression(node))
      return [itself, ...node.properties.flatMap((member) => this.#inObject(member))];
    return this.#ofOperator(node);
  }

  /** A collection is one with its items, but a string is not with its characters. */
  ofItems(collection: ts.Node): readonly Term[] {
    const isString = this.#syntax.checker.getTypeAtLocation(collection).flags & ts.TypeFlags.StringLike;
    return withFlow(this.of(collection), isString ? Flow.Computed : 0);
  }

  ofMember(member: ts.ObjectLiteralElement): readonly Term[] {
    if (ts.isPropertyAssignment(member)) return this.of(member.initializer);
    return this.of(ts.isShorthandPropertyAssignment(member) ? member.name : member);
  }

  #ofAll(nodes: readonly (ts.Node | undefined)[]): readonly Term[] {
    return nodes.flatMap((node) => this.of(node));
  }

  #ofName(name: ts.Identifier): readonly Term[] {
    const declaration = this.#syntax.functionOf(name) ?? this.#syntax.declarationOf(name);
    if (declaration === undefined)
      return this.#syntax.packageOf(name) ? withFlow([{ location: name, flow: 0 }], Flow.Computed) : [];
    // The value of `Number.MAX_SAFE_INTEGER`, or of a package's constant, is not in the source.
    const terms = [{ location: declaration, flow: 0 }];
    return isInProject(declaration) ? terms : withFlow(terms, Flow.Computed);
  }

  #ofAccess(node: ts.PropertyAccessExpression | ts.ElementAccessExpression): readonly Term[] {
    const isField = ts.isPropertyAccessExpression(node);
    const name = isField ? node.name.text : this.#syntax.stringOf(node.argumentExpression);
    const declared = isField ? this.#syntax.declarationOf(node.name) : undefined;
    // With `import * as limits`, `limits.known` is a variable.
    if (declared && ts.isVariableDeclaration(declared) && isInProject(declared))
      return [{ location: declared, flow: 0 }];
    // XState or a constructor makes such a value, so no constant in the source stands for it.
    const made = withFlow([{ location: node, flow: 0 }], Flow.Computed);
    if (this.#isStateValue(node, name)) return made;
    const field =
      name === undefined ? [] : [{ location: name, flow: 0 }, ...(isFieldOfClass(declared) ? made : [])];
    if (name === 'length' || name === 'size')
      return [...field, ...withFlow(this.of(node.expression), Flow.Size)];
    if (isField || name !== undefined)
      return [...field, ...withFlow(this.of(node.expression), Flow.IfComputed)];
    const object = this.ofItems(node.expression);
    const isIndex = typeof this.#constantOf(node.argumentExpression, 0)?.constant === 'number';
    return [
      ...this.#atPositions(object, [node.argumentExpression]),
      ...(isIndex ? [] : withFlow(object, Flow.AnyField)),
    ];
  }

  #isStateValue({ expression }: { readonly expression: ts.Node }, name: string | undefined): boolean {
    return (
      name === 'value' &&
      /snapshot(\(\))?$/i.test(expression.getText()) &&
      !this.readsForeignState(expression)
    );
  }

  /** Only the first two items of an invented list take all combinations of values. */
  #atPositions(list: readonly Term[], positions: readonly ts.Node[]): readonly Term[] {
    const isFar = positions.some((position) => Math.abs(Number(this.#constantOf(position, 0)?.constant)) > 1);
    const variable = this.#ofAll(positions).filter(({ location }) => !isConstant(location));
    return [...(isFar ? withFlow(list, Flow.Computed) : list), ...withFlow(variable, Flow.Computed)];
  }

  #ofCall(call: ts.CallExpression | ts.NewExpression): readonly Term[] {
    const called = this.#syntax.functionOf(call.expression);
    if (called !== undefined) return [{ location: called, flow: 0 }];
    const name = calleeOf(call);
    // These return parts of a chart. The data in their arguments flows by the names of its fields.
    if (
      passedOnBy.has(name) &&
      !this.#syntax.packageOf(call) &&
      !/^(Object|Math)\./.test(call.expression.getText())
    )
      return [];
    const given = this.#ofAll(call.arguments ?? []);
    const receiver = this.of(receiverOf(call) ?? call.expression);
    const [first] = call.arguments ?? [];
    if (withCallback.test(name) && first && !this.#syntax.functionOf(first) && first.getText() !== 'Boolean')
      return withFlow([...receiver, ...given], Flow.Computed);
    if (name === 'slice' || name === 'at') return this.#atPositions(receiver, call.arguments ?? []);
    if (selecting.test(name) && call.expression.getText() !== 'Object.values') return [...receiver, ...given];
    if (mapping.test(name)) return [...withFlow(receiver, Flow.Size), ...given];
    // On a string, `includes` searches for a substring, which is more than a comparison.
    const isSearch =
      name === 'includes' &&
      [first, receiverOf(call)].some((text) => this.#syntax.stringOf(text) !== undefined);
    return withFlow([...receiver, ...given], testing.test(name) && !isSearch ? Flow.Control : Flow.Computed);
  }

  #inObject(member: ts.ObjectLiteralElementLike): readonly Term[] {
    if (ts.isSpreadAssignment(member)) return this.of(member.expression);
    if (!ts.isComputedPropertyName(member.name)) return withFlow(this.ofMember(member), Flow.Inside);
    return [...this.ofMember(member), ...withFlow(this.of(member.name.expression), Flow.Computed)];
  }

  #ofOperator(node: ts.Node): readonly Term[] {
    if (ts.isConditionalExpression(node))
      return [
        ...this.#ofAll([node.whenTrue, node.whenFalse]),
        ...withFlow(this.of(node.condition), Flow.Control),
      ];
    if (isAssignment(node) && node.operatorToken.kind === ts.SyntaxKind.EqualsToken)
      return this.of(node.right);
    const tested = typeTestedBy(node);
    const terms = this.#ofAll(tested ? [tested] : childrenOf(node));
    if (ts.isBinaryExpression(node) && /^(&&|\|\||\?\?|,)$/.test(node.operatorToken.getText())) return terms;
    const isNot = ts.isPrefixUnaryExpression(node) && node.operator === ts.SyntaxKind.ExclamationToken;
    const isTest = isNot || isComparison(node) || tested !== undefined;
    return withFlow(terms, isTest ? Flow.Control : Flow.Computed);
  }

  /** Evaluates literals, constants, and arithmetic on them, such as `5 * MINUTE`. */
  #constantOf(written: ts.Node, depth: number): Constant | undefined {
    if (ts.isIdentifier(written) && written.text === 'undefined') return { constant: undefined };
    if (written.kind === ts.SyntaxKind.NullKeyword) return { constant: null };
    if (written.kind === ts.SyntaxKind.TrueKeyword) return { constant: true };
    if (written.kind === ts.SyntaxKind.FalseKeyword) return { constant: false };
    if (ts.isStringLiteralLike(written)) return { constant: written.text };
    if (ts.isNumericLiteral(written)) return { constant: Number(written.text) };
    if (ts.isBigIntLiteral(written)) return { constant: BigInt(written.text.slice(0, -1)) };
    const numberOf = (node: ts.Node) => {
      const { constant } = this.#constantOf(node, depth) ?? {};
      return typeof constant === 'number' || typeof constant === 'bigint' ? Number(constant) : Number.NaN;
    };
    const number = (constant: number | undefined) => (Number.isFinite(constant) ? { constant } : undefined);
    if (ts.isParenthesizedExpression(written)) return this.#constantOf(written.expression, depth);
    if (ts.isPrefixUnaryExpression(written) && written.operator === ts.SyntaxKind.MinusToken)
      return number(-numberOf(written.operand));
    if (ts.isBinaryExpression(written)) {
      const operate = arithmetic[written.operatorToken.getText()];
      return operate && number(operate(numberOf(written.left), numberOf(written.right)));
    }
    return depth < 8 ? this.#namedConstantOf(written, depth) : undefined;
  }

  #namedConstantOf(written: ts.Node, depth: number): Constant | undefined {
    const name = ts.isPropertyAccessExpression(written) ? written.name : written;
    const declaration = ts.isIdentifier(name) ? this.#syntax.declarationOf(name) : undefined;
    if (declaration === undefined) return undefined;
    if (ts.isEnumMember(declaration)) return { constant: this.#syntax.checker.getConstantValue(declaration) };
    const isInJson =
      ts.isPropertyAssignment(declaration) && /\.json$/.test(declaration.getSourceFile().fileName);
    const isConst =
      isInJson || (ts.isVariableDeclaration(declaration) && declaration.parent.flags & ts.NodeFlags.Const);
    return isConst && declaration.initializer
      ? this.#constantOf(declaration.initializer, depth + 1)
      : undefined;
  }
}

const arithmetic: Readonly<Record<string, (left: number, right: number) => number>> = {
  '+': (left, right) => left + right,
  '-': (left, right) => left - right,
  '*': (left, right) => left * right,
  '/': (left, right) => left / right,
  '**': (left, right) => left ** right,
};

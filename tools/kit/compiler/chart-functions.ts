/**
 * Reads the functions in a chart. XState calls them with `{ context, event }`; generated code inlines them.
 */

import { keyOf } from '../../generate/chart-syntax.ts';
import {
  type ArrowFunction,
  type FunctionDeclaration,
  type FunctionExpression,
  type MethodDeclaration,
  Node,
  type ParameterDeclaration,
} from '../../generate/spec-source.ts';
import { type Copied, type Copier, type Refuse, type Rewrite, reference, scopeOf } from './copy-code.ts';

export type FunctionNode = ArrowFunction | FunctionDeclaration | FunctionExpression | MethodDeclaration;

export function isFunction(node: Node): node is FunctionNode {
  return (
    Node.isArrowFunction(node) ||
    Node.isFunctionExpression(node) ||
    Node.isFunctionDeclaration(node) ||
    Node.isMethodDeclaration(node)
  );
}

/** The arguments of the function, as names in generated code. */
export interface Arguments {
  /** The fields of its first argument: `{ context: 'context', event: 'event' }`. */
  readonly fields: Readonly<Record<string, string>>;
  /** Its second argument. */
  readonly params?: string | undefined;
  /** If true, the result is always an expression, because it cannot be moved to a function of its own. */
  readonly isInline?: boolean | undefined;
}

export interface Applied extends Copied {
  /** The text is a block of statements, not an expression. */
  readonly isBlock: boolean;
}

export class FunctionReader {
  readonly #copier: Copier;
  readonly #refuse: Refuse;

  constructor(copier: Copier, refuse: Refuse) {
    this.#copier = copier;
    this.#refuse = refuse;
  }

  /** The returned expression of the function, or its body if it has statements other than `return`. */
  apply(node: FunctionNode, args: Arguments): Applied {
    const body = resultOf(node);
    const { text, uses } = this.copy(node, body, args);
    const isBlock = Node.isBlock(body);
    const needsFunction = isBlock ? args.isInline : uses.has('context') && hasLaterReader(node, body);
    if (!needsFunction && !node.isAsync()) return { text, uses, isBlock };
    // The next assign() changes the variable `context`, so code that runs later needs its own.
    const parameter = ['context', 'event'].filter((name) => uses.has(name)).join(', ');
    const head = `${node.isAsync() ? 'async ' : ''}(${parameter})`;
    return { text: `(${head} => ${isBlock ? text : bracketed(text)})(${parameter})`, uses, isBlock: false };
  }

  /** Copies the body of a function, with its parameters replaced. */
  copy(node: FunctionNode, body: Node, args: Arguments, rewrite?: Rewrite): Copied {
    const names = new Map<string, Copied>();
    const [first, second] = node.getParameters();
    if (first !== undefined) this.#readFirst(first, args, names);
    if (second !== undefined) this.#read(second.getNameNode(), args.params ?? 'undefined', names);
    this.#refuseSelf(body, names);
    const whole = first?.getNameNode();
    const fields = new Set<string>();
    /**
     * If the parameter is not destructured, rewrites an access such as `args.context` to the generated name.
     */
    const rewriteField = (part: Node) => {
      if (!Node.isPropertyAccessExpression(part)) return undefined;
      const object = part.getExpression();
      if (object.getText() !== whole?.getText() || scopeOf(object) !== node) return undefined;
      const field = args.fields[part.getName()];
      if (field === undefined) this.#refuseField(part, part.getName());
      const { uses } = reference(field ?? '');
      this.#copier.refuseHidden(part, uses);
      for (const name of uses) fields.add(name);
      return field;
    };
    const { text, uses } = this.#copier.inside(node, names, () =>
      this.#copier.copy(body, (part) => rewrite?.(part) ?? rewriteField(part)),
    );
    return { text, uses: new Set([...uses, ...fields]) };
  }

  /** A compiled actor supports only `send`. */
  #refuseSelf(body: Node, names: ReadonlyMap<string, Copied>): void {
    body.forEachDescendant((each) => {
      if (!Node.isPropertyAccessExpression(each) || each.getName() === 'send') return;
      const name = each.getExpression().getText();
      if (names.get(name)?.text !== 'effects.self') return;
      const problem = `${name}.${each.getName()} is not available in compiled charts.`;
      const fix = "Read the `context`, or write the action sendTo('id', event).";
      this.#refuse(each, { problem, fix, grouping: { topic: `self ${each.getName()}` } });
    });
  }

  #readFirst(parameter: ParameterDeclaration, args: Arguments, names: Map<string, Copied>): void {
    const pattern = parameter.getNameNode();
    if (!Node.isObjectBindingPattern(pattern)) {
      const name = pattern.getText();
      if (usesWhole(parameter))
        this.#refuseParameter(
          parameter,
          `'${name}' uses XState's argument object as a whole, which is not supported.`,
        );
      return;
    }
    // The inlined code may read fields that only some events have.
    const isAny = parameter.getTypeNode()?.getText() === 'any';
    for (const element of pattern.getElements()) {
      const key = element.getPropertyNameNode()?.getText() ?? element.getName();
      const field = args.fields[key];
      if (field === undefined) this.#refuseField(element, key);
      else this.#read(element.getNameNode(), isAny && key === 'event' ? `(${field} as any)` : field, names);
    }
  }

  /** Maps each name that `pattern` binds to the code for its value: `{ holder }` maps to `context.holder`. */
  #read(pattern: Node, value: string, names: Map<string, Copied>): void {
    if (Node.isIdentifier(pattern)) {
      names.set(pattern.getText(), reference(value));
      return;
    }
    if (!Node.isObjectBindingPattern(pattern)) {
      this.#refuseParameter(pattern, 'Array destructuring in a parameter is not supported.');
      return;
    }
    for (const element of pattern.getElements()) {
      if (element.getDotDotDotToken() !== undefined || element.getInitializer() !== undefined)
        this.#refuseParameter(element, `\`${element.getText()}\` in a parameter is not supported.`);
      const key = element.getPropertyNameNode()?.getText() ?? element.getName();
      this.#read(element.getNameNode(), `${value}.${key}`, names);
    }
  }

  #refuseParameter(node: Node, problem: string): void {
    this.#refuse(node, { problem, fix: 'Write `({ context, event }) => …`.' });
  }

  #refuseField(node: Node, key: string): void {
    if (key === 'spawn') {
      const fix = "Write the action spawnChild(…, { id: 'name' }), and send events to 'name'.";
      this.#refuse(node, { problem: 'spawn() is not supported.', fix });
      return;
    }
    const hint = key === 'self' ? ' Emitted events have a field `to` for the receiver.' : '';
    const problem = `'${key}' is not available in compiled charts.`;
    this.#refuse(node, { problem, fix: `Use only the context and the event.${hint}` });
  }
}

/** The methods of arrays, which do not keep their callback. */
const arrayMethod = /\.(?:every|filter|find\w*|flatMap|forEach|from|map|reduce\w*|some|sort|toSorted)$/;

/** True if `body` creates a function that reads a parameter of `node`, and may run after `node` returns. */
function hasLaterReader(node: FunctionNode, body: Node): boolean {
  return [body, ...body.forEachDescendantAsArray()].filter(isFunction).some((inner) => {
    const call = inner.getParent();
    if (Node.isCallExpression(call) && arrayMethod.test(call.getExpression().getText())) return false;
    return inner.forEachDescendantAsArray().some((each) => Node.isIdentifier(each) && scopeOf(each) === node);
  });
}

/** An object as the result of an arrow function needs parentheses. */
export const bracketed = (text: string) => (text.startsWith('{') ? `(${text})` : text);

/** The code of a property's value. */
export function codeOf(property: Node): Node {
  if (Node.isShorthandPropertyAssignment(property)) return property.getNameNode();
  return Node.isPropertyAssignment(property) ? property.getInitializerOrThrow() : property;
}

export function propertyIn(node: Node | undefined, key: string): Node | undefined {
  const properties = Node.isObjectLiteralExpression(node) ? node.getProperties() : [];
  const property = properties.find((each) => !Node.isSpreadAssignment(each) && keyOf(each) === key);
  return property && codeOf(property);
}

/** True for an object literal without spreads, so that `propertyIn` finds all its properties. */
export const isPlainObject = (node: Node) =>
  Node.isObjectLiteralExpression(node) && !node.getProperties().some(Node.isSpreadAssignment);

/** True if a function uses its first argument as a whole, such as `(args) => console.log(args)`. */
export function usesWhole(parameter: ParameterDeclaration | undefined): boolean {
  const name = parameter?.getNameNode();
  const isUse = (each: Node) =>
    Node.isIdentifier(each) &&
    each !== name &&
    each.getText() === name?.getText() &&
    !Node.isPropertyAccessExpression(each.getParent());
  return (
    Node.isIdentifier(name) &&
    parameter?.getParent().forEachDescendant((each) => (isUse(each) ? true : undefined)) === true
  );
}

/** The returned expression of a function, or its body if it has other statements. */
export function resultOf(node: FunctionNode): Node {
  const body = node.getBody() ?? node;
  if (Node.isParenthesizedExpression(body)) {
    const inner = body.getExpression();
    return Node.isBinaryExpression(inner) && inner.getOperatorToken().getText() === ',' ? body : inner;
  }
  if (!Node.isBlock(body)) return body;
  const [only, ...others] = body.getStatements();
  const returned = others.length === 0 && Node.isReturnStatement(only) ? only.getExpression() : undefined;
  return returned ?? body;
}

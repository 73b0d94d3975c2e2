/** Stores the values that XState computes earlier than it uses them, such as `assign({ at: Date.now() })`. */

import { unwrapped } from '../../generate/machine-calls.ts';
import { Node } from '../../generate/spec-source.ts';
import { isFunction } from './chart-functions.ts';
import { type Copied, scopeOf } from './copy-code.ts';
import { layOut } from './layout.ts';

export class Constants {
  readonly declarations: string[];
  readonly #freeName: (name: string) => string;
  /** The code of one node varies with the arguments of its factory. */
  readonly #names = new Map<Node, Map<string, string>>();

  constructor(freeName: (name: string) => string, declarations: string[] = []) {
    this.#freeName = freeName;
    this.declarations = declarations;
  }

  /** Declares a constant for the copy of `node` at its first use, and returns the reference to it. */
  store(node: Node, { text, uses }: Copied, preferred: string, type?: string): Copied {
    const names = this.#names.get(node) ?? new Map<string, string>();
    const name = names.get(text) ?? this.#freeName(preferred);
    if (!names.has(text)) {
      // Away from its use, `{ kind: 'a' }` would get the wider type `{ kind: string }`.
      const isLiteral = Node.isObjectLiteralExpression(node) || Node.isArrayLiteralExpression(node);
      const declared = type ?? (isLiteral ? 'any' : undefined);
      this.declarations.push(
        layOut(`const ${name}${declared ? `: ${declared}` : ''} = ${text};`, 0).join('\n'),
      );
    }
    this.#names.set(node, names.set(text, name));
    return { text: name, uses };
  }
}

/** True if `test` holds for a part that is evaluated with the expression, so not inside a function. */
export function evaluates(node: Node, test: (part: Node) => boolean): boolean {
  return (
    !isFunction(node) && (test(node) || node.forEachChildAsArray().some((each) => evaluates(each, test)))
  );
}

/** True if the expression may have another value each time. */
export const runsCode = (node: Node) =>
  evaluates(node, (part) => Node.isCallExpression(part) || Node.isNewExpression(part));

/** True if the expression creates an object, which all its uses share in XState. */
export const createsObject = (node: Node) =>
  evaluates(node, (part) => Node.isObjectLiteralExpression(part) || Node.isArrayLiteralExpression(part));

/**
 * The name of the top-level variable whose value this is, so that its copy is shared too, or else `value`.
 */
export function nameOrCode(value: Node): Node {
  const variable = value.getFirstAncestor(Node.isVariableDeclaration);
  const isWhole = variable !== undefined && unwrapped(variable.getInitializer() ?? variable) === value;
  return isWhole && scopeOf(variable.getNameNode()) === undefined ? variable.getNameNode() : value;
}

export const readsLocal = (node: Node) =>
  evaluates(node, (part) => Node.isIdentifier(part) && scopeOf(part) !== undefined);

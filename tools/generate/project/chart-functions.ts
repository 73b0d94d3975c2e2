/**
 * Reads the functions in a chart. XState calls them with `{ context, event }`; generated code inlines them.
 */

import type { Refusals } from '../refusal.ts';
import {
  type ArrowFunction,
  type FunctionDeclaration,
  type FunctionExpression,
  type MethodDeclaration,
  Node,
  type ParameterDeclaration,
} from '../source.ts';
import type { Copied, Copier } from './copy-code.ts';
import type { ProjectSource } from './project-source.ts';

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
}

export interface Applied extends Copied {
  /** The text is a block of statements, not an expression. */
  readonly isBlock: boolean;
}

export class FunctionReader {
  readonly #copier: Copier;
  readonly #source: ProjectSource;
  readonly #refusals: Refusals;

  constructor(copier: Copier, source: ProjectSource, refusals: Refusals) {
    this.#copier = copier;
    this.#source = source;
    this.#refusals = refusals;
  }

  /** The returned expression of the function, or its body if it has statements other than `return`. */
  apply(node: FunctionNode, args: Arguments): Applied {
    const names = new Map<string, string>();
    const [first, second] = node.getParameters();
    if (first !== undefined) this.#readFirst(first, args, names);
    if (second !== undefined) this.#read(second.getNameNode(), args.params ?? 'undefined', names);
    const body = resultOf(node);

    this.#refuseSelf(body, names);
    const whole = first?.getNameNode();
    const fields = new Set<string>();
    /**
     * If the parameter is not destructured, rewrites an access such as `args.context` to the generated name.
     */
    const rewrite = (part: Node) => {
      if (!Node.isPropertyAccessExpression(part) || part.getExpression().getText() !== whole?.getText())
        return undefined;
      const field = args.fields[part.getName()];
      if (field === undefined) this.#refuseField(part, part.getName());
      else fields.add(field);
      return field;
    };
    const { text, uses } = this.#copier.copy(body, names, rewrite);
    const used = [...uses].flatMap((name) => /^\w+/.exec(names.get(name) ?? '')?.[0] ?? []);
    return { text, uses: new Set([...used, ...fields]), isBlock: Node.isBlock(body) };
  }

  /** A compiled actor supports only `send`. */
  #refuseSelf(body: Node, names: ReadonlyMap<string, string>): void {
    body.forEachDescendant((each) => {
      if (!Node.isPropertyAccessExpression(each) || each.getName() === 'send') return;
      const name = each.getExpression().getText();
      if (names.get(name) !== 'effects.self') return;
      const problem = `${name}.${each.getName()} is not available in compiled charts.`;
      const fix = "Read the `context`, or write the action sendTo('id', event).";
      this.#refusals.add(this.#source.location(each), problem, fix, { topic: `self ${each.getName()}` });
    });
  }

  #readFirst(parameter: ParameterDeclaration, args: Arguments, names: Map<string, string>): void {
    const pattern = parameter.getNameNode();
    if (!Node.isObjectBindingPattern(pattern)) {
      const name = pattern.getText();
      if (usesWhole(parameter))
        this.#refuse(
          parameter,
          `'${name}' uses XState's argument object as a whole, which is not supported.`,
        );
      return;
    }
    for (const element of pattern.getElements()) {
      const key = element.getPropertyNameNode()?.getText() ?? element.getName();
      const field = args.fields[key];
      if (field === undefined) this.#refuseField(element, key);
      else this.#read(element.getNameNode(), field, names);
    }
  }

  /** Maps each name that `pattern` binds to the code for its value: `{ holder }` maps to `context.holder`. */
  #read(pattern: Node, value: string, names: Map<string, string>): void {
    if (Node.isIdentifier(pattern)) {
      names.set(pattern.getText(), value);
      return;
    }
    if (!Node.isObjectBindingPattern(pattern)) {
      this.#refuse(pattern, 'Array destructuring in a parameter is not supported.');
      return;
    }
    for (const element of pattern.getElements()) {
      if (element.getDotDotDotToken() !== undefined || element.getInitializer() !== undefined)
        this.#refuse(element, `\`${element.getText()}\` in a parameter is not supported.`);
      const key = element.getPropertyNameNode()?.getText() ?? element.getName();
      this.#read(element.getNameNode(), `${value}.${key}`, names);
    }
  }

  #refuse(node: Node, problem: string): void {
    this.#refusals.add(this.#source.location(node), problem, 'Write `({ context, event }) => …`.');
  }

  #refuseField(node: Node, key: string): void {
    const location = this.#source.location(node);
    if (key === 'spawn') {
      const fix = "Write the action spawnChild(…, { id: 'name' }), and send events to 'name'.";
      this.#refusals.add(location, 'spawn() is not supported.', fix);
    } else
      this.#refusals.add(
        location,
        `'${key}' is not available in compiled charts.`,
        `Use only ${key === 'self' ? 'the context and the event. Emitted events have a field `to` for the receiver' : 'the context and the event'}.`,
      );
  }
}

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
  if (Node.isParenthesizedExpression(body)) return body.getExpression();
  if (!Node.isBlock(body)) return body;
  const [only, ...others] = body.getStatements();
  const returned = others.length === 0 && Node.isReturnStatement(only) ? only.getExpression() : undefined;
  return returned ?? body;
}

/** Parses the files of the proof. Each function accepts one plain form of syntax, and refuses all others. */

import { type Node, parseSync } from 'oxc-parser';

/** The solver might read this code differently from JavaScript. The message begins with file and line. */
export class Untranslatable extends Error {}

const sources = new WeakMap<object, { readonly path: string; readonly text: string }>();

export function parse(path: string, text: string): readonly Node[] {
  const { program, errors } = parseSync(path, text, { preserveParens: false });
  const register = (value: unknown): void => {
    if (typeof value !== 'object' || value === null) return;
    sources.set(value, { path, text });
    Object.values(value).forEach(register);
  };
  register([program, errors]);
  for (const { labels, message } of errors) refuse(labels[0] ?? program, message);
  return program.body;
}

export function refuse(node: Pick<Node, 'start'>, problem: string): never {
  const { path, text = '' } = sources.get(node) ?? {};
  const line = text.slice(0, node.start).split('\n').length;
  throw new Untranslatable(`${path}:${line}: ${problem}\n    ${text.split('\n')[line - 1]?.trim()}`);
}

/** A parameter called `this` takes no argument, and SMT-LIB has only ASCII names. */
export function identifier(node: Node): string {
  if (node.type === 'Identifier' && !node.optional && /^(?!this$)\w+$/.test(node.name)) return node.name;
  return refuse(node, 'Expected a plain name.');
}

/** A line break would end the comment that quotes the sentence in SMT-LIB. */
export function sentence(node: Node): string {
  if (node.type === 'Literal' && typeof node.value === 'string' && /^.+$/.test(node.value)) return node.value;
  return refuse(node, 'Expected a string literal of one line.');
}

export function constant(node: Node): { readonly id: Node; readonly value: Node } {
  const isConstant = node.type === 'VariableDeclaration' && node.kind === 'const' && !node.declare;
  const [first, second] = isConstant ? node.declarations : [];
  if (!first?.init || second) refuse(node, 'Expected `const` with one name and its value.');
  return { id: first.id, value: first.init };
}

export interface Code {
  readonly parameters: readonly Node[];
  readonly body: Node;
  readonly returnType: Node | null | undefined;
}

export function functionCode(node: Node): Code {
  const isFunction = node.type === 'ArrowFunctionExpression' || node.type === 'FunctionExpression';
  if (!isFunction || node.async || node.generator || node.id || !node.body)
    refuse(node, 'Expected a plain arrow function or method.');
  node.params.forEach(identifier);
  return { parameters: node.params, body: node.body, returnType: node.returnType };
}

/** `target(...given)` or `target.method(...given)`. */
export interface Call {
  readonly target: Node;
  readonly method: string | null;
  readonly given: readonly Node[];
}

export function callOf(node: Node): Call {
  if (node.type === 'ExpressionStatement') return callOf(node.expression);
  if (node.type !== 'CallExpression') refuse(node, `The proof supports no ${node.type} here.`);
  const { callee, arguments: given } = node;
  if (callee.type !== 'MemberExpression' || callee.computed) return { target: callee, method: null, given };
  return { target: callee.object, method: identifier(callee.property), given };
}

export function only(nodes: readonly Node[], parent: Node): Node {
  return nodes.length === 1 && nodes[0] ? nodes[0] : refuse(parent, 'Expected one argument or statement.');
}

export function statementsOf(body: Node): readonly Node[] {
  return body.type === 'BlockStatement' ? body.body : [body];
}

/** The sort that a type or an annotated name states, if any. */
export function statedSort(node: Node | null | undefined): string | null {
  if (node?.type === 'Identifier' || node?.type === 'TSTypeAnnotation')
    return statedSort(node.typeAnnotation);
  if (node?.type === 'TSBooleanKeyword') return 'Bool';
  return node?.type === 'TSTypeReference' ? identifier(node.typeName) : null;
}

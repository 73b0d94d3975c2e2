/** Rewrites the callback of enqueueActions(): each enqueued action is replaced by its statements. */

import { isUnsupported } from '../read-rules.ts';
import { type CallExpression, Node } from '../source.ts';
import { Body } from './body.ts';
import type { FunctionNode } from './chart-functions.ts';
import type { Copier } from './copy-code.ts';
import type { ChartCode } from './read-code.ts';
import type { CodeWriter, Scope } from './write-code.ts';

export interface EnqueueOptions {
  readonly code: ChartCode;
  readonly copier: Copier;
  readonly writer: CodeWriter;
  readonly scope: Scope;
}

/**
 * XState runs the actions only after the callback has returned. So the callback reads the initial context,
 * named `before`, while each action sees the changes of the previous ones.
 */
export function enqueuedBlock(callback: FunctionNode, options: EnqueueOptions): string {
  return new EnqueuedActions(callback, options).block();
}

class EnqueuedActions {
  readonly #callback: FunctionNode;
  readonly #options: EnqueueOptions;
  /** The names that the callback uses for `context`, `event`, `enqueue` and `check`. */
  readonly #names: ReadonlyMap<string, string>;

  constructor(callback: FunctionNode, options: EnqueueOptions) {
    this.#callback = callback;
    this.#options = options;
    this.#names = namesOf(callback);
  }

  get #body(): Node {
    return this.#callback.getBody() ?? this.#callback;
  }

  block(): string {
    const { copier } = this.#options;
    const around = new Map([
      [this.#names.get('context') ?? 'context', 'before'],
      [this.#names.get('event') ?? 'event', 'event'],
      ...paramsOf(this.#callback, this.#options.scope.params ?? 'undefined'),
    ]);
    const { text } = copier.inside(around, () => copier.copy(this.#body, around, this.#rewrite));
    const statements = Node.isBlock(this.#body) ? text.slice(1, -1) : text;
    const lines = statements.split('\n').filter((line) => line.trim() !== '');
    const inner = lines.map((line) => (line.startsWith('  ') ? line : `  ${line.trim()}`));
    return ['{', '  let context = before;', ...inner, '  return context;', '}'].join('\n');
  }

  readonly #rewrite = (part: Node): string | undefined => {
    if (Node.isReturnStatement(part) && part.getFirstAncestor(isFunctionLike) === this.#callback)
      return 'return context;';
    if (
      Node.isCallExpression(part) &&
      part.getExpression().getText() === (this.#names.get('check') ?? 'check')
    )
      return this.#condition(part);
    const call = Node.isExpressionStatement(part)
      ? part.getExpression()
      : part === this.#body
        ? part
        : undefined;
    return Node.isCallExpression(call) ? this.#statements(part, call) : undefined;
  };

  #condition(call: CallExpression): string {
    const { code, scope, writer } = this.#options;
    const guard = code.guard(undefined, call.getArguments()[0]);
    if (!isUnsupported(guard)) return writer.guard(guard, { ...scope, context: 'before' }, true).text;
    writer.refuse(call, guard);
    return 'false';
  }

  /** The statements of `enqueue(…)` or `enqueue.assign(…)`; undefined for other calls. */
  #statements(part: Node, call: CallExpression): string | undefined {
    const { code, scope, writer } = this.#options;
    const [called = '', method] = call.getExpression().getText().split('.');
    if (called !== (this.#names.get('enqueue') ?? 'enqueue')) return undefined;
    const body = new Body();
    const [argument] = call.getArguments();
    const refused = method === undefined ? undefined : code.insteadOf(call, method);
    if (refused !== undefined) writer.refuse(call, refused);
    else if (method !== undefined) writer.builtIn(method, call.getArguments(), body, scope);
    else {
      for (const name of code.actions(true, argument)) {
        if (isUnsupported(name)) writer.refuse(call, name);
        else writer.action(name, body, scope);
      }
    }
    const text = body.lines(0).join(`\n${indentOf(part)}`);
    const isInBlock = part === this.#body || Node.isBlock(part.getParent());
    return isInBlock || body.statements.length === 1 ? text : `{ ${text} }`;
  }
}

function isFunctionLike(node: Node): node is FunctionNode {
  return (
    Node.isFunctionLikeDeclaration(node) || Node.isFunctionExpression(node) || Node.isArrowFunction(node)
  );
}

/** The names that the callback's second parameter binds, each with the code for its value. */
function paramsOf(callback: FunctionNode, params: string): readonly (readonly [string, string])[] {
  const pattern = callback.getParameters()[1]?.getNameNode();
  if (Node.isIdentifier(pattern)) return [[pattern.getText(), params]];
  const elements = Node.isObjectBindingPattern(pattern) ? pattern.getElements() : [];
  return elements.map((each) => {
    const key = each.getPropertyNameNode()?.getText() ?? each.getName();
    return [each.getName(), `${params}.${key}`];
  });
}

function namesOf(callback: FunctionNode): ReadonlyMap<string, string> {
  const pattern = callback.getParameters()[0]?.getNameNode();
  const elements = Node.isObjectBindingPattern(pattern) ? pattern.getElements() : [];
  return new Map(
    elements.map((each) => [each.getPropertyNameNode()?.getText() ?? each.getName(), each.getName()]),
  );
}

function indentOf(node: Node): string {
  const text = node.getSourceFile().getFullText();
  const start = text.lastIndexOf('\n', node.getStart() - 1) + 1;
  return /^\s*/.exec(text.slice(start, node.getStart()))?.[0] ?? '';
}

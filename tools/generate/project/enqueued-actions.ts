/** Rewrites the callback of enqueueActions(): each enqueued action is replaced by its statements. */

import { isUnsupported } from '../read-rules.ts';
import { type CallExpression, Node } from '../source.ts';
import { Body } from './body.ts';
import type { FunctionNode, FunctionReader } from './chart-functions.ts';
import { operand } from './code-text.ts';
import type { Copier } from './copy-code.ts';
import { argumentsIn } from './named-rules.ts';
import type { ChartCode } from './read-code.ts';
import type { CodeWriter, Scope } from './write-code.ts';

export interface EnqueueOptions {
  readonly code: ChartCode;
  readonly copier: Copier;
  readonly reader: FunctionReader;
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

/** Replaces a use of `enqueue` or `check` that cannot be compiled. */
const UNSUPPORTED = '$unsupported';

class EnqueuedActions {
  readonly #callback: FunctionNode;
  readonly #options: EnqueueOptions;
  /** The scope of the enqueued actions, which do not get the parameters of the callback. */
  readonly #scope: Scope;
  /** The names that the callback uses for `enqueue` and `check`. */
  readonly #names: ReadonlyMap<string, string>;

  constructor(callback: FunctionNode, options: EnqueueOptions) {
    this.#callback = callback;
    this.#options = options;
    this.#scope = { ...options.scope, params: undefined, declaration: [], isInline: true };
    this.#names = namesOf(callback);
  }

  get #body(): Node {
    return this.#callback.getBody() ?? this.#callback;
  }

  block(): string {
    const { reader, scope, writer } = this.#options;
    const { fields, params } = argumentsIn({ ...scope, context: 'before' });
    const args = { fields: { ...fields, enqueue: UNSUPPORTED, check: UNSUPPORTED }, params };
    const { text } = reader.copy(this.#callback, this.#body, args, this.#rewrite);
    if (text.includes(UNSUPPORTED))
      writer.refuse(this.#callback, {
        problem: 'This callback uses `enqueue` or `check` as a value, which is not supported.',
        fix: 'Write `({ enqueue, check }) => { … }`, and make each call of `enqueue` a statement of its own.',
      });
    const statements = Node.isBlock(this.#body) ? text.slice(1, -1) : text;
    const lines = statements.split('\n').filter((line) => line.trim() !== '');
    const inner = lines.map((line) => (line.startsWith('  ') ? line : `  ${line.trim()}`));
    return ['{', '  let context = before;', ...inner, '  return context;', '}'].join('\n');
  }

  readonly #rewrite = (part: Node): string | undefined => {
    if (Node.isReturnStatement(part) && part.getFirstAncestor(isFunctionLike) === this.#callback)
      return this.#return(part.getExpression());
    if (!Node.isExpressionStatement(part) && !Node.isCallExpression(part)) return undefined;
    const call = Node.isExpressionStatement(part) ? part.getExpression() : part;
    if (!Node.isCallExpression(call)) return undefined;
    if (part === call && call.getExpression().getText() === this.#names.get('check'))
      return this.#condition(call);
    const parent = part.getParent();
    const isResult = Node.isArrowFunction(parent);
    const statements = part !== call || isResult ? this.#statements(call) : undefined;
    const text = statements?.lines(0).join(`\n${indentOf(part)}`);
    const isAlone = !isResult && statements?.statements.length === 1;
    return text === undefined || isAlone || part === this.#body || Node.isBlock(parent)
      ? text
      : `{ ${text} }`;
  };

  /** XState ignores the result of the callback, but not the effects of computing it. */
  #return(result: Node | undefined): string {
    if (result === undefined) return 'return context;';
    const enqueued = Node.isCallExpression(result) ? this.#statements(result) : undefined;
    const text =
      enqueued?.lines(0).join(`\n${indentOf(result)}`) ??
      `void ${operand(this.#options.copier.copy(result, this.#rewrite).text)};`;
    return `{ ${text} return context; }`;
  }

  #condition(call: CallExpression): string {
    const { code, copier, writer } = this.#options;
    const guard = code.guard(undefined, call.getArguments()[0]);
    if (isUnsupported(guard)) {
      writer.refuse(call, guard);
      return 'false';
    }
    const { text, uses } = writer.guard(guard, { ...this.#scope, context: 'before' }, true);
    copier.refuseHidden(call, uses);
    return operand(text);
  }

  /** The statements of `enqueue(…)` or `enqueue.assign(…)`; undefined for other calls. */
  #statements(call: CallExpression): Body | undefined {
    const { code, copier, writer } = this.#options;
    const scope = this.#scope;
    const [called = '', method] = call.getExpression().getText().split('.');
    if (called !== this.#names.get('enqueue')) return undefined;
    const body = new Body();
    const [argument] = call.getArguments();
    const refused = method === undefined ? undefined : code.insteadOf(call, method);
    if (refused !== undefined) writer.refuse(call, refused);
    else if (method !== undefined) writer.builtIn(method, call.getArguments(), body, scope);
    else if (argument !== undefined) {
      for (const name of code.actionsIn(argument)) {
        if (isUnsupported(name)) writer.refuse(call, name);
        else writer.action(name, body, scope);
      }
    }
    copier.refuseHidden(call, body.uses);
    return body;
  }
}

function isFunctionLike(node: Node): node is FunctionNode {
  return (
    Node.isFunctionLikeDeclaration(node) || Node.isFunctionExpression(node) || Node.isArrowFunction(node)
  );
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

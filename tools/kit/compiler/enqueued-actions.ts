/** Rewrites the callback of enqueueActions(): each enqueued action is replaced by its statements. */

import { isUnsupported, type Unsupported } from '../../generate/read-rules.ts';
import { type CallExpression, Node } from '../../generate/spec-source.ts';
import type { Guard } from '../../lib/chart/guard.ts';
import { Body } from './body.ts';
import { type FunctionNode, type FunctionReader, isFunction } from './chart-functions.ts';
import { argumentsIn, type Scope } from './code-scope.ts';
import { operand } from './code-text.ts';
import { Constants } from './constants.ts';
import { type Copied, type Copier, indentOf, scopeOf } from './copy-code.ts';
import type { ChartCode } from './read-code.ts';

/** Writes the guards and actions that the callback uses. */
interface RuleWriter {
  guard(guard: Guard, scope: Scope, isPart: boolean): Copied;
  action(name: string, body: Body, scope: Scope): void;
  builtIn(called: string, args: readonly Node[], body: Body, scope: Scope): void;
  refuse(node: Node, unsupported: Unsupported): void;
}

export interface EnqueueOptions {
  readonly code: ChartCode;
  readonly copier: Copier;
  readonly reader: FunctionReader;
  readonly writer: RuleWriter;
  readonly scope: Scope;
  readonly freeName: (name: string) => string;
}

/**
 * XState runs the actions only after the callback has returned. So the callback reads the initial context,
 * named `before`, while each action sees the changes of the previous ones. They run in place, unless one
 * reads a local variable later than the call of `enqueue`: then they all wait in a queue.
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
  /** The name of the queue, if the actions need one. */
  readonly #queue: string | undefined;

  constructor(callback: FunctionNode, options: EnqueueOptions) {
    this.#callback = callback;
    this.#options = options;
    this.#scope = {
      ...options.scope,
      params: undefined,
      declaration: [],
      isInline: true,
      captured: undefined,
    };
    this.#names = namesOf(callback);
    this.#queue = this.#hasLateReader() ? options.freeName(`${options.scope.owner}Queue`) : undefined;
  }

  /** True if a function in the arguments of `enqueue` uses a variable that the callback declares. */
  #hasLateReader(): boolean {
    const isEnqueue = (node: Node) =>
      Node.isCallExpression(node) &&
      node.getExpression().getText().split('.')[0] === this.#names.get('enqueue');
    return this.#body.forEachDescendantAsArray().some((each) => {
      const scope = Node.isIdentifier(each) ? scopeOf(each) : undefined;
      if (scope === undefined || !scope.getAncestors().includes(this.#callback)) return false;
      const between = each.getAncestors().slice(0, each.getAncestors().indexOf(scope));
      return between.slice(0, Math.max(between.findIndex(isEnqueue), 0)).some(isFunction);
    });
  }

  /** The statements that end the generated function. */
  get #end(): readonly string[] {
    return [...(this.#queue ? [`for (const action of ${this.#queue}) action();`] : []), 'return context;'];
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
    const queue = this.#queue ? [`  const ${this.#queue}: (() => void)[] = [];`] : [];
    const end = this.#end.map((line) => `  ${line}`);
    return ['{', '  let context = before;', ...queue, ...inner, ...end, '}'].join('\n');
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
    const end = this.#end.join(' ');
    if (result === undefined) return this.#queue ? `{ ${end} }` : end;
    const enqueued = Node.isCallExpression(result) ? this.#statements(result) : undefined;
    const text =
      enqueued?.lines(0).join(`\n${indentOf(result)}`) ??
      `void ${operand(this.#options.copier.copy(result, this.#rewrite).text)};`;
    return `{ ${text} ${end} }`;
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
    const { code, copier, writer, freeName } = this.#options;
    const captured = this.#queue ? new Constants(freeName) : undefined;
    const scope = { ...this.#scope, captured };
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
    if (captured === undefined) return body;
    const queued = new Body();
    for (const declaration of captured.declarations) queued.add(declaration);
    queued.add(`${this.#queue}.push(() => {`);
    queued.include(body, 1);
    queued.add('});');
    return queued;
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

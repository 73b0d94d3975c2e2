/** Writes the guards and actions of a chart as plain expressions and statements. */

import { keyOf } from '../../generate/chart-syntax.ts';
import { pascal } from '../../generate/emit/names.ts';
import { calleeOf, unwrapped } from '../../generate/machine-calls.ts';
import type { Unsupported } from '../../generate/read-rules.ts';
import { docOf, Node, type ObjectLiteralExpression, type Type } from '../../generate/spec-source.ts';
import { getOrInsert } from '../../lib/cache.ts';
import type { Guard } from '../../lib/chart/guard.ts';
import { effectFor } from './actor-effects.ts';
import { Body, LOCALS, type Local, list, localsIn } from './body.ts';
import {
  type Applied,
  type Arguments,
  codeOf,
  type FunctionNode,
  FunctionReader,
  isFunction,
  isPlainObject,
  propertyIn,
  usesWhole,
} from './chart-functions.ts';
import { argumentsIn, type Scope, type TypeNames } from './code-scope.ts';
import { operand, usesOf } from './code-text.ts';
import { Constants, createsObject, nameOrCode, readsLocal, runsCode } from './constants.ts';
import type { Copied, Copier } from './copy-code.ts';
import { enqueuedBlock } from './enqueued-actions.ts';
import { docComment, layOut, splitAt } from './layout.ts';
import type { OuterNames } from './outer-names.ts';
import { quoted } from './project-chart.ts';
import { builtInOf, type ChartCode, type UsedCode, unreadable } from './read-code.ts';

/** Describes the function or constant that a value may need. `kind` ends its name. */
interface Helper {
  readonly kind: string;
  readonly type?: string | undefined;
  /** True for a value that goes into the context, where its identity can be seen. */
  readonly isKept?: boolean;
}

export interface WriterOptions {
  readonly code: ChartCode;
  readonly types: TypeNames;
  readonly copier: Copier;
  readonly outer: OuterNames;
  /** Returns the condition that replaces a call of `stateIn()`. */
  readonly stateIn: (call: Node, scope: Scope) => Copied;
  /** Returns a name that the file does not use yet. */
  readonly freeName: (name: string) => string;
}

export class CodeWriter {
  /** The functions for named rules and for code with several statements. */
  readonly functions: string[] = [];
  readonly #options: WriterOptions;
  readonly #reader: FunctionReader;
  readonly #named: NamedRules;
  readonly #constants: Constants;
  /** The arguments of the factory that creates the action currently being written. */
  #parameters: ReadonlyMap<string, Node> = new Map();

  constructor(options: WriterOptions) {
    this.#options = options;
    this.#constants = new Constants(options.freeName, this.functions);
    this.#reader = new FunctionReader(options.copier, options.outer.refuse);
    this.#named = new NamedRules(options, this, this.#reader);
  }

  /** The condition, and the names that it uses. */
  guard(guard: Guard, scope: Scope, isPart = false): Copied {
    if (guard.kind === 'atom') {
      const { text, uses } = this.#atom(guard.name, scope);
      return { text: isPart && needsParentheses(text) ? `(${text})` : text, uses };
    }
    const parts = guard.parts.map((part) => this.guard(part, scope, true));
    const uses = new Set(parts.flatMap((part) => [...part.uses]));
    const texts = parts.map(({ text }, position) => {
      const kind = guard.parts[position]?.kind;
      return (kind === 'and' || kind === 'or') && kind !== guard.kind ? `(${text})` : text;
    });
    if (guard.kind === 'and') return { text: texts.join(' && ') || 'true', uses };
    if (guard.kind === 'or') return { text: texts.join(' || ') || 'false', uses };
    return { text: `!${operand(texts[0] ?? 'false')}`, uses };
  }

  #atom(name: string, scope: Scope): Copied {
    const used = this.#options.code.guards.get(name);
    if (used === undefined) return { text: 'true', uses: new Set() };
    if (calleeOf(used.node) === 'stateIn') return this.#options.stateIn(used.node, scope);
    if (used.name === undefined) return this.condition(used.node, scope);
    return this.#callOf(this.#named.guard(used), used, scope);
  }

  /** The call of the function that was written for a named rule. */
  #callOf({ name, locals, hasParams }: NamedRule, used: UsedCode, scope: Scope): Copied {
    const params = hasParams ? this.#paramsOf(used, scope) : { text: '', uses: [] };
    const args = locals.map((local) => this.#argumentFor(local, scope));
    return { text: `${name}(${list(...args, params.text)})`, uses: new Set([...locals, ...params.uses]) };
  }

  /** The expression for an inline guard. */
  condition(node: Node, scope: Scope): Copied {
    return this.#isOpaque(node)
      ? this.#opaqueCall(node, scope, 'Test')
      : this.value(node, scope, { kind: 'Guard', type: 'boolean' });
  }

  /**
   * True for an expression that evaluates to a function but cannot be inlined, such as `Banner.close` or
   * `notify('done')`.
   */
  #isOpaque(node: Node): boolean {
    const declared = this.functionIn(node);
    return declared === undefined || usesWhole(declared.getParameters()[0]);
  }

  /** The function that `node` is or names; undefined for any other code. */
  functionIn(node: Node): FunctionNode | undefined {
    const written = unwrapped(this.#argumentOf(unwrapped(node)));
    const declared = Node.isIdentifier(written) ? this.#options.outer.definitionOf(written) : written;
    return declared !== undefined && isFunction(declared) ? declared : undefined;
  }

  /**
   * Stores an expression that cannot be inlined (see `#isOpaque`) in a constant, and calls it as XState
   * would.
   */
  #opaqueCall(node: Node, { owner, context = 'context', params = '' }: Scope, type: 'Work' | 'Test'): Copied {
    const { text: name } = this.#constants.store(node, this.#options.copier.copy(node), owner + type, type);
    const args = context === 'context' ? context : `context: ${context}`;
    return { text: `${name}(${list(`{ ${args}, event }`, params)})`, uses: new Set(['context', 'event']) };
  }

  refuse(node: Node, unsupported: Unsupported): void {
    this.#options.outer.refuse(node, unsupported);
  }

  /** Adds the statements of an action. */
  action(name: string, body: Body, scope: Scope): void {
    const used = this.#options.code.rules.get(name);
    if (used === undefined) return;
    if (used.name === undefined) {
      this.withArguments(used, scope, () => this.write(used.node, body, scope));
      return;
    }
    const rule = this.#named.action(used);
    const { text, uses } = this.#callOf(rule, used, scope);
    body.add(rule.changesContext ? `context = ${text};` : `${text};`, uses);
  }

  /** Writes an action that a factory creates. The factory's arguments replace its parameters. */
  withArguments<Result>(
    { factory, args = new Map() }: UsedCode,
    scope: Scope | undefined,
    write: () => Result,
  ): Result {
    const before = this.#parameters;
    const { copier } = this.#options;
    const copies = [...args].map(([name, node]) => {
      const { text, uses } = this.#constant(node, scope, { kind: scope ? pascal(name) : name });
      return [name, { text: operand(text), uses }] as const;
    });
    this.#parameters = args;
    const result = factory === undefined ? write() : copier.inside(factory, new Map(copies), write);
    this.#parameters = before;
    return result;
  }

  /** The argument of the factory if `node` is one of its parameters, and otherwise `node`. */
  #argumentOf(node: Node): Node {
    return (Node.isIdentifier(node) && this.#parameters.get(node.getText())) || node;
  }

  /** Named rules are typed for the chart's own events, so XState's done and error events need a cast. */
  #argumentFor(local: Local, { context, eventType }: Scope): string {
    if (local === 'event' && eventType.startsWith("On<'xstate."))
      return `event as unknown as ${this.#options.types.event}`;
    return local === 'context' ? (context ?? local) : local;
  }

  #paramsOf({ params }: UsedCode, scope: Scope): Copied {
    return params === undefined
      ? { text: 'undefined', uses: new Set() }
      : this.value(params, scope, { kind: 'Params' });
  }

  /** The initial context, which may be a function of `{ input }`. */
  initial(node: Node): Copied {
    const { context, input } = this.#options.types;
    const applied = this.#evaluate(
      node,
      { fields: { input: 'input' } },
      { kind: 'initialContext', type: context, isKept: true },
    );
    if (!applied.isBlock) return applied;
    const name = this.#options.freeName('initialContext');
    const uses = applied.uses.has('input') ? ['input'] : [];
    this.addFunction(
      `function ${name}(${uses.map(() => `input: ${input}`).join('')}): ${context} {`,
      applied.text,
    );
    return { text: `${name}(${uses.join('')})`, uses: applied.uses };
  }

  /** The output of a chart that has terminated, which may be a function of `{ context }`. */
  output(node: Node): Copied {
    const type = `Required<${this.#options.types.state}>['output']`;
    return this.#evaluate(node, { fields: { context: 'context' }, isInline: true }, { kind: 'output', type });
  }

  /** Returns an expression for `written`, which is either a value or a function of `{ context, event }`. */
  value(written: Node, scope: Scope, helper: Helper): Copied {
    const applied = this.#evaluate(written, argumentsIn(scope), helper, scope);
    return applied.isBlock ? this.#helper(applied, scope, helper) : applied;
  }

  /** Wherever XState expects a value, it calls a function instead. */
  #evaluate(written: Node, args: Arguments, helper: Helper, scope?: Scope): Applied {
    const called = this.functionIn(written);
    if (called !== undefined) return this.#reader.apply(called, args);
    const node = this.#argumentOf(written);
    if (node.getType().getCallSignatures().length > 0)
      this.refuse(node, {
        problem: 'The function that this expression evaluates to cannot be read from the code.',
        fix: 'Write a function here, and call the other one in it: `({ context, event }) => …`.',
      });
    return { ...this.#constant(node, scope, helper), isBlock: false };
  }

  /** XState computes a value when its action is created: as the file loads, or in the call of `enqueue`. */
  #constant(written: Node, scope: Scope | undefined, { kind, type, isKept }: Helper): Copied {
    const node = nameOrCode(written);
    const copied = this.#options.copier.copy(node);
    const isEnqueued = scope?.isInline && node.getFirstAncestor(isFunction) !== undefined;
    const constants = isEnqueued ? scope.captured : this.#constants;
    const isOnce = runsCode(node) || (isEnqueued ? readsLocal(node) : isKept && createsObject(node));
    if (constants === undefined || !isOnce) return copied;
    return constants.store(node, copied, `${scope?.owner ?? ''}${kind}`, type);
  }

  /** Code with several statements becomes a function. */
  #helper({ text, uses }: Applied, scope: Scope, { kind, type }: Helper): Copied {
    const { owner, params = '', declaration = [] } = scope;
    const name = this.#options.freeName(`${owner}${kind}`);
    const locals = LOCALS.filter((local) => uses.has(local));
    const own = uses.has(params) ? declaration : [];
    const parameters = list(this.parameters(locals, scope), ...own);
    this.addFunction(`function ${name}(${parameters})${type === undefined ? '' : `: ${type}`} {`, text);
    return { text: `${name}(${list(...locals, uses.has(params) ? params : '')})`, uses };
  }

  /** Adds a function with a copied body. */
  addFunction(head: string, block: string): void {
    const [first = '', ...others] = block.split('\n');
    // The head replaces the opening brace, but not the code on its line.
    if (others.length > 0 && first.trim() !== '{') others.unshift(`  ${first.slice(1).trimStart()}`);
    const lines = others.length === 0 ? [head.slice(0, -1) + first] : [...layOut(head, 0), ...others];
    this.functions.push(lines.join('\n'));
  }

  /** Formats a parameter list: 'context: Lock, event: ServerEvent'. */
  parameters(locals: readonly Local[], scope: Pick<Scope, 'eventType'>): string {
    const { types } = this.#options;
    const typeOf = {
      context: types.context,
      event: scope.eventType,
      effects: types.effects,
      raised: `${types.received}[]`,
      isActive: '(path: string) => boolean',
    };
    return locals.map((local) => `${local}: ${typeOf[local]}`).join(', ');
  }

  /** Adds the statements of an inline action. */
  write(node: Node, body: Body, scope: Scope): void {
    const called = builtInOf(node);
    const args = Node.isCallExpression(node) ? node.getArguments() : [];
    if (called !== undefined) this.builtIn(called, args, body, scope);
    else this.#call(node, body, scope);
  }

  /** Adds the statements of `assign(…)`, `emit(…)` and XState's other built-in actions. */
  builtIn(called: string, args: readonly Node[], body: Body, scope: Scope): void {
    const [argument, second] = args;
    if (called === 'assign' && argument !== undefined) this.#assign(this.#argumentOf(argument), body, scope);
    else if (called === 'emit' && argument !== undefined) {
      const { text, uses } = this.value(argument, scope, {
        kind: 'Message',
        type: this.#options.types.emitted,
      });
      body.add(`effects.emit(${text});`, ['effects', ...uses]);
    } else if (called === 'raise' && argument !== undefined && !this.#hasDelay(second)) {
      const { text, uses } = this.value(argument, scope, { kind: 'Event', type: this.#options.types.event });
      body.add(`raised.push(${text});`, ['raised', ...uses]);
    } else if (called === 'log') {
      const { text, uses } =
        argument === undefined
          ? { text: '{ context, event }', uses: ['context', 'event'] }
          : this.value(argument, scope, { kind: 'Text' });
      const label = second && this.#options.copier.copy(second).text;
      body.add(`console.log(${list(label ?? '', text)});`, uses);
    } else if (called === 'enqueueActions' && argument !== undefined) {
      this.#enqueue(argument, body, scope);
    } else {
      const effect = effectFor(called, args, {
        value: (node, kind) => this.value(node, scope, { kind }),
        delay: (name) => this.#options.code.delay(name),
        options: (written) => this.#optionsOf(written),
      });
      body.add(`${effect.text};`, ['effects', ...effect.uses]);
    }
  }

  #hasDelay(options: Node | undefined): boolean {
    return options !== undefined && propertyIn(this.#optionsOf(options), 'delay') !== undefined;
  }

  /** The object literal for the options of a built-in action. */
  #optionsOf(written: Node): Node {
    const options = this.#options.code.resolve(this.#argumentOf(written));
    if (!isPlainObject(options)) this.refuse(written, unreadable('These options'));
    return options;
  }

  #enqueue(written: Node, body: Body, scope: Scope): void {
    const argument = this.functionIn(written);
    if (argument === undefined) {
      this.refuse(written, unreadable('This callback'));
      return;
    }
    const { freeName } = this.#options;
    const name = freeName(`${scope.owner}Actions`);
    const locals = this.enqueueFunction(argument, name, scope);
    body.add(`context = ${name}(${list('context', ...locals)});`, ['context', ...locals]);
  }

  /** Writes the function, and returns the parameters that it needs besides the context. */
  enqueueFunction(argument: FunctionNode, name: string, scope: Scope): readonly Local[] {
    const { types } = this.#options;
    const options = { ...this.#options, reader: this.#reader, writer: this };
    const block = enqueuedBlock(argument, { ...options, scope: { ...scope, owner: name } });
    const locals = LOCALS.filter((local) => local !== 'context' && usesOf(local, block).length > 0);
    const parameters = list(
      `before: ${types.context}`,
      this.parameters(locals, scope),
      ...(scope.declaration ?? []),
    );
    this.addFunction(`function ${name}(${parameters}): ${types.context} {`, block);
    return locals;
  }

  /** A function that is called for its side effects, such as `({ event }) => show(event.text)`. */
  #call(node: Node, body: Body, scope: Scope): void {
    if (this.#isOpaque(node)) {
      const { text, uses } = this.#opaqueCall(node, scope, 'Work');
      body.add(`${text};`, uses);
      return;
    }
    const { text, uses } = this.value(node, scope, { kind: 'Work', type: 'void' });
    // A bracket would continue a copied statement that has no semicolon.
    body.add(scope.isInline && /^[([`]/.test(text) ? `void ${operand(text)};` : `${text};`, uses);
  }

  /**
   * XState calls each function in the object of `assign`, so the compiler must see the code of that object.
   */
  #updatesIn(written: Node): Node {
    const isCallable = (field: ReturnType<Type['getProperties']>[number]) =>
      field.getTypeAtLocation(written).getCallSignatures().length > 0;
    if (isFunction(written) || !written.getType().getProperties().some(isCallable)) return written;
    const object = this.#options.code.resolve(written);
    if (!Node.isObjectLiteralExpression(object)) this.refuse(written, unreadable('These updates'));
    return object;
  }

  #propertiesOf(object: ObjectLiteralExpression): ReturnType<ObjectLiteralExpression['getProperties']> {
    return object.getProperties().flatMap((property) => {
      const spread = Node.isSpreadAssignment(property)
        ? this.#updatesIn(property.getExpression())
        : undefined;
      return Node.isObjectLiteralExpression(spread) ? this.#propertiesOf(spread) : property;
    });
  }

  #assign(written: Node, body: Body, scope: Scope): void {
    const argument = Node.isObjectLiteralExpression(written) ? written : this.#updatesIn(written);
    const update = { kind: 'Update', type: `Partial<${this.#options.types.context}>` };
    if (!Node.isObjectLiteralExpression(argument)) {
      const { text, uses } = this.value(argument, scope, update);
      const [, fields] = /^\{ (.*) \}$/s.exec(text) ?? [];
      body.add(`context = { ...context, ${fields ?? `...${text}`} };`, ['context', ...uses]);
      return;
    }
    const fields = this.#propertiesOf(argument).map((property): Copied => {
      if (Node.isSpreadAssignment(property)) {
        const { text, uses } = this.#constant(property.getExpression(), scope, update);
        return { text: `...${text}`, uses };
      }
      const key = property.getNameNode().getText();
      const type = `${this.#options.types.context}[${quoted(keyOf(property))}]`;
      const { text, uses } = this.value(codeOf(property), scope, {
        kind: pascal(property.getName()),
        type,
        isKept: true,
      });
      return {
        text: text === key && Node.isShorthandPropertyAssignment(property) ? key : `${key}: ${text}`,
        uses,
      };
    });
    const list = ['...context', ...fields.map(({ text }) => text)].join(', ');
    body.add(`context = { ${list} };`, ['context', ...fields.flatMap(({ uses }) => [...uses])]);
  }
}

/** True if the expression needs parentheses as an operand of `&&` or `||`. */
function needsParentheses(text: string): boolean {
  return text.includes('??') || ['?', '|', '&'].some((operator) => splitAt(text, operator).length > 1);
}

interface NamedRule {
  readonly name: string;
  readonly locals: readonly Local[];
  readonly hasParams: boolean;
  readonly changesContext: boolean;
}

/** Writes one function for each guard and action that setup() declares, under the declared name. */
class NamedRules {
  readonly #options: WriterOptions;
  readonly #writer: CodeWriter;
  readonly #reader: FunctionReader;
  /** The function of a rule is written at its first use. */
  readonly #named = new Map<string, NamedRule>();

  constructor(options: WriterOptions, writer: CodeWriter, reader: FunctionReader) {
    this.#options = options;
    this.#writer = writer;
    this.#reader = reader;
  }

  guard(used: UsedCode): NamedRule {
    return getOrInsert(this.#named, `guard ${used.name}`, () => this.#writeGuard(used));
  }

  action(used: UsedCode): NamedRule {
    return getOrInsert(this.#named, `action ${used.name}`, () =>
      this.#writer.withArguments(used, undefined, () => this.#writeAction(used)),
    );
  }

  #writeGuard({ name: preferred = '', node }: UsedCode): NamedRule {
    const name = this.#options.freeName(preferred);
    const { params, declaration } = this.#parameterOf(node);
    const scope = { owner: name, eventType: this.#options.types.event, params, declaration };
    const called = this.#writer.functionIn(node);
    const { text, uses, isBlock } =
      called === undefined
        ? { ...this.#writer.condition(node, scope), isBlock: false }
        : this.#reader.apply(called, argumentsIn(scope));
    const locals = LOCALS.filter((local) => uses.has(local));
    const parameters = list(this.#writer.parameters(locals, scope), ...declaration);
    const doc = commentOf(node);
    if (isBlock) this.#writer.addFunction(`${doc}function ${name}(${parameters}): boolean {`, text);
    else
      this.#writer.functions.push(doc + layOut(`const ${name} = (${parameters}) => ${text};`, 0).join('\n'));
    return { name, locals, hasParams: declaration.length > 0, changesContext: false };
  }

  #writeAction({ name: preferred = '', node }: UsedCode): NamedRule {
    const name = this.#options.freeName(preferred);
    const { params, declaration } = this.#parameterOf(node);
    const scope = { owner: name, eventType: this.#options.types.event, params, declaration };
    const [callback] =
      builtInOf(node) === 'enqueueActions' && Node.isCallExpression(node) ? node.getArguments() : [];
    const queue = callback && this.#writer.functionIn(callback);
    if (queue !== undefined) {
      const locals = this.#writer.enqueueFunction(queue, name, scope);
      return {
        name,
        locals: ['context', ...locals],
        hasParams: declaration.length > 0,
        changesContext: true,
      };
    }
    const own = this.#writer.functionIn(node);
    const work = own && this.#reader.apply(own, argumentsIn(scope));
    if (work?.isBlock) {
      const locals = LOCALS.filter((local) => work.uses.has(local));
      const parameters = list(this.#writer.parameters(locals, scope), ...declaration);
      this.#writer.addFunction(`${commentOf(node)}function ${name}(${parameters}): void {`, work.text);
      return { name, locals, hasParams: declaration.length > 0, changesContext: false };
    }
    const body = new Body();
    this.#writer.write(node, body, scope);
    const { changesContext } = body;
    const locals = localsIn(body);
    if (changesContext) body.returnContext();
    const parameters = list(this.#writer.parameters(locals, scope), ...declaration);
    const result = changesContext ? this.#options.types.context : 'void';
    const head = layOut(`function ${name}(${parameters}): ${result} {`, 0);
    this.#writer.functions.push(commentOf(node) + [...head, ...body.lines(1), '}'].join('\n'));
    return { name, locals, hasParams: declaration.length > 0, changesContext };
  }

  /** The second parameter of a rule, or of the first function in it that has one. */
  #parameterOf(node: Node): { readonly params?: string; readonly declaration: readonly string[] } {
    if (this.#writer.functionIn(node) === undefined && builtInOf(node) === undefined)
      return { params: 'params', declaration: ['params: unknown'] };
    const parameter = this.#functionsIn(node)
      .map((each) => each.getParameters()[1])
      .find((each) => each !== undefined);
    if (parameter === undefined) return { declaration: [] };
    const pattern = parameter.getNameNode();
    const params = Node.isIdentifier(pattern) ? pattern.getText() : 'params';
    const copied = (part: Node | undefined) => part && this.#options.copier.copy(part).text;
    const initial = copied(parameter.getInitializer());
    const type = copied(parameter.getTypeNode()) ?? (initial === undefined ? 'unknown' : undefined);
    return { params, declaration: [`${params}${type ? `: ${type}` : ''}${initial ? ` = ${initial}` : ''}`] };
  }

  /** The functions that XState calls for a rule: the rule itself, or those in a built-in action. */
  #functionsIn(node: Node): readonly FunctionNode[] {
    const own = this.#writer.functionIn(node);
    if (own !== undefined) return [own];
    if (Node.isCallExpression(node) && builtInOf(node) !== undefined)
      return node.getArguments().flatMap((each) => this.#functionsIn(each));
    const properties = Node.isObjectLiteralExpression(node) ? node.getProperties() : [];
    return properties.flatMap((each) => this.#functionsIn(codeOf(each)));
  }
}

function commentOf(node: Node): string {
  return docComment(docOf(Node.isMethodDeclaration(node) ? node : (node.getParent() ?? node)).text);
}

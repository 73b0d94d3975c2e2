/** Writes one function for each guard and action that setup() declares, under the declared name. */

import { docOf, Node } from '../../generate/spec-source.ts';
import { Body, LOCALS, type Local, list, localsIn } from './body.ts';
import { type Arguments, codeOf, type FunctionNode, type FunctionReader } from './chart-functions.ts';
import { docComment, layOut } from './layout.ts';
import { builtInOf, type UsedCode } from './read-code.ts';
import type { CodeWriter, Scope, WriterOptions } from './write-code.ts';

interface NamedRule {
  readonly name: string;
  readonly locals: readonly Local[];
  readonly hasParams: boolean;
  readonly changesContext: boolean;
}

export class NamedRules {
  readonly #options: WriterOptions;
  readonly #writer: CodeWriter;
  readonly #reader: FunctionReader;
  readonly #named = new Map<string, NamedRule>();

  constructor(options: WriterOptions, writer: CodeWriter, reader: FunctionReader) {
    this.#options = options;
    this.#writer = writer;
    this.#reader = reader;
  }

  guard(used: UsedCode): NamedRule {
    return this.#once('guard', used, (rule) => this.#writeGuard(rule));
  }

  action(used: UsedCode): NamedRule {
    return this.#once('action', used, (rule) =>
      this.#writer.withArguments(rule, undefined, () => this.#writeAction(rule)),
    );
  }

  /** Writes the function of a named rule at its first use. */
  #once(kind: string, used: UsedCode, write: (used: UsedCode) => NamedRule): NamedRule {
    const key = `${kind} ${used.name}`;
    const known = this.#named.get(key) ?? write(used);
    this.#named.set(key, known);
    return known;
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

/** The arguments that a function receives in this scope. */
export function argumentsIn({ context = 'context', params, isInline }: Scope): Arguments {
  const actors = { self: 'effects.self', system: 'effects.system' };
  return { fields: { context, event: 'event', ...actors }, params, isInline };
}

function commentOf(node: Node): string {
  return docComment(docOf(Node.isMethodDeclaration(node) ? node : (node.getParent() ?? node)).text);
}

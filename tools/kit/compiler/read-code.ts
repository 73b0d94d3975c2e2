/** Reads the guards and actions of an ordinary chart from its code, and refuses what cannot be compiled. */

import type { AnyStateMachine } from 'xstate';
import { type ChartSyntax, literalIn } from '../../generate/chart-syntax.ts';
import { fixForUndeclared, undeclaredName } from '../../generate/diagnostics/suggestions.ts';
import { calleeOf, definitionOf } from '../../generate/machine-calls.ts';
import { type Dialect, isUnsupported, type Unsupported } from '../../generate/read-rules.ts';
import { type CallExpression, Node } from '../../generate/spec-source.ts';
import { ruleCharts } from '../../generate/subset.ts';
import type { Guard } from '../../lib/chart/guard.ts';
import { isFunction, isPlainObject, propertyIn, resultOf } from './chart-functions.ts';
import { createsObject, runsCode } from './constants.ts';
import { onOneLine } from './copy-code.ts';

/** One use of a guard or an action in the chart. */
export interface UsedCode {
  /** The name in setup(); undefined for code in the chart itself. */
  readonly name: string | undefined;
  /** The inline code, or the definition of a named rule. */
  readonly node: Node;
  /** The code of `params`, if there are any. */
  readonly params: Node | undefined;
  /** The function that creates the action, such as `carry` in `carry('goat')`. */
  readonly factory?: Node;
  /** The arguments of the factory, by parameter name. */
  readonly args?: ReadonlyMap<string, Node>;
}

export class ChartCode implements Dialect {
  readonly ignoring = "{ description: 'why' }";
  readonly needsReasons = false;
  /** The code of each guard, and in `rules` of each action, keyed by its name in the chart model. */
  readonly guards = new Map<string, UsedCode>();
  readonly rules = new Map<string, UsedCode>();
  readonly refuseStateKey = refuseStateKey;
  readonly refuseTransitionKey = refuseTransitionKey;
  readonly #syntax: ChartSyntax;

  readonly #machine: AnyStateMachine;

  constructor(syntax: ChartSyntax, machine: AnyStateMachine) {
    this.#syntax = syntax;
    this.#machine = machine;
  }

  repeatsEvent(): boolean {
    return false;
  }

  /** `raw` is the guard in the machine, if it has one. If the code shows another guard, it was misread. */
  guard(raw: unknown, written: Node | undefined): Guard | Unsupported {
    if (written === undefined) return unreadable('This guard');
    const node = this.#syntax.resolve(written);
    if (raw !== undefined && !isCodeOf(raw, node)) return unreadable('This guard');
    const called = calleeOf(node);
    if (Node.isCallExpression(node) && ['and', 'or', 'not'].includes(called))
      return this.#combined(called, node, raw);
    if (called === 'stateIn') return this.#atom(node.getText(), { name: undefined, node, params: undefined });
    if (!isName(node)) return this.#atom(titleOf(node), { name: undefined, node, params: undefined });
    const used = this.#named(node, 'guards');
    if (isUnsupported(used)) return used;
    const definition = this.#syntax.resolve(used.node);
    // A named guard may be an alias or a combination of other guards.
    return isName(definition) || ['and', 'or', 'not', 'stateIn'].includes(calleeOf(definition))
      ? this.guard(this.#machine.implementations.guards[used.name ?? ''], definition)
      : this.#atom(callText(used), used);
  }

  #combined(called: string, node: CallExpression, raw: unknown): Guard | Unsupported {
    const [argument] = node.getArguments();
    const parts = argument === undefined ? [] : this.#elementsOf(argument);
    const { name, guards } = (raw ?? {}) as { readonly name?: string; readonly guards?: readonly unknown[] };
    if (guards !== undefined && (name !== called || guards.length !== parts.length))
      return unreadable('This guard');
    const read = parts.map((part, position) => this.guard(guards?.[position], part));
    return read.find(isUnsupported) ?? { kind: called as 'and' | 'or' | 'not', parts: read as Guard[] };
  }

  #atom(name: string, used: UsedCode): Guard {
    return { kind: 'atom', name: register(this.guards, name, used) };
  }

  /** Resolves constants and casts. */
  resolve(node: Node): Node {
    return this.#syntax.resolve(node);
  }

  /** The code of a delay that setup() declares. */
  delay(name: string): Node | undefined {
    const path = ['delays', name];
    return this.#syntax.isUnreadableInSetup(path) ? undefined : this.#syntax.findInSetup(path)?.value;
  }

  /** The machine shows which actions there really are. If the code shows others, it was misread. */
  actions(raw: unknown, written: Node | undefined): readonly (string | Unsupported)[] {
    const actions = [raw ?? []].flat();
    if (actions.length === 0) return [];
    const nodes = written === undefined ? [] : this.#elementsOf(written);
    const isRead = nodes.length === actions.length && nodes.every((node, at) => isCodeOf(actions[at], node));
    return isRead ? nodes.map((each) => this.#action(each)) : [unreadable('These actions')];
  }

  actionsIn(written: Node): readonly (string | Unsupported)[] {
    return this.#elementsOf(written).map((each) => this.#action(each));
  }

  #elementsOf(written: Node): readonly Node[] {
    const elements = this.#syntax.elementsOf(written);
    return elements.map((each) => this.resolve(Node.isSpreadElement(each) ? each.getExpression() : each));
  }

  #action(node: Node): string | Unsupported {
    const used = this.#usedAction(node);
    if (isUnsupported(used)) return used;
    const written = this.#syntax.resolve(used.node);
    const definition = createdBy(written) ?? { node: written };
    const refused = this.insteadOf(definition.node);
    const made = this.#machine.implementations.actions[used.name ?? ''];
    // A factory may also return a plain function instead of a built-in action.
    const isFunctionMade = typeof made === 'function' && !('resolve' in made);
    if (refused !== undefined && !isFunctionMade) return refused;
    const name = used.name === undefined ? onOneLine(node.getText()) : callText(used);
    return register(this.rules, name, { ...used, ...definition });
  }

  #usedAction(node: Node): UsedCode | Unsupported {
    return isName(node) ? this.#named(node, 'actions') : { name: undefined, node, params: undefined };
  }

  /**
   * Returns the problem and the fix if an action is unsupported, and undefined otherwise. `method` is the
   * method of `enqueue` that creates the action.
   */
  insteadOf(node: Node, method?: string): Unsupported | undefined {
    const called = method ?? calleeOf(node);
    if (called === '' || builtIn.includes(method ?? builtInOf(node) ?? '')) return undefined;
    const problem = `The result of ${called}() cannot be read from the code.`;
    return { problem, fix: 'Write the action itself here.', grouping: { topic: 'made actions' } };
  }

  /** Resolves a reference to a rule in setup(), written as `'name'` or `{ type: 'name', params }`. */
  #named(node: Node, kind: 'guards' | 'actions'): UsedCode | Unsupported {
    const what = kind === 'guards' ? 'guard' : 'action';
    const name = nameIn(node);
    if (name === undefined) {
      const problem = `\`${onOneLine(node.getText())}\` is neither a function nor the name of ${what === 'guard' ? 'a guard' : 'an action'}.`;
      return { problem, fix: `Write \`({ context, event }) => …\`, or declare it in setup({ ${kind} }).` };
    }
    const params = propertyIn(node, 'params');
    if (params === undefined && Node.isObjectLiteralExpression(node) && !isPlainObject(node))
      return unreadable(`The params of '${name}'`);
    if (this.#syntax.isUnreadableInSetup([kind, name])) return unreadable(`The ${what} '${name}'`);
    const declared = this.#syntax.findInSetup([kind, name]);
    if (declared !== undefined) return { name, node: declared.value, params };
    const known = this.#syntax.keysInSetup(kind);
    const fix = fixForUndeclared(name, known, `Declare it in setup({ ${kind} })`);
    return { problem: `The ${what} '${name}' is not declared.`, fix, grouping: undeclaredName(name) };
  }
}

/** The error for a part of the machine that is computed when the file is loaded. */
export const unreadable = (what: string): Unsupported => ({
  problem: `${what} cannot be read from the code: the compiler follows constants, but runs no code.`,
  fix: 'Write this part of the chart as a literal, or as a top-level constant in spec/.',
});

/** Stores code under its title, and returns the key. Other code with the same title gets a number. */
function register(all: Map<string, UsedCode>, title: string, used: UsedCode): string {
  let key = title;
  for (let number = 2; identityOf(all.get(key) ?? used) !== identityOf(used); number += 1)
    key = `${title} (${number})`;
  all.set(key, used);
  return key;
}

/**
 * The same text has the same meaning only in the same file and the same function. If it computes a value,
 * such as `Math.random()`, or assigns an object, each occurrence has its own.
 */
function identityOf({ node, params, args = new Map() }: UsedCode): string {
  const parts = [node, params ?? [], ...args.values()].flat();
  const children = isFunction(node) ? [] : node.forEachChildAsArray();
  const fields =
    calleeOf(node) === 'assign'
      ? children.filter(isPlainObject).flatMap((each) => each.forEachChildAsArray())
      : [];
  const computes = [...children, ...parts.slice(1)].some(runsCode) || fields.some(createsObject);
  return JSON.stringify(
    parts.map((part: Node) => [
      part.getSourceFile().getFilePath(),
      (computes ? part : part.getFirstAncestor(isFunction))?.getPos(),
      part.getText(),
    ]),
  );
}

/** False if `node` cannot be the code of this action or guard of the machine. */
function isCodeOf(action: unknown, node: Node): boolean {
  if (typeof action === 'function') return !isName(node);
  const name = (action as { readonly type?: unknown } | undefined)?.type ?? action;
  return isName(node) && [undefined, String(name)].includes(nameIn(node));
}

/** The name in `'name'` or `{ type: 'name' }`. */
function nameIn(node: Node): string | undefined {
  const type = Node.isObjectLiteralExpression(node) ? propertyIn(node, 'type') : node;
  return type && literalIn(type);
}

/** The action that a factory in the project returns: the `assign(…)` inside `carry('goat')`. */
function createdBy(node: Node): Pick<Required<UsedCode>, 'node' | 'factory' | 'args'> | undefined {
  if (!Node.isCallExpression(node) || builtInOf(node) !== undefined) return undefined;
  const factory = definitionOf(node.getExpression());
  if (factory === undefined || !isFunction(factory)) return undefined;
  const made = resultOf(factory);
  if (builtInOf(made) === undefined || factory.getParameters().some((each) => each.isRestParameter()))
    return undefined;
  const parameters = factory.getParameters().map((each) => each.getNameNode());
  const args = parameters.flatMap((name, position) => {
    const argument = node.getArguments()[position];
    return Node.isIdentifier(name) && argument !== undefined ? [[name.getText(), argument] as const] : [];
  });
  return args.length === parameters.length ? { node: made, factory, args: new Map(args) } : undefined;
}

/** True for the name of a rule, and for an object with this name and its parameters. */
const isName = (node: Node) => Node.isObjectLiteralExpression(node) || literalIn(node) !== undefined;

const builtIn = [
  'assign',
  'cancel',
  'emit',
  'enqueueActions',
  'forwardTo',
  'log',
  'raise',
  'sendParent',
  'sendTo',
  'spawnChild',
  'stop',
  'stopChild',
];

/** The name of XState's action creator that `node` calls. A function of the project may have such a name. */
export function builtInOf(node: Node): string | undefined {
  if (!Node.isCallExpression(node) || !builtIn.includes(calleeOf(node))) return undefined;
  const definition = definitionOf(node.getExpression());
  return definition !== undefined && isFunction(definition) ? undefined : calleeOf(node);
}

/** How error messages refer to a use of a named rule: 'isHolder(event.from)'. */
function callText({ name, params }: UsedCode): string {
  return params === undefined ? `${name}` : `${name}(${titleOf(params)})`;
}

/** An arrow function is identified by its body. */
function titleOf(node: Node): string {
  const body = Node.isArrowFunction(node) ? node.getBody() : node;
  return onOneLine((Node.isParenthesizedExpression(body) ? body.getExpression() : body).getText());
}

/** The keys of states and transitions that ordinary charts may use, and what to write instead of others. */
const stateKeys = new Set(['after', 'history', 'on', 'onDone', 'output', 'tags', 'target', 'invoke']);

function refuseStateKey(key: string, value: unknown, isRoot: boolean): Unsupported | undefined {
  if (key === 'type' && (value === 'history' || value === 'parallel')) return undefined;
  if (key === 'target' && Array.isArray(value) && value.length > 1)
    return { problem: 'A history state with several targets is not supported.', fix: 'Write one target.' };
  return stateKeys.has(key) ? undefined : ruleCharts.refuseStateKey(key, value, isRoot);
}

function refuseTransitionKey(key: string, value: unknown): Unsupported | undefined {
  return key === 'target' ? undefined : ruleCharts.refuseTransitionKey(key, value);
}

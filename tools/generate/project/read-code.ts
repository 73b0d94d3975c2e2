/** Reads the guards and actions of an ordinary chart from its code, and refuses what cannot be compiled. */

import type { AnyStateMachine } from 'xstate';
import type { Guard } from '../../chart/guard.ts';
import { type ChartSyntax, literalIn } from '../chart-syntax.ts';
import { fixForUndeclared, undeclaredName } from '../diagnostics/suggestions.ts';
import { type Dialect, isUnsupported, type Unsupported } from '../read-rules.ts';
import { type CallExpression, Node } from '../source.ts';
import { isFunction, resultOf } from './chart-functions.ts';
import { onOneLine } from './copy-code.ts';
import { refuseStateKey, refuseTransitionKey } from './supported.ts';

/** One use of a guard or an action in the chart. */
export interface UsedCode {
  /** The name in setup(); undefined for code in the chart itself. */
  readonly name: string | undefined;
  /** The inline code, or the definition of a named rule. */
  readonly node: Node;
  /** The code of `params`, if there are any. */
  readonly params: Node | undefined;
  /** The arguments of the factory that creates the action, such as `carry('goat')`, by parameter name. */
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

  guard(_raw: unknown, written: Node | undefined): Guard | Unsupported {
    if (written === undefined)
      return { problem: 'This guard cannot be read.', fix: 'Write it in the chart.' };
    const node = this.#syntax.resolve(written);
    const called = calleeOf(node);
    if (Node.isCallExpression(node) && ['and', 'or', 'not'].includes(called))
      return this.#combined(called, node);
    if (called === 'stateIn') return this.#atom(node.getText(), { name: undefined, node, params: undefined });
    if (!isName(node)) return this.#atom(titleOf(node), { name: undefined, node, params: undefined });
    const used = this.#named(node, 'guards');
    if (isUnsupported(used)) return used;
    const definition = this.#syntax.resolve(used.node);
    // A named guard may be an alias or a combination of other guards.
    return isName(definition) || ['and', 'or', 'not', 'stateIn'].includes(calleeOf(definition))
      ? this.guard(undefined, definition)
      : this.#atom(callText(used), used);
  }

  #combined(called: string, node: CallExpression): Guard | Unsupported {
    const [argument] = node.getArguments();
    const list = argument && this.#syntax.resolve(argument);
    const parts = Node.isArrayLiteralExpression(list) ? list.getElements() : list === undefined ? [] : [list];
    const read = parts.map((part) => this.guard(undefined, part));
    return read.find(isUnsupported) ?? { kind: called as 'and' | 'or' | 'not', parts: read as Guard[] };
  }

  #atom(name: string, used: UsedCode): Guard {
    this.guards.set(name, used);
    return { kind: 'atom', name };
  }

  /** The code of a delay that setup() declares. */
  delay(name: string): Node | undefined {
    return this.#syntax.findInSetup(['delays', name])?.value;
  }

  actions(raw: unknown, written: Node | undefined): readonly (string | Unsupported)[] {
    if (raw === undefined || written === undefined) return [];
    return this.#elementsOf(written).map((each) => this.#action(each));
  }

  /** The elements of a list, with spreads and constants resolved. */
  #elementsOf(written: Node): readonly Node[] {
    const node = this.#syntax.resolve(written);
    if (Node.isSpreadElement(node)) return this.#elementsOf(node.getExpression());
    return Node.isArrayLiteralExpression(node)
      ? node.getElements().flatMap((each) => this.#elementsOf(each))
      : [node];
  }

  #action(node: Node): string | Unsupported {
    const used = this.#usedAction(node);
    if (isUnsupported(used)) return used;
    const written = this.#syntax.resolve(used.node);
    const { node: definition, args } = createdBy(written) ?? { node: written, args: new Map() };
    const refused = this.insteadOf(definition);
    const made = this.#machine.implementations.actions[used.name ?? ''];
    // A factory may also return a plain function instead of a built-in action.
    const isFunctionMade = typeof made === 'function' && !('resolve' in made);
    if (refused !== undefined && !isFunctionMade) return refused;
    const name = used.name === undefined ? onOneLine(node.getText()) : callText(used);
    this.rules.set(name, { ...used, node: definition, args });
    return name;
  }

  #usedAction(node: Node): UsedCode | Unsupported {
    return isName(node) ? this.#named(node, 'actions') : { name: undefined, node, params: undefined };
  }

  /**
   * Returns the problem and the fix if an action is unsupported, and undefined otherwise. `called` is the
   * name of the function that creates the action.
   */
  insteadOf(node: Node, called = calleeOf(node)): Unsupported | undefined {
    if (called === '' || isBuiltIn(called)) return undefined;
    const problem = `The result of ${called}() cannot be read from the code.`;
    return { problem, fix: 'Write the action itself here.', grouping: { topic: 'made actions' } };
  }

  /** Resolves a reference to a rule in setup(), written as `'name'` or `{ type: 'name', params }`. */
  #named(node: Node, kind: 'guards' | 'actions'): UsedCode | Unsupported {
    const isObject = Node.isObjectLiteralExpression(node);
    const type = isObject ? this.#valueAt(node, 'type') : node;
    const what = kind === 'guards' ? 'guard' : 'action';
    const name = type && literalIn(type);
    if (name === undefined) {
      const problem = `\`${onOneLine(node.getText())}\` is neither a function nor the name of ${what === 'guard' ? 'a guard' : 'an action'}.`;
      return { problem, fix: `Write \`({ context, event }) => …\`, or declare it in setup({ ${kind} }).` };
    }
    const declared = this.#syntax.findInSetup([kind, name]);
    if (declared !== undefined)
      return { name, node: declared.value, params: isObject ? this.#valueAt(node, 'params') : undefined };
    const known = this.#syntax.keysInSetup(kind);
    const fix = fixForUndeclared(name, known, `Declare it in setup({ ${kind} })`);
    return { problem: `The ${what} '${name}' is not declared.`, fix, grouping: undeclaredName(name) };
  }

  #valueAt(node: Node, key: string): Node | undefined {
    const property = Node.isObjectLiteralExpression(node) ? node.getProperty(key) : undefined;
    if (Node.isMethodDeclaration(property)) return property;
    if (Node.isShorthandPropertyAssignment(property)) return this.#syntax.resolve(property.getNameNode());
    return Node.isPropertyAssignment(property) ? property.getInitializer() : undefined;
  }
}

/** The definition that a name refers to, following imports. */
function definitionOf(node: Node): Node | undefined {
  const symbol = node.getSymbol();
  const [declared] = (symbol?.getAliasedSymbol() ?? symbol)?.getDeclarations() ?? [];
  const value = Node.isVariableDeclaration(declared) ? declared.getInitializer() : declared;
  return Node.isIdentifier(value) ? definitionOf(value) : value;
}

/** The action that a factory in the project returns: the `assign(…)` inside `carry('goat')`. */
function createdBy(node: Node): Pick<Required<UsedCode>, 'node' | 'args'> | undefined {
  if (!Node.isCallExpression(node) || isBuiltIn(calleeOf(node))) return undefined;
  const factory = definitionOf(node.getExpression());
  if (factory === undefined || !isFunction(factory)) return undefined;
  const made = resultOf(factory);
  if (!isBuiltIn(calleeOf(made))) return undefined;
  const parameters = factory.getParameters().map((each) => each.getNameNode());
  const args = parameters.flatMap((name, position) => {
    const argument = node.getArguments()[position];
    return Node.isIdentifier(name) && argument !== undefined ? [[name.getText(), argument] as const] : [];
  });
  return args.length === parameters.length ? { node: made, args: new Map(args) } : undefined;
}

/** True for the name of a rule, and for an object with this name and its parameters. */
const isName = (node: Node) => Node.isObjectLiteralExpression(node) || literalIn(node) !== undefined;

/**
 * The name of the called function: 'assign' for `assign(…)` and `xstate.assign(…)`. Empty if it is no call.
 */
export function calleeOf(node: Node): string {
  return Node.isCallExpression(node) ? (node.getExpression().getText().split('.').at(-1) ?? '') : '';
}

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

/** True for XState's action creators. */
export const isBuiltIn = (called: string) => builtIn.includes(called);

/** How error messages refer to a use of a named rule: 'isHolder(event.from)'. */
function callText({ name, params }: UsedCode): string {
  return params === undefined ? `${name}` : `${name}(${titleOf(params)})`;
}

/** An arrow function is identified by its body. */
function titleOf(node: Node): string {
  const body = Node.isArrowFunction(node) ? node.getBody() : node;
  return onOneLine((Node.isParenthesizedExpression(body) ? body.getExpression() : body).getText());
}

/**
 * Predicts where a custom action, which is not run, would throw. It follows the action's text and its helpers
 * through each branch that the arguments decide, and only reads fields of those.
 */

import { ts } from 'ts-morph';
import type { EventObject } from 'xstate';
import { matches } from './machine-nodes.ts';
import { originOf } from './sandbox.ts';
import {
  calleeOf,
  childrenOf,
  descendantsOf,
  type FunctionNode,
  functionAround,
  isAssignment,
  isFunction,
  isWrapper,
  type Syntax,
} from './source/follow-names.ts';
import type { SystemCode } from './source/system-code.ts';
import type { LogicKind } from './stub-logic.ts';

export interface SkippedAction {
  readonly code: unknown;
  readonly context: unknown;
  readonly event: EventObject;
  readonly params: unknown;
}

export interface SkippedLogic {
  readonly kind: LogicKind;
  readonly code: unknown;
}

interface Value {
  readonly value: unknown;
  /** The object from which it was read, and under which name. */
  readonly owner?: unknown;
  readonly name?: string;
  /** Set for an object of which only these fields are known. */
  readonly fields?: ReadonlyMap<string | undefined, Known>;
}

type Known = Value | undefined;

/** Finds the functions of the project that a call may run. A running action has only its text to tell. */
type Helpers = (call: ts.CallExpression) => readonly FunctionNode[];

export function helpersIn(syntax: Syntax, { effect }: SystemCode): Helpers {
  // A bundler writes `(0, module.greet)(…)` or `greet2(…)`, and replaces the name of an import.
  const stemOf = (text = '') => /([\w$]*?)\d*\)?$/.exec(text)?.[1];
  const byName = new Map<string | undefined, Set<FunctionNode>>();
  for (const call of [...effect].filter(ts.isCallExpression)) {
    const called = syntax.functionOf(call.expression);
    if (called === undefined) continue;
    for (const name of [calleeOf(call), ts.getNameOfDeclaration(called)?.getText() ?? 'default'].map(stemOf))
      byName.set(name, (byName.get(name) ?? new Set()).add(called));
  }
  return (call) => [...(byName.get(stemOf(call.expression.getText())) ?? [])];
}

/** The text of a function, and of the helpers that it may call. */
export function textWithHelpers(code: unknown, helpers: Helpers): string {
  const functions = new Set([parse(String(code))]);
  for (const one of functions)
    for (const call of one ? descendantsOf(one).filter(ts.isCallExpression) : [])
      for (const helper of helpers(call)) functions.add(helper);
  return [code, ...[...functions].map((one) => one?.getText())].join();
}

/**
 * Texts such as "`context.user.name` on 'Logout'". Each has the name of the field if that is `undefined`,
 * perhaps only because the system gives no input, or the kit has guessed a shape.
 */
type Failures = Map<string, string | undefined>;

export function predictedFailures(action: SkippedAction, helpers: Helpers): Failures {
  const failures: Failures = new Map();
  const fields = new Map<string, Known>(Object.entries(action).map(([name, value]) => [name, { value }]));
  const code = parse(String(action.code));
  if (code)
    new Frame({ action, helpers, failures }, [code]).run([{ value: {}, fields }, fields.get('params')]);
  return failures;
}

interface Prediction {
  readonly action: SkippedAction;
  readonly helpers: Helpers;
  readonly failures: Failures;
}

/** One call of a function. */
class Frame {
  readonly #prediction: Prediction;
  /** The function, followed by its callers. */
  readonly #stack: readonly [FunctionNode, ...FunctionNode[]];
  readonly #variables: Map<string, Known>;
  #isOver = false;
  #result: Known;

  constructor(prediction: Prediction, stack: [FunctionNode, ...FunctionNode[]], outer?: Map<string, Known>) {
    this.#prediction = prediction;
    this.#stack = stack;
    this.#variables = new Map(outer);
  }

  run(given: readonly Known[]): Known {
    const [code, ...callers] = this.#stack;
    // An asynchronous function rejects instead, which does not stop the actor.
    if (callers.includes(code) || ts.getCombinedModifierFlags(code) & ts.ModifierFlags.Async)
      return undefined;
    for (const [index, { name, initializer, dotDotDotToken }] of code.parameters.entries())
      this.#bind(name, initializer || dotDotDotToken ? undefined : given[index]);
    return this.#evaluate(code.body) ?? this.#result;
  }

  #evaluate(node: ts.Node | undefined): Known {
    if (node === undefined || this.#isOver) return undefined;
    if (isWrapper(node)) return this.#evaluate(node.expression);
    if (ts.isIdentifier(node)) return this.#variables.get(node.text);
    if (ts.isStringLiteralLike(node)) return { value: node.text };
    if (ts.isNumericLiteral(node)) return { value: Number(node.text) };
    if (ts.isOptionalChain(node)) return void this.#evaluate(node.expression);
    if (ts.isPropertyAccessExpression(node))
      return this.#read(this.#evaluate(node.expression), node.name.text, node);
    if (ts.isElementAccessExpression(node) && ts.isLiteralExpression(node.argumentExpression))
      return this.#read(this.#evaluate(node.expression), node.argumentExpression.text, node);
    if (ts.isObjectLiteralExpression(node)) return this.#objectOf(node);
    if (ts.isCallExpression(node)) return this.#call(node);
    if (ts.isBinaryExpression(node)) return this.#operate(node);
    if (ts.isConditionalExpression(node)) return this.#branch(node.condition, node.whenTrue, node.whenFalse);
    if (!ts.isPrefixUnaryExpression(node) || node.operator !== ts.SyntaxKind.ExclamationToken)
      return void this.#execute(node);
    const known = this.#evaluate(node.operand);
    return known && { value: !known.value };
  }

  #execute(node: ts.Node): void {
    if (ts.isIfStatement(node)) this.#branch(node.expression, node.thenStatement, node.elseStatement);
    else if (ts.isVariableDeclaration(node)) this.#bind(node.name, this.#evaluate(node.initializer));
    else if (ts.isReturnStatement(node)) this.#result = this.#evaluate(node.expression);
    else if (ts.isForOfStatement(node)) this.#loop(node);
    else for (const part of partsAlwaysRunIn(node)) this.#evaluate(part);
    if (!ts.isIfStatement(node) && !ts.isBlock(node)) this.#skip(node);
  }

  #loop({ expression, initializer, statement }: ts.ForOfStatement): void {
    const items = this.#evaluate(expression)?.value;
    const variable = childrenOf(initializer).find(ts.isVariableDeclaration);
    if (!Array.isArray(items) || !variable || descendantsOf(statement).some(ts.isBreakOrContinueStatement))
      return;
    for (const value of items) {
      this.#bind(variable.name, { value });
      this.#evaluate(statement);
    }
  }

  /** What follows a possible return, or an assignment to a variable, may see other values. */
  #skip(node: ts.Node): undefined {
    this.#isOver ||= descendantsOf(node).some((one) =>
      ts.isReturnStatement(one)
        ? functionAround(one) === this.#stack[0]
        : isAssignment(one) && ts.isIdentifier(one.left),
    );
  }

  #branch(test: ts.Node, yes: ts.Node, no: ts.Node | undefined): Known {
    const known = this.#evaluate(test);
    if (known === undefined) return this.#skip(test.parent);
    const taken = known.value ? yes : no;
    return taken === test ? known : this.#evaluate(taken);
  }

  #operate(node: ts.BinaryExpression): Known {
    const [{ left, right }, operator] = [node, node.operatorToken.getText()];
    if (operator === '&&') return this.#branch(left, right, left);
    if (operator === '||') return this.#branch(left, left, right);
    const one = this.#evaluate(left);
    const other = /^(&&|\|\||\?\?)/.test(operator) ? undefined : this.#evaluate(right);
    if (!one || !other || !/^[=!]==$/.test(operator)) return this.#skip(node);
    return { value: (one.value === other.value) === (operator === '===') };
  }

  #call(node: ts.CallExpression): Known {
    const {
      action: { event },
      helpers,
    } = this.#prediction;
    const receiver = this.#evaluate(node.expression)?.owner;
    const values = node.arguments.map((argument) => this.#evaluate(argument));
    if (Array.isArray(receiver)) return this.#iterate(node, receiver);
    if (/assertEvent\)?$/.test(node.expression.getText()))
      return values[0]?.value === event && !admits(node, event.type) ? this.#fail(node) : undefined;
    // Without a known argument, a helper can read nothing of the step.
    const called = values.some(Boolean) ? helpers(node) : [];
    const results = called.map((code) => new Frame(this.#prediction, [code, ...this.#stack]).run(values));
    return results.length === 1 ? results[0] : undefined;
  }

  #iterate(node: ts.CallExpression, items: readonly unknown[]): Known {
    const [name, [callback, initial]] = [calleeOf(node), node.arguments];
    if (name === 'reduce' && !initial && items.length === 0) return this.#fail(node);
    if (!callback || !isFunction(callback) || !/^(forEach|map|flatMap|filter|find)$/.test(name))
      return undefined;
    for (const value of items) {
      const result = new Frame(this.#prediction, [callback, ...this.#stack], this.#variables).run([
        { value },
      ]);
      if (name === 'find' && (!result || result.value)) return result && { value };
    }
    return name === 'find' ? { value: undefined, owner: items } : undefined;
  }

  #objectOf({ properties }: ts.ObjectLiteralExpression): Known {
    const fields = new Map(
      properties.map((one) => [one.name?.getText(), this.#evaluate(childrenOf(one).at(-1))]),
    );
    // A spread may replace any field.
    return fields.has(undefined) ? undefined : { value: {}, fields };
  }

  #bind(name: ts.BindingName, known: Known): void {
    if (ts.isIdentifier(name)) this.#variables.set(name.text, known);
    if (!ts.isObjectBindingPattern(name)) return;
    for (const { name: target, propertyName = target, initializer, dotDotDotToken } of name.elements) {
      const field = this.#read(known, propertyName.getText(), name);
      this.#bind(target, initializer || dotDotDotToken ? undefined : field);
    }
  }

  #read(known: Known, name: string, node: ts.Node): Known {
    if (known === undefined || known.fields) return known?.fields?.get(name);
    const { value, owner } = known;
    if (value === null || (value === undefined && Array.isArray(owner))) return this.#fail(node);
    if (value === undefined && owner !== undefined) return this.#fail(node, known.name);
    const isData = typeof value === 'object' && originOf(value) === undefined;
    return isData ? { value: Reflect.get(value, name), owner: value, name } : undefined;
  }

  #fail(node: ts.Node, field?: string): undefined {
    const { action, failures } = this.#prediction;
    const source = node.getText().replace(/^\(0, ?[\w$.]*?(\w+)\)/, '$1');
    failures.set(`\`${source}\` on '${action.event.type}'`, field);
  }
}

/** False if the call of `assertEvent` lists its types, and this is none of them. */
function admits({ arguments: [, listed] }: ts.CallExpression, type: string): boolean {
  const types = listed && ts.isArrayLiteralExpression(listed) ? listed.elements : [listed];
  return types.some((key) => key === undefined || !ts.isStringLiteralLike(key) || matches(key.text, type));
}

const parsed = new Map<string, FunctionNode | undefined>();

function parse(text: string): FunctionNode | undefined {
  if (parsed.has(text)) return parsed.get(text);
  // A method is no expression.
  const source = /^(async\s+)?(?!(function|async)\b)[\w$]+\(/.test(text) ? `({${text}})` : `(${text})`;
  const file = ts.createSourceFile('', source, ts.ScriptTarget.Latest, true);
  return parsed.set(text, descendantsOf(file).find(isFunction)).get(text);
}

function partsAlwaysRunIn(node: ts.Node): readonly ts.Node[] {
  if (ts.isSwitchStatement(node)) return [node.expression];
  const isSkipped = isFunction(node) || ts.isTryStatement(node) || ts.isIterationStatement(node, false);
  return isSkipped ? [] : childrenOf(node);
}

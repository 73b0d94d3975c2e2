/**
 * The proof by induction, as SMT-LIB: the invariants hold at the start, every action preserves them, and they
 * imply the guarantees.
 */

import type { Node } from 'oxc-parser';
import {
  applied,
  bind,
  bindAll,
  binders,
  type Closure,
  type Context,
  closure,
  evaluate,
  formula,
  lookUp,
  orderedSorts,
  type Scope,
  type Signature,
  type State,
  translate,
  translateAll,
  type Value,
  value,
} from './formulas.ts';
import { callOf, constant, identifier, only, refuse, sentence, statementsOf } from './proof-syntax.ts';
import type { Theory } from './theory.ts';

export interface Obligation {
  readonly claim: string;
  /** In addition to those of the step. */
  readonly hypotheses: readonly string[];
  readonly goal: string;
}

export const assertions = (formulas: readonly string[]) =>
  formulas.map((one) => `(assert ${one})\n`).join('');

/** Unsatisfiable after the script of its step, if the claim is true. */
export function negation({ claim, hypotheses, goal }: Obligation): string {
  return `${assertions(hypotheses)}; To prove: ${claim}\n(assert (not ${goal}))\n`;
}

export function stepsOf(theory: Theory): Step[] {
  return [
    new Step(theory, 'start', 'start'),
    ...[...theory.table('actions').keys()].map((name) => new Step(theory, 'action', name)),
    ...[...theory.table('guarantees').keys()].map((name) => new Step(theory, 'guarantee', name)),
  ];
}

function totalOrder(sort: string): string {
  const atMost = `${sort}.atMost`;
  return `(declare-fun ${atMost} (${sort} ${sort}) Bool)
(assert (forall ((a ${sort}) (b ${sort})) (or (${atMost} a b) (${atMost} b a))))
(assert (forall ((a ${sort}) (b ${sort})) (=> (and (${atMost} a b) (${atMost} b a)) (= a b))))
(assert (forall ((a ${sort}) (b ${sort}) (c ${sort}))
  (=> (and (${atMost} a b) (${atMost} b c)) (${atMost} a c))))`;
}

export class Step {
  readonly theory: Theory;
  readonly kind: 'start' | 'action' | 'guarantee';
  readonly name: string;
  readonly parameters: Value[] = [];
  readonly conditions: string[] = [];
  readonly obligations: Obligation[] = [];
  /** All cases of the axioms and invariants with parameters. The proof gets only the recalled ones. */
  readonly withheld: string[] = [];
  readonly before: State;
  readonly after: Map<Signature, string>;
  /** A set, because several formulas may declare the same constant. */
  readonly #lines = new Set<string>();
  readonly #lemmas: string[] = [];
  #recalled: string[] = [];
  /** The file whose statements are running, and the state that they see. */
  #file = 'model';
  #state: State;

  constructor(theory: Theory, kind: Step['kind'], name: string) {
    this.theory = theory;
    this.kind = kind;
    this.name = name;
    this.before = new Map(theory.signatures.filter((one) => one.initial).map((one) => [one, one.name]));
    this.after = new Map(this.before);
    this.#state = this.before;
    for (const sort of theory.sorts) this.#lines.add(`(declare-sort ${sort} 0)`);
    for (const sort of orderedSorts) this.#lines.add(totalOrder(sort));
    for (const one of theory.signatures)
      this.#lines.add(`(declare-fun ${one.name} (${one.keys.join(' ')}) ${one.sort})`);
    this.#assume('axioms', new Map());
    if (kind === 'start') this.#start();
    else this.#continue(theory.table(`${kind}s`).get(name) as Closure);
  }

  /** The declarations and hypotheses that all obligations share. */
  get script(): string {
    return `${[...this.#lines].join('\n')}\n; The conditions of ${this.name}\n${assertions(this.conditions)}`;
  }

  #start(): void {
    for (const variable of this.before.keys()) this.#define(variable, initialValue(variable));
    for (const [claim, code] of this.theory.table('invariants'))
      this.#demand(claim, formula(code, this.#arbitrary(code), this.after));
  }

  #continue(code: Closure): void {
    this.#assume('invariants', this.before);
    this.parameters.push(...this.#arbitrary(code, 'argument'));
    if (this.kind === 'action') this.#run(code, this.parameters, code.body);
    // The note sees the state before the action. Both write different variables, so their order is free.
    this.#file = 'invariants';
    this.#state = this.before;
    const note = this.theory.table('notes').get(this.name);
    if (note) this.#run(note, this.parameters.slice(0, note.parameters.length), note.body);
    if (this.kind === 'guarantee')
      return this.#demand(this.name, formula(code, this.parameters, this.before));
    const invariants = [...this.theory.table('invariants')].map(([claim, one]) => {
      const given = this.#arbitrary(one);
      const known = formula(one, given, this.before);
      return { claim, bound: binders(given), known, goal: formula(one, given, this.after) };
    });
    for (const { claim, bound, known, goal } of invariants) {
      const sameCase = invariants
        .filter((one) => bound !== '' && one.bound === bound)
        .map((one) => one.known);
      // The texts are equal if the action writes no variable that the invariant reads.
      if (goal !== known) this.#demand(claim, goal, sameCase);
    }
  }

  /** Nothing is assumed of these constants, so what is proved of them holds for all values. */
  #arbitrary({ parameters }: Closure, prefix = 'any'): Value[] {
    return parameters.map((one, at) => this.#constant(`${prefix}${at}`, this.theory.sortOf(one)));
  }

  #constant(name: string, sort: string): Value {
    this.#lines.add(`(declare-const ${name}.${sort} ${sort})`);
    return value(`${name}.${sort}`, sort);
  }

  #assume(table: string, state: State): void {
    for (const [name, code] of this.theory.table(table)) {
      const given = keysOf(code.parameters.map((one) => this.theory.sortOf(one)));
      const text = formula(code, given, state);
      if (given.length === 0) this.#lines.add(`; ${name}\n(assert ${text})`);
      else this.withheld.push(`(forall (${binders(given)}) ${text})`);
    }
  }

  #demand(claim: string, goal: string, cases: readonly string[] = []): void {
    this.obligations.push({ claim, goal, hypotheses: [...this.#lemmas, ...this.#recalled, ...cases] });
  }

  #run(code: Closure, given: readonly Value[], call: Node): void {
    let scope = bindAll(code, given, call);
    for (const statement of statementsOf(code.body)) {
      const context = { scope, state: this.#state, depth: 0 };
      if (statement.type === 'VariableDeclaration') {
        const { id, value: node } = constant(statement);
        scope = bind(scope, id, this.#first(node, scope) ?? evaluate(node, context));
      } else this.#perform(statement, context);
    }
  }

  #perform(node: Node, context: Context): void {
    const { target, method, given } = callOf(node);
    const callee = lookUp(target, context.scope);
    const values = (nodes: readonly Node[]) => nodes.map((one) => translate(one, null, context));
    if (callee.kind === 'range' && method === 'forEach')
      return this.#loop(callee.name, closure(only(given, node), context.scope));
    if (method !== null) return this.#write(node, context, 'true');
    if (callee.kind === 'closure') return this.#run(callee, values(given), node);
    const [title = node, ...others] = given;
    const command = callee.kind === 'builtin' ? `${callee.name} in ${this.#file}` : '';
    if (command === 'recall in invariants') return this.#recall(title, values(others));
    if (command !== 'need in model' && command !== 'lemma in invariants')
      refuse(node, 'This cannot be called here.');
    const claim = sentence(title);
    const { text } = translate(only(others, node), 'Bool', context);
    if (command === 'need in model') {
      // In JavaScript, the write would remain although the action is refused.
      if (this.#state !== this.before) refuse(node, 'Every `need` must come before the first write.');
      this.conditions.push(text);
    } else {
      this.#demand(claim, text);
      this.#lemmas.push(text);
      this.#recalled = [];
    }
  }

  #recall(title: Node, given: readonly Value[]): void {
    const name = sentence(title);
    const code = this.theory.table('axioms').get(name) ?? this.theory.table('invariants').get(name);
    if (code === undefined) refuse(title, 'No axiom or invariant has this name.');
    this.#recalled.push(formula(code, given, this.before));
  }

  /** Translates `first(...)`, and returns null for any other expression. */
  #first(node: Node, scope: Scope): Value | null {
    if (node.type !== 'CallExpression' || node.callee.type !== 'Identifier') return null;
    if (node.callee.name !== 'first' || lookUp(node.callee, scope).kind !== 'builtin') return null;
    const holds = (one: Value) => formula(closure(only(node.arguments, node), scope), [one], this.#state);
    const first = this.#constant(`first${this.#lines.size}`, 'Entry');
    const isFirst = `(and ${holds(first)} (=> (world.has ${first.text} y) (= y ${first.text})))`;
    this.#recalled.push(`(forall ((y Entry)) (=> ${holds(value('y', 'Entry'))} ${isFirst}))`);
    return first;
  }

  /** Each iteration writes its own rows, and none reads the variable, so all can happen at once. */
  #loop(sort: string, code: Closure): void {
    const body = only(statementsOf(code.body), code.body);
    const isGuarded = body.type === 'IfStatement' && body.alternate === null;
    const write = isGuarded ? only(statementsOf(body.consequent), body) : body;
    const variable = this.#writtenBy(write, code.scope);
    const name = identifier(only(code.parameters, code.body));
    const at = callOf(write).given.findIndex((one) => one.type === 'Identifier' && one.name === name);
    const key = keysOf(variable.keys)[at];
    if (key?.sort !== sort) refuse(write, `${name} must be a key of the row that the loop writes.`);
    const state = new Map([...this.#state].filter(([one]) => one !== variable));
    const context = { scope: bindAll(code, [key], body), state, depth: 0 };
    this.#write(write, context, isGuarded ? translate(body.test, 'Bool', context).text : 'true');
  }

  #writtenBy(node: Node, scope: Scope): Signature {
    const variable = lookUp(callOf(node).target, scope);
    if (variable.kind === 'signature' && variable.name.startsWith(`${this.#file}.`)) return variable;
    return refuse(node, `Expected a write to a variable of ${this.#file}.ts.`);
  }

  #write(node: Node, context: Context, condition: string): void {
    const variable = this.#writtenBy(node, context.scope);
    const { keys, sort } = variable;
    const { method } = callOf(node);
    const isReset = method === 'reset' && keys.length > 0;
    if (!isReset && method !== 'set') refuse(node, 'Expected `set`, or `reset` with a key.');
    const given = translateAll(node, isReset ? keys.slice(0, 1) : [...keys, sort], context);
    const written = isReset ? initialValue(variable) : given.pop()?.text;
    const isRow = given.reduce((all, { text }, at) => `(and ${all} (= key${at} ${text}))`, condition);
    const previous = applied(this.#state.get(variable) as string, keysOf(keys));
    this.#define(variable, `(ite ${isRow} ${written} ${previous})`);
  }

  #define(variable: Signature, body: string): void {
    const version = `${variable.name}.${this.#lines.size}`;
    this.#lines.add(`(define-fun ${version} (${binders(keysOf(variable.keys))}) ${variable.sort} ${body})`);
    this.#state = new Map(this.#state).set(variable, version);
    this.after.set(variable, version);
  }
}

function keysOf(sorts: readonly string[]): Value[] {
  return sorts.map((sort, at) => value(`key${at}`, sort));
}

/** It may read no variable, because JavaScript computes it at each read, not at the start. */
function initialValue({ initial, keys, sort }: Signature): string {
  const code = initial as Closure;
  const scope = bindAll(code, keysOf(keys), code.body);
  return translate(code.body, sort, { scope, state: new Map(), depth: 0 }).text;
}

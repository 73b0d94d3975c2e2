/** Writes the functions that enter and leave states. */

import { type ChartState, leavesOf, lineage } from '../../generate/chart.ts';
import { pascal } from '../../generate/emit/names.ts';
import type { Plan } from '../../generate/exits-and-entries.ts';
import { getOrInsert } from '../../lib/cache.ts';
import { keysOfState } from '../../lib/chart/state-nodes.ts';
import { addCall, Body, type Callee, list, localsIn } from './body.ts';
import type { Scope, TypeNames } from './code-scope.ts';
import { camel, isActive, type ProjectChart, quoted, timerIn } from './project-chart.ts';
import type { CodeWriter } from './write-code.ts';

interface Written {
  readonly body: Body;
  /**
   * The function to call; undefined if the statements are so few that they are inlined in each transition.
   */
  readonly callee: Callee | undefined;
}

export interface StateOptions {
  readonly model: ProjectChart;
  readonly writer: CodeWriter;
  readonly types: TypeNames;
  readonly freeName: (name: string) => string;
}

export class StateFunctions {
  /** The code of the generated functions, in the order of their first use. */
  readonly texts: string[] = [];
  readonly #model: ProjectChart;
  readonly #writer: CodeWriter;
  readonly #types: TypeNames;
  readonly #freeName: (name: string) => string;
  readonly #written = new Map<string, Written>();

  constructor({ model, writer, types, freeName }: StateOptions) {
    this.#model = model;
    this.#writer = writer;
    this.#types = types;
    this.#freeName = freeName;
  }

  /** Adds the statements that enter the states of a plan. */
  enter({ entered }: Plan, body: Body): void {
    for (const state of entered) this.#add(this.#entryOf(state), body);
  }

  /** Adds the statements that leave the active states if the plan terminates the chart. */
  end({ ended }: Plan, body: Body): void {
    for (const state of ended) this.#add(this.#exitOf(state), body);
  }

  /** Adds the exit statements. They depend on the active leaf, unless they are the same for all leaves. */
  leave(plans: readonly Plan[], body: Body): void {
    const sequences = plans.map(({ left }) =>
      left.filter((state) => this.#exitOf(state).body.statements.length > 0),
    );
    const [first = []] = sequences;
    const isSame = sequences.every(
      (states) => states.map(({ path }) => path).join() === first.map(({ path }) => path).join(),
    );
    if (isSame) for (const state of first) this.#add(this.#exitOf(state), body);
    else this.#add(this.#exitInside(plans), body);
  }

  #add({ body: written, callee }: Written, body: Body): void {
    if (callee === undefined) body.include(written);
    else addCall(body, callee);
  }

  #entryOf(state: ChartState): Written {
    return this.#once(state, 'enter', (body, scope) => {
      for (const action of state.entry) this.#writer.action(action, body, scope);
      for (const timer of state.timers) this.#startTimer(state, timer, body, scope);
      this.#invoke(state, body, scope);
      this.#reportEnd(state, body, scope);
    });
  }

  /** The application runs the invoked actor, and its result arrives as an event. */
  #invoke(state: ChartState, body: Body, scope: Scope): void {
    for (const [position, { id, src }] of this.#model.nodes.get(state)?.invoke.entries() ?? []) {
      const { text, uses } = this.#valueAt(state, ['invoke', position, 'input'], scope, 'Input');
      const source = String(src).startsWith('xstate.invoke.') ? id : String(src);
      body.add(`effects.invoke(${quoted(id)}, ${quoted(source)}, ${text});`, ['effects', ...uses]);
    }
  }

  /** Entering a final state raises the done event of its parent. */
  #reportEnd(state: ChartState, body: Body, scope: Scope): void {
    const { nodes, results } = this.#model;
    const parent = state.parent && nodes.get(state.parent);
    const type = `xstate.done.state.${parent?.id}`;
    if (this.#model.isTable || state.kind !== 'final' || !results.includes(type)) return;
    const { text, uses } = this.#valueAt(state, ['output'], scope, 'Output');
    body.add(`raised.push({ type: ${quoted(type)}, output: ${text} });`, ['raised', ...uses]);
  }

  /** The expression for an optional value in the configuration of a state. */
  #valueAt(state: ChartState, keys: readonly (string | number)[], scope: Scope, kind: string) {
    const { nodes, syntax } = this.#model;
    const found = syntax.find([...keysOfState(nodes.get(state) ?? { path: [] }), ...keys]);
    return found ? this.#writer.value(found.value, scope, { kind }) : { text: 'undefined', uses: [] };
  }

  #startTimer(state: ChartState, timer: string, body: Body, scope: Scope): void {
    const declared = this.#model.syntax.findInSetup(['delays', timer]);
    const isFunction = typeof this.#model.machine.implementations.delays[timer] === 'function';
    const length =
      isFunction && declared ? this.#writer.value(declared.value, scope, { kind: 'Delay' }) : undefined;
    const delay = length === undefined ? '' : `, ${length.text}`;
    body.add(`effects.startTimer(${this.#timer(state, timer)}${delay});`, [
      'effects',
      ...(length?.uses ?? []),
    ]);
  }

  #timer(state: ChartState, timer: string): string {
    const node = this.#model.nodes.get(state);
    return quoted(node === undefined ? timer : timerIn(node, timer));
  }

  /** Adds the statements that enter or leave one state. */
  one(verb: 'enter' | 'exit', state: ChartState, body: Body): void {
    this.#add(verb === 'enter' ? this.#entryOf(state) : this.#exitOf(state), body);
  }

  #exitOf(state: ChartState): Written {
    return this.#once(state, 'exit', (body, scope) => {
      for (const action of state.exit) this.#writer.action(action, body, scope);
      for (const timer of state.timers)
        body.add(`effects.cancelTimer(${this.#timer(state, timer)});`, ['effects']);
      // For a table, parallel.ts stops the invoked actors itself.
      for (const { id } of (!this.#model.isTable && this.#model.nodes.get(state)?.invoke) || [])
        body.add(`effects.stop(${quoted(id)});`, ['effects']);
    });
  }

  /** Calls a function that leaves all active states below the innermost state that stays active. */
  #exitInside(plans: readonly Plan[]): Written {
    const domain = plans.map(({ left }) => left.at(-1)).find((state) => state !== undefined)?.parent;
    const key = `inside ${domain?.path}`;
    const known = this.#written.get(key);
    if (known !== undefined) return known;
    const name = this.#freeName(`exitInside${pascal(domain === undefined ? '' : this.#nameOf(domain))}`);
    const cases = leavesOf(domain ?? this.#model.chart.root).map((leaf) => {
      const body = new Body();
      const states = lineage(leaf);
      const left = domain === undefined ? states : states.slice(0, states.indexOf(domain));
      for (const state of left) this.#add(this.#exitOf(state), body);
      return { leaf, body };
    });
    const changesContext = cases.some(({ body }) => body.changesContext);
    const whole = new Body();
    for (const { leaf, body } of cases.filter(({ body: each }) => each.statements.length > 0)) {
      whole.add(`if (${isActive(this.#variable, leaf)}) {`);
      if (changesContext) body.returnContext();
      whole.include(body, 1);
      whole.add('}');
    }
    const written = this.#exitFunction(name, whole, changesContext);
    this.#written.set(key, written);
    return written;
  }

  #exitFunction(name: string, body: Body, changesContext: boolean): Written {
    const variable = this.#variable;
    const locals = localsIn(body).filter((local) => local !== 'context');
    const hasContext = body.uses.has('context') || changesContext;
    const result = changesContext ? this.#types.context : 'void';
    const parameters = this.#writer.parameters(locals, { eventType: this.#types.event });
    const head = `function ${name}(${list(`${variable}: ${this.#types.state}`, parameters)}): ${result} {`;
    const start = hasContext ? [`  ${body.changesContext ? 'let' : 'const'} { context } = ${variable};`] : [];
    const end = changesContext ? ['  return context;'] : [];
    this.texts.push([head, ...start, ...body.lines(1), ...end, '}'].join('\n'));
    const call = new Body();
    const text = `${name}(${[variable, ...locals].join(', ')});`;
    call.add(changesContext ? `context = ${text}` : text, [variable, ...locals]);
    return { body: call, callee: undefined };
  }

  /** Writes an entry or exit once. It becomes a function if it has more than one statement. */
  #once(state: ChartState, verb: 'enter' | 'exit', write: (body: Body, scope: Scope) => void): Written {
    return getOrInsert(this.#written, `${verb} ${state.path}`, () => {
      const scope = { owner: verb + pascal(this.#nameOf(state)), eventType: this.#types.event };
      const body = new Body();
      write(body, scope);
      return { body, callee: body.statements.length > 1 ? this.#function(body, scope) : undefined };
    });
  }

  #function(body: Body, scope: Scope): Callee {
    const { changesContext } = body;
    const locals = localsIn(body);
    const name = this.#freeName(scope.owner);
    if (changesContext) body.returnContext();
    const result = changesContext ? this.#types.context : 'void';
    const head = `function ${name}(${this.#writer.parameters(locals, scope)}): ${result} {`;
    this.texts.push([head, ...body.lines(1), '}'].join('\n'));
    return { name, locals, changesContext };
  }

  #nameOf(state: ChartState): string {
    return state.path === '' ? this.#variable : camel(state.path);
  }

  /** The name of the parameter that holds the chart's whole state, such as 'server'. */
  get #variable(): string {
    return this.#model.parameter;
  }
}

/** Writes a chart with parallel states as a table, which parallel.ts interprets. */

import type { AnyStateNode } from 'xstate';
import { type Branch, type BranchList, type ChartState, listOf } from '../../generate/chart.ts';
import { defaultOf } from '../../generate/read-states.ts';
import { keysOfState, nodesOf } from '../../lib/chart/state-nodes.ts';
import { Body, LOCALS } from './body.ts';
import { bracketed } from './chart-functions.ts';
import type { Scope } from './code-scope.ts';
import { indentBy } from './layout.ts';
import { propertyName, quoted, timerIn } from './project-chart.ts';
import type { StateFunctions, StateOptions } from './state-functions.ts';
import { eventTypeOf, nameOf } from './write-handlers.ts';

export interface ParallelOptions extends StateOptions {
  readonly functions: StateFunctions;
}

const WIDTH = 100;

/** The statement that declares the chart. `delays` is the code of its delays. */
export function writeParallel(options: ParallelOptions, delays: string): string {
  const { variable, type, machine } = options.model;
  const { context, event, received, input, state } = options.types;
  const bundle = `{ context: ${context}; event: ${event}; emitted: ${type}Emitted; received: ${received} }`;
  const writer = new ParallelWriter(options);
  const states = nodesOf(machine.root).map((node) => writer.state(node));
  const parts = [
    [`delays: ${delays}`],
    writer.context(),
    ...writer.output(),
    named('states', group('[', states, ']')),
  ];
  const [first = '', ...others] = group('{', parts, '}', true);
  return [
    `type ${type}Types = ${bundle};`,
    '',
    `export const ${variable} = parallelChart<${state}, ${type}Types, ${input}>(${first}`,
    ...others.slice(0, -1),
    '});',
  ].join('\n');
}

class ParallelWriter {
  readonly #options: ParallelOptions;
  readonly #states: ReadonlyMap<AnyStateNode, ChartState>;

  constructor(options: ParallelOptions) {
    this.#options = options;
    this.#states = new Map([...options.model.nodes].map(([state, node]) => [node, state]));
  }

  context(): readonly string[] {
    const written = this.#options.model.syntax.find(['context'])?.value;
    if (written === undefined) return ['context: () => ({})'];
    const { text, uses } = this.#options.writer.initial(written);
    return `context: (${[...uses].includes('input') ? 'input' : ''}) => ${bracketed(text)}`.split('\n');
  }

  output(): readonly (readonly string[])[] {
    const written = this.#options.model.syntax.find(['output'])?.value;
    if (written === undefined) return [];
    const { text } = this.#options.writer.output(written);
    return [`output: (${text.includes('context') ? 'context' : ''}) => ${bracketed(text)}`.split('\n')];
  }

  state(node: AnyStateNode): readonly string[] {
    const path = node.path.join('.');
    const names = [[`path: ${quoted(path)}`], [`id: ${quoted(node.id)}`]];
    const state = this.#states.get(node);
    if (state === undefined) return group('{', [...names, ...historyParts(node)], '}');
    const { functions, types } = this.#options;
    const entry = new Body();
    functions.one('enter', state, entry);
    const exit = new Body();
    functions.one('exit', state, exit);
    const initial = node.type === 'compound' ? node.initial.target[0] : undefined;
    const ids = node.invoke.map(({ id }) => quoted(id));
    const scope = { owner: nameOf({ source: state }, this.#options.model), eventType: types.event };
    const parts = [
      ...names,
      ...(state.kind === 'parallel' || state.kind === 'final' ? [[`type: '${state.kind}'`]] : []),
      ...(initial === undefined ? [] : [[`initial: ${quoted(initial.path.join('.'))}`]]),
      ...functionParts('entry', entry),
      ...functionParts('exit', exit),
      ...(ids.length === 0 ? [] : [[`invoke: [${ids.join(', ')}]`]]),
      ...this.#lists(state, node),
      ...this.#result(node, scope),
    ];
    return group('{', parts, '}');
  }

  #lists(state: ChartState, node: AnyStateNode): readonly (readonly string[])[] {
    const { events } = this.#options.model.chart;
    const known = [...events.map(({ name }) => name), ...this.#options.model.results];
    const on = state.lists.flatMap(({ trigger, ...list }) =>
      trigger.kind === 'on' ? [{ name: trigger.event, list: { ...list, trigger } }] : [],
    );
    const written = (isKnown: boolean) =>
      on
        .filter(({ name }) => known.includes(name) === isKnown)
        .map(({ name, list }) => named(propertyName(name), this.#list(list)));
    const after = state.timers.map((timer) => {
      const list = listOf(state, { kind: 'after', timer });
      const event = `event: ${quoted(`xstate.after.${timer}.${node.id}`)}`;
      const transitions = named('list', list === undefined ? ['[]'] : this.#list(list));
      return named(propertyName(timerIn(node, timer)), group('{', [[event], transitions], '}'));
    });
    const always = listOf(state, { kind: 'always' });
    const groups = { on: written(true), wildcards: written(false), after };
    return [
      ...Object.entries(groups).flatMap(([name, parts]) =>
        parts.length === 0 ? [] : [named(name, group('{', parts, '}'))],
      ),
      ...(always === undefined ? [] : [named('always', this.#list(always))]),
    ];
  }

  #list(list: BranchList): readonly string[] {
    const { model, types } = this.#options;
    const scope = { owner: nameOf(list, model), eventType: eventTypeOf(list.trigger, model, types) };
    return group(
      '[',
      list.branches.map((branch) => this.#transition(branch, scope)),
      ']',
    );
  }

  #transition({ number, guard, targets, reenter, actions }: Branch, scope: Scope): readonly string[] {
    const { writer } = this.#options;
    const condition = new Body();
    if (guard !== undefined) {
      const { text, uses } = writer.guard(guard, scope);
      condition.add(`return ${text};`, uses);
    }
    const body = new Body();
    for (const action of actions) writer.action(action, body, scope);
    const parts = [
      [`took: ${number}`],
      ...functionParts('guard', condition),
      ...(targets.length === 0 ? [] : [[`target: [${targets.map(quoted).join(', ')}]`]]),
      ...(reenter ? [['reenter: true']] : []),
      ...functionParts('actions', body),
    ];
    return group('{', parts, '}');
  }

  /** The output of a final state. */
  #result(node: AnyStateNode, scope: Scope): readonly (readonly string[])[] {
    const path = keysOfState(node);
    const written =
      node.type === 'final' ? this.#options.model.syntax.find([...path, 'output'])?.value : undefined;
    if (written === undefined) return [];
    const body = new Body();
    const { text, uses } = this.#options.writer.value(written, scope, { kind: 'Output' });
    body.add(`return ${text};`, uses);
    return functionParts('output', body);
  }
}

function historyParts(node: AnyStateNode): readonly (readonly string[])[] {
  const first = node.config.target === undefined ? undefined : defaultOf(node);
  const initial = first === undefined ? [] : [[`initial: ${quoted(first.path.join('.'))}`]];
  return [[`type: '${node.history === 'deep' ? 'deep' : 'shallow'}'`], ...initial];
}

/** Prints a property whose value is a function. The function destructures only the fields that it uses. */
function functionParts(name: string, body: Body): readonly (readonly string[])[] {
  if (body.statements.length === 0) return [];
  if (body.changesContext) body.returnContext();
  const [only, ...others] = body.statements;
  const uses = LOCALS.filter((each) => body.uses.has(each) || (each === 'context' && body.changesContext));
  const parameter = uses.length === 0 ? '' : `{ ${uses.join(', ')} }`;
  // Use an expression body only for a `return` or an effect. Any other call might return a value, which the
  // interpreter would take as the new context.
  const result =
    others.length === 0 ? /^(?:return (?=.)|(?=effects\.))([^\n]*);$/.exec(only?.text ?? '')?.[1] : undefined;
  const arrow = `${name}: (${parameter}) => ${bracketed(result ?? '')}`;
  if (result !== undefined && arrow.length < WIDTH - 20) return [[arrow]];
  return [[`${name}: (${parameter}) => {`, ...body.lines(1), '}']];
}

function named(name: string, [first = '', ...others]: readonly string[]): readonly string[] {
  return [`${name}: ${first}`, ...others];
}

/** The parts of an object or a list, on one line if they fit. */
function group(
  start: string,
  parts: readonly (readonly string[])[],
  end: string,
  isOpen = false,
): readonly string[] {
  const space = start === '{' ? ' ' : '';
  const line = `${start}${space}${parts.flat().join(', ')}${space}${end}`;
  if (!isOpen && parts.every(({ length }) => length === 1) && line.length < WIDTH - 10) return [line];
  const inner = parts.flatMap((lines) => [...lines.slice(0, -1), `${lines.at(-1)},`]);
  return [start, ...inner.flatMap((each) => indentBy(each, 1)), end];
}

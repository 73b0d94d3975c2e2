/** Writes one function per list of branches, and the dispatch on the active state. */

import {
  type BranchList,
  type ChartState,
  endsChart,
  leavesOf,
  lineage,
  listOf,
  listsFor,
  type Trigger,
  triggerText,
} from '../../generate/chart.ts';
import { pascal } from '../../generate/emit/names.ts';
import { coverAllCases } from '../../generate/guard-cases.ts';
import { getOrInsert } from '../../lib/cache.ts';
import { Body, type Local, list, localsIn } from './body.ts';
import type { Scope, TypeNames } from './code-scope.ts';
import { docComment, layOut } from './layout.ts';
import { camel, isActive, type ProjectChart, quoted, timerName } from './project-chart.ts';
import type { StateOptions } from './state-functions.ts';
import type { StateWriter } from './write-states.ts';

interface Handler {
  readonly name: string;
  /** False if the handler reads neither the state nor its context. */
  readonly needsState: boolean;
  readonly locals: readonly Local[];
}

export interface HandlerOptions extends StateOptions {
  readonly states: StateWriter;
}

export class HandlerWriter {
  /**
   * The code of the handlers. `order` is the number of a handler's first branch, for sorting in chart order.
   */
  readonly functions: { readonly order: number; readonly text: string }[] = [];
  readonly #options: HandlerOptions;
  readonly #handlers = new Map<string, Handler>();
  /** True if some branch only ignores its event, so that the file needs the function `ignored`. */
  ignores = false;

  constructor(options: HandlerOptions) {
    this.#options = options;
  }

  /**
   * The statements that handle a trigger and return the new state. `eventOf` returns the code of the event,
   * given the id of the state that handles it.
   */
  choice(trigger: Trigger, eventOf: (id: string) => string, uses: Set<string>): readonly string[] {
    const { chart } = this.#options.model;
    const groups = new Map<string, ChartState[]>();
    for (const leaf of leavesOf(chart.root)) {
      const owner = lineage(leaf).find((state) => listOf(state, trigger) !== undefined);
      const event = eventOf((owner && this.#options.model.nodes.get(owner)?.id) ?? '');
      // Timers and invoked actors run only while the state that started them is active.
      const isBound =
        trigger.kind === 'after' ||
        (trigger.kind === 'on' && /^xstate\.\w+\.actor\..*[^*]$/.test(trigger.event));
      const isOver = (isBound && owner === undefined) || endsChart(leaf);
      const text = isOver ? 'state' : this.#reaction(this.#chainOf(leaf, trigger), event, uses);
      groups.set(text, [...(groups.get(text) ?? []), leaf]);
    }
    return choose([...groups]);
  }

  /**
   * The lists of branches that XState tries, in order, up to the point where a branch is certain to be taken.
   */
  #chainOf(leaf: ChartState, trigger: Trigger): readonly BranchList[] {
    const { exclusions } = this.#options.model.chart;
    const all = lineage(leaf).flatMap((state) => {
      const lists = listsFor(state, trigger);
      // Nested states may declare timers with the same name. Only the innermost state handles the timeout.
      const isRunning =
        trigger.kind !== 'after' || listOf(state, trigger) === undefined || isOwn(leaf, state, trigger);
      return isRunning ? lists : lists.slice(1);
    });
    const end = all.findIndex((_, position) =>
      coverAllCases(
        all.slice(0, position + 1).flatMap(({ branches }) => branches),
        exclusions,
      ),
    );
    return end === -1 ? all : all.slice(0, end + 1);
  }

  #reaction(chain: readonly BranchList[], event: string, uses: Set<string>): string {
    const [first] = chain;
    const [branch, ...others] = first?.branches ?? [];
    if (first === undefined || branch === undefined) return 'state';
    if (branch.why !== '' && branch.guard === undefined && others.length === 0) {
      this.ignores = true;
      uses.add('effects');
      return `ignored(state, ${branch.number}, effects)`;
    }
    const { name, locals, needsState } = this.#handler(chain);
    for (const local of locals) if (local !== 'event' || /^event\b/.test(event)) uses.add(local);
    const { model, types } = this.#options;
    // A wildcard also matches XState's done and error events, which are not in the type of its event.
    const needsCast = model.results.length > 0 && triggerText(first.trigger).endsWith('*');
    const passed = needsCast ? `${event} as unknown as ${eventTypeOf(first.trigger, model, types)}` : event;
    const args = locals.map((local) => (local === 'event' ? passed : local));
    return `${name}(${[...(needsState ? ['state'] : []), ...args].join(', ')})`;
  }

  #handler(chain: readonly BranchList[]): Handler {
    const key = chain.map(({ branches: [first] }) => first?.number).join();
    return getOrInsert(this.#handlers, key, () => {
      const { model, types, freeName } = this.#options;
      const [first, ...next] = chain as [BranchList, ...BranchList[]];
      const owner = freeName(nameOf(first, model));
      return this.#write(first, next, { owner, eventType: eventTypeOf(first.trigger, model, types) });
    });
  }

  #write({ branches, doc }: BranchList, next: readonly BranchList[], scope: Scope): Handler {
    const { states, writer } = this.#options;
    const variable = this.#variable;
    const body = new Body();
    let fallsThrough = true;
    for (const branch of branches) {
      if (!fallsThrough) break;
      if (branch.guard === undefined) {
        states.transition(branch, body, scope, 0);
        fallsThrough = false;
      } else {
        const { text, uses } = writer.guard(branch.guard, scope);
        body.add(`if (${text}) {`, uses);
        states.transition(branch, body, scope, 1);
        body.add('}');
      }
    }
    if (fallsThrough) {
      const rest = this.#reaction(next, 'event', body.uses).replace(/\bstate\b/, variable);
      body.add(`return ${rest};`, [variable]);
    }
    const locals = localsIn(body).filter((local) => local !== 'context');
    this.functions.push({
      order: branches[0]?.number ?? 0,
      text: docComment(doc.text) + this.#print(body, locals, scope),
    });
    return { name: scope.owner, locals, needsState: body.uses.has(variable) || body.uses.has('context') };
  }

  /** The parameter is destructured if only the context is needed. */
  #print(body: Body, locals: readonly Local[], scope: Scope): string {
    const { types } = this.#options;
    const variable = this.#variable;
    const needsAll = body.uses.has(variable);
    const needsContext = body.uses.has('context');
    const first = needsAll ? variable : needsContext ? '{ context }' : '';
    const others = this.#options.writer.parameters(locals, scope);
    const parameters = list(first === '' ? '' : `${first}: ${types.state}`, others);
    const keyword = body.changesContext ? 'let' : 'const';
    const start = needsAll && needsContext ? [`  ${keyword} { context } = ${variable};`] : [];
    const head = layOut(`function ${scope.owner}(${parameters}): ${types.state} {`, 0);
    return [...head, ...start, ...body.lines(1), '}'].join('\n');
  }

  get #variable(): string {
    return this.#options.model.parameter;
  }
}

/** 'idleOnOpened': the name of the function that reacts to a trigger in a state. */
export function nameOf(
  { source, trigger }: Pick<BranchList, 'source'> & Partial<Pick<BranchList, 'trigger'>>,
  { parameter }: Pick<ProjectChart, 'parameter'>,
): string {
  const state = source.path === '' ? parameter : camel(source.path);
  if (trigger === undefined) return state;
  if (trigger.kind === 'always') return `${state}Always`;
  if (trigger.kind === 'after')
    return `${state}After${pascal(camel(timerName(trigger.timer).replace(/^after/, '')))}`;
  const [, result] = /^xstate\.(done|error)\./.exec(trigger.event) ?? [];
  return `${state}On${trigger.event === '*' ? 'Others' : pascal(result ?? camel(trigger.event))}`;
}

/** The type of the event that a function for this trigger gets. */
export function eventTypeOf(
  trigger: Trigger,
  { chart, results, undeclared }: ProjectChart,
  types: TypeNames,
): string {
  const known = [...chart.events.map(({ name }) => name), ...results];
  const isOne = trigger.kind === 'on' && known.includes(trigger.event) && !undeclared.includes(trigger.event);
  return isOne ? `On<${quoted(trigger.event)}>` : types.event;
}

/** True if `state` is the innermost active state that declares this timer. */
function isOwn(leaf: ChartState, state: ChartState, trigger: Trigger): boolean {
  return lineage(leaf).find((each) => listOf(each, trigger) !== undefined) === state;
}

type Group = readonly [text: string, leaves: readonly ChartState[]];

/** Prints the dispatch on the active state. The group with the most states becomes the default case. */
function choose(groups: readonly Group[]): readonly string[] {
  const [last, ...others] = [...groups].sort(([, one], [, other]) => other.length - one.length);
  if (last === undefined) return ['return state;'];
  const [only, ...more] = others;
  const [first] = only?.[1] ?? [];
  if (only === undefined || first === undefined) return [`return ${last[0]};`];
  if (more.length === 0 && only[1].length === 1)
    return [`return ${isActive('state', first)} ? ${only[0]} : ${last[0]};`];
  const cases = others.flatMap(([text, leaves]) => [
    ...leaves.map((leaf) => `  case ${quoted(leaf.path)}:`),
    `    return ${text};`,
  ]);
  return ['switch (state.value) {', ...cases, '  default:', `    return ${last[0]};`, '}'];
}

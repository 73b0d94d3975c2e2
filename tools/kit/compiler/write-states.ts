/** Writes transitions: the exit actions, the transition's actions, the entry actions and the new state. */

import { type Branch, type ChartState, endsChart, leavesOf, lineage } from '../../generate/chart.ts';
import {
  activeLeaves,
  initialPlan,
  type Plan,
  planOf,
  rememberedTargets,
} from '../../generate/exits-and-entries.ts';
import { Body } from './body.ts';
import type { Scope } from './code-scope.ts';
import { member, type ProjectChart, propertyName, quoted } from './project-chart.ts';
import type { StateFunctions, StateOptions } from './state-functions.ts';
import type { CodeWriter } from './write-code.ts';

/** The statements of a transition, in the order in which XState runs them. */
interface Phases {
  readonly leave: Body;
  readonly act: Body;
  readonly enter: Body;
  /** The exit actions of the final state and the root, if the chart terminates. */
  readonly end: Body;
}

interface Next {
  readonly branch: Branch;
  /** The state that is active afterwards. */
  readonly leaf: ChartState | undefined;
  /** The active state stays the same. */
  readonly isSame: boolean;
  /** The code for the output, if the chart terminates with one. */
  readonly output: string | undefined;
}

export class StateWriter {
  readonly #model: ProjectChart;
  readonly #writer: CodeWriter;
  readonly #functions: StateFunctions;
  readonly #freeName: (name: string) => string;
  readonly #stateType: string;

  constructor({ model, writer, types, freeName }: StateOptions, functions: StateFunctions) {
    this.#model = model;
    this.#writer = writer;
    this.#functions = functions;
    this.#freeName = freeName;
    this.#stateType = types.state;
  }

  /** Adds the statements that enter the initial states. Returns the code of the initial state value. */
  start(body: Body): string {
    const { chart } = this.#model;
    const plan = initialPlan(chart.root);
    this.#functions.enter(plan, body);
    this.#functions.end(plan, body);
    return quoted(plan.leaf.path);
  }

  /** Adds the statements of a transition, ending with a `return` of the new state. */
  transition(branch: Branch, body: Body, scope: Scope, depth: number): void {
    const { remembered, target } = branch;
    // If the transition leaves the history state's parent, the history is recorded before it is read.
    const isLeft = activeLeaves(branch).some(
      (leaf) => remembered !== undefined && planOf(branch, leaf).left.includes(remembered.state),
    );
    const memory = isLeft ? `lastOf(${this.#variable})` : `${this.#variable}.last`;
    for (const candidate of rememberedTargets(branch).filter((each) => each !== target)) {
      const last = `${memory}${member(remembered?.state.path ?? '')}`;
      const tests = leavesOf(candidate).map(({ path }) => `${last} === ${quoted(path)}`);
      body.add(`if (${tests.join(' || ')}) {`, [this.#variable], depth);
      this.#move({ ...branch, target: candidate }, body, scope, depth + 1);
      body.add('}', [], depth);
    }
    this.#move(branch, body, scope, depth);
  }

  #move(branch: Branch, body: Body, scope: Scope, depth: number): void {
    const leaves = activeLeaves(branch);
    const plans = leaves.map((leaf) => planOf(branch, leaf));
    const inner = new Body();
    const reason = branch.why === '' ? branch.doc.text : branch.why;
    if (reason !== '') inner.add(`// ${reason.replace(/\s*\n\s*/g, ' ')}`);
    inner.add(`effects.took(${branch.number});`, ['effects']);
    const phases = this.#phases(branch, plans, scope);
    const isSame = plans.every((each, position) => each.leaf === leaves[position]);
    const leaf = plans[0]?.leaf;
    for (const phase of [phases.leave, phases.act, phases.enter]) inner.include(phase);
    const output = endsChart(leaf ?? this.#model.chart.root) ? this.#output(inner, phases.end) : undefined;
    inner.include(phases.end);
    this.#returnState({ branch, leaf, isSame, output }, plans, inner);
    body.include(inner, depth);
  }

  #phases(branch: Branch, plans: readonly Plan[], scope: Scope): Phases {
    const phases = { leave: new Body(), act: new Body(), enter: new Body(), end: new Body() };
    const [plan] = plans;
    this.#functions.leave(plans, phases.leave);
    for (const action of branch.actions) this.#writer.action(action, phases.act, scope);
    if (plan !== undefined) {
      this.#functions.enter(this.#withRemembered(branch, plan), phases.enter);
      this.#functions.end(plan, phases.end);
    }
    if (scope.eventType.startsWith("On<'xstate."))
      for (const phase of [phases.leave, phases.enter, phases.end])
        phase.castEvent(`${this.#model.type}Event`);
    return phases;
  }

  /**
   * XState enters all states between a history state's parent and the target, even those that were not left.
   * For a default target outside the parent, these are all its ancestors.
   */
  #withRemembered({ remembered, target }: Branch, plan: Plan): Plan {
    if (remembered === undefined || target === undefined) return plan;
    const states = lineage(target);
    const between = states.includes(remembered.state)
      ? states.slice(0, states.indexOf(remembered.state))
      : states;
    const entered = [...new Set([...between, ...plan.entered])].sort((one, other) => one.order - other.order);
    return { ...plan, entered };
  }

  #returnState({ branch, leaf, isSame, output }: Next, plans: readonly Plan[], inner: Body): void {
    const variable = this.#variable;
    const last = this.#history(branch, plans);
    if (isSame && !inner.changesContext && last.length === 0) {
      inner.add(`return ${variable};`, [variable]);
      return;
    }
    const isWhole = branch.target === undefined || this.#model.remembered.length > 0;
    const value = branch.target === undefined ? [] : [`value: ${quoted(leaf?.path ?? '')}`];
    if (isWhole) inner.uses.add(variable);
    const rest = isWhole ? [`...${variable}`] : [];
    const fields = (context: string) => [...rest, ...value, field(context), ...last];
    // The output reads the new context, so the assignment cannot be inlined into the returned object.
    if (output !== undefined)
      inner.add(`return { ${fields('context').join(', ')}, output: ${output} };`, ['context']);
    else inner.returnContext((context) => `{ ${fields(context).join(', ')} }`);
  }

  /** The field that records the history of the states that are left, if any of them has one. */
  #history({ source }: Branch, plans: readonly Plan[]): readonly string[] {
    const { remembered } = this.#model;
    const left = remembered.filter((state) => plans.some((plan) => plan.left.includes(state)));
    if (left.length === 0) return [];
    const all = `lastOf(${this.#variable})`;
    // lastOf() also records the states that stay active, whose history must not change.
    const kept = lineage(source)
      .filter((state) => remembered.includes(state) && !left.includes(state))
      .map(({ path }) => `${propertyName(path)}: ${this.#variable}.last${member(path)}`);
    return [
      `last: ${kept.length === 0 ? all : `{ ...${all}, ${kept.join(', ')} } as ${this.#stateType}['last']`}`,
    ];
  }

  /** The output of the whole chart. XState computes it before it runs the exit actions in `end`. */
  #output(body: Body, end: Body): string | undefined {
    const written = this.#model.syntax.find(['output'])?.value;
    if (written === undefined) return undefined;
    const { text, uses } = this.#writer.output(written);
    if (!end.changesContext) return text;
    const name = this.#freeName('output');
    body.add(`const ${name}: Required<${this.#stateType}>['output'] = ${text};`, uses);
    return name;
  }

  /** The name of the parameter that holds the chart's whole state, such as 'server'. */
  get #variable(): string {
    return this.#model.parameter;
  }
}

const field = (context: string) => (context === 'context' ? 'context' : `context: ${context}`);

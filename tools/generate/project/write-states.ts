/** Writes transitions: the exit actions, the transition's actions, the entry actions and the new state. */

import { type Branch, type ChartState, endsChart, leavesOf, lineage } from '../chart.ts';
import { activeLeaves, initialPlan, type Plan, planOf } from '../plan.ts';
import { Body } from './body.ts';
import { member, type ProjectChart, quoted } from './model.ts';
import type { StateFunctions, StateOptions } from './state-functions.ts';
import type { CodeWriter, Scope } from './write-code.ts';

/** The statements of a transition, in the order in which XState runs them. */
interface Phases {
  readonly leave: Body;
  readonly act: Body;
  readonly enter: Body;
}

interface Next {
  readonly branch: Branch;
  /** The state that is active afterwards. */
  readonly leaf: ChartState | undefined;
  /** The active state stays the same. */
  readonly isSame: boolean;
}

export class StateWriter {
  readonly #model: ProjectChart;
  readonly #writer: CodeWriter;
  readonly #functions: StateFunctions;

  constructor({ model, writer }: StateOptions, functions: StateFunctions) {
    this.#model = model;
    this.#writer = writer;
    this.#functions = functions;
  }

  /** Adds the statements that enter the initial states. Returns the code of the initial state value. */
  start(body: Body): string {
    const { chart } = this.#model;
    const plan = initialPlan(chart.root);
    this.#functions.enter(plan, body);
    return quoted(plan.leaf.path);
  }

  /** Adds the statements of a transition, ending with a `return` of the new state. */
  transition(branch: Branch, body: Body, scope: Scope, depth: number): void {
    const { remembered, target } = branch;
    const candidates = remembered?.isDeep ? leavesOf(remembered.state) : (remembered?.state.children ?? []);
    // If the transition leaves the history state's parent, the history is recorded before it is read.
    const isLeft = activeLeaves(branch).some(
      (leaf) => remembered !== undefined && planOf(branch, leaf).left.includes(remembered.state),
    );
    const memory = isLeft ? `lastOf(${this.#variable})` : `${this.#variable}.last`;
    for (const candidate of candidates.filter((each) => each !== target)) {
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
    const next = { branch, leaf: plans[0]?.leaf, isSame };
    for (const phase of Object.values(phases)) inner.include(phase);
    this.#returnState(next, plans, inner);
    body.include(inner, depth);
  }

  #phases(branch: Branch, plans: readonly Plan[], scope: Scope): Phases {
    const phases = { leave: new Body(), act: new Body(), enter: new Body() };
    const [plan] = plans;
    this.#functions.leave(plans, phases.leave);
    for (const action of branch.actions) this.#writer.action(action, phases.act, scope);
    if (plan !== undefined) this.#functions.enter(this.#withRemembered(branch, plan), phases.enter);
    if (scope.eventType.startsWith("On<'xstate."))
      for (const phase of [phases.leave, phases.enter]) phase.castEvent(`${this.#model.type}Event`);
    return phases;
  }

  /**
   * XState enters all states between a history state's parent and the target, even those that were not left.
   */
  #withRemembered({ remembered, target }: Branch, plan: Plan): Plan {
    if (remembered === undefined || target === undefined) return plan;
    const states = lineage(target);
    const between = states.slice(0, states.indexOf(remembered.state));
    const entered = [...new Set([...between, ...plan.entered])].sort((one, other) => one.order - other.order);
    return { ...plan, entered };
  }

  #returnState({ branch, leaf, isSame }: Next, plans: readonly Plan[], inner: Body): void {
    const variable = this.#variable;
    if (isSame && !inner.changesContext) {
      inner.add(`return ${variable};`, [variable]);
      return;
    }
    const output = endsChart(leaf ?? this.#model.chart.root) ? this.#output() : [];
    const remembers = plans.some(({ left }) => left.some((state) => this.#model.remembered.includes(state)));
    const isWhole = branch.target === undefined || this.#model.remembered.length > 0;
    const value = branch.target === undefined ? [] : [`value: ${quoted(leaf?.path ?? '')}`];
    const last = remembers ? [`last: lastOf(${variable})`] : [];
    if (isWhole) inner.uses.add(variable);
    const rest = isWhole ? [`...${variable}`] : [];
    const fields = (context: string) => [...rest, ...value, field(context), ...last, ...output];
    // The output reads the new context, so the assignment cannot be inlined into the returned object.
    if (output.length > 0) inner.add(`return { ${fields('context').join(', ')} };`, ['context']);
    else inner.returnContext((context) => `{ ${fields(context).join(', ')} }`);
  }

  /** The output of the whole chart. */
  #output(): readonly string[] {
    const written = this.#model.syntax.find(['output'])?.value;
    if (written === undefined) return [];
    const { text } = this.#writer.output(written);
    return [`output: ${text}`];
  }

  /** The name of the parameter that holds the chart's whole state, such as 'server'. */
  get #variable(): string {
    return this.#model.parameter;
  }
}

const field = (context: string) => (context === 'context' ? 'context' : `context: ${context}`);

/** Writes `start` and `step`, and the functions that continue until no transition is enabled. */

import { type Trigger, timersOf, triggerText } from '../../generate/chart.ts';
import { Body, LOCALS, type Local } from './body.ts';
import { indentBy, layOut } from './layout.ts';
import { quoted, timerName } from './project-chart.ts';
import type { HandlerOptions, HandlerWriter } from './write-handlers.ts';

export interface StepOptions extends HandlerOptions {
  readonly handlers: HandlerWriter;
  /**
   * Called if the chart cannot be compiled to handler functions, and needs a table for parallel.ts instead.
   */
  readonly needTable: () => void;
}

export interface StepCode {
  /** The functions that `start` and `step` call. */
  readonly functions: readonly string[];
  /** The two methods of the compiled chart. */
  readonly methods: readonly string[];
}

export function writeStep(options: StepOptions): StepCode {
  return new StepWriter(options).write();
}

class StepWriter {
  readonly #options: StepOptions;

  constructor(options: StepOptions) {
    this.#options = options;
  }

  write(): StepCode {
    // The statements that choose a transition, and the variables that they use.
    const uses = new Set<string>();
    const react = this.#reaction(uses);
    const alwaysUses = new Set<string>();
    const always = this.#eventless(alwaysUses);
    const start = new Body();
    const value = this.#start(start);
    const raises = [uses, alwaysUses, start.uses].some((each) => each.has('raised'));
    if (!this.#hasAlways && !raises) {
      const parameters = uses.has('effects') ? 'state, event, effects' : 'state, event';
      const step = [`  step(${parameters}) {`, ...react.flatMap((line) => indentBy(line, 2)), '  },'];
      return { functions: [], methods: [...this.#plainStart(start, value), ...step] };
    }
    const reacting = this.#function('react', 'Takes one transition.', new Set([...uses, 'event']), react);
    const comment = 'Takes the enabled eventless transition, if there is one.';
    const eventless = this.#hasAlways ? this.#function('always', comment, alwaysUses, always) : undefined;
    return {
      functions: [
        reacting.text,
        ...(eventless === undefined ? [] : [eventless.text]),
        this.#settle({ reacting, eventless, raises }),
      ],
      methods: this.#settlingMethods(start, value, { reacting, raises }),
    };
  }

  get #hasAlways(): boolean {
    return this.#options.model.chart.branches.some(({ trigger }) => trigger.kind === 'always');
  }

  #eventless(uses: Set<string>): readonly string[] {
    if (!this.#hasAlways) return [];
    const choice = this.#options.handlers.choice({ kind: 'always' }, () => 'event', uses);
    // An eventless transition that reads the event needs a table. The step may have begun with a timeout, for
    // which there is no event object to pass to the handler.
    if (uses.has('event')) this.#options.needTable();
    return choice;
  }

  /** The statements that react to timers and events. */
  #reaction(uses: Set<string>): readonly string[] {
    const { model } = this.#options;
    const nothing = 'return state;';
    const timers = timersOf(model.chart);
    const lines = timers.flatMap((timer) => {
      const test =
        timers.length === 1 ? "typeof event === 'string'" : `event === ${quoted(timerName(timer))}`;
      const choice = this.#choice({ kind: 'after', timer }, uses);
      const [only = '', ...others] = choice;
      if (others.length > 0) return [`if (${test}) {`, ...choice.map((line) => `  ${line}`), '}'];
      return only === nothing && timers.length > 1 ? [] : [`if (${test}) ${only}`];
    });
    if (timers.length !== 1) lines.push(`if (typeof event === 'string') ${nothing}`);
    const events = [...model.chart.events.map(({ name }) => name), ...model.results];
    const choices = events.map((event) => ({
      event,
      choice: this.#choice({ kind: 'on', event }, uses),
    }));
    // The default case handles unknown events, such as those of another version, and events that only a
    // wildcard matches.
    const other = this.#choice({ kind: 'on', event: '' }, uses);
    const handled = choices.filter(({ choice }) => choice.join() !== other.join());
    lines.push(`switch (event.type${model.hasStringEvents ? '' : ' as string'}) {`);
    for (const { event, choice } of handled)
      lines.push(`  case ${quoted(event)}:`, ...choice.map((line) => `    ${line}`));
    lines.push('  default:', ...[...this.#prefixed(uses), ...other].map((line) => `    ${line}`));
    return [...lines, '}'];
  }

  /** The statements for unknown events that a wildcard such as 'mouse.*' matches, longest prefix first. */
  #prefixed(uses: Set<string>): readonly string[] {
    const triggers = this.#options.model.chart.branches.map(({ trigger }) => triggerText(trigger));
    const wildcards = [...new Set(triggers.filter((event) => event.endsWith('.*')))];
    return wildcards
      .sort((one, other) => other.length - one.length)
      .flatMap((event) => [
        `if (\`\${(event as { type: string }).type}.\`.startsWith(${quoted(event.slice(0, -1))})) {`,
        ...this.#options.handlers
          .choice({ kind: 'on', event }, () => 'event', uses)
          .map((line) => `  ${line}`),
        '}',
      ]);
  }

  #choice(trigger: Trigger, uses: Set<string>): readonly string[] {
    return this.#options.handlers.choice(trigger, (id) => this.#eventText(trigger, id), uses);
  }

  /**
   * The code for the event that a handler receives. For a timer, it builds the event that XState would pass.
   */
  #eventText(trigger: Trigger, id: string): string {
    const { hasStringEvents, undeclared } = this.#options.model;
    const isTyped = trigger.kind === 'on' && trigger.event !== '' && !undeclared.includes(trigger.event);
    if (isTyped && !hasStringEvents) return `event as On<${quoted(trigger.event)}>`;
    if (trigger.kind !== 'after') return 'event';
    const type = quoted(`xstate.after.${trigger.timer}.${id}`);
    return `{ type: ${type} } as unknown as ${this.#options.types.event}`;
  }

  /** Adds the statements that create the initial state, and returns its value. */
  #start(body: Body): string {
    const { model, writer, states, types } = this.#options;
    const written = model.syntax.find(['context'])?.value;
    const initial = written === undefined ? { text: '{}', uses: [] } : writer.initial(written);
    body.add(`context = ${initial.text};`, initial.uses);
    const entries = new Body();
    const value = states.start(entries);
    if (entries.uses.has('event')) {
      body.add(`const event = { type: 'xstate.init', input } as unknown as ${types.event};`, ['input']);
    }
    body.include(entries);
    return value;
  }

  #plainStart(body: Body, value: string): readonly string[] {
    const isShort = body.statements.length === 1;
    body.returnContext((context) => this.#state(value, context));
    const parameters = startParameters(body).join(', ');
    if (isShort) {
      const result = (body.statements[0]?.text ?? '').replace(/^return (.*);$/s, '$1');
      return layOut(`start: (${parameters}) => (${result}),`, 1);
    }
    return [`  start(${parameters}) {`, ...this.#declared(body).lines(2), '  },'];
  }

  #state(value: string, context: string): string {
    const last = this.#options.model.remembered.length > 0 ? ', last: {}' : '';
    return `{ value: ${value}, ${context === 'context' ? context : `context: ${context}`}${last} }`;
  }

  /** Turns the first assignment to `context` into its declaration. */
  #declared(body: Body): Body {
    const [first, ...others] = body.statements;
    const isChanged = others.some(({ text }) => text.startsWith('context = '));
    const keyword = isChanged ? 'let' : 'const';
    const declared = new Body();
    declared.add(
      (first?.text ?? '').replace('context = ', `${keyword} context: ${this.#options.types.context} = `),
    );
    for (const { text, depth } of others) declared.add(text, [], depth);
    return declared;
  }

  #function(name: string, comment: string, uses: ReadonlySet<string>, lines: readonly string[]): Written {
    const { writer, types } = this.#options;
    const locals = LOCALS.filter((local) => local !== 'context' && uses.has(local));
    const others = writer.parameters(locals, { eventType: `${types.received} | string` });
    const parameters = [`state: ${types.state}`, others].filter((each) => each !== '').join(', ');
    const head = layOut(`function ${name}(${parameters}): ${types.state} {`, 0);
    const text = [`/** ${comment} */`, ...head, ...lines.flatMap((line) => indentBy(line, 1)), '}'].join(
      '\n',
    );
    return { text, call: (state) => `${name}(${[state, ...locals].join(', ')})` };
  }

  #settle({ reacting, eventless, raises }: Settling): string {
    const { model, writer, types } = this.#options;
    const name = model.parameter;
    const parameters = `${name}: ${types.state}, ${writer.parameters(settled(raises), { eventType: '' })}`;
    const next = raises
      ? [
          'const event = raised.shift();',
          'if (event === undefined) return state;',
          `state = ${reacting.call('state')};`,
        ]
      : ['return state;'];
    const first = [
      `const next = ${eventless?.call('state')};`,
      'const hasChanged = next.value !== state.value || next.context !== state.context;',
      'state = next;',
      raises ? 'if (hasChanged) continue;' : 'if (!hasChanged) return state;',
    ];
    return [
      '/** Takes eventless transitions and processes raised events until the state is stable. */',
      ...layOut(`function settle(${parameters}): ${types.state} {`, 0),
      `  let state = ${name};`,
      '  for (;;) {',
      ...[...(eventless === undefined ? [] : first), ...(raises ? next : [])].map((line) => `    ${line}`),
      '  }',
      '}',
    ].join('\n');
  }

  #settlingMethods(start: Body, value: string, { reacting, raises }: Settling): readonly string[] {
    const { types } = this.#options;
    const args = settled(raises).join(', ');
    const input = start.uses.has('input') ? 'input' : '_input';
    start.returnContext((context) => `settle(${this.#state(value, context)}, ${args})`);
    const queue = raises ? [`    const raised: ${types.received}[] = [];`] : [];
    return [
      `  start(${input}, effects) {`,
      ...queue,
      ...(start.statements.length === 1 ? start : this.#declared(start)).lines(2),
      '  },',
      '  step(state, event, effects) {',
      ...queue,
      `    return settle(${reacting.call('state')}, ${args});`,
      '  },',
    ];
  }
}

/** A generated function, and the code that calls it for a state. */
interface Written {
  readonly text: string;
  readonly call: (state: string) => string;
}

interface Settling {
  readonly reacting: Written;
  readonly eventless?: Written | undefined;
  /** True if the chart raises events. */
  readonly raises: boolean;
}

const settled = (raises: boolean): readonly Local[] => (raises ? ['effects', 'raised'] : ['effects']);

function startParameters({ uses }: Body): readonly string[] {
  if (uses.has('effects')) return [uses.has('input') ? 'input' : '_input', 'effects'];
  return uses.has('input') ? ['input'] : [];
}

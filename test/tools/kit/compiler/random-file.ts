/**
 * Random chart files as people write them: with classes, environment variables and statements at the top,
 * with timers and invoked logic, and with code that throws.
 */

import type { SeededRandom } from '../../../../tools/lib/seeded-random.ts';

interface Form {
  /**
   * The top-level code. It may export `touch`, which the program calls, and whose result a promise throws.
   */
  readonly top?: string;
  /** A number that depends on it. `error` is that of the current event. */
  readonly value?: string;
  /** What it adds to the actions of a transition, to the first state, or to the named delays. */
  readonly action?: string;
  readonly state?: string;
  readonly delay?: string;
  /** The compiler may refuse it. It must compile all others. */
  readonly isUnsafe?: boolean;
}

/** It stands for a package with a state, and for a module with the project's settings. */
export const LIBRARY = `let factor = 1;
export const setFactor = (value: number) => (factor = value);
export const scaled = (value: number) => value * factor;
export class Refused extends Error {}
export const leaseMs = Number(process.env.CHART_MS ?? 10);
export const limits = { most: 1 };
limits.most = leaseMs;
`;

const environment = 'Number(process.env.CHART_MS ?? 10)';

const FORMS: readonly Form[] = [
  { top: 'export const prices = { pear: 3 };', value: 'prices.pear' },
  { top: 'const sizes = new Map([[1, 4]]);', value: '(sizes.get(1) ?? 0)' },
  { top: 'class Coin { cents = 5; }', value: 'new Coin().cents' },
  { top: 'const seen: number[] = [];', value: 'seen.push(1)' },
  { top: `export const limit = ${environment};`, value: 'limit' },
  { top: 'void console.debug;\nconst unit = 2;', value: 'unit' },
  { top: "import './setup.ts';", value: 'scaled(2)' },
  { value: 'limits.most' },
  { top: 'export const touch = () => new Refused();', value: 'Number(error instanceof Refused)' },
  { top: "import './script.ts';", value: "Number(Reflect.get(globalThis, 'chartScript'))" },
  { top: `const most = ${environment};\nexport const port = ${environment};`, value: 'most' },
  {
    top: 'const sizes = [1, 2];\nconst half = (n: number) => n / 2;\nexport const halves = sizes.map(half);',
    value: 'sizes.length',
  },
  {
    top: 'const api = { tries: 2 };\nexport const load = fromPromise(() => fetch(`${api.tries}`));',
    value: 'api.tries',
  },
  {
    top: `const config = { ms: 12, port: ${environment} };`,
    state: 'after: { [config.ms]: { actions: assign({ n: 9 }) } }',
  },
  { top: "import { factor } from './plugin.ts';\nexport const plugins = [factor];", value: 'scaled(2)' },
  { top: 'const sizes = [2, 1];\nexport const sorted = () => [...sizes].sort();', value: 'sizes.length' },
  { delay: 'leaseMs' },
  { top: `const waitMs = ${environment};`, delay: 'waitMs * 2' },
  { top: 'const bump = { n: ({ context }: Scope) => context.n + 1 };', action: 'assign({ ...bump })' },
  { top: 'const twice = { n: ({ context }: Scope) => context.n * 2 };', action: 'assign(twice)' },
  { action: 'assign({ items: [] })', value: 'context.items.push(1)' },
  {
    top: 'export class Declined extends Error {}\nexport const touch = () => new Declined();',
    value: 'Number(error instanceof Declined)',
    isUnsafe: true,
  },
  {
    top: 'class Late extends Error {}\nexport function touch() { return new Late(); }',
    value: 'Number(error instanceof Late)',
    isUnsafe: true,
  },
  {
    top: 'const rates = { tax: 1 };\nexport const touch = () => { rates.tax++; };',
    value: 'rates.tax',
    isUnsafe: true,
  },
  {
    top: 'const users = [{ age: 1 }];\nexport const touch = () => { for (const user of users) user.age += 1; };',
    value: '(users[0]?.age ?? 0)',
    isUnsafe: true,
  },
  { top: 'setFactor(3);', value: 'scaled(2)', isUnsafe: true },
  { top: 'const _factor = setFactor(3);', value: 'scaled(2)', isUnsafe: true },
  {
    top: 'const fees: number[] = [];\nconst fill = (list: number[]) => list.push(7);\nfill(fees);',
    value: 'fees.length',
    isUnsafe: true,
  },
  { state: 'after: { [leaseMs]: { actions: assign({ n: 9 }) } }', isUnsafe: true },
  { state: 'exit: leaseMs > 10 ? assign({ n: 8 }) : undefined', isUnsafe: true },
  { state: "always: leaseMs > 10 ? { target: 'b' } : undefined", isUnsafe: true },
  ...['leaseMs > 10 ? slow : fast', '((): typeof fast => ({ ...fast, ms: leaseMs }))()'].map((config) => ({
    top: `const slow = { ms: 40 };\nconst fast = { ms: 4 };\nconst config = ${config};`,
    state: 'after: { [config.ms]: { actions: assign({ n: 9 }) } }',
    isUnsafe: true,
  })),
  {
    top: 'type Config = { ms: number; port: number };\nconst config: Config = { ms: 12, port: leaseMs };',
    state: 'after: { [config.ms]: { actions: assign({ n: 9 }) } }',
  },
  { delay: 'limits.most' },
  ...['{ n: 1, next() { return ++this.n; } }', '((n) => ({ next: () => ++n }))(1)'].map((counter) => ({
    top: `const counter = ${counter};\nexport const touch = () => counter.next();`,
    value: 'counter.next()',
    isUnsafe: true,
  })),
  {
    top: 'const rates = { tax: 1 };\nclass Boot { static { rates.tax = 2; } }',
    value: 'rates.tax',
    isUnsafe: true,
  },
  {
    top: "const digits = new Intl.NumberFormat('en');\nexport const format = (n: number) => digits.format(n);",
    value: 'format(1000).length',
  },
  { top: "export const deadline = new Date('2030-01-01').getTime();", value: 'deadline' },
  { top: 'const here = import.meta.url;', value: "Number(here.includes('/spec/'))", isUnsafe: true },
];

/** Kinds of value that hold an object with a field `n`, each with a way to that object. */
const VALUES = [
  ['{ n: 1 }', 'data'],
  ['{ inner: { n: 1 } }', '({ ...data }).inner'],
  ['{ inner: { n: 1 } }', 'Object.entries(data)[0]![1]'],
  ['{ inner: { n: 1 } }', '(({ inner }) => inner)(data)'],
  ['[{ n: 1 }]', 'data.slice().sort((a, b) => a.n - b.n)[0]!'],
  ['[{ n: 1 }]', 'data.map((each) => ({ each }))[0]!.each'],
  ['[{ n: 1 }]', 'data.reduce((_, each) => each, { n: 0 })'],
  ['[{ n: 1 }]', 'new Map(data.map((each) => [1, each])).get(1)!'],
  ['[{ n: 1 }]', 'data.flatMap((each) => each)[0]!'],
  ['{ n: 1 }', '[{ n: 0 }].concat(data)[1]!'],
  ['[[{ n: 1 }]]', 'data.flat()[0]!'],
  ['new Map([[1, { n: 1 }]])', '[...data][0]![1]'],
  ['new Set([{ n: 1 }])', 'Array.from(data).find(({ n }) => n > 0)!'],
] as const;

/** Kinds of use of that object, for which `$` stands. */
const READS = ['[$.n, 0].sort()', 'JSON.stringify($)', '({ ...$ }).n++', 'peek($)'];
const CHANGES = ['$.n++', '[$.n] = [7]', "Reflect.set($, 'n', 7)", 'poke($)', '[$].forEach(poke)'];

function composedForm(random: SeededRandom): Form {
  const [value, object] = random.pick(VALUES);
  const use = random.pick([...READS, ...CHANGES]);
  const code = use.replace('$', object);
  const top = `const data = ${value};
const peek = (item: { n: number }) => item.n;
function poke(item: { n: number }) { const alias = item; alias.n += 1; }
${random.pick(['', 'export const result = ', 'export const touch = () => void '])}(${code});`;
  return { top, value: `${object}.n`, isUnsafe: CHANGES.includes(use) };
}

export const EVENTS = ['A', 'B', 'C'];
const STATES = ['a', 'b', 'c'];

export interface RandomFile {
  readonly text: string;
  readonly mayBeRefused: boolean;
}

/** The file imports `LIBRARY` from `./library.ts`. */
export function randomFile(random: SeededRandom): RandomFile {
  const form = random.chance(0.4) ? composedForm(random) : random.pick(FORMS);
  return { text: new FileText(random, form).text(), mayBeRefused: form.isUnsafe === true };
}

class FileText {
  readonly #random: SeededRandom;
  readonly #form: Form;
  readonly #throwShare: number;

  constructor(random: SeededRandom, form: Form) {
    this.#random = random;
    this.#form = form;
    this.#throwShare = random.pick([0, 0.1]);
  }

  text(): string {
    const { top = '', value = '0', delay = '20' } = this.#form;
    const states = STATES.map((name) => `${name}: { ${this.#state(name)} }`);
    const flat = `initial: 'a', states: { ${states.join(',\n')}, end: { type: 'final' } }`;
    // A parallel chart is compiled to a table instead of functions.
    const body = this.#random.chance(0.3)
      ? `type: 'parallel', states: { main: { ${flat} }, other: {} }`
      : flat;
    return `import {
  assign, cancel, emit, fromCallback, fromPromise, raise, sendTo, setup, spawnChild,
} from 'xstate';
import { leaseMs, limits, Refused, scaled, setFactor } from './library.ts';
${top}
type Context = { n: number; items: number[] };
type Scope = { context: Context };
const fail = (n: number) => { if (n % 2 === 0) throw new Error('thrown by the chart'); return n; };
function mix(context: Context, event: object): number {
  const { error } = event as { error?: unknown };
  return (context.n * 3 + JSON.stringify(event).length + ${value}) % 101;
}
export const machine = setup({
  types: {
    context: {} as Context,
    events: {} as { type: 'A' | 'B' | 'C' | 'xstate.done.actor.extra' | 'xstate.error.actor.extra' },
    emitted: {} as { type: 'Said'; n: number },
  },
  actors: {
    job: fromPromise<number, number>(async () => 1),
    link: fromCallback<{ type: string }, number>(() => {}),
  },
  delays: { fixed: ${delay}, computed: ({ context }) => ${this.#number()} % 30 },
}).createMachine({
  context: { n: 1, items: [] },
  on: {
    'xstate.done.actor.extra': { actions: ${this.#actions()} },
    'xstate.error.actor.extra': { actions: ${this.#actions()} },
  },
  ${body},
});
`;
  }

  #number(): string {
    return this.#random.chance(this.#throwShare) ? 'fail(context.n)' : 'context.n';
  }

  #state(name: string): string {
    const random = this.#random;
    const own = name === 'a' ? this.#form.state : undefined;
    const input = `input: ({ context }) => ${this.#number()}`;
    const onError = random.chance(0.8) ? `onError: ${this.#transition()}` : '';
    const job = `{ src: 'job', ${input}, onDone: ${this.#transition()}, ${onError} }`;
    const hasLink = random.chance(0.4);
    const invokes = [
      ...(random.chance(0.5) ? [job] : []),
      ...(hasLink ? [`{ id: 'link', src: 'link', ${input}, ${onError} }`] : []),
    ];
    const toLink = [0, 15].map(
      (ms) => `sendTo('link', { type: 'Ping' }${ms > 0 ? `, { delay: ${ms} }` : ''})`,
    );
    const on = EVENTS.map((type) => `${type}: ${this.#transition(hasLink ? toLink : [])}`);
    const timer = `after: { ${random.pick(['fixed', 'fixed', 'computed', '25'])}: ${this.#transition()} }`;
    return [`entry: ${this.#actions()}`, `invoke: [${invokes}]`, `on: { ${on} }`, own ?? timer].join(', ');
  }

  /** `staying` are actions that only a transition without a target may have. */
  #transition(staying: readonly string[] = []): string {
    const random = this.#random;
    const holds = `${this.#number()} % 7 > 0`;
    const gap = () => random.pick([' ', '\n']);
    const block = `{${gap()}if (${holds}) return true;${gap()}return false;${gap()}}`;
    const guard = `guard: ({ context }) => ${random.pick([holds, block])}`;
    if (staying.length > 0 && random.chance(0.5)) return `{ ${guard}, actions: ${random.pick(staying)} }`;
    const target = random.chance(0.03) ? 'end' : random.pick(STATES);
    return `{ ${guard}, ${random.chance(0.7) ? `target: '${target}', ` : ''}actions: ${this.#actions()} }`;
  }

  #actions(): string {
    const random = this.#random;
    const others = [
      `emit(({ context }) => ({ type: 'Said', n: ${this.#number()} }))`,
      `({ context }) => void ${this.#number()}`,
      `raise({ type: '${random.pick(EVENTS)}' }, { delay: ${random.between(11, 40)}, id: 'later' })`,
      "cancel('later')",
      `spawnChild('job', { id: 'extra' as never, input: ({ context }: Scope) => ${this.#number()} })`,
      ...Array(2).fill(this.#form.action ?? "emit({ type: 'Said', n: 0 })"),
    ];
    const mix = `assign({ n: ({ context, event }) => mix(context, event) + ${this.#number()} % 2 })`;
    return `[${[mix, ...others.filter(() => random.chance(0.2))].join(', ')}]`;
  }
}

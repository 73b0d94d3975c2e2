/** Unusual ways to write a chart, by the name of their file. */

export const fileOf = (chart: string, declarations = '', setup = '') => `import {
  and, assign, emit, enqueueActions, fromPromise, not, raise, setup, stateIn,
} from 'xstate';
type Counter = { n: number };
type Input = { type: 'A' | 'B' | 'C'; n: number };
${declarations}
export const machine = setup({
  types: { context: {} as Counter, events: {} as Input, emitted: {} as { type: 'Said'; text: string } },
  delays: { '5s': 5 * 1000 },
  actors: { load: fromPromise(async () => 1) },
  ${setup}
}).createMachine({ context: { n: 1 }, ${chart} });
`;

const count = 'assign({ n: ({ context }) => context.n + 1 })';
const enqueued = (callback: string, declarations = '', setup = '') =>
  fileOf(
    `on: { A: { actions: enqueueActions(${callback}) }, B: { actions: ${count} } }`,
    declarations,
    setup,
  );
const history = (initial: string, last: string, more = '') =>
  fileOf(`initial: 'off', states: {
    off: { id: 'off', entry: ${count}, on: { A: 'on.last', B: 'on' } },
    on: { initial: '${initial}', on: { A: 'off' }, states: {
      one: { on: { B: 'two' } },
      two: { initial: 'x', states: { x: {}, y: {} } },
      last: { ${last} },
      ${more}
    } },
  }`);
const hiddenMachine = fileOf("on: { A: { actions: 'a' } }", '', 'actions: { a() {} }').replace('export ', '');
const nestedFinal = "initial: 'x', states: { x: { on: { A: 'y' } }, y: { type: 'final' } }";
const ending = (more = '') =>
  fileOf(`initial: 'a', exit: ${count}, output: ({ context }) => { const { n } = context; return { n }; },
    states: { a: { on: { A: 'b' } }, b: { type: 'final' }, ${more} }`);

const paused = (on: string, resume: string) =>
  fileOf(`initial: 'on', states: {
    on: { ${on}, on: { A: 'off' } },
    off: { entry: ${count}, on: { A: '${resume}' } },
  }`);
const oneAndTwo = "one: { on: { B: 'two' } }, two: { on: { B: 'one' } }";

/** These need no table, so their `value` must remain a path: applications may have stored it. */
export const pathCharts: Readonly<Record<string, string>> = {
  initialHistoryOfRoot: fileOf(`initial: 'last', states: {
    one: { initial: 'x', entry: ${count}, states: { x: {} }, on: { A: 'two' } },
    two: { on: { A: 'one' } },
    last: { type: 'history', target: 'one' },
  }`),
  initialHistoryEnteredOnce: paused(
    `initial: 'last', states: { ${oneAndTwo}, last: { type: 'history', target: 'one' } }`,
    'on.last',
  ),
  unusedDefaultOfHistory: paused(
    `initial: 'one', states: {
      ${oneAndTwo}, last: { type: 'history', target: 'deep' }, deep: { type: 'history', history: 'deep' },
    }`,
    'on.last',
  ),
};

/** These must take the same steps as in XState. */
export const compiledCharts: Readonly<Record<string, string>> = {
  ...pathCharts,
  initialHistoryEnteredAgain: paused(
    `initial: 'last', states: { ${oneAndTwo}, last: { type: 'history', target: 'one' } }`,
    'on',
  ),
  historyOfHistory: fileOf(`initial: 'off', states: {
    off: { on: { A: 'on.last' } },
    on: { initial: 'one', states: {
      ${oneAndTwo}, last: { type: 'history', target: 'other' }, other: { type: 'history', target: 'two' },
    } },
  }`),
  immutableValueWithAdd: fileOf(
    `on: { A: { guard: ({ context }) => context.n < price.cents + total, actions: ${count} } }`,
    'const price = { cents: 1, add: (cents: number) => 1 + cents };\nconst total = price.add(1);',
  ),
  eventOfAnyType: fileOf(
    "on: { A: { actions: 'set' } }",
    '',
    'actions: { set: assign({ n: ({ event }: any) => event.other ?? 3 }) }',
  ),
  computedSpread: fileOf(
    `on: { A: { actions: ${count} } }, ...named()`,
    "const named = () => ({ id: 'm' });",
  ),
  guardsWithEqualBodies: fileOf(`on: {
    A: { guard: ({ context: { n } }) => n > 1, actions: ${count} },
    B: { guard: ({ event: { n } }) => n > 1, actions: ${count} },
  }`),
  negatedComparison: fileOf(`on: {
    A: { guard: not(({ context, event }) => Math.abs(context.n) < Math.abs(event.n)), actions: ${count} },
    B: { actions: ${count} },
  }`),
  spreadBranches: fileOf(
    `on: { A: [...first, { actions: ${count} }, { actions: assign({ n: 9 }) }] }`,
    'const never = { guard: () => false }; const first = [never, never] as const;',
  ),
  spreadGuards: fileOf(
    `on: { A: { guard: and([...all, and([])]), actions: ${count} } }`,
    'const all = [({ context }: { context: Counter }) => context.n < 3] as const;',
  ),
  computedDelay: fileOf(`after: { [5 * SECOND]: { actions: ${count} } }`, 'const SECOND = 1000;'),
  delayWithDigit: fileOf("initial: 'a', states: { a: { after: { '5s': 'b' } }, b: {} }"),
  factoryArgument: fileOf(
    'on: { A: { actions: times(1 + 2) } }, entry: assign({ n: 2 })',
    `const times = (factor: number) =>
      assign<Counter, Input, undefined, Input, never>({ n: ({ context }) => context.n * factor });`,
  ),
  factoryAndConstant: fileOf(
    'on: { A: { actions: set(5) } }',
    `const step = 2;
    const add = ({ context }: { context: Counter }) => ({ n: context.n + step });
    const set = (step: number) => assign<Counter, Input, undefined, Input, never>(add);`,
  ),
  factoryWithFields: fileOf(
    'on: { A: { actions: set({ n: ({ context }: { context: Counter }) => context.n + 1 }) } }',
    'const set = (fields: any) => assign<Counter, Input, undefined, Input, never>(fields);',
  ),
  factoryCalledLog: fileOf(
    "on: { A: { actions: log('text') } }",
    `const log = (text: string) =>
      emit<Counter, Input, undefined, Input, { type: 'Said'; text: string }>({ type: 'Said', text });`,
  ),
  functionsByName: `import { assign, createMachine, enqueueActions } from 'xstate';
    function initial() { return { n: 1 }; }
    function result({ context }: any) { return context.n; }
    function add({ context }: any, by: number) { return { n: context.n + by }; }
    function twice({ context, enqueue }: any) { enqueue.assign({ n: context.n * 2 }); }
    export const machine = createMachine({
      types: {} as { context: { n: number } },
      context: initial, output: result, initial: 'a',
      states: {
        a: { on: { A: { actions: { type: 'add', params: 3 } }, B: { actions: 'twice' }, C: 'b' } },
        b: { type: 'final' },
      },
    }, { actions: { add: assign(add as any), twice: enqueueActions(twice) } });`,
  defaultParams: fileOf(
    "on: { A: { actions: { type: 'add', params: undefined } } }",
    '',
    'actions: { add: assign(({ context }, by: number | undefined = 4) => ({ n: context.n + by })) }',
  ),
  namesOfGeneratedCode: enqueued(
    "({ enqueue }) => { enqueue.assign({ n: before }); enqueue('settle'); enqueue.raise({ type: 'B', n: 0 }); }",
    'const before = 7;',
    `actions: { settle: ${count} }`,
  ),
  commentedContext: `import { createMachine } from 'xstate';
    export const machine = createMachine({ on: { A: {} }, context: {
      // The only field.
      n: 1,
    } });`,
  defaultExport: `import { createMachine } from 'xstate';
    const child = createMachine({ context: { n: 1 } });
    export default createMachine({ context: { n: 2 }, on: { A: {} } });`,
  providedForTests: `${fileOf("on: { A: { actions: 'count' } }", '', `actions: { count: ${count} }`)}
    export const mocked = () => machine.provide({ actions: { count: () => {} } });`,
  providedInFunction: `${hiddenMachine}
    const complete = () => machine.provide({ actions: { a: ${count} } });
    export default complete();`,
  providedAfterFactory: `${hiddenMachine.replace('const machine =', 'const create = () =>')}
    export const machine = create().provide({ actions: { a: ${count} } });`,
  providedToArgument: `${hiddenMachine}
    function complete(base: typeof machine) {
      const result = base.provide({ actions: { a: ${count} } });
      return result;
    }
    export const whole = complete(machine);`,
  providedBeforeOther: `${hiddenMachine}
    const other = setup({}).createMachine({ context: { n: 7 } });
    export const whole = machine.provide({ actions: { a: ${count} } });`,
  providedByAssignment: `${hiddenMachine.replace('const machine', 'let machine')}
    machine = machine.provide({ actions: { a: ${count} } });
    export default machine;`,
  wrappedMachine: `import { createMachine } from 'xstate';
    const child = createMachine({ context: { n: 1 } });
    const same = <Value>(...values: Value[]) => values[0];
    export const machine = same(createMachine({ context: { n: 2 }, on: { A: {} } }));`,
  providedInPart: `${hiddenMachine.replace('a() {}', `a: ${count}, b() {}`)}
    const options: { actions: { a?: () => void; b?: () => void } } = { actions: { b() {} } };
    export const whole = machine.provide(options);`,
  assignedParams: fileOf(
    "on: { A: { actions: { type: 'add', params: 9 } } }",
    '',
    'actions: { add: assign(({ context }, by: number) => { by %= 5; return { n: context.n + by }; }) }',
  ),
  stateInCheck: fileOf(`initial: 'a', states: { a: { on: { B: 'b' } }, b: {} },
    always: { guard: ({ event }) => event.n > 2, target: '.b' },
    on: { A: { actions: enqueueActions(({ check, enqueue }) => {
      if (check(stateIn('a'))) enqueue.assign({ n: 0 });
    }) } }`),
  changedAfterEnqueue: enqueued(`({ context, enqueue }) => {
    let step = 1;
    const seen: number[] = [];
    enqueue.assign({ n: step });
    enqueue.emit({ type: 'Said', text: \`\${step} \${seen}\` });
    enqueue.assign(({ context }) => ({ n: context.n + step + seen.length }));
    step = 10;
    if (context.n > 11) return;
    for (const each of [1, 2]) {
      enqueue.emit(() => ({ type: 'Said', text: \`\${step} \${each}\` }));
      seen.push(step++);
    }
  }`),
  spawnWithoutId: `import { fromPromise, setup, spawnChild } from 'xstate';
    export const machine = setup({ actors: { load: fromPromise(async () => 1) } }).createMachine({
      on: { A: { actions: spawnChild('load') } },
    });`,
  returnedEnqueue: enqueued(`({ context, enqueue }) => {
    if (context.n === 1) return enqueue.assign({ n: 5 });
    enqueue.assign({ n: 1 });
  }`),
  localsOfEnqueue: enqueued(
    `({ context: { n }, event, enqueue }) => {
      const limit = n + 1;
      [1, 2].forEach((each) => enqueue.emit({ type: 'Said', text: \`\${each}\` }));
      enqueue.assign({ n: limit })
      enqueue.assign(({ context }) => { const sum = context.n + limit; return { n: sum % 7 }; });
      enqueue.raise({ ...event, type: 'B' });
    }`,
    'function limit() { return 0; }',
  ),
  ownCheck: enqueued(
    '({ context, enqueue }) => { if (check(context.n)) enqueue.assign({ n: 0 }); }',
    'const check = (n: number) => n > 2;',
  ),
  raiseWithoutDelay: fileOf(
    `on: { A: { actions: raise({ type: 'B', n: 0 }, { id: 'b' }) }, B: { actions: ${count} } }`,
  ),
  constantOptions: fileOf(
    "on: { A: { actions: raise({ type: 'B', n: 0 }, later) } }",
    "const later = { delay: 100, id: 'b' };",
  ),
  templateLines: fileOf(`on: { A: { actions: emit(({ context }) => ({ type: 'Said', text: \`one

      two \${context.n} \\
three \\\\
four\` })) } }`),
  eventInText: fileOf(`initial: 'a', states: {
    a: { ${nestedFinal}, onDone: 'b' },
    b: { entry: emit({ type: 'Said', text: 'last event, thanks' }) },
  }`),
  wildcardForDone: fileOf(`initial: 'a', states: { a: { ${nestedFinal} } },
    on: { '*': { actions: emit(({ event }) => ({ type: 'Said', text: event.type })) } }`),
  eventlessAfterDone: fileOf(
    `initial: 'a', states: { a: { ${nestedFinal} } },
    always: { guard: () => true, actions: emit({ type: 'Said', text: '' }) }`,
  ),
  undeclaredWildcard: `import { createMachine } from 'xstate';
    export const machine = createMachine({ initial: 'a', states: {
      a: { on: { 'key.*': 'b', 'key.up.*': 'c' } },
      b: { after: { 10: { guard: () => false } }, on: { 'xstate.*': 'a' } },
      c: { on: { A: 'a' } },
    } });`,
  outputBeforeExit: ending(),
  outputBeforeExitInTable: ending("c: { type: 'parallel', states: { p: {} } }"),
  outputAtStart: fileOf("initial: 'a', output: 7, states: { a: { type: 'final' } }"),
  nestedHistoryTarget: history('one', "type: 'history', target: 'two.y'"),
  nestedHistoryTargetInTable: history(
    'one',
    "type: 'history', target: 'two.y'",
    "both: { type: 'parallel', states: { p: {} } }",
  ),
  outsideHistoryTarget: history('one', "type: 'history', target: '#off'").replace(
    "initial: 'off',",
    `initial: 'off', entry: ${count},`,
  ),
  outsideHistoryTargetFromInside: history(
    'three',
    "type: 'history', target: '#off'",
    "three: { on: { B: 'last' } }",
  ),
  initialHistory: history('last', "type: 'history', target: 'two'"),
  historyWithoutType: history('one', "history: 'deep'"),
  historyOfActiveParent: fileOf(`initial: 'on', states: { on: { initial: 'one', states: {
    one: { on: { A: 'two.last', B: 'last' } },
    two: { initial: 'x', on: { A: 'one' }, states: { x: {}, last: { type: 'history' } } },
    last: { type: 'history' },
  } } }`),
  repeatedStateIn: fileOf(`initial: 'a', states: { a: { on: { B: 'b' } }, b: {} }, on: { A: [
    { guard: stateIn('a'), actions: ${count} },
    { guard: and([stateIn('a'), () => true]) },
  ] }`),
  historyOfReentry: fileOf(`initial: 'on', states: { on: { id: 'on', initial: 'one', states: {
    one: { on: { A: 'two', B: 'last', C: '#on' } },
    two: { on: { A: 'one' } },
    last: { type: 'history', target: 'two' },
  } } }`),
};

const untyped = (chart: string) =>
  `import { assign, sendParent, sendTo, setup } from 'xstate';
  export const machine = setup({ types: { events: {} as { type: 'A'; name: string } } }).createMachine({
    ${chart}
  });`;

/** These do not declare the type of their context. */
export const untypedCharts: Readonly<Record<string, string>> = {
  untypedParallel: untyped("type: 'parallel', states: { a: {}, b: {} }, on: { A: {} }"),
  narrowContext: untyped(`context: { owner: null, names: [] }, on: { A: { actions: assign({
    owner: ({ event }) => event.name, names: ({ context, event }) => [...context.names, event.name],
  }) } }`),
  missingContext: untyped('on: { A: { actions: assign({ n: ({ context }) => (context.n ?? 0) + 1 }) } }'),
  untypedInput: untyped('context: ({ input }) => ({ n: (input as { n: number }).n }), on: { A: {} }'),
  untypedSender: untyped(
    "on: { A: { actions: [sendParent({ type: 'Up' }), sendTo('a', { type: 'Down' })] } }",
  ),
};

const hidden = "The compiled code needs the name 'event' here, but a local variable has that name.";

/** These must be refused, with a problem that begins as given. */
export const refusedCharts: Readonly<Record<string, readonly [problem: string, text: string]>> = {
  computedState: [
    'These actions cannot be read',
    fileOf("initial: 'a', states: { a: state() }", 'const state = () => ({ entry: () => {} });'),
  ],
  setFilledByLoop: [
    'This code runs when its file is loaded',
    fileOf(
      'on: { A: { guard: ({ context }) => small.has(context.n) } }',
      'const small = new Set<number>();\nfor (const n of [0, 1]) small.add(n);',
    ),
  ],
  overriddenGuard: [
    'This spread cannot be read',
    fileOf(
      'on: { A: { guard: () => true, ...never() } }',
      'const never = (): object => ({ guard: () => false });',
    ),
  ],
  changedByObjectAssign: [
    'This code runs when its file is loaded',
    fileOf(
      'on: { A: { guard: () => limits.most > 1 } }',
      'const limits = { most: 1 };\nObject.assign(limits, { most: 2 });',
    ),
  ],
  changedEnvironment: [
    'This code runs when its file is loaded',
    fileOf('on: { A: {} }', "process.env.CHART_ZONE = 'Tokyo';"),
  ],
  exportedEmptySet: [
    "'seen' has an identity",
    fileOf('on: { A: { guard: () => seen.has(1) } }', 'export const seen = new Set<number>();'),
  ],
  chosenObject: [
    "The states, names or delays of the chart depend on 'process'",
    fileOf(
      "initial: flags.skips ? 'b' : 'a', states: { a: {}, b: {} }",
      'const on = { skips: true }, off = { skips: false };\nconst flags = process.env.CHART_MODE ? on : off;',
    ),
  ],
  ownLocation: [
    "'import.meta.url' would refer",
    fileOf("on: { A: { guard: () => import.meta.url !== '' } }"),
  ],
  randomSource: [
    "The states, names or delays of the chart depend on 'Math'",
    fileOf("invoke: { src: Math.random() < 2 ? 'load' : 'load' }"),
  ],
  computedBranches: [
    'These actions cannot be read',
    fileOf(
      'on: { A: [...none(), { actions: () => {} }] }',
      'const none = (): { actions: () => void }[] => [];',
    ),
  ],
  overriddenActions: [
    'These actions cannot be read',
    fileOf(
      "entry: 'a', ...more()",
      "const more = (): { entry?: 'b' } => ({ entry: 'b' });",
      'actions: { a() {}, b() {} }',
    ),
  ],
  computedInvoke: [
    'This input cannot be read',
    fileOf('invoke: load()', "const load = () => ({ src: 'load', input: 1 }) as const;"),
  ],
  computedOutput: ['This output cannot be read', fileOf('...more()', 'const more = () => ({ output: 1 });')],
  computedProvide: [
    "The action 'a' cannot be read",
    fileOf("entry: 'a'", 'const real = () => ({ actions: { a() {} } });', 'actions: { a() {} }').replace(
      /;\n$/,
      '.provide(real());',
    ),
  ],
  computedOptions: [
    'These options cannot be read',
    fileOf("entry: raise({ type: 'B', n: 0 }, later())", 'const later = () => ({ delay: 1 });'),
  ],
  computedFunction: [
    'The function that this expression evaluates to cannot be read',
    fileOf('entry: assign(updates.reset)', 'const updates = { reset: () => ({ n: 0 }) };'),
  ],
  restOfFactory: [
    'The result of sum() cannot be read',
    fileOf('entry: sum(1, 2)', 'const sum = (...all: number[]) => assign({ n: all.length });'),
  ],
  hiddenEvent: [
    hidden,
    fileOf('on: { A: { guard: ({ event: e }) => [{ n: 0 }].some((event) => event.n === e.n) } }'),
  ],
  hiddenFromRule: [
    hidden,
    enqueued(
      "({ context, enqueue }) => { for (const event of [context]) enqueue('copy'); }",
      '',
      'actions: { copy: assign({ n: ({ event }) => event.n }) }',
    ),
  ],
  assignedParameter: [
    "Assigning to the parameter 'n'",
    fileOf('on: { A: { guard: ({ context: { n } }) => { n += 1; return n > 2; } } }'),
  ],
  enqueueAsValue: [
    'This callback uses `enqueue`',
    enqueued('({ context, enqueue }) => context.n > 1 && enqueue.assign({ n: 0 })'),
  ],
  taggedLines: [
    'A tagged template with several lines',
    fileOf("entry: emit({ type: 'Said', text: String.raw`a\nb` })"),
  ],
  localOfFactory: [
    "'limit' is a local variable",
    `import { createMachine } from 'xstate';
    export const limit = 1;
    export function create() {
      const limit = 2;
      return createMachine({ on: { A: { guard: () => limit > 1 } } });
    }`,
  ],
  missingHistoryTarget: ["The history state 'last'", history('one', "type: 'history', target: 'three'")],
};

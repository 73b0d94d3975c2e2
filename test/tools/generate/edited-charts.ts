/** A small chart as source text, and the edits that an XState user might make to it. */

import { ts } from 'ts-morph';
import { SeededRandom } from '../../../tools/lib/seeded-random.ts';

const guards = ['isEven', 'isSmall', 'isThird'];
const actions = ['increment', 'triple', 'halve'];
const delays = ['brief', 'medium', 'long'];

/** The conditions and new values of a counter `n`. Every combination of the conditions occurs. */
export const conditions = { isEven: 'n % 2 === 0', isSmall: 'n < 8', isThird: 'n % 3 === 0' };
export const updates = { increment: '(n + 1) % 17', triple: '(3 * n + 2) % 17', halve: 'n >> 1' };

const chartText = `import { and, assign, not, or, setup } from 'xstate';
import { isEven, isSmall, isThird, increment, triple, halve } from '../rules/counting.ts';
import { liftPlainRules } from './lift-plain-rules.ts';
const { liftAction, liftGuard } = liftPlainRules();
const liftGuards = (rules) =>
  Object.fromEntries(Object.keys(rules).map((key) => [key, liftGuard(rules[key])]));
type Sent = 'Push' | 'Pull' | 'Turn';
const counter = setup({
  types: { context: {} as CounterState, events: {} as CounterEvent },
  guards: { ...liftGuards({ ${guards.map((name) => `${name}: ${name}`).join(', ')} }) },
  actions: { ${actions.map((name) => `${name}: liftAction(${name})`).join(', ')} },
  delays: { 'brief': 2, 'medium': 5, 'long': 9 },
});
export const machine = counter.createMachine({
  id: 'counter',
  context: { n: 0 },
  initial: 'idle',
  states: {
    'idle': {
      entry: ['increment', 'triple'],
      after: { 'medium': [{ guard: or(['isEven', 'isThird']), target: 'busy' }, { actions: 'halve' }] },
      on: {
        'Push': [
          { guard: not(or(['isEven', 'isSmall'])), target: 'busy' },
          { guard: and(['isThird', or(['isEven', 'isSmall'])]), actions: ['halve', 'triple'] },
        ],
      },
    },
    'busy': {
      exit: 'triple',
      after: { 'long': { target: 'idle' } },
      initial: 'warm',
      states: {
        'warm': { after: { 'brief': { target: 'hot', actions: 'increment' } } },
        'hot': { always: { guard: and(['isSmall', not('isThird')]), target: 'warm' } },
      },
      on: { 'Pull': { guard: not(and(['isEven', 'isSmall'])), target: 'busy', reenter: true } },
    },
  },
  on: { 'Push': { actions: 'increment' }, 'Pull': { actions: 'triple' }, 'Turn': { actions: 'increment' } },
});
`;

type Edit = (text: string, random: SeededRandom) => string;

const rebind: Edit = (text, random) => {
  const names = random.pick([guards, actions]);
  // The two may be the same, which leaves the chart as it was.
  const [name, other] = [random.pick(names), random.pick(names)];
  const options =
    names === guards
      ? `{ guards: liftGuards({ ${name}: ${other} }) }`
      : `{ actions: { ${name}: liftAction(${other}) } }`;
  const imported = new RegExp(`(?<=^import .*[{,] )${name}(?=,| })`, 'm');
  return random.pick([
    text.replace(boundValue(name), other),
    text.replace(imported, `${other} as ${name}`),
    declare(text.replace(imported, `${other} as ${name}Rule`), `const ${name} = ${name}Rule;`),
    declare(
      text.replace(imported, `${other} as ${name}Rule`),
      `const { ${name} } = { ${name}: ${name}Rule };`,
    ),
    text.replace(/;\n$/, `.provide(${options});\n`),
    text.replace(';\nexport const', `.extend(${options});\nexport const`),
  ]);
};

const wrap: Edit = (text, random) => {
  const [guard, action] = [random.pick(guards), random.pick(actions)];
  const [one, other] = guards.filter((name) => name !== guard);
  const append = (code: string) => text.replace(/ },\n(?= {2}actions)/, `, ${code} },\n`);
  const override = (code: string) => append(`${guard}: ${code}`);
  return random.pick([
    text.replace(boundValue(guard), `({ context }: any) => !${guard}({ context })`),
    text.replace(boundValue(guard), `function ${guard}() { return true; }`),
    text.replace(boundValue(action), `({ context }: any) => halve({ context: ${action}({ context }) })`),
    declare(append('...stricter()'), `const stricter = () => ({ ${guard}: () => false });`),
    append(`...(Math.PI > 3 ? { ${guard}: () => false } : {})`),
    declare(
      text.replace('reenter: true', '$&, ...guarded()'),
      `const guarded = () => ({ guard: '${guard}' as const });`,
    ),
    override(`not('${one}')`),
    override(`or(['${one}', '${other}'])`),
    override('({ context }) => context.n > 4 || context.n === 1'),
  ]);
};

const nest: Edit = (text, random) =>
  replaceNode(text, random.pick(guardsIn(text)), (guard) => {
    const operands = random.pick([guard, guard, `${guard}, '${random.pick(guards)}'`]);
    return `${random.pick(['and', 'or'])}([${operands}])`;
  });

const negate: Edit = (text, random) =>
  replaceNode(text, random.pick(guardsIn(text)), (guard) => `not(${guard})`);

const rename: Edit = (text, random) => {
  const name = random.pick(['Push', 'Pull', 'Turn', 'idle', 'warm', 'hot', ...delays]);
  const plain = [`${name}Again`, 'busyWarm', 'push', 'always', 'step'];
  const punctuated = [`operator.${name}`, `${name}-now`, `${name}_NOW`, `${name} now`, `${name}'s`];
  const renamed = JSON.stringify(random.pick([...plain, ...punctuated]));
  return text.replaceAll(`'${name}'`, renamed);
};

const reorder: Edit = (text, random) => {
  const lists = nodesIn(text).map((node): readonly ts.Node[] => {
    if (ts.isArrayLiteralExpression(node)) return node.elements;
    return ts.isObjectLiteralExpression(node) ? node.properties : [];
  });
  const list = random.pick(lists.filter(({ length }) => length > 1));
  const [first, second] = [list[0] as ts.Node, random.pick(list.slice(1))];
  const half = replaceNode(text, second, () => first.getText());
  return replaceNode(half, first, () => second.getText());
};

const changeDelay: Edit = (text, random) => {
  const name = random.pick(delays);
  const length = random.pick(['1', '0.75', '7', '2 * 3', '1_000', '0', '() => 4']);
  return random.pick([
    text.replace(new RegExp(`(?<='${name}': )\\d(?=,| })`), length),
    declare(text.replace("'long': 9", '$&, ...tuned()'), `const tuned = () => ({ '${name}': ${length} });`),
    text.replace(/;\n$/, `.provide({ delays: { '${name}': ${length} } });\n`),
  ]);
};

/** Moves a part of setup() into a variable. Half of the time, a later statement changes that. */
const extract: Edit = (text, random) => {
  const [guard, other] = [random.pick(guards), random.pick(guards)];
  const object = /(?<=guards: ){.*}(?=,\n)/;
  const entry = `liftGuards({ ${guard}: ${other} }).${guard}`;
  const changes = [
    `moved.${guard} = ${entry};`,
    `Object.keys(moved).forEach((name) => { moved[name] = ${entry}; });`,
    `function tune() { Object.assign(moved, { ${guard}: ${entry} }); }\ntune();`,
  ];
  const change = random.chance(0.5) ? random.pick(changes) : '';
  return declare(text.replace(object, 'moved'), `const moved = ${object.exec(text)?.[0]};\n${change}`);
};

const edits = Object.entries({ rebind, wrap, nest, negate, rename, reorder, changeDelay, extract });
export const editKinds = edits.map(([kind]) => kind);

export interface EditedChart {
  readonly seed: number;
  /** The kind of the last edit. */
  readonly kind: string;
  readonly text: string;
  readonly events: readonly string[];
}

/** The kinds take turns. Edits of guards come first, because their faults need several levels of nesting. */
export function editedChart(seed: number): EditedChart {
  const random = new SeededRandom(seed);
  const [kind, last] = edits[seed % edits.length] as [string, Edit];
  const earlier = Array.from({ length: random.pick([0, 2, 4]) }, () => random.pick([nest, nest, negate]));
  const text = [...earlier, last].reduce((before, edit) => edit(before, random), chartText);
  const events = /type Sent = (.*);/.exec(text)?.[1]?.split(' | ') ?? [];
  return { seed, kind, text, events: events.map((quoted) => quoted.slice(1, -1)) };
}

/** Matches the rule in `name: name` and in `name: adapter(name)`. */
const boundValue = (name: string) => new RegExp(`(?<=${name}: (?:\\w+\\()?)${name}`);

const declare = (text: string, statement: string) =>
  text.replace('const counter', `${statement}\nconst counter`);

const replaceNode = (text: string, node: ts.Node, change: (code: string) => string) =>
  text.slice(0, node.getStart()) + change(node.getText()) + text.slice(node.getEnd());

function guardsIn(text: string): readonly ts.Node[] {
  return nodesIn(text).filter((node) =>
    ts.isCallExpression(node)
      ? ['and', 'or', 'not'].includes(node.expression.getText())
      : ts.isStringLiteral(node) && guards.includes(node.text),
  );
}

function nodesIn(text: string): readonly ts.Node[] {
  const below = (node: ts.Node): readonly ts.Node[] => [node, ...node.getChildren().flatMap(below)];
  return below(ts.createSourceFile('chart.ts', text, ts.ScriptTarget.Latest, true));
}

/** Random charts for XState and the generator. Each guard is another one, so every branch can be taken. */

import type { SeededRandom } from '../../../../tools/lib/seeded-random.ts';

interface RandomState {
  readonly path: string;
  readonly children: readonly RandomState[];
  readonly isParallel: boolean;
}

const events = ['A', 'B', 'C'];
const report = "emit(({ event }) => ({ type: 'F', of: event.type }))";

const keyOf = (state: RandomState | undefined) => state?.path.split('.').at(-1);

/** The text of a machine file that exports a machine called `name`. */
export function randomChart(name: string, random: SeededRandom): string {
  return new ChartText(name, random).text();
}

class ChartText {
  readonly #name: string;
  readonly #random: SeededRandom;
  readonly #all: RandomState[] = [];
  /** If false, the chart has no parallel states, and is mostly compiled to functions instead of a table. */
  readonly #mayBeTable: boolean;
  #guards = 0;

  constructor(name: string, random: SeededRandom) {
    this.#name = name;
    this.#random = random;
    this.#mayBeTable = this.#below(2) === 0;
  }

  #below(limit: number): number {
    return this.#random.below(limit);
  }

  #oneOf<Item>(items: readonly Item[]): Item {
    return items[this.#below(items.length)] as Item;
  }

  text(): string {
    const root = this.#node('', 0);
    const types = [...events, 'Stop', ...this.#all.map((_, number) => `Go${number}`)].map(
      (type) => `{ type: '${type}' }`,
    );
    return `import { assign, emit, enqueueActions, not, or, raise, setup, stateIn } from 'xstate';

export const ${this.#name} = setup({
  types: {
    context: {} as { n: number; left: number },
    events: {} as ${types.join(' | ')},
    emitted: {} as { type: 'E'; n: number } | { type: 'F'; of: string },
  },
  guards: { isRest: ({ context }, rest: number) => context.n % 5 === rest % 5 || context.n === rest },
  actions: {
    add: assign({ n: ({ context }, by: number) => (context.n + by) % 11 }),
    queue: enqueueActions(({ context, enqueue }) => {
      if (context.n > 6) enqueue.assign({ n: 0 });
      enqueue.emit({ type: 'E', n: context.n });
      enqueue.assign({ n: ({ context: now }) => now.n + 1 });
    }),
  },
}).createMachine({ id: '${this.#name}', context: { n: 0, left: 4 }, ${this.#state(root)},
  output: ({ context }) => context.n });
`;
  }

  #node(path: string, depth: number): RandomState {
    const hasChildren = depth === 0 || (depth < 3 && this.#below(5) < 2);
    const children: RandomState[] = [];
    const node = { path, children, isParallel: hasChildren && this.#mayBeTable && this.#below(4) === 0 };
    if (path !== '') this.#all.push(node);
    for (const name of hasChildren ? ['s0', 's1', 's2'].slice(this.#below(2)) : [])
      children.push(this.#node(path === '' ? name : `${path}.${name}`, depth + 1));
    return node;
  }

  #state(node: RandomState): string {
    const { path, children, isParallel } = node;
    const isRoot = path === '';
    const ways = isRoot ? this.#all.map((each, number) => `Go${number}: '${this.#idOf(each)}'`) : [];
    const stop = "Stop: { guard: ({ context }) => context.n === 3, target: '.end' }";
    const own = isRoot
      ? [`'*': { actions: ${this.#actions(0, [report])} }`]
      : events.filter(() => this.#below(2) === 0).map((event) => `${event}: [${this.#branches()}]`);
    const on = [...ways, ...(isRoot && !isParallel ? [stop] : []), ...own];
    const hasOnDone = !isRoot && children.length > 0 && this.#below(2) === 0;
    return [
      `entry: ${this.#actions()}, exit: ${this.#actions()}`,
      ...(children.length === 0 ? this.#timers(node) : []),
      `on: { ${on.join(', ')} }`,
      ...(hasOnDone ? [`onDone: { actions: ${this.#actions(1, [report])} }`] : []),
      ...(children.length === 0 ? [] : [this.#substates(node)]),
    ].join(', ');
  }

  #substates({ path, children, isParallel }: RandomState): string {
    const states = children.map((child) => `${keyOf(child)}: { ${this.#state(child)} }`);
    const inside = this.#all.filter((each) => each.path.startsWith(`${path}.`));
    const hasTarget = path !== '' && this.#below(2) === 0;
    const target = hasTarget ? `, target: '${this.#oneOf(inside).path.slice(path.length + 1)}'` : '';
    if (path !== '')
      states.push(`last: { type: 'history', history: '${this.#oneOf(['deep', 'shallow'])}'${target} }`);
    if (isParallel) return `type: 'parallel', states: { ${states.join(', ')} }`;
    const initial = hasTarget && this.#mayBeTable && this.#below(3) === 0 ? 'last' : keyOf(children[0]);
    return `initial: '${initial}', states: { ${states.join(', ')}, end: { type: 'final', entry: 'queue' } }`;
  }

  /** Also timers of the same length, which may run at the same time. */
  #timers(node: RandomState): readonly string[] {
    const length = 10 + (this.#below(3) === 0 ? 0 : this.#all.indexOf(node));
    const end = node.path.includes('.') && this.#below(2) === 0 ? `target: '${this.#idOf(node)}', ` : '';
    const timer = `after: { ${length}: { ${end}actions: ${this.#actions(1)} } }`;
    // `left` bounds the number of eventless transitions, which could otherwise form a cycle.
    const always = `always: { guard: ({ context }) => context.n > 7 && context.left > 0,
      ${this.#oneOf(['', `target: '${this.#idOf(this.#oneOf(this.#all))}',`])}
      actions: assign({ n: 0, left: ({ context }) => context.left - 1 }) }`;
    return [timer, always].filter(() => this.#below(3) === 0);
  }

  #idOf({ path, children, isParallel }: RandomState): string {
    const inside = children.length === 0 ? [''] : ['', '.last', ...(isParallel ? [] : ['.end'])];
    return `#${this.#name}.${path}${this.#oneOf(inside)}`;
  }

  #branches(): string {
    const branches = [1, 2].slice(this.#below(2)).map(() => {
      this.#guards += 1;
      const target = `target: '${this.#idOf(this.#oneOf(this.#all))}', reenter: ${this.#below(3) === 0}, `;
      const named = `{ type: 'isRest', params: ${this.#guards} }`;
      const guard = this.#oneOf([
        named,
        `not(${named})`,
        `or([${named}, stateIn('#${this.#name}.${this.#oneOf(this.#all).path}')])`,
      ]);
      return `{ guard: ${guard}, ${this.#below(4) === 0 ? '' : target}actions: ${this.#actions(1)} }`;
    });
    return branches.join(', ');
  }

  #actions(least = 0, more = least === 0 ? [] : [report, "raise({ type: 'Go0' })"]): string {
    const all = [
      "emit(({ context }) => ({ type: 'E', n: context.n }))",
      'assign(({ context }) => ({ n: (context.n * 2) % 7 }))',
      `{ type: 'add', params: ${this.#below(4)} }`,
      "{ type: 'add', params: ({ context }) => context.n % 3 }",
      "'queue'",
    ];
    const given = [...all, ...more];
    return `[${Array.from({ length: least + this.#below(2) }, () => this.#oneOf(given)).join(', ')}]`;
  }
}

/** Random charts for XState and the generator. Each guard is another one, so every branch can be taken. */

import type { SeededRandom } from '../../tools/explore/seeded-random.ts';

interface RandomState {
  readonly path: string;
  readonly children: readonly RandomState[];
  readonly isParallel: boolean;
}

const events = ['A', 'B', 'C'];

/** The text of a machine file that exports a machine called `name`. */
export function randomChart(name: string, random: SeededRandom): string {
  return new ChartText(name, random).text();
}

class ChartText {
  readonly #name: string;
  readonly #random: SeededRandom;
  readonly #all: RandomState[] = [];
  #guards = 0;

  constructor(name: string, random: SeededRandom) {
    this.#name = name;
    this.#random = random;
  }

  #below(limit: number): number {
    return this.#random.below(limit);
  }

  #oneOf<Item>(items: readonly Item[]): Item {
    return items[this.#below(items.length)] as Item;
  }

  text(): string {
    const root = this.#node('', 0);
    const types = [...events, ...this.#all.map((_, number) => `Go${number}`)].map(
      (type) => `{ type: '${type}' }`,
    );
    return `import { assign, emit, enqueueActions, raise, setup } from 'xstate';

export const ${this.#name} = setup({
  types: {
    context: {} as { n: number },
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
}).createMachine({ id: '${this.#name}', context: { n: 0 }, ${this.#state(root)} });
`;
  }

  #node(path: string, depth: number): RandomState {
    const hasChildren = depth === 0 || (depth < 3 && this.#below(5) < 2);
    const children: RandomState[] = [];
    const node = { path, children, isParallel: hasChildren && this.#below(4) === 0 };
    if (path !== '') this.#all.push(node);
    for (const name of hasChildren ? ['s0', 's1', 's2'].slice(this.#below(2)) : [])
      children.push(this.#node(path === '' ? name : `${path}.${name}`, depth + 1));
    return node;
  }

  #state(node: RandomState): string {
    const { path, children, isParallel } = node;
    const isRoot = path === '';
    const ways = isRoot ? this.#all.map((each, number) => `Go${number}: '${this.#idOf(each)}'`) : [];
    const own = isRoot
      ? ["'*': {}"]
      : events.filter(() => this.#below(2) === 0).map((event) => `${event}: [${this.#branches()}]`);
    const states = children.map((child) => `${child.path.split('.').at(-1)}: { ${this.#state(child)} }`);
    const history = `last: { type: 'history', history: '${this.#oneOf(['deep', 'shallow'])}' }`;
    const end = "end: { type: 'final', entry: 'queue' }";
    const isEnding = !isRoot && children.length > 0 && !isParallel;
    const first = children[0]?.path.split('.').at(-1);
    return [
      `entry: ${this.#actions()}, exit: ${this.#actions()}`,
      ...(children.length === 0 ? this.#timers(node) : []),
      `on: { ${[...ways, ...own].join(', ')} }`,
      ...(isParallel ? ["type: 'parallel'"] : children.length === 0 ? [] : [`initial: '${first}'`]),
      ...(isRoot || children.length === 0 ? [] : [`onDone: { actions: ${this.#actions(1)} }`]),
      ...(children.length === 0
        ? []
        : [
            `states: { ${[...states, ...(isRoot ? [] : [history]), ...(isEnding ? [end] : [])].join(', ')} }`,
          ]),
    ].join(', ');
  }

  /** Also timers of the same length, which may run at the same time. */
  #timers(node: RandomState): readonly string[] {
    const length = 10 + (this.#below(3) === 0 ? 0 : this.#all.indexOf(node));
    const end = node.path.includes('.') && this.#below(2) === 0 ? `target: '${this.#idOf(node)}', ` : '';
    const timer = `after: { ${length}: { ${end}actions: ${this.#actions(1)} } }`;
    const always = 'always: { guard: ({ context }) => context.n === 10, actions: assign({ n: 0 }) }';
    return [timer, always].filter(() => this.#below(3) === 0);
  }

  #idOf({ path, children }: RandomState): string {
    const inside = children.length > 0 ? ['', '.last', '.end'].slice(0, this.#below(2) + 1) : [''];
    return `#${this.#name}.${path}${this.#oneOf(inside)}`;
  }

  #branches(): string {
    const branches = [1, 2].slice(this.#below(2)).map(() => {
      this.#guards += 1;
      const target = `target: '${this.#idOf(this.#oneOf(this.#all))}', reenter: ${this.#below(3) === 0}, `;
      const guard = `{ type: 'isRest', params: ${this.#guards} }`;
      return `{ guard: ${guard}, ${this.#below(4) === 0 ? '' : target}actions: ${this.#actions(1)} }`;
    });
    return branches.join(', ');
  }

  #actions(least = 0): string {
    const all = [
      "emit(({ context }) => ({ type: 'E', n: context.n }))",
      'assign(({ context }) => ({ n: (context.n * 2) % 7 }))',
      `{ type: 'add', params: ${this.#below(4)} }`,
      "{ type: 'add', params: ({ context }) => context.n % 3 }",
      "'queue'",
    ];
    const ofTransition = ["emit(({ event }) => ({ type: 'F', of: event.type }))", "raise({ type: 'Go0' })"];
    const given = least === 0 ? all : [...all, ...ofTransition];
    return `[${Array.from({ length: least + this.#below(2) }, () => this.#oneOf(given)).join(', ')}]`;
  }
}

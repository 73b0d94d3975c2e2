/** Random XState machines. Each transition has a number as its description, and an action that reports it. */

import { type AnyStateMachine, assign, raise, setup } from 'xstate';
import type { SeededRandom } from '../../../../tools/lib/seeded-random.ts';

export const EVENTS = ['go', 'order', 'order.paid', 'order.paid.cash'] as const;
const DESCRIPTORS = [...EVENTS, 'go', 'order.*', 'order.paid.*', '*'];

interface Node {
  readonly id: string;
  readonly key: string;
  readonly type: 'atomic' | 'compound' | 'parallel' | 'final' | 'history';
  readonly hasOwnId: boolean;
  readonly children: readonly Node[];
}

/** What the guards and actions of a program do. */
export interface Probe {
  guard(transition: string): boolean;
  ran(transition: string): void;
}

export class RandomProgram {
  readonly #random: SeededRandom;
  readonly #probe: Probe;
  readonly #root: Node;
  /** How often a feature is used that lets a step go on. Programs without any leave more to conclude. */
  readonly #followUpChance: number;
  readonly #guards: Record<string, () => boolean> = {};
  #count = 0;

  constructor(random: SeededRandom, probe: Probe) {
    this.#random = random;
    this.#probe = probe;
    this.#followUpChance = random.pick([0, 0.05, 0.2]);
    this.#root = this.#node([], random.pick(['program', '(machine)']), random.pick(['compound', 'parallel']));
  }

  machine(): AnyStateMachine {
    const id = this.#root.id === 'program' ? { id: 'program' } : {};
    const config = {
      ...this.#config(this.#root),
      ...id,
      context: { count: 0 },
      options: { maxIterations: 50 },
    };
    const actions = { announce: raise({ type: 'go' }), record: () => {} };
    return setup({ guards: this.#guards, actions } as never).createMachine(config as never) as never;
  }

  #node(path: readonly string[], machineId: string, type: Node['type']): Node {
    const random = this.#random;
    const hasOwnId = path.length > 0 && random.chance(0.2);
    const typeOfChild = (position: number): Node['type'] => {
      if (type === 'compound' && position > 0 && random.chance(this.#followUpChance))
        return random.pick(['final', 'final', 'history']);
      if (path.length === 2) return 'atomic';
      return random.pick(
        type === 'parallel'
          ? ['compound', 'compound', 'atomic']
          : ['atomic', 'atomic', 'compound', 'parallel'],
      );
    };
    // Not in alphabetical order, in which the definition arrives.
    const keys =
      type === 'compound' || type === 'parallel' ? random.sample(['a', 'b', 'c'], random.between(2, 3)) : [];
    const children = keys.map((key, position) =>
      this.#node([...path, key], machineId, typeOfChild(position)),
    );
    return {
      id: hasOwnId ? path.join('-') : [machineId, ...path].join('.'),
      key: path.at(-1) ?? '',
      type,
      hasOwnId,
      children,
    };
  }

  #config(node: Node, parent?: Node): object {
    const random = this.#random;
    const { type, children } = node;
    const own = { type, ...(node.hasOwnId && { id: node.id }) };
    if (type === 'final' || type === 'history') return own;
    const rarely = () => random.chance(this.#followUpChance);
    const near = [...children, ...(parent?.type === 'compound' ? parent.children : [])];
    const list = (isGuarded = false) =>
      Array.from({ length: random.pick([1, 1, 2, 3]) }, () => this.#transition(near, isGuarded));
    return {
      ...own,
      ...(type === 'compound' && { initial: children[0]?.key }),
      states: Object.fromEntries(children.map((child) => [child.key, this.#config(child, node)])),
      on: Object.fromEntries(random.sample(DESCRIPTORS, random.below(4)).map((event) => [event, list()])),
      ...(rarely() && { always: list(true) }),
      ...(rarely() && { [random.pick(['entry', 'exit'])]: this.#namedOrRaising() }),
      ...(parent !== undefined && children.length > 0 && this.#followUpChance > 0 && { onDone: list() }),
      ...(random.chance(0.1) && { after: { 100: list() } }),
    };
  }

  #transition(near: readonly Node[], isGuarded: boolean): object {
    const random = this.#random;
    this.#count += 1;
    const description = String(this.#count);
    const all = (node: Node): readonly Node[] => node.children.flatMap((child) => [child, ...all(child)]);
    const targets = near.length === 0 || random.chance(0.15) ? all(this.#root) : near;
    this.#guards[`guard${description}`] = () => this.#probe.guard(description);
    const actions = [
      () => this.#probe.ran(description),
      ...(random.chance(0.3) ? [assign(({ context }) => ({ count: context.count + 1 }))] : []),
      ...(random.chance(this.#followUpChance) ? [this.#namedOrRaising()] : []),
    ];
    return {
      description,
      actions,
      reenter: random.chance(0.15),
      ...((isGuarded || random.chance(0.6)) && { guard: `guard${description}` }),
      ...(random.chance(0.8) && { target: `#${random.pick(targets).id}` }),
    };
  }

  #namedOrRaising(): unknown {
    return this.#random.pick(['announce', 'record', raise({ type: this.#random.pick(EVENTS) })]);
  }
}

/** Maps the XState transitions of a chart to their numbers in the generated branch table. */

import type {
  AnyMachineSnapshot,
  AnyStateMachine,
  AnyStateNode,
  AnyTransitionDefinition,
  EventObject,
} from 'xstate';
import type { Branch } from '../../../generated/branch.ts';
import { addressOf } from './child-and-timer-names.ts';
import { type Guard, guardText, readGuard } from './guard.ts';
import { nodesOf, timerOf } from './state-nodes.ts';

/** An XState transition, with its number in the generated table. */
export interface ChartBranch extends Pick<Branch, 'number' | 'state' | 'on'> {
  /** The position among the branches of this state for this event, from 0. XState tries them in order. */
  readonly position: number;
  readonly guard: Guard | undefined;
  readonly transition: AnyTransitionDefinition;
}

export class BranchTable {
  readonly branches: readonly ChartBranch[];
  readonly machine: AnyStateMachine;
  /** The generated table. */
  readonly rows: readonly Branch[];
  readonly #numbers: ReadonlyMap<AnyTransitionDefinition, number>;
  /** The branches of each pair of state and event, in the order in which XState tries them. */
  readonly #lists: ReadonlyMap<string, readonly ChartBranch[]>;
  /** Caches the branches of each state node, by event type. */
  readonly #cache = new WeakMap<AnyStateNode, Map<string, readonly ChartBranch[]>>();
  readonly #children: ReadonlyMap<string, BranchTable>;

  /** `children` holds the tables of the child charts, by child name, such as 'follower'. */
  constructor(
    machine: AnyStateMachine,
    rows: readonly Branch[],
    children: ReadonlyMap<string, BranchTable> = new Map(),
  ) {
    this.machine = machine;
    this.rows = rows;
    this.#children = children;
    this.#lists = readLists(machine, rows);
    this.branches = [...this.#lists.values()].flat();
    this.#numbers = new Map(this.branches.map((branch) => [branch.transition, branch.number]));
  }

  /** The number of a transition of this machine or of a child chart. -1 if neither has the transition. */
  numberOf = (transition: AnyTransitionDefinition): number => {
    const own = this.#numbers.get(transition);
    if (own !== undefined) return own;
    for (const child of this.#children.values()) {
      const number = child.numberOf(transition);
      if (number >= 0) return number;
    }
    return -1;
  };

  /** The table of the child chart with this name, or undefined if the machine has none. */
  child(name: string): BranchTable | undefined {
    return this.#children.get(name);
  }

  /**
   * The title of the branch that a `took` call reports. `given` holds the branch number, preceded for a child
   * chart by the child's name and id.
   */
  titleOfCall(given: readonly unknown[]): string {
    if (given.length === 1) return this.titleOf(given[0] as number);
    const [child, id, number] = given as [string, string, number];
    return `${addressOf(child, id)}: ${this.child(child)?.titleOf(number) ?? `branch ${number}`}`;
  }

  /**
   * The branches that XState tries for an event, in order: those of the active state, then those of its
   * ancestors. A null event selects the eventless branches.
   */
  candidates(snapshot: AnyMachineSnapshot, event: EventObject | null): readonly ChartBranch[] {
    const branches: ChartBranch[] = [];
    for (const node of snapshot._nodes.toSorted((one, other) => other.order - one.order))
      branches.push(...this.#branchesOf(node, event?.type ?? ''));
    return branches;
  }

  #branchesOf(node: AnyStateNode, type: string): readonly ChartBranch[] {
    const known = this.#cache.get(node)?.get(type);
    if (known !== undefined) return known;
    const branches = this.#findBranches(node, type);
    this.#cache.set(node, (this.#cache.get(node) ?? new Map()).set(type, branches));
    return branches;
  }

  #findBranches(node: AnyStateNode, type: string): readonly ChartBranch[] {
    // Nested states may have timers with the same name. Only the one that fired is relevant.
    if (timerOf(type) !== undefined && !node.transitions.has(type)) return [];
    return this.#lists.get(keyOf(node.path.join('.'), triggerOf(type))) ?? [];
  }

  /**
   * The title by which reports name a branch, such as 'follower × AppendEntriesRequest [termIsCurrent &&
   * logMatches] (server chart: follower.on.AppendEntriesRequest[1])'.
   */
  titleOf(number: number): string {
    const branch = number < 0 ? undefined : this.branches.find((each) => each.number === number);
    if (branch === undefined) return number < 0 ? 'a branch of the chart' : `branch ${number}`;
    const { state, on, position, guard } = branch;
    const name = state === '' ? this.machine.id : state;
    const list = on.startsWith('after ') ? `after.${on.slice('after '.length)}` : `on.${on}`;
    const location = [name, on === 'always' ? on : list].join('.');
    const guarded = guard === undefined ? '' : ` [${guardText(guard)}]`;
    return `${name} × ${on}${guarded} (${this.machine.id} chart: ${location}[${position}])`;
  }
}

function readLists(
  machine: AnyStateMachine,
  rows: readonly Branch[],
): ReadonlyMap<string, readonly ChartBranch[]> {
  const lists = nodesOf(machine.root).flatMap((node) => {
    const state = node.path.join('.');
    return [...node.transitions, ['', node.always ?? []] as const].map(([type, transitions]) => {
      const on = triggerOf(type);
      const numbers = rows.filter((row) => row.state === state && row.on === on).map((row) => row.number);
      const branches = transitions.map((transition, position) => ({
        number: numbers[position] ?? -1,
        state,
        on,
        position,
        guard: readGuard(transition.guard),
        transition,
      }));
      return [keyOf(state, on), branches] as const;
    });
  });
  return new Map(lists);
}

const keyOf = (state: string, on: string) => `${state} × ${on}`;

/** The name of an event type in the generated table. The empty type stands for an eventless transition. */
export function triggerOf(type: string): string {
  const timer = timerOf(type);
  if (timer !== undefined) return `after ${timer}`;
  return type === '' ? 'always' : type;
}

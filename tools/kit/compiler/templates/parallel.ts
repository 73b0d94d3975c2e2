import type { Chart, Effects } from './actor.ts';

/** The types of a chart. */
export interface Types {
  readonly context: object;
  readonly event: { readonly type: string };
  readonly emitted: unknown;
  /** The events, and the results that XState reports as events. */
  readonly received: { readonly type: string };
}

/** The argument of a chart's guards and actions. */
export interface Given<Of extends Types, Event = Of['event']> {
  readonly context: Of['context'];
  readonly event: Event;
  readonly effects: Effects<Of['emitted']>;
  /** The events that the chart sends to itself. */
  readonly raised: Of['received'][];
  /** True if the state with this path is active. */
  readonly isActive: (path: string) => boolean;
}

/** Returns the new context, or nothing if it is unchanged. */
type Action<Of extends Types, Event = Of['event']> = (given: Given<Of, Event>) => Of['context'] | void;

export interface Transition<Of extends Types, Event = Of['event']> {
  /** The number of the transition. */
  readonly took: number;
  readonly guard?: (given: Given<Of, Event>) => boolean;
  /** The paths of the next states. */
  readonly target?: readonly string[];
  readonly reenter?: boolean;
  readonly actions?: Action<Of, Event>;
}

export type Lists<Of extends Types> = Readonly<Record<string, readonly Transition<Of>[]>>;

/** The members of a union of events that have a certain name. */
type Named<Event, Name> = Event extends { type: infer Names }
  ? Name extends `${Names & string}`
    ? Event
    : never
  : never;

export interface State<Of extends Types> {
  /** 'file.changed'; '' for the root. */
  readonly path: string;
  readonly id: string;
  readonly type?: 'parallel' | 'final' | 'shallow' | 'deep';
  /** The path of the initial substate. */
  readonly initial?: string;
  readonly entry?: Action<Of>;
  readonly exit?: Action<Of>;
  /** The ids of the actors that run while the state is active. */
  readonly invoke?: readonly string[];
  readonly on?: {
    readonly [Name in `${Of['received']['type']}`]?: readonly Transition<Of, Named<Of['received'], Name>>[];
  };
  /** '*' and 'mouse.*'. */
  readonly wildcards?: Lists<Of>;
  /** By the name of the timer. */
  readonly after?: Readonly<
    Record<string, { readonly event: string; readonly list: readonly Transition<Of>[] }>
  >;
  readonly always?: readonly Transition<Of>[];
  /** The output of a final state. */
  readonly output?: (given: Given<Of>) => unknown;
}

export interface AnyState {
  /** As in XState: `{ font: 'bold', file: { changed: 'saving' } }`. */
  readonly value: string | object;
  /** The paths of all active states, in the order in which they became active. */
  readonly active: readonly string[];
  readonly context: object;
  /** The recorded history, by the path of the history state. */
  readonly last: Readonly<Record<string, readonly string[]>>;
  readonly output?: unknown;
}

interface Options<Of extends Types, Input> {
  readonly delays: Readonly<Record<string, number>>;
  readonly context: (input: Input) => Of['context'];
  readonly output?: (context: Of['context']) => unknown;
  /** In the order of the chart, parents first. */
  readonly states: readonly State<Of>[];
}

/** A chart in which several states can be active at the same time. */
export function parallelChart<Whole extends AnyState, Of extends Types, Input>({
  delays,
  context,
  output,
  states,
}: Options<Of, Input>): Chart<Whole, Of['received'], Of['emitted'], Input> {
  const chart = { nodes: connect(states as unknown as readonly State<Types>[]), output };
  return {
    delays,
    isParallel: true,
    isDone: (state) => 'output' in state,
    start(input, effects) {
      const first = { value: '', active: [], context: context(input), last: {} };
      const event = { type: 'xstate.init', input } as { readonly type: string };
      return new Step(chart, first, event, effects).start() as Whole;
    },
    step: (state, event, effects) => new Step(chart, state, event, effects).take() as Whole,
  };
}

type Event = Types['event'];
type AnyTransition = Transition<Types>;

interface Parts {
  readonly nodes: ReadonlyMap<string, Node>;
  readonly output: ((context: never) => unknown) | undefined;
}

/** A state with links to its parent and children. */
interface Node extends Omit<State<Types>, 'on'> {
  readonly order: number;
  readonly parent: Node | undefined;
  readonly children: Node[];
  readonly histories: Node[];
  /** All transitions, by the names of their events. */
  readonly lists: ReadonlyMap<string, readonly AnyTransition[]>;
}

interface Enabled {
  readonly source: Node;
  readonly transition: AnyTransition;
}

/** Builds the tree of states. */
function connect(states: readonly State<Types>[]): ReadonlyMap<string, Node> {
  const nodes = new Map<string, Node>();
  for (const [order, { on = {}, ...state }] of states.entries()) {
    const above = state.path.slice(0, Math.max(0, state.path.lastIndexOf('.')));
    const parent = state.path === '' ? undefined : nodes.get(above);
    const timers = Object.values(state.after ?? {}).map(({ event, list }) => [event, list] as const);
    const others = Object.entries(state.wildcards ?? {});
    const lists = new Map([...(Object.entries(on) as typeof others), ...timers, ...others]);
    const node: Node = { ...state, order, parent, children: [], histories: [], lists };
    (isHistory(node) ? parent?.histories : parent?.children)?.push(node);
    nodes.set(state.path, node);
  }
  return nodes;
}

const isHistory = ({ type }: Node) => type === 'shallow' || type === 'deep';
const isLeaf = ({ children }: Node) => children.length === 0;
const byOrder = (one: Node, other: Node) => one.order - other.order;

/** The ancestors of a state, up to but excluding `end`. */
function ancestorsOf(node: Node, end?: Node): readonly Node[] {
  const found: Node[] = [];
  if (node === end) return found;
  for (let at = node.parent; at !== undefined && at !== end; at = at.parent) found.push(at);
  return found;
}

/** Every state is inside `undefined`. */
const isInside = (node: Node, outer: Node | undefined) =>
  outer === undefined || ancestorsOf(node).includes(outer);

function isWildcardFor(wildcard: string, name: string): boolean {
  return wildcard === '*' || (wildcard.endsWith('.*') && `${name}.`.startsWith(wildcard.slice(0, -1)));
}

/** One macrostep: all transitions that follow from one external event, with XState's algorithm. */
class Step {
  readonly #chart: Parts;
  readonly #before: AnyState;
  readonly #effects: Effects<never>;
  readonly #raised: Event[] = [];
  #active: Set<Node>;
  /** The states that were active before the transitions that are being taken. */
  #settled: ReadonlySet<Node>;
  #context: object;
  #last: AnyState['last'];
  #event: Event;
  /** Set when the chart terminates. */
  #done: { readonly output: unknown } | undefined;

  constructor(chart: Parts, before: AnyState, event: Event | string, effects: Effects<never>) {
    this.#chart = chart;
    this.#before = before;
    this.#effects = effects;
    this.#active = new Set(before.active.map((path) => this.#node(path)));
    this.#settled = this.#active;
    this.#context = before.context;
    this.#last = before.last;
    this.#event = typeof event === 'string' ? this.#timeout(event) : event;
  }

  #node(path: string): Node {
    return this.#chart.nodes.get(path) as Node;
  }

  /** XState reports a timeout as an event. */
  #timeout(timer: string): Event {
    const [found] = [...this.#active].flatMap(({ after }) => after?.[timer] ?? []);
    return { type: found?.event ?? '' };
  }

  start(): AnyState {
    const root = this.#node('');
    const entered = new Set([root]);
    this.#addInside(root, entered);
    this.#enter(entered);
    return this.#settle();
  }

  take(): AnyState {
    if (this.#isFinal(this.#node('')) || this.#event.type === '') return this.#before;
    this.#move(this.#select());
    return this.#settle();
  }

  /** Takes eventless transitions and processes raised events until the state is stable. */
  #settle(): AnyState {
    let mayBeEnabled = true;
    while (this.#done === undefined) {
      const eventless = mayBeEnabled ? this.#eventless() : [];
      if (eventless.length > 0) {
        mayBeEnabled = this.#move(eventless);
        continue;
      }
      const next = this.#raised.shift();
      if (next === undefined) break;
      this.#event = next;
      this.#move(this.#select());
      mayBeEnabled = true;
    }
    return this.#result();
  }

  #result(): AnyState {
    const active = [...this.#active].map(({ path }) => path);
    const value = this.#valueOf(this.#node(''), this.#whole);
    return { value, active, context: this.#context, last: this.#last, ...this.#done };
  }

  #valueOf(node: Node, whole: ReadonlySet<Node>): string | object {
    const inner = [...whole].filter(({ parent }) => parent === node);
    const keyOf = ({ path }: Node) => path.slice(path.lastIndexOf('.') + 1);
    const [only] = inner;
    if (node.type !== 'parallel' && only !== undefined && isLeaf(only) && !isHistory(only))
      return keyOf(only);
    return Object.fromEntries(inner.map((child) => [keyOf(child), this.#valueOf(child, whole)]));
  }

  /** After some transitions of the root, XState lists only some of the active states. Adds the others. */
  get #whole(): ReadonlySet<Node> {
    const whole = new Set(this.#active);
    const addFirst = (node: Node): void => {
      whole.add(node);
      if (isHistory(node)) return;
      const inner = node.type === 'parallel' ? node.children : (node.initial ?? []);
      for (const each of [inner].flat()) addFirst(typeof each === 'string' ? this.#node(each) : each);
    };
    for (const node of whole) {
      const missing = node.children.filter((child) => !whole.has(child));
      if (node.type === 'parallel') missing.forEach(addFirst);
      else if (!isLeaf(node) && missing.length === node.children.length) addFirst(node);
    }
    for (const node of whole) for (const outer of ancestorsOf(node)) whole.add(outer);
    return whole;
  }

  get #given(): Given<Types> {
    const isActive = (path: string) => this.#settled.has(this.#node(path));
    const effects = this.#effects as Effects<unknown>;
    return { context: this.#context, event: this.#event, effects, raised: this.#raised, isActive };
  }

  #run(action: State<Types>['entry']): void {
    this.#context = action?.(this.#given) ?? this.#context;
  }

  /** The enabled transitions for the event. A state handles it only if none of its descendants does. */
  #select(node = this.#node(''), whole = this.#whole): readonly Enabled[] {
    const children = [...whole].filter(({ parent }) => parent === node);
    // After some history transitions XState keeps two siblings active, but its value has only the first.
    const isSingle = node.type !== 'parallel' && children[0] !== undefined && isLeaf(children[0]);
    const inner = isSingle ? children.slice(0, 1) : children;
    const enabled = inner.flatMap((child) => this.#select(child, whole));
    if (enabled.length > 0) return enabled;
    const { type } = this.#event;
    const wildcards = [...node.lists.keys()].filter((name) => name !== type && isWildcardFor(name, type));
    const names = [type, ...wildcards.sort((one, other) => other.length - one.length)];
    return this.#first(
      node,
      names.flatMap((name) => node.lists.get(name) ?? []),
    );
  }

  #first(source: Node, list: readonly AnyTransition[]): readonly Enabled[] {
    const transition = list.find(({ guard }) => guard === undefined || guard(this.#given));
    return transition === undefined ? [] : [{ source, transition }];
  }

  #eventless(): readonly Enabled[] {
    const found = new Map<AnyTransition, Enabled>();
    for (const leaf of [...this.#active].filter(isLeaf)) {
      for (const node of [leaf, ...ancestorsOf(leaf)]) {
        const [enabled] = this.#first(node, node.always ?? []);
        if (enabled === undefined) continue;
        found.set(enabled.transition, enabled);
        break;
      }
    }
    return [...found.values()];
  }

  /** One microstep: takes the transitions together. Returns true if anything has changed. */
  #move(selected: readonly Enabled[]): boolean {
    const enabled = this.#withoutConflicts(selected);
    const before = { active: this.#active, context: this.#context, last: this.#last };
    this.#settled = this.#active;
    this.#active = new Set(this.#active);
    for (const { transition } of enabled) this.#effects.took(transition.took);
    this.#exit(enabled);
    for (const { transition } of enabled) this.#run(transition.actions);
    this.#enter(this.#entered(enabled));
    const isSame =
      this.#last === before.last &&
      this.#active.size === before.active.size &&
      [...this.#active].every((node) => before.active.has(node));
    // The order of the active states decides which region comes first.
    if (isSame) this.#active = before.active;
    this.#settled = this.#active;
    return !isSame || this.#context !== before.context;
  }

  /**
   * Of conflicting transitions, that of a descendant wins over that of its ancestor, and otherwise the first.
   */
  #withoutConflicts(selected: readonly Enabled[]): readonly Enabled[] {
    let kept: readonly Enabled[] = [];
    for (const enabled of selected) {
      const own = this.#exited([enabled]);
      const conflicting = kept.filter((other) => this.#exited([other]).some((node) => own.includes(node)));
      if (conflicting.every((other) => isInside(enabled.source, other.source)))
        kept = [...kept.filter((other) => !conflicting.includes(other)), enabled];
    }
    return kept;
  }
  #exited(selected: readonly Enabled[]): readonly Node[] {
    const exited = new Set<Node>();
    for (const enabled of selected.filter(({ transition }) => transition.target !== undefined)) {
      const domain = this.#domainOf(enabled);
      if (enabled.transition.reenter && enabled.source === domain) exited.add(domain);
      for (const node of this.#settled) if (isInside(node, domain)) exited.add(node);
    }
    return [...exited].sort(byOrder).reverse();
  }

  #exit(enabled: readonly Enabled[]): void {
    const exited = this.#exited(enabled);
    for (const node of exited) {
      for (const history of node.histories) {
        const isRecorded = (each: Node) =>
          history.type === 'deep' ? isLeaf(each) && isInside(each, node) : each.parent === node;
        const paths = [...this.#active].filter(isRecorded).map(({ path }) => path);
        this.#last = { ...this.#last, [history.path]: paths };
      }
    }
    for (const node of exited) {
      this.#run(node.exit);
      for (const id of node.invoke ?? []) this.#effects.stop(id);
      this.#active.delete(node);
    }
  }

  /** The innermost state that stays active; undefined if the root itself is left. */
  #domainOf({ source, transition }: Enabled): Node | undefined {
    const targets = (transition.target ?? []).flatMap((path) => this.#effectiveTargets(this.#node(path)));
    const { reenter = false } = transition;
    if (!reenter && targets.every((target) => target === source || isInside(target, source))) return source;
    const [first = source, ...others] = [...targets, source];
    const common = ancestorsOf(first).find((outer) => others.every((node) => isInside(node, outer)));
    return common ?? (reenter ? undefined : this.#node(''));
  }

  /** The effective targets: a history state resolves to its recorded states. */
  #effectiveTargets(target: Node): readonly Node[] {
    if (!isHistory(target)) return [target];
    const last = this.#last[target.path];
    return (
      last?.map((path) => this.#node(path)) ??
      this.#defaultTargets(target).flatMap((node) => this.#effectiveTargets(node))
    );
  }

  /** The default targets of a history state, entered if there is no history yet. */
  #defaultTargets({ initial, parent }: Node): readonly Node[] {
    const path = initial ?? parent?.initial;
    return path === undefined ? [parent as Node] : [this.#node(path)];
  }

  #entered(selected: readonly Enabled[]): ReadonlySet<Node> {
    const entered = new Set<Node>();
    for (const enabled of selected) {
      const { source, transition } = enabled;
      const domain = this.#domainOf(enabled);
      const targets = (transition.target ?? []).map((path) => this.#node(path));
      for (const target of targets) {
        const stays = target === source && source === domain && !transition.reenter;
        if (!isHistory(target) && !stays) entered.add(target);
        this.#addInside(target, entered);
      }
      const isWhole = source.parent === undefined && transition.reenter;
      for (const target of targets.flatMap((each) => this.#effectiveTargets(each))) {
        const outer = [...ancestorsOf(target, domain), ...(domain?.type === 'parallel' ? [domain] : [])];
        this.#addAround(outer, entered, isWhole ? undefined : domain);
      }
    }
    return entered;
  }

  /** Adds the states that are entered with a state. */
  #addInside(node: Node, entered: Set<Node>): void {
    if (isHistory(node)) {
      const remembered = this.#last[node.path]?.map((path) => this.#node(path)) ?? this.#defaultTargets(node);
      for (const each of remembered) {
        entered.add(each);
        this.#addInside(each, entered);
      }
      for (const each of remembered) this.#addAround(ancestorsOf(each, node.parent), entered);
    } else if (node.type === 'parallel') this.#addRegions(node, entered);
    else if (node.initial !== undefined) {
      const initial = this.#node(node.initial);
      if (!isHistory(initial)) entered.add(initial);
      this.#addInside(initial, entered);
    }
  }

  #addAround(outer: readonly Node[], entered: Set<Node>, domain?: Node): void {
    for (const node of outer) {
      if (isInside(node, domain)) entered.add(node);
      if (node.type === 'parallel') this.#addRegions(node, entered);
    }
  }

  #addRegions({ children }: Node, entered: Set<Node>): void {
    for (const region of children) {
      if ([...entered].some((node) => isInside(node, region))) continue;
      entered.add(region);
      this.#addInside(region, entered);
    }
  }

  #enter(entered: ReadonlySet<Node>): void {
    const completed = new Set<Node>();
    for (const node of [...entered].sort(byOrder)) {
      this.#active.add(node);
      this.#run(node.entry);
      if (node.type === 'final') this.#complete(node, completed);
    }
    if (this.#done === undefined) return;
    const active = [...this.#active].sort(byOrder);
    // XState lists the states of a terminated chart in the order in which it leaves them.
    this.#active = new Set([...active].reverse());
    for (const node of this.#active) this.#run(node.exit);
    for (const id of active.flatMap(({ invoke = [] }) => invoke)) this.#effects.stop(id);
  }

  /** Raises the done events for the ancestors of a final state. */
  #complete({ parent, output }: Node, completed: Set<Node>): void {
    const report = (id: string, result: object) =>
      this.#raised.push({ type: `xstate.done.state.${id}`, ...result });
    if (parent !== undefined && parent.type !== 'parallel')
      report(parent.id, { output: output?.(this.#given) });
    let outer = parent?.type === 'parallel' ? parent : parent?.parent;
    while (outer?.type === 'parallel' && !completed.has(outer) && this.#isFinal(outer)) {
      completed.add(outer);
      report(outer.id, { output: undefined });
      outer = outer.parent;
    }
    // The output does not see the changes of the remaining exit actions.
    if (outer === undefined) this.#done = { output: this.#chart.output?.(this.#context as never) };
  }

  #isFinal(node: Node): boolean {
    if (node.type === 'parallel') return node.children.every((child) => this.#isFinal(child));
    return isLeaf(node)
      ? node.type === 'final'
      : node.children.some((child) => child.type === 'final' && this.#active.has(child));
  }
}
